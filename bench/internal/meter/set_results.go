package meter

import (
	"raftzab/internal/results"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// IsDone reports whether all measurements are complete.
func (s *Set) IsDone() bool {
	if s.cfg.Observe > 0 {
		return s.availability.ended
	}
	noMoreFaults := s.cluster.faults.Next() == 0
	for _, m := range s.inUse {
		if !m.isDone(noMoreFaults) {
			return false
		}
	}
	// A trial that measures a recovery ends with it, and does not wait two timeouts to see that the leader stays.
	if r := &s.recovery; r.enabled && (r.t0 != 0 || !noMoreFaults) {
		return r.hasRecovered() && (s.cause.isDone() || s.cause.leaderHasSurvived())
	}
	return s.cause.isDone()
}

// IsOver reports whether a trial whose measurements are complete has nothing else to wait for.
func (s *Set) IsOver() bool {
	return !s.cfg.AwaitsRecovery || s.cluster.isOver && !s.wait.isLongestOpen()
}

// OnlyAwaitsElection reports whether time alone can change no measurement, because a fault still holds the leader, which has
// no successor yet.
func (s *Set) OnlyAwaitsElection() bool {
	return s.cfg.Observe == 0 && s.cause.open && s.failover.winner == 0 && s.story.calmSince == 0 && s.cause.suspectInForce()
}

// GiveUpAt returns the end of a trial whose cluster cannot recover, or 0.
func (s *Set) GiveUpAt() Time { return s.story.giveUpAt }

// WindowEnd returns the end of the observed window, or 0 if it has not begun.
func (s *Set) WindowEnd() Time { return s.availability.end }

// LeaderWasHit reports whether a fault has hit the leader, apart from background faults that come before other faults.
func (s *Set) LeaderWasHit() bool { return s.cause.hitForGood }

// HasOtherResult reports whether a background fault has caused a failover, or a recovery is under way.
func (s *Set) HasOtherResult() bool { return s.cause.hasBackgroundRow || s.recovery.inProgress() }

// An Election describes the failover that is being measured. The time of a step is 0 until the step has happened.
type Election struct {
	Begun             bool
	OldLeader, Winner NodeID

	BeganAt, DetectedAt, WonAt, ActiveAt Time
}

// Election returns the present state of the failover.
func (s *Set) Election() Election {
	m := &s.failover
	return Election{Begun: m.begun, OldLeader: m.oldLeader, Winner: m.winner,
		BeganAt: m.t0, DetectedAt: m.detection(), WonAt: m.nodes[m.winner].electedAt, ActiveAt: m.activeAt}
}

// Marks returns trace marks for the beginning of the failover, and for the end of each reported phase.
func (e Election) Marks() (marks []trace.Mark) {
	if !e.Begun {
		return nil
	}
	marks = append(marks, trace.Mark{At: e.BeganAt, Name: "begin"})
	if e.DetectedAt != 0 {
		marks = append(marks, trace.Mark{At: e.DetectedAt, Name: "detect"})
	}
	if e.Winner == protocols.None {
		return marks
	}
	if e.DetectedAt != 0 && e.WonAt >= e.DetectedAt {
		marks = append(marks, trace.Mark{At: e.WonAt, Name: "vote"})
	}
	return append(marks, trace.Mark{At: e.ActiveAt, Name: "activate"})
}

// FailoverRow returns a row with the columns of the failover, and no others. It is valid until the next call.
func (s *Set) FailoverRow() *Row {
	s.cause.report(&s.row)
	return &s.row
}

// Report fills the columns of the faults and of the optional meters.
func (s *Set) Report(row *Row) {
	faults := s.cluster.faults
	row.IdleFaults = faults.IdleFaults()
	if s.cfg.hasColumn("roles") {
		row.Roles = faults.Roles()
	}
	for _, m := range s.inUse {
		m.report(row)
	}
	if faults.IsRolling() {
		row.Outcome = results.Censored
	}
	if s.workloadEndedAt != 0 && s.workloadEndedAt < s.cluster.now {
		s.restoreWindowEnd(row)
	}
	// Some meters always run, but a file must not have the state of a column that the scenario has not asked for.
	row.States.Remove(func(name string) bool {
		return results.ColumnOf(name).Group == "columns" && !s.cfg.hasColumn(name)
	})
}

// ReportOutOfMemory records when a server ran out of memory, or a lower bound if that time is 0.
func (s *Set) ReportOutOfMemory(row *Row, at Time) {
	switch {
	case !s.cfg.hasColumn("out_of_memory_ms"):
	case s.availability.begun:
		s.cluster.reportTime(row, "out_of_memory_ms", &row.OutOfMemory, s.availability.t0, at)
	default:
		s.cluster.lacksStart(row, "out_of_memory_ms")
	}
}

// Moments returns the timeline, with one row per window and server. The given row identifies the trial.
func (s *Set) Moments(row *results.Trial) []results.Moment { return s.timeline.rows(row) }
