package cli

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var api = flag.Bool("api", false, "also compare exported names with those of the releases, by apidiff")

// runInRoot runs a program in the root of the repository, and returns its standard output.
// The go command may report downloads on standard error.
func runInRoot(t *testing.T, program string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = root(t)
	var errs bytes.Buffer
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, strings.TrimSpace(errs.String()))
	}
	return string(out), err
}

// testdata/506c419/program is what a user may have written with that release.
func TestReleasedProgramCompilesAndPrintsTheSame(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a program")
	}
	want := string(read(t, oldest.path(t, "program.txt")))
	source := "./" + path.Join("cmd/cli/testdata", oldest.commit, "program")
	got, err := runInRoot(t, "go", "run", source, filepath.Join(copied(t), "elections"), oldest.path(t, "scenarios/elections.toml"))
	switch {
	case err != nil:
		oldest.reportBreak(t, "a program that was written for the release fails: %v", err)
	case got != want:
		oldest.reportBreak(t, "a program that was written for the release prints\n%s\nIt printed\n%s", got, want)
	}
}

// apidiff is installed by its version, not as a tool of go.mod: there it would raise the versions of
// modules that are part of raftzab.
const apidiff = "golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f"

// modelledSize matches apidiff's report of a new value of a simulated message size. A correction of
// the simulator may change these values, but the constants must stay.
var modelledSize = regexp.MustCompile(`(?m)^- \./(protocols\.(Command|Entry)|bench/network\.(Request|Reply))Size: value changed from .*\n`)

// withoutAliases removes apidiff's reports about types that became aliases, because programs still compile.
// TestAliasesKeepTheirFieldsAndMethods in package experiments checks the members of the moved types.
func withoutAliases(report string) (rest string) {
	aliases := strings.NewReplacer("raftzab/internal/scenario.", "", "raftzab/experiments.", "", "results.Evidence", "results.Deciding")
	for line := range strings.Lines(report) {
		_, change, _ := strings.Cut(aliases.Replace(strings.TrimSpace(line)), ": changed from ")
		if from, to, _ := strings.Cut(change, " to "); from != to || !regexp.MustCompile(`^- \./(experiments|plots/report)\.`).MatchString(line) || change == "" {
			rest += line
		}
	}
	return rest
}

// testdata/COMMIT/api.zip has the exported names of a release; that of 506c419 has eight packages only.
// To write such a file, run this on Linux in a checkout of the release:
//
//	GOFLAGS=-trimpath apidiff -m -w api.zip raftzab
//
// Then remove the commands from it with zip -d, because no program can import them. apidiff reports
// a missing package, and ignores packages below internal.
func TestReleasedNamesAreExported(t *testing.T) {
	if !*api {
		t.Skip("make compat does this: it needs apidiff")
	}
	bin := t.TempDir()
	t.Setenv("GOBIN", bin)
	if _, err := runInRoot(t, "go", "install", apidiff); err != nil {
		t.Fatalf("cannot build apidiff: %v", err)
	}
	t.Setenv("GOOS", "linux") // some packages export other names on other systems
	program, today := filepath.Join(bin, "apidiff"), filepath.Join(bin, "api.zip")
	if _, err := runInRoot(t, program, "-m", "-w", today, "raftzab"); err != nil {
		t.Fatalf("apidiff cannot read the packages: %v", err)
	}
	eachRelease(t, func(t *testing.T, r release) {
		stored := r.path(t, "api.zip")
		if _, err := os.Stat(stored); err != nil { // apidiff would take the name for a module
			t.Fatal(err)
		}
		out, err := runInRoot(t, program, "-m", "-incompatible", stored, today)
		if err != nil {
			t.Fatalf("apidiff cannot compare: %v", err)
		}
		out = strings.TrimSpace(withoutAliases(modelledSize.ReplaceAllString(out, "")))
		if out != "" {
			r.reportBreak(t, "programs that import raftzab may not compile any more:\n%s", out)
		}
	})
}
