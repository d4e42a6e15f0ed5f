package warning

import (
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/internal/results"
)

// printedFor returns the warnings and notes of a column, without corrections. Each system has a cell with the same settings and the same row.
func printedFor(column, statistic, settings string, row results.Trial, systems ...string) string {
	d := &results.Data{}
	var trials []*analysis.Cell
	for _, system := range systems {
		c := results.Cell{Mode: "sim", System: system,
			Settings: []byte(`{"Warmup": "1s", "Observe": "2s", "Cluster": {"Voters": 3}, "Network": {"Delay": "5ms"}, ` + settings + `}`)}
		d.Manifest.Cells = append(d.Manifest.Cells, c)
		trials = append(trials, &analysis.Cell{ID: IDOf(&c), Rows: results.RowsOf(row)})
	}
	sheet := WithTrials(d, trials).Sheet()
	for _, c := range trials {
		sheet.Add(sheet.Finder().Of(c.ID, statistic, column))
	}
	var lines []string
	for _, w := range slices.DeleteFunc(sheet.Warnings(), func(w Warning) bool { return strings.HasPrefix(w.Name, "corrected-") }) {
		lines = append(lines, w.String())
	}
	for _, note := range sheet.Notes() {
		lines = append(lines, note.Sentence())
	}
	return strings.Join(lines, "\n")
}

// wantOnly expects one warning with a text, or no warning if the text is empty.
func wantOnly(t *testing.T, input any, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) || strings.Contains(got, "\n") || want == "" && got != "" {
		t.Errorf("%+v has the warnings %q, want %q", input, got, want)
	}
}

func TestTheRowsShowAMisleadingThroughput(t *testing.T) {
	const (
		open   = `"Workload": {"Clients": 10, "Rate": 1000, "Timeout": "1s"}`
		closed = `"Workload": {"Clients": 10}`
		far    = `, "Clients": {"Delay": "400ms"}`
		crash  = `, "Faults": [{"Kind": "crash", "Target": "follower", "At": "2s"}]`
	)
	for _, x := range []struct {
		settings                              string
		writes, failed, throughput, latencyMS results.Number
		want                                  string
	}{
		{open, 2000, 5, 990, 20, ""},
		{open, 1400, 600, 700, 20, "30% of the writes failed"},
		{open + crash, 2400, 600, 800, 20, ""},
		{open + crash, 5000, 0, 1000, 20, ""}, // the fault came late
		{open + crash, 3000, 0, 800, 20, "grew by up to 20%"},
		{open, 2000, 0, 600, 810, "grew by up to 40%"},
		{open + far, 2000, 0, 600, 810, "[short-trial]"},
		{closed + far, 20, 0, 10, 810, "[short-trial]"},
		{closed + far, 20, 0, 10, 990, ""},
		{closed, 130, 0, 65, 140, ""},
		{open + far, 0, 0, results.None, 0, ""},
		{open + `, "Writers": {"Delay": "600ms"}`, 0, 0, results.None, 0, "[short-request-timeout]"},
	} {
		row := results.NewTrial()
		row.Writes, row.WritesFailed, row.Throughput, row.CommitP50 = x.writes, x.failed, x.throughput, x.latencyMS
		wantOnly(t, x, printedFor("throughput_ops_s", "", x.settings, row, "raft"), x.want)
	}
}

func TestWritersThatAskForTheLeaderStayAtAForwardingFollower(t *testing.T) {
	for _, x := range []struct{ finding, systems, want string }{
		{"asked", "raft zab", "where clients write (the leader in Raft, but all servers in Zab)"},
		{"asked", "zab", ""},
		{"asked", "raft", ""},
		{"known", "raft zab", ""},
	} {
		settings := `"Writers": {"Attach": "leader"}, "Workload": {"Clients": 9, "FindLeader": "` + x.finding + `"}`
		wantOnly(t, x, printedFor("commit_p50_ms", "", settings, results.NewTrial(), strings.Fields(x.systems)...), x.want)
	}
}

func TestAMissedWriteWarnsOnlyWhereSessionsHaveAGuarantee(t *testing.T) {
	const settings = `"Columns": ["own_write_missed"], "Workload": {"Clients": 9, "Reads": 0.5, "ReadMode": "local"}`
	for _, x := range []struct {
		system string
		missed results.Number
		want   string
	}{{"zab", 0.1, "separate sessions"}, {"zab", 0, ""}, {"raft", 0.1, ""}} {
		row := results.NewTrial()
		row.OwnWriteMissed = x.missed
		wantOnly(t, x, printedFor("own_write_missed", "", settings, row, x.system), x.want)
	}
}

func TestAPercentileOfFewRequestsWarns(t *testing.T) {
	for statistic, want := range map[string]string{analysis.SparseWindow: "[sparse-windows]", "": ""} {
		wantOnly(t, statistic, printedFor("write_latency_ms", statistic, `"Workload": {"Clients": 9}`, results.NewTrial(), "raft"), want)
	}
}

func TestFailuresAfterAChangeOfLeaderAdviseTheElectionTimeout(t *testing.T) {
	for _, x := range []struct {
		system  string
		changes results.Number
		want    string
	}{{"raft", 0, "Set workload.timeout"}, {"raft", 1, "raise raft.election_timeout"}, {"zab", 1, "raise zab.sync_limit"}} {
		row := results.NewTrial()
		row.Writes = 1400
		row.WritesFailed = 600
		row.Throughput = 700
		row.LeaderChanges = x.changes
		wantOnly(t, x, printedFor("throughput_ops_s", "", `"Workload": {"Clients": 10, "Rate": 1000}`, row, x.system), x.want)
	}
}

func TestFailuresOfAVariantAdviseTheParameterThatVaries(t *testing.T) {
	d := &results.Data{}
	for _, k := range []string{"1", "2"} {
		d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: "sim", System: "mine",
			Swept: []results.Setting{{Key: "mine.k", Value: k}}, Settings: []byte(`{"Params": {"K": ` + k + `}}`)})
	}
	if got, want := In(d).cells[0].howToKeepLeader(), "try other values for mine.k"; got != want {
		t.Errorf("the advice is %q, want %q", got, want)
	}
}

func TestRareStallsOfAClosedLoopWarn(t *testing.T) {
	for _, x := range []struct {
		histogram, column string
		want              bool
	}{
		{"2:999 200:1", "commit_p99_ms", true},
		{"2:999 200:1", "commit_p50_ms", false},
		{"2:999 200:1", "read_p99_ms", false},
		{"2:999 10:1", "commit_p99_ms", false},
		{"2:900 200:100", "commit_p99_ms", false},
	} {
		c := results.Cell{Mode: "sim", System: "raft", Settings: []byte(`{"Workload": {"Clients": 1, "Reads": 0.5}}`)}
		d := &results.Data{Latencies: []results.Latencies{{Mode: "sim", System: "raft", Operation: "write", Histogram: x.histogram}}}
		d.Manifest.Cells = []results.Cell{c}
		if got := In(d).Of(IDOf(&c), "", x.column).Names(); slices.Contains(got, closedLoop.name) != x.want {
			t.Errorf("%+v has the warnings %q", x, got)
		}
	}
}

func TestHiddenLimitsOfTheSpeedGetAWarning(t *testing.T) {
	const (
		load      = `"Workload": {"Clients": 8, "Rate": 2000, "Timeout": "1s", "Attach": "leader"}, `
		snapshots = `"Cluster": {"SnapshotEntries": 10}`
	)
	row := results.NewTrial()
	row.Writes = 3000
	row.WritesFailed = 1000
	row.Throughput = 1500
	row.LeaderChanges = 0
	for _, x := range []struct{ text, column, with, without string }{
		{"cost of snapshots", "commit_p50_ms", snapshots + `, "CPU": {"IO": "45us"}`, snapshots},
	} {
		for settings, want := range map[string]bool{x.with: true, x.without: false} {
			if got := printedFor(x.column, "", load+settings, row, "raft", "zab"); strings.Contains(got, x.text) != want {
				t.Errorf("%s has the warnings %q; want %s: %v", settings, got, x.text, want)
			}
		}
	}
}
