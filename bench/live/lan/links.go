package lan

import (
	"fmt"
	"slices"

	"raftzab/bench/fault"
)

// A linkTable holds the links between all pairs of machines, and applies faults to the links. Machine 0 is
// the default client machine. The nodes have the next numbers, and the machines of other client sites come
// last.
type linkTable struct {
	nodes, machines int
	all             []*link // indexed by from*machines + to
}

func newLinks(cfg Config) *linkTable {
	n := cfg.Network.Nodes
	queue := cfg.Queue
	if queue == 0 {
		queue = 256 << 10
	}
	machines := 1 + n + len(cfg.Network.Sites)
	ls := &linkTable{nodes: n, machines: machines, all: make([]*link, machines*machines)}
	isNode := func(id NodeID) bool { return id != Clients && int(id) <= n }
	site := func(id NodeID) int { return max(0, int(id)-n) }
	for i := range ls.all {
		from, to := NodeID(i/machines), NodeID(i%machines)
		q := cfg.Network.Quality(from, to)
		switch {
		case !isNode(from) && isNode(to):
			q, _ = cfg.Network.SiteLinks(site(from), to)
		case isNode(from) && !isNode(to):
			_, q = cfg.Network.SiteLinks(site(to), from)
		}
		ls.all[i] = newLink(q, queue, cfg.Seed, uint64(i))
	}
	return ls
}

func (ls *linkTable) link(from, to NodeID) *link { return ls.all[int(from)*ls.machines+int(to)] }

// checkNodes returns an error if a fault refers to a node that does not exist.
func (ls *linkTable) checkNodes(f fault.Fault) error {
	for _, id := range slices.Concat(f.Nodes, f.From, f.To, slices.Concat(f.Groups...)) {
		if id < 1 || int(id) > ls.nodes {
			return fmt.Errorf("lan: fault %v: there is no node %d", f, id)
		}
	}
	return nil
}

// isLinkFault reports whether a kind of fault affects links.
func isLinkFault(k fault.Kind) bool {
	switch k {
	case fault.Partition, fault.Isolate, fault.Cut, fault.Heal, fault.Link, fault.Reset:
		return true
	}
	return false
}

// inject applies a fault in the same way as bench/sim. A partition replaces all earlier cuts. A cut never
// separates clients from nodes.
func (ls *linkTable) inject(f fault.Fault) error {
	if err := ls.checkNodes(f); err != nil {
		return err
	}
	switch f.Kind {
	case fault.Partition:
		ls.pairs(func(a, b NodeID) { ls.cut(a, b, !sameGroup(f.Groups, a, b)) })
	case fault.Isolate:
		ls.pairs(func(a, b NodeID) {
			if slices.Contains(f.Nodes, a) || slices.Contains(f.Nodes, b) {
				ls.cut(a, b, true)
			}
		})
	case fault.Heal:
		if len(f.From) == 0 {
			ls.pairs(func(a, b NodeID) { ls.cut(a, b, false) })
		}
		eachPair(f, func(a, b NodeID) { ls.cut(a, b, false) })
	case fault.Cut:
		eachPair(f, func(a, b NodeID) { ls.cut(a, b, true) })
	case fault.Link:
		eachPair(f, func(a, b NodeID) {
			l := ls.link(a, b)
			q := l.base
			f.Change(&q.Delay, &q.Loss, &q.Duplicate, &q.Reorder, &q.Bandwidth)
			l.set(q, l.isCut())
		})
	default:
		return fmt.Errorf("lan: fault %v is none of links", f)
	}
	return nil
}

func (ls *linkTable) cut(from, to NodeID, cut bool) { ls.link(from, to).setCut(cut) }

func (ls *linkTable) pairs(do func(a, b NodeID)) {
	for a := NodeID(1); int(a) <= ls.nodes; a++ {
		for b := NodeID(1); int(b) <= ls.nodes; b++ {
			if a != b {
				do(a, b)
			}
		}
	}
}

// eachPair calls do for every pair of distinct nodes from f.From and f.To.
func eachPair(f fault.Fault, do func(from, to NodeID)) {
	for _, a := range f.From {
		for _, b := range f.To {
			if a != b {
				do(a, b)
			}
		}
	}
}

// sameGroup reports whether two nodes are in the same group.
func sameGroup(groups [][]NodeID, a, b NodeID) bool {
	return slices.ContainsFunc(groups, func(g []NodeID) bool { return slices.Contains(g, a) && slices.Contains(g, b) })
}
