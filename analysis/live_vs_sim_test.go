package analysis

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// newSampledCell returns a cell with n trials with probes. In trial i, each phase takes value(i).
func newSampledCell(mode, system, in string, swept []results.Setting, n int, value func(i int) float64) *Cell {
	s := &Cell{ID: ID{Mode: mode, System: system, Case: in, Swept: swept}}
	for i := range n {
		x := results.Number(value(i))
		row := newRow(results.OK, true, 3*x, 6*x, 1)
		row.Trial, row.DetectMS, row.VoteMS, row.ActivateMS = i, x, x, x
		s.Add(&row)
	}
	return s
}

func from(start float64) func(i int) float64 {
	return func(i int) float64 { return start + float64(i) }
}

func voters(n string) []results.Setting { return []results.Setting{{Key: "cluster.voters", Value: n}} }

func TestLiveCellsAreComparedWithMatchingSimulatedCells(t *testing.T) {
	t3, t5 := voters("3"), voters("5")
	table := []*Cell{
		newSampledCell("live", "raft", "crash", t3, 6, from(110)), newSampledCell("live", "raft", "crash", t5, 6, from(120)),
		newSampledCell("live", "zookeeper", "crash", t3, 6, from(130)), newSampledCell("live", "hashicorp", "pause", t3, 6, from(140)),
		newSampledCell("sim", "raft", "pause", t3, 9, from(999)), newSampledCell("sim", "raft", "crash", t5, 9, from(100)), newSampledCell("sim", "raft", "crash", t3, 9, from(90)),
		newSampledCell("sim", "zab", "crash", t3, 9, from(200)), newSampledCell("sim", "zab", "crash", t5, 9, from(200)),
		newSampledCell("live", "zookeeper", "crash", t5, 6, from(130)), newSampledCell("sim", "zookeeper", "crash", t5, 9, from(1)),
	}
	var got []string
	for _, c := range LiveVsSimulated(table) {
		var names []string
		for _, m := range c.Measures {
			names = append(names, m.Measure)
		}
		got = append(got, fmt.Sprint(c.Live, " ", c.Simulated, " ", c.Case, " ", c.Swept[0].Value, " ", strings.Join(names, ","), " ", c.Measures[1].Simulated.Median))
	}
	const measures = " elect_ms,detect_ms,vote_ms,activate_ms,outage_ms"
	if want := []string{"raft raft crash 3" + measures + " 94", "raft raft crash 5" + measures + " 104", "zookeeper zab crash 3" + measures + " 204", "zookeeper zookeeper crash 5" + measures + " 5"}; !slices.Equal(got, want) {
		t.Errorf("comparisons = %q, want %q", got, want)
	}
}

func TestComparisonUsesMediansOfMeasuredTrials(t *testing.T) {
	var table []*Cell
	table = append(table, newSampledCell("live", "raft", "crash", nil, 6, from(110))) // 110 to 115
	table = append(table, newSampledCell("sim", "raft", "crash", nil, 9, from(86)))   // 86 to 94
	c := LiveVsSimulated(table)[0]
	for i, want := range []struct {
		name      string
		live, sim results.Number
	}{{"elect_ms", 337.5, 270}, {"detect_ms", 112.5, 90}, {"vote_ms", 112.5, 90}, {"activate_ms", 112.5, 90}, {"outage_ms", 675, 540}} {
		m := c.Measures[i]
		if m.Measure != want.name || m.Live != (results.Side{N: 6, Probed: true, Median: want.live}) || m.Simulated != (results.Side{N: 9, Probed: true, Median: want.sim}) {
			t.Errorf("measure %d = %+v, want %+v from 6 live and 9 simulated trials with probes", i, m, want)
		}
		if m.Difference != want.live-want.sim || !(math.Abs(float64(m.Relative)-0.25) <= 1e-12) || m.KS != nil {
			t.Errorf("comparison = %+v, want the difference %v, relative 0.25, and no KS test", m, want.live-want.sim)
		}
		if in, d := m.Interval, m.Difference; in == nil || !(0.7*d <= in[0] && in[0] < d && d < in[1] && in[1] <= 1.3*d) {
			t.Errorf("%s: %v around %v", m.Measure, m.Interval, m.Difference)
		}
	}
}

func TestSmallSamplesGetNoIntervalAndNoDistance(t *testing.T) {
	for _, c := range []struct {
		live, sim    int
		interval, ks bool
	}{{5, 200, false, false}, {6, 200, true, false}, {200, 5, false, false}, {99, 100, true, false}, {100, 99, true, false}, {100, 100, true, true}} {
		var table []*Cell
		table = append(table, newSampledCell("live", "raft", "", nil, c.live, from(50)))
		table = append(table, newSampledCell("sim", "raft", "", nil, c.sim, from(0)))
		m := LiveVsSimulated(table)[0].Measures[0]
		if (m.Interval != nil) != c.interval || (m.KS != nil) != c.ks {
			t.Errorf("%d and %d trials: %+v", c.live, c.sim, m)
		}
		if c.ks && !(math.Abs(m.KS.Distance-0.5) <= 1e-9 && math.Abs(m.KS.Critical-0.19206) <= 1e-4) {
			t.Errorf("KS test = %+v, want the distance 0.5 and the critical value 0.19206", m.KS)
		}
	}
}

// addCensored adds n trials whose election did not end.
func addCensored(s *Cell, n int) *Cell {
	for range n {
		row := newRow(results.Censored, true, results.None, results.None, results.None)
		row.DetectMS, row.States = 10, "elect_ms>=Inf outage_ms>=Inf rounds>=1"
		s.Add(&row)
	}
	return s
}

func TestComparisonCountsCensoredTrialsAsLongest(t *testing.T) {
	var table []*Cell
	table = append(table, addCensored(newSampledCell("live", "raft", "", nil, 4, from(100)), 6)) // the median is censored
	table = append(table, newSampledCell("sim", "raft", "", nil, 9, from(100)))
	m := LiveVsSimulated(table)[0].Measures
	elect, detect := m[0], m[1]
	if elect.Live.N != 10 || elect.Live.Censored != 6 || !math.IsInf(float64(elect.Live.Median), 1) || Finite(elect.Difference) || Finite(elect.Relative) {
		t.Errorf("elect_ms = %+v, want 6 of 10 live trials censored, an infinite median and no finite difference", elect)
	}
	if elect.Interval == nil || !math.IsInf(float64(elect.Interval[1]), 1) {
		t.Errorf("interval of elect_ms = %v, want an infinite upper end", elect.Interval)
	}
	if detect.Live.N != 10 || detect.Live.Censored != 0 || detect.Live.Median != 10 {
		t.Errorf("detect_ms = %+v, want 10 live trials, none censored, and the median 10", detect)
	}
	text, err := json.Marshal(elect)
	if err != nil || !strings.Contains(string(text), `"live":{"n":10,"censored":6,"probed":true,"median_ms":null}`) || !strings.Contains(string(text), `"difference_ms":null,"interval_ms":[`) {
		t.Errorf("JSON of elect_ms = %s (error %v), want null for the live median and the difference", text, err)
	}
	var back results.Compared
	if err := json.Unmarshal(text, &back); err != nil || !math.IsNaN(float64(back.Difference)) || back.Simulated != elect.Simulated {
		t.Errorf("decoded comparison = %+v (error %v), want the difference NaN and the simulated side %+v",
			back, err, elect.Simulated)
	}
	var both []*Cell
	both = append(both, addCensored(newSampledCell("live", "raft", "", nil, 1, from(100)), 9))
	both = append(both, addCensored(newSampledCell("sim", "raft", "", nil, 1, from(100)), 9))
	if m := LiveVsSimulated(both)[0].Measures[0]; m.Interval != nil || Finite(m.Difference) {
		t.Errorf("two censored medians differ by %v, %v", m.Difference, m.Interval)
	}
}

// With 200 trials on each side, a distance of 0.14 occurs by chance in 4 % of all comparisons.
func TestPValuesAreAdjustedForMultipleComparisons(t *testing.T) {
	for _, c := range []struct {
		distances []float64
		want      []bool
	}{{[]float64{0.14}, []bool{true}}, {[]float64{0.14, 0.05}, []bool{false, false}}, {[]float64{0.14, 0.3}, []bool{true, true}}, {[]float64{0.14, 0.3, 0.05}, []bool{false, true, false}}} {
		var all []*results.KS
		for _, d := range c.distances {
			all = append(all, &results.KS{Distance: d, Adjusted: metric.KSP(d, 200, 200)})
		}
		AdjustPValues(append([]*results.KS{nil}, all...))
		for i, ks := range all {
			if (ks.Adjusted <= 0.05) != c.want[i] {
				t.Errorf("%v: distance %d has p = %g", c.distances, i, ks.Adjusted)
			}
		}
	}
}
