package run

import (
	"context"
	"runtime"
	"time"
)

// Jobs is how many simulated trials run at a time unless told otherwise.
func Jobs() int { return runtime.GOMAXPROCS(0) }

// Estimate says about how long a cell takes on this machine: it runs a few
// trials of a simulated one, and reckons a live one from its settings.
func Estimate(cell *Cell) time.Duration {
	s := &cell.Settings
	if cell.Mode == Live { // boots, then warm-up, what is observed, election and the victim's return for each trial and for the one of each boot that does not count
		boots, uncounted := max(1, cell.Boots), max(1, cell.Boots)
		if len(s.Cluster.Absent) > 0 {
			boots, uncounted = 1+cell.Trials, 1
		}
		each := time.Duration(s.Warmup) + time.Duration(s.Observe)
		if len(s.Faults) > 0 || s.Observe == 0 {
			each += liveTrial
		}
		all := time.Duration(cell.Trials+uncounted) * each
		if !cell.Turns { // cells that take turns have servers in common
			all += time.Duration(boots)*Boot + time.Duration(uncounted)*time.Duration(s.Workload.Warmup+s.Zab.JVMWarmup)
		}
		return all
	}
	few, scale := *cell, 1.0
	if w := &s.Workload; w.Clients > 0 { // a part of the time is enough, up to 20,000 operations
		short := min(s.Observe, Duration(20_000/max(w.Rate, 1000)*float64(time.Second)))
		few.Settings.Observe, scale = short, float64(s.Warmup+s.Observe)/float64(s.Warmup+short)
	}
	var each time.Duration
	for _, n := range []int{2, 20} { // the first trials of slow cells are enough
		few.Trials = min(cell.Trials, n)
		start := time.Now()
		if _, err := Run(context.Background(), &few, Options{Jobs: 1}); err != nil {
			return 0
		}
		if each = time.Since(start) / time.Duration(few.Trials); each > 20*time.Millisecond {
			break
		}
	}
	return time.Duration(float64(each) * scale * float64(cell.Trials) / float64(Jobs()))
}

// As seen with ZooKeeper on two cores.
const (
	Boot      = 4 * time.Second
	liveTrial = 2500 * time.Millisecond
)
