package run

import (
	"context"
	"errors"
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/machine/limit"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

func TestAClosedLoopWithoutDelayEndsWithTheSameErrorForAnyJobs(t *testing.T) {
	need.Slow(t)
	for _, system := range []string{"raft", "hashicorp"} {
		cell := failoverCell(system, fault.Crash, 50)
		s := &cell.Settings
		s.Faults, s.Probe, s.Observe, s.Clients.Delay = nil, settings.Probe{}, 1000*ms, &random.Distribution{}
		s.Workload = settings.Workload{Clients: 1, Reads: 1}
		for _, jobs := range []int{1, 3} {
			_, err := Run(t.Context(), cell, Options{Jobs: jobs})
			if !errors.Is(err, limit.ErrStandstill) || strings.Count(err.Error(), ", trial ") != 1 || !strings.Contains(err.Error(), "trial 0") || !strings.Contains(err.Error(), "clients.delay") {
				t.Errorf("%s with %d jobs: %v", system, jobs, err)
			}
		}
	}
}

// A countingContext is canceled after a number of calls of Err.
type countingContext struct {
	context.Context
	calls int
}

func (c *countingContext) Err() error {
	c.calls--
	if c.calls < 0 {
		return context.Canceled
	}
	return nil
}

func TestATrialCanBeInterruptedBeforeItsFirstFault(t *testing.T) {
	for _, name := range []string{"raft", "hashicorp"} {
		cell := failoverCell(name, fault.Crash, 1)
		cell.Settings.Faults[0].At = random.Distribution{A: (25_000 * ms).Time()}
		system, _ := Lookup(name)
		w, err := system.open(&countingContext{t.Context(), 3}, cell, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, _, err := w.runTrial(0); !errors.Is(err, context.Canceled) {
			t.Errorf("%s reached its fault: %v", name, err)
		}
	}
}
