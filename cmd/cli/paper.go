package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/internal/exit"
	"raftzab/internal/runner"
	"raftzab/plots/paper"
)

func paperCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "paper [DIR...]",
		Short: "Write a LaTeX document with all figures, verdicts and numbers (default: of all results)",
		Long: `Write a LaTeX document with the figures and captions of results folders, the verdict on each claim, and medians with
their confidence intervals. It also writes numbers.tex, with the numbers as macros for your own text. If pdflatex is
installed, a PDF is made. Figures are not drawn again: use raftzab plot for that. If a file in the way is yours, or
you have edited it, nothing is written.

Without DIR it uses your own results, results/*, or the reference results if there are none.

  raftzab paper
  raftzab paper results/election-latency --out /tmp/paper`,
		RunE: func(cmd *cobra.Command, args []string) error {
			dirs, err := resultsFolders("paper", args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			omitted, err := paper.Write(dirs, out)
			if err != nil {
				return exit.Errorf(exit.Environment, "paper: %w", err)
			}
			for _, what := range omitted {
				fmt.Fprintf(cmd.ErrOrStderr(), "without %s\n", what)
			}
			path := filepath.Join(out, paper.Document)
			if _, err := exec.LookPath("pdflatex"); err != nil {
				fmt.Fprintln(cmd.ErrOrStderr(), "no PDF was made, because pdflatex is not installed; on Debian or Ubuntu: apt-get install --no-install-recommends texlive-latex-recommended texlive-pictures texlive-fonts-recommended")
			} else {
				path, err = typesetPDF(out)
				if err != nil {
					return exit.Errorf(exit.Environment, "paper: %w", err)
				}
			}
			fmt.Fprintln(cmd.OutOrStdout(), path)
			return nil
		},
	}
	cmd.Flags().StringVar(&out, "out", filepath.Join(runner.OwnResults, "paper"), "`folder` for the document")
	return cmd
}

// typesetPDF makes a PDF of the document in dir and returns the path of the PDF.
func typesetPDF(dir string) (string, error) {
	name := strings.TrimSuffix(paper.Document, ".tex")
	latex := []string{"pdflatex", "-interaction=nonstopmode", "-halt-on-error", name}
	for _, args := range [][]string{latex, {"bibtex", name}, latex, latex} {
		c := exec.Command(args[0], args[1:]...)
		c.Dir, c.Env = dir, append(os.Environ(), "SOURCE_DATE_EPOCH=0", "FORCE_SOURCE_DATE=1")
		if output, err := c.CombinedOutput(); err != nil {
			lines := bytes.Split(bytes.TrimSpace(output), []byte("\n"))
			if firstError := slices.IndexFunc(lines, func(line []byte) bool { return bytes.HasPrefix(line, []byte("!")) }); firstError >= 0 {
				lines = lines[firstError:]
			}
			return "", fmt.Errorf("%s in %s: %w\n%s", strings.Join(args, " "), dir, err, bytes.Join(lines[:min(len(lines), 8)], []byte("\n")))
		}
	}
	return filepath.Join(dir, name+".pdf"), nil
}
