package main

// schedulerRules are the verdicts on kube-scheduler's flags and on the fields of a
// KubeSchedulerConfiguration. What its profiles say of plugins is judged where it is
// carried out, in schedulerprofile.go.
func schedulerRules() []rule {
	return concat(flagsOnly(loggingRules()), clientRules(), metricRules(), versionRules(), healthRules(), []rule{
		{verdict: done, why: "scheduler.go",
			flags: `config kubeconfig master pod-max-in-unschedulable-pods-duration`,
			fields: `clientConnection.kubeconfig enableContentionProfiling enableProfiling podInitialBackoffSeconds
				podMaxBackoffSeconds profiles.schedulerName`},
		{verdict: done, why: "schedulerprofile.go", fields: `profiles.pluginConfig.name profiles.pluginConfig.args
			profiles.plugins.multiPoint.enabled.name profiles.plugins.multiPoint.enabled.weight profiles.plugins.multiPoint.disabled.name
			profiles.plugins.score.enabled.name profiles.plugins.score.enabled.weight profiles.plugins.score.disabled.name
			profiles.plugins.postFilter.disabled.name`},
		{why: "a plugin is on or off as a whole: name it in multiPoint, or in score for its weight",
			fields: pluginSets(`bind filter permit placementGenerate placementScore podGroupPostFilter postBind preBind
				preEnqueue preFilter preScore queueSort reserve`) +
				` profiles.plugins.multiPoint.disabled.weight profiles.plugins.score.disabled.weight
				profiles.plugins.postFilter.enabled.name profiles.plugins.postFilter.enabled.weight profiles.plugins.postFilter.disabled.weight`},
		{verdict: tuning, why: "all nodes are looked at, at the cost of few",
			fields: `percentageOfNodesToScore profiles.percentageOfNodesToScore parallelism`},
		{verdict: tuning, why: "the cache is filled while another leads, so that nothing waits for it", fields: `delayCacheUntilActive`},
		{verdict: done, why: "schedulerextenders.go",
			fields: `extenders.urlPrefix extenders.filterVerb extenders.prioritizeVerb extenders.preemptVerb extenders.weight
				extenders.bindVerb extenders.enableHTTPS extenders.tlsConfig.insecure extenders.tlsConfig.serverName
				extenders.tlsConfig.certFile extenders.tlsConfig.keyFile extenders.tlsConfig.caFile extenders.tlsConfig.certData
				extenders.tlsConfig.keyData extenders.tlsConfig.caData extenders.httpTimeout extenders.nodeCacheCapable
				extenders.managedResources.name extenders.managedResources.ignoredByScheduler extenders.ignorable`},
		{flags: `write-config-to`, values: []string{""}, why: "configuration files are read only"},
	})
}

// pluginSets are the fields of the sets of plugins at extension points.
func pluginSets(points string) string {
	var out string
	for _, point := range words(points) {
		for _, field := range []string{"enabled.name", "enabled.weight", "disabled.name", "disabled.weight"} {
			out += " profiles.plugins." + point + "." + field
		}
	}
	return out
}
