//go:build !js

package run

import (
	"fmt"
	"maps"
	"slices"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/internal/column/loss"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// A logAudit finds safety violations in the transaction logs of one ensemble. A gap stays in a log for all later
// trials, so the audit reports each transaction only once.
type logAudit struct {
	compare func() (zookeeper.Comparison, error)
	version string   // of ZooKeeper
	jvm     []string // flags of the servers

	last           zookeeper.Comparison
	reported       map[protocols.EntryID]bool
	reportedDefect bool // of our Zab
	isFinal        bool // flaws of our Zab's log that lose no write count only in the last comparison
}

// check compares the logs, and returns the violation that is new since the previous call.
func (a *logAudit) check(cell *Cell) (logFinding, error) {
	isNewDefect := func(c zookeeper.Comparison) bool {
		return cell.System == "mixed" && !a.reportedDefect && isOurDefect(&cell.Settings, c)
	}
	c, err := a.compare()
	// The servers are running, and one that truncates its log during the read can cause an error or a spurious gap.
	if err != nil || isNewDefect(c) || len(a.unreported(c.Lost, c.Gone, c.Different)) > 0 {
		c, err = a.compare()
	}
	if err != nil {
		return logFinding{}, err
	}
	if loss.IgnoreKnownBugs && !countsLostWrites(&cell.Settings) && a.isExplained(c, a.unreported(c.Lost)) {
		a.markReported(c.Lost)
		c.Lost = nil
	}
	a.last = c
	lost, different := a.unreported(c.Lost, c.Gone), a.unreported(c.Different)
	a.markReported(slices.Concat(lost, different))
	found := logFinding{lost: len(lost)}
	switch {
	case isNewDefect(c) && (a.isFinal || len(lost) > 0), len(different) > 0:
		a.reportedDefect = true
		found.what = loss.LogsDiffer + ": " + c.String()
	case len(lost) > 0:
		found.what = describeLogLoss(c, lost)
		if !a.isExplained(c, lost) {
			found.what += "\n  " + loss.Unexplained
		}
	}
	return found, nil
}

// isExplained reports whether a known bug of ZooKeeper can have lost all the given writes.
func (a *logAudit) isExplained(c zookeeper.Comparison, lost []protocols.EntryID) bool {
	others := setOf(lost)
	for _, z := range c.Transferred {
		delete(others, z)
	}
	return zkinstall.Loss{Version: a.version, JVMFlags: a.jvm, CaughtUp: c.CaughtUp, Snapshot: len(others) == 0}.IsExplained()
}

func (a *logAudit) markReported(list []protocols.EntryID) {
	if a.reported == nil {
		a.reported = map[protocols.EntryID]bool{}
	}
	maps.Copy(a.reported, setOf(list))
}

func setOf(list []protocols.EntryID) map[protocols.EntryID]bool {
	set := map[protocols.EntryID]bool{}
	for _, z := range list {
		set[z] = true
	}
	return set
}

func (a *logAudit) unreported(lists ...[]protocols.EntryID) []protocols.EntryID {
	return slices.DeleteFunc(slices.Concat(lists...), func(z protocols.EntryID) bool { return a.reported[z] })
}

// describeLogLoss returns the proof of a loss. It prints zxids as ZooKeeper does, so they can be found in the servers' output.
func describeLogLoss(c zookeeper.Comparison, lost []protocols.EntryID) string {
	first, last := slices.MinFunc(lost, protocols.EntryID.Compare), slices.MaxFunc(lost, protocols.EntryID.Compare)
	text := fmt.Sprintf("%s\n  Acknowledged writes lost: %d, from zxid 0x%x%08x to 0x%x%08x.",
		loss.InLogs, len(lost), first.Epoch, first.Index, last.Epoch, last.Index)
	for _, id := range slices.Sorted(maps.Keys(c.Servers)) {
		if n := c.Servers[id].Missing; n > 0 {
			text += fmt.Sprintf("\n  Server %d has logged later transactions, but lacks %d in both its log and its snapshots.", id, n)
		}
	}
	if len(c.Gone) > 0 {
		text += fmt.Sprintf("\n  Writes that are in no server's log: %d.", len(c.Gone))
	}
	return text
}

// recheck compares the logs a last time, because a server can catch up after the last trial was checked.
func (w *zookeeperWorker) recheck(row *results.Trial) *Violation {
	w.logs.isFinal = true
	found, err := w.logs.check(w.cell)
	if err != nil {
		w.cell.stats.addNote(fmt.Sprintf("%s: warning: the logs were not compared: %v", w.cell, err))
	}
	if found.what == "" {
		return nil
	}
	h := &w.handler
	w.violation = &Violation{What: found.what + "\n  " + loss.AtStop}
	v := w.takeViolation(row, max(0, h.trial))
	if countsLostWrites(&w.cell.Settings) {
		lost := results.Number(found.lost)
		if row.WritesLost > 0 {
			lost += row.WritesLost
		}
		row.WritesLost = lost
	}
	if w.lastRecord != nil && !v.IsMeasured() {
		h.record = w.lastRecord
		found.addTo(h.record)
		w.reportRecord(nil)
	}
	return v
}
