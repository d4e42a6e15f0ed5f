package cli

import (
	"path/filepath"
	"regexp"
	"testing"

	"raftzab/internal/tests/need"
)

var programAndOutput = regexp.MustCompile("(?ms)^```go\n(.*?)^```\n\n```\n(.*?)^```")

func TestLibraryExamplePrintsTheDocumentedOutput(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	page := read(t, filepath.Join(root(t), "docs", "library.md"))
	parts := programAndOutput.FindSubmatch(page)
	if parts == nil {
		t.Fatal("docs/library.md has no program followed by its output")
	}
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "main.go"), string(parts[1]))
	// Copy the go.sum of raftzab. The command "go mod tidy" would download modules that only the tests of
	// other modules need.
	writeFile(t, filepath.Join(dir, "go.sum"), string(read(t, filepath.Join(root(t), "go.sum"))))
	mustExec(t, dir, "go", "mod", "init", "example")
	mustExec(t, dir, "go", "mod", "edit", "-require", "raftzab@v0.0.0", "-replace", "raftzab="+root(t))
	if got := mustExec(t, dir, "go", "run", "-mod=mod", "."); got != string(parts[2]) {
		t.Errorf("the program prints\n%s\nand docs/library.md says\n%s", got, parts[2])
	}
}
