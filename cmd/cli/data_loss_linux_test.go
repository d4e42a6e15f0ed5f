package cli

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"raftzab/experiments/exit"
	"raftzab/experiments/store"
	"raftzab/internal/testenv/need"
	"raftzab/plots/marks"
	"raftzab/tests/clitest"
)

// withFileLimit returns a raftzab process that runs in dir. No file that the process writes may be larger
// than the given number of 512-byte blocks.
func withFileLimit(t *testing.T, self, dir, blocks string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", "ulimit -f " + blocks + `; exec "$@"`, "sh", self}, args...)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), clitest.AsCommand+"=1")
	return cmd
}

// checkFigures draws the data of a folder again and compares the result with the stored figures.
func checkFigures(t *testing.T, dir, after string) {
	t.Helper()
	fresh := t.TempDir()
	if _, err := marks.Draw(marks.Request{Dir: dir, Into: fresh}); err != nil {
		t.Fatalf("after %s, %s cannot be drawn: %v", after, dir, err)
	}
	for _, name := range []string{"summary.csv.gz", "figures/failover.csv", "figures/failover.svg", "figures/failover.txt"} {
		want, _ := os.ReadFile(filepath.Join(fresh, name))
		if got, err := os.ReadFile(filepath.Join(dir, name)); err == nil && !bytes.Equal(got, want) {
			t.Fatalf("after %s, %s of %s does not belong to the data", after, name, dir)
		}
	}
}

func TestFiguresThatCannotBeWrittenAreDrawnByTheNextRun(t *testing.T) {
	need.Slow(t)
	self := newProcess(t).Path
	writeSmallFile(t, plainScenario)
	mustRun(t, "run", "small.toml")
	writeFile(t, "small.toml", plainScenario+"[network]\ndelay = \"40ms\"\n")
	full := withFileLimit(t, self, ".", "24", "run", "small.toml")
	said, _ := full.CombinedOutput()
	if full.ProcessState.ExitCode() != exit.Environment || !bytes.Contains(said, []byte("file too large")) || bytes.Count(said, []byte("\n")) > 7 {
		t.Errorf("exit %d\n%.600s", full.ProcessState.ExitCode(), said)
	}
	checkFigures(t, plainDir, "a write error")
	if _, _, errs := raftzab("run", "small.toml"); !strings.Contains(errs, "16 trials already finished") {
		t.Errorf("the next run says\n%s", errs)
	}
	checkFigures(t, plainDir, "the next run")
	if d := load(t, plainDir); !strings.Contains(d.Manifest.Text, "40ms") || len(read(t, filepath.Join(plainDir, "figures", "failover.pdf"))) == 0 {
		t.Error("the folder does not have the new results")
	}
}

var sequences = flag.Int("sequences", 2, "random sequences of commands in TestNoSequenceOfCommandsLosesWork")

// plainWithLive is plainScenario with an additional live cell. Each live trial takes about half a second.
var plainWithLive = strings.Replace(strings.ReplaceAll(plainScenario, "500ms", "200ms"), "[cluster]", `[[run]]
mode = "live"
systems = ["raft"]
trials = 2
loopback = true
[raft]
election_timeout = "50ms-100ms"
[cluster]`, 1)

// The test runs random commands in a folder that also has files of the user. Some of the commands are
// interrupted, are killed, or cannot write their files.
func TestNoSequenceOfCommandsLosesWork(t *testing.T) {
	need.Slow(t)
	for seed := range uint64(*sequences) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := &sequence{t: t, self: newProcess(t).Path, rng: rand.New(rand.NewPCG(seed, 43)), finished: map[string]bool{}, checked: map[[32]byte]bool{}}
			writeSmallFile(t, plainWithLive)
			mustRun(t, "run", "small.toml", "--mode", "sim", "--out", "one", "--shard", "1/2")
			mustRun(t, "run", "small.toml", "--mode", "sim", "--out", "two", "--shard", "2/2")
			checks := []func(string){writeUserFiles(t, plainDir, lookalikeNames...), writeUserFiles(t, "results", "notes.md", "paper/thesis.tex", "paper/figures/photo.png")}
			mustRun(t, "run", "small.toml")
			s.check("the first run")
			if n := len(s.finished); n != 18 {
				t.Fatalf("trialRow matches %d rows of the first run, want 16 simulated and 2 live ones", n)
			}
			for range 16 {
				step := s.runStep()
				for _, check := range append(checks, s.check) {
					check(step)
				}
			}
			mustRun(t, "run", "small.toml", "--mode", "sim") // a new run must succeed after any sequence
			s.check("the last run")
		})
	}
}

type sequence struct {
	t        *testing.T
	self     string
	rng      *rand.Rand
	finished map[string]bool   // rows that must survive
	checked  map[[32]byte]bool // states of a folder whose figures were checked
}

func (s *sequence) pick(choices ...string) string { return choices[s.rng.IntN(len(choices))] }

// runStep runs one command, and describes it.
func (s *sequence) runStep() string {
	command := s.pick("plot", "report", "paper", "merge one/small two/small", "", "", "", "", "", "")
	if command == "" {
		command = strings.Join([]string{"run small.toml",
			s.pick("", "", "--trials 1", "--systems zab", "--mode sim", "--mode sim --trials 3000", "--mode sim --seed 2", "--shard 1/2", "--shard 2/2"),
			s.pick("", "", "--force", "--keep-live")}, " ")
	}
	fate, blocks, delay := s.pick("ends", "ends", "Ctrl-C", "kill -9", "write error"), "unlimited", time.Duration(s.rng.IntN(30)*s.rng.IntN(30))*time.Millisecond
	if fate == "write error" {
		blocks = s.pick("0", "2", "12", "100")
	}
	cmd := withFileLimit(s.t, s.self, ".", blocks, strings.Fields(command)...)
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &said, &said, time.Second
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	if signal, ok := map[string]syscall.Signal{"Ctrl-C": syscall.SIGINT, "kill -9": syscall.SIGKILL}[fate]; ok {
		defer time.AfterFunc(delay, func() { cmd.Process.Signal(signal) }).Stop()
	}
	cmd.Wait()
	step, code := fmt.Sprintf("%q (%s, %v, ulimit -f %s)", command, fate, delay, blocks), cmd.ProcessState.ExitCode()
	s.t.Logf("%s: exit %d", step, code)
	stopped := code == exit.Usage && strings.Contains(said.String(), "manifest.json") // kill -9 hit a run while it moved files
	if strings.Contains(said.String(), "panic") || fate == "ends" && code != exit.OK && !stopped {
		s.t.Fatalf("%s: exit %d\n%.2000s", step, code, said.String())
	}
	return step
}

// check fails the test if a row of a finished run or a finished live trial is lost. It also checks that each
// figure matches the data in its folder.
func (s *sequence) check(after string) {
	s.t.Helper()
	rows := map[string]bool{}
	filepath.WalkDir(plainDir, func(path string, d fs.DirEntry, _ error) error {
		dir := filepath.Dir(path)
		switch name := d.Name(); {
		case name == "manifest.json" && isHalfMoved(dir):
			recovered := s.t.TempDir() // a copy, so that the next command must still complete the moves itself
			if err := os.CopyFS(recovered, os.DirFS(filepath.Dir(dir))); err != nil {
				s.t.Fatal(err)
			}
			store.Recover(recovered)
			checkFigures(s.t, recovered, after)
		case name == "manifest.json":
			state := sha256.Sum256(fmt.Append(nil, filesOf(dir, "*.json"), filesOf(dir, "*.csv*"), filesOf(dir, "figures/*")))
			if !s.checked[state] {
				checkFigures(s.t, dir, after)
			}
			s.checked[state] = true
		case name == "journal.jsonl", strings.HasPrefix(name, "trials-") && strings.HasSuffix(name, ".csv"):
			manifest, err := os.ReadFile(filepath.Join(dir, "manifest.json"))
			whole := err == nil && name != "journal.jsonl" && !bytes.Contains(manifest, []byte(`"interrupted"`))
			for _, row := range trialRow.FindAllString(string(read(s.t, path)), -1) {
				rows[row] = true
				if whole || strings.Contains(row, ",live,") {
					s.finished[row] = true
				}
			}
		}
		return nil
	})
	for row := range s.finished {
		if !rows[row] {
			s.t.Fatalf("after %s, this trial is lost: %s", after, row)
		}
	}
}

// isHalfMoved reports whether kill -9 has hit a run while it moved its staged folder into place. The manifest goes last.
func isHalfMoved(dir string) bool {
	parent := filepath.Dir(dir)
	return filepath.Base(dir) == store.Unfinished && matches(filepath.Join(parent, "moves.*")) != nil &&
		matches(filepath.Join(parent, "manifest.json")) == nil
}

// trialRow matches the beginning of a finished trial's row, up to elect_ms, in a data file or a journal.
var trialRow = regexp.MustCompile(`small,,(sim|live),\w+,\d+,\d+,(ok|censored),\w+(,[\d.]*){4},`)

func filesOf(dir, pattern string) (texts []string) {
	for _, path := range matches(filepath.Join(dir, pattern)) {
		text, _ := os.ReadFile(path)
		texts = append(texts, string(text))
	}
	return texts
}
