package scenario

import (
	"cmp"
	"slices"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/internal/text/tomltree"
)

// Each system has its own timeouts, which are in the catalog. The key raft.election_timeout asks for one timeout in all
// systems, and Zab then waits for its mean.

// matchesRaft reports whether the keys timeouts and conditions let a Zab system follow raft.election_timeout. A nil stands for
// an omitted key.
func matchesRaft(timeouts, conditions any, hasTick bool) bool {
	return timeouts == "matched" || timeouts == nil && conditions != "given" && !hasTick
}

// An overridden is a written key that the key timeouts has replaced by another value.
type overridden struct {
	key   string
	node  *node
	value any
}

// override sets a timeout, unless the section of the cell's product does.
func override[T comparable](dr *draft, key string, field *T, value T) {
	steps, _ := tomltree.ParsePath(key)
	n, isWritten := dr.tree.Find(steps)
	if isWritten && n.Product {
		return
	}
	if isWritten && *field != value {
		dr.overridden = append(dr.overridden, overridden{key, n, value})
	}
	*field = value
}

func (dr *draft) assumeTimeouts() {
	own := dr.facts.Defaults
	election := upToTwice(cmp.Or(own.ElectionMin, catalog.Of("raft").Defaults.ElectionMin))
	assume(dr, "raft.election_timeout", &dr.Raft.ElectionTimeout, election)
	assume(dr, "zab.tick", &dr.Zab.Tick, settings.Duration(cmp.Or(own.Tick, catalog.Of("zab").Defaults.Tick)))
	switch {
	case dr.Timeouts != "defaults":
		dr.matchTick()
	case own.ElectionMin > 0:
		override(dr, "raft.election_timeout", &dr.Raft.ElectionTimeout, election)
		heartbeat := election.Min / settings.Duration(max(1, dr.Raft.Heartbeats))
		override(dr, "raft.heartbeat", &dr.Raft.Heartbeat, cmp.Or(settings.Duration(own.Heartbeat), heartbeat))
	case own.Tick > 0:
		override(dr, "zab.tick", &dr.Zab.Tick, settings.Duration(own.Tick))
		override(dr, "zab.init_limit", &dr.Zab.InitLimit, own.InitLimit)
		override(dr, "zab.sync_limit", &dr.Zab.SyncLimit, own.SyncLimit)
		override(dr, "zab.finalize_wait", &dr.Zab.FinalizeWait, settings.Duration(own.FinalizeWait))
	}
	dr.assumeHeartbeat()
	if dr.system.Name == "hashicorp" {
		lease := min(libraryLease, dr.Raft.ElectionTimeout.Min)
		assume(dr, "raft.leader_lease_timeout", &dr.Raft.LeaderLease, lease)
	}
}

// libraryLease is the LeaderLeaseTimeout of hashicorp/raft's DefaultConfig.
const libraryLease = 500 * millisecond

// matchTick lets Zab wait for the mean of Raft's timeout, if the cell asks for that.
func (dr *draft) matchTick() {
	if dr.system.Protocol != "zab" || dr.Declared != nil && dr.Declared.HasOwnTimeouts() {
		return
	}
	tick := settings.MatchedTick(&dr.Settings)
	if dr.Declared != nil || catalog.RunsZooKeeper(dr.system.Name) { // they take whole milliseconds
		tick = max(millisecond, settings.Duration(time.Duration(tick).Round(time.Millisecond)))
	}
	hasOtherTick := valueAt(dr.tree, "zab.tick") != nil && dr.Zab.Tick != tick
	isAsked := dr.Timeouts == "matched" || dr.requests("raft.election_timeout")
	if isAsked && matchesRaft(valueAt(dr.tree, "timeouts"), dr.Conditions, hasOtherTick) {
		dr.Timeouts = "matched"
		override(dr, "zab.tick", &dr.Zab.Tick, tick)
	}
}

func (dr *draft) assumeHeartbeat() {
	r := &dr.Raft
	if dr.system.Name == "etcd" {
		assume(dr, "raft.ticks", &r.Ticks, suitsTicks(&dr.Settings))
	}
	heartbeats := settings.Duration(max(1, r.Heartbeats)) // it is 0 after an error
	part := r.ElectionTimeout.Min / heartbeats
	for _, n := range dr.Nodes {
		if least := n.Timeout.Min; least > 0 && (least <= part || r.Ticks && least < 2*part) { // the system would reject the heartbeat
			part = least / heartbeats
		}
	}
	switch {
	case dr.facts.Heartbeat == catalog.HeartbeatDerived:
		r.Heartbeat = 0
	case r.Heartbeat > 0:
	case settings.CountsTicks(dr.facts, r), dr.Declared != nil:
		r.Heartbeat = max(millisecond, part/millisecond*millisecond)
	default:
		r.Heartbeat = max(part, 1)
	}
}

// suitsTicks reports whether etcd/raft can count the timeouts of all servers in whole heartbeats.
func suitsTicks(s *settings.Settings) bool {
	suits := func(t settings.Range) bool {
		return t.Max == 2*t.Min && t.Min >= max(10*millisecond, 2*s.Raft.Heartbeat)
	}
	return suits(s.Raft.ElectionTimeout) &&
		!slices.ContainsFunc(s.Nodes, func(n settings.Node) bool { return n.Timeout != settings.Range{} && !suits(n.Timeout) })
}

func upToTwice(least time.Duration) settings.Range {
	return settings.Range{Min: settings.Duration(least), Max: 2 * settings.Duration(least)}
}

// assumeInitLimit raises init_limit if the tick leaves too little time to synchronize a follower. A product that runs with its
// own tick also keeps its own limit.
func (dr *draft) assumeInitLimit() {
	isAsShipped := dr.facts.Product != nil && time.Duration(dr.Zab.Tick) == dr.facts.Defaults.Tick
	if dr.system.Protocol == "zab" && dr.Conditions == "equal" && dr.Timeouts != "defaults" && !isAsShipped {
		assume(dr, "zab.init_limit", &dr.Zab.InitLimit, max(dr.Zab.InitLimit, settings.TicksToSynchronize(&dr.Settings)))
	}
}
