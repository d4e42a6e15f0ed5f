package warning

import (
	"slices"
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
		d := &results.Data{Run: results.Run{Corrections: results.Format15}, Trials: results.RowsOf(row)}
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
		d := &results.Data{Run: results.Run{Corrections: results.Format15}, Trials: results.RowsOf(row)}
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
		d := &results.Data{Run: results.Run{Corrections: results.Format18}, Trials: results.RowsOf(row)}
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
		d := &results.Data{Run: results.Run{Corrections: results.Format18}, Trials: results.RowsOf(row)}
		d.Manifest.Cells = []results.Cell{{Mode: "live", System: "raft", Settings: []byte("{}")}}
		if got := strings.Join(In(d).Outdated(IDOf(&d.Manifest.Cells[0])), " "); got != want {
			t.Errorf("a loss of %v has the corrections %q", loss, got)
		}
	}
}

func TestCorrectionsOfFailoversAndClients(t *testing.T) {
	const (
		probes  = `"Probe": {"Interval": "10ms"}, `
		writes  = `"Workload": {"Clients": 1, "Rate": 100, "ValueSize": 1000}, `
		syncs   = `"Workload": {"Clients": 1, "Rate": 100, "Reads": 1, "ReadMode": "sync"}`
		crash   = `"Faults": [{"Kind": "crash", "Target": "leader"}]`
		rejoin  = `"Faults": [{"Kind": "isolate", "Target": "follower", "For": "1s"}]`
		follows = `"Columns": ["follow_ms"], ` + rejoin
	)
	for _, c := range []struct {
		name, mode, system, settings string
		ms                           results.Number // of outage_ms and follow_ms; the election takes 200
		want                         bool
	}{
		{"served-election", "sim", "raft", probes + rejoin, 10, true},
		{"served-election", "sim", "raft", probes + rejoin, 210, false},
		{"served-election", "sim", "raft", writes + rejoin, results.None, true},
		{"served-election", "sim", "raft", writes + crash, results.None, false},
		{"served-election", "sim", "raft", rejoin, results.None, false},
		{"early-follow", "sim", "raft", probes + follows, 300, true},
		{"early-follow", "sim", "raft", follows, 300, false},
		{"early-follow", "sim", "zab", probes + follows, 0, true},
		{"early-follow", "sim", "zab", probes + follows, 300, false},
		{"early-follow", "live", "zookeeper", probes + follows, 0, false},
		{"client-start", "sim", "raft", writes + `"Network": {"Delay": "50ms"}`, results.None, true},
		{"client-start", "sim", "raft", writes + `"Network": {"Delay": "5ms"}`, results.None, false},
		{"client-start", "sim", "raft", `"Workload": {"Clients": 1, "Rate": 100}, "Network": {"Delay": "50ms"}`, results.None, false},
		{"sync-queue", "live", "zookeeper", syncs, results.None, true},
		{"sync-queue", "live", "zookeeper", syncs + `, "Clients": {"Library": "stock"}`, results.None, false},
		{"sync-queue", "live", "zookeeper", strings.Replace(syncs, "sync", "local", 1), results.None, false},
		{"sync-queue", "live", "zab", syncs, results.None, false},
	} {
		row := results.NewTrial()
		row.Mode, row.System, row.States, row.Cause, row.Throughput = c.mode, c.system, "complete", 0, 100
		row.ElectMS, row.DetectMS, row.VoteMS, row.OutageMS, row.FollowMS = 200, 150, 40, c.ms, c.ms
		for number, want := range map[int]bool{results.Format30 - 1: c.want, results.Format30: false} {
			d := &results.Data{Run: results.Run{Corrections: number}, Trials: results.RowsOf(row)}
			d.Manifest.Cells = []results.Cell{{Mode: c.mode, System: c.system, Settings: []byte("{" + c.settings + "}")}}
			if got := In(d).Outdated(IDOf(&d.Manifest.Cells[0])); slices.Contains(got, c.name) != want {
				t.Errorf("%+v of format %d has the corrections %q", c, number, got)
			}
		}
	}
}
