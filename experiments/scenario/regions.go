package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/text/spelling"
	"raftzab/protocols"
)

// regionsOf returns the region of each server in a tree, ordered by server ID.
func regionsOf(tree *node) (names []string) {
	list, _ := valueAt(tree, "cluster.regions").([]*node)
	for _, one := range list {
		names = append(names, one.Text())
	}
	return names
}

// serversIn returns the servers in a region.
func (d *decoder) serversIn(region string) (ids []protocols.NodeID) {
	for i, r := range d.regions {
		if r == region {
			ids = append(ids, protocols.NodeID(i+1))
		}
	}
	return ids
}

// decodeServers decodes a server, a region or a list of them. It returns false if n is any other
// value. The caller must then decode n in the usual way.
func (d *decoder) decodeServers(n *node, v reflect.Value) bool {
	list, ok := n.Value.([]*node)
	if !ok {
		list = []*node{n}
	}
	var ids []protocols.NodeID
	regions := false
	for _, one := range list {
		switch x := one.Value.(type) {
		case string:
			in := d.serversIn(x)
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
	if len(ids) == 0 || !regions && !isTarget && ok { // a plain list of IDs needs no help
		return false
	}
	if isTarget {
		v.Set(reflect.ValueOf(fault.Servers(ids...)))
	} else {
		v.Set(reflect.ValueOf(ids))
	}
	return true
}

// resolveLinks checks [[link]] and the regions, and completes the links, because defaults follow from them.
func (v *validator) resolveLinks(f *source) {
	s := v.s
	arePlaces := s.Cluster.Regions != nil && !areOnlyGroups(s)
	if arePlaces && !v.isSet("network.delay") {
		s.Network.Delay = nearby
	}
	if !v.d.isValid("cluster") {
		return
	}
	for i := range s.Links {
		v.checkLink(element("link", i), &s.Links[i])
	}
	v.checkRegions(f)
	s.Links = keepingDelays(s.Links)
	if arePlaces && v.d.isValid("link") && v.d.isValid("network") && s.Network.RTT == "" && !v.world.Loopback && hasValidLinks(s) {
		v.checkDistances()
	}
}

// areOnlyGroups reports whether the regions have no distances, and name the servers that fail together, as racks do.
func areOnlyGroups(s *settings.Settings) bool {
	isRegion := func(ids []protocols.NodeID) bool { return len(ids) > 0 && areWholeRegions(ids, s.Cluster.Regions) }
	return s.Links == nil && s.Network.RTT == "" && slices.ContainsFunc(serversOfFaults(s), isRegion)
}

// A direction is a sender and a receiver.
type direction [2]protocols.NodeID

func directionsOf(l *settings.Link) (all []direction) {
	for _, from := range l.From {
		for _, to := range l.To {
			all = append(all, direction{from, to})
			if l.Both {
				all = append(all, direction{to, from})
			}
		}
	}
	return all
}

// keepingDelays lets a link without a delay keep the one that the table or an earlier link has given it. Otherwise adding
// packet loss between two regions would remove their distance.
func keepingDelays(links []settings.Link) (all []settings.Link) {
	delays := map[direction]*random.Distribution{}
	for _, l := range links {
		all = append(all, l)
		for _, d := range directionsOf(&l) {
			if l.Delay != nil {
				delays[d] = l.Delay
			} else if delays[d] != nil {
				one := l
				one.From, one.To = d[:1], d[1:]
				one.Both, one.Delay = false, delays[d]
				all = append(all, one)
			}
		}
	}
	return all
}

// checkDistances rejects two regions that would be as near as the servers of one region. A written network.delay can be
// meant for them, unless it is already needed within a region while other regions have their own distances.
func (v *validator) checkDistances() {
	regions, hasDelay := v.s.Cluster.Regions, map[direction]bool{}
	for _, l := range v.s.Links {
		for _, d := range directionsOf(&l) {
			hasDelay[d] = l.Delay != nil
		}
	}
	var missing [][2]string
	var isUsedWithin, hasDistance bool
	for i, from := range regions {
		for j, to := range regions {
			switch has := hasDelay[direction{protocols.NodeID(i + 1), protocols.NodeID(j + 1)}]; {
			case from == to:
				isUsedWithin = isUsedWithin || i != j && !has
			case has:
				hasDistance = true
			case !slices.Contains(missing, [2]string{from, to}) && !slices.Contains(missing, [2]string{to, from}):
				missing = append(missing, [2]string{from, to})
			}
		}
	}
	if missing == nil || v.isSet("network.delay") && !(isUsedWithin && hasDistance) {
		return
	}
	var links []string
	for _, pair := range missing {
		links = append(links, fmt.Sprintf(`{ from = %q, to = %q, both = true, delay = "40ms" }`, pair[0], pair[1]))
	}
	remedy := "a table in network.rtt, or write link = [%s]"
	if v.s.Links != nil {
		remedy = "%s to the links"
	}
	v.fail("cluster.regions", "the delay from %q to %q is missing; add "+remedy, missing[0][0], missing[0][1], strings.Join(links, ", "))
}

// checkRegions checks the regions of a cell, and adds the links that network.rtt defines.
func (v *validator) checkRegions(f *source) {
	s, members := v.s, v.s.Cluster.Servers()
	names := s.Cluster.Regions
	if !v.d.isValid("clients") || !v.d.isValid("network") {
		return
	}
	switch {
	case names != nil && len(names) != members:
		v.fail("cluster.regions", "names the regions of %d servers, but there are %d; use one for each server", len(names), members)
		return
	case names == nil && s.Network.RTT != "":
		v.fail("network.rtt", `needs the regions of the servers; try regions = ["us", "us", "eu"] in [cluster]`)
		return
	}
	v.checkClientRegion("clients", s.Clients.Region, s.Clients.Delay)
	v.checkClientRegion("writers", s.Writers.Region, s.Writers.Delay)
	v.checkClientRegion("readers", s.Readers.Region, s.Readers.Delay)
	if s.Network.RTT != "" {
		v.addLinks(f)
	}
}

// checkClientRegion checks the region in the section clients, writers or readers.
func (v *validator) checkClientRegion(section, region string, delay *random.Distribution) {
	switch names := v.s.Cluster.Regions; {
	case region == "" || !v.d.isValid(section):
	case delay != nil:
		v.fail(section+".region", "cannot be combined with delay, because both set the client delay; remove one of them")
	case names == nil:
		v.fail(section+".region", `needs the regions of the servers; try regions = ["us", "us", "eu"] in [cluster]`)
	case !slices.Contains(names, region):
		v.fail(section+".region", "no server is in %q; the closest match is %s", region, spelling.Nearest(region, names))
	}
}
