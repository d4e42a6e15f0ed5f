package results

import (
	"math"
	"strings"

	"raftzab/internal/column/states"
)

// A Reads is one row of a reads file. It describes the reads of one trial, for one server role.
type Reads struct {
	Scenario     string    `csv:"scenario" doc:"as in the trials file, like the columns up to seed"`
	Case         string    `csv:"case"`
	Mode         string    `csv:"mode"`
	System       string    `csv:"system"`
	Swept        []Setting `csv:"*" doc:"one column per swept key"`
	Trial        int       `csv:"trial"`
	Seed         uint64    `csv:"seed"`
	Role         string    `csv:"role" doc:"role of the server that answered, or of the last server that a failed read tried: follower, candidate (in an election), leader or observer"`
	ReadMode     string    `csv:"read_mode" doc:"workload.read_mode"`
	Reads        int       `csv:"reads" doc:"answered reads; the columns below are about these, except refused and unanswered"`
	Refused      int       `csv:"refused" doc:"reads that every server rejected. Rejecting many reads can make a system look fresher"`
	Unanswered   int       `csv:"unanswered" doc:"reads that timed out"`
	P50          Number    `csv:"read_p50_ms" unit:"ms" doc:"median latency, as in the trials file"`
	P99          Number    `csv:"read_p99_ms" unit:"ms" doc:"99th percentile; empty below 1000 reads"`
	Stale        int       `csv:"stale" doc:"number of stale reads: a newer version had been acknowledged before the read began"`
	VersionsP99  Number    `csv:"k_p99" family:"staleness" doc:"99th percentile of the number of versions behind, to 1%; empty below 1000 reads"`
	VersionsMost Number    `csv:"k_max" doc:"maximum number of versions behind"`
	TimeP99      Number    `csv:"t_p99_ms" unit:"ms" doc:"99th percentile of staleness, as in the trials file, with 1% precision"`
	TimeMost     Number    `csv:"t_max_ms" unit:"ms" doc:"maximum staleness"`
	Backwards    int       `csv:"monotonic_violations" doc:"monotonic-read violations: reads that returned an older version than the same client's earlier read of that key; may undercount if a client sees over 8 new versions during one read"`
	OwnMissed    int       `csv:"own_write_violations" doc:"read-your-writes violations: reads that missed the same client's earlier acknowledged write to that key; may undercount in the same way"`
	Clipped      int       `csv:"clipped" doc:"stale reads whose staleness is understated because older versions are no longer tracked"`
	Visible      Number    `csv:"visible" doc:"simulated: acknowledged writes that a server in this role applied by the end of the trial, counted once per server; the role at the acknowledgement counts"`
	Invisible    Number    `csv:"invisible" doc:"the same, not applied by the end"`
	VisibleP50   Number    `csv:"visible_p50_ms" unit:"ms" family:"visibility" doc:"median time from the acknowledgement of a write until such a server applies it, 0 if the server was first (Kaplan-Meier: writes that were not applied count for as long as they were observed); empty if it was not reached"`
	VisibleP99   Number    `csv:"visible_p99_ms" unit:"ms" family:"visibility" doc:"99th percentile of the same"`
}

// A Region is one row of a regions file. It describes the reads of one trial at the servers of one region.
type Region struct {
	Scenario     string    `csv:"scenario" doc:"as in the trials file, like the columns up to seed"`
	Case         string    `csv:"case"`
	Mode         string    `csv:"mode"`
	System       string    `csv:"system"`
	Swept        []Setting `csv:"*" doc:"one column per swept key"`
	Trial        int       `csv:"trial"`
	Seed         uint64    `csv:"seed"`
	Region       string    `csv:"region" doc:"region of the server that answered, or that a failed read asked last. The next columns are as in the trials file."`
	Reads        Number    `csv:"reads"`
	Failed       Number    `csv:"reads_failed"`
	P50          Number    `csv:"read_p50_ms" unit:"ms"`
	P99          Number    `csv:"read_p99_ms" unit:"ms"`
	Stale        Number    `csv:"stale" doc:"fraction of stale reads"`
	VersionsMost Number    `csv:"k_max"`
	TimeP99      Number    `csv:"t_p99_ms" unit:"ms"`
	TimeMost     Number    `csv:"t_max_ms" unit:"ms"`
}

// NewRegion returns a row that has the values of t.
func NewRegion(t *Trial, name string) Region {
	return Region{t.Scenario, t.Case, t.Mode, t.System, t.Swept, t.Trial, t.Seed, name,
		t.Reads, t.ReadsFailed, t.ReadP50, t.ReadP99, t.Stale, t.VersionsMost, t.TimeP99, t.TimeMost}
}

// A Latencies is one row of a latencies file. It describes how long the reads or the writes of one trial took.
type Latencies struct {
	Scenario  string    `csv:"scenario" doc:"as in the trials file, like the columns up to seed"`
	Case      string    `csv:"case"`
	Mode      string    `csv:"mode"`
	System    string    `csv:"system"`
	Swept     []Setting `csv:"*" doc:"one column per swept key"`
	Trial     int       `csv:"trial"`
	Seed      uint64    `csv:"seed"`
	Operation string    `csv:"operation" doc:"read or write"`
	Failed    int       `csv:"failed" doc:"requests that were refused or timed out"`
	Histogram string    `csv:"histogram" unit:"ms" doc:"latencies in ms of the answered requests, as in 1.25:40 2.5:3. Each pair has the mean and the number of requests whose latencies differ by less than 0.8%"`
}

// A Window is one row of a windows file. It counts the operations that ended in one time window of a trial.
type Window struct {
	Scenario string    `csv:"scenario" doc:"as in the trials file, like the columns up to seed"`
	Case     string    `csv:"case"`
	Mode     string    `csv:"mode"`
	System   string    `csv:"system"`
	Swept    []Setting `csv:"*" doc:"one column per swept key"`
	Trial    int       `csv:"trial"`
	Seed     uint64    `csv:"seed"`
	At       Number    `csv:"at_ms" unit:"ms" doc:"start of the window, from the end of the warm-up; workload.window is its length"`
	Reads    int       `csv:"reads" doc:"answered reads"`
	Writes   int       `csv:"writes" doc:"acknowledged writes"`
	Failed   int       `csv:"failed" doc:"operations that were refused or timed out"`
	Faults   string    `csv:"faults" doc:"kinds of the faults that began or ended in the window, separated by spaces"`

	ReadLatencies  string `csv:"read_latencies" unit:"ms" asked:"figure" doc:"latencies in ms of the answered reads that were due in the window, like histogram in the latencies file; the latencies in a pair differ by less than 3.2%"`
	ReadsFailed    Number `csv:"due_reads_failed" asked:"figure" doc:"reads that were due in the window, and were refused or timed out"`
	WriteLatencies string `csv:"write_latencies" unit:"ms" asked:"figure" doc:"as read_latencies, for writes"`
	WritesFailed   Number `csv:"due_writes_failed" asked:"figure" doc:"as due_reads_failed, for writes"`

	Length    Number `csv:"length_ms" unit:"ms" asked:"figure" doc:"length of the window; the last window of a trial can be shorter than workload.window"`
	DueReads  Number `csv:"due_reads" asked:"figure" doc:"reads that were due in the window, and were answered at any time"`
	DueWrites Number `csv:"due_writes" asked:"figure" doc:"as due_reads, for writes"`
	Stale     Number `csv:"stale" asked:"figure" doc:"fraction of due_reads that were stale; empty if there were none"`
	TimeMost  Number `csv:"t_max_ms" unit:"ms" asked:"figure" doc:"maximum staleness of these reads"`
	Terms     Number `csv:"terms" asked:"figure" doc:"increase in the highest term (Zab: epoch) of any running server, from the end of the warm-up to the end of the window"`

	VersionsMost Number `csv:"k_max" asked:"figure" doc:"largest number of versions by which one of due_reads was behind"`
	ServerReads  string `csv:"server_reads" asked:"figure" doc:"for each server with reads, ID:reads/due_reads/due_reads_failed/stale reads/k_max/t_max_ms, as in 2:30/31/0/4/1/2.5; separated by spaces. A failed read counts at the last server that it tried"`
	Leader       Number `csv:"leader" asked:"figure" doc:"the leader at the start of the window; empty if there was none, or if the system does not show it"`
	FaultServers string `csv:"fault_servers" asked:"figure" doc:"the servers that the window's faults affected, such as 2, or 3 to 1,2 for links, or 1 / 2,3 for a partition; separated by semicolons"`

	Counters []Counter `csv:"*"` // by how much a registered system's counters have risen in the window
}

// A Moment is one row of a timeline file. It describes one server in one time window of a trial.
type Moment struct {
	Scenario     string    `csv:"scenario" doc:"as in the trials file, like the columns up to seed"`
	Case         string    `csv:"case"`
	Mode         string    `csv:"mode"`
	System       string    `csv:"system"`
	Swept        []Setting `csv:"*" doc:"one column per swept key"`
	Trial        int       `csv:"trial"`
	Seed         uint64    `csv:"seed"`
	At           Number    `csv:"at_ms" unit:"ms" doc:"start of the window, from the end of the warm-up; probe.timeline is its length"`
	Server       int       `csv:"server" doc:"server ID"`
	Role         string    `csv:"role" doc:"the server's own role at the end of the window, or of the trial: follower, candidate (it looks for a leader) or leader; empty: it is down"`
	Leader       Number    `csv:"leader" doc:"the leader under which it serves then; empty: none"`
	Epoch        Number    `csv:"epoch" doc:"its term or epoch"`
	Acknowledged int       `csv:"acknowledged" doc:"writes of [probe] submitted to it in the window that were acknowledged at any time"`
	Refused      int       `csv:"refused" doc:"of the same, refused"`
	Unknown      int       `csv:"unknown" doc:"of the same, answered with unknown"`
	Unanswered   int       `csv:"unanswered" doc:"of the same, not answered by the end of the trial"`
	Faults       string    `csv:"faults" doc:"faults that began or ended in the window, with their servers, separated by semicolons"`
}

// A Visibility is one row of a histograms file. It counts the writes that became visible within a time range,
// for one server role and one batch of trials. If two rows are equal except for their counts, the counts can
// be summed.
type Visibility struct {
	Scenario  string    `csv:"scenario" doc:"as in the trials file, like the columns up to the swept keys"`
	Case      string    `csv:"case"`
	Mode      string    `csv:"mode"`
	System    string    `csv:"system"`
	Swept     []Setting `csv:"*" doc:"one column per swept key"`
	Seed      uint64    `csv:"seed"`
	Batch     int       `csv:"batch" doc:"a group of consecutive trials, from 0; workload.visibility_batches is their number. Resample whole batches for intervals, because measurements of one trial are not independent"`
	Role      string    `csv:"role" doc:"role of the servers: for read when they answered, for applied when the write was acknowledged; only roles that answered reads"`
	Source    string    `csv:"source" doc:"read: each read checks whether the newest acknowledged version is visible. applied: each acknowledged write and server is one wait until the server applies it (simulated, except hashicorp)"`
	From      Number    `csv:"from_ms" unit:"ms" doc:"time from the acknowledgement to the read, or until the write is applied: longer than this (to 1%)"`
	To        Number    `csv:"to_ms" unit:"ms" doc:"and up to this; 0 if from_ms is 0: at once, or earlier"`
	Visible   int       `csv:"visible" doc:"read: reads that returned this version or a later one. applied: writes that were applied after this time"`
	Invisible int       `csv:"invisible" doc:"read: reads that did not. applied: writes that were not applied after this time, when the trial ended (censored)"`
}

// NewReads returns a row that identifies trial t and has no measurements.
func NewReads(t *Trial) Reads {
	r := newBlankRow[Reads]()
	r.Scenario, r.Case, r.Mode, r.System, r.Swept, r.Trial, r.Seed = t.Scenario, t.Case, t.Mode, t.System, t.Swept, t.Trial, t.Seed
	return r
}

// NewVisibility returns a row that identifies the cell of trial t and has no measurements.
func NewVisibility(t *Trial) Visibility {
	r := newBlankRow[Visibility]()
	r.Scenario, r.Case, r.Mode, r.System, r.Swept, r.Seed = t.Scenario, t.Case, t.Mode, t.System, t.Swept, t.Seed
	return r
}

// NewWindow returns a row that identifies trial t and has no measurements.
func NewWindow(t *Trial) Window {
	r := newBlankRow[Window]()
	r.Scenario, r.Case, r.Mode, r.System, r.Swept, r.Trial, r.Seed = t.Scenario, t.Case, t.Mode, t.System, t.Swept, t.Trial, t.Seed
	return r
}

// NewMoment returns a row that identifies trial t and has no measurements.
func NewMoment(t *Trial) Moment {
	m := newBlankRow[Moment]()
	m.Scenario, m.Case, m.Mode, m.System, m.Swept, m.Trial, m.Seed = t.Scenario, t.Case, t.Mode, t.System, t.Swept, t.Trial, t.Seed
	return m
}

// State is like [Trial.State].
func (r *Reads) State(column string) State {
	switch column {
	case "read_p50_ms", "read_p99_ms":
		return quantileState(r.Value(column), column, Number(r.Reads+r.Refused+r.Unanswered))
	case "visible_p50_ms", "visible_p99_ms":
		return quantileState(r.Value(column), column, r.Visible+r.Invisible)
	}
	return quantileState(r.Value(column), column, Number(r.Reads))
}

// State is like [Trial.State].
func (r *Region) State(column string) State {
	if column == "read_p50_ms" || column == "read_p99_ms" {
		return quantileState(r.Value(column), column, r.Reads+r.Failed)
	}
	return quantileState(r.Value(column), column, r.Reads)
}

// quantileState returns the state of a field in a row of reads. Such a row needs no column "states": only a quantile can be
// unknown, and the number n of its measurements says why.
func quantileState(value any, column string, n Number) State {
	const leastForP99 = 1000
	x, isNumber := value.(Number)
	switch isP99 := strings.Contains(column, "_p99"); {
	case isNumber && !x.isNone():
		return State{Low: float64(x), High: float64(x)}
	case !(n > 0) || !(isP99 || strings.Contains(column, "_p50")):
	case isP99 && n < leastForP99:
		return State{0, math.Inf(1), states.FewRequests}
	case strings.HasPrefix(column, "read_"):
		return State{math.Inf(1), math.Inf(1), states.FailedRequests}
	case strings.HasPrefix(column, "visible_"):
		return State{0, math.Inf(1), states.Unfinished}
	}
	return State{math.NaN(), math.NaN(), states.NotMeasured}
}
