package run

import (
	"testing"
	"time"

	"raftzab/bench/fault"
)

func TestEstimatesOfLiveCellsCountTheBoots(t *testing.T) {
	cell := failoverCell("zookeeper", fault.Crash, 5)
	cell.Mode, cell.Trials = Live, 24
	once := Estimate(cell)
	cell.Boots = 6
	if more := Estimate(cell) - once; more < 20*time.Second {
		t.Errorf("five more boots take %v", more)
	}
}
