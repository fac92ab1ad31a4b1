package scheduler

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"proa.dev/proa/controllers/scheduler/queue"
)

// metrics has upstream's names, labels and buckets.
type metrics struct {
	attempts *prometheus.CounterVec
	duration *prometheus.HistogramVec
	tries    prometheus.Histogram
	sli      *prometheus.HistogramVec
	points   *prometheus.HistogramVec
	// Attempts to make room by evicting others, and how many each evicted.
	preemptions prometheus.Counter
	victims     prometheus.Histogram
}

func newMetrics(registerer prometheus.Registerer, counts func() (map[string]int, map[queue.Entry]int)) (*metrics, error) {
	m := &metrics{
		attempts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "scheduler_schedule_attempts_total",
			Help: "Number of attempts to schedule pods, by the result. 'unschedulable' means a pod could not be scheduled, while 'error' means an internal scheduler problem.",
		}, []string{"result", "profile"}),
		duration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "scheduler_scheduling_attempt_duration_seconds",
			Help:    "Scheduling attempt latency in seconds (scheduling algorithm + binding)",
			Buckets: prometheus.ExponentialBuckets(0.001, 2, 15),
		}, []string{"result", "profile"}),
		tries: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "scheduler_pod_scheduling_attempts",
			Help:    "Number of attempts to successfully schedule a pod.",
			Buckets: prometheus.ExponentialBuckets(1, 2, 5),
		}),
		sli: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "scheduler_pod_scheduling_sli_duration_seconds",
			Help:    "E2e latency for a pod being scheduled, from the time the pod enters the scheduling queue and might involve multiple scheduling attempts.",
			Buckets: prometheus.ExponentialBuckets(0.01, 2, 20),
		}, []string{"attempts"}),
	}
	m.preemptions = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "scheduler_preemption_attempts_total", Help: "Total preemption attempts in the cluster till now",
	})
	m.victims = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "scheduler_preemption_victims", Help: "Number of selected preemption victims", Buckets: prometheus.ExponentialBuckets(1, 2, 7),
	})
	m.points = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "scheduler_framework_extension_point_duration_seconds",
		Help:    "Latency for running all plugins of a specific extension point.",
		Buckets: prometheus.ExponentialBuckets(0.0001, 2, 12),
	}, []string{"extension_point", "status", "profile"})
	if registerer == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.attempts, m.duration, m.tries, m.sli, m.points, m.preemptions, m.victims, pendingCollector{counts}} {
		if err := registerer.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// attempted counts a try that found no node; one that did is counted once bound.
func (m *metrics) attempted(a *attempt, took time.Duration) {
	if a.err != nil {
		m.failed(a, took)
	}
	if a.fit != nil {
		m.observe(a, "unschedulable", took)
		m.preemptions.Inc()
	}
}

// passed measures an extension point. The core decides in one go and has no clock, so all that it
// does, scores and the search for victims too, is Filter; the others are PreBind and Bind.
func (m *metrics) passed(point string, a *attempt, err error, took time.Duration) {
	status := "Success"
	switch {
	case err != nil:
		status = "Error"
	case a.fit != nil:
		status = "Unschedulable"
	}
	m.points.WithLabelValues(point, status, a.item.Pod.Object.Spec.SchedulerName).Observe(took.Seconds())
}

func (m *metrics) preempted(victims int) { m.victims.Observe(float64(victims)) }

func (m *metrics) failed(a *attempt, took time.Duration) { m.observe(a, "error", took) }

func (m *metrics) bound(a *attempt, now time.Time, took time.Duration) {
	m.observe(a, "scheduled", took)
	m.tries.Observe(float64(a.item.Attempts))
	attempts := "15+"
	if a.item.Attempts < 15 {
		attempts = strconv.Itoa(a.item.Attempts)
	}
	m.sli.WithLabelValues(attempts).Observe(now.Sub(a.item.FirstAttempt).Seconds())
}

func (m *metrics) observe(a *attempt, result string, took time.Duration) {
	profile := a.item.Pod.Object.Spec.SchedulerName
	m.attempts.WithLabelValues(result, profile).Inc()
	m.duration.WithLabelValues(result, profile).Observe(took.Seconds())
}

// pendingCollector reads the queue's lengths when asked, so that nothing is
// counted while nobody looks.
type pendingCollector struct {
	counts func() (map[string]int, map[queue.Entry]int)
}

func pendingDesc() *prometheus.Desc {
	return prometheus.NewDesc("scheduler_pending_pods",
		"Number of pending pods, by the queue type. 'active' means number of pods in activeQ; 'backoff' means number of pods in backoffQ; 'unschedulable' means number of pods in unschedulablePods that the scheduler attempted to schedule and failed; 'gated' is the number of unschedulable pods that the scheduler never attempted to schedule because they are gated.",
		[]string{"queue"}, nil)
}

func incomingDesc() *prometheus.Desc {
	return prometheus.NewDesc("scheduler_queue_incoming_pods_total", "Number of pods added to scheduling queues by event and queue type.", []string{"queue", "event"}, nil)
}

// Describe implements prometheus.Collector.
func (c pendingCollector) Describe(ch chan<- *prometheus.Desc) {
	ch <- pendingDesc()
	ch <- incomingDesc()
}

// Collect implements prometheus.Collector.
func (c pendingCollector) Collect(ch chan<- prometheus.Metric) {
	pending, incoming := c.counts()
	for by, n := range incoming {
		ch <- prometheus.MustNewConstMetric(incomingDesc(), prometheus.CounterValue, float64(n), by.Queue, by.Event)
	}
	desc := pendingDesc()
	for name, n := range pending {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(n), name)
	}
}
