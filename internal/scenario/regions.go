package scenario

import (
	"reflect"
	"slices"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/bench/run"
	"raftzab/protocols"
)

// regionsOf are the regions of the servers in a tree, in the order of their numbers.
func regionsOf(tree *node) (names []string) {
	n, ok := tree.find([]step{{name: "cluster"}, {name: "regions"}})
	if list, is := n.value.([]*node); ok && is {
		for _, one := range list {
			names = append(names, one.text())
		}
	}
	return names
}

// in are the servers of a region.
func (d *decoder) in(region string) (ids []protocols.NodeID) {
	for i, r := range d.regions {
		if r == region {
			ids = append(ids, protocols.NodeID(i+1))
		}
	}
	return ids
}

// servers reads a list of servers, which may name regions; false: it names none, and is read as any
// other value.
func (d *decoder) servers(n *node, v reflect.Value) bool {
	list, ok := n.value.([]*node)
	if !ok {
		list = []*node{n}
	}
	var ids []protocols.NodeID
	regions := false
	for _, one := range list {
		switch x := one.value.(type) {
		case string:
			in := d.in(x)
			if in == nil {
				return false
			}
			ids, regions = append(ids, in...), true
		case int64:
			if x < 1 || x > 1<<15 {
				return false
			}
			ids = append(ids, protocols.NodeID(x))
		default:
			return false
		}
	}
	isTarget := v.Type() == reflect.TypeFor[fault.Target]()
	if len(ids) == 0 || !regions && !(isTarget && ok) {
		return false
	}
	if isTarget {
		v.Set(reflect.ValueOf(fault.Servers(ids...)))
	} else {
		v.Set(reflect.ValueOf(ids))
	}
	return true
}

// regions checks what concerns the regions of a cell, and adds the links of network.rtt.
func (v *validation) regions(f *source) {
	s, members := v.s, v.s.Cluster.Voters+v.s.Cluster.Observers
	names := s.Cluster.Regions
	if !v.d.good("cluster") || !v.d.good("clients") || !v.d.good("network") {
		return
	}
	switch {
	case names != nil && len(names) != members:
		v.fail("cluster.regions", "names the regions of %d servers, but there are %d; write one for each server", len(names), members)
		return
	case names == nil && s.Network.RTT != "":
		v.fail("network.rtt", `needs the regions of the servers; write for instance regions = ["us", "us", "eu"] in [cluster]`)
		return
	}
	v.distance("clients", s.Clients.Region, s.Clients.Delay)
	v.distance("writers", s.Writers.Region, s.Writers.Delay)
	v.distance("readers", s.Readers.Region, s.Readers.Delay)
	if s.Network.RTT == "" {
		return
	}
	text, err := f.table(s.Network.RTT)
	if err == errUnread {
		return
	}
	var trips map[[2]string]protocols.Time
	if err == nil {
		trips, err = roundTrips(s.Network.RTT, text, names)
	}
	if err != nil {
		v.fail("network.rtt", "%v", err)
		return
	}
	var links []run.Link
	for i, a := range names {
		for j, b := range names {
			trip, ok := trips[[2]string{a, b}]
			if !ok {
				trip, ok = trips[[2]string{b, a}]
			}
			if ok && i != j {
				links = append(links, run.Link{From: []protocols.NodeID{protocols.NodeID(i + 1)}, To: []protocols.NodeID{protocols.NodeID(j + 1)}, Delay: new(random.Always(trip / 2))})
			}
		}
	}
	s.Links = append(links, s.Links...) // what a [[link]] says counts
}

// distance checks the region of a section that describes clients.
func (v *validation) distance(section, region string, delay *random.Distribution) {
	switch names := v.s.Cluster.Regions; {
	case region == "" || !v.d.good(section):
	case delay != nil:
		v.fail(section+".region", "cannot be combined with delay, because both say how far the clients are; remove one of them")
	case names == nil:
		v.fail(section+".region", `needs the regions of the servers; write for instance regions = ["us", "us", "eu"] in [cluster]`)
	case !slices.Contains(names, region):
		v.fail(section+".region", "no server is in %q; the nearest is %s", region, nearest(region, names))
	}
}
