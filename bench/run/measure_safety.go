package run

import (
	"fmt"
	"iter"
	"slices"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/kv"
	"raftzab/internal/system/declared"
	"raftzab/internal/trial/safety"
	"raftzab/protocols"
)

// A safetyMeter records what the clients of live servers see, from the servers' first start. During a trial
// it only records. The worker checks the history afterwards; see driver_live_safety.go.
//
// A later write to the same key can hide a lost write. If the replies have versions, the version of the later
// write still shows the loss. Otherwise the meter keeps writes from being overwritten: it replaces each key
// that no client reads by a new key, at every fault and at regular intervals.
type safetyMeter struct {
	history   *safety.History
	strict    check.Modes // read modes that promise linearizability
	versioned bool        // whether the replies have true versions

	lastUnread uint32            // the keys from 1 to this key have no readers
	replaced   map[uint32]uint32 // the current replacements of these keys
	replacedAt Time              // when the current replacements began
	nextKey    uint32            // the next key that was never used
}

// keyLifetime is how long a replacement of a key is used.
const keyLifetime = Time(100_000_000)

// newSafetyMeter returns a meter for new servers. It returns nil if the cell has neither probes nor clients.
func newSafetyMeter(cell *Cell) *safetyMeter {
	if s := &cell.Settings; s.Probe.Interval == 0 && s.Workload.Clients == 0 {
		return nil
	}
	return &safetyMeter{history: safety.New(), versioned: !cell.facts().NoVersions,
		replaced: map[uint32]uint32{}, nextKey: new(cell.Settings.workloadConfig("")).Limit()}
}

// reset prepares the meter for a trial. Cells that share servers can differ in their reads.
func (m *safetyMeter) reset(cell *Cell) {
	m.strict, m.lastUnread = cell.strictReads(), cell.Settings.fenceKey()
	if cell.Settings.Workload.Reads == 0 {
		m.lastUnread = m.nextKey
	}
	m.retireKeys()
}

// strictReads returns the read modes whose reads must be linearizable in the cell.
func (c *Cell) strictReads() check.Modes {
	facts, p := c.facts(), c.Settings.Declared
	switch {
	case facts.StaleReadIndex, p != nil && p.Linearizable != nil && !*p.Linearizable:
		return check.ModesOf()
	case p != nil && p.Client == declared.Maelstrom: // all modes send the same read
		return check.ModesOf(facts.Live.Reads...)
	case p != nil: // the scenario's settings for leases and for sync do not reach the program
		return check.ModesOf(protocols.ReadIndex)
	}
	return check.ModesOf(c.Settings.strictReadModes()...)
}

// ChecksReads reports whether the reads of the cell's workload promise linearizability, and are checked.
func (c *Cell) ChecksReads() bool { return c.strictReads().Has(c.Settings.Workload.mode()) }

// fenceKey returns the key of the write that precedes the last reads. No live client uses this key.
func (s *Settings) fenceKey() uint32 { return uint32(s.possibleVoters()) + 1 }

// retireKeys ends the use of the current replacements, so their last writes are never overwritten.
func (m *safetyMeter) retireKeys() { clear(m.replaced) }

// onRequest records a request just before it is sent. It may change the request's key.
func (m *safetyMeter) onRequest(now Time, to NodeID, r *bench.Request) {
	if r.Op == protocols.OpReconfigure {
		return
	}
	if !m.versioned && r.Key != splitBrainKey && r.Key <= m.lastUnread {
		if now-m.replacedAt >= keyLifetime {
			m.retireKeys()
			m.replacedAt = now
		}
		if m.replaced[r.Key] == 0 {
			m.replaced[r.Key] = m.nextKey
			m.nextKey++
		}
		r.Key = m.replaced[r.Key]
	}
	if r.Op == kv.Put || m.strict.Has(r.Mode) {
		m.history.Request(now, to, r)
	}
}

func (m *safetyMeter) onReply(now Time, r bench.Reply) {
	if !m.versioned {
		r.Version = 0
	}
	m.history.Reply(now, &r)
}

// operations returns the operations of the current trial. A nil meter has none.
func (m *safetyMeter) operations() iter.Seq[*safety.Op] {
	if m == nil {
		return safety.New().Ops()
	}
	return m.history.Ops()
}

// clientName returns the name of the client that uses a session in a live trial.
func (s *Settings) clientName(session uint32) string {
	switch voters := uint32(s.possibleVoters()); {
	case session <= voters:
		return fmt.Sprint("probe ", session)
	case s.Workload.Clients == 0: // a client of the splitBrainMeter
		return fmt.Sprint("client ", session-voters)
	default:
		return fmt.Sprint("client ", (session-voters)/2)
	}
}

// countsLostWrites reports whether the scenario measures lost writes. A loss is then a result, not an error.
func (s *Settings) countsLostWrites() bool { return slices.Contains(s.Columns, "writes_lost") }
