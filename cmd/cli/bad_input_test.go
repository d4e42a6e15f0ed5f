package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"raftzab/experiments/exit"
)

// minimalScenario is a valid scenario of nine lines. Tests append an error to it.
const minimalScenario = `title = "t"
question = "q?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 2
[cluster]
voters = 3
`

// An invalidInput is text that a test appends to bad.toml, with the expected error. The expected error
// consists of a line number, a key, and parts of the description and the remedy.
type invalidInput struct {
	name, add         string
	line              int
	key, what, remedy string
}

var invalidInputs = []invalidInput{
	{`an unknown key`, "[raft]\nhartbeat = \"5ms\"\n", 11, `raft.hartbeat`, `unknown key`, `closest match is raft.heartbeat`},
	{`an unknown section`, "[netwrok]\nloss = 0.1\n", 10, `netwrok`, `unknown key`, `closest match is network`},
	{`a bad duration`, "[probe]\ninterval = \"1 0ms\"\n", 11, `probe.interval`, `"1 0ms" is not a duration`, `try "10ms"`},
	{`a duration without a unit`, "[probe]\ninterval = 3\n", 11, `probe.interval`, `no unit`, `use "3s"`},
	{`a range upside down`, "[raft]\nelection_timeout = \"300ms-150ms\"\n", 11, `raft.election_timeout`, `in the wrong order`, `use "150ms-300ms"`},
	{`a distribution upside down`, "[network]\ndelay = \"uniform(6ms, 4ms)\"\n", 11, `network.delay`, `in the wrong order`, `use "uniform(4ms, 6ms)"`},
	{`a probability over 1`, "[network]\nloss = 1.5\n", 11, `network.loss`, `not a probability`, `from 0 to 1`},
	{`a negative count`, "[zab]\nsync_limit = -1\n", 11, `zab.sync_limit`, `-1 is too small`, `1 or more`},
	{`a negative number of trials`, "[[run]]\nmode = \"sim\"\nsystems = [\"etcd\"]\ntrials = -5\n", 13, `run[1].trials`, `-5 is too small`, `1 or more`},
	{`a target that does not exist`, faultSection(`"2s"`, "crash", `target = "leder"`), 13, `fault[0].target`, `leder`, `leader`},
	{`a server that does not exist`, faultSection(`"2s"`, "crash", `target = "node:9"`), 13, `fault[0].target`, `no server 9`, `from 1 to 3`},
	{`a kind of fault that does not exist`, faultSection(`"2s"`, "crush", `target = "leader"`), 12, `fault[0].kind`, `crush`, `crash`},
	{`an empty sweep`, "[sweep]\n", 10, `sweep`, `is empty`, `try`},
	{`a sweep of no values`, "[sweep]\n\"network.loss\" = []\n", 11, `sweep."network.loss"`, `no values`, `use a list`},
	{`a system that does not exist`, "[[run]]\nmode = \"sim\"\nsystems = [\"zap\"]\ntrials = 1\n", 12, `run[1].systems[0]`, `unknown system "zap"`, `closest match is zab`},
	{`a heartbeat that raft cannot have`, "[raft]\nheartbeat = \"2s\"\n",
		11, `raft.heartbeat`, `not supported by raft`, `try "500ms"`},
	{`a timeout that hashicorp cannot have`, "[[run]]\nmode = \"sim\"\nsystems = [\"hashicorp\"]\ntrials = 1\n[hashicorp]\nelection_timeout = \"150ms-200ms\"\n",
		15, `hashicorp.election_timeout`, `not supported by hashicorp`, `try "150ms-300ms"`},
	{`not TOML`, "x = = 1\n", 10, `cluster.x`, `is not valid TOML`, `need quotes`},
	// These faults contradict each other or the trial.
	{`restart of a server that runs`, faultSection(`"2s"`, "restart", `target = "node:1"`), 10, `fault[0]`, `restarts node:1, which runs`, `crash it first, or remove this`},
	{`crash of a server that is down`, faultSection(`"2s"`, "crash", `target = "node:1"`) + faultSection(`"3s"`, "crash", `target = "node:1"`), 14, `fault[1]`, `node:1, which is down since fault[0]`, `the first fault must end before`},
	{`heal with nothing to heal`, "[[fault]]\nat = \"2s\"\nkind = \"heal\"\n", 10, `fault[0]`, `nothing to heal`, `partition`},
	{`pause of a server that is down`, faultSection(`"2s"`, "crash", `target = "node:1"`) + faultSection(`"3s"`, "pause", `target = "node:1"`), 14, `fault[1]`, `node:1, which is down since fault[0]`, `the first fault must end before`},
	{`a fault before the warmup ends`, faultSection(`"10ms"`, "crash", `target = "leader"`), 11, `fault[0].at`, `before the end of warmup (1s)`, `use "uniform(1s, 1.075s)"`},
	{`a fault past the limit`, faultSection(`"61s"`, "crash", `target = "leader"`) + "[[case]]\nname = 'a'\nlimit = '60s'\n", 11, `fault[0].at`, `after the trial's time limit (1m0s)`, `use a longer limit`},
}

// faultSection returns a fault section of four lines.
func faultSection(at, kind, target string) string {
	return fmt.Sprintf("[[fault]]\nat = %s\nkind = %q\n%s\n", at, kind, target)
}

func TestInvalidScenarioIsReportedAndWritesNothing(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range invalidInputs {
		t.Run(c.name, func(t *testing.T) {
			writeFile(t, "bad.toml", minimalScenario+c.add)
			writeFile(t, "good.toml", minimalScenario)
			told := fmt.Sprintf("(?m)^bad\\.toml:%d: %s: [^\n]*%s[^\n]*%s", c.line, regexp.QuoteMeta(c.key), regexp.QuoteMeta(c.what), regexp.QuoteMeta(c.remedy))
			for _, args := range [][]string{
				{"run", "good.toml", "bad.toml", "--out", "out"},
				{"check", "bad.toml", "good.toml"},
			} {
				code, out, errs := raftzab(args...)
				if code != exit.Usage || out != "" {
					t.Errorf("%s: exit %d, stdout %q; want exit %d and nothing", args[0], code, out, exit.Usage)
				}
				if ok, _ := regexp.MatchString(told, errs); !ok {
					t.Errorf("%s says\n%swhich does not match %s", args[0], errs, told)
				}
			}
			checkNothingWritten(t, "bad.toml", "good.toml")
		})
	}
	writeFile(t, "good.toml", minimalScenario)
	mustRun(t, "check", "good.toml") // the scenario is valid without the appended text
}

func TestNonScenarioFilesAreRejected(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("folder", 0o755); err != nil {
		t.Fatal(err)
	}
	writeFile(t, "good.toml", minimalScenario)
	writeFile(t, "large.toml", "")
	if err := os.Truncate("large.toml", 100<<20); err != nil {
		t.Fatal(err)
	}
	writeFile(t, "picture.toml", "\x89PNG\r\n\x1a\n\x00\x00")
	for _, c := range []struct{ name, want string }{
		{"missing.toml", "missing.toml: there is no such file; the closest match is "},
		{"goood.toml", "goood.toml: there is no such file; the closest match is good.toml"},
		{"folder", "folder: is a directory; specify a scenario file"},
		{"large.toml", "large.toml: is larger than 1 MiB, so it is not a scenario; specify a scenario file"},
		{"picture.toml", "picture.toml:1: the file is not UTF-8"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		code, out, errs := raftzab("run", "good.toml", c.name, "--out", "out")
		runtime.ReadMemStats(&after)
		if code != exit.Usage || out != "" || !strings.HasPrefix(errs, c.want) {
			t.Errorf("%s: exit %d, stdout %q, and says\n%swant %s", c.name, code, out, errs, c.want)
		}
		if n := after.TotalAlloc - before.TotalAlloc; n > 10<<20 {
			t.Errorf("%s: %d MiB allocated to refuse it", c.name, n>>20)
		}
	}
	checkNothingWritten(t, "folder", "good.toml", "large.toml", "picture.toml")
}

// The test puts a file where the results folder should be. Writing then fails for every user, including root.
func TestResultsThatCannotBeWrittenExit3BeforeAnythingRuns(t *testing.T) {
	for _, c := range []struct{ name, inTheWay, out string }{
		{`a file in place of the directory`, "out", "out"},
		{`a file in place of the directory above`, "there", filepath.Join("there", "out")},
		{`a file in place of one scenario's directory`, filepath.Join("out", "second"), "out"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFile(t, "first.toml", minimalScenario)
			writeFile(t, "second.toml", minimalScenario)
			if err := os.MkdirAll(filepath.Dir(c.inTheWay), 0o755); err != nil {
				t.Fatal(err)
			}
			writeFile(t, c.inTheWay, "precious")
			code, out, errs := raftzab("run", "first.toml", "second.toml", "--out", c.out)
			if code != exit.Environment || out != "" || !strings.Contains(errs, "cannot write results into "+c.out) {
				t.Errorf("exit %d, stdout %q, and says\n%s", code, out, errs)
			}
			if text, err := os.ReadFile(c.inTheWay); err != nil || string(text) != "precious" {
				t.Errorf("the file in the way holds %q (%v)", text, err)
			}
			if ran, _ := filepath.Glob(filepath.Join(c.out, "*", "*")); len(ran) > 0 {
				t.Errorf("%v was written", ran)
			}
		})
	}
}

// checkNothingWritten checks that the current folder holds only the given files.
func checkNothingWritten(t *testing.T, there ...string) {
	t.Helper()
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	if got, want := strings.Join(names, " "), strings.Join(there, " "); got != want {
		t.Errorf("the folder holds %s; want %s", got, want)
	}
}
