package cli

import (
	"errors"
	"io/fs"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/internal/runner"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// An outcome is what run --json says of a scenario. All of it comes from the folder, so it is the
// same if the scenario did not have to run again.
type outcome struct {
	Name     string `json:"name"`
	Question string `json:"question"`
	judged
	Figures     []plannedFigure      `json:"figures"` // that were drawn
	Interrupted bool                 `json:"interrupted"`
	Violated    int                  `json:"violated"` // trials
	Cells       []results.Summary    `json:"cells"`    // one for each measure
	Compared    []results.Comparison `json:"compared"`
	LeftOut     []results.LeftOut    `json:"left_out"`
}

// outcomesOf reads the results of the scenarios that have them.
func outcomesOf(scenarios []*scenario.Scenario, dirs map[string]string) (all []outcome, err error) {
	all = []outcome{}
	for _, s := range scenarios {
		if dir, ok := dirs[s.Name]; ok {
			o, unread := outcomeOf(s, dir)
			if err = errors.Join(err, unread); unread == nil {
				all = append(all, o)
			}
		}
	}
	return all, err
}

func outcomeOf(s *scenario.Scenario, dir string) (o outcome, err error) {
	d, err := results.Load(dir)
	if d == nil || err != nil && !errors.Is(err, fs.ErrNotExist) { // the summaries are there without the data
		return o, err
	}
	cells, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return o, err
	}
	o = outcome{Name: s.Name, Question: s.Question, judged: judged{dir, list(append(d.Manifest.Verdicts, d.Run.Verdicts...))},
		Figures:     figuresOf(runner.Drawn(s, dir)),
		Interrupted: d.Manifest.Interrupted, Violated: d.Run.Violated, Cells: append(list(cells), unreached(s, d)...),
		Compared: list(d.Run.Compared), LeftOut: list(d.Run.LeftOut)}
	return o, nil
}

// unreached summarizes the measures that no trial of a cell reached: summary.csv.gz has no row of these.
func unreached(s *scenario.Scenario, d *results.Data) (all []results.Summary) {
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
