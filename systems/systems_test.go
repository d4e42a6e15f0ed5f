package systems_test

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"raftzab/bench/swarm"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

const failover = `
[[run]]
mode    = "sim"
systems = ["raft", "zab"]
trials  = 8
[cluster]
voters = 3
[[fault]]
at     = "uniform(2s, 2.1s)"
kind   = "power-off"
target = "leader"
`

// withoutSystem formats trials without the name of their system.
func withoutSystem(trials []results.Trial) string {
	for i := range trials {
		trials[i].HeldTimeouts = results.None // only variants measure it without a request
	}
	return strings.ReplaceAll(fmt.Sprint(trials), " "+trials[0].System+" ", " ")
}

func TestVariantWithoutChangesGivesTheTrialsOfOurSystem(t *testing.T) {
	dir := newFolder(t, `columns = ["timer_max_ms"]`, failover+"[probe]\ninterval = \"20ms\"")
	command(t, dir, 0, "run s.toml --systems raft,zab,same-raft,same-zab")
	d, trials := load(t, dir)
	checksums := map[string]string{}
	for _, c := range d.Manifest.Cells {
		checksums[c.System] = c.Checksum
		if registered := strings.HasPrefix(c.System, "same-"); registered != (c.Own != nil) || registered && (c.Own.Program == "" || "same-"+c.Protocol() != c.System) {
			t.Errorf("the manifest describes %s as %+v", c.System, c.Own)
		}
	}
	for _, ours := range []string{"raft", "zab"} {
		same := "same-" + ours
		if checksums[ours] != checksums[same] || withoutSystem(trials[ours]) != withoutSystem(trials[same]) {
			t.Errorf("%s and %s differ:\n%v\n%v", ours, same, trials[ours][0], trials[same][0])
		}
		for seed := range uint64(10) {
			a, b := swarm.Options{}.Run(ours, seed, nil), swarm.Options{}.Run(same, seed, nil)
			b.System = ours
			if *a != *b {
				t.Errorf("swarm %d: %s has %+v, and %s has %+v", seed, ours, a, same, b)
			}
		}
	}
}

func TestScenarioSetsAndSweepsParameters(t *testing.T) {
	dir := newFolder(t, "", `
[[run]]
mode    = "sim"
systems = ["fixed", "raft"]
trials  = 6
[cluster]
voters = 3
[fixed]
servers  = [3]
max_uses = 2
[sweep]
"fixed.wait" = ["400ms", "0.7s"]`)
	command(t, dir, 0, "run s.toml --jobs 1")
	d, trials := load(t, dir)
	if len(trials["fixed"]) != 12 || len(trials["raft"]) != 6 {
		t.Fatalf("fixed has %d trials and raft %d, want 12 and 6", len(trials["fixed"]), len(trials["raft"]))
	}
	for i, row := range trials["fixed"] { // later trials would fail if they shared the policy's counter
		if want := []results.Number{400, 700}[i/6]; row.Leader != 3 || row.DetectMS != want {
			t.Errorf("trial %d: server %v leads after a timeout of %v ms, want 3 and %v", i, row.Leader, row.DetectMS, want)
		}
	}
	c := d.Manifest.Cells[0]
	wantTexts(t, strings.Join(strings.Fields(string(c.Settings)), "")+fmt.Sprint(c.Own.Changes), `{"wait":"400ms","servers":[3],"max_uses":2}`, "[TimeoutPolicy]")
	command(t, dir, 0, "verify --all results/s")
}

func TestScenarioErrorsNameTheSystem(t *testing.T) {
	dir := newFolder(t, "", failover)
	wantTexts(t, command(t, dir, 2, "check zab-phases --systems fixed"), "can only join runs of raft")
	for flags, want := range map[string]string{
		"fixed --set fixed.wiat=1s":                     "the closest match is fixed.wait",
		"fixed --set fixed.wait=3":                      "has no unit",
		"fixed --set fixed.max_uses=0":                  "use 1 or more",
		"buggy --set buggy.kind=none":                   `use "votes" or`,
		"hasty":                                         "its code changes MaxNotificationInterval",
		"backup --set cluster.observers=1":              "registered without Observers",
		"backup --set raft.prevote=true":                "its protocol is not Raft",
		"backup --set fault[0].kind=transfer":           "no fault of kind transfer",
		"backup --set cluster.behind=1":                 "not supported by backup",
		"same-zab --set network.channel=datagram":       "not supported by same-zab",
		"same-raft --set raft.heartbeat=1s --trials 50": "not less than the minimum election timeout",
	} {
		wantTexts(t, command(t, dir, 2, "check s.toml --systems "+flags), want)
	}
}

func TestOtherProtocolIsMeasuredFromItsStatus(t *testing.T) {
	dir := newFolder(t, "", failover)
	command(t, dir, 0, "run s.toml --systems raft,unnamed")
	_, trials := load(t, dir)
	if n, unnamed := len(trials["raft"]), len(trials["unnamed"]); n == 0 || unnamed != n {
		t.Fatalf("raft has %d trials and unnamed has %d, want some, and equally many", n, unnamed)
	}
	for i, want := range trials["raft"] {
		got := trials["unnamed"][i]
		if got.ElectMS != want.ElectMS || got.DetectMS != want.DetectMS || got.VoteMS != want.VoteMS || !math.IsNaN(float64(got.Rounds)) {
			t.Errorf("trial %d is\n%v\nwant no rounds, and the times of\n%v", i, got, want)
		}
	}
}

const writes = `
[[run]]
mode    = "sim"
systems = ["raft", "zab"]
trials  = 1
[[run]]
mode     = "live"
systems  = ["raft", "zab"]
trials   = 1
loopback = true
[cluster]
voters = 3
[workload]
clients = 2
rate    = 100.0
reads   = 0.5`

func TestOwnProtocolServesClientsAndLiveTrialsStayWithTheirBuild(t *testing.T) {
	need.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("on Linux only")
	}
	const run = "run s.toml --systems backup,same-zab"
	dir := newFolder(t, "warmup = \"600ms\"\nobserve = \"300ms\"", writes)
	wantTrials := func(n int) {
		t.Helper()
		d, _ := load(t, dir)
		if d.Trials.Len() != n {
			t.Errorf("there are %d trials, want %d", d.Trials.Len(), n)
		}
		for _, row := range d.Trials.List() {
			if row.Outcome != results.OK || !(row.Value("commit_p50_ms").(results.Number) > 0) {
				t.Errorf("no write has succeeded: %v", row)
			}
		}
	}
	command(t, dir, 0, run)
	wantTrials(4)
	command(t, dir, 0, run+" --mode sim --keep-live")
	wantTrials(4)

	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	otherBuild := filepath.Join(dir, "other")
	if err := os.WriteFile(otherBuild, append(self, 0), 0o777); err != nil {
		t.Fatal(err)
	}
	commandOf(t, otherBuild, dir, 0, run+" --mode sim --keep-live")
	wantTrials(2)
}

func TestSwarmPassesCorrectProtocols(t *testing.T) {
	wantTexts(t, command(t, t.TempDir(), 0, "swarm -n 25 --system backup,unnamed"), "backup, seeds 1 to 25", "unnamed, seeds 1 to 25")
}

func TestSwarmFindsAndReplaysBugs(t *testing.T) {
	for system, invariant := range map[string]string{"lossy": "StateMachineSafety violated", "buggy": "LeaderCompleteness violated"} {
		dir := t.TempDir()
		out := command(t, dir, 1, "swarm -n 100 --jobs 1 --system "+system)
		replays := regexp.MustCompile(`to replay .*: go run \. (.*)`).FindAllStringSubmatch(out, -1)
		if len(replays) != 2 {
			t.Fatalf("want commands for the seed and for the small run:\n%s", out)
		}
		for _, m := range replays {
			wantTexts(t, command(t, dir, 1, m[1]), invariant)
		}
	}
}

func TestBugsAreReportedAsThoseOfTheSystem(t *testing.T) {
	for kind, want := range map[string]string{
		"panic":   `panic: server \d of buggy: runtime error: index out of range.*\n  in .*buggy\)\.Receive, .*main_test.go:\d+\nto replay it: go run \. replay s.toml --system buggy`,
		"address": `panic: server \d of buggy: it sends .* to server 9, but the servers are 1 to 3\nto replay`,
		"spin":    `panic: server \d of buggy: time stands still`,
		"event":   `the replica of buggy has probably broken a rule`,
	} {
		out := command(t, newFolder(t, "", failover), 1, "run s.toml --systems buggy --trials 1 --set buggy.kind="+kind)
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s: no match for %s in\n%s", kind, want, out)
		}
	}
}

func TestBugIsReportedIfNoPointOfAFigureRemains(t *testing.T) {
	dir := newFolder(t, "", strings.Replace(failover, `"zab"`, `"fixed"`, 1)+`
[sweep]
"fixed.wait" = ["0s"]
[[figure]]
name  = "line"
title = "L"
mark  = "line"
x     = "fixed.wait"
y     = "median(elect_ms)"`)
	wantTexts(t, command(t, dir, 1, "run s.toml --trials 1"), "server 2 of fixed: raft: the TimeoutPolicy returned 0 ns")
}

func TestRegisterRejectsInvalidSystems(t *testing.T) {
	type unencoded struct{ protocols.Message }
	newRaft := func(systems.Server, any) protocols.Replica[raft.Message] { return nil }
	for want, s := range map[string]systems.System{
		"not a valid name":         systems.Raft[any]{Name: "My Raft"},
		"already exists":           systems.Zab[any]{Name: "etcd"},
		"name network for":         systems.Raft[any]{Name: "network"},
		"name rounds for":          systems.Raft[any]{Name: "rounds"},
		"not a colour":             systems.Raft[any]{Name: "x", Look: systems.Look{Color: "red"}},
		"name of a counter":        systems.Raft[any]{Name: "x", Counters: []string{"a-b"}},
		"listed twice":             systems.Zab[any]{Name: "x", Counters: []string{"a", "a"}},
		"not a marker":             systems.Raft[any]{Name: "x", Look: systems.Look{Marker: "dot"}},
		"use a struct type":        systems.Raft[int]{Name: "x"},
		"parameter F has the type": systems.Raft[struct{ F func() }]{Name: "x"},
		"is negative":              systems.Raft[struct{ D time.Duration }]{Name: "x", Params: struct{ D time.Duration }{-1}},
		"New is nil":               systems.Replica[update, any]{Name: "x"},
		`"paxos" is unknown`:       systems.Replica[raft.Message, any]{Name: "x", New: newRaft, Protocol: "paxos"},
		"no method AppendBinary": systems.Replica[unencoded, any]{Name: "x", Parse: func([]byte) (unencoded, error) { return unencoded{}, nil },
			New: func(systems.Server, any) protocols.Replica[unencoded] { return nil }},
	} {
		func() {
			defer func() { wantTexts(t, fmt.Sprint(recover()), want) }()
			systems.Register(s)
		}()
	}
}
