package scenario

import (
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/alone"
)

// minimalScenario is the smallest valid scenario. Tests add and remove lines.
const minimalScenario = `title = "t"
question = "q?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft"]
trials = 10
[cluster]
voters = 5
`

// writeScenario writes a scenario into a temporary folder. It makes that folder the working directory, so
// that the paths in messages are short.
func writeScenario(t *testing.T, text string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("x.toml", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return "x.toml"
}

func load(t *testing.T, text string, o Options) *Scenario {
	t.Helper()
	ss, err := Load([]string{writeScenario(t, text)}, o)
	if err != nil {
		t.Fatal(err)
	}
	return ss[0]
}

func TestAnEmptyFileGetsAnExample(t *testing.T) {
	_, err := Load([]string{writeScenario(t, "")}, Options{})
	want := `x.toml:1: is empty; try fault = [{ kind = "crash", target = "leader" }]`
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

// Live runs can duplicate, reorder and queue packets below TCP, but only if they use the switch.
func TestLiveCellsCanDuplicateReorderAndQueuePackets(t *testing.T) {
	live := strings.Replace(minimalScenario, `"sim"`, `"live"`, 1)
	text := live + `[network]
duplicate = 0.1
reorder = 0.2
bandwidth = 10_000_000
[[link]]
from = [1]
to = [2]
reorder = 0.3
bandwidth = 0
[[fault]]
at = "2s"
kind = "link"
from = "leader"
duplicate = 0.4
bandwidth = 1e6
[sweep]
"network.duplicate" = [0.1, 0.2]
`
	s := load(t, text, Options{})
	if len(s.Cells) != 2 {
		t.Fatalf("%d cells", len(s.Cells))
	}
	x := &s.Cells[1].Settings
	if n, l, f := x.Network, x.Links[0], x.Faults[0]; n.Duplicate != 0.2 || n.Reorder != 0.2 || n.Bandwidth != 1e7 || *l.Reorder != 0.3 || *l.Bandwidth != 0 || *f.Duplicate != 0.4 || *f.Bandwidth != 1e6 {
		t.Errorf("network, link and fault = %+v, %+v, %+v, want the scenario's duplicate, reorder and bandwidth", n, l, f)
	}
	quiet, _, _ := strings.Cut(text, "[[fault]]")
	s = load(t, strings.Replace(quiet, "trials", "loopback = true\ntrials", 1), Options{})
	if n := s.Cells[0].Settings.Network; n != (settings.Network{}) {
		t.Errorf("on loopback %+v", n)
	}
	mixed := runSectionFor("zab") + "unsupported = \"skip\"\n[sweep]\n\"network.bandwidth\" = [0, 1e6]\n"
	s = load(t, live+mixed, Options{})
	if len(s.Cells) != 4 || len(s.Skipped()) != 0 {
		t.Errorf("%d cells, skipped %v", len(s.Cells), s.Skipped())
	}
}

func TestChaosSettingsRecordTheDefaultInterval(t *testing.T) {
	s := load(t, minimalScenario+"[[fault]]\nat = \"2s\"\nkind = \"chaos\"\nfor = \"5s\"\n", Options{})
	if f := s.Cells[0].Settings.Faults[0]; f.Kind != fault.Chaotic || f.Every == nil || f.Every.String() != "uniform(200ms, 900ms)" {
		t.Errorf("fault = %+v, want chaos every uniform(200ms, 900ms)", f)
	}
}

func TestNonScenarioFilesAreRejected(t *testing.T) {
	writeScenario(t, minimalScenario)
	if err := os.Mkdir("d", 0o755); err != nil {
		t.Fatal(err)
	}
	large, err := os.Create("large.toml")
	if err != nil {
		t.Fatal(err)
	}
	if err := large.Truncate(100 << 20); err != nil {
		t.Fatal(err)
	}
	large.Close()
	if err := os.Mkdir("other", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("other/x.toml", []byte(minimalScenario), 0o644); err != nil {
		t.Fatal(err)
	}
	_, err = Load([]string{"d", "large.toml", "y.toml", "nowhere/y.toml", "x.toml", "other/x.toml"}, Options{})
	want := `d: is a directory; specify a scenario file, for example d/election-latency.toml
large.toml: is larger than 1 MiB, so it is not a scenario; specify a scenario file
y.toml: there is no such file; the closest match is x.toml
nowhere/y.toml: there is no such file; specify a scenario file, or a built-in scenario from raftzab list --all
other/x.toml: has the same name as x.toml, so they would share a results directory; rename one of them`
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

func TestALargeFileIsNotRead(t *testing.T) {
	alone.Run(t, func(t *testing.T) {
		writeScenario(t, "")
		if err := os.Truncate("x.toml", 100<<20); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := readLimited("x.toml")
		runtime.ReadMemStats(&after)
		if err != errLarge {
			t.Errorf("error for a file of 100 MiB = %v, want %v", err, errLarge)
		}
		if got, most := after.TotalAlloc-before.TotalAlloc, uint64(64<<10); got > most {
			t.Errorf("refusing the file allocated %d bytes, want at most %d", got, most)
		}
	})
}

func TestBadFlags(t *testing.T) {
	path := writeScenario(t, minimalScenario+"[[case]]\nname = \"crash\"\n")
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{Set: []string{"network.loss"}}, `--set: "network.loss" is not of the form key=value; try --set network.loss=0.1`},
		{Options{Set: []string{"network.los=0.1"}}, `--set: network.los: unknown key; the closest match is network.loss`},
		{Options{Set: []string{"network.loss=2"}}, `--set: network.loss: 2 is not a probability; use a number from 0 to 1, for example 0.05`},
		{Options{Set: []string{"fault[0].kind=crash"}}, `--set: fault[0].kind: there is no fault[0], because x.toml has no [[fault]]; add it there, or specify another one`},
		{Options{Set: []string{"run[1].trials=5"}}, `--set: run[1].trials: there is no run[1], because x.toml has one [[run]]; add it there, or specify another one`},
		{Options{Set: []string{"fault[x].kind=crash"}}, `--set: fault[x].kind: "fault[x]" is not a valid list index; try fault[0].kind`},
		{Options{Set: []string{"case[0].name=crash"}}, `--set: case[0].name: case can only be set as a whole; write it without [0]`},
		{Options{Set: []string{"case=crash"}}, `--set: case: cannot be set here; change the scenario file`},
		{Options{Set: []string{"raft.heartbeat=1ms", "raft.heartbeat=2ms"}}, `--set: raft.heartbeat: is set twice; remove one`},
		{Options{Set: []string{"timeouts=matched", "zab.tick=1s", `run[0].systems=["zab"]`}},
			`--set: zab.tick: has no effect, because timeouts = "matched" sets it to 300ms; remove timeouts`},
		{Options{Trials: -1}, `--trials: -1 is too small; use 1 or more`},
		{Options{Systems: []string{"raft", "zap"}}, `--systems: "zap" is not in these scenarios; the closest match is raft`},
		{Options{Mode: "live"}, `--mode: "live" is not in these scenarios, and this flag only selects; write run = [{ mode = "live" }]`},
		{Options{Case: "crush"}, `--case: "crush" is not in these scenarios; the closest match is crash`},
	} {
		if _, err := Load([]string{path}, c.o); err == nil || err.Error() != c.want {
			t.Errorf("%+v\ngot  %v\nwant %s", c.o, err, c.want)
		}
	}
}

func TestProblemsOfAllFilesAreReportedInLineOrder(t *testing.T) {
	writeScenario(t, minimalScenario+"[raft]\nheartbeet = \"1ms\"\n[network]\nloss = 2\n[zap]\n")
	if err := os.WriteFile("y.toml", []byte(minimalScenario+"[disk]\nfsync = \"1\"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	_, err := Load([]string{"y.toml", "x.toml"}, Options{})
	var got []string
	for _, p := range err.(Problems) {
		got = append(got, p.File+":"+p.Key)
	}
	if want := []string{"y.toml:disk.fsync", "x.toml:raft.heartbeet", "x.toml:network.loss", "x.toml:zap"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
