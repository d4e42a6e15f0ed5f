package zkmodel_test

import (
	"math/rand/v2"
	"testing"

	"raftzab/bench/internal/zkmodel"
	"raftzab/bench/protocoltest"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
	"raftzab/zab"
)

func TestConformance(t *testing.T) {
	model := protocoltest.Protocol[zkmodel.Message]{
		New: func(e protocoltest.Ensemble, id protocols.NodeID, r protocols.Recovered, rng *rand.Rand) (protocols.Replica[zkmodel.Message], error) {
			c := zab.Default()
			c.ID, c.Voters, c.Observers, c.Tick, c.CommittedLog = id, e.Voters, e.Observers, 45_000_000, 2
			return zkmodel.New(c, 1_000_000, r, rng), nil
		},
		Reads: []protocols.ReadMode{protocols.ReadLeader, protocols.ReadSync}, Observers: true,
	}
	if err := protocoltest.Check(model, need.Sample(30, 300)); err != nil {
		t.Error(err)
	}
}
