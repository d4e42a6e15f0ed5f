package verdict

import (
	"fmt"
	"strings"

	"raftzab/analysis"
)

// Outputs ask for the same numbers several times, and keep them. A large sample is slow to collect and too large to keep,
// so Data caches its statistics, and only the most recent sample.

// manyTrials is the size from which that is worth it.
const manyTrials = 10_000

// A memory is shared by all copies of a Data.
type memory struct {
	statistics map[string]Statistic // without their samples
	sampleKey  string
	sample     gathered
}

// statistic is like runProgram. The result can lack its sample, and so serves only for Statistic.asValue.
func (m *Measure) statistic(d *Data, s *Series) (any, error) {
	if d.memory != nil && len(d.memory.statistics) > 0 {
		if x, isKnown := d.memory.statistics[m.keyOf(s)]; isKnown {
			x.e = new(*x.e)
			x.e.data = d
			return x, nil
		}
	}
	got, err := m.runProgram(d, s)
	x, _ := got.(Statistic)
	if err != nil || d.memory == nil || x.e == nil || x.n < manyTrials {
		return got, err
	}
	var interval analysis.Inference
	if x.hasInterval() && x.undefined == "" {
		interval = x.infer().Unpaired()
	}
	x.ranges, x.trials = nil, nil
	x.infer = func() analysis.Inference { return interval }
	x.inferAgain = func() analysis.Inference {
		again, _ := m.runProgram(d, s) // it has succeeded before
		return again.(Statistic).infer()
	}
	d.memory.statistics[m.keyOf(s)] = x
	return x, nil
}

// keyOf has all on which the value of a series depends.
func (m *Measure) keyOf(s *Series) string {
	var cells []string
	for i := range m.scope.Cells {
		if c := &m.scope.Cells[i]; s.Where == nil || s.Where(c) {
			cells = append(cells, analysis.ID(*c).Key())
		}
	}
	return fmt.Sprintf("%q %q %q %s %v %v %v %q", m.text, s.System, s.Settings, s.Cell, s.Live, s.RanTwice, s.FewRequests, cells)
}

// gatherOnce is like gather, but remembers the sample of a plain column.
func (e *evaluation) gatherOnce(r *rowSelector, cells []*Cell, of func(row) analysis.Range) (gathered, error) {
	m := e.data.memory
	isPlain := len(r.where) == 0 && len(r.columns) == 1 && r.operation == "" && strings.HasSuffix("."+r.text, "."+r.columns[0])
	if m == nil || !isPlain {
		return e.gather(r, cells, of)
	}
	key := fmt.Sprintf("%q %v %v %d %q", r.columns, r.bare, r.reads, e.minTrials, cells)
	if key == m.sampleKey {
		return m.sample, nil
	}
	m.sampleKey, m.sample = "", gathered{}
	g, err := e.gather(r, cells, of)
	if err == nil && g.N() >= manyTrials {
		m.sampleKey, m.sample = key, g
	}
	return g, err
}
