package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"raftzab/experiments/paper"
	"raftzab/internal/files/owned"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

func TestLaTeXHasNoShellEscapeAndOutsideFilesAreNamed(t *testing.T) {
	need.Program(t, "pdflatex")
	t.Parallel()
	dir, outside := t.TempDir(), filepath.Join(t.TempDir(), "notes.tex")
	clitest.WriteFile(t, outside, "text")
	const document = `\documentclass{minimal}\ifnum\pdfshellescape>0 \errmessage{shell escape is on}\fi\begin{document}`
	clitest.WriteFile(t, filepath.Join(dir, paper.Document), document+`\input{`+filepath.ToSlash(outside)+`}\end{document}`)
	clitest.WriteFile(t, filepath.Join(dir, paper.Appendix), document+`text\end{document}`)
	var warnings strings.Builder
	err := typesetAll(t.Context(), owned.Dir(dir), &warnings)
	if got := warnings.String(); err != nil || strings.Count(got, "\n") != 1 || !strings.Contains(got, "notes.tex, which") {
		t.Errorf("LaTeX ends with %v, and the warnings are %q", err, got)
	}
}
