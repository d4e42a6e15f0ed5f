package progress

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/machine/limit"
	"raftzab/internal/machine/stopwatch"
	"raftzab/internal/settings"
)

// minSample is the shortest time for which a cell is simulated. Shorter samples mostly measure the start of a
// worker.
const minSample = 15 * time.Millisecond

// Sample predicts the CPU time of one trial of each simulated cell. It simulates as many cells as the budget allows. Each
// other cell gets the pace of the sampled cells of its system.
//
// The budget is CPU time too. So on a busy machine Sample takes longer, but it simulates the same work.
//
// The result risky lists the cells whose trials may pass a limit on work or memory. The error is non-nil if a
// trial has passed such a limit, or if ctx has ended.
func Sample(ctx context.Context, cells []*run.Cell, budget time.Duration) (perTrial map[*run.Cell]time.Duration, risky []*run.Cell, err error) {
	perTrial = map[*run.Cell]time.Duration{}
	times, sizes := map[string]float64{}, map[string]float64{} // sums over the sampled cells of each system; "" has all
	watch, shortest := stopwatch.Start(), minSample
	for i, cell := range sampleOrder(cells) {
		left := budget - watch.Elapsed()
		if i > 0 && left < shortest {
			break
		}
		length := max(shortest, left/time.Duration(len(cells)-i))
		each, nearsLimit, err := sampleCell(ctx, cell, length)
		if err != nil {
			return nil, nil, err
		}
		if nearsLimit {
			risky = append(risky, cell)
		}
		if each == 0 { // the samples are too short for these cells
			shortest = 2 * length
			continue
		}
		perTrial[cell] = each
		for _, system := range []string{cell.System, ""} {
			times[system] += float64(each)
			sizes[system] += sizeOf(cell)
		}
	}
	for _, cell := range cells {
		system := cell.System
		if sizes[system] == 0 {
			system = ""
		}
		switch _, sampled := perTrial[cell]; {
		case sampled:
		case sizes[system] == 0: // only a lower bound is known
			perTrial[cell] = shortest
		default:
			perTrial[cell] = time.Duration(sizeOf(cell) * times[system] / sizes[system])
		}
	}
	return perTrial, risky, nil
}

// sampleOrder returns the cells in a fixed, shuffled order in which the systems alternate. So the first cells
// represent all cells.
func sampleOrder(cells []*run.Cell) []*run.Cell {
	order := slices.Clone(cells)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	turn, seen := map[*run.Cell]int{}, map[string]int{}
	for _, cell := range order {
		turn[cell] = seen[cell.System]
		seen[cell.System]++
	}
	slices.SortStableFunc(order, func(a, b *run.Cell) int { return turn[a] - turn[b] })
	return order
}

// sizeOf returns a number that is roughly proportional to the events of a trial.
func sizeOf(cell *run.Cell) float64 {
	const idleRate = 20 // heartbeats cost about as much as this many operations per second
	s := &cell.Settings
	length := time.Duration(s.Warmup+s.Observe) + time.Second
	return float64(max(1, s.Cluster.Servers())) * length.Seconds() * (idleRate + s.Workload.Rate)
}

// sampleCell simulates up to a tenth of a cell's trials within a budget, and returns the time of one trial. That time is 0
// if the budget has ended too early for a forecast.
func sampleCell(parent context.Context, cell *run.Cell, budget time.Duration) (each time.Duration, nearsLimit bool, err error) {
	watch := stopwatch.Start()
	ctx, stop := watch.WithTimeout(parent, budget)
	defer stop()
	ctx, reached := limit.WithProgress(ctx)
	few := *cell
	few.Trials = max(1, cell.Trials/10)
	_, err = run.Run(ctx, &few, run.Options{Jobs: 1})
	took := watch.Elapsed()
	switch {
	case parent.Err() != nil:
		return 0, false, run.ErrInterrupted
	case errors.Is(err, limit.ErrWork), errors.Is(err, limit.ErrMemory):
		return 0, false, err
	case !errors.Is(err, run.ErrInterrupted): // the real run reports other errors
		return took / time.Duration(few.Trials), false, nil
	}
	trials := reached.Trials()
	if trials > 0 {
		each = time.Duration(float64(took) / trials)
	}
	s := &cell.Settings
	unknownMemory := s.Probe.Interval > 0 || settings.HasClosedLoop(s) // otherwise it follows from the settings
	return each, reached.NearsWorkLimit() || unknownMemory && reached.NearsMemoryLimit(), nil
}
