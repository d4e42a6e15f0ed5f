package raft

import (
	"cmp"
	"math"
	"slices"

	"raftzab/protocols"
)

// This file implements chapter 4 of the dissertation. A change adds or removes at most one voter, so each old majority
// overlaps each new one (4.1). A configuration is an entry of the log. A server uses the last configuration in its log,
// whether committed or not. It answers the requests of all servers, because its own configuration may be outdated.

var _ protocols.Reconfigurer[Message] = (*Replica)(nil)

// membership is the part of a Replica that only changes of the members need.
type membership struct {
	inSnapshot protocols.Configuration // as of the snapshot's last entry; 0 means the members of Config
	changes    []change                // the configurations in the log after the snapshot

	// Leader state.
	leaving []departure
	catchUp catchUpRound
}

type change struct {
	index uint64
	to    protocols.Configuration
}

// A departure is a removed server to which the leader still sends. Without the news of its removal, the server would time
// out and depose the leader (4.2.3).
type departure struct {
	id       protocols.NodeID
	index    uint64         // the entry that removes it
	round    uint64         // the first round of heartbeats after the commit of that entry; 0 before
	deadline protocols.Time // end of the attempts
}

// A catchUpRound lasts until a learner has all entries that the leader had when the round began (4.2.1).
type catchUpRound struct {
	learner protocols.NodeID
	last    uint64
	began   protocols.Time

	previousWasShort bool // the previous round took less than an election timeout
}

// --- leader

// Reconfigure appends a configuration to the log. The new majority commits it (figure 4.1).
func (r *Replica) Reconfigure(now protocols.Time, c protocols.Change, out *Output) protocols.Admission {
	admission := r.admit(now, c)
	if admission == protocols.Accepted {
		r.changes = append(r.changes, change{r.log.Last().Index + 1, c.To})
		r.catchUp = catchUpRound{}
		r.recordDepartures()
		r.useConfiguration(now, out)
		r.propose([]protocols.Command{c.Command()}, out)
	}
	r.setWake(out)
	return admission
}

// admit decides whether a change may begin.
//
// A leader must first commit an entry of its own term. The dissertation lacked this rule (raft-dev, July 2015). Without it,
// the uncommitted changes of two leaders can have majorities that do not overlap.
func (r *Replica) admit(now protocols.Time, c protocols.Change) protocols.Admission {
	switch _, latest := r.Members(); {
	case r.role != protocols.Leader || r.transferee != protocols.None:
		return protocols.NotLeader
	case !r.isActive():
		return protocols.NotLeader
	case r.isChanging():
		return protocols.ChangePending
	case !c.To.IsValid() || latest.ChangedVoters(c.To) > 1 || slices.Max(r.members.All()) > protocols.MaxChangingServers:
		return protocols.InvalidChange
	}
	for _, id := range c.To.Members().Voters {
		if c.WhenReady && !r.members.IsVoter(id) && !r.hasCaughtUp(id, now) {
			return protocols.CatchingUp
		}
	}
	return protocols.Accepted
}

// hasCaughtUp reports whether a learner's last round took less than an election timeout (4.2.1), and its current round still
// can. The first call for a learner begins its rounds.
func (r *Replica) hasCaughtUp(id protocols.NodeID, now protocols.Time) bool {
	if r.catchUp.learner != id {
		r.catchUp = catchUpRound{learner: id, last: r.log.Last().Index, began: now}
	}
	return r.catchUp.previousWasShort && r.isShortRound(now)
}

func (r *Replica) isShortRound(now protocols.Time) bool {
	return now-r.catchUp.began < r.cfg.ElectionTimeout.Min
}

// recordCatchUp runs after each response. If the learner has all entries of its round, the next round begins.
func (r *Replica) recordCatchUp(now protocols.Time, p *progress) {
	if p.id == r.catchUp.learner && p.matchIndex >= r.catchUp.last {
		r.catchUp = catchUpRound{learner: p.id, last: r.log.Last().Index, began: now, previousWasShort: r.isShortRound(now)}
	}
}

// inheritMembership prepares a new leader, which may have to complete the change of an earlier one.
func (r *Replica) inheritMembership(now protocols.Time) {
	r.catchUp = catchUpRound{}
	if r.hasChanged() {
		r.leaving = nil
		r.recordDepartures()
		r.arrangeProgress(now)
	}
}

// recordDepartures records the servers that an uncommitted change removes.
func (r *Replica) recordDepartures() {
	if !r.isChanging() {
		return
	}
	last := r.changes[len(r.changes)-1]
	before := r.configurationAt(last.index - 1).Members()
	for _, id := range before.All() {
		if !last.to.IsMember(id) {
			r.leaving = append(r.leaving, departure{id: id, index: last.index})
		}
	}
}

// dismissRemoved runs before a round of heartbeats. The leader stops sending to each server that knows that its removal is
// committed, or has had an election timeout to learn it.
func (r *Replica) dismissRemoved(now protocols.Time) {
	if len(r.leaving) == 0 {
		return
	}
	for i := range r.leaving {
		if d := &r.leaving[i]; d.round == 0 && d.index <= r.commitIndex {
			d.round, d.deadline = r.round+1, now+r.cfg.ElectionTimeout.Min
		}
	}
	r.leaving = slices.DeleteFunc(r.leaving, func(d departure) bool {
		p := r.progressOf(d.id)
		return d.round != 0 && (now >= d.deadline || p.ackedRound >= d.round && p.matchIndex >= d.index)
	})
	r.arrangeProgress(now)
}

// yieldIfRemoved ends the term of a leader that has committed the loss of its vote (4.2.2). Until then it leads without
// counting itself. Its last heartbeat announces the commit.
func (r *Replica) yieldIfRemoved(now protocols.Time, out *Output) {
	if r.role == protocols.Leader && !r.isChanging() {
		r.broadcastHeartbeat(now, out)
		r.leader = protocols.None
		r.setRole(protocols.Observer, now, out)
	}
}

// --- all servers

// Members returns the last configuration that this server knows to be committed, and the one that it uses.
func (r *Replica) Members() (committed, latest protocols.Configuration) {
	return r.configurationAt(r.commitIndex), r.members.Configuration()
}

// hasChanged reports whether the log or the snapshot has any configuration.
func (r *Replica) hasChanged() bool { return r.inSnapshot != 0 || len(r.changes) > 0 }

// isChanging reports whether the last configuration in the log is not known to be committed.
func (r *Replica) isChanging() bool {
	return len(r.changes) > 0 && r.changes[len(r.changes)-1].index > r.commitIndex
}

// mayCampaign reports whether this server starts elections. A server that has lost its vote does so until it knows of the
// commit. It may be the only one that has the entry, and then no other server can win (4.2.2, figure 4.6).
func (r *Replica) mayCampaign() bool {
	return r.canVote || r.isChanging() && r.configurationAt(r.changes[len(r.changes)-1].index-1).IsVoter(r.cfg.ID)
}

// holdBackIfOutdated runs when this server rejects a leader or candidate whose log has the given entry. If that log is newer
// and its server is no voter here, this server has missed changes. Its requests for votes may reach no current voter, and its
// term could outrun theirs forever. So it waits until they have overtaken it. The dissertation does not have this rule.
func (r *Replica) holdBackIfOutdated(now protocols.Time, sender protocols.NodeID, has protocols.EntryID) {
	if r.role == protocols.Candidate && !r.members.IsVoter(sender) && r.log.Last().Less(has) {
		r.electionAt = now + 3*r.cfg.ElectionTimeout.Max
	}
}

// configurationAt returns the members as of an entry. The entry must not precede the snapshot.
func (r *Replica) configurationAt(index uint64) protocols.Configuration {
	for _, c := range slices.Backward(r.changes) {
		if c.index <= index {
			return c.to
		}
	}
	return cmp.Or(r.inSnapshot, new(r.cfg.members()).Configuration())
}

// recordChanges records the configurations among the last entries of the log, and reports whether there are any.
func (r *Replica) recordChanges(es []protocols.Entry) (found bool) {
	for i := range es {
		if c, ok := protocols.LoggedChange(&es[i].Command); ok {
			r.changes, found = append(r.changes, change{es[i].ID.Index, c.To}), true
		}
	}
	return found
}

// discardChanges falls back to an earlier configuration if a truncation has removed the last one (4.1).
func (r *Replica) discardChanges(now protocols.Time, out *Output) {
	if i := slices.IndexFunc(r.changes, func(c change) bool { return c.index > r.log.Last().Index }); i >= 0 {
		r.changes = r.changes[:i]
		r.useConfiguration(now, out)
	}
}

// compactChanges moves the changes that a new snapshot covers into that snapshot (chapter 5).
func (r *Replica) compactChanges() {
	for len(r.changes) > 0 && r.changes[0].index <= r.snapshot.At.Index {
		r.inSnapshot, r.changes = r.changes[0].to, r.changes[1:]
	}
}

// installConfiguration replaces all configurations with that of the leader's snapshot.
func (r *Replica) installConfiguration(c protocols.Configuration, now protocols.Time, out *Output) {
	if c != 0 || r.hasChanged() {
		r.inSnapshot, r.changes = c, nil
		r.useConfiguration(now, out)
	}
}

// recoverConfiguration finds the members after a start. The argument is the configuration of the snapshot.
func (r *Replica) recoverConfiguration(c protocols.Configuration) {
	r.inSnapshot, r.members = c, r.cfg.members()
	r.recordChanges(r.entriesAfter(r.snapshot.At.Index))
	if r.hasChanged() {
		r.members = r.configurationAt(r.log.Last().Index).Members()
	}
}

// useConfiguration makes the last configuration decide all majorities from now on.
func (r *Replica) useConfiguration(now protocols.Time, out *Output) {
	latest := r.configurationAt(math.MaxUint64)
	r.members = latest.Members()
	r.arrangeProgress(now)
	out.Emit(protocols.Event{Kind: protocols.Reconfigured, Epoch: uint64(latest)})
	if r.role != protocols.Leader {
		r.setRole(r.passiveRole(), now, out)
	}
}

// arrangeProgress makes r.progress list the voters, the learners, this server and the leaving servers, each once. It
// invalidates all pointers into the old list.
func (r *Replica) arrangeProgress(now protocols.Time) {
	ids := append(r.members.All(), r.cfg.ID)
	for _, d := range r.leaving {
		ids = append(ids, d.id)
	}
	all := make([]progress, 0, len(ids))
	for i, id := range ids {
		if i < len(r.members.Voters)+len(r.members.Observers) || !slices.Contains(ids[:i], id) {
			all = append(all, *cmp.Or(r.progressOf(id), &progress{id: id, nextIndex: r.log.Last().Index + 1, heardAt: now}))
		}
	}
	r.progress, r.scratch = all, make([]uint64, len(all))
	r.self, r.canVote = r.progressOf(r.cfg.ID), r.members.IsVoter(r.cfg.ID)
}
