package run

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/random"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

// What [raft] may leave open, each system fills in with what it has by itself.
// What a system cannot have is an error, or a warning where an earlier version accepted
// it: a test compares what each key changes for each system.

// raftConfig is what our Raft gets, without the members.
func raftConfig(s *Settings) raft.Config {
	x, cfg := &s.Raft, raft.Default()
	cfg.ElectionTimeout = raft.Timeout{Min: x.ElectionTimeout.Min.Time(), Max: x.ElectionTimeout.Max.Time()}
	cfg.CandidateTimeout = raft.Timeout{Min: x.CandidateTimeout.Min.Time(), Max: x.CandidateTimeout.Max.Time()}
	cfg.Heartbeat = x.Heartbeat.Time()
	cfg.PreVote, cfg.CheckQuorum, cfg.ClockDrift = is(x.PreVote), is(x.CheckQuorum), x.ClockDrift
	if x.CommitNotice == eager {
		cfg.CommitNotice = raft.NoticeEager
	}
	if x.Backtrack == byOne {
		cfg.Backtrack = raft.BacktrackOne
	}
	cfg.Window = cmp.Or(x.Window, cfg.Window)
	cfg.MaxEntries = cmp.Or(x.MaxEntries, cfg.MaxEntries)
	cfg.ChunkSize = cmp.Or(uint64(x.ChunkSize), cfg.ChunkSize)
	if x.Trailing != nil {
		cfg.Trailing = uint64(*x.Trailing)
	}
	return cfg
}

// Values that are words.
const (
	byHeartbeat, eager = "heartbeat", "eager"
	byTerm, byOne      = "term", "one"
	datagram           = "datagram" // of [network]
)

func is(key *bool) bool { return key != nil && *key }

func completeRaft(x *Settings) {
	cfg := raftConfig(x)
	r := &x.Raft
	r.PreVote, r.CheckQuorum, r.Trailing = new(cfg.PreVote), new(cfg.CheckQuorum), new(int(cfg.Trailing))
	r.CommitNotice, r.Backtrack = cmp.Or(r.CommitNotice, byHeartbeat), cmp.Or(r.Backtrack, byTerm)
	r.Window, r.MaxEntries, r.ChunkSize = cfg.Window, cfg.MaxEntries, int(cfg.ChunkSize)
}

// zabConfig is what our Zab gets, without the members.
func zabConfig(s *Settings) zab.Config {
	x, cfg := &s.Zab, zab.Default()
	cfg.Tick, cfg.InitLimit, cfg.SyncLimit = x.Tick.Time(), x.InitLimit, x.SyncLimit
	cfg.FinalizeWait = x.FinalizeWait.Time()
	cfg.MinNotificationInterval, cfg.MaxNotificationInterval = x.MinNotification.Time(), x.MaxNotification.Time()
	cfg.ConnectRetry, cfg.ObserverElectionDelay = x.ConnectRetry.Time(), x.ObserverDelay.Time()
	if x.CommittedLog != nil {
		cfg.CommittedLog = *x.CommittedLog
	}
	if x.Sync == zab.SyncQuorum.String() {
		cfg.Sync = zab.SyncQuorum
	}
	if x.LastCounter > 0 && x.LastCounter < allCounters {
		cfg.LastCounter = uint64(x.LastCounter)
	}
	return cfg
}

// allCounters is the default of last_counter. It stands for the last counter that a
// transaction can have, which is one less: results of earlier versions have this value.
const allCounters = 1<<32 - 1

func completeZab(x *Settings) {
	cfg := zabConfig(x)
	z := &x.Zab
	z.CommittedLog, z.Sync, z.LastCounter = new(cfg.CommittedLog), cfg.Sync.String(), cmp.Or(z.LastCounter, allCounters)
}

func etcdNotes(s *Settings) []string {
	notes := []string{noSockets,
		"it stands on timers of ours (RawNode.Campaign), so that its timeouts are exact and reproducible, and draws a timeout anew only when its term or role changes, as etcd does",
		"unless the scenario says otherwise, PreVote and CheckQuorum are off, as in our Raft; the product etcd has both on"}
	switch pre, quorum := is(s.Raft.PreVote), is(s.Raft.CheckQuorum); {
	case quorum:
		notes = append(notes, "with CheckQuorum a leader looks once in a least election timeout, rounded up to heartbeats, whether a majority has spoken since the last look, where ours steps down when a majority has been silent for a greatest election timeout")
	case pre:
		notes = append(notes, "with PreVote alone a server grants it though it hears from a leader, which our Raft, as the dissertation (9.6), refuses")
	}
	return append(notes, "a new leader probes each follower, so that entries behind its no-op wait one round trip more before they are acknowledged")
}

// ifPreVote corrects the first of the notes on hashicorp/raft where pre-vote is off.
func ifPreVote(s *Settings, notes []string) []string {
	if s.Raft.PreVote == nil || *s.Raft.PreVote {
		return notes
	}
	notes = slices.Clone(notes)
	notes[0] = strings.Replace(notes[0], "pre-vote is on", "pre-vote is off, which it is not in the product", 1)
	return notes
}

func zookeeperNotes(s *Settings) []string {
	servers := "JVMs with small heaps and the quick compiler only"
	if s.Zab.JVM != nil {
		servers = "JVMs with the flags " + strings.Join(s.Zab.JVM, " ")
	}
	notes := []string{"it runs in real time with the disk of the machine (forceSync=yes); its ensemble is booted once a cell, one trial is not counted, and what a trial took down is brought back for the next",
		"its servers are " + servers + ", which share the machine's cores with each other and with the clients"}
	if len(s.Faults) > 0 {
		notes = append(notes, "its phases are the instants at which its log lines \"Peer state changed\" arrive; a server that loses its leader closes its clients' connections, which must come back before a write counts")
	}
	if s.Workload.Clients > 0 {
		notes = append(notes, "its clients are go-zookeeper/zk, in which each request has a goroutine that waits for it; the other systems have a client of this project")
	}
	return notes
}

// Complete fills in what settings leave to the system, so that the manifest says
// what it got.
func (s *System) Complete(x *Settings) {
	for i := range x.Faults {
		if f := &x.Faults[i]; f.Kind == fault.Chaotic && f.Every == nil {
			f.Every = new(usualGap)
		}
	}
	x.Workload.complete(s.Protocol)
	if s.complete != nil {
		s.complete(x)
	}
}

// An asked is a key whose value asks for what not every system has: its name,
// and the feature under which a system says that it lacks it.
type asked struct{ key, feature string }

// asks lists what the settings ask for, in the order of the sections.
func (x *Settings) asks(mode Mode) (list []asked) {
	r := &x.Raft
	for _, o := range []struct {
		key string
		is  bool
	}{
		{"cluster.observers", x.Cluster.Observers > 0},
		{"cluster.snapshot_entries", x.Cluster.SnapshotEntries > 0},
		{"network.channel", mode == Sim && x.Network.Channel == datagram},
		{"node", len(x.Nodes) > 0},
		{"raft.candidate_timeout", r.CandidateTimeout != Range{}},
		{"raft.check_quorum", r.CheckQuorum != nil && !*r.CheckQuorum},
		{"raft.clock_drift", r.ClockDrift > 0},
		{"raft.backtrack", r.Backtrack != ""},
		{"raft.window", r.Window > 0},
		{"raft.max_entries", r.MaxEntries > 0},
		{"raft.chunk_size", r.ChunkSize > 0},
		{"raft.trailing", r.Trailing != nil},
		{"zab.committed_log", x.Zab.CommittedLog != nil},
		{"zab.jvm", x.Zab.JVM != nil},
		{"zab.jvm_warmup", x.Zab.JVMWarmup > 0},
		{"zab.ours", x.Zab.Ours > 0},
		{"zab.sync", x.Zab.Sync == zab.SyncQuorum.String()},
		{"zab.last_counter", x.Zab.LastCounter > 0},
	} {
		if o.is {
			list = append(list, asked{o.key, o.key})
		}
	}
	for i := range x.Faults {
		if x.Faults[i].Fail {
			list = append(list, asked{fmt.Sprintf("fault[%d].fail", i), "fault.fail"})
		}
		if x.Faults[i].EmptyDisk {
			list = append(list, asked{fmt.Sprintf("fault[%d].empty_disk", i), "fault.empty_disk"})
		}
	}
	for i := range x.Nodes {
		if x.Nodes[i].Timeout != (Range{}) {
			list = append(list, asked{fmt.Sprintf("node[%d].election_timeout", i), "node.election_timeout"})
		}
	}
	return list
}

// optionless lists what the settings ask for and the system lacks.
func (s *System) optionless(mode Mode, x *Settings) (lost []Unsupported) {
	for i := range x.Faults {
		if f := x.Faults[i].Fsync; mode == Live && f != nil && f.Shape == random.Samples {
			lost = append(lost, Unsupported{fmt.Sprintf("fault[%d].fsync", i), "live servers cannot draw from a file; write a distribution such as \"lognormal(100ms, 0.5)\""})
		}
	}
	for _, a := range x.asks(mode) {
		why, ok := s.lacks[a.feature]
		if mode == Live && a.feature == "fault.empty_disk" {
			why, ok = "live servers keep their disks", true
		}
		if ok {
			lost = append(lost, Unsupported{a.key, why + "; remove it, or remove " + s.Name + " from systems"})
		}
	}
	return lost
}

// Why systems lack what they lack.
const (
	noObservers = "it has no observers here"
	noSnapshots = "it keeps its whole log here"
	noDatagrams = "it needs channels that keep the order, and lose nothing while both ends live"
	noNodes     = "its servers are all alike here"
)

var etcdLacks = map[string]string{
	"cluster.snapshot_entries": noSnapshots,
	"raft.candidate_timeout":   "it has one timeout for followers and candidates",
	"raft.clock_drift":         "it has no lease reads here",
	"raft.backtrack":           "it has its own method to find the end of a follower's log",
	"raft.max_entries":         "it limits messages by their size in bytes",
	"raft.chunk_size":          noSnapshots,
	"raft.trailing":            noSnapshots,
	"fault.empty_disk":         "its library panics when a server has lost its log",
}

var hashicorpLacks = map[string]string{
	"cluster.observers":        noObservers,
	"cluster.snapshot_entries": noSnapshots,
	"network.channel":          noDatagrams,
	"node":                     noNodes,
	"raft.check_quorum":        "its leaders always step down without a majority, and its servers always refuse votes while they have a leader",
	"raft.clock_drift":         "it has no lease reads here",
	"raft.backtrack":           "it has its own method to find the end of a follower's log",
	"raft.window":              "it sends a server one AppendEntries at a time here",
	"raft.chunk_size":          noSnapshots,
	"raft.trailing":            noSnapshots,
	"fault.fail":               "its disks do not fail here",
	"fault.empty_disk":         "its servers keep their disks here",
}

var etcdIgnores = map[string]string{
	"raft.commit_notice": "it always tells followers of a commit at once",
}

var hashicorpIgnores = map[string]string{
	"raft.heartbeat":     "the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout",
	"raft.commit_notice": "it tells followers of a commit with the next AppendEntries, and after 50 to 100 ms at the latest",
}

var zabLacks = map[string]string{
	"zab.jvm":               "it does not run in a JVM",
	"zab.jvm_warmup":        "it does not run in a JVM",
	"zab.ours":              "all its servers are this project's",
	"network.channel":       noDatagrams,
	"node.election_timeout": "it has ticks instead of an election timeout",
}

var zookeeperLacks = map[string]string{
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"zab.committed_log":        "it uses the product's own setting for the committed log",
	"zab.sync":                 "it has one kind of sync",
	"zab.last_counter":         "it always counts to 2^32-2",
	"node":                     noNodes,
	"fault.fail":               "its disks do not fail here",
	"fault.empty_disk":         "its servers keep their disks here",
	"zab.ours":                 "it has only real servers; use the system mixed",
}

// own returns the settings of one server of Raft, which may have a timeout of its own.
func (x *Settings) own(id NodeID) *Settings {
	for i := range x.Nodes {
		if n := &x.Nodes[i]; n.Timeout != (Range{}) && slices.Contains(n.ID, id) {
			of := *x
			of.Raft.ElectionTimeout = n.Timeout
			return &of
		}
	}
	return x
}

// registers are those of Raft's servers, by id, where some start in a term; else nil.
func (x *Settings) registers() (all []protocols.Registers) {
	for i := range x.Nodes {
		n := &x.Nodes[i]
		if n.Term > 0 && all == nil {
			all = make([]protocols.Registers, x.members()+1)
		}
		for _, id := range n.ID {
			if n.Term > 0 {
				all[id][0] = uint64(n.Term)
			}
		}
	}
	return all
}

// leases need CheckQuorum, and one least election timeout for all: for so long the others
// stay loyal.
func leases(x *Settings) (lost []Unsupported) {
	if x.Raft.ClockDrift == 0 {
		return nil
	}
	if !is(x.Raft.CheckQuorum) {
		lost = append(lost, Unsupported{"raft.clock_drift", "leases need servers that ignore requests for votes; also write check_quorum = true, or remove it"})
	}
	for i := range x.Nodes {
		if x.Nodes[i].Timeout != (Range{}) {
			lost = append(lost, Unsupported{fmt.Sprintf("node[%d].election_timeout", i), "leases need the same election timeout on all servers; remove this or clock_drift"})
		}
	}
	return lost
}

// heartbeatBelowTimeout keeps a healthy Raft leader from being deposed.
func heartbeatBelowTimeout(_ Mode, s *Settings) []Unsupported {
	h, t := s.Raft.Heartbeat, s.Raft.ElectionTimeout.Min
	for i := range s.Nodes {
		if own := s.Nodes[i].Timeout; own != (Range{}) {
			t = min(t, own.Min)
		}
	}
	if h >= t {
		return []Unsupported{{"raft.heartbeat", fmt.Sprintf("%v is not less than the minimum election timeout of %v; write for instance \"%v\"", h, t, t/2)}}
	}
	return nil
}

// hashicorpRanges is what hashicorp/raft cannot have otherwise: its timeouts are
// drawn from T to 2T, a candidate's T is not below a follower's, and batches are
// bounded.
func hashicorpRanges(_ Mode, s *Settings) (lost []Unsupported) {
	r, c := s.Raft.ElectionTimeout, s.Raft.CandidateTimeout
	if r.Max != 2*r.Min {
		lost = append(lost, Unsupported{"raft.election_timeout", "hashicorp/raft always draws from T to 2T; write for instance \"" + Range{r.Min, 2 * r.Min}.String() +
			"\", or set another range only for hashicorp in [hashicorp]"})
	}
	if least := Duration(10 * time.Millisecond); r.Min < least { // ValidateConfig, for the lease
		lost = append(lost, Unsupported{"raft.election_timeout", "hashicorp/raft accepts no T below 10ms; write for instance \"" + Range{least, 2 * least}.String() + "\""})
	}
	if least := max(r.Min, c.Min); c != (Range{}) && (c.Max != 2*c.Min || c.Min < r.Min) {
		lost = append(lost, Unsupported{"raft.candidate_timeout", "hashicorp/raft always draws from T to 2T, and no T below that of election_timeout; write for instance \"" +
			Range{least, 2 * least}.String() + "\", or set another range only for hashicorp in [hashicorp]"})
	}
	const most = 1024 // ValidateConfig
	if n := s.Raft.MaxEntries; n > most {
		lost = append(lost, Unsupported{"raft.max_entries", fmt.Sprintf("%d are too many for hashicorp/raft; write at most %d, or set another value only for hashicorp in [hashicorp]", n, most)})
	}
	return lost
}

// clocks are the faults that give servers the clocks that the settings say.
func (x *Settings) clocks() (faults []fault.Fault) {
	for _, n := range x.Nodes {
		if n.ClockSkew == 0 && n.ClockDrift == 0 {
			continue
		}
		faults = append(faults, fault.Fault{Kind: fault.Clock, Nodes: n.ID, Skew: n.ClockSkew.Time(), Drift: n.ClockDrift})
	}
	return faults
}

// pace gives back to servers whose drift has ended the one that the settings say.
func (x *Settings) pace(ids []NodeID) (faults []fault.Fault) {
	for _, n := range x.Nodes {
		for _, id := range ids {
			if n.ClockDrift != 0 && slices.Contains(n.ID, id) {
				faults = append(faults, fault.Fault{Kind: fault.Clock, Nodes: []NodeID{id}, Drift: n.ClockDrift})
			}
		}
	}
	return faults
}

// wants reports whether the scenario asks for one of these columns.
func (x *Settings) wants(columns ...string) bool {
	return slices.ContainsFunc(columns, func(name string) bool { return slices.Contains(x.Columns, name) })
}
