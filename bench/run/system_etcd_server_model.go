//go:build !js

package run

import (
	"context"
	"math/rand/v2"
	"time"

	"raftzab/bench/baseline/etcdraft"
	"raftzab/bench/sim"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

func etcdModelNotes(s *settings.Settings) []string {
	return []string{catalog.ModelNote("etcd-server"), etcdTimeoutNote(s),
		"snapshots are not modelled, and a restart takes only as long as its fsyncs"}
}

// openEtcdModel opens a worker for etcd-server in mode "sim". Its options are those that completeEtcdServer has set for
// both modes.
func openEtcdModel(ctx context.Context, cell *Cell, emit func(*trace.Event)) (worker, error) {
	var trial *trialHandler
	least := etcdRange(&cell.Settings).Min.Time()
	requestTimeout := Time(settings.EtcdRequestTimeout(time.Duration(least)))
	newFactory := func(s *settings.Settings, m simMembers) factory[etcdraft.Message] {
		configOf := etcdConfigs(s, m.voters, m.observers)
		return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[etcdraft.Message] {
			cfg := etcdraft.ServerConfig{Config: configOf(id), RequestTimeout: requestTimeout, RequireLeader: s.Raft.RequireLeader}
			cfg.ElectionTimeout = etcdraft.Timeout{Min: least, Max: 2 * least}
			cfg.ActivePeers = func() int { return trial.connectedPeers(id, m.voters) }
			return etcdraft.NewServer(cfg, r, rng)
		}
	}
	serve := func(c *sim.Config[etcdraft.Message]) {
		c.Route = etcdRoute
		c.Redial = etcdReadTimeout
		c.Service.Unordered = true
		c.Service.WriteTimeout = requestTimeout
	}
	w, err := simOpener("raft", newFactory, etcdraft.ElectionKind, etcdraft.KindName, nil, nil, serve)(ctx, cell, emit)
	if err != nil {
		return nil, err
	}
	trial = w.(*simWorker[etcdraft.Message]).trialHandler()
	return w, nil
}

// connectedPeers counts the other voters that run, and that no fault separates from a server.
func (h *trialHandler) connectedPeers(id NodeID, voters []NodeID) (n int) {
	for _, peer := range voters {
		if peer != id && h.schedule.State.Connected(id, peer, nil) {
			n++
		}
	}
	return n
}
