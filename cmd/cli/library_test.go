package cli

import (
	"path/filepath"
	"regexp"
	"testing"
)

var programAndOutput = regexp.MustCompile("(?ms)^```go\n(.*?)^```\n\n```\n(.*?)^```")

func TestTheProgramOfTheLibraryPagePrintsWhatThePageSays(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	page := read(t, filepath.Join(root(t), "docs", "library.md"))
	parts := programAndOutput.FindSubmatch(page)
	if parts == nil {
		t.Fatal("docs/library.md has no program followed by its output")
	}
	dir := t.TempDir()
	file(t, filepath.Join(dir, "main.go"), string(parts[1]))
	// go mod tidy would ask for modules that only tests of others need. The sums of raftzab are enough.
	file(t, filepath.Join(dir, "go.sum"), string(read(t, filepath.Join(root(t), "go.sum"))))
	mustExec(t, dir, "go", "mod", "init", "example")
	mustExec(t, dir, "go", "mod", "edit", "-require", "raftzab@v0.0.0", "-replace", "raftzab="+root(t))
	if got := mustExec(t, dir, "go", "run", "-mod=mod", "."); got != string(parts[2]) {
		t.Errorf("the program prints\n%s\nand docs/library.md says\n%s", got, parts[2])
	}
}
