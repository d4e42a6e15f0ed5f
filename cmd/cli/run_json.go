package cli

import (
	"errors"
	"io/fs"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/study/analysis"
	"raftzab/internal/study/runner"
	"raftzab/results"
)

// A scenarioResult is the output of "run --json" for one scenario. All fields come from the scenario and its
// results folder. So the output is the same whether the scenario ran or was already up to date.
type scenarioResult struct {
	Name     string `json:"name"`
	Question string `json:"question"`
	folderVerdicts
	Figures     []plannedFigure      `json:"figures"` // figures that were drawn
	Interrupted bool                 `json:"interrupted"`
	Deferred    int                  `json:"deferred"`
	Violated    int                  `json:"violated"` // number of trials with a violation
	Safety      analysis.Safety      `json:"safety"`
	Cells       []results.Summary    `json:"cells"` // one summary per cell and measure
	Compared    []results.Comparison `json:"compared"`
	LeftOut     []results.LeftOut    `json:"left_out"`
}

// readScenarioResults reads the results of each scenario that has a folder in dirs.
func readScenarioResults(scenarios []*scenario.Scenario, dirs map[string]string) (all []scenarioResult, err error) {
	all = []scenarioResult{}
	for _, s := range scenarios {
		if dir, ok := dirs[s.Name]; ok {
			o, readErr := readScenarioResult(s, dir)
			err = errors.Join(err, readErr)
			if readErr == nil {
				all = append(all, o)
			}
		}
	}
	return all, err
}

func readScenarioResult(s *scenario.Scenario, dir string) (o scenarioResult, err error) {
	d, err := results.Load(dir)
	if d == nil || err != nil && !errors.Is(err, fs.ErrNotExist) { // summaries exist even if data files are missing
		return o, err
	}
	cells, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return o, err
	}
	o = scenarioResult{Name: s.Name, Question: s.Question, folderVerdicts: folderVerdicts{dir, nonNilCopy(append(d.Manifest.Verdicts, d.Run.Verdicts...))},
		Figures:     describeFigures(runner.Drawn(s, dir)),
		Interrupted: d.Manifest.Interrupted, Deferred: d.Run.Deferred, Violated: d.Run.Violated, Safety: analysis.SafetyOf(analysis.Cells(d)...), Cells: append(nonNilCopy(cells), censoredSummaries(s, d)...),
		Compared: nonNilCopy(d.Run.Compared), LeftOut: nonNilCopy(d.Run.LeftOut)}
	return o, nil
}

// censoredSummaries summarizes each measure that is censored in all trials of a cell. The file summary.csv.gz
// has no rows for such a measure.
func censoredSummaries(s *scenario.Scenario, d *results.Data) (all []results.Summary) {
	settings := map[string]*run.Settings{}
	for i := range s.Cells {
		settings[runner.IDOf(&s.Cells[i]).Key()] = &s.Cells[i].Settings
	}
	for _, cell := range analysis.Cells(d) {
		x := settings[cell.Key()]
		for _, column := range []string{"elect_ms", "outage_ms", "join_ms"} {
			measured := x != nil && (column == "join_ms" && slices.Contains(x.Columns, column) || column != "join_ms" && x.Observe == 0)
			if values := cell.Sample(column).Sample; measured && len(values) > 0 && values.Censored() == len(values) {
				all = append(all, cell.Summary(column, values, analysis.NoInterval))
			}
		}
	}
	return all
}
