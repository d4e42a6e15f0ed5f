package explain

import (
	"strings"
	"testing"

	"raftzab/analysis/narrative"
	"raftzab/internal/episode"
)

const (
	leaderCrash = "fault = [{at = '5s', kind = 'crash', target = 'leader'}]\n"
	reads       = "observe = '2s'\nworkload = {rate = 200, reads = 0.95, keys = 1}\nreaders.attach = 'followers'\n"
	probes      = "observe = '2s'\nprobe.interval = '20ms'\nraft.election_timeout = '3s-4s'\n"
)

// Each scenario has one planted cause, between « and ¦. The text between ¦ and » takes its place in the control.
func TestRemovingTheNamedCauseRemovesTheDelay(t *testing.T) {
	for _, c := range []struct {
		cause        narrative.Cause
		quantity     episode.Quantity
		system, text string
	}{
		{narrative.SplitVote, episode.Election, "raft", leaderCrash + "raft.election_timeout = «'300ms-304ms'¦'200ms-400ms'»"},
		{narrative.Detection, episode.Election, "zab", "fault = [{at = '5s', kind = «'power-off'¦'crash'», target = 'leader'}]\nzab.tick = '1s'"},
		{narrative.FinalWait, episode.Election, "zab", leaderCrash + "zab.finalize_wait = «'900ms'¦'50ms'»"},
		{narrative.Fsync, episode.Election, "zab", leaderCrash + "zab.tick = '1s'\n«disk.fsync = 'uniform(200ms, 300ms)'¦»"},
		{narrative.Delay, episode.Election, "zab", leaderCrash + "zab.tick = '1s'\nnetwork.delay = «'uniform(140ms, 160ms)'¦'5ms'»"},
		{narrative.NoMajority, episode.Election, "etcd", "raft.election_timeout = '150ms-300ms'\n" +
			"fault = [«{at = '4s', kind = 'crash', target = 'follower', for = '4s'}, ¦»{at = '5s', kind = 'crash', target = 'leader'}]"},
		{narrative.CatchUp, episode.Election, "raft", "observe = '10s'\nnetwork.bandwidth = 2e7\nworkload = {rate = 300, reads = 0, value_size = 4000}\n" +
			"raft.election_timeout = '300ms-600ms'\nraft.prevote = true\n" +
			"fault = [«{at = '2s', kind = 'crash', target = 'follower', for = '5s'}, ¦»{at = '7s', kind = 'crash', target = 'leader'}]"},
		{narrative.Loss, episode.Stall, "raft", probes + "fault = [{at = '8s', kind = 'crash', target = 'follower'}]\n«network.loss = 0.05¦»"},
		{narrative.Pause, episode.Stall, "raft", probes + "fault = [{at = '8s', kind = 'pause', target = «'leader'¦'follower'», for = '700ms'}]"},
		{narrative.Heartbeat, episode.StaleRead, "raft", strings.Replace(reads, "0.95", "0.995", 1) +
			"raft.election_timeout = '2s-4s'\nraft.heartbeat = '200ms'\nraft.commit_notice = «'heartbeat'¦'eager'»"},
		{narrative.Restart, episode.StaleRead, "raft", "observe = '2s'\nworkload = {rate = 1000, reads = 0.9, keys = 1, stay = true}\n" +
			"raft.election_timeout = '1s-2s'\n«fault = [{at = '5s', kind = 'crash', target = 'follower', for = '500ms'}]¦»"},
		{narrative.Cut, episode.StaleRead, "raft", reads + "«fault = [{at = '5s', kind = 'isolate', target = 'follower', for = '1s'}]¦»"},
	} {
		before, rest, _ := strings.Cut("run = [{mode = 'sim', systems = ['"+c.system+"'], trials = 8}]\n"+c.text, "«")
		planted, rest, _ := strings.Cut(rest, "¦")
		removed, after, _ := strings.Cut(rest, "»")
		with, err := Simulate(t.Context(), *cellOf(t, before+planted+after), c.quantity, 8)
		if err != nil {
			t.Fatalf("the scenario for %s: %v", c.cause, err)
		}
		control, err := measure(t.Context(), cellOf(t, before+removed+after))
		if err != nil {
			t.Fatalf("the scenario for %s: %v", c.cause, err)
		}
		without := slowestCell([]*Trial{control}, c.quantity).longest()
		t.Logf("%s: %.0f ms, without it %.0f ms", c.cause, with.MS, without)
		if with.Times[0].Cause != c.cause || without > with.MS-0.7*with.Times[0].MS {
			t.Errorf("want the cause %q, without which the worst trial takes %.0f ms:\n%s", c.cause, without, strings.Join(with.Lines(), "\n"))
		}
	}
}

// The followers notice the exit before any election timeout, as they would notice a handover.
func TestALeaderThatExitsAtOnceHandsNothingOver(t *testing.T) {
	cell := cellOf(t, "systems = ['raft']\nraft.disconnect_timeout = '50ms-150ms'\nfault = [{kind = 'stop', target = 'leader'}]")
	x, err := Simulate(t.Context(), *cell, episode.Election, 1)
	if err != nil {
		t.Fatal(err)
	}
	if story := strings.Join(x.Lines(), "\n"); !strings.Contains(story, "detection") || strings.Contains(story, "handover") {
		t.Errorf("want detection and no handover:\n%s", story)
	}
}

func TestAnEndlessElectionIsToldFromItsBeginningAndEnd(t *testing.T) {
	cell := cellOf(t, "run = [{mode = 'sim', systems = ['raft']}]\nlimit = '20s'\ncluster.voters = 7\nraft.election_timeout = '50ms-60ms'\n"+
		"fault = [{at = '2s', kind = 'disk', target = 'all', fsync = '200ms'}, {at = '2.1s', kind = 'crash', target = 'leader'}]")
	x, err := Simulate(t.Context(), *cell, episode.Election, 1)
	if err != nil {
		t.Fatal(err)
	}
	last := x.Times[len(x.Times)-1]
	if lines := x.Lines(); len(lines) > mostLines || last.Cause != narrative.Skipped || x.Times[0].Cause != narrative.Fsync {
		t.Errorf("want a short story that blames the disk, and admits what it has skipped:\n%s", strings.Join(lines, "\n"))
	}
}
