package placement

import (
	"math/rand/v2"
	"slices"

	"proa.dev/proa/controllers/scheduler/framework"
)

// groups has the nodes of a class in groups: within one they differ by their absolute scores only.
// So it takes one question per group, not one per node, to know what one pod more means to all.
type groups struct {
	byKey map[string]*group
	all   []*group // none is empty
	of    []*group // by node index; nil: not in
	at    []int32  // by node index: position on its shelf
	score []int64  // by node index: the absolute score

	feasible []*group
	best     int64
	members  int // of feasible groups
}

type group struct {
	key     string
	at      int // in groups.all
	members int
	shelves []shelf           // by absolute score, ascending; none is empty
	verdict *framework.Status // of the filters that look at all nodes
	rest    int64             // the sum of all other scores
	place   int               // in groups.feasible
}

type shelf struct {
	score int64
	nodes []int32
}

func newGroups() *groups { return &groups{byKey: map[string]*group{}} }

func (s *groups) grow(n int) {
	for len(s.of) < n {
		s.of, s.at, s.score = append(s.of, nil), append(s.at, 0), append(s.score, 0)
	}
}

func (s *groups) insert(i int, key framework.Key, score int64) {
	g := s.byKey[string(key)]
	if g == nil {
		g = &group{key: string(key), at: len(s.all)}
		s.byKey[g.key], s.all = g, append(s.all, g)
	}
	k, ok := g.shelf(score)
	if !ok {
		g.shelves = slices.Insert(g.shelves, k, shelf{score: score})
	}
	s.of[i], s.at[i], s.score[i] = g, int32(len(g.shelves[k].nodes)), score
	g.shelves[k].nodes = append(g.shelves[k].nodes, int32(i))
	g.members++
}

func (s *groups) remove(i int) {
	g := s.of[i]
	if g == nil {
		return
	}
	k, _ := g.shelf(s.score[i])
	list := g.shelves[k].nodes
	last := list[len(list)-1]
	list[s.at[i]], s.at[last] = last, s.at[i]
	if g.shelves[k].nodes = list[:len(list)-1]; len(list) == 1 {
		g.shelves = slices.Delete(g.shelves, k, k+1)
	}
	s.of[i] = nil
	if g.members--; g.members == 0 {
		end := s.all[len(s.all)-1]
		s.all[g.at], end.at = end, g.at
		s.all = s.all[:len(s.all)-1]
		delete(s.byKey, g.key)
	}
}

// rank takes over which groups are feasible, with what rest says of each.
func (s *groups) rank(feasible []*group) {
	s.feasible, s.best, s.members = feasible, 0, 0
	for _, g := range feasible {
		s.best = max(s.best, g.top())
		s.members += g.members
	}
}

// any returns one of the group's nodes.
func (g *group) any() int { return int(g.shelves[0].nodes[0]) }

// shelf returns the position of the shelf for that score, and whether there is one.
func (g *group) shelf(score int64) (int, bool) {
	return slices.BinarySearchFunc(g.shelves, score, func(s shelf, score int64) int { return int(s.score - score) })
}

func (g *group) top() int64 { return g.shelves[len(g.shelves)-1].score + g.rest }

func (s *groups) has(i int) bool { return s.of[i] != nil && s.of[i].verdict == nil }

func (s *groups) scoreOf(i int) int64 { return s.score[i] + s.of[i].rest }

func (s *groups) size() int { return s.members }

// pick chooses among the best nodes of all groups, each with the same chance.
func (s *groups) pick(random *rand.Rand) int {
	chosen, ties := 0, 0
	for _, g := range s.feasible {
		if g.top() != s.best {
			continue
		}
		list := g.shelves[len(g.shelves)-1].nodes
		if ties += len(list); ties == len(list) || random.IntN(ties) < len(list) {
			chosen = int(list[random.IntN(len(list))])
		}
	}
	return chosen
}
