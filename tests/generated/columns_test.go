package generated

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"raftzab/internal/results"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A columnOracle checks the row of a trial against its trace, for one reading of the faults.
type columnOracle struct {
	*faultOracle
	*reading
	row   *results.Trial
	terms []leadership
}

// A leadership is the time from the activation of a leader to the activation of the next one.
type leadership struct {
	leader    NodeID
	epoch     uint64
	from, to  Time         // the field to is never for the last leadership
	successor *trace.Event // the activation of the next leader, or nil
}

func (h *history) leaderships() (all []leadership) {
	activations := h.activations()
	for i, e := range activations {
		l := leadership{leader: e.Node, epoch: e.Epoch, from: e.At, to: never}
		if i+1 < len(activations) {
			l.successor, l.to = &activations[i+1], activations[i+1].At
		}
		all = append(all, l)
	}
	return all
}

// number returns the value of a column. It returns false if the column is empty.
func (o *columnOracle) number(name string) (float64, bool) {
	x, ok := o.row.Value(name).(results.Number)
	return float64(x), ok && !math.IsNaN(float64(x))
}

var empty = math.NaN()

func inMilliseconds(t Time) float64 { return float64(t) / 1e6 }

// expect returns an error if a column does not have the given value.
func (o *columnOracle) expect(name string, want float64) error {
	if got, ok := o.number(name); o.row.Value(name) != nil && (ok == math.IsNaN(want) || math.Abs(got-want) > 0.0011) {
		return fmt.Errorf("%s is %v, but the trace gives %v", name, got, want)
	}
	return nil
}

func firstError(errs ...error) error {
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return errs[i]
	}
	return nil
}

func (o *columnOracle) check() error {
	if len(o.plans) == 0 {
		return firstError(o.checkProbes(), o.checkFirstElection(), o.checkTraffic())
	}
	if len(o.moments) > 0 {
		o.beginProbes(o.moments[0].at)
	}
	return firstError(o.checkProbes(), o.checkFailover(), o.checkWait(), o.checkOutcome(), o.checkObservation(), o.checkTraffic(),
		o.checkIdle(o.reading, o.row), o.checkStory())
}

// checkFirstElection checks a trial without faults, which measures the first election.
func (o *columnOracle) checkFirstElection() error {
	var highest uint64
	for _, n := range o.Nodes {
		highest = max(highest, uint64(n.Term))
	}
	for i, l := range o.terms {
		if l.epoch >= highest {
			return firstError(o.expect("elect_ms", inMilliseconds(l.from)), o.expect("leader", float64(l.leader)),
				o.newElection(0, 0, &o.activations()[i], o.fixedVoters).check(o.row))
		}
	}
	return o.expect("elect_ms", empty)
}

// checkFailover checks that the failover is measured from the right fault, and that its columns are right.
func (o *columnOracle) checkFailover() error {
	causes, mayBeEmpty := o.possibleCauses()
	elect, ok := o.number("elect_ms")
	if !ok && mayBeEmpty {
		return nil
	}
	var texts []string
	var err error
	for _, c := range causes {
		index := o.plans[c.plan].index
		if ok && c.successor != nil && o.isMeasuredFrom(c.at, c.leadership, o.row) {
			err = firstError(o.expect("cause", float64(index)), o.checkPhases(c), o.checkVoteMessages(c))
			if err == nil {
				return nil
			}
		}
		if c.successor != nil {
			length := inMilliseconds(c.to - o.lastCommit(c.at, c.leadership, o.row))
			texts = append(texts, fmt.Sprintf("%v (fault[%d] at %v)", length, index, time.Duration(c.at)))
		}
	}
	return firstError(err, fmt.Errorf("elect_ms is %v, but the trace allows only [%s]", elect, strings.Join(texts[max(0, len(texts)-6):], ", ")))
}

// checkPhases checks the columns of a failover that is measured from the given cause.
func (o *columnOracle) checkPhases(c cause) error {
	detected, elected, votes := never, never, 0.0
	v := o.viewBefore(c.at)
	stoppedAfter := o.viewBefore(c.at + 1).stopped()
	unclear := v.stopped() ^ stoppedAfter // another fault stops or resumes these servers at the same instant
	if detect, _ := o.number("detect_ms"); detect != 0 {
		unclear = 0
	}
	for _, id := range (o.voters&^v.stopped()&^stoppedAfter | o.voters&unclear).servers() {
		if v.status[id].Role == protocols.Candidate {
			detected = c.at
		}
	}
	for _, e := range o.events {
		if e.At < c.at {
			continue
		}
		if e.Type == protocols.Activated.String() && e.Epoch == c.successor.Epoch {
			break
		}
		switch {
		case strings.HasPrefix(e.Text, "is candidate") && e.Node != c.leader && o.voters.has(e.Node):
			detected = min(detected, e.At)
		case e.Type == protocols.Elected.String() && e.Node == c.successor.Node:
			elected = e.At
		case e.Type == protocols.VoteCast.String():
			votes++
		}
	}
	detect, vote, activate := empty, empty, empty
	start := o.lastCommit(c.at, c.leadership, o.row)
	if detected != never {
		detected = max(detected, start)
		detect = inMilliseconds(detected - start)
	}
	if detected <= elected && elected != never {
		vote, activate = inMilliseconds(elected-detected), inMilliseconds(c.to-elected)
	}
	if votes == 0 {
		votes = empty
	}
	return firstError(o.expect("leader", float64(c.successor.Node)), o.expect("leader_stayed", 0), o.expect("detect_ms", detect),
		o.expect("vote_ms", vote), o.expect("activate_ms", activate), o.expect("votes", votes),
		o.checkFailoverTime(c.at, c.leadership, o.row), o.newElection(c.at, c.epoch, c.successor, o.fixedVoters).check(o.row))
}

func (o *columnOracle) fixedVoters(Time) set { return o.voters }

// outageAfter returns the time from t until a probe's write is acknowledged that was sent at t or later.
func (o *columnOracle) outageAfter(t Time) float64 {
	if wait := waitAt(t, o.probeWrites()); wait != never {
		return inMilliseconds(wait)
	}
	return empty
}

// checkWait checks the longest wait.
func (o *columnOracle) checkWait() error {
	if len(o.moments) == 0 {
		return o.expect("longest_wait_ms", empty)
	}
	first := o.moments[0].at
	return o.checkLongestWait(o.row, first, o.onlyKills(new(o.viewBefore(first)).leader()))
}

// checkOutcome checks the columns outcome and leader_stayed, and the outage of a leader that stayed.
func (o *columnOracle) checkOutcome() error {
	_, elected := o.number("elect_ms")
	_, hasOutage := o.number("outage_ms")
	stayed, _ := o.number("leader_stayed")
	censored := o.row.Outcome == results.Censored
	lasting := o.Staged() || o.hasLastingColumn()
	if len(o.terms) == 0 || len(o.moments) == 0 {
		return o.expect("elect_ms", empty)
	}
	last, v := o.terms[len(o.terms)-1], o.views[len(o.views)-1]
	v.down |= o.history.state.failing // these servers cannot acknowledge another write
	worksNow := v.isWorking(last.leader, last.epoch, o.voters)
	v.outages = o.moments[len(o.moments)-1].foreground
	leads := v.leader() == last.leader && v.reaches(last.leader, o.voters).size() > o.voters.size()/2
	switch {
	case censored && o.Observe == 0 && o.end < o.Limit.Time()-o.timeout() && worksNow && o.voters > 1:
		return fmt.Errorf("the trial is censored, but ends at %v, before limit", time.Duration(o.end))
	case elected && censored && !lasting && (hasOutage || !o.probed) && o.Observe == 0 && !o.hasPendingFault():
		return fmt.Errorf("the trial is censored, although everything is measured")
	case elected:
		return nil
	case stayed == 1 && !leads:
		return fmt.Errorf("leader_stayed is 1, but server %d does not lead a majority at the end", last.leader)
	case stayed == 1:
		return o.checkStayed(last)
	case !leads && !censored && o.Observe == 0:
		return fmt.Errorf("the outcome is %s, but no leader has stayed or was elected", o.row.Outcome)
	case worksNow && !o.isUnclear() && !lasting && last.from < o.firstMoment() && (!censored || !o.probed && o.Observe == 0):
		return firstError(o.expect("leader_stayed", 1), fmt.Errorf("the trial is %s, although the leader has stayed", o.row.Outcome))
	}
	return nil
}

// firstMoment returns the time of the first fault, or of the chosen fault. It returns 0 if that fault has not begun.
func (o *columnOracle) firstMoment() Time {
	if i := slices.IndexFunc(o.moments, func(m moment) bool { return o.measured < 0 || o.counts(m.plan) }); i >= 0 {
		return o.moments[i].at
	}
	return 0
}

// hasLastingColumn reports whether the scenario asks for a column that decides when the trial ends.
func (o *columnOracle) hasLastingColumn() bool {
	return slices.ContainsFunc(o.Columns, func(name string) bool {
		return results.ColumnOf(name).Lasting || strings.HasPrefix(name, "minority_")
	})
}

func (o *columnOracle) hasPendingFault() bool {
	return slices.ContainsFunc(o.progress[:len(o.plans)], func(g progress) bool { return !g.begun })
}

// timeout returns the longest time that a follower waits for its leader.
func (h *history) timeout() Time {
	if h.cell.System == "zab" {
		return h.Zab.Tick.Time() * Time(h.Zab.SyncLimit)
	}
	return h.Raft.ElectionTimeout.Max.Time()
}

// checkStayed checks a trial in which the leader has kept its office.
func (o *columnOracle) checkStayed(l leadership) error {
	for i, p := range o.plans {
		switch g := &o.progress[i]; {
		case o.Observe > 0 || o.voters == 1 || o.measured >= 0:
		case p.isBackground() && o.hasLastingColumn(): // such a trial ends when its columns are complete
		case !g.begun && p.due > o.end+o.timeout():
			return fmt.Errorf("the leader has stayed, but the trial ends before fault[%d]", p.index)
		case g.failing.has(l.leader) && g.began+2*o.timeout() < o.end:
			return fmt.Errorf("the leader has stayed, although its next fsync fails since fault[%d]", p.index)
		}
	}
	// The outage counts from some fault, and is at least as long as after each fault that stopped the leader.
	outage, ok := o.number("outage_ms")
	isExplained := !ok || o.workloadWrites() // see TestAWorkloadMeasuresTheFailover
	for i, m := range o.moments {
		after := o.outageAfter(m.at)
		if o.plans[m.plan].Fail { // times count from the fault, not from the fsync that fails
			after = o.outageAfter(o.progress[m.plan].began)
		}
		isExplained = isExplained || math.Abs(after-outage) < 0.0011
		if o.counts(m.plan) && o.stopsLeader(i, l) && (after > outage+0.0011 || !ok && !math.IsNaN(after) && o.row.Outcome == results.OK && o.Observe == 0) {
			return fmt.Errorf("outage_ms is %v, but it is %v after fault[%d]", outage, after, o.plans[m.plan].index)
		}
	}
	if !isExplained {
		return fmt.Errorf("outage_ms is %v, but no fault is followed by such an outage", outage)
	}
	return nil
}

// checkObservation checks the columns that cover the time observe.
func (o *columnOracle) checkObservation() error {
	if o.Observe == 0 || len(o.moments) == 0 {
		return nil
	}
	from := o.moments[0].at
	to := from + o.Observe.Time()
	if to > o.Limit.Time() {
		return o.expect("leader_changes", empty)
	}
	changes := 0.0
	for _, l := range o.terms {
		if from <= l.from && l.from <= to {
			changes++
		}
	}
	highestEpoch := func(v view) (epoch uint64) {
		for _, id := range (o.servers &^ v.stopped()).servers() {
			epoch = max(epoch, v.status[id].Epoch)
		}
		return epoch
	}
	first, last := highestEpoch(o.viewBefore(from)), highestEpoch(o.viewBefore(to+1))
	if o.expect("terms", float64(max(first, last)-first)) != nil { // a fault at the very end may or may not count
		last = highestEpoch(o.viewBefore(to))
	}
	return firstError(o.expect("leader_changes", changes), o.expect("terms", float64(max(first, last)-first)))
}
