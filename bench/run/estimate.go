package run

import (
	"context"
	"runtime"
	"time"
)

// Jobs returns the default number of simulated trials that run in parallel.
func Jobs() int { return runtime.GOMAXPROCS(0) }

// Estimate returns roughly how long a cell takes on this machine. For a simulated cell, Estimate runs a few
// trials and measures their duration.
//
// For a live cell, Estimate computes the time from the settings. Each trial needs the warm-up, the observed
// time, an election and the repair of its faults. Each boot adds the start-up time and one unmeasured trial.
func Estimate(cell *Cell) time.Duration {
	d, _ := EstimateContext(context.Background(), cell)
	return d
}

// EstimateContext is like Estimate, but stops when ctx ends. It returns 0 and the error of Run if the trials
// fail.
func EstimateContext(ctx context.Context, cell *Cell) (time.Duration, error) {
	s := &cell.Settings
	if cell.Mode == Live {
		boots, uncounted := max(1, cell.Boots), max(1, cell.Boots)
		if s.hasFreshServers() {
			boots, uncounted = 1+cell.Trials, 1
		}
		each := time.Duration(s.Warmup) + time.Duration(s.Observe)
		if len(s.Faults) > 0 || s.Observe == 0 {
			each += liveTrial
		}
		all := time.Duration(cell.Trials+uncounted) * each
		if !cell.Turns { // cells that take turns share their servers
			all += time.Duration(boots)*Boot + time.Duration(uncounted)*time.Duration(s.Workload.Warmup+s.Zab.JVMWarmup)
		}
		return all, nil
	}
	few, scale := *cell, 1.0
	if w := &s.Workload; w.Clients > 0 { // simulate at most 20,000 operations, and extrapolate
		short := min(s.Observe, Duration(20_000/max(w.Rate, 1000)*float64(time.Second)))
		few.Settings.Observe, scale = short, float64(s.Warmup+s.Observe)/float64(s.Warmup+short)
	}
	var each time.Duration
	for _, n := range []int{2, 20} { // two trials are enough if the cell is slow
		few.Trials = min(cell.Trials, n)
		start := time.Now()
		if _, err := Run(ctx, &few, Options{Jobs: 1}); err != nil {
			return 0, err
		}
		each = time.Since(start) / time.Duration(few.Trials)
		if each > 20*time.Millisecond {
			break
		}
	}
	return time.Duration(float64(each) * scale * float64(cell.Trials) / float64(Jobs())), nil
}

// Boot is the typical duration of a boot, and liveTrial is the typical duration of an election with its
// repairs. Both were measured with ZooKeeper on two cores.
const (
	Boot      = 4 * time.Second
	liveTrial = 2500 * time.Millisecond
)
