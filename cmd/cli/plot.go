package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/analysis/outline"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/textfile"
	"raftzab/plots/contents"
	"raftzab/plots/marks"
)

func plotCommand() *cobra.Command {
	var scenario string
	cmd := &cobra.Command{
		Use:   "plot [DIR]",
		Short: "Redraw figures and rewrite summaries from stored data",
		Example: `  raftzab plot results/election-latency
  raftzab plot results/my --scenario my.toml
  raftzab plot results --scenario mine     # mine/NAME.toml for results/NAME`,
		Long: `Redraw the figures from stored data, rewrite summary.csv.gz, and print the file names. DIR is one scenario's
results directory, or a directory that contains several. If data files are missing, the figures and summary are left
unchanged. A figure that you have edited is not replaced unless you rename or delete it first.

--scenario takes the figure definitions from a scenario file, so you can change [[figure]] sections and labels without
rerunning any trials. Later calls keep these definitions. The flag is unnecessary if you edited the file that the run
used, as long as it still describes the same trials.

Without DIR, the command draws results/*. If a clone has no such results, it draws the reference results into
results/NAME/figures without modifying them.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dirs, err := resultsFolders("plot", args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			incomplete := 0
			for _, dir := range dirs {
				printStoredViolations(cmd.ErrOrStderr(), dir)
				r := marks.Request{Dir: dir, IsUnchecked: true, Warn: func(warnings []string) {
					for _, what := range warnings {
						fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", dir, what)
					}
				}}
				r.Mentioned = func(name string) bool { return name == warning.Violated }
				r.Note = func(text string) { fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", dir, text) }
				if len(args) == 0 {
					r.Into = filepath.Join(runner.OwnResults, filepath.Base(dir))
				}
				if scenario == "" {
					err = useEditedFigures(&r, cmd.ErrOrStderr())
				} else {
					err = useScenarioFigures(&r, scenario, len(dirs) > 1)
				}
				if err != nil {
					return err
				}
				written, err := runner.Draw(cmd.Context(), r)
				switch {
				case errors.Is(err, run.ErrInterrupted):
					return err
				case errors.Is(err, fs.ErrNotExist) && !slices.Contains(args, dir):
					incomplete++
					continue
				case errors.Is(err, fs.ErrNotExist):
					return exit.Errorf(exit.Environment, "%s: data files are missing: %w. To create simulated ones: raftzab data %s; for live ones, run the scenario again", dir, err, escape.ShellPath(dir))
				case err != nil:
					return exit.Errorf(exit.Environment, "plot: %s: %w", dir, err)
				}
				for _, path := range written {
					fmt.Fprintln(cmd.OutOrStdout(), path)
				}
			}
			if incomplete > 0 {
				fmt.Fprintf(cmd.ErrOrStderr(), "%d of %d directories were not redrawn, because some of their data files are missing. To create simulated ones: raftzab data\n", incomplete, len(dirs))
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&scenario, "scenario", "", "scenario `file` that defines the figures and labels, or a directory of such files")
	return cmd
}

// useEditedFigures makes the request r draw the figures of the scenario's file, if that was edited. The flags --set of the run
// still override it.
func useEditedFigures(r *marks.Request, errs io.Writer) error {
	d, err := results.Describe(r.Dir)
	if err != nil {
		return nil // drawing reports it
	}
	path := editedScenario(r.Dir, d)
	if path == "" {
		return nil
	}
	fmt.Fprintf(errs, "%s: %s was edited, so its figure definitions are used\n", r.Dir, path)
	sets := d.Manifest.Sets()
	if len(scenario.CellSets(sets)) < len(sets) {
		fmt.Fprintf(errs, "%s: the run's --set still applies; to draw without it, add --scenario %s\n", r.Dir, escape.ShellPath(path))
	}
	scenarios, err := scenario.Load([]string{path}, scenario.Options{Set: sets})
	if err != nil {
		return err
	}
	// The results have named the file, and not the user, so it may read only from its own directory.
	r.Scenario, r.Beside = scenario.Effective(scenarios[0]), owned.Dir(filepath.Dir(path))
	return nil
}

// editedScenario returns the scenario file from which the results in dir were made, if its
// figures or texts were edited after the last drawing. Otherwise it returns "".
func editedScenario(dir string, d *results.Data) string {
	path := cmp.Or(d.Run.File, d.Manifest.Scenario+".toml")
	file, err1 := os.Stat(path)
	drawn, err2 := owned.Dir(dir).Stat(contents.Summary)
	if err1 != nil || err2 != nil || !file.Mode().IsRegular() || !file.ModTime().After(drawn.ModTime()) {
		return ""
	}
	if text, err := textfile.Read(path); err != nil || !outline.Alike(text, []byte(outline.WithoutPlan(d.Manifest.Text))) {
		return ""
	}
	return path
}

// useScenarioFigures makes the request r draw the figures of the scenario at path. The path can also be a
// folder of scenarios. The function then uses the scenario that has the same name as the results. If the
// folder lacks that scenario, r stays unchanged.
func useScenarioFigures(r *marks.Request, path string, several bool) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() && texts.BuiltIn(path) == "" {
		folder := path
		path = filepath.Join(folder, filepath.Base(r.Dir)+".toml")
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) { // an earlier run's folder is called NAME-N, so ask its manifest
			if d, err := results.Describe(r.Dir); err == nil {
				path = filepath.Join(folder, d.Manifest.Scenario+".toml")
			}
		}
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
	} else if several {
		return exit.Errorf(exit.Usage, "--scenario: %s is one scenario, but there are several results directories; specify one results directory, or a directory of scenarios", path)
	}
	scenarios, err := scenario.Load([]string{path}, scenario.Options{})
	if err != nil {
		return err
	}
	r.Scenario, r.Beside = scenarios[0].Text, texts.Beside(path)
	return nil
}
