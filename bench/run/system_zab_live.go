//go:build !js

package run

import (
	"math/rand/v2"

	"raftzab/protocols"
	"raftzab/zab"
)

func init() {
	zabSystem.liveSupport = liveSupport{boot: bootNodes, serve: serveZab, isElectionMessage: zab.ElectionKind}
}

func serveZab(p *Process) error {
	cfg := zabConfig(&p.Scenario)
	cfg.ID, cfg.Spares = p.ID, spareIDs(&p.Scenario)
	cfg.Voters, cfg.Observers = memberIDs(&p.Scenario)
	return serve(p, func(r protocols.Recovered, rng *rand.Rand) protocols.Replica[zab.Message] {
		return zab.New(cfg, r, rng)
	}, zab.ParseMessage)
}
