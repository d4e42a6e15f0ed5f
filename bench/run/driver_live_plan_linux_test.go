package run

import (
	"math/rand/v2"
	"testing"
	"time"

	"raftzab/results"
)

func TestAPlanForABudgetIsFairWhereverItStops(t *testing.T) {
	for seed := range uint64(100) {
		rng, p := rand.New(rand.NewPCG(seed, 0)), &livePool{ctx: t.Context()}
		for _, system := range []string{"raft", "zookeeper", "zab", "etcd-server"} {
			cell := liveCell(system, 300*ms)
			cell.Trials, cell.LiveJobs = 30+rng.IntN(5), AutoJobs
			cell.Boots = 1 + rng.IntN(cell.Trials)
			p.cells = append(p.cells, p.newPooledCell(cell, Options{Budget: time.Minute}))
		}
		trials, boots := map[*pooledCell]int{}, map[*pooledCell]int{}
		for _, s := range planShifts(p.cells) {
			c := s.turns[0].pooledCell
			trials[c] += len(s.turns)
			boots[c]++
			for _, other := range p.cells {
				if trials[c] > 1+3*trials[other] {
					t.Fatalf("seed %d: %s has %d trials, while %s has %d", seed, c.cell, trials[c], other.cell, trials[other])
				}
			}
		}
		for _, c := range p.cells {
			if trials[c] != c.cell.Trials || boots[c] < c.cell.Boots {
				t.Fatalf("seed %d: %d trials on %d boots, want %d on at least %d", seed, trials[c], boots[c], c.cell.Trials, c.cell.Boots)
			}
		}
	}
}

func TestADisturbedAttemptSurvivesTheEndOfARun(t *testing.T) {
	defer func(n int) { maxTries = n }(maxTries)
	maxTries = 3
	cell, w := liveCell("raft", 300*ms), &scriptedWorker{}
	cell.Trials = 1
	attemptOnce := func(kept map[int]*TrialResult) (stored, ended *TrialResult) {
		p := &livePool{ctx: t.Context(), control: newController(cell)}
		c := p.newPooledCell(cell, Options{Kept: kept, Disturbed: func(_ int, r *TrialResult) { stored = r }, Ended: func(_ int, r *TrialResult) { ended = r }})
		s := planShifts([]*pooledCell{c})[0]
		s.pool = p
		if err := s.attempt(s.turns[0], &sharedServers{sharedWorker: w, boots: map[*pooledCell]results.Number{}}); err != nil {
			t.Fatal(err)
		}
		c.finishProvisional()
		return stored, ended
	}
	stored, ended := attemptOnce(nil)
	if stored == nil || ended != stored || !ended.Provisional {
		t.Fatalf("the run has stored %v and ended with %v, want the same provisional result", stored, ended)
	}
	_, ended = attemptOnce(map[int]*TrialResult{0: stored})
	if ended.Provisional || len(ended.Replaced) != 1 {
		t.Errorf("the next run ends with %+v, want a final result with one replaced attempt", ended)
	}
}
