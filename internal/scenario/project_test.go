package scenario

import (
	"path/filepath"
	"testing"
)

// repoRoot is the root of the repository, relative to this package.
const repoRoot = "../../"

// projectFiles returns the paths of the project's scenario files.
func projectFiles(t testing.TB) []string {
	t.Helper()
	paths, err := filepath.Glob(repoRoot + "experiments/*.toml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scenario files: %v", err)
	}
	return paths
}

// loadProject loads all scenario files of the project.
func loadProject(t *testing.T, o Options) []*Scenario {
	t.Helper()
	scenarios, err := Load(projectFiles(t), o)
	if err != nil {
		t.Fatal(err)
	}
	return scenarios
}
