package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftzab/bench/metric"
	"raftzab/bench/run"
	summaries "raftzab/plots/summary"
	"raftzab/results"
)

// compared are the columns that are set side by side unless others are asked for.
var compared = []string{"elect_ms", "outage_ms", "join_ms", "overlap_ms", "paper_ms", "rounds", "messages", "down_ms", "throughput_ops_s", "read_p50_ms", "commit_p50_ms", "stale"}

func compareCommand() *cobra.Command {
	var format string
	var asJSON *bool
	measures := compared
	cmd := &cobra.Command{
		Use:   "compare A B",
		Short: "Compare two results folders",
		Long: `Compare two results folders, for instance of one scenario at two commits or with different flags. The table has all
cells that are in both folders: the same mode, case, system and swept values. For each measure it shows:

  n            number of trials in A and in B
  median       with bootstrap 95 % intervals
  B / A        ratio of the medians with its interval
  trials pair  yes if trials with the same seed are compared in pairs, which makes the interval of the ratio narrower; this is
               possible for simulated trials of runs with the same seed
  KS distance  Kolmogorov-Smirnov distance, from 100 trials per folder, with its p-value adjusted for all distances of
               the table (Holm); not if live servers started several times, because their trials are not independent

  raftzab compare /tmp/before/election-latency results/election-latency
  raftzab compare results/live-failover results/live-power-off --measures detect_ms,vote_ms --format md`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if *asJSON && cmd.Flags().Changed("format") {
				return fail(exitUsage, "--json and --format exclude each other; remove one")
			}
			if !slices.Contains([]string{"text", "csv", "md"}, format) {
				return fail(exitUsage, "--format: unknown format %q; write text, csv or md", format)
			}
			for _, m := range measures {
				row := results.NewTrial()
				if _, ok := row.Value(m).(results.Number); !ok || m == "trial" || m == "seed" {
					return fail(exitUsage, "--measures: %q is not a column with numbers; docs/reference/columns.md lists all columns", m)
				}
			}
			if err := haveManifests("compare", args); err != nil {
				return err
			}
			var sides [2]*results.Data
			for i, dir := range args {
				d, err := results.Load(dir)
				if errors.Is(err, fs.ErrNotExist) && d != nil {
					return fail(exitUsage, "compare: %s: data files are missing; to create them: raftzab run experiments/%s.toml (%w)", dir, d.Manifest.Scenario, err)
				}
				if err != nil {
					return err
				}
				for _, w := range d.Warnings {
					fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", dir, w)
				}
				sides[i] = d
			}
			all, err := setSideBySide(cmd.ErrOrStderr(), args, sides, measures)
			if err != nil {
				return err
			}
			if *asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"a": args[0], "b": args[1], "cells": documents(all)})
			}
			return write(cmd.OutOrStdout(), all, format, args)
		},
	}
	asJSON = jsonFlag(cmd)
	f := cmd.Flags()
	f.StringVar(&format, "format", "text", "output format: `text`, csv or md")
	f.StringSliceVar(&measures, "measures", compared, "columns to compare")
	return cmd
}

// A pairing is one measure of one cell that both folders have.
type pairing struct {
	cell, measure string
	of            results.Summary // names both
	paired        bool
	a, b          metric.Sample
	ia, ib, ir    metric.Interval // of the medians and of their ratio
	ratio         float64
	ks, p         float64 // NaN: too few trials
}

// setSideBySide compares all cells that both folders have.
func setSideBySide(errs io.Writer, dirs []string, sides [2]*results.Data, measures []string) (all []*pairing, err error) {
	a, b := cellsOf(sides[0]), cellsOf(sides[1])
	var alone []string
	for _, x := range a.order {
		y := b.of[x]
		if y == nil {
			alone = append(alone, fmt.Sprintf("only in %s: %s", dirs[0], a.of[x].name))
			continue
		}
		paired := a.of[x].mode == string(run.Sim) && sides[0].Manifest.Seed == sides[1].Manifest.Seed
		for _, m := range measures {
			if p := pair(a.of[x], y, m, paired, sides[0].Manifest.Seed); p != nil {
				all = append(all, p)
			}
		}
	}
	for _, y := range b.order {
		if a.of[y] == nil {
			alone = append(alone, fmt.Sprintf("only in %s: %s", dirs[1], b.of[y].name))
		}
	}
	for i, d := range sides {
		for _, c := range d.Run.Cells {
			if c.Live != nil && c.Live.Kept > 0 {
				cell := run.Cell{Case: c.Case, Mode: run.Mode(c.Mode), System: c.System, Swept: c.Swept}
				alone = append(alone, dirs[i]+": "+disturbed(newSample(&cell).name(), c.Live.Kept))
			}
		}
	}
	for _, line := range alone {
		fmt.Fprintln(errs, line)
	}
	if len(all) == 0 {
		return nil, fail(exitUsage, "compare: %s and %s have no measure of the same cell in common; choose other columns with --measures", dirs[0], dirs[1])
	}
	together(all)
	return all, nil
}

func write(out io.Writer, all []*pairing, format string, dirs []string) error {
	rows := [][]string{{"cell", "measure", "n A", "median A", "low A", "high A", "n B", "median B", "low B", "high B", "B / A", "low", "high", "trials pair", "KS distance", "p (Holm)"}}
	for _, p := range all {
		rows = append(rows, p.row())
	}
	switch format {
	case "csv":
		w := csv.NewWriter(out)
		return w.WriteAll(rows)
	case "md":
		for i, r := range rows {
			fmt.Fprintf(out, "| %s |\n", strings.Join(r, " | "))
			if i == 0 {
				fmt.Fprintf(out, "|%s\n", strings.Repeat("---|", len(r)))
			}
		}
		return nil
	}
	fmt.Fprintf(out, "A: %s\nB: %s\n\n", filepath.Clean(dirs[0]), filepath.Clean(dirs[1]))
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "cell\tmeasure\tn A\tmedian A [95 %]\tn B\tmedian B [95 %]\tB / A [95 %]\ttrials pair\tKS distance\tp (Holm)")
	last := ""
	for _, r := range rows[1:] {
		name := r[0]
		if name == last {
			name = ""
		}
		last = r[0]
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", name, r[1], r[2], within(r[3:6]), r[6], within(r[7:10]), within(r[10:13]), r[13], dash(r[14]), dash(r[15]))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "Censored trials reached the time limit; they count as longer than all others. Intervals need n = %d, distances n = %d.\n", leastForInterval, leastForKS)
	return err
}

func within(r []string) string {
	if r[1] == "" && r[2] == "" {
		return dash(r[0])
	}
	return fmt.Sprintf("%s [%s, %s]", dash(r[0]), dash(r[1]), dash(r[2]))
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// A side is a cell in one of the folders.
type sideOf struct {
	name, mode string
	rows       []*results.Trial
	units      metric.Units
	twice      bool // each trial ran with clients and without
}

type cellsIn struct {
	order []string
	of    map[string]*sideOf
}

// cellsOf groups the rows of a folder by cell, in the order of the files.
func cellsOf(d *results.Data) cellsIn {
	c := cellsIn{of: map[string]*sideOf{}}
	probed := map[string][2]bool{}
	for i := range d.Trials {
		r := &d.Trials[i]
		key := cellKey(r.Mode, r.Case, r.System, r.Swept)
		if c.of[key] == nil {
			cell := run.Cell{Case: r.Case, Mode: run.Mode(r.Mode), System: r.System, Swept: r.Swept}
			c.order, c.of[key] = append(c.order, key), &sideOf{name: newSample(&cell).name(), mode: r.Mode}
		}
		if r.Outcome != results.Failed {
			c.of[key].rows = append(c.of[key].rows, r)
			c.of[key].units.Add(r.Trial, float64(r.Boot))
			was := probed[key]
			probed[key] = [2]bool{was[0] || !r.Probed, was[1] || r.Probed}
		}
	}
	for key, p := range probed {
		c.of[key].twice = p[0] && p[1]
	}
	return c
}

// values are a measure of each trial, and which unit it is of. Of trials that ran twice
// that without clients counts, but for outages.
func (s *sideOf) values(measure string) (values []float64, units []int) {
	var trials []int
	for _, r := range s.rows {
		if s.twice && r.Probed != (measure == "outage_ms") {
			continue
		}
		x := float64(r.Value(measure).(results.Number))
		if math.IsNaN(x) && r.Outcome == results.Censored && strings.HasSuffix(measure, "_ms") {
			x = math.Inf(1)
		}
		values, trials = append(values, x), append(trials, r.Trial)
	}
	return values, s.units.Of(trials)
}

// pair compares a measure; nil where one side has nothing of it.
func pair(a, b *sideOf, measure string, paired bool, seed uint64) *pairing {
	va, ua := a.values(measure)
	vb, ub := b.values(measure)
	there := func(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
	if !slices.ContainsFunc(va, there) || !slices.ContainsFunc(vb, there) {
		return nil
	}
	if !paired { // units of other numbers are drawn by themselves
		most := slices.Max(ua) + 1
		for i := range ub {
			ub[i] += most
		}
	}
	x, y := metric.NewPaired(va, ua), metric.NewPaired(vb, ub)
	none := metric.Interval{Low: math.NaN(), High: math.NaN()}
	of := a.rows[0]
	p := &pairing{cell: a.name, measure: measure, of: results.Summary{Mode: of.Mode, Case: of.Case, System: of.System, Swept: of.Swept, Measure: measure}, paired: paired, a: x.Sample, b: y.Sample, ia: none, ib: none, ir: none, ks: math.NaN(), p: math.NaN()}
	ratio := func(s []metric.Sample) float64 { return s[1].Median() / s[0].Median() }
	p.ratio = ratio([]metric.Sample{p.a, p.b})
	if min(len(p.a), len(p.b)) >= leastForInterval {
		p.ia, p.ib = x.MedianInterval(0.95, seed), y.MedianInterval(0.95, seed)
		if !math.IsNaN(p.ratio) {
			p.ir = metric.BootstrapPaired([]metric.Paired{x, y}, 0.95, seed, ratio)
		}
	}
	if min(len(p.a), len(p.b)) >= leastForKS && !x.Repeats() && !y.Repeats() {
		p.ks = metric.KS(p.a, p.b)
		p.p = metric.KSP(p.ks, len(p.a), len(p.b))
	}
	return p
}

// together makes the p-values those of comparisons that are made at once.
func together(all []*pairing) {
	var p []float64
	for _, x := range all {
		if !math.IsNaN(x.p) {
			p = append(p, x.p)
		}
	}
	p = metric.Holm(p)
	for _, x := range all {
		if !math.IsNaN(x.p) {
			x.p, p = p[0], p[1:]
		}
	}
}

// row is a line of the table; what is not there is empty.
func (p *pairing) row() []string {
	pairs := "no"
	if p.paired {
		pairs = "yes"
	}
	return []string{p.cell, p.measure,
		fmt.Sprint(len(p.a)), fiveDigits(p.a.Median()), fiveDigits(p.ia.Low), fiveDigits(p.ia.High),
		fmt.Sprint(len(p.b)), fiveDigits(p.b.Median()), fiveDigits(p.ib.Low), fiveDigits(p.ib.High),
		fiveDigits(p.ratio), end(p.ir.Low), end(p.ir.High), pairs, fiveDigits(p.ks), fiveDigits(p.p)}
}

// A comparison is a line of the table as JSON.
type comparison struct {
	A      results.Summary `json:"a"`
	B      results.Summary `json:"b"`
	Ratio  results.Number  `json:"ratio"` // of the medians, B / A
	Low    results.Number  `json:"ratio_low"`
	High   results.Number  `json:"ratio_high"`
	Paired bool            `json:"paired"`
	KS     *results.KS     `json:"ks"`
}

func documents(all []*pairing) (lines []comparison) {
	for _, p := range all {
		c := comparison{A: summaries.Complete(p.of, p.a, p.ia), B: summaries.Complete(p.of, p.b, p.ib), Ratio: results.Number(p.ratio),
			Low: results.Number(p.ir.Low), High: results.Number(p.ir.High), Paired: p.paired}
		if !math.IsNaN(p.ks) {
			c.KS = &results.KS{Distance: p.ks, Critical: metric.KSCritical(0.05, len(p.a), len(p.b)), Adjusted: p.p}
		}
		lines = append(lines, c)
	}
	return lines
}

// fiveDigits writes a number to five digits.
func fiveDigits(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case math.IsInf(x, 1):
		return "censored"
	}
	return fmt.Sprintf("%.5g", x)
}

// end writes an end of a ratio's interval.
func end(x float64) string {
	if math.IsInf(x, 0) {
		return "no bound"
	}
	return fiveDigits(x)
}
