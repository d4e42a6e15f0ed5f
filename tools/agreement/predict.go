package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// predictionsFile stores the simulated medians. The simulated trials are not stored.
const predictionsFile = "predictions.json"

// A prediction is the simulated result of a cell.
type prediction struct {
	Median      *float64 `json:"median_ms"`      // nil if the median is censored
	Open        string   `json:"open,omitempty"` // its bounds, if unfinished trials leave it open
	Fingerprint string   `json:"fingerprint"`
}

// predict simulates the cells that have live results in dir and no current prediction, and stores the predictions there. The
// argument trials replaces the scenarios' number of trials, unless it is 0.
func predict(ctx context.Context, dir string, trials int) error {
	cells, err := measuredCells(dir, allCells())
	if err != nil {
		return err
	}
	stored, _ := readPredictions(dir) // without the file, all cells are simulated
	all := map[string]prediction{}
	for _, m := range cells {
		if now, err := m.fingerprint(ctx); err == nil && trials == 0 && now == stored[m.name].Fingerprint {
			all[m.name] = stored[m.name]
			continue
		}
		fmt.Fprintf(os.Stderr, "simulating %s\n", m.name)
		p, err := m.simulate(ctx, trials)
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		all[m.name] = p
	}
	if len(all) == 0 {
		return fmt.Errorf("%s has no live results; run make agreement", dir)
	}
	return writeJSON(filepath.Join(dir, predictionsFile), all)
}

func readPredictions(dir string) (all map[string]prediction, err error) {
	err = readJSON(filepath.Join(dir, predictionsFile), &all)
	return all, err
}

func (c *cell) loadSimulated(scenario []byte, trials int) (*experiments.Scenario, error) {
	return experiments.LoadText(c.name+".toml", scenario, experiments.Options{Mode: "sim", Trials: trials})
}

// simulateText returns the simulated trials of a scenario of the cell.
func (c *cell) simulateText(ctx context.Context, scenario []byte, trials int) (*analysis.Cell, error) {
	s, err := c.loadSimulated(scenario, trials)
	if err != nil {
		return nil, err
	}
	rows := &analysis.Cell{}
	sum, err := run.Run(ctx, &s.Cells[0], run.Options{Ended: func(_ int, t *run.TrialResult) {
		for _, row := range t.Rows {
			rows.Add(&row)
		}
	}})
	if err != nil {
		return nil, err
	}
	if sum.Counts[results.Violated] > 0 {
		return nil, errors.New("an invariant was violated; for details, pass the cell's scenario file to raftzab run --mode sim")
	}
	return rows, nil
}

func (c *cell) simulate(ctx context.Context, trials int) (p prediction, err error) {
	rows, err := c.simulateText(ctx, c.scenario(), trials)
	if err != nil {
		return p, err
	}
	median, open := medianOf(c.sample(rows))
	p.Open = open
	if !math.IsInf(median, 1) {
		p.Median = &median
	}
	p.Fingerprint, err = c.fingerprint(ctx)
	return p, err
}

// fingerprint returns a text that changes with the scenario and with its simulated results. The results of
// hashicorp are not reproducible, so its revision in the catalog represents them.
func (c *cell) fingerprint(ctx context.Context) (string, error) {
	s, err := c.loadSimulated(c.scenario(), 0)
	if err != nil {
		return "", err
	}
	// The events and the older columns decide these two, so the stored predictions stay valid without them.
	s.Added = slices.DeleteFunc(slices.Clone(s.Added), func(name string) bool {
		return name == analysis.LongestWait || name == "failed_prevotes"
	})
	for i := range s.Cells { // these only observe, and no prediction uses them
		s.Cells[i].DefaultColumns = slices.DeleteFunc(s.Cells[i].DefaultColumns, func(name string) bool {
			return name == column.NoMajority || name == column.StaleReads || name == column.OldestRead
		})
	}
	trials, err := runner.Fingerprint(ctx, s)
	revision := warning.Revision("sim", c.system, c.fault != "")
	return owned.Sum(fmt.Appendf(c.scenario(), "%s %d", trials, revision))[:16], err
}

// sample returns the cell's quantity in the given trials. It uses the rows with probing clients, because live
// trials have these clients too.
func (c *cell) sample(rows *analysis.Cell) analysis.Sample { return rows.Sample(c.quantity) }

// medianOf returns the median of a sample, or +Inf if it is not exact. The text then says what is known.
func medianOf(s analysis.Sample) (median float64, open string) {
	r := s.Median()
	if r.IsOpen() || r.IsAbsent() {
		return math.Inf(1), number.Bounded(r.Low, r.High, 3)
	}
	return r.Low, ""
}
