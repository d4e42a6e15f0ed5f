//go:build !js

package run

import (
	"fmt"
	"slices"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/internal/system/effective"
	"raftzab/results"
)

// A liveStats records how much other load on the machine disturbed the trials of one cell.
type liveStats struct {
	// These fields count the disturbed attempts. An attempt is repeated, unless it is the last of maxTries.
	repeated, accepted int
	reason             string // why the last of these attempts counts as disturbed

	late     lan.Lateness
	reported effective.Config // the configuration that the product's servers reported last
}

// cellStats returns the statistics of the current cell.
func (w *liveWorker) cellStats() *liveStats {
	t := w.statsByCell[w.cell]
	if t == nil {
		t = &liveStats{}
		if w.statsByCell == nil {
			w.statsByCell = map[*Cell]*liveStats{}
		}
		w.statsByCell[w.cell] = t
	}
	return t
}

// measureMachine measures the fsync latency in dir. For a cell on loopback it also measures the network
// delay. It adds the results to w.notes.
func (w *liveWorker) measureMachine(dir string) error {
	fsync, err := FsyncLatency(dir)
	if err != nil {
		return err
	}
	w.notes = append(w.notes, fmt.Sprintf("%s: fsync of the servers' disk took %v", w.cell, fsync))
	if fsync.Median < 20*time.Microsecond {
		w.notes = append(w.notes, "warning: that is no disk: being durable costs nothing here; set TMPDIR to a folder on one")
	}
	if w.cell.Loopback {
		delay, err := LoopbackDelay()
		if err != nil {
			return err
		}
		w.notes = append(w.notes, fmt.Sprintf("%s: one way over loopback took %v", w.cell, delay))
	}
	return nil
}

// collectNotes adds the servers' notes to w.notes. It must run before the servers stop.
func (w *liveWorker) collectNotes() {
	if w.serverNotes == nil {
		return
	}
	for _, line := range w.serverNotes() {
		line = fmt.Sprintf("%s: %s", w.cell, line)
		if !slices.Contains(w.notes, line) {
			w.notes = append(w.notes, line)
		}
	}
	w.serverNotes = nil
}

// takeNotes returns the notes on the machine and the network for the current cell. It clears w.notes.
func (w *liveWorker) takeNotes() []string {
	w.collectNotes()
	t, notes := w.cellStats(), w.notes
	w.notes = nil
	if t.reported.Voters != nil {
		notes = append(notes, fmt.Sprintf("%s: the servers reported %v", w.cell, t.reported))
	}
	if !w.cell.Loopback {
		notes = append(notes, fmt.Sprintf("%s: the switch: %v", w.cell, t.late))
	}
	if t.repeated > 0 {
		notes = append(notes, fmt.Sprintf("%s: repeated attempts: %d, because %s", w.cell, t.repeated, t.reason))
	}
	if t.accepted > 0 {
		notes = append(notes, fmt.Sprintf("warning: %s: the machine was busy in every attempt of %d of the trials: %s; stop other programs and run again",
			w.cell, t.accepted, t.reason))
	}
	return notes
}

func (w *liveWorker) takeViolations() []*Violation {
	violations := w.pendingViolations
	w.pendingViolations = nil
	return violations
}

// programVersions returns nil, because a plain liveWorker runs no external program.
func (w *liveWorker) programVersions() []Version { return nil }

// disturbanceReport returns the number of repeated trials of the current cell, and how late its packets were.
func (w *liveWorker) disturbanceReport() *results.LiveRun {
	t := w.cellStats()
	d := &results.LiveRun{Spoilt: t.repeated, Kept: t.accepted}
	if t.late.Count > 0 {
		ms := func(t time.Duration) float64 { return float64(t) / float64(time.Millisecond) }
		d.Lateness = &results.Lateness{Count: t.late.Count, P50: ms(t.late.P50), P99: ms(t.late.P99), Max: ms(t.late.Max)}
		for _, b := range t.late.Histogram {
			d.Lateness.Buckets = append(d.Lateness.Buckets, results.Bucket{Below: ms(b.Below), Count: b.Count})
		}
	}
	return d
}
