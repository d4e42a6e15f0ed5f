package admission

import (
	"context"
	"testing"
	"time"
)

// simulate runs clusters of 5 s for two minutes, and returns how many run at the end. Each really needs the given cores, and other
// work needs some too.
func simulate(c *Controller, d Demand, real, other float64) int {
	var ends []time.Time
	now := time.Unix(1e9, 0)
	for step := range 12_000 {
		now = now.Add(10 * time.Millisecond)
		for ; len(ends) > 0 && !ends[0].After(now); ends = ends[1:] {
			c.End(d)
		}
		if c.Admits(now, d) {
			c.Begin(now, d)
			ends = append(ends, now.Add(5*time.Second))
		}
		if step%50 == 0 {
			c.Observe(now, min(c.cores, other+real*float64(len(ends))))
		}
	}
	return len(ends)
}

func TestTheNumberOfClustersFollowsTheMachine(t *testing.T) {
	d := Demand{Cores: 0.1, Start: 10 * time.Millisecond, Memory: 1e8}
	for name, c := range map[string]struct {
		fixed, cores        int
		memory, real, other float64
		least, most         int
	}{
		"idle machine":        {0, 2, 1e10, 0.1, 0, 7, 10},
		"many cores":          {0, 32, 1e12, 0.1, 0, 110, 160},
		"little memory":       {0, 32, 1e9, 0.1, 0, 5, 5},
		"one busy core":       {0, 2, 1e10, 0.1, 1, 1, 1},
		"demand was too low":  {0, 2, 1e10, 0.3, 0, 2, 4},
		"demand was too high": {0, 2, 1e10, 0.04, 0, 15, 25},
		"fixed number":        {12, 2, 1e10, 0.1, 1, 12, 12},
	} {
		if got := simulate(New(c.fixed, c.cores, c.memory), d, c.real, c.other); got < c.least || got > c.most {
			t.Errorf("%s: %d clusters run, want %d to %d", name, got, c.least, c.most)
		}
	}
}

func TestADisturbedTrialLowersTheNumber(t *testing.T) {
	c, d, now := New(0, 2, 1e10), Demand{Cores: 0.1}, time.Unix(1e9, 0)
	for c.Admits(now, d) {
		c.Begin(now, d)
	}
	c.Disturbed(now)
	c.End(d)
	if c.Admits(now, d) {
		t.Error("a cluster may replace one that has ended, although a trial was disturbed")
	}
}

func TestNoClusterMeasuresWhileAnotherPrepares(t *testing.T) {
	var p Phases
	leave := p.Enter(context.Background(), Preparing)
	p.waiting[Measuring]++
	if p.tryEnter(Measuring) {
		t.Error("a cluster measures while another prepares")
	}
	leave()
	p.waiting[Preparing]++
	if p.tryEnter(Preparing) {
		t.Error("a cluster prepares again, although another has waited to measure")
	}
	if !p.tryEnter(Measuring) || p.tryEnter(Preparing) {
		t.Error("after the last cluster has prepared, want that only measuring may begin")
	}
}
