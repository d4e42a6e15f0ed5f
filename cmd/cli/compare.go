package cli

import (
	"cmp"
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

	"raftzab/internal/study/analysis"
	"raftzab/internal/study/exit"
	"raftzab/internal/study/runner"
	"raftzab/internal/study/store"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/results"
)

// defaultMeasures lists the columns that the compare command uses if --measures is not given.
var defaultMeasures = []string{"elect_ms", "outage_ms", "join_ms", "overlap_ms", "paper_ms", "rounds", "messages", "down_ms", "throughput_ops_s", "read_p50_ms", "commit_p50_ms", "stale"}

func compareCommand() *cobra.Command {
	var format string
	var asJSON *bool
	measures := defaultMeasures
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
				return exit.Errorf(exit.Usage, "--json and --format exclude each other; remove one")
			}
			if !slices.Contains([]string{"text", "csv", "md"}, format) {
				return exit.Errorf(exit.Usage, "--format: unknown format %q; write text, csv or md", format)
			}
			for _, m := range measures {
				row := results.NewTrial()
				if _, ok := row.Value(m).(results.Number); !ok || m == "trial" || m == "seed" {
					return exit.Errorf(exit.Usage, "--measures: %q is not a column with numbers; raftzab columns lists all columns", m)
				}
			}
			if err := requireManifests("compare", args); err != nil {
				return err
			}
			var sides [2]*results.Data
			for i, dir := range args {
				d, err := results.Load(dir)
				if errors.Is(err, fs.ErrNotExist) && d != nil {
					return exit.Errorf(exit.Usage, "compare: %s: data files are missing; to create them: %s (%w)", dir, store.Command(d), err)
				}
				if err != nil {
					return err
				}
				for _, w := range d.Warnings {
					fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", dir, w)
				}
				sides[i] = d
			}
			all, err := compareFolders(cmd.ErrOrStderr(), args, sides, measures)
			if err != nil {
				return err
			}
			if *asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"a": args[0], "b": args[1], "cells": all})
			}
			return printRatios(cmd.OutOrStdout(), all, format, args)
		},
	}
	asJSON = jsonFlag(cmd)
	f := cmd.Flags()
	f.StringVar(&format, "format", "text", "output `format`: text, csv or md")
	f.StringSliceVar(&measures, "measures", defaultMeasures, "columns to compare")
	return cmd
}

// compareFolders compares the cells that both folders have. It warns about cells that only one folder has. It
// also warns about cells that other load on the machine disturbed, and about medians between two modes.
func compareFolders(errs io.Writer, dirs []string, sides [2]*results.Data, measures []string) ([]analysis.Ratio, error) {
	ratios, only := analysis.Compare(sides[0], sides[1], measures)
	for i, cells := range only {
		for _, id := range cells {
			fmt.Fprintf(errs, "only in %s: %s\n", dirs[i], id)
		}
	}
	for i, d := range sides {
		for _, c := range analysis.Cells(d) {
			if c.Disturbed > 0 {
				fmt.Fprintf(errs, "%s: %s: ! other work on this machine disturbed %s, so times can be too long\n", dirs[i], c.ID, runner.FormatTrials(c.Disturbed))
			}
		}
	}
	advice := ""
	for _, r := range ratios {
		for i, d := range sides {
			if slices.Contains(analysis.WrongColumns(d, r.Cell), r.A.Measure) {
				fmt.Fprintf(errs, "warning: %s: %s: an earlier version measured %s wrongly; run the scenario again\n", dirs[i], r.Cell, r.A.Measure)
			}
		}
		if warning := cmp.Or(r.A.Warning, r.B.Warning); warning != "" {
			fmt.Fprintf(errs, "warning: %s: the median of %s lies %s\n", r.Cell, r.A.Measure, warning)
			advice = analysis.ModesAdvice + "\n"
		}
	}
	fmt.Fprint(errs, advice)
	if len(ratios) == 0 {
		return nil, exit.Errorf(exit.Usage, "compare: %s and %s have no measure of the same cell in common; choose other columns with --measures", dirs[0], dirs[1])
	}
	return ratios, nil
}

// printRatios prints the comparison as a table in the format text, csv or md.
func printRatios(out io.Writer, all []analysis.Ratio, format string, dirs []string) error {
	rows := [][]string{{"cell", "measure", "n A", "median A", "low A", "high A", "n B", "median B", "low B", "high B", "B / A", "low", "high", "trials pair", "KS distance", "p (Holm)"}}
	for _, r := range all {
		rows = append(rows, ratioRow(r))
	}
	switch format {
	case "csv":
		_, err := out.Write(escape.CSV(rows))
		return err
	case "md":
		for i, r := range rows {
			r[0] = escape.Markdown(r[0]) // the name of the cell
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
	for i, r := range rows[1:] {
		name, x := r[0], all[i]
		if name == last {
			name = ""
		}
		last = r[0]
		ratio := strings.ReplaceAll(number.StoredEstimate(x.Ratio, x.Low, x.High), "censored]", "no bound]")
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", name, analysis.Label(r[1]), r[2], number.StoredEstimate(x.A.Median, x.A.Low, x.A.High),
			r[6], number.StoredEstimate(x.B.Median, x.B.Low, x.B.High), ratio, r[13], orDash(r[14]), orDash(r[15]))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "Censored trials reached the time limit; they count as longer than all others. Intervals need n = %d, distances n = %d.\n", results.LeastForInterval, analysis.LeastForKS)
	return err
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// ratioRow returns one row of the table. Missing values are empty.
func ratioRow(r analysis.Ratio) []string {
	row := []string{r.Cell.String(), r.A.Measure}
	for _, s := range []results.Summary{r.A, r.B} {
		row = append(row, fmt.Sprint(s.N), number.FiveDigits(float64(s.Median)), number.FiveDigits(float64(s.Low)), number.FiveDigits(float64(s.High)))
	}
	paired, distance, p := "no", "", ""
	if r.Paired {
		paired = "yes"
	}
	if r.KS != nil {
		distance, p = number.FiveDigits(r.KS.Distance), number.FiveDigits(r.KS.Adjusted)
	}
	return append(row, number.FiveDigits(float64(r.Ratio)), formatRatioBound(float64(r.Low)), formatRatioBound(float64(r.High)), paired, distance, p)
}

// formatRatioBound formats one bound of a ratio's confidence interval.
func formatRatioBound(x float64) string {
	if math.IsInf(x, 0) {
		return "no bound"
	}
	return number.FiveDigits(x)
}
