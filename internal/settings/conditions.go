package settings

import (
	"fmt"
	"slices"
	"time"

	"raftzab/internal/machine/sysctl"
)

// This file defines the shorthand conditions = "equal". Scenarios expand it, and warnings offer it as their remedy.

// A Condition is a key that the shorthand sets. Its value is a string, an int64 or a bool.
type Condition struct {
	Key   string
	Value any
}

// String returns the condition as a line of a scenario.
func (x Condition) String() string { return fmt.Sprintf("%s = %#v", x.Key, x.Value) }

// MatchesTimeouts reports whether the shorthand sets the key timeouts. Matching would replace a tick that the user has written.
func MatchesTimeouts(isWritten func(key string) bool) bool {
	return !isWritten("timeouts") && !isWritten("zab.tick")
}

// EqualConditions returns the keys that the shorthand adds to some settings, whose workload must have its defaults.
// The caller must drop the keys that one of its systems cannot follow.
func EqualConditions(s *Settings, hasOneSystem bool, isWritten func(key string) bool) (all []Condition) {
	addIf := func(applies bool, key string, value any) {
		if applies && !isWritten(key) {
			all = append(all, Condition{key, value})
		}
	}
	w := &s.Workload
	isMatched, tick := MatchesTimeouts(isWritten), s.Zab.Tick
	if isMatched || s.Timeouts == "matched" {
		tick = MatchedTick(s)
	}
	ticks := ticksToSynchronize(s, time.Duration(tick))
	hasOwnClients := w.Clients > 0 && !s.Clients.IsStock()
	placesWriters := isWritten("workload.attach") || w.Stay || w.FindLeader != "known"
	hasClients := w.Clients > 0 || s.Probe.Interval > 0 || len(s.Requests) > 0
	isLeaderRelevant := !hasOneSystem && (Asymmetry(s) != "" || HasUnevenReaders(s))

	addIf(isMatched, "timeouts", "matched")
	addIf(s.Timeouts != "defaults" && ticks > int64(s.Zab.InitLimit), "zab.init_limit", ticks)
	addIf(hasOwnClients && !placesWriters, "writers.attach", "leader")
	addIf(hasOwnClients && w.Reads > 0, "workload.monotonic", false)
	addIf(isLeaderRelevant && leavesLeaderOpen(s) && !isWritten("zab.first_leader"), "cluster.leader", "random")
	addIf(hasClients && !isWritten("clients.region"), "clients.delay", "200us")
	addIf(true, "network.rto_max", fmt.Sprintf("%gs", sysctl.DefaultRTO.Seconds())) // live cells have another default
	return all
}

// ticksToSynchronize returns an initLimit that is long enough for the data and the links. It is not simply ZooKeeper's usual
// 20 s, because followers also wait for that long if their new leader fails before it serves. Raft would wait for one timeout.
func ticksToSynchronize(s *Settings, tick time.Duration) int64 {
	const margin = 4 // the estimate leaves out the handshake, and the writes that arrive meanwhile
	enough := margin * SynchronizationTime(s, mostWritesPerSecond(s))
	if s.Workload.Preload { // the time depends on the machine
		enough = max(enough, 20*time.Second)
	}
	return int64(enough/max(tick, 1)) + 1
}

// mostWritesPerSecond bounds the rate of the workload's writes. Each client of a closed loop waits for a majority.
func mostWritesPerSecond(s *Settings) float64 {
	w := &s.Workload
	if w.Rate > 0 || w.Reads == 1 {
		return w.Rate * (1 - w.Reads)
	}
	return float64(w.Clients) / max(QuorumRoundTrip(s)+Mean(&s.Disk.Fsync), time.Millisecond).Seconds()
}

// leavesLeaderOpen reports whether a first leader can be placed without changing the subject of the scenario.
func leavesLeaderOpen(s *Settings) bool {
	favours := func(n Node) bool { return n.Timeout != Range{} || n.Term > 0 }
	return s.Cluster.Voters > 1 && !MeasuresFirstElection(s) && !slices.ContainsFunc(s.Nodes, favours)
}
