package caption

import (
	"testing"

	"raftzab/internal/results"
)

func TestCaptionsNameTheTimeoutsAndDelaysThatTheServersHave(t *testing.T) {
	const settings = `{"Cluster": {"Voters": 2}, "Network": {"Delay": "5ms"}, "Raft": {"ElectionTimeout": "150ms-300ms"},
		"Nodes": [{"ID": [1, 2], "Timeout": "80ms-85ms"}], "Links": [{"From": [1], "To": [2], "Both": true, "Delay": "9ms"}]}`
	cell := results.Cell{Mode: "sim", System: "raft", Settings: []byte(settings)}
	got := draftOf("", cell)
	got.addCluster()
	if want := "Setup: 2 Raft servers, one-way delay 9 ms, timeout 80-85 ms.\n"; got.String() != want {
		t.Errorf("the caption is %q, want %q", got.String(), want)
	}
}

func TestCaptionsNameEqualConditionsWhereTheyMatter(t *testing.T) {
	const settings = `{"Cluster": {"Voters": 3}, "Network": {"RTOMax": "1s"}, "Workload": {"Clients": 1},
		"Writers": {"Attach": "leader"}, "Faults": [{"Kind": "isolate", "For": "5s"}]}`
	for _, c := range []struct{ system, y, want string }{
		{"zab", "mean(commit_p50_ms)", "Writes go to the leader.\n"},
		{"raft", "mean(commit_p50_ms)", "\n"},
		{"zab", "mean(down_ms)", "The maximum TCP RTO is 1 s.\n"},
		{"zab", "mean(rounds)", "\n"},
	} {
		cell := results.Cell{Mode: "sim", System: c.system, Settings: []byte(settings)}
		got := draftOf(c.y, cell)
		got.addRouting()
		got.addBackoff()
		if got.String() != c.want {
			t.Errorf("the caption of %s in %s is %q, want %q", c.y, c.system, got.String(), c.want)
		}
	}
}

func TestACaptionNamesNoCapThatOnlySomeSweptValuesHave(t *testing.T) {
	cell := func(limit string) results.Cell {
		return results.Cell{Mode: "sim", System: "zab", Swept: []results.Setting{{Key: "network.rto_max", Value: limit}},
			Settings: []byte(`{"Cluster": {"Voters": 3}, "Network": {"RTOMax": "` + limit + `"}, "Workload": {"Clients": 1},
				"Faults": [{"Kind": "isolate", "For": "5s"}]}`)}
	}
	got := draftOf("mean(down_ms)", cell("1s"))
	got.addBackoff()
	got.cells = append(got.cells, cell("120s"))
	got.addBackoff()
	if len(got.sentences) != 1 {
		t.Errorf("got %q, want the cap only for the figure with one cell", got.sentences)
	}
}

func TestCaptionsNameTheTimeoutOfEachSystem(t *testing.T) {
	cell := func(system, timeout string) results.Cell {
		return results.Cell{Mode: "sim", System: system, Settings: []byte(`{"Raft": {"ElectionTimeout": "` + timeout + `"}}`)}
	}
	cells := []results.Cell{cell("raft", "150ms-300ms"), cell("etcd", "1s-2s")}
	if got, want := draftOf("", cells...).timeouts(), "timeout 150-300 ms (Raft) and 1-2 s (etcd/raft)"; got != want {
		t.Errorf("the timeouts are %q, want %q", got, want)
	}
	if got := draftOf("", cells[0], cell("raft", "1s-2s")).timeouts(); got != "" {
		t.Errorf("a sweep has the timeouts %q", got)
	}
}

func TestCaptionsNameTheTransportWhereItMatters(t *testing.T) {
	for network, want := range map[string]string{
		`"Channel": "stream"`: "", `"Channel": "stream", "Loss": 0.1`: "TCP transport", `"Channel": "datagram"`: "UDP transport",
	} {
		cell := results.Cell{Mode: "sim", System: "raft", Settings: []byte(`{"Network": {` + network + `}}`)}
		if got := draftOf("", cell).transport(); got != want {
			t.Errorf("the transport of %s is %q, want %q", network, got, want)
		}
	}
}

func TestRangesOfDelaysNameTheirStatistic(t *testing.T) {
	for delay, want := range map[string]string{
		"5ms":               "one-way delay",
		"exponential(5ms)":  "exponential one-way delay with mean",
		"lognormal(5ms, 1)": "log-normal one-way delay with median",
	} {
		if got := nameOfDelays([]string{delay}); got != want {
			t.Errorf("the delay %s is called %q, want %q", delay, got, want)
		}
	}
}

func TestATitleThatNamesTheQuantityNeedsNoCompletion(t *testing.T) {
	for title, want := range map[string]bool{"Time without a leader by timeout": true, "A study of PreVote": false} {
		if got := sharesWord("time to a new leader", title); got != want {
			t.Errorf("the title %q names the quantity: %v, want %v", title, got, want)
		}
	}
}
