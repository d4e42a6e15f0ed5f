package warning

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

func TestAnEarlierCutExplainsTheTimesOfALaterFault(t *testing.T) {
	const settings = `"Network": {"RTOMax": "120s"}, "Workload": {"Clients": 1, "Reads": 0.5}, "Cluster": {"Voters": %d}, "Faults": [
		{"Kind": "isolate", "Target": "follower", "At": "3s", "For": "15s"}, {"Kind": "crash", "Target": "leader", "At": %q}]`
	for _, x := range []struct {
		text, column string
		voters       int
		crashAt      string
		ms           results.Number
		want         bool
	}{
		{"retransmission", "elect_ms", 3, "18s", 12000, true},
		{"retransmission", "elect_ms", 3, "18s", 400, false},
		{"retransmission", "elect_ms", 5, "18s", 3000, false},
		{"retransmission", "elect_ms", 3, "4s", 17000, true},
		{"retransmission", "elect_ms", 3, "4s", 14200, false},
		{"retransmission", "elect_ms", 3, "40s", 12000, false},
		{"retransmission", "t_max_ms", 3, "40s", 25000, true},
		{"retransmission", "t_max_ms", 3, "40s", 15100, false},
		{"already a candidate", "vote_ms", 5, "8s", 0, true},
		{"already a candidate", "vote_ms", 5, "8s", 200, false},
		{"already a candidate", "vote_ms", 5, "2s", 0, false},
		{"already a candidate", "elect_ms", 5, "8s", 0, false},
	} {
		row := results.NewTrial()
		row.Cause, row.States = 1, "complete"
		row.DetectMS = x.ms
		row.VoteMS = x.ms
		row.ElectMS = x.ms
		row.TimeMost = x.ms
		got := printedFor(x.column, "", fmt.Sprintf(settings, x.voters, x.crashAt), row, "raft")
		if strings.Contains(got, x.text) != x.want {
			t.Errorf("%+v has the warnings %q", x, got)
		}
	}
}

func TestAnElectionWithoutAMeasurementHasANote(t *testing.T) {
	for states, want := range map[string]string{"election:not_begun": "election was not measured", "complete": ""} {
		row := results.NewTrial()
		row.LeaderStayed, row.States = 0, states
		wantOnly(t, states, printedFor("elect_ms", "", `"Faults": [{"Kind": "remove", "Target": "leader", "At": "3s"}]`, row, "raft"), want)
	}
}

func TestATimeoutGetsTheSameDiagnosisInRaftAndInNodes(t *testing.T) {
	row := results.NewTrial()
	row.Outcome, row.States = results.Censored, "trial:no_leader"
	const slow = `"Limit": "5s", "Network": {"Delay": "60ms"}, `
	for timeout, key := range map[string]string{
		`"Raft": {"ElectionTimeout": "80ms-85ms"}`:                                                         "raft",
		`"Raft": {"ElectionTimeout": "150ms-300ms"}, "Nodes": [{"ID": [1, 2, 3], "Timeout": "80ms-85ms"}]`: "node[0]",
	} {
		ofSettings, ofTrials, _ := strings.Cut(printedFor("elect_ms", "", slow+timeout, row, "raft"), "\n")
		wantOnly(t, timeout, ofSettings, "Raise "+key+".election_timeout")
		wantOnly(t, timeout, ofTrials, slowVotes+". Use a longer "+key+".election_timeout")
	}
}

func TestOnlyTrialsThatCanHaveCountedLoneTermsAreOutdated(t *testing.T) {
	const isolation = `{"Kind": "isolate", "Target": "leader", "For": "2s"}`
	for _, x := range []struct {
		raft, faults           string
		rounds, splits, detect results.Number
		want                   bool
	}{
		{``, `{"Kind": "crash", "Target": "leader"}`, 2, 1, 200, false},
		{``, `{"Kind": "crash", "Target": "leader"}, {"Kind": "crash", "Target": "follower", "For": "9s"}`, 40, 0, 200, true},
		{``, `{"Kind": "isolate", "Target": "follower", "For": "5s"}`, 30, 0, 0, true},
		{``, `{"Kind": "isolate", "Target": "follower", "For": "5s"}`, 1, 0, 0, false},
		{`"PreVote": true`, `{"Kind": "isolate", "Target": "follower", "For": "5s"}`, 2, 1, 0, false},
		{``, isolation, 2, 1, 200, false},
		{`"CheckQuorum": true`, isolation, 2, 0, 200, false},
		{`"CheckQuorum": true`, isolation, 2, 1, 200, true},
	} {
		row := results.NewTrial()
		row.Cause, row.ElectMS, row.States = 0, 400, "complete"
		row.Rounds, row.SplitVotes, row.DetectMS = x.rounds, x.splits, x.detect
		text := fmt.Sprintf(`{"Cluster": {"Voters": 3}, "Raft": {%s}, "Faults": [%s]}`, x.raft, x.faults)
		d := &results.Data{Manifest: results.Manifest{Cells: []results.Cell{{Settings: []byte(text)}}}, Trials: results.RowsOf(row)}
		d.Manifest.Cells[0].System = "raft"
		rowtest.Change(&d.Trials, 0, func(row *results.Trial) { row.System = "raft" })
		if got := subtractedTerms(In(d).cells[0]); got != x.want {
			t.Errorf("%+v: got %t", x, got)
		}
	}
}
