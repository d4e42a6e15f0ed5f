package warning

import (
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestMeterCorrectionsMarkOnlyRowsThatCanChange(t *testing.T) {
	for _, c := range []struct {
		rounds, failed, down results.Number
		secondCrash, want    string
	}{
		{2, 1, 990, "6.5s", ""},
		{2, 1, 1500, "3.5s", ""},
		{2, 1, 1500, "6.5s", "final-outage"},
		{14, 1, 990, "3.5s", "early-rounds"},
		{1, 1, 990, "3.5s", "decided-terms"},
	} {
		row := results.NewTrial()
		row.Mode, row.System, row.States, row.Settled, row.Probed = "sim", "raft", "complete", results.Stable, true
		row.Votes, row.LeaderChanges, row.LongestWait = 2, 1, 1000
		row.Rounds, row.SplitRounds, row.DownMS = c.rounds, c.failed, c.down
		d := &results.Data{Run: results.Run{Corrections: results.Format15}, Trials: []results.Trial{row}}
		d.Manifest.Cells = []results.Cell{{Mode: "sim", System: "raft", Settings: []byte(`{"Observe": "5s",
			"Probe": {"Interval": "10ms"},
			"Faults": [{"Kind": "crash", "At": "2s"}, {"Kind": "crash", "At": "` + c.secondCrash + `"}]}`)}}
		if got := strings.Join(In(d).Outdated(IDOf(&d.Manifest.Cells[0])), " "); got != c.want {
			t.Errorf("%+v has the corrections %q", c, got)
		}
	}
}

func TestCorrectionsOfOverlappingFaults(t *testing.T) {
	for _, c := range []struct{ system, first, want string }{
		{"raft", `"Kind": "pause", "For": "900ms"`, "survived-fault"},
		{"raft", `"Kind": "pause", "For": "1ms"`, ""},
		{"etcd", `"Kind": "stop"`, "handover-votes"},
		{"raft", `"Kind": "stop"`, ""},
	} {
		row := results.NewTrial()
		row.Mode = "sim"
		row.System = c.system
		row.ElectMS = 200
		row.Rounds = 1
		d := &results.Data{Run: results.Run{Corrections: results.Format15}, Trials: []results.Trial{row}}
		d.Manifest.Cells = []results.Cell{{Mode: "sim", System: c.system,
			Settings: []byte(`{"Raft": {"ElectionTimeout": "150ms-300ms"},
				"Faults": [{` + c.first + `, "At": "2s"}, {"Kind": "clock", "At": "3s"}, {"Kind": "crash", "At": "4s"}]}`)}}
		if got := strings.Join(In(d).Outdated(IDOf(&d.Manifest.Cells[0])), " "); got != c.want {
			t.Errorf("%+v has the corrections %q", c, got)
		}
	}
}

func TestVotesOfRealProductsAreCorrected(t *testing.T) {
	for _, c := range []struct {
		mode, system string
		rounds       results.Number
		want         string
	}{
		{"live", "etcd-server", 2, "split_votes refused_rounds votes best_leader"},
		{"live", "etcd-server", 1, "votes best_leader"},
		{"live", "consul-server", 1, "split_votes refused_rounds votes_refused winner_votes best_leader level"},
		{"live", "hashicorp", 2, ""},
		{"sim", "etcd-server", 2, ""},
	} {
		row := results.NewTrial()
		row.Mode, row.System, row.States, row.Rounds = c.mode, c.system, "complete", c.rounds
		d := &results.Data{Run: results.Run{Corrections: results.Format18}, Trials: []results.Trial{row}}
		d.Manifest.Cells = []results.Cell{{Mode: c.mode, System: c.system, Settings: []byte("{}")}}
		if got := strings.Join(In(d).WrongColumns(IDOf(&d.Manifest.Cells[0])), " "); got != c.want {
			t.Errorf("%+v has the wrong columns %q", c, got)
		}
	}
}

func TestOldResultsOfHostsAreDoubtedIfTheyLostPackets(t *testing.T) {
	for loss, want := range map[results.Number]string{0: "host-clocks", 0.007: "host-clocks host-outages"} {
		row := results.NewTrial()
		row.Mode, row.System, row.States, row.ClockError, row.RealLoss = "live", "raft", "complete", 0.1, loss
		d := &results.Data{Run: results.Run{Corrections: results.Format18}, Trials: []results.Trial{row}}
		d.Manifest.Cells = []results.Cell{{Mode: "live", System: "raft", Settings: []byte("{}")}}
		if got := strings.Join(In(d).Outdated(IDOf(&d.Manifest.Cells[0])), " "); got != want {
			t.Errorf("a loss of %v has the corrections %q", loss, got)
		}
	}
}
