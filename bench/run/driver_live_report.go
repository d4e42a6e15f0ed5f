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

// A tally is what the machine did to the trials of a cell.
type tally struct {
	spoilt, kept int // trials that were repeated, and that had to be taken as they were
	late         lan.Lateness
	reported     effective.Config // by the servers of a product
}

// tally is that of the present cell.
func (w *processed) tally() *tally {
	t := w.tallies[w.cell]
	if t == nil {
		t = &tally{}
		if w.tallies == nil {
			w.tallies = map[*Cell]*tally{}
		}
		w.tallies[w.cell] = t
	}
	return t
}

// measure finds out what the machine is like.
func (w *processed) measure(dir string) error {
	fsync, err := FsyncLatency(dir)
	if err != nil {
		return err
	}
	w.found = append(w.found, fmt.Sprintf("%s: fsync of the servers' disk took %v", w.cell, fsync))
	if fsync.Median < 20*time.Microsecond {
		w.found = append(w.found, "warning: that is no disk: being durable costs nothing here; set TMPDIR to a folder on one")
	}
	if w.cell.Loopback {
		delay, err := LoopbackDelay()
		if err != nil {
			return err
		}
		w.found = append(w.found, fmt.Sprintf("%s: one way over loopback took %v", w.cell, delay))
	}
	return nil
}

// listen takes in what the servers say of themselves, before they are gone.
func (w *processed) listen() {
	if w.told == nil {
		return
	}
	for _, line := range w.told() {
		if line = fmt.Sprintf("%s: %s", w.cell, line); !slices.Contains(w.found, line) {
			w.found = append(w.found, line)
		}
	}
	w.told = nil
}

// observed says what the cell found its machine and its network to be like.
func (w *processed) observed() []string {
	w.listen()
	t, found := w.tally(), w.found
	w.found = nil
	if t.reported.Voters != nil {
		found = append(found, fmt.Sprintf("%s: the servers reported %v", w.cell, t.reported))
	}
	if !w.cell.Loopback {
		found = append(found, fmt.Sprintf("%s: the switch: %v", w.cell, t.late))
		if delay := shortest(wires(&w.cell.Settings)); t.late.Count > 0 && float64(t.late.P99) > 0.1*float64(delay) {
			found = append(found, fmt.Sprintf("warning: %s: one packet in 100 was late by %v or more, over a tenth of the shortest delay, %v: the machine was busy", w.cell, t.late.P99, time.Duration(delay)))
		}
	}
	if t.spoilt+t.kept > 0 {
		found = append(found, fmt.Sprintf("%s: something waited for a core during more than %.0f %% of %d trials, which were run again; %d were as bad %d times and taken", w.cell, 100*crowded, t.spoilt, t.kept, tries))
	}
	return found
}

// shortest is the least mean delay of a link between two servers.
func shortest(n network.Config) Time {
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

func (w *processed) broken() []*Breach {
	broken := w.breaches
	w.breaches = nil
	return broken
}

// versions of programs that are not ours: there is none among the servers.
func (w *processed) versions() []Version { return nil }

// disturbed says what the machine did to the cell.
func (w *processed) disturbed() *results.LiveRun {
	t := w.tally()
	d := &results.LiveRun{Spoilt: t.spoilt, Kept: t.kept}
	if t.late.Count > 0 {
		ms := func(t time.Duration) float64 { return float64(t) / float64(time.Millisecond) }
		d.Lateness = &results.Lateness{Count: t.late.Count, P50: ms(t.late.P50), P99: ms(t.late.P99), Max: ms(t.late.Max)}
		for _, b := range t.late.Histogram {
			d.Lateness.Buckets = append(d.Lateness.Buckets, results.Bucket{Below: ms(b.Below), Count: b.Count})
		}
	}
	return d
}
