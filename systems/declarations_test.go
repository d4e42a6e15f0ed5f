package systems_test

import (
	"fmt"
	"math"
	"testing"

	"raftzab/internal/results"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

type declarations struct {
	Election, Commit int
	Counter          string
}

// declaring is our Raft, with majorities, whatever it declares. It counts the starts of its servers.
var declaring = systems.Replica[raft.Message, declarations]{
	Name: "declaring", Protocol: "raft", IsElection: raft.ElectionKind, Params: declarations{2, 2, "starts"},
	Counters: []string{"starts", "unused"},
	Quorums:  func(_ int, p declarations) (int, int) { return p.Election, p.Commit },
	New: func(s systems.Server, p declarations) protocols.Replica[raft.Message] {
		s.Count(p.Counter, 1)
		return raft.New(s.Raft, s.Disk, s.Rand)
	},
}

func TestCounterSumsOverServersAndRestartsOfOneTrial(t *testing.T) {
	dir := newFolder(t, "", failover+`for = "10ms"`)
	command(t, dir, 0, "run s.toml --systems raft,declaring --jobs 1")
	_, trials := load(t, dir)
	for i := range 8 {
		own, ours := trials["declaring"][i], trials["raft"][i]
		if got := fmt.Sprint(own.Counters, ours.Counters); got != "[{count_starts 4} {count_unused 0}] []" {
			t.Errorf("trial %d has the counters %s", i, got)
		}
	}
}

func TestCounterOfUnfinishedTrialIsALowerBound(t *testing.T) {
	dir := newFolder(t, `limit = "2110ms"`, failover)
	command(t, dir, 0, "run s.toml --systems declaring --set fault[0].at=2.1s")
	d, _ := load(t, dir)
	row := d.Trials.At(0)
	if s := row.State("count_starts"); row.Outcome != results.Censored || s.Low != 3 || !math.IsInf(s.High, 1) {
		t.Errorf("the outcome is %s, and the counter %v", row.Outcome, s)
	}
}

func TestWrongDeclarationsAreReported(t *testing.T) {
	for _, c := range []struct {
		flags, want string
		code        int
	}{
		{"election=3", "VoteDurable violated", 1},
		{"commit=3", "CommitDurable violated", 1},
		{"counter=stops", "\"stops\" is not declared; add it to the field Counters\n  in raftzab/systems_test", 1},
		{"commit=4", "a quorum has 1 to 3 voters", 2},
		{"election=0", "a quorum has 1 to 3 voters", 2},
		{"commit=3 --set cluster.behind=1", "it commits with 3 voters", 2},
		{"election=3 --set cluster.absent=[3] --set cluster.leader=node:1", "needs 3 voters", 2},
	} {
		wantTexts(t, command(t, newFolder(t, "", failover), c.code, "run s.toml --trials 1 --systems declaring --set declaring."+c.flags), c.want)
	}
}

func TestConvertLosesNoSetting(t *testing.T) {
	type timeout raft.Timeout
	type config struct{ ElectionTimeout timeout }
	if got := systems.Convert[config](raft.Config{ElectionTimeout: raft.Timeout{Min: 1, Max: 2}}); got != (config{timeout{1, 2}}) {
		t.Errorf("the result is %v", got)
	}
	defer func() { wantTexts(t, fmt.Sprint(recover()), "cannot hold the setting PreVote") }()
	systems.Convert[config](raft.Config{PreVote: true})
}
