package figure

import (
	"encoding/json"
	"slices"

	"raftzab/bench/verdict"
	"raftzab/results"
)

// Facts describes the features of a scenario that select its default figures.
type Facts struct {
	Probed  bool // Probing clients write continuously ([probe]).
	Clients bool // Workload clients read and write ([workload]).
	Regions bool // The servers are placed in named regions.
}

// FactsOf returns the facts of the scenario that produced d.
func FactsOf(d *results.Data) (f Facts) {
	for _, c := range d.Manifest.Cells {
		var s struct {
			Probe    struct{ Interval string }
			Workload struct{ Clients int }
			Cluster  struct{ Regions []string }
		}
		if json.Unmarshal(c.Settings, &s) == nil {
			f.Probed, f.Clients = f.Probed || milliseconds(s.Probe.Interval) > 0, f.Clients || s.Workload.Clients > 0
			f.Regions = f.Regions || s.Cluster.Regions != nil
		}
	}
	return f
}

// Default returns the figures for a scenario that declares no figures. A sweep is drawn as a line against the
// swept key. Cases are drawn as rows of dots, and a single cell as a distribution.
func Default(s verdict.Scope, facts Facts) (all []Figure) {
	add := func(name, title, column string) {
		all = append(all, withDefaultMark(s, Figure{Name: name, Title: title}, column))
	}
	switch {
	case facts.Clients:
		add("throughput", "Throughput", "throughput_ops_s")
		add("latency", "Latency of writes", "commit_p50_ms")
		if s.Reads {
			add("staleness", "Stale reads", "stale")
		}
	case s.Watched:
		add("availability", "Time in which writes succeeded", "up")
		add("leader-changes", "Changes of leader", "leader_changes")
	default:
		add("election-latency", "Time to replace a leader", "elect_ms")
		phases := withDefaultMark(s, Figure{Name: "election-phases", Title: "Phases of an election"}, "elect_ms")
		phases.Mark, phases.Y, phases.Measures = Phases, "", []string{"detect_ms", "vote_ms", "activate_ms"}
		all = append(all, phases)
		if facts.Regions {
			all = append(all, Figure{Name: "regions", Title: "Time to replace a leader, by the region of the new one", Mark: Dots, X: "leader", Y: "median(elect_ms)"})
		}
		if facts.Probed {
			add("outage", "Outage that clients see", "outage_ms")
		}
	}
	return all
}

// withDefaultMark returns f with settings that plot one column of the trial data. It chooses the mark and the
// axes according to what the scenario varies.
func withDefaultMark(s verdict.Scope, f Figure, column string) Figure {
	var cells []*verdict.Cell
	for i := range s.Cells {
		cells = append(cells, &s.Cells[i])
	}
	keys := sweptKeys(s)
	dimensions := varyingDimensions(cells, keys)
	count := func(key string) (n int) {
		var seen []string
		for _, c := range cells {
			if v := dimensionValue(c, key); v != "" && !slices.Contains(seen, v) {
				seen = append(seen, v)
			}
		}
		return len(seen)
	}
	f.Mark, f.Y = CDF, column
	for _, key := range keys {
		if slices.Contains(dimensions, key) && isNumericKey(cells, key) && (f.X == "" || count(key) > count(f.X)) {
			f.Mark, f.X, f.Y = Line, key, "median("+column+")"
		}
	}
	if f.X == "" && len(dimensions) > 0 && !slices.Equal(dimensions, []string{"system"}) &&
		!slices.Equal(dimensions, []string{"system", "mode"}) {
		f.Mark, f.Y = Dots, "median("+column+")"
	}
	if f.Mark != CDF && slices.Contains([]string{"up", "stale", "leader_changes"}, column) { // Use the mean, because the median is mostly 0 or 1.
		f.Y = "mean(" + column + ")"
	}
	for _, key := range append([]string{"case"}, keys...) { // Use panels to limit the series per plot.
		if f.Mark == Line && f.Panel == "" && key != f.X && slices.Contains(dimensions, key) && count(key) <= 9 {
			f.Panel = key
		}
	}
	return f
}

// isNumericKey reports whether all values of key are numbers that can be placed on an axis.
func isNumericKey(cells []*verdict.Cell, key string) bool {
	return !slices.ContainsFunc(cells, func(c *verdict.Cell) bool {
		v := dimensionValue(c, key)
		return v != "" && Size(v) != Size(v)
	})
}
