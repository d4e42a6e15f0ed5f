package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/results"
)

// again is the scenario that a folder holds results of, with the flags with which it was
// run, and the share of the trials that this was.
func again(dir string, m *results.Manifest) (s *experiments.Scenario, shard [2]int, err error) {
	var c choice
	cmd := &cobra.Command{}
	c.bind(cmd)
	c.bindCells(cmd)
	var args []string
	for _, flag := range m.Flags {
		name, value, _ := strings.Cut(flag, " ")
		args = append(args, name+"="+value)
	}
	if shard, err = parseShard(m.Shard); err == nil {
		err = cmd.ParseFlags(args)
	}
	if err != nil {
		return nil, shard, fail(exitUsage, "%s was written by another version (%w); check out commit %s, or run the scenario again", filepath.Join(dir, "manifest.json"), err, m.Commit)
	}
	if cmd.Flags().Changed("seed") {
		c.options.Seed = &c.seed
	}
	c.options.Tables = m.Tables
	load := func(o experiments.Options) (*experiments.Scenario, error) {
		return experiments.LoadText(filepath.Join("experiments", m.Scenario+".toml"), []byte(m.Text), o)
	}
	if s, err = load(c.options); err != nil {
		return nil, shard, fmt.Errorf("the scenario in %s: %w", filepath.Join(dir, "manifest.json"), err)
	}
	s.Added = m.Added
	addCells(s, c.options, load, func(cell *run.Cell) bool { // those that --keep-live has kept
		return slices.ContainsFunc(m.Cells, func(c results.Cell) bool { return cellKey(c.Mode, c.Case, c.System, c.Swept) == keyOf(cell) })
	})
	return s, shard, nil
}

// addCells adds to a scenario some of the live cells that --mode, --systems and --case have left out. It
// returns their names.
func addCells(s *experiments.Scenario, o experiments.Options, load func(experiments.Options) (*experiments.Scenario, error), wanted func(*run.Cell) bool) (added []string) {
	if o.Mode == "" && o.Case == "" && len(o.Systems) == 0 {
		return nil
	}
	o.Mode, o.Case, o.Systems = "", "", nil
	whole, err := load(o)
	if err != nil { // the flags leave out cells with errors
		return nil
	}
	chosen := map[string]bool{}
	for i := range s.Cells {
		chosen[keyOf(&s.Cells[i])] = true
	}
	var cells []run.Cell
	for _, c := range whole.Cells {
		if !chosen[keyOf(&c)] {
			if c.Mode != run.Live || !wanted(&c) {
				continue
			}
			added = append(added, c.String())
		}
		cells = append(cells, c)
	}
	if added != nil {
		s.Cells, s.Tables = cells, whole.Tables
	}
	return added
}

// A cellKey names a cell in the data of a scenario.
func cellKey(mode, kase, system string, swept []results.Setting) string {
	return fmt.Sprint(mode, "\x00", kase, "\x00", system, "\x00", swept)
}
