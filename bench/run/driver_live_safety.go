//go:build !js

package run

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftzab/bench"
	"raftzab/bench/internal/meter"
	"raftzab/bench/safety"
	"raftzab/internal/catalog"
	"raftzab/internal/column/loss"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// checkSafety reads the written keys, checks the history of the clients, and fills the row's columns on
// safety. It runs after all measurements of a trial, when the faults are repaired.
func (w *liveWorker) checkSafety(row *results.Trial) error {
	h, s := &w.handler, &w.cell.Settings
	if h.safety == nil {
		return nil
	}
	complete, err := w.readLast()
	result := w.checkHistory() // also after an error, because a violation can be its cause
	row.CheckedOps = results.Number(result.Ops)
	switch {
	case h.safety.History.Full():
		row.Safety = results.TooLarge
	case !complete:
		row.Safety = results.Unanswered
		h.record.Failure = cmp.Or(h.record.Failure, "the servers did not answer the last reads, although all faults were repaired")
	default:
		row.Safety = results.Passed
	}
	if countsLostWrites(s) && (row.Safety == results.Passed || result.LostKeys > 0) {
		row.WritesLost = results.Number(result.LostKeys)
	}
	return err
}

// checkHistory checks the operations of the trial. It stores a violation in w.violation, and in the trial's record.
func (w *liveWorker) checkHistory() safety.Result {
	h := &w.handler
	h.record.Ops = h.safety.History.Ops()
	result := h.safety.History.Check()
	h.record.Checked = result.Ops
	if result.Violation == nil {
		return result
	}
	v := &Violation{Cell: w.cell, What: result.Violation.Format(h.base, w.names())}
	if !v.IsMeasured() {
		h.record.Failure, h.record.Violation = v.What, result.Violation
	}
	w.noteViolation(v)
	return result
}

// A logFinding is what a comparison of the servers' logs has newly revealed.
type logFinding struct {
	what string // the violation with its proof, or ""
	lost int    // number of acknowledged writes
}

func (f logFinding) addTo(r *safety.Record) {
	r.Failure = strings.TrimSpace(r.Failure + "\n" + f.what)
	r.Violation = cmp.Or(r.Violation, &safety.Violation{Lost: f.lost > 0})
}

// checkLogs adds the servers' logs to the evidence of checkSafety, whose last reads reach only one server.
func (w *liveWorker) checkLogs(row *results.Trial) error {
	h, counts := &w.handler, countsLostWrites(&w.cell.Settings)
	if w.auditLogs == nil || counts && h.trial < 0 { // a warm-up has no row, so the first trial counts its losses
		return nil
	}
	found, err := w.auditLogs(w.cell)
	switch {
	case err != nil && counts:
		return err
	case err != nil && row.Safety == results.Passed:
		row.Safety = results.Uncompared
	case counts && !(row.WritesLost > results.Number(found.lost)):
		row.WritesLost = results.Number(found.lost)
	}
	if found.what != "" {
		v := &Violation{Cell: w.cell, What: found.what}
		if !v.IsMeasured() {
			found.addTo(h.record)
		}
		w.noteViolation(v)
	}
	return nil
}

// noteViolation keeps a violation for takeViolation. Several are joined with the gravest first, because the first line
// decides whether the run fails.
func (w *liveWorker) noteViolation(v *Violation) {
	if w.handler.trial < 0 {
		v.What += "\n  This happened in the unmeasured trial that warms up the servers."
	}
	switch earlier := w.violation; {
	case earlier == nil:
		w.violation = v
	case v.IsMeasured() || loss.IsOnlyInLogs(v.What):
		earlier.What += "\n" + v.What
	default:
		earlier.What = v.What + "\n" + earlier.What
	}
}

// takeViolation returns the violation noted since its last call, or nil. The violation counts for the given
// row, even if it occurred in the warm-up or in a try that was repeated.
func (w *liveWorker) takeViolation(row *results.Trial, trial int) *Violation {
	v := w.violation
	if v == nil {
		return nil
	}
	w.violation, v.Cell, v.Trial = nil, w.cell, trial
	if v.IsMeasured() && row.Outcome != results.Violated {
		row.Safety = results.Lost
	} else {
		row.Safety, row.Outcome = string(results.Violated), results.Violated
	}
	return v
}

// minPatience is the shortest time without an answered read after which the last reads are given up. A
// scenario with a longer limit waits for that limit, but at most for readyTimeout. Tests change the value.
var minPatience = 30 * time.Second

// readLast reads the keys that the history needs. It reports whether all reads were answered.
func (w *liveWorker) readLast() (complete bool, err error) {
	h := &w.handler
	if h.safety.History.Full() {
		return false, nil
	}
	h.safety.RetireKeys()
	r := &lastReader{trial: h, todo: h.safety.History.KeysToRead(), reading: map[protocols.RequestID]uint32{}, answeredAt: w.servers.Now(), timeout: firstTimeout}
	// ZooKeeper's library needs a round trip for each sync, one after the other. After the fence, local reads are as strong.
	if i := slices.IndexFunc(strongestReads, w.servers.SupportsRead); i >= 0 && w.cell.runtime() != catalog.JVM {
		r.mode = strongestReads[i]
	}
	patience := Time(min(max(time.Duration(w.cell.Settings.Limit), minPatience), readyTimeout))
	for !r.isDone() && w.servers.Now()-r.answeredAt < patience && w.ctx.Err() == nil {
		if err := w.servers.Run(r, w.servers.Now()+lastReadStep); err != nil {
			return false, err
		}
	}
	return r.isDone(), nil
}

// strongestReads lists the read modes for last reads, best first. The mode local is the last resort.
var strongestReads = []protocols.ReadMode{protocols.ReadIndex, protocols.ReadSync, protocols.ReadLeader}

const (
	lastReadStep = Time(2_000_000)     // how often the worker looks whether the last reads are done
	retryPause   = Time(10_000_000)    // time between a failure and the next try
	firstTimeout = Time(1_000_000_000) // time without replies that ends a try; it doubles whenever it expires
	maxReading   = 64                  // largest number of reads in flight
)

// A lastReader is a bench.Handler that reads keys after a trial. It uses the probes' sessions, because a
// further connection would take part in the next trial.
//
// Not every system has linearizable reads. So the reader first writes to a server, and reads at the same
// server after the acknowledgement. This write is called the fence. The server has then applied all writes
// that were acknowledged before the fence. After any failure the reader tries again with a new fence.
type lastReader struct {
	trial *trialHandler
	mode  protocols.ReadMode

	todo       []uint32                       // keys that are not being read and have no answer
	reading    map[protocols.RequestID]uint32 // keys of the reads in flight
	answeredAt Time                           // time of the last successful read

	tries    int
	node     NodeID // server of the current try; None between two tries
	fence    protocols.RequestID
	fenceAt  Time // start of the fence in the history
	fenced   bool // whether the fence is acknowledged
	deadline Time // when the current try times out, or when the next try begins
	timeout  Time
}

func (r *lastReader) isDone() bool { return r.fenced && len(r.todo)+len(r.reading) == 0 }

func (r *lastReader) Wake(now Time) Time {
	if now < r.deadline || r.isDone() {
		return 0 // the worker calls Wake at least once in lastReadStep
	}
	h := r.trial
	if r.node != protocols.None {
		h.sys.Disconnect(uint32(r.node), r.node)
		r.timeout *= 2
		r.endTry(now)
		return 0
	}
	// Every second try goes to the leader. The others go to all voters in turn, because the known leader can
	// be wrong.
	voters := possibleVoters(&h.cell.Settings)
	r.node = fault.Leading(voters, h.sys)
	if r.node == protocols.None || r.tries%2 == 1 {
		r.node = NodeID(r.tries/2%voters + 1)
	}
	r.tries++
	r.fence, r.deadline = h.meters.Probes.NextID(r.node), now+r.timeout
	h.submit(now, r.node, bench.Request{Command: protocols.Command{ID: r.fence, Op: kv.Put, Key: fenceKey(&h.cell.Settings),
		Size: 8, Value: meter.ValueOf(r.fence)}})
	r.fenceAt = h.safety.History.Now()
	return 0
}

// endTry gives up the current server.
func (r *lastReader) endTry(now Time) {
	for _, key := range r.reading {
		r.todo = append(r.todo, key)
	}
	clear(r.reading)
	r.node, r.fence, r.fenced, r.deadline = protocols.None, protocols.RequestID{}, false, now+retryPause
}

func (r *lastReader) Reply(now Time, reply bench.Reply) {
	h := r.trial
	h.safety.OnReply(now, reply)
	switch _, isRead := r.reading[reply.ID]; {
	case !isRead && reply.ID != r.fence: // a late reply to a client or to an earlier try
		return
	case reply.Outcome != bench.OK:
		r.endTry(now)
		return
	case isRead:
		delete(r.reading, reply.ID)
		r.answeredAt = now
	}
	r.fenced, r.deadline = true, now+r.timeout
	for ; len(r.todo) > 0 && len(r.reading) < maxReading; r.todo = r.todo[1:] {
		read := bench.Request{Command: protocols.Command{ID: h.meters.Probes.NextID(r.node), Op: kv.Get, Key: r.todo[0]}, Mode: r.mode}
		r.reading[read.ID] = read.Key
		h.safety.History.RequestLast(r.fenceAt, r.node, &read)
		h.sys.Submit(r.node, read)
	}
}

func (r *lastReader) Listen() protocols.EventSet            { return 0 }
func (r *lastReader) Observe(Time, NodeID, protocols.Event) {}
