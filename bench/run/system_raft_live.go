//go:build !js

package run

import (
	"math/rand/v2"

	"raftzab/protocols"
	"raftzab/raft"
)

func init() {
	raftSystem.liveSupport = liveSupport{boot: bootNodes, serve: serveRaft, isElectionMessage: raft.ElectionKind}
}

func serveRaft(p *Process) error {
	cfg := raftConfig(&p.Scenario)
	cfg.ID, cfg.Spares = p.ID, spareIDs(&p.Scenario)
	cfg.Voters, cfg.Learners = memberIDs(&p.Scenario)
	return serve(p, func(r protocols.Recovered, rng *rand.Rand) protocols.Replica[raft.Message] {
		return raft.New(cfg, r, rng)
	}, raft.ParseMessage)
}
