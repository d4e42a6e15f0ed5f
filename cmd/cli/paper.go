package cli

import (
	"bytes"
	"cmp"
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
		Short: "Write the start of a paper in LaTeX, with an appendix (default: of all results)",
		Long: `Write the start of a paper from results folders: two columns, a method section from the settings of the runs, and the
main figures. A second document, raftzab-appendix.tex, has all figures, verdicts and medians. numbers.tex defines a macro
for each number. If pdflatex is installed, both PDF files are made. Figures are not drawn again: use raftzab plot for that.

Write your own text into the files in the subfolder text. These files are never written again. Your changes to raftzab.tex
and references.bib stay too. If another file in the way is yours, or you have edited it, nothing is written.

Without DIR it uses your own results, results/*. In a clone without such results, it uses the reference results.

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
				if err := typesetAll(out); err != nil {
					return exit.Errorf(exit.Environment, "paper: %w", err)
				}
				path = strings.TrimSuffix(path, ".tex") + ".pdf"
			}
			fmt.Fprintln(cmd.OutOrStdout(), path)
			return nil
		},
	}
	cmd.Flags().StringVar(&out, "out", filepath.Join(runner.OwnResults, "paper"), "`folder` for the document")
	return cmd
}

// typesetAll makes the PDF files of the paper and of its appendix in dir.
func typesetAll(dir string) error {
	appendix := make(chan error)
	go func() { appendix <- typeset(dir, paper.Appendix, false) }()
	return cmp.Or(typeset(dir, paper.Document, true), <-appendix)
}

// typeset runs LaTeX on a document until its references are settled. If the argument bibliography is true, it
// also runs BibTeX.
func typeset(dir, document string, bibliography bool) error {
	const maxPasses = 4
	name := strings.TrimSuffix(document, ".tex")
	latex := []string{"pdflatex", "-interaction=nonstopmode", "-halt-on-error", name}
	var auxiliary []string // files that one pass writes and the next one reads
	for _, extension := range map[bool][]string{true: {".aux", ".bbl"}, false: {".aux", ".toc"}}[bibliography] {
		auxiliary = append(auxiliary, filepath.Join(dir, name+extension))
	}
	contents := func() (all string) {
		for _, path := range auxiliary {
			text, _ := os.ReadFile(path) // A missing file counts as empty.
			all += string(text)
		}
		return all
	}
	for pass := range maxPasses {
		before := contents()
		err := runTeX(dir, latex...)
		if err != nil && pass == 0 && before != "" { // The files of an earlier document can be the cause.
			os.Remove(auxiliary[0])
			os.Remove(auxiliary[1])
			before, err = "", runTeX(dir, latex...)
		}
		if aux, _ := os.ReadFile(auxiliary[0]); err == nil && pass == 0 && bibliography && bytes.Contains(aux, []byte(`\citation`)) && bytes.Contains(aux, []byte(`\bibdata`)) {
			err = runTeX(dir, "bibtex", name)
		}
		if err != nil || contents() == before {
			return err
		}
	}
	return nil
}

// runTeX runs a program of TeX in dir. An error contains the first error message of the program.
func runTeX(dir string, args ...string) error {
	c := exec.Command(args[0], args[1:]...)
	c.Dir, c.Env = dir, append(os.Environ(), "SOURCE_DATE_EPOCH=0", "FORCE_SOURCE_DATE=1")
	output, err := c.CombinedOutput()
	if err == nil {
		return nil
	}
	lines := bytes.Split(bytes.TrimSpace(output), []byte("\n"))
	if firstError := slices.IndexFunc(lines, func(line []byte) bool { return bytes.HasPrefix(line, []byte("!")) }); firstError >= 0 {
		lines = lines[firstError:]
	}
	return fmt.Errorf("%s in %s: %w\n%s", strings.Join(args, " "), dir, err, bytes.Join(lines[:min(len(lines), 8)], []byte("\n")))
}
