package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/spf13/cobra"

	"raftzab/analysis"
	"raftzab/analysis/summary"
	"raftzab/analysis/warning"
	"raftzab/cmd/internal/table"
	"raftzab/experiments/exit"
	"raftzab/experiments/store"
	"raftzab/internal/results"
	"raftzab/plots/describe"
)

func compareCommand() *cobra.Command {
	var format string
	var asJSON *bool
	var measures []string
	cmd := &cobra.Command{
		Use:   "compare A B",
		Short: "Compare two results directories",
		Example: `  raftzab compare /tmp/before/election-latency results/election-latency
  raftzab compare results/live-failover results/live-power-off \
      --measures 'detect_ms,median(vote_ms)' --format md`,
		Long: `Compare two sets of results, such as one scenario at two commits or with different flags. The table lists the cells
that both have in common (same mode, case, system and swept values), and shows for each metric:

  n            number of trials in A and in B
  A, B         the column's statistic, as run shows it, with 95% intervals
  B / A        their ratio with its interval
  trials pair  yes if trials with the same seed are compared in pairs, which
               narrows the ratio's interval; this requires simulated trials
               from runs with the same seed
  KS distance  Kolmogorov-Smirnov distance (needs 100 trials per side), with its
               p-value Holm-adjusted across the table. Omitted if the live
               servers were started more than once, because those trials are
               not independent

If these cells have different settings, for example because a default has changed, a line names the keys.`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if *asJSON && cmd.Flags().Changed("format") {
				return exit.Errorf(exit.Usage, "--json and --format are mutually exclusive; remove one")
			}
			if !slices.Contains([]string{"text", "csv", "md"}, format) {
				return exit.Errorf(exit.Usage, "--format: unknown format %q; use text, csv or md", format)
			}
			for _, m := range measures {
				if summary.ColumnOf(m) == "" {
					return exit.Errorf(exit.Usage, "--measures: %q is not a numeric column, nor one statistic of it; "+
						"raftzab columns lists all columns", m)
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
				if where := analysis.HostsOf(d, nil); where != nil {
					fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", dir, where.Short())
				}
				sides[i] = d
			}
			if !cmd.Flags().Changed("measures") {
				measures = summary.MainColumns(&sides[0].Manifest)
			}
			if err := checkCounters(measures, sides); err != nil {
				return err
			}
			all, err := compareFolders(cmd.ErrOrStderr(), args, sides, measures)
			if err != nil {
				return err
			}
			if changes := describe.Changes(sides[0].Manifest.Cells, sides[1].Manifest.Cells); changes != "" {
				fmt.Fprintf(cmd.ErrOrStderr(), "the results have other settings (A -> B): %s\n", changes)
			}
			a, b := warningsOfSide(all, 0), warningsOfSide(all, 1)
			defer printWarningsOfSides(cmd.ErrOrStderr(), args, a, b)
			if *asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"a": args[0], "b": args[1], "cells": all, "warnings_a": a, "warnings_b": b})
			}
			return table.PrintRatios(cmd.OutOrStdout(), all, format, args)
		},
	}
	asJSON = jsonFlag(cmd)
	f := cmd.Flags()
	f.StringVar(&format, "format", "text", "output `format`: text, csv or md")
	f.StringSliceVar(&measures, "measures", nil,
		"`columns` or statistics to compare (default: the main columns, and those that the scenario names)")
	return cmd
}

// checkCounters returns an error if a measure is a counter that both folders lack.
func checkCounters(measures []string, sides [2]*results.Data) error {
	known := slices.Concat(analysis.Counters(&sides[0].Manifest), analysis.Counters(&sides[1].Manifest))
	for _, m := range measures {
		if name := summary.ColumnOf(m); results.ColumnOf(name).Group == "counters" && !slices.Contains(known, name) {
			return exit.Errorf(exit.Usage, "--measures: no system in these directories declares %s; without --measures, all counters are compared", m)
		}
	}
	return nil
}

// compareFolders compares the cells that both folders have. It warns about cells that only one folder has.
func compareFolders(errs io.Writer, dirs []string, sides [2]*results.Data, measures []string) ([]summary.Ratio, error) {
	ratios, only := summary.Compare(sides[0], sides[1], measures)
	for i, cells := range only {
		for _, id := range cells {
			fmt.Fprintf(errs, "only in %s: %s\n", dirs[i], id)
		}
	}
	for i, d := range sides {
		for _, c := range analysis.Cells(d) {
			if n := c.Trials() + c.Failed; n > 0 && c.Counted() == 0 {
				fmt.Fprintf(errs, "%s: %s: omitted, because all its trials (%d) were excluded; raftzab run shows why\n", dirs[i], c.ID, n)
			}
		}
	}
	if len(ratios) == 0 {
		return nil, exit.Errorf(exit.Usage, "compare: %s and %s have no cell and metric in common; choose other columns with --measures", dirs[0], dirs[1])
	}
	return ratios, nil
}

// warningsOfSide returns the warnings of the values of one folder.
func warningsOfSide(ratios []summary.Ratio, side int) []warning.Warning {
	var all warning.Findings
	for _, r := range ratios {
		all = append(all, r.Values[side].Findings...)
	}
	return all.Warnings()
}

// printWarningsOfSides prints each sentence once. It names the folder of a warning that only one folder has.
func printWarningsOfSides(errs io.Writer, dirs []string, a, b []warning.Warning) {
	without := func(all, others []warning.Warning) []warning.Warning {
		return slices.DeleteFunc(slices.Clone(all), func(w warning.Warning) bool {
			return slices.ContainsFunc(others, func(o warning.Warning) bool { return o.String() == w.String() })
		})
	}
	onlyA := without(a, b)
	var signed []string
	for _, w := range slices.Concat(a, b) {
		signed = append(signed, w.Name)
	}
	table.PrintWarnings(errs, "warning", without(a, onlyA), signed)
	table.PrintWarnings(errs, "warning: "+dirs[0], onlyA, signed)
	table.PrintWarnings(errs, "warning: "+dirs[1], without(b, a), signed)
}
