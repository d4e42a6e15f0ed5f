package tests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// A researcher who tries a variant of a protocol starts from such a copy.
func TestACopyOfEachCoreCompilesInAnotherModule(t *testing.T) {
	checkout, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, core := range []string{"raft", "zab"} {
		if err := os.CopyFS(filepath.Join(dir, core), os.DirFS(filepath.Join(checkout, core))); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string][]byte{
		"go.mod": fmt.Appendf(nil, "module variant\nrequire raftzab v0.0.0\nreplace raftzab => %q\n", checkout),
		"go.sum": read(t, filepath.Join(checkout, "go.sum")),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-mod=mod", "./...")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Errorf("the copies do not compile: %v\n%s", err, out)
	}
}
