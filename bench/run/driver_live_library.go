//go:build !js

package run

import (
	"time"

	"raftzab/bench"
	"raftzab/bench/internal/meter"
	"raftzab/bench/live/stock"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A replyQueue is a cluster that passes the replies of other clients to its handler.
type replyQueue interface{ QueueReply(bench.Reply) }

// openLibrary connects the clients of the product's library, if the cell uses it. Each trial has new clients. Old ones would
// all be at the servers that survived the last trial, or would still wait to dial a restarted server.
func (w *liveWorker) openLibrary() error {
	s := &w.cell.Settings
	if !s.Clients.IsStock() {
		return nil
	}
	probes, population := 0, workloadConfig(s, "")
	if s.Probe.Interval > 0 {
		probes = possibleVoters(s)
	}
	c := s.Clients
	clients, err := w.system.openLibrary(w, stock.Config{Network: w.network, Servers: s.Cluster.Servers(),
		Clients: probes + population.Clients,
		Reply:   w.servers.(replyQueue).QueueReply,
		Options: stock.Options{Deadline: time.Duration(c.Deadline), SessionTimeout: time.Duration(c.SessionTimeout),
			Keepalive: time.Duration(c.Keepalive), KeepaliveTimeout: time.Duration(c.KeepaliveTimeout),
			RequireLeader: s.Raft.RequireLeader}})
	if err != nil {
		return err
	}
	w.library = clients
	w.handler.sendByLibrary = func(r bench.Request) {
		client := int(r.ID.Session) - 1
		if r.ID.Session > population.Others { // the two sessions of a client share its connections
			client = probes + int(r.ID.Session-population.Others-1)/2
		}
		clients.Submit(client, r)
	}
	return nil
}

// closeLibrary ends the clients of the library, if there are any. The result is nil if they have no sessions.
func (w *liveWorker) closeLibrary() (*stock.Sessions, error) {
	if w.library == nil {
		return nil, nil
	}
	sessions, err := w.library.Close()
	w.library, w.handler.sendByLibrary = nil, nil
	return sessions, err
}

// reportSessions fills the column sessions_expired.
func reportSessions(s *settings.Settings, row *meter.Row, sessions *stock.Sessions) {
	if sessions == nil {
		return
	}
	row.SessionsExpired = results.Number(sessions.Expired)
	if sessions.Unknown > 0 && hasColumn(s, "sessions_expired") {
		row.States.AddBound("sessions_expired", float64(sessions.Expired))
	}
}
