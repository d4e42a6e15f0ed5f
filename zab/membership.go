package zab

import (
	"cmp"
	"slices"

	"raftzab/protocols"
)

// This file implements ZooKeeper's dynamic reconfiguration (Shraer et al., USENIX ATC 2012). One transaction can change any
// number of servers, so an old and a new majority need not overlap. Three rules make that safe:
//
//   - While a change is pending, every quorum needs both majorities: in elections, discovery, synchronization and broadcast.
//   - A server stores the activation of a change before it acknowledges any proposal that needs only the new majority.
//   - A leader rejects a learner that has activated a newer configuration. So it cannot overlook such a proposal.
//
// A server that is no member follows without a vote. So a newcomer has the history before it is added.

var _ protocols.Reconfigurer[Message] = (*Replica)(nil)

// A configuration is ZooKeeper's QuorumVerifier. Its version is the zxid of its transaction, as one number.
type configuration struct {
	protocols.Configuration
	version uint64
}

func versionOf(z Zxid) uint64 { return z.Epoch<<32 | z.Index }

func (c configuration) zxid() Zxid {
	return Zxid{Epoch: c.version >> 32, Index: c.version & (1<<32 - 1)}
}

// membership is the part of a Replica that says who votes.
type membership struct {
	active  configuration // on disk; zero for the members of Config
	pending configuration // the change in the log that is newer, or zero; ZooKeeper's lastSeenQuorumVerifier

	members    protocols.Members // of the active configuration
	electorate []NodeID          // the servers whose votes count in either configuration
}

// A transition is a leader's record of the proposals that need both majorities (SyncedLearnerTracker). They begin with a
// change, and end with the last proposal before its activation.
type transition struct {
	after, upTo Zxid
	old         protocols.Configuration // set from the activation until upTo is committed
}

// --- leader: PrepRequestProcessor, Leader.tryToCommit, getDesignatedLeader

// Reconfigure proposes a configuration, like ZooKeeper's reconfig.
func (r *Replica) Reconfigure(now Time, c protocols.Change, out *Output) protocols.Admission {
	admission := r.admit(c)
	if admission == protocols.Accepted {
		r.leaderState.transition.after = r.history.Last()
		r.handleRequest(now, &Message{Command: c.Command()}, out)
	}
	r.setWake(out)
	return admission
}

// admit decides whether a change may begin. Observers do not acknowledge, so their promotion can lack a quorum.
func (r *Replica) admit(c protocols.Change) protocols.Admission {
	to, learners := c.To.Members(), r.leaderState.learners
	isUnknown := func(id NodeID) bool { return id != r.cfg.ID && !r.isPeer(id) }
	isSynced := func(id NodeID) bool { return id == r.cfg.ID || learners[id].stage == upToDate }
	switch {
	case r.role != protocols.Leader || !r.serving:
		return protocols.NotLeader
	case r.secondConfiguration() != 0: // ReconfigInProgress
		return protocols.ChangePending
	case !c.To.IsValid() || slices.ContainsFunc(to.All(), isUnknown) || len(learners) > 1+protocols.MaxChangingServers:
		return protocols.InvalidChange
	case c.To == r.members.Configuration(): // a repeated request, whose change an earlier leader has proposed
		return protocols.Accepted
	case c.WhenReady && slices.ContainsFunc(to.Voters, func(id NodeID) bool { return !r.isVoter(id) && !isSynced(id) }):
		return protocols.CatchingUp
	case !to.HasMajority(func(id NodeID) bool { return isSynced(id) && !learners[id].observes }): // NewConfigNoQuorum
		return protocols.NoQuorum
	}
	return protocols.Accepted
}

// secondConfiguration returns the configuration whose majority a quorum needs besides the active one, or 0.
func (r *Replica) secondConfiguration() protocols.Configuration {
	return r.pending.Configuration | r.leaderState.transition.old // at most one is set
}

// commitLimit returns the last proposal that the second configuration allows the leader to commit.
func (r *Replica) commitLimit() Zxid {
	t := &r.leaderState.transition
	acked := r.ackedByMajority(new(r.secondConfiguration().Members()))
	switch {
	case t.old != 0 && !acked.Less(t.upTo):
		return r.history.Last()
	case acked.Less(t.after):
		return t.after
	case t.old == 0 && !r.pending.IsVoter(r.cfg.ID) && r.pending.zxid().Less(acked):
		return r.pending.zxid() // a leader that loses its vote commits nothing further
	}
	return acked
}

// completeChange runs after each commit of a leader that has activated a change. When the old majority is no longer needed,
// the learners whose role has changed must reconnect. They skip the election, because the leader may need them for its quorum.
func (r *Replica) completeChange(now Time, out *Output) {
	ls := &r.leaderState
	switch {
	case ls.transition.old == 0:
	case !r.isVoter(r.cfg.ID):
		r.handOver(now, out)
	case !r.committed.Less(ls.transition.upTo):
		ls.transition = transition{}
		for _, id := range r.peers {
			if ls.learners[id].observes != r.active.IsObserver(id) {
				r.redirectLearner(id, r.cfg.ID, out)
			}
		}
	}
}

// handOver ends the epoch of a leader without a vote. It designates the new voter that has acknowledged most.
func (r *Replica) handOver(now Time, out *Output) {
	learners := r.leaderState.learners
	followers := slices.DeleteFunc(slices.Clone(r.members.Voters), func(id NodeID) bool { return !learners[id].isFollowerAt(upToDate) })
	designated := slices.MaxFunc(followers, func(a, b NodeID) int { return learners[a].acked.Compare(learners[b].acked) })
	for _, id := range r.peers {
		if learners[id].stage == upToDate {
			r.redirectLearner(id, designated, out)
		}
	}
	r.acceptDesignation(now, designated, out)
}

// redirectLearner closes the connection to a learner. It names the next leader if the learner has activated the change.
func (r *Replica) redirectLearner(id, leader NodeID, out *Output) {
	if r.leaderState.learners[id].stage != upToDate {
		r.closeLearner(id, out)
		return
	}
	r.sendToLearner(id, Message{Type: Close, Leader: leader}, out)
	r.removeLearner(id)
}

// acceptsLearner reports whether a leader accepts FOLLOWERINFO or OBSERVERINFO (LearnerHandler.run). The role must be the
// configured one, because followers and observers expect different packets.
func (r *Replica) acceptsLearner(id NodeID, m *Message) bool {
	return r.isPeer(id) && r.observes(id) == (m.Type == ObserverInfo) && m.Version <= r.active.version
}

// --- all servers: QuorumPeer.processReconfig

// acceptDesignation skips the election. The designated leader still needs discovery and synchronization, in a new epoch.
func (r *Replica) acceptDesignation(now Time, leader NodeID, out *Output) {
	r.leaveRole(out)
	r.startLooking(out)
	r.proposedVote = Vote{Leader: leader, Zxid: r.active.zxid(), PeerEpoch: r.currentEpoch}
	r.decide(now, r.proposedVote, out)
}

// Members returns the active configuration, and the pending one if there is one.
func (r *Replica) Members() (committed, latest protocols.Configuration) {
	return r.members.Configuration(), cmp.Or(r.pending.Configuration, r.members.Configuration())
}

// observes reports whether a server is an observer in the active configuration.
func (r *Replica) observes(id NodeID) bool {
	return !r.isVoter(id) && slices.Contains(r.members.Observers, id)
}

// recordChanges looks for a pending configuration among new entries of the log.
func (r *Replica) recordChanges(entries []Entry) {
	for i := range entries {
		if c, ok := protocols.LoggedChange(&entries[i].Command); ok && versionOf(entries[i].ID) > r.active.version {
			r.setConfigurations(r.active, configuration{c.To, versionOf(entries[i].ID)})
		}
	}
}

// discardPending forgets the pending configuration if its entry has left the log.
func (r *Replica) discardPending() {
	if _, found := r.history.UpTo(r.pending.zxid()); !found {
		r.setConfigurations(r.active, configuration{})
	}
}

// activatePending activates the pending configuration once it is committed: at COMMITANDACTIVATE or INFORMANDACTIVATE, or
// with the history of a new leader. All later acknowledgements wait for the write.
func (r *Replica) activatePending(out *Output) {
	if r.committed.Less(r.pending.zxid()) {
		return
	}
	if t := &r.leaderState.transition; r.role == protocols.Leader {
		t.old, t.upTo = r.members.Configuration(), r.history.Last()
	}
	r.activate(r.pending, out)
	r.writeRegisters(out)
}

// activateCommitted activates the changes that were committed while a learner synchronized (ZOOKEEPER-2172). The caller
// writes them together with these entries, so a log never has two pending changes.
func (r *Replica) activateCommitted(entries []Entry, out *Output) {
	for i := range entries {
		if c, ok := protocols.LoggedChange(&entries[i].Command); ok {
			r.activate(configuration{c.To, versionOf(entries[i].ID)}, out)
		}
	}
}

// activate makes a committed configuration the active one, if it is newer. The next write stores it.
func (r *Replica) activate(c configuration, out *Output) {
	if c.version <= r.active.version {
		return
	}
	if r.pending.version <= c.version {
		r.pending = configuration{}
	}
	r.setConfigurations(c, r.pending)
	out.Emit(Event{Kind: protocols.Reconfigured, Epoch: uint64(c.Configuration)})
}

func (r *Replica) setConfigurations(active, pending configuration) {
	r.active, r.pending, r.members = active, pending, protocols.Members{Voters: r.cfg.Voters, Observers: r.cfg.Observers}
	if active.version != 0 {
		r.members = active.Members()
	}
	r.electorate = r.members.Voters
	if pending.version != 0 {
		r.electorate = slices.DeleteFunc(append([]NodeID{r.cfg.ID}, r.peers...), func(id NodeID) bool { return !r.hasVote(id) })
	}
}
