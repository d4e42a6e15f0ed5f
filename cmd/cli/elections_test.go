package cli

import (
	"strings"
	"testing"
)

func TestMisleadingElectionsHaveTheirWarningsAndNotes(t *testing.T) {
	const (
		slow     = "raft.election_timeout = '10s-20s'\n"
		fast     = "raft.election_timeout = '150ms-300ms'\n"
		leader   = "fault = [{at = '25s', kind = 'isolate', target = 'leader', for = '8s'}]\n"
		blink    = "fault = [{at = '25s', kind = 'isolate', target = 'leader', for = '10ms'}]\n"
		follower = "fault = [{at = '2s', kind = 'isolate', target = 'follower', for = '16s'}]\n"
		thirds   = "fault = [{at = '2s', kind = 'partition', groups = [[1], [2], [3]], for = '8s'}]\n"
		crash    = "fault = [{at = '2s', kind = 'crash', target = 'leader'}]\n"

		backoff = "TCP's next retransmission"
		served  = "the old leader served until"
	)
	for _, c := range []struct{ keys, want, unwanted string }{
		{slow + leader + "limit = '120s'\ncolumns = ['follow_ms']", backoff, "10 10"},
		{slow + leader + "limit = '34s'", "[short-trial]", "[no-leader]"},
		{slow + leader + "limit = '120s'", "leader change (%) 60", "[short-trial]"},
		{slow + blink + "limit = '28s'", "no election", "[short-trial]"},
		{follower + "limit = '19s'", "[short-trial]", backoff},
		{follower, backoff, "[short-trial]"},
		{follower + "network.rto_max = '1s'", served, backoff},
		{thirds, backoff, served},
		{leader, "election latency", backoff},
		{crash + fast + "disk.fsync = '900ms'", "Use a longer raft.election_timeout. [no-leader]", "[idle-fault]"},
		{crash + fast + "network.delay = '400ms'", "[no-leader]", "longer limit"},
		{crash + fast + "network.delay = '400ms'\nwarmup = '1s'", "[no-leader]", "longer warmup"},
		{crash + slow + "limit = '5s'", "Use a longer limit. [no-leader]", "[idle-fault]"},
		{crash + "raft.candidate_timeout = '2ms-4ms'\nlimit = '3s'", "longer raft.candidate_timeout", "longer limit"},
		{fast + "disk.fsync = '900ms'", "[no-leader]", "[idle-fault]"},
	} {
		if _, printed, _ := runKeys(t, "raft", "probe.interval = '0s'\n"+c.keys); !strings.Contains(printed, c.want) || strings.Contains(printed, c.unwanted) {
			t.Errorf("%s\nprints %s\nwant %q, and no %q", c.keys, printed, c.want, c.unwanted)
		}
	}
}

func TestThePausesOfASlowDiskNeverBecomeUsual(t *testing.T) {
	for fsync, want := range map[string]float64{"30ms": 0, "300ms": 4000, "800ms": 4000} {
		_, _, dir := runKeys(t, "zab", "observe = '6s'\nprobe.interval = '20ms'\n"+
			"fault = [{at = '2s', kind = 'disk', target = [1, 2, 3], for = '4s', fsync = '"+fsync+"'}]")
		if got := float64(load(t, dir).Trials[0].DownMS); !(got >= want-300 && got < want+900) {
			t.Errorf("down_ms with an fsync of %s = %v, want about %v", fsync, got, want)
		}
	}
}

func TestTheTerminalExplainsAnUnmeasuredElection(t *testing.T) {
	writeSmallFile(t, `run = [{mode = "sim", systems = ["raft"], trials = 2}]
cluster = {voters = 5, leader = "node:3"}
raft = {election_timeout = "150ms-300ms", prevote = true}
fault = [{at = "2s", kind = "isolate", target = [4, 5], for = "11s"}, {at = "3s", kind = "remove", target = "leader"}]
`)
	withoutLaTeX(t)
	_, out, errs := raftzab("run", "small.toml")
	wantText(t, "the terminal", out+errs, "note: .* so the election was not measured")
}
