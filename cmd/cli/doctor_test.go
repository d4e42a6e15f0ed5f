package cli

import (
	"bytes"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/bench/run"
)

func TestDoctorExplainsEachCheck(t *testing.T) {
	facts := checkMachine(t.TempDir()).facts()
	names := map[string]bool{}
	for _, f := range facts {
		names[f.Name] = true
		if f.Name == "" || f.State == "" || f.Meaning == "" || strings.Contains(f.State+f.Meaning, "\n") {
			t.Errorf("check = %+v, want a name, a state and a meaning, and no line break in the last two", f)
		}
	}
	for _, want := range []string{"Java", "ZooKeeper", "cores", "CPU pressure", "loopback"} {
		if !names[want] {
			t.Errorf("nothing is said of %s", want)
		}
	}
	for _, f := range lan.Facts() {
		if !names[f.Name] {
			t.Errorf("nothing is said of %s", f.Name)
		}
	}
	if len(names) != len(facts) {
		t.Errorf("%d facts have %d names", len(facts), len(names))
	}
}

func TestTheDoctorAlignsStatesAndPutsRemediesBelow(t *testing.T) {
	c := checkup{noNetwork: errors.New("closed; open it"), hasLoopback: true, program: lan.Fact{Name: "program", State: "linux"},
		systems: []systemCheck{
			{lan.Fact{Name: "raft", State: "runs live on loopback, cannot run live", Remedy: "closed; open it"}, "runs live on loopback"},
			{lan.Fact{Name: "etcd-server", State: "cannot run live", Remedy: "raftzab-etcd-server is not here"}, "cannot run live"}},
		software: []lan.Fact{{Name: "ZooKeeper", State: "3.8.0", Meaning: "the real one"}},
		machine: []lan.Fact{{Name: "fsync", State: "slow", Remedy: "buy a disk\nor wait"}, {Name: "cores", State: "2"},
			{Name: "space", State: "none", Remedy: "buy a disk\nor wait"}},
		network: []lan.Fact{{Name: "kernel"}, {Name: "faulty network", State: "closed", Remedy: "open it"}, {Name: "SCHED_FIFO", Remedy: "run as root"}},
	}
	var out bytes.Buffer
	if err := c.print(&out, false); err != nil {
		t.Fatal(err)
	}
	const want = `Simulations work. Real servers, including ZooKeeper, run only on loopback (loopback = true),
without delays or network faults.

faulty network: closed
  to fix it: open it

fsync: slow
space: none
  to fix it: buy a disk
             or wait

etcd-server: not built (optional)
  to fix it: run make servers in a clone (and make install again); for an installed server, see raftzab init --help

program      linux
raft         runs live on loopback
etcd-server  cannot run live
ZooKeeper    3.8.0; the real one
cores        2

--verbose shows all checks and what they affect.
`
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}

func TestTheDoctorAdvisesOnlyWhatHelps(t *testing.T) {
	java := []lan.Fact{{Name: "Java", Remedy: "install it"}}
	for _, c := range []struct {
		checkup
		verdict, problem string
	}{
		{checkup{software: java, network: []lan.Fact{{Name: "user namespaces", Remedy: "allow them"}}}, "except ZooKeeper, run with delays", "Java"},
		{checkup{software: java, network: []lan.Fact{{Name: "live runs", Remedy: "use Linux"}}, noNetwork: errors.ErrUnsupported}, "do not run", "live runs"},
	} {
		verdict, problems := c.checkup.verdict(), c.problems()
		if !strings.Contains(verdict, c.verdict) || len(problems) != 1 || problems[0].Name != c.problem {
			t.Errorf("got %q and %v, want %q and only the problem %q", verdict, problems, c.verdict, c.problem)
		}
	}
}

func TestOnlyFailedChecksHaveARemedy(t *testing.T) {
	worlds := []run.World{{Mode: run.Sim}, {Mode: run.Live}}
	missing := func(bad ...run.World) lan.Fact {
		return checkSystem("raft", worlds, func(w run.World) string {
			if slices.Contains(bad, w) {
				return "no network"
			}
			return ""
		}).Fact
	}
	if got := missing(worlds[1]).Remedy; got != "no network" {
		t.Errorf("the remedy %q does not say what is missing", got)
	}
	for _, c := range []struct {
		fact  lan.Fact
		state string
		wrong bool
	}{
		{missing(), "runs simulated, live", false},
		{missing(worlds[1]), "runs simulated, cannot run live", true},
		{missing(worlds...), "cannot run simulated, live", true},
		{coresFact(1, 1), "1", true},
		{coresFact(1.5, 64), "1.5", true},
		{coresFact(2, 2), "2", false},
		{pressureFact(0.1, true, 2), "processes waited for a core during 10% of 500ms", false},
		{pressureFact(0.9, true, 2), "processes waited for a core during 90% of 500ms", true},
		{pressureFact(0.9, true, 0.1), "processes waited", false},
		{stolenFact(0.01), "1%", false},
		{stolenFact(0.2), "20% of the CPU time was stolen", true},
		{stolenFact(math.NaN()), "not available", false},
		{pressureFact(0, false, 0), "not available", true},
		{fsyncFact("nowhere"), "cannot be measured: ", true},
		{spaceFact("nowhere"), "unknown: ", true},
	} {
		if !strings.HasPrefix(c.fact.State, c.state) || (c.fact.Remedy != "") != c.wrong {
			t.Errorf("%+v, want the state %q and a remedy: %t", c.fact, c.state, c.wrong)
		}
	}
	for median, wrong := range map[time.Duration]bool{time.Microsecond: true, 200 * time.Microsecond: false, 30 * time.Millisecond: true} {
		if got := fsyncRemedy(median); (got != "") != wrong {
			t.Errorf("an fsync of %v: %q", median, got)
		}
	}
}

func TestDoctorMeasuresTheDiskOfANewDirectoryWithoutCreatingIt(t *testing.T) {
	parent := t.TempDir()
	_, out, _ := raftzab("doctor", "--verbose", "--out", filepath.Join(parent, "new", "results"))
	if left, _ := os.ReadDir(parent); len(left) > 0 || !strings.Contains(out, "fsync in "+parent+" ") || strings.Contains(out, "cannot be measured") {
		t.Errorf("doctor must measure %s and leave it empty, but left %v and printed:\n%s", parent, left, out)
	}
}
