//go:build !js

package run

import (
	"fmt"
	"math"
	"slices"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/bench/network"
	"raftzab/internal/effective"
	"raftzab/results"
)

// A liveStats records how much other load on the machine disturbed the trials of one cell.
type liveStats struct {
	// These fields count the tries whose CPU pressure was too high. A try is repeated, unless it is the last
	// of maxTries. The last try is accepted.
	repeated, accepted int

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
		if delay := shortestDelay(networkConfig(&w.cell.Settings)); t.late.Count > 0 && float64(t.late.P99) > 0.1*float64(delay) {
			notes = append(notes, fmt.Sprintf("warning: %s: one packet in 100 was late by %v or more, over a tenth of the shortest delay, %v: the machine was busy", w.cell, t.late.P99, time.Duration(delay)))
		}
	}
	if t.repeated+t.accepted > 0 {
		notes = append(notes, fmt.Sprintf("%s: something waited for a core during more than %.0f %% of %d trials, which were run again; %d were as bad %d times and taken", w.cell, 100*maxPressure, t.repeated, t.accepted, maxTries))
	}
	return notes
}

// shortestDelay returns the smallest mean delay of any link between two servers.
func shortestDelay(n network.Config) Time {
	least := Time(math.MaxInt64)
	for from := NodeID(1); int(from) <= n.Nodes; from++ {
		for to := NodeID(1); int(to) <= n.Nodes; to++ {
			delay := n.Default.Delay
			for _, o := range n.Override {
				if o.From == from && o.To == to {
					delay = o.Delay
				}
			}
			if from != to {
				least = min(least, delay.Mean())
			}
		}
	}
	return least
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
