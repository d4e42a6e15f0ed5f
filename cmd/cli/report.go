package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"raftzab/internal/study/exit"
	"raftzab/internal/study/runner"
	"raftzab/internal/study/store"
	"raftzab/plots/report"
)

func reportCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "report [DIR]",
		Short: "Write report.html with all results, the verdicts, and the lab",
		Example: `  raftzab report
  raftzab report /tmp/mine --out /tmp`,
		Long: `Write report.html and CLAIMS.md from the results in DIR. CLAIMS.md has the verdict on each claim. report.html
opens with the answers of your own scenarios, then those of the three main questions. It has all figures and tables, the
settings of each run, and interactive diagrams of elections. Outside a clone, it has these diagrams only if the results
include election-latency. The page is a single file and works offline. The same results give the same file.

The command also writes raftzab-lab.html, the page of raftzab lab, and the report links to it. To publish both pages,
copy them into one folder of a web server. A program from plain go install has no lab, and writes only the other files.

DIR is a folder of results folders, or one of these.
Without DIR it uses your own results, results/*, and writes into results. In a clone without such results, it uses the
reference results.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				args, out = []string{defaultResults(cmd.ErrOrStderr())}, cmp.Or(out, runner.OwnResults)
			}
			dir := args[0]
			out = cmp.Or(out, dir)
			if _, err := writeReport(dir, out); err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s\n%s\n", filepath.Join(out, "report.html"), filepath.Join(out, "CLAIMS.md"))
			if hasLab() {
				fmt.Fprintln(cmd.OutOrStdout(), filepath.Join(out, report.LabFile))
			} else {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s is not written, because %s\n", report.LabFile, noLab)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "`folder` for the files (default: DIR, or results)")
	return cmd
}

// writeReport writes the report of the results in dir into the folder out. It puts the lab beside the report, if this
// program has the lab.
func writeReport(dir, out string) (*report.Report, error) {
	store.Recover(dir)
	r, err := report.Read(dir, "experiments")
	if err != nil {
		return nil, exit.Errorf(exit.Usage, "report: %w", err)
	}
	if err := r.Replay("experiments"); err != nil {
		return nil, err
	}
	if hasLab() {
		var lab bytes.Buffer
		if err := writeLab(&lab, "", nil); err != nil {
			return nil, err
		}
		r.Lab = lab.Bytes()
	}
	return r, r.Write(out)
}
