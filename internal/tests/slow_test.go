package tests

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// make test skips names in all packages, but make test-all runs these names only in some packages. A test with such
// a name in another package would never run.
func TestEachTestBelongsToOneTarget(t *testing.T) {
	t.Chdir(root)
	packages := map[string][]string{} // by the name of a test
	for _, file := range goFiles(t) {
		for _, m := range testFunction.FindAllSubmatch(read(t, file), -1) {
			name, pkg := string(m[1]), path.Dir(file)
			packages[name] = append(packages[name], pkg)
			if strings.HasPrefix(name, "TestReleased") && pkg != "cmd/cli" && pkg != "plots/lab" {
				t.Errorf("%s: make compat does not run %s; rename or move the test", file, name)
			}
		}
	}
	for line := range strings.Lines(string(read(t, "internal/tests/slow.txt"))) {
		pkg, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if pkg != "" && pkg != "#" && (!slices.Equal(packages[name], []string{pkg}) || strings.HasPrefix(name, "TestReleased")) {
			t.Errorf("slow.txt: %s must be a test of %s only, and not of make compat; it is in %q", name, pkg, packages[name])
		}
	}
}
