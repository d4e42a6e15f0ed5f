package figure

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// This file builds the caption notes about the third-party products in a figure. The notes state the versions
// of the products, and how the systems were treated differently.

// Measured describes a live system by the version of its product and the day of its trials.
type Measured struct {
	System, Day      string
	Product, Version string // empty for this project's systems

	own   *results.OwnSystem // nil if the system is built in
	cpu   string
	relay bool
}

// title returns the name of the system in figures.
func (m Measured) title() string { return (&results.Cell{System: m.System, Own: m.own}).Title() }

// MeasuredIn returns the live systems of the given cells, in legend order. If the argument cells is nil, it
// uses all cells.
func MeasuredIn(d *results.Data, cells []Placed) (all []Measured) {
	for i := range d.Run.Cells {
		c := &d.Run.Cells[i]
		same := func(p Placed) bool {
			return p.Cell.Mode == c.Mode && p.Cell.System == c.System && p.Cell.Case == c.Case && slices.Equal(p.Cell.Swept, c.Swept)
		}
		if c.Mode != "live" || c.Rows == 0 || cells != nil && !slices.ContainsFunc(cells, same) {
			continue
		}
		origin := d.OriginOf(c)
		day := origin.Date.UTC().Format(time.DateOnly)
		m := Measured{System: c.System, Day: day, own: d.Manifest.Own(c.System), cpu: origin.Machine.CPU}
		m.relay = origin.Network == results.OnRelay
		for product, version := range origin.Versions {
			if p := catalog.ProductOf(product); p != nil {
				m.Product, m.Version = p.Title, strings.TrimPrefix(version, "v")
			}
		}
		if sum := origin.Versions[results.ChecksumKey(c.System)]; sum != "" { // a declared program
			m.Product, m.Version = c.System, cmp.Or(origin.Versions[results.VersionKey(c.System)], fmt.Sprintf("(checksum %.8s)", sum))
		}
		all = lists.AppendNew(all, m)
	}
	slices.SortStableFunc(all, func(a, b Measured) int { return catalog.Compare(a.System, b.System) })
	return all
}

// Products returns each product with its version, as in "ZooKeeper 3.8.0".
func Products(all []Measured) (names []string) {
	for _, m := range all {
		if name := m.Product + " " + m.Version; m.Product != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// Versions joins the result of Products into one string. If the trials ran on several days, Versions lists
// all systems, grouped by day. If they ran on different processors, each group also names its processor.
func Versions(all []Measured) string {
	severalCPUs := slices.ContainsFunc(all, func(m Measured) bool { return m.cpu != all[0].cpu })
	days := map[string][]Measured{}
	for _, m := range all {
		day := m.Day
		if severalCPUs && m.cpu != "" {
			day += " on " + m.cpu
		}
		days[day] = append(days[day], m)
	}
	if len(days) < 2 {
		return strings.Join(Products(all), ", ")
	}
	var parts []string
	for _, day := range slices.Sorted(maps.Keys(days)) {
		var names []string
		for _, m := range days[day] {
			if m.Product == "" {
				names = append(names, m.title())
			}
		}
		parts = append(parts, day+": "+strings.Join(append(names, Products(days[day])...), ", "))
	}
	return strings.Join(parts, "; ")
}

// VersionsInShort is like Versions, but only says that the days or processors differ. The notes of the figures have them.
// It also mentions the relay.
func VersionsInShort(all []Measured) string {
	parts := Products(all)
	if slices.ContainsFunc(all, func(m Measured) bool { return m.cpu != all[0].cpu }) {
		parts = append(parts, "real trials from different machines")
	} else if slices.ContainsFunc(all, func(m Measured) bool { return m.Day != all[0].Day }) {
		parts = append(parts, "real trials from different days")
	}
	if who := OnRelay(all); who != "" {
		parts = append(parts, who+" connected through a TCP relay")
	}
	return strings.Join(parts, ", ")
}

// OnRelay names what was measured over the relay, or returns "" if nothing was.
func OnRelay(all []Measured) string {
	var names []string
	for _, m := range all {
		isElsewhere := func(other Measured) bool { return other.System == m.System && !other.relay }
		switch {
		case m.relay && slices.ContainsFunc(all, isElsewhere):
			names = lists.AppendNew(names, "some "+m.title()+" clusters")
		case m.relay:
			names = lists.AppendNew(names, m.title())
		}
	}
	switch {
	case names == nil:
		return ""
	case slices.ContainsFunc(all, func(m Measured) bool { return !m.relay }):
		return prose.List(names)
	}
	return "real servers"
}

// etcdTimeout returns the range of election timeouts that a system really uses with the given
// settings. It returns "" unless the system counts ticks.
func etcdTimeout(system string, text json.RawMessage) string {
	raft := &settings.Of(text).Raft
	if !settings.CountsTicks(catalog.Of(system), raft) {
		return ""
	}
	least, most := settings.EtcdTimeout(raft)
	if least == 0 {
		return ""
	}
	return least.String() + "-" + most.String()
}

// EtcdNote returns the caption note about the effective timeouts of etcd. It returns "" if no cell counts ticks.
func EtcdNote(cells []Placed) string {
	var all []string
	subject := "The etcd server"
	for _, p := range cells {
		t := settings.TimeInWords(etcdTimeout(p.Cell.System, p.Cell.Settings))
		if t != "" && p.Cell.System == "etcd" {
			subject = "With ticks, etcd/raft"
		}
		if t != "" && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	switch {
	case all == nil:
		return ""
	case len(all) > 3:
		return "The timeouts of etcd are rounded down to whole heartbeats"
	}
	return subject + " rounds its timeout to " + strings.Join(all, " or ")
}
