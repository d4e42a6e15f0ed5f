//go:build !js

package run

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"raftzab/bench/hosts"
	"raftzab/bench/internal/traffic"
	"raftzab/bench/live/lan"
	"raftzab/internal/catalog/effective"
	"raftzab/internal/lists"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/results"
)

// A liveStats collects what all clusters of a cell report of the machine and of their servers.
type liveStats struct {
	mu sync.Mutex

	// These fields count the disturbed attempts. An attempt is repeated, unless it is the last of maxTries.
	repeated, accepted int
	reason             string // why the last of these attempts counts as disturbed
	hostsRemedy        string // for that reason, unless it is a busy machine

	boots      int
	lateAtBoot []NodeID // the servers that did not join at the last boot
	clusters   int      // the most that ran at once
	late       lan.Lateness
	reported   effective.Config // the configuration that the product's servers reported last
	notes      []string
	violations []*Violation // those that were found when servers stopped, and for which no row is left
	zookeeper  zookeeperStats
	state      stateFile
}

// update calls a function that may use the fields.
func (t *liveStats) update(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

func (t *liveStats) countDisturbed(rule disturbance.Rule, row *results.Trial, repeats bool) {
	t.update(func() {
		t.reason = rule.Reason(row)
		_, t.hostsRemedy = disturbance.OfHosts(row)
		if repeats {
			t.repeated++
		} else {
			t.accepted++
		}
	})
}

func (t *liveStats) addNote(note string) {
	t.update(func() {
		t.notes = lists.AppendNew(t.notes, note)
	})
}

// addBoot adds the notes of servers that stop. Only the first boots keep their counts of packets and reports.
func (t *liveStats) addBoot(cell *Cell, notes []string) {
	var isFirst bool
	t.update(func() {
		t.boots++
		isFirst = t.boots <= results.LeastForInterval
	})
	for _, note := range notes {
		if isFirst || strings.HasPrefix(note, traffic.HostDrops) {
			t.addNote(fmt.Sprintf("%s: %s", cell, note))
		}
	}
}

// measureMachine measures the fsync latency, and for cells on loopback the network delay, while no cluster runs.
// It returns the median of the fsyncs.
func (r *liveRun) measureMachine() (time.Duration, error) {
	cells := slices.DeleteFunc(slices.Clone(r.cells), func(c *pooledCell) bool { return len(c.todo) == 0 || c.cell.unmeasured })
	if len(cells) == 0 {
		return 0, nil
	}
	disks, err := measureDisks(cells[0].cell)
	if err != nil {
		return 0, fmt.Errorf("measuring the disk: %w", err)
	}
	loopback := sync.OnceValues(LoopbackDelay)
	for _, c := range cells {
		for _, disk := range disks {
			c.cell.stats.addNote(fmt.Sprintf("%s: fsync latency of the servers' disk: %s", c.cell, disk.Summary))
			if disk.Median < 20*time.Microsecond {
				c.cell.stats.addNote(fmt.Sprintf("warning: fsync is too fast for a real disk, so durability costs nothing %s; "+
					"set TMPDIR to a directory on a disk", disk.Where))
			}
		}
		if c.cell.Loopback {
			delay, err := loopback()
			if err != nil {
				return 0, err
			}
			c.cell.stats.addNote(fmt.Sprintf("%s: one-way loopback delay: %v", c.cell, delay))
		}
	}
	return disks[0].Median, nil
}

// measureDisks measures the disk of this machine, or that of each host.
func measureDisks(c *Cell) ([]hosts.Disk, error) {
	if c.hosts != nil {
		return c.hosts.Disks()
	}
	fsync, err := FsyncLatency(os.TempDir())
	return []hosts.Disk{{Where: "here", Summary: fsync.String(), Median: fsync.Median}}, err
}

// report completes the summary of a cell whose clusters have all stopped. The argument is the share of the cores' time that the
// host of a virtual machine has taken.
func (c *pooledCell) report(stolen float64) {
	t := c.cell.stats
	if t.boots == 0 {
		return
	}
	c.sum.Versions, c.sum.Observed, c.sum.Live = InstalledFor(c.cell), t.describe(c.cell, stolen), t.disturbances()
	c.sum.Breaches = append(c.sum.Breaches, t.violations...)
}

// describe returns the notes on the machine, the network and the servers of a cell.
func (t *liveStats) describe(cell *Cell, stolen float64) []string {
	notes := t.notes
	if t.reported.Voters != nil {
		notes = append(notes, fmt.Sprintf("%s: the servers reported %v", cell, t.reported))
	}
	if !cell.Loopback {
		notes = append(notes, fmt.Sprintf("%s: the %s: %v", cell, cell.World().NetworkHere(), t.late))
	}
	if t.repeated > 0 {
		notes = append(notes, fmt.Sprintf("%s: repeated attempts: %d, because %s", cell, t.repeated, t.reason))
	}
	if t.accepted > 0 {
		notes = append(notes, fmt.Sprintf("warning: %s: every attempt of %d of the trials was disturbed: %s; %s",
			cell, t.accepted, t.reason, cmp.Or(t.hostsRemedy, disturbance.Remedy(stolen))))
	}
	return append(notes, t.zookeeper.describe(cell)...)
}

// disturbances returns the number of repeated trials, and how late the packets were.
func (t *liveStats) disturbances() *results.LiveRun {
	d := &results.LiveRun{Spoilt: t.repeated, Kept: t.accepted, Clusters: t.clusters}
	if t.late.Count > 0 {
		ms := func(t time.Duration) float64 { return float64(t) / float64(time.Millisecond) }
		d.Lateness = &results.Lateness{Count: t.late.Count, P50: ms(t.late.P50), P99: ms(t.late.P99), Max: ms(t.late.Max)}
		for _, b := range t.late.Histogram {
			d.Lateness.Buckets = append(d.Lateness.Buckets, results.Bucket{Below: ms(b.Below), Count: b.Count})
		}
	}
	return d
}
