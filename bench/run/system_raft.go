package run

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/raft"
)

// raftSystem is this project's Raft.
var raftSystem = &System{
	Notes: []string{noSockets}, notes: raftNotes,
	check: func(mode Mode, s *settings.Settings) []Unsupported {
		return slices.Concat(checkHeartbeat(mode, s), checkLeases(s), checkCaughtUp(s), checkDisconnect(mode, s))
	}, complete: completeRaft,
	messageTypes: typesOf(raft.KindName, raft.ElectionKind),
	open: simOpener("raft", func(s *settings.Settings, m simMembers) factory[raft.Message] {
		return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[raft.Message] {
			cfg := raftConfig(forNode(s, id))
			cfg.ID, cfg.Voters, cfg.Learners, cfg.Spares = id, m.voters, m.observers, spareIDs(s)
			return raft.New(cfg, r, rng)
		}
	}, raft.ElectionKind, raft.KindName, raftLeaderTerm, (*raft.Message).Summary),
}

func init() { register("raft", raftSystem) }

func raftNotes(s *settings.Settings) []string {
	if s.Raft.Disconnect != (settings.Range{}) {
		return nil
	}
	return []string{noSockets}
}

// raftLeaderTerm returns the term of a message, and whether only a leader sends this type of message.
func raftLeaderTerm(m raft.Message) (term uint64, leads bool) {
	return m.Term, m.Type == raft.AppendEntries || m.Type == raft.InstallSnapshot
}

// raftConfig returns the configuration of this project's Raft, without the members.
func raftConfig(s *settings.Settings) raft.Config {
	x, cfg := &s.Raft, raft.Default()
	cfg.ElectionTimeout = raft.Timeout{Min: x.ElectionTimeout.Min.Time(), Max: x.ElectionTimeout.Max.Time()}
	cfg.CandidateTimeout = raft.Timeout{Min: x.CandidateTimeout.Min.Time(), Max: x.CandidateTimeout.Max.Time()}
	cfg.DisconnectTimeout = raft.Timeout{Min: x.Disconnect.Min.Time(), Max: x.Disconnect.Max.Time()}
	cfg.Heartbeat = x.Heartbeat.Time()
	cfg.MaxStale, cfg.CaughtUp = x.MaxStale.Time(), x.CaughtUp
	cfg.PreVote, cfg.CheckQuorum, cfg.ClockDrift = settings.IsTrue(x.PreVote), settings.IsTrue(x.CheckQuorum), x.ClockDrift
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

// These are the values of the keys commit_notice and backtrack.
const (
	byHeartbeat, eager = "heartbeat", "eager"
	byTerm, byOne      = "term", "one"
)

func completeRaft(x *settings.Settings) {
	cfg := raftConfig(x)
	r := &x.Raft
	r.PreVote, r.CheckQuorum, r.Trailing = new(cfg.PreVote), new(cfg.CheckQuorum), new(int(cfg.Trailing))
	r.CommitNotice, r.Backtrack = cmp.Or(r.CommitNotice, byHeartbeat), cmp.Or(r.Backtrack, byTerm)
	r.Window, r.MaxEntries, r.ChunkSize = cfg.Window, cfg.MaxEntries, int(cfg.ChunkSize)
}

func checkCaughtUp(x *settings.Settings) []Unsupported {
	if x.Raft.CaughtUp && x.Raft.MaxStale == 0 {
		return []Unsupported{{"raft.caught_up", `it needs a bound; also set max_stale = "200ms", or remove it`}}
	}
	return nil
}

// checkLeases returns the settings that would make leases unsafe. A lease relies on followers that refuse
// votes during the minimum election timeout. So leases need CheckQuorum, and all servers must have the same
// minimum timeout.
func checkLeases(x *settings.Settings) (unsupported []Unsupported) {
	if x.Raft.ClockDrift == 0 {
		return nil
	}
	if !settings.IsTrue(x.Raft.CheckQuorum) {
		unsupported = append(unsupported, Unsupported{"raft.clock_drift", "leases need servers that ignore vote requests; also set check_quorum = true, or remove it"})
	}
	for i := range x.Nodes {
		if x.Nodes[i].Timeout != (settings.Range{}) {
			unsupported = append(unsupported, Unsupported{fmt.Sprintf("node[%d].election_timeout", i), "leases need the same election timeout on all servers; remove this or clock_drift"})
		}
	}
	return unsupported
}

// checkDisconnect rejects a disconnect timeout that can have no effect.
func checkDisconnect(mode Mode, s *settings.Settings) []Unsupported {
	_, longest := settings.Timeout(s, "raft")
	switch {
	case s.Raft.Disconnect == settings.Range{}:
	case mode == Sim && s.Network.Channel == settings.Datagram:
		return []Unsupported{{"raft.disconnect_timeout", `datagrams have no connections; remove it, or use channel = "stream" in [network]`}}
	case time.Duration(s.Raft.Disconnect.Min) >= longest:
		return []Unsupported{{"raft.disconnect_timeout", fmt.Sprintf("the election timeout always ends first; use a range that begins below %v", longest)}}
	}
	return nil
}

// checkHeartbeat rejects a heartbeat interval that is not shorter than every election timeout. With so long
// an interval, followers would depose a healthy leader.
func checkHeartbeat(_ Mode, s *settings.Settings) []Unsupported {
	t, _ := settings.Timeout(s, "raft")
	if h := time.Duration(s.Raft.Heartbeat); h >= t {
		return []Unsupported{{"raft.heartbeat", fmt.Sprintf("%v is not less than the minimum election timeout of %v; try \"%v\"", h, t, t/2)}}
	}
	return nil
}
