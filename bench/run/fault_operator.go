package run

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/bench"
	"raftzab/bench/fault"
	"raftzab/internal/system/catalog"
	"raftzab/protocols"
	"raftzab/results"
)

// An operator asks the leader for the changes of the members, one at a time, and measures them. It repeats a request until
// the change is committed or finally refused. Only then do targets, clients and meters use the new members.
type operator struct {
	baseMeter
	steps    []protocols.Change // what is left of the current fault
	server   NodeID             // its target
	mustHave protocols.EntryID  // see mayAsk
	last     protocols.RequestID

	// The last request is open while the same leader is in office.
	asked   NodeID
	epoch   uint64
	retryAt Time

	firstAt, committedAt Time
	refused              int
	reasons              []string // of the refusals, without repetitions
}

// changeColumns are the columns that the operator fills.
var changeColumns = []string{"change_ms", "changes_refused", "members"}

const operatorPause = Time(10_000_000) // between a refusal and the next request

func (o *operator) reset(h *trialHandler) bool {
	s := &h.cell.Settings
	*o = operator{last: protocols.RequestID{Session: uint32(s.possibleVoters()) + 1}}
	return s.ChangesMembers() || s.hasColumn(changeColumns...)
}

// begin starts the change of a fault. It reports false if the server already has the wanted role.
func (o *operator) begin(now Time, f *FaultSpec, id NodeID) bool {
	h := o.trial
	from := h.members().Configuration()
	o.server, o.mustHave = id, protocols.EntryID{}
	switch {
	case f.Kind == fault.Remove:
		o.steps = []protocols.Change{{To: from.Without(id)}}
	case f.Role == "observer":
		o.steps = []protocols.Change{{To: from.WithObserver(id)}}
	case f.Ready && !from.IsMember(id) && h.failover.protocol == "raft": // a spare of Zab already follows
		o.steps = []protocols.Change{{To: from.WithObserver(id)}, {To: from.WithVoter(id), WhenReady: true}}
	default:
		o.steps = []protocols.Change{{To: from.WithVoter(id), WhenReady: f.Ready}}
	}
	if o.steps[0].To == from {
		o.steps = nil
		return false
	}
	o.firstAt, h.scheduler.plans.changing = cmp.Or(o.firstAt, now), true
	return true
}

func (o *operator) wake(now Time) Time {
	if len(o.steps) == 0 {
		return 0
	}
	h := o.trial
	leader := fault.Leading(h.cell.Settings.serverCount(), h.sys) // the newcomer may lead
	if now < o.retryAt || !h.members().IsVoter(leader) && !o.steps[0].To.IsVoter(leader) {
		return now + retryInterval
	}
	if status, _ := h.sys.Status(leader); (o.asked == protocols.None || status.Epoch > o.epoch) && o.mayAsk(&status) {
		o.last.Seq++
		o.steps[0].ID, o.asked, o.epoch = o.last, leader, status.Epoch
		h.submit(now, leader, bench.Request{Command: o.steps[0].Command()})
	}
	return now + retryInterval
}

// mayAsk waits for the newcomer of a change with WhenReady, for the two products whose leaders cannot do that. The newcomer
// must serve, and have what the leader had committed at first.
func (o *operator) mayAsk(leader *protocols.Status) bool {
	if system := o.trial.cell.System; !o.steps[0].WhenReady || system != "hashicorp" && system != "zookeeper" {
		return true
	}
	o.mustHave = cmp.Or(o.mustHave, leader.Committed)
	status, up := o.trial.sys.Status(o.server)
	return up && status.Active && !status.Committed.Less(o.mustHave)
}

func (o *operator) onReply(now Time, r *bench.Reply) {
	if r.ID != o.last || len(o.steps) == 0 {
		return
	}
	h := o.trial
	o.asked = protocols.None
	switch {
	case r.Outcome == bench.OK:
		h.scheduler.setMembers(o.steps[0].To)
		if h.load != nil {
			h.load.clients.SetMembers(*h.members())
		}
		o.steps, o.committedAt = o.steps[1:], now
	case r.Outcome == bench.Refused && protocols.Admission(r.Value).IsFinal():
		o.steps = nil
		o.refused++
		if reason := catalog.RefusalReason(protocols.Admission(r.Value), r.Version); !slices.Contains(o.reasons, reason) {
			o.reasons = append(o.reasons, reason)
		}
	default:
		o.retryAt = now + operatorPause
	}
	h.scheduler.plans.changing = len(o.steps) > 0
}

func (o *operator) isDone(bool) bool {
	return len(o.steps) == 0 && !slices.ContainsFunc(o.trial.scheduler.plans.plans, pendingPlan.isChange)
}

func (o *operator) report(row *results.Trial) {
	row.ChangesRefused, row.Members = results.Number(o.refused), results.Number(len(o.trial.members().Voters))
	row.Refusals = strings.Join(o.reasons, "; ")
	switch {
	case len(o.steps) > 0:
		row.Outcome = results.Censored
	case o.committedAt != 0:
		row.ChangeMS = milliseconds(o.committedAt - o.firstAt)
	}
}
