package tune

import (
	"maps"
	"slices"

	"raftzab/analysis"
	"raftzab/internal/results"
)

// A Latency holds the times in ms that a client next to the leader sees.
type Latency struct {
	Leader      string  `json:"leader"` // region of the leader, or ""
	ReadMedian  float64 `json:"read_median_ms"`
	ReadP99     float64 `json:"read_p99_ms"`
	WriteMedian float64 `json:"write_median_ms"`
	WriteP99    float64 `json:"write_p99_ms"`
}

// latency returns the medians over the trials, for each region that had the leader. It omits a region if
// one of them is not exact.
func (p *plan) latency(cells map[string]*analysis.Cell) []Latency {
	byRegion := map[string][]*results.Trial{}
	for i, at := range p.placements {
		for row := range cells[p.calmest().caseName("latency", i)].Begun().All() {
			region := ""
			if at.regions != nil && row.Leader >= 1 {
				region = at.regions[int(row.Leader)-1]
			}
			byRegion[region] = append(byRegion[region], new(*row))
		}
	}
	all := []Latency{}
	for _, region := range slices.Sorted(maps.Keys(byRegion)) {
		median := func(column string) float64 {
			var values []analysis.Range
			for _, row := range byRegion[region] {
				if x := analysis.RangeOf(row, column); !x.IsAbsent() {
					values = append(values, x)
				}
			}
			return analysis.NewSample(values, make([]int, len(values))).Median().Value()
		}
		l := Latency{region, median("read_p50_ms"), median("read_p99_ms"), median("commit_p50_ms"), median("commit_p99_ms")}
		if analysis.Finite(results.Number(l.ReadMedian + l.ReadP99 + l.WriteMedian + l.WriteP99)) {
			all = append(all, l)
		}
	}
	return all
}
