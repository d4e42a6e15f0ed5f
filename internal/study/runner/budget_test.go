package runner

import (
	"testing"
	"time"

	"raftzab/bench/run"
)

func TestLaterBatchesShareWhatIsLeftOfABudget(t *testing.T) {
	const s = time.Second
	for strict, last := range map[bool]time.Duration{false: 1, true: -1} {
		cells := []*run.Cell{{}, {}, {}}
		a := allowance{Budget{100 * s, strict}, map[*run.Cell]time.Duration{cells[0]: 400 * s, cells[1]: 100 * s, cells[2]: 300 * s}}
		for i, step := range []struct{ gets, takes time.Duration }{{50 * s, 20 * s}, {20 * s, 90 * s}, {last, 0}} {
			if got := a.take(cells[i : i+1]); got != step.gets {
				t.Errorf("strict=%t: batch %d gets %v, want %v", strict, i, got, step.gets)
			}
			a.spend(step.takes)
		}
	}
}
