package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/cmd/internal/table"
	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/terminal"
)

func verdictsCommand() *cobra.Command {
	var file string
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "verdicts [DIR]",
		Short: "Re-evaluate the claims on stored results",
		Example: `  raftzab verdicts results/election-latency
  raftzab verdicts results/election-latency --rules my.toml`,
		Long: `Re-evaluate a scenario's claims on its stored data, using the rules that it had when it ran, or those in the
file given with --rules. No file is changed.

If data files are missing, the stored verdicts are printed.

Without DIR it uses your own results, results/*. In a clone without such results, it uses the reference results.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			dirs, err := resultsFolders("verdicts", args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if file != "" && len(dirs) != 1 {
				return exit.Errorf(exit.Usage, "--rules needs exactly one results directory; specify it")
			}
			all := []warnedVerdicts{}
			for _, dir := range dirs {
				verdicts, finder, err := judgeFolder(dir, file, cmd.ErrOrStderr())
				if err != nil {
					return err
				}
				warnings := finder.OfVerdicts(verdicts...).Warnings()
				if *asJSON {
					all = append(all, warnedVerdicts{folderVerdicts{dir, nonNilCopy(verdicts)}, warnings})
					continue
				}
				if len(verdicts) > 0 {
					fmt.Fprintf(cmd.OutOrStdout(), "\n%s\n", dir)
				}
				printVerdicts(cmd.OutOrStdout(), verdicts)
				table.PrintWarnings(cmd.OutOrStdout(), "warning", warnings, nil)
			}
			if *asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"scenarios": all})
			}
			return nil
		},
	}
	asJSON = jsonFlag(cmd)
	cmd.Flags().StringVar(&file, "rules", "", "scenario `file` whose rules are used instead of the run's own")
	return cmd
}

// folderVerdicts holds the verdicts for the results in one folder.
type folderVerdicts struct {
	Folder   string            `json:"folder"`
	Verdicts []results.Verdict `json:"verdicts"`
}

// warnedVerdicts adds the warnings of the numbers that the verdicts rest on.
type warnedVerdicts struct {
	folderVerdicts
	Warnings []warning.Warning `json:"warnings"`
}

// judgeFolder computes verdicts on the data of a folder, with the rules in the given file. If file is "", it
// uses the rules that the scenario had when it ran.
func judgeFolder(dir, file string, errs io.Writer) ([]results.Verdict, *warning.Finder, error) {
	d, err := results.Load(dir)
	if errors.Is(err, fs.ErrNotExist) && d != nil {
		fmt.Fprintf(errs, "%s: data files are missing (%v), so the stored verdicts are shown. To create the data: %s\n", dir, err, store.Command(d))
		return append(d.Manifest.Verdicts, d.Run.Verdicts...), warning.In(d).ForStored(), nil
	}
	if err != nil {
		return nil, nil, err
	}
	for _, w := range d.Warnings {
		fmt.Fprintf(errs, "%s: %s\n", dir, w)
	}
	if missing := runner.CheckRegistered(dir, &d.Manifest); missing != nil && file == "" {
		fmt.Fprintf(errs, "%v. The stored verdicts are shown\n", missing)
		return append(d.Manifest.Verdicts, d.Run.Verdicts...), warning.In(d).ForStored(), nil
	}
	rules, err := scenario.Rules(&d.Manifest)
	if file != "" {
		rules, err = scenario.RulesOfFile(&d.Manifest, file)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(rules) == 0 {
		fmt.Fprintf(errs, "%s: the scenario had no rules when it ran; specify a file with rules: --rules FILE\n", dir)
	}
	rows := verdict.DataOf(d)
	return runner.Judge(rules, rows, d.Manifest.Seed), rows.Warnings.Finder(), nil
}

// printBriefVerdicts prints one line per verdict. All claims that need more trials share one line.
func printBriefVerdicts(out io.Writer, all []results.Verdict) {
	var needTrials []string
	isOpen := func(n results.Evidence) bool { return n.Bounds != nil }
	for _, v := range all {
		text := fmt.Sprintf("%s %s: %s", v.Claim, analysis.Warned(v.Verdict, analysis.Omissions(v.Numbers)), v.Says)
		switch {
		case analysis.LacksTrials(&v):
			needTrials = lists.AppendNew(needTrials, v.Claim)
			continue
		case v.Limit != "":
			text += " Limit: " + v.Limit
		case v.Verdict == results.NotMeasured, v.Verdict == results.Undecided && slices.ContainsFunc(v.Numbers, isOpen):
			text += " Reason: " + v.Reason
		}
		terminal.PrintWrapped(out, text)
	}
	if needTrials != nil {
		terminal.PrintWrapped(out, "not measured, because the rules require more trials: "+strings.Join(needTrials, ", "))
	}
}

// printVerdicts prints each verdict with its rule and the numbers that it is based on.
func printVerdicts(out io.Writer, all []results.Verdict) {
	for _, v := range all {
		fmt.Fprintf(out, "\n%s %s: %s", v.Claim, v.Verdict, v.Says)
		if v.Limit != "" {
			fmt.Fprintf(out, "\n  limit: %s", v.Limit)
		}
		if v.Reason != "" {
			fmt.Fprintf(out, "\n  because %s", v.Reason)
		}
		fmt.Fprintf(out, "\n  rule: %s\n", oneLine(v.Rule))
		if v.Verdict == results.Limited || v.Verdict != results.Holds && v.Limited != "" {
			fmt.Fprintf(out, "  limited: %s\n", oneLine(v.Limited))
		}
		if v.Verdict != results.Holds && v.Verdict != results.Limited && v.RefutedBy != "" {
			fmt.Fprintf(out, "  refuted: %s\n", oneLine(v.RefutedBy))
		}
		for _, n := range v.Numbers {
			fmt.Fprintf(out, "  %s = %s\n", n.Of, estimate.OfEvidence(&n).Describe())
		}
	}
}

func oneLine(rule string) string { return strings.Join(strings.Fields(rule), " ") }
