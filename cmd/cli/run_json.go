package cli

import (
	"errors"
	"io/fs"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/summary"
	"raftzab/analysis/warning"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/plots/figure"
	"raftzab/plots/marks"
	"raftzab/plots/question"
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
	Cells       []warnedSummary      `json:"cells"` // one summary per cell and measure
	Compared    []results.Comparison `json:"compared"`
	LeftOut     []results.LeftOut    `json:"left_out"`
	Warnings    []warning.Warning    `json:"warnings"`
	Notes       []string             `json:"notes"`
	question.Report
}

// A warnedSummary is a summary with the names of its warnings.
type warnedSummary struct {
	results.Summary
	Warnings []string `json:"warnings"`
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
	finder := warning.In(d)
	var all warning.Findings
	if err == nil {
		all = marks.Warnings(dir, d)
	}
	stored, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return o, err
	}
	cells, found := summary.Current(stored, d, finder)
	o = scenarioResult{Name: s.Name, Question: s.Question, folderVerdicts: folderVerdicts{dir, nonNilCopy(append(d.Manifest.Verdicts, d.Run.Verdicts...))},
		Figures:     describeFigures(runner.Drawn(s, dir)),
		Interrupted: d.Manifest.Interrupted, Deferred: d.Run.Deferred, Violated: d.Run.Violated,
		Safety: analysis.SafetyIn(d), Cells: []warnedSummary{},
		Compared: nonNilCopy(d.Run.Compared), LeftOut: nonNilCopy(d.Run.LeftOut)}
	file, _ := figure.Read(d.Manifest.Effective()) // it has run
	o.Report = question.Of(figure.NewSource(d, file)).Report()
	all = slices.Concat(all, finder.ForStored().OfVerdicts(o.Verdicts...), slices.Concat(found...))
	for i := range cells {
		o.Cells = append(o.Cells, warnedSummary{cells[i], nonNilCopy(found[i].Names())})
	}
	o.Warnings, o.Notes = all.Warnings(), all.NoteSentences()
	return o, nil
}
