package workload

import "raftzab/protocols"

// This file brings sessions back to a server that they have left. Otherwise no client would see how stale a restarted server
// is, and a single election would scatter the clients over all regions for the rest of the trial.

// planReturn decides when a session that has moved looks at its first server again. If that server seems to serve, it has just
// failed the session nevertheless, and gets some time.
func (p *Population) planReturn(session uint32) {
	s := &p.sessions[session]
	if !p.cfg.Return || isWriter(session) || !p.isSpread(session) {
		return
	}
	s.returnAt = p.now
	if p.serves(s.home) {
		s.returnAt += p.cfg.Timeout
	}
}

// rebalance makes a new member the first server of its share of the readers, which go there as soon as it serves. The clients
// have filled the n old members in turn, so every (n+1)-th one takes evenly from them.
func (p *Population) rebalance(id NodeID) {
	if !p.suits(p.cfg.Attach, id, protocols.None) {
		return
	}
	members := len(p.members.Voters) + len(p.members.Observers)
	for client := int(id) % min(members, len(p.clients)); client < len(p.clients); client += members {
		if session := sessionOf(uint32(client), true); p.isSpread(session) {
			p.sessions[session].home, p.sessions[session].returnAt = id, p.now
		}
	}
}

// goBack moves a session whose time to return has come, if its server is ready.
func (p *Population) goBack(session uint32) {
	switch s := &p.sessions[session]; {
	case p.wantsNearest(session):
		p.returnToNearest(session)
	case p.serves(s.home):
		s.returnAt = 0
		if status, _ := p.service.Status(s.home); p.suits(p.cfg.Attach, s.home, status.Leader) {
			p.assign(session, s.home)
		}
	}
}

func (p *Population) serves(id NodeID) bool {
	status, up := p.service.Status(id)
	return up && (status.Active || p.cfg.ServesAlone)
}

// returnToNearest moves a session to the nearest server that has a leader.
func (p *Population) returnToNearest(session uint32) {
	s := &p.sessions[session]
	s.returnAt = p.now + p.cfg.Timeout
	for i, id := range p.byDistance(session) {
		if status, up := p.service.Status(id); up && status.Active {
			p.assign(session, id)
			if i == 0 {
				s.returnAt = 0
			}
			return
		}
	}
}
