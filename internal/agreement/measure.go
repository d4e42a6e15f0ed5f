package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"raftzab/experiments"
	"raftzab/internal/analysis"
	"raftzab/results"
)

// measure writes the scenario files of the cells into dir, and runs the live trials that dir lacks. Each cell
// has a results folder of its own, so a finished cell outlasts any change of the program. The argument trials
// replaces the scenarios' number of trials, unless it is 0.
func measure(ctx context.Context, dir string, cells []*cell, trials int) (errs error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	for _, c := range cells {
		path := filepath.Join(dir, c.name+".toml")
		if err := os.WriteFile(path, c.scenario(), 0o666); err != nil {
			return err
		}
		if c.storedLive(dir) != nil {
			continue
		}
		began := time.Now()
		_, err := experiments.Run(ctx, path, experiments.RunOptions{
			Options: experiments.Options{Mode: "live", Trials: trials}, Out: dir, KeepLive: true,
		})
		errs = errors.Join(errs, err)
		if ctx.Err() != nil {
			return errors.Join(errs, ctx.Err())
		}
		fmt.Fprintf(os.Stderr, "%s took %v\n", c.name, time.Since(began).Round(time.Second))
	}
	return errs
}

// storedLive returns the live trials of the cell. It returns nil unless dir has a complete run of the cell's
// scenario.
func (c *cell) storedLive(dir string) *analysis.Cell {
	d, err := results.Load(filepath.Join(dir, c.name))
	if err != nil || d.Manifest.Interrupted || d.Manifest.Text != string(c.scenario()) {
		return nil
	}
	for i, live := range analysis.Cells(d) {
		if live.Mode == "live" && len(live.Rows) == d.Manifest.Cells[i].Trials {
			return live
		}
	}
	return nil
}
