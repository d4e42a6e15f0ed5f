package cli

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/files/glob"
	"raftzab/internal/settings"
	"raftzab/tests/clitest"
)

// These tests generate short scenarios, and demand that an edit changes only what it names.

var editedScenarios = flag.Int("edits", 12, "number of generated scenarios for each property of edits")

// A sketch has the lines of a scenario by their keys.
type sketch map[string]string

func (s sketch) with(keysAndValues ...string) sketch {
	s = maps.Clone(s)
	for pair := range slices.Chunk(keysAndValues, 2) {
		s[pair[0]] = pair[1]
	}
	return s
}

func (s sketch) String() (text string) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		text += key + " = " + s[key] + "\n"
	}
	return text
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

var sketchedSystems = []string{`"raft"`, `"zab"`, `"etcd"`, `"etcd-server"`, `"zookeeper"`}

func runOf(systems ...string) string { return "{systems = [" + strings.Join(systems, ", ") + "]}" }

// drawSketch returns a scenario and its systems.
func drawSketch(r *rand.Rand) (sketch, []string) {
	var systems []string
	for _, i := range r.Perm(len(sketchedSystems))[:1+r.IntN(2)] {
		systems = append(systems, sketchedSystems[i])
	}
	s := sketch{"run": "[" + runOf(systems...) + "]"}
	for _, choices := range [][][]string{
		{nil, {"fault", `[{kind = "crash", target = "leader"}]`}, {"fault", `[{kind = "isolate", target = "follower", for = "1s"}]`},
			{"fault", `[{kind = "pause", target = "leader", for = "2s"}, {kind = "crash", target = "follower"}]`}},
		{nil, nil, {"workload.rate", "20"}, {"workload.rate", "20", "workload.reads", "0.5"}},
		{nil, nil, {"raft.election_timeout", `"400ms-800ms"`}, {"zab.sync_limit", "4"}},
		{nil, nil, {"cluster.regions", `["a", "a", "b"]`, "link", `[{from = "a", to = "b", both = true, delay = "20ms"}]`}},
	} {
		s = s.with(oneOf(r, choices...)...)
	}
	return s, systems
}

// drawAxis returns a key with a usual value, and with one that strains a default.
func drawAxis(r *rand.Rand, s sketch) (key, usual, extreme string) {
	axes := [][3]string{{"network.delay", `"1ms"`, `"150ms"`}, {"disk.fsync", `"1ms"`, `"300ms"`}, {"zab.tick", `"100ms"`, `"1s"`}}
	if strings.Contains(s["fault"], "for") {
		axes = append(axes, [3]string{"fault[0].for", `"1s"`, `"20s"`})
	}
	axis := oneOf(r, axes...)
	return axis[0], axis[1], axis[2]
}

func eachSketch(t *testing.T, test func(t *testing.T, r *rand.Rand, s sketch, systems []string)) {
	t.Parallel()
	for seed := range uint64(*editedScenarios) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 180))
			s, systems := drawSketch(r)
			test(t, r, s, systems)
		})
	}
}

func (s sketch) load(t *testing.T, dir string, sets ...string) *scenario.Scenario {
	t.Helper()
	loaded, err := scenario.LoadText(filepath.Join(dir, "x.toml"), []byte(s.String()), scenario.Options{Set: sets})
	if err != nil {
		t.Fatalf("%v in\n%s", err, s)
	}
	return loaded
}

// settingsOf returns all that decides the trials of a cell.
func settingsOf(c *run.Cell) string {
	s := settings.InEffect(&c.Settings, catalog.Of(c.System).Protocol)
	s.Readers.Attach = settings.ReadersAttach(s)
	text, _ := json.Marshal(s)
	return fmt.Sprint(c.System, c.Trials, c.AwaitsLeader, c.DefaultColumns, string(text))
}

// eventsOf returns the checksum of all events in the first two trials of a cell.
func eventsOf(t *testing.T, c run.Cell) uint64 {
	t.Helper()
	c.Trials = 2
	summary, err := run.Run(t.Context(), &c, run.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return summary.Checksum
}

// wantCells demands that each cell of the first scenario is also in the second, with the same trials.
func wantCells(t *testing.T, some, all sketch) {
	t.Helper()
	others := all.load(t, "").Cells
	for _, c := range some.load(t, "").Cells {
		i := slices.IndexFunc(others, func(o run.Cell) bool { return settingsOf(&o) == settingsOf(&c) })
		if i < 0 || eventsOf(t, others[i]) != eventsOf(t, c) {
			t.Fatalf("the cell %s of\n%s\nis not in\n%s", &c, some, all)
		}
	}
}

func TestOneMoreValueCaseSystemOrRunChangesNoOtherCell(t *testing.T) {
	eachSketch(t, func(t *testing.T, r *rand.Rand, s sketch, systems []string) {
		key, usual, extreme := drawAxis(r, s)
		swept := fmt.Sprintf("sweep.%q", key)
		wantCells(t, s.with(swept, "["+usual+"]"), s.with(swept, "["+usual+", "+extreme+"]"))

		keys := oneOf(r, fmt.Sprintf("%q = %s", key, extreme), "workload.clients = 2",
			`fault = [{kind = "isolate", target = "leader", for = "9s"}]`)
		wantCells(t, s, s.with("case", "[{name = 'a'}, {name = 'b', "+keys+"}]"))

		isListed := func(name string) bool { return slices.Contains(systems, name) }
		other := oneOf(r, slices.DeleteFunc(slices.Clone(sketchedSystems), isListed)...)
		wantCells(t, s, s.with("run", "["+runOf(append([]string{other}, systems...)...)+"]"))

		added := oneOf(r, `mode = "live", systems = ["zookeeper"]`, `systems = ["hashicorp"], set = {raft.election_timeout = "3s-6s"}`)
		wantCells(t, s, s.with("run", "["+runOf(systems...)+", {"+added+`, unsupported = "skip"}]`))
	})
}

// writtenOut returns a scenario with some of the lines that check prints. Only a flag can set the key of a listed section.
func (s sketch) writtenOut(lines ...string) (_ sketch, sets []string) {
	for _, line := range lines {
		if key, value, _ := strings.Cut(line, " = "); strings.Contains(key, "[") {
			sets = append(sets, key+"="+value)
		} else {
			s = s.with(key, value)
		}
	}
	return s, sets
}

// describeCells returns the settings of all cells, and what check says about them.
func describeCells(s *scenario.Scenario) (all []string) {
	for i := range s.Cells {
		all = append(all, s.Cells[i].String()+settingsOf(&s.Cells[i]))
	}
	for _, p := range slices.Concat(s.Warnings(), scenario.CompleteAdvice(s)) {
		all = append(all, p.Text)
	}
	return all
}

var linesOfProgress = regexp.MustCompile(`(?m)^(why:|figures:|.* left$|.* rows in |warning: \S+\.toml:\d+).*\n`)

// output runs a scenario, and returns its table, its warnings, its caption and its trials.
func (s sketch) output(t *testing.T, sets ...string) string {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "x.toml"), s.with("figure", "[{name = 'f', mark = 'table', y = 'mean(leader)'}]").String())
	args := []string{"run", filepath.Join(dir, "x.toml"), "--out", dir, "--trials", "6"}
	for _, set := range sets {
		args = append(args, "--set", set)
	}
	_, out, errs := clitest.Run(t, args...)
	text := linesOfProgress.ReplaceAllString(out+errs, "")
	for _, file := range append(glob.In(dir, "x/figures/f.txt"), glob.In(dir, "x/trials-*.csv")...) {
		text += string(clitest.Read(t, file))
	}
	return strings.ReplaceAll(text, dir, "")
}

func TestWritingWhatCheckAssumesChangesNothing(t *testing.T) {
	eachSketch(t, func(t *testing.T, r *rand.Rand, s sketch, _ []string) {
		if key, usual, extreme := drawAxis(r, s); r.IntN(3) == 0 {
			s = s.with("case", fmt.Sprintf("[{name = 'a', %q = %s}, {name = 'b', %[1]q = %[3]s}, {name = 'c'}]", key, usual, extreme))
		}
		loaded := s.load(t, "")
		lines := slices.DeleteFunc(runner.Describe(loaded, loaded.Cells).Assumed(), func(line string) bool { return line[0] == '#' })
		if len(lines) < 3 {
			t.Fatalf("check prints only %q for\n%s", lines, s)
		}
		for _, line := range lines {
			written, sets := s.writtenOut(line)
			if got, want := describeCells(written.load(t, "", sets...)), describeCells(loaded); !slices.Equal(got, want) {
				t.Fatalf("%s changes\n%s\nfrom %q\nto %q", line, s, want, got)
			}
		}
		written, sets := s.writtenOut(lines...)
		if got, want := written.output(t, sets...), s.output(t); got != want || !strings.Contains(want, "simulated") {
			t.Errorf("%q change the output of\n%s\nfrom\n%s\nto\n%s", lines, s, want, got)
		}
	})
}

// wantSameTrials compares two spellings whose settings differ in the given keys, and in no others.
func wantSameTrials(t *testing.T, dir string, a, b sketch, spelled string) {
	t.Helper()
	var described [2][]string
	for i, s := range []sketch{a, b} {
		loaded := s.load(t, dir)
		described[i] = append(described[i], runner.Describe(loaded, loaded.Cells).Faults().Text)
		for _, c := range loaded.Cells {
			text, _ := json.Marshal(c.Settings)
			values := settings.ByKey(text)
			maps.DeleteFunc(values, func(key, _ string) bool { return regexp.MustCompile(spelled).MatchString(key) })
			described[i] = append(described[i], fmt.Sprint(values, c.Trials, eventsOf(t, c)))
		}
	}
	if !slices.Equal(described[0], described[1]) {
		t.Errorf("the spellings\n%s\nand\n%s\ngive\n%q and\n%q", a, b, described[0], described[1])
	}
}

func TestEquivalentSpellingsGiveTheSameCells(t *testing.T) {
	eachSketch(t, func(t *testing.T, r *rand.Rand, s sketch, _ []string) {
		var lasting, repaired []string
		for i, at := range []int{5000, 5000 + 1000*oneOf(r, 12, 30)} {
			kinds := oneOf(r, [2]string{"isolate", "heal"}, [2]string{"pause", "resume"}, [2]string{"crash", "restart"})
			length, target := oneOf(r, 100, 3000, 8000), fmt.Sprintf(`, target = "node:%d"`, i+1)
			begin := fmt.Sprintf(`{at = "%dms", kind = %q%s`, at, kinds[0], target)
			if kinds[1] == "heal" {
				target = ""
			}
			lasting = append(lasting, fmt.Sprintf(`%s, for = "%dms"}`, begin, length))
			repaired = append(repaired, fmt.Sprintf(`%s}, {at = "%dms", kind = %q%s}`, begin, at+length, kinds[1], target))
		}
		slow := s.with("network.bandwidth", "1e5") // the time to catch up then depends on the length of a fault
		withFaults := func(faults []string) sketch { return slow.with("fault", "["+strings.Join(faults, ", ")+"]") }
		wantSameTrials(t, "", withFaults(lasting), withFaults(repaired), `^fault`)

		dir, trip := t.TempDir(), oneOf(r, 10, 80)
		writeFile(t, filepath.Join(dir, "rtt.csv"), fmt.Sprintf("from,to,ms\na,b,%d\n", trip))
		table := s.with("cluster.regions", `["a", "a", "b"]`, "network.rtt", `"rtt.csv"`)
		delete(table, "link")
		links := s.with("cluster.regions", `["a", "a", "b"]`, "link", fmt.Sprintf(`[{%s, both = true, delay = "%dms"}]`,
			oneOf(r, `from = "a", to = "b"`, `from = [3], to = [1, 2]`), trip/2))
		wantSameTrials(t, dir, table, links, `^link|^network.rtt`)

		key, usual, extreme := drawAxis(r, s)
		swept := s.with(fmt.Sprintf("sweep.%q", key), "["+usual+", "+extreme+"]")
		cases := s.with("case", fmt.Sprintf("[{name = 'a', %q = %s}, {name = 'b', %[1]q = %[3]s}, {name = 'c'}]", key, usual, extreme))
		wantCells(t, swept, cases)
	})
}
