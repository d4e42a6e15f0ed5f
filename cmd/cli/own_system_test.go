package cli

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// buildOutside builds main.go in the current folder as a module of its own, and returns the executable.
func buildOutside(t *testing.T, module, clone string) string {
	t.Helper()
	if _, err := os.Stat("go.mod"); err != nil {
		writeFile(t, "go.sum", string(read(t, filepath.Join(clone, "go.sum")))) // "go mod tidy" would download more
		mustExec(t, ".", "go", "mod", "init", module)
	}
	mustExec(t, ".", "go", "mod", "edit", "-require", "raftzab@v0.0.0", "-replace", "raftzab="+clone)
	program, err := filepath.Abs(module + ".exe")
	if err != nil {
		t.Fatal(err)
	}
	mustExec(t, ".", "go", "build", "-mod=mod", "-ldflags=-s -w", "-o", program)
	return program
}

// runOutside runs a user's program, and requires an exit code and a text in the output.
func runOutside(t *testing.T, program, line string, code int, want string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, strings.Fields(line)...)
	out, _ := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !bytes.Contains(out, []byte(want)) {
		t.Fatalf("%s: the exit code is %d, want %d and %q:\n%s", line, cmd.ProcessState.ExitCode(), code, want, out)
	}
}

func TestPrioritiesExampleRunsOutsideTheClone(t *testing.T) {
	need.Slow(t)
	clone := clitest.Root
	t.Chdir(t.TempDir())
	for _, name := range []string{"main.go", "go.mod", "go.sum", "priorities.toml"} {
		writeFile(t, name, string(read(t, filepath.Join(clone, "examples", "priorities", name))))
	}
	if n := bytes.Count(read(t, "main.go"), []byte("\n")); n > 80 {
		t.Errorf("the example has %d lines, want at most 80", n)
	}
	program := buildOutside(t, "priorities", clone)
	runOutside(t, program, "run priorities.toml --trials 5 --set priorities.first=[4,5]", 0, "hashicorp")
	runOutside(t, program, "swarm -n 20", 0, "priorities, seeds 1 to 20")
	runOutside(t, program, "list --all", 0, "[raft] [priorities]")

	const dir = "results/priorities"
	runOutside(t, program, "explain "+dir+" --system priorities", 0, "server 5 won term")
	if bytes.Contains(read(t, dir+"/manifest.json"), []byte(clone)) {
		t.Error("the manifest has the path of the clone")
	}
	for _, row := range load(t, dir).Trials {
		if row.System == "priorities" && (row.Leader != 5 || row.Rounds != 1) { // server 4 is the first leader
			t.Errorf("%v, trial %d: server %v leads after %v rounds, want 5 after one", row.Swept, row.Trial, row.Leader, row.Rounds)
		}
	}

	// This process does not have the system.
	figures := filesIn(t, dir+"/figures")
	if err := os.Remove(dir + "/figures/failover.svg"); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "plot", dir)
	if !maps.Equal(figures, filesIn(t, dir+"/figures")) || !bytes.Contains(read(t, dir+"/figures/failover.pgf"), []byte("Raft with priorities")) {
		t.Error("raftzab draws other figures than the example, or they lack its title")
	}
	mustRun(t, "report", "results")
	mustRun(t, "verdicts", dir)
	if code, out, errs := raftzab("verify", dir); code == 0 || !strings.Contains(out+errs, "which is implemented in the program priorities") {
		t.Errorf("verify: the exit code is %d:\n%s%s", code, out, errs)
	}
}

func TestTheAdaptiveExampleRunsAndItsResultsBelongToOneBuild(t *testing.T) {
	need.Slow(t)
	clone := clitest.Root
	page := read(t, filepath.Join(clone, "docs", "own-system.md"))
	t.Chdir(t.TempDir())
	example := filepath.Join(clone, "examples", "adaptive")
	for _, name := range []string{"main.go", "adaptive.toml"} {
		writeFile(t, name, string(read(t, filepath.Join(example, name))))
	}
	program := buildOutside(t, "mine", clone)
	readme := string(read(t, filepath.Join(example, "README.md")))
	commands := regexp.MustCompile(`(?m)^go run \. ([^#\n]*)`).FindAllStringSubmatch(readme, -1)
	runOutside(t, program, commands[0][1]+" --trials 2", 0, "results/adaptive/figures")
	runOutside(t, program, commands[1][1]+" --trials 1", 0, "Held in 2 real trials")
	runOutside(t, program, commands[2][1]+" -n 20", 0, "adaptive, seeds 1 to 20")
	for name, want := range map[string]string{"trade-off.txt": "election timeout for Raft", "timeout.csv": "mean election timeout"} {
		if text := string(read(t, "results/adaptive/figures/"+name)); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q: %s", name, want, text)
		}
	}

	run := string(regexp.MustCompile(`(?m)^go run \. (run .*)`).FindSubmatch(page)[1]) + " --trials 2 --case crash"
	runOutside(t, program, run, 0, "results/failover/figures")
	runOutside(t, program, run, 0, "already has the results")
	runOutside(t, program, run+" --shard 1/2 --out one", 0, "daptive")

	change(t, "main.go", "4*a.deviation", "3*a.deviation")
	buildOutside(t, "mine", clone)
	runOutside(t, program, run+" --shard 2/2 --out two", 0, "daptive")
	runOutside(t, program, "merge one/failover two/failover --out both", 2, "another build")
	runOutside(t, program, "confirm results/failover", 2, "another build")
	runOutside(t, program, "verify --all results/failover", 1, "another build")
	runOutside(t, program, run, 0, "made by another program")
}
