package cli

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/explain"
	"raftzab/experiments/runner"
	"raftzab/internal/episode"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
)

func explainCommand() *cobra.Command {
	var choice explain.Choice
	cmd := &cobra.Command{
		Use:   "explain [DIR]",
		Short: "Tell why the slowest trial of each system took so long",
		Example: `  raftzab explain results/my
  raftzab explain results/my --system raft --trial median
  raftzab explain results/my --case power-off --quantity read`,
		Long: `Tell the story of the worst trial of each system: its events, the reason for each gap, where the time went beside the
median trial, and how many trials share the cause. DIR is one scenario's results directory. If it has several cases or swept
values, the command takes those with the worst trial.

Simulated trials are replayed, and must reproduce their stored numbers. Live trials and those of hashicorp keep the events of a
few trials, including the worst and the median one. raftzab manual explain describes each cause.`,
		Args: cobra.MaximumNArgs(1),
	}
	asJSON := jsonFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 && filepath.Ext(args[0]) == ".toml" {
			dir := filepath.Join(runner.OwnResults, strings.TrimSuffix(filepath.Base(args[0]), ".toml"))
			return exit.Errorf(exit.Usage, "explain: %s is a scenario; run it, and specify its results directory, such as %s", args[0], escape.ShellPath(dir))
		}
		dirs, err := resultsFolders("explain", args, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		if len(dirs) > 1 {
			return exit.Errorf(exit.Usage, "explain: there are results of %d scenarios; specify one, such as %s", len(dirs), escape.ShellPath(dirs[0]))
		}
		trials, err := explain.Choose(dirs[0], choice)
		if err != nil {
			return err
		}
		warnOfFiles(cmd.ErrOrStderr(), dirs[0], trials)
		var stories []*explain.Explanation
		var lacking []error
		for _, t := range trials {
			x, err := t.Explain()
			if errors.Is(err, explain.ErrNoStory) {
				lacking = append(lacking, err)
				continue
			} else if err != nil {
				return err
			}
			if !*asJSON {
				fmt.Fprintln(cmd.OutOrStdout(), strings.Repeat("\n", min(1, len(stories)))+strings.Join(x.Lines(), "\n"))
			}
			stories = append(stories, x)
		}
		if stories == nil {
			return exit.Errorf(exit.Usage, "%w", errors.Join(lacking...))
		}
		for _, err := range lacking {
			fmt.Fprintln(cmd.ErrOrStderr(), err)
		}
		if *asJSON {
			return printJSON(cmd.OutOrStdout(), map[string]any{"stories": stories})
		}
		return nil
	}
	f := cmd.Flags()
	f.StringSliceVar(&choice.Systems, "system", nil, "explain only these `systems`")
	f.StringVar(&choice.Mode, "mode", "", "explain only cells of this `mode`: sim or live")
	f.StringVar(&choice.Case, "case", "", "`name` of the case")
	f.StringArrayVar(&choice.Set, "set", nil, "choose a swept value, as `key=value`")
	f.StringVar(&choice.Trial, "trial", explain.Worst, "the `trial`: its number, worst or median")
	f.StringVar((*string)(&choice.Quantity), "quantity", "",
		"the `quantity`: election, stall (the longest write stall) or read (the stalest read) (default: what the scenario is about)")
	return cmd
}

func warnOfFiles(errs io.Writer, dir string, trials []*explain.Trial) {
	for _, w := range trials[0].Warnings() {
		fmt.Fprintf(errs, "%s: warning: %s\n", dir, w)
	}
}

// hasStory reports whether a cell has something to explain. The first election of an observed cluster is no news.
func hasStory(c runner.Cell) bool {
	return c.Spec.Mode != run.Conversation && slices.ContainsFunc(episode.Quantities, func(q episode.Quantity) bool {
		return (q != episode.Election || settings.StudiesElection(&c.Spec.Settings)) &&
			c.Rows.Has(func(t *results.Trial) bool { return t.State(q.Column()).Low > 0 })
	})
}
