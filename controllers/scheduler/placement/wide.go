package placement

import "proa.dev/proa/controllers/scheduler/framework"

// syncWide is sync for a class with opinions that depend on all nodes: what
// looks at one node is asked about changed nodes only, the rest about groups.
func (c *class) syncWide(slots int, all bool) {
	var changed []int
	c.visit(slots, all, func(i int) {
		old, now := c.seen[i], c.cluster.At(i)
		if old == now && !all {
			return
		}
		changed = append(changed, i)
		c.groups.remove(i)
		c.lookOwn(i, now)
		if old != nil {
			c.observe(old, nil)
		}
	})
	if len(changed) == 0 {
		return
	}
	// A node may have come back at another index: old ones go before new ones come.
	for _, i := range changed {
		if c.seen[i] != nil {
			c.observe(nil, c.seen[i])
		}
	}
	for _, i := range changed {
		if c.seen[i] != nil && c.own[i] == nil {
			c.groups.insert(i, c.groupKey(i), c.absScore[i])
		}
	}
	c.failure = nil
	c.weigh()
}

// groupKey tells apart what is not the same to all but the absolute scores.
func (c *class) groupKey(i int) framework.Key {
	var key framework.Key
	for _, raw := range c.raw {
		key = key.Int(raw[i])
	}
	for _, g := range c.groupers {
		key = g(key, c.seen[i])
	}
	return key
}

// lookOwn asks the opinions that look at one node.
func (c *class) lookOwn(i int, n *framework.Node) {
	c.seen[i], c.own[i] = n, nil
	if n == nil {
		return
	}
	for _, f := range c.filters {
		if c.own[i] = f(n); c.own[i] != nil {
			return
		}
	}
	c.absScore[i] = c.absolute(n)
	for r := range c.relative {
		c.raw[r][i] = c.relative[r].score(n)
	}
}

// weigh asks the opinions that depend on all nodes about every group.
func (c *class) weigh() {
	clear(c.largest)
	var feasible []*group
	var nodes []framework.Alike
	for _, g := range c.groups.all {
		i := g.any()
		if g.verdict = c.wideFilter(c.seen[i]); g.verdict != nil {
			continue
		}
		feasible, nodes = append(feasible, g), append(nodes, framework.Alike{Node: c.seen[i], Count: g.members})
		for r := range c.relative {
			c.largest[r] = max(c.largest[r], c.raw[r][i])
		}
	}
	totals := make([]int64, len(feasible))
	for k, g := range feasible {
		for r := range c.relative {
			s := &c.relative[r]
			totals[k] += s.weight * s.normalize.Apply(c.raw[r][g.any()], c.largest[r])
		}
	}
	c.wide = c.addWide(nodes, totals)
	for k, g := range feasible {
		g.rest, g.place = totals[k], k
	}
	c.groups.rank(feasible)
	if len(feasible) > 0 {
		return
	}
	for i := range c.seen { // what explains the failure, and whether others could go
		if c.verdict[i] = c.own[i]; c.verdict[i] == nil && c.seen[i] != nil {
			c.verdict[i] = c.groups.of[i].verdict
		}
	}
}
