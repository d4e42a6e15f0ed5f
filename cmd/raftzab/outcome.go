package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"raftzab/bench/metric"
	"raftzab/experiments"
	summaries "raftzab/plots/summary"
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

// outcomes reads the results of the scenarios that have them.
func (j *job) outcomes(scenarios []*experiments.Scenario) (all []outcome, err error) {
	all = []outcome{}
	for _, s := range scenarios {
		if dir, ok := j.written[s.Name]; ok {
			o, unread := outcomeOf(s, dir)
			if err = errors.Join(err, unread); unread == nil {
				all = append(all, o)
			}
		}
	}
	return all, err
}

func outcomeOf(s *experiments.Scenario, dir string) (o outcome, err error) {
	d, err := results.Load(dir)
	if d == nil || err != nil && !errors.Is(err, fs.ErrNotExist) { // the summaries are there without the data
		return o, err
	}
	cells, err := results.ReadSummaries(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return o, err
	}
	o = outcome{Name: s.Name, Question: s.Question, judged: judged{dir, list(append(d.Manifest.Verdicts, d.Run.Verdicts...))},
		Figures: slices.DeleteFunc(figuresOf(s), func(f plannedFigure) bool {
			_, err := os.Stat(filepath.Join(dir, "figures", f.Name+".txt"))
			return err != nil
		}),
		Interrupted: d.Manifest.Interrupted, Violated: d.Run.Violated, Cells: append(list(cells), unreached(s, d)...),
		Compared: list(d.Run.Compared), LeftOut: list(d.Run.LeftOut)}
	return o, nil
}

// unreached summarizes the measures that no trial of a cell reached: summary.csv.gz has no row of these.
func unreached(s *experiments.Scenario, d *results.Data) (all []results.Summary) {
	samples := map[string]*sample{}
	for i := range s.Cells {
		c := &s.Cells[i]
		samples[cellKey(string(c.Mode), c.Case, c.System, c.Swept)] = newSample(c)
	}
	for rows := d.Trials; len(rows) > 0; {
		first, n := &rows[0], 1
		if len(rows) > 1 && rows[1].Trial == first.Trial && rows[1].Mode == first.Mode && rows[1].Probed != first.Probed {
			n = 2 // the same trial with clients
		}
		if of := samples[cellKey(first.Mode, first.Case, first.System, first.Swept)]; of != nil {
			of.add(rows[:n])
		}
		rows = rows[n:]
	}
	for i := range s.Cells {
		c := &s.Cells[i]
		of := samples[cellKey(string(c.Mode), c.Case, c.System, c.Swept)]
		if c.Settings.Observe > 0 { // such trials do not end with an election
			of.elect, of.outage = series{}, series{}
		}
		for _, m := range []struct {
			name   string
			values series
		}{{"elect_ms", of.elect}, {"outage_ms", of.outage}, {"join_ms", of.join}} {
			if x := metric.NewSample(m.values.values); len(x) > 0 && x.Censored() == len(x) {
				none := metric.Interval{Low: float64(results.None), High: float64(results.None)}
				all = append(all, summaries.Complete(results.Summary{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Measure: m.name}, x, none))
			}
		}
	}
	return all
}
