package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// showStored passes the stored results of a scenario to the listener. A failure is only a warning, because the
// scenario did not need to run.
func (j *job) showStored(s *scenario.Scenario) {
	if j.Listener == nil {
		return
	}
	// The stored scenario has more cells than s if it is of the full tier.
	old := readStored(j.dirOf(s))
	if old == nil || old.scenario() == nil {
		return
	}
	defer SaveMemory()()
	m, err := j.storedMeasurement(old)
	if err != nil {
		fmt.Fprintf(j.Log, "warning: %s: the stored results cannot be shown: %v\n", s.Name, err)
		return
	}
	for _, c := range m.Cells {
		c.Spec.File = s.Path // printed commands need the path, which the manifest does not have
	}
	j.Listener.Measured(m)
	j.Listener.Written(old.dir, len(Drawn(m.Scenario, old.dir)) > 0)
}

// storedMeasurement rebuilds the Measurement of the run that wrote the stored results. It reads the summary
// instead of the rows if data files are missing. It also does so for the one-line output of the reference
// results, whose data files have hundreds of megabytes.
func (j *job) storedMeasurement(old *storedResults) (m *Measurement, err error) {
	s := old.scenario()
	m = &Measurement{Scenario: s, Several: j.several, Deferred: old.Run.Missing(), Verdicts: slices.Concat(old.Manifest.Verdicts, old.Run.Verdicts)}
	position := func(v results.Verdict) int {
		return slices.IndexFunc(s.Rules, func(r *verdict.Rule) bool { return r.Claim == v.Claim && r.Says == v.Says && r.Holds == v.Rule })
	}
	slices.SortStableFunc(m.Verdicts, func(a, b results.Verdict) int { return position(a) - position(b) })

	useRows := !j.isReference() || !j.several || j.Verbose
	if useRows {
		err = old.Read(old.dir, slices.DeleteFunc(old.Files(), func(f results.File) bool {
			kind, _, _ := strings.Cut(f.Name, "-")
			return !slices.Contains([]string{"trials", "replaced", "reads", "regions", "latencies"}, kind)
		}))
	}
	switch {
	case !useRows || errors.Is(err, fs.ErrNotExist):
		old.Trials = results.Rows{}
		m.Warnings = warning.In(old.Data).ForStored().Sheet()
		m.Summaries, err = results.ReadSummaries(old.dir)
	case err == nil:
		m.Data = verdict.DataOf(old.Data)
		m.Warnings = m.Data.Warnings.Finder().Sheet()
	}
	var cells []*analysis.Cell
	for _, c := range analysis.Cells(old.Data) {
		if key := cellKey(c.Mode, c.Case, c.System, c.Swept); old.cellRuns[key] != nil && old.cells()[key] != nil {
			cells, m.Cells = append(cells, c), append(m.Cells, Cell{old.cells()[key], c})
		}
	}
	if j.Verbose { // only the verbose output has the comparison
		m.Compared = analysis.LiveVsSimulated(cells)
	}
	return m, err
}
