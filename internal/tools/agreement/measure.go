package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"raftzab/experiments"
	"raftzab/internal/study/analysis"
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
		if _, ok := c.readLive(dir); ok {
			continue
		}
		began := time.Now()
		_, err := experiments.Run(ctx, path, experiments.RunOptions{
			Options: experiments.Options{Mode: "live", Trials: trials}, Out: dir, KeepLive: true,
		})
		errs = errors.Join(errs, err)
		if ctx.Err() != nil {
			return cmp.Or(errs, ctx.Err())
		}
		fmt.Fprintf(os.Stderr, "%s took %v\n", c.name, time.Since(began).Round(time.Second))
	}
	return errs
}

// A measured is a cell with its live trials.
type measured struct {
	*cell
	rows    *analysis.Cell
	version string // version of the product; empty for raft and zab
}

// measuredCells returns the cells of all sets that have live results in dir.
func measuredCells(dir string) (all []measured) {
	for _, c := range allCells() {
		if m, ok := c.readLive(dir); ok {
			all = append(all, m)
		}
	}
	return all
}

// readLive reads the live trials of the cell. It reports false unless dir has a complete run of the cell's
// scenario.
func (c *cell) readLive(dir string) (measured, bool) {
	d, err := results.Load(filepath.Join(dir, c.name))
	if err != nil || d.Manifest.Interrupted || d.Manifest.Text != string(c.scenario()) || len(d.Run.Cells) == 0 {
		return measured{}, false
	}
	live := analysis.Cells(d)[0] // the scenario's first run is the live one
	version := strings.TrimPrefix(d.OriginOf(&d.Run.Cells[0]).Versions[c.system], "v")
	return measured{c, live, version}, live.Mode == "live" && len(live.Rows) == d.Manifest.Cells[0].Trials
}
