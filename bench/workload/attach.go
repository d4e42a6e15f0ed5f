package workload

import (
	"raftzab/bench/fault"
	"raftzab/protocols"
)

// needsLeader reports whether a session must send its requests to the leader.
func (p *Population) needsLeader(session uint32) bool {
	writes := isWriter(session)
	return !p.cfg.Stay && (p.cfg.attachOf(writes) == Leader || writes && !p.cfg.Forwards)
}

// moveSession assigns a session to another server after a request has failed at the server from. It does
// nothing if the session has already left that server.
func (p *Population) moveSession(session uint32, from NodeID) {
	if s := &p.sessions[session]; s.node == from && !p.cfg.Stay {
		p.attachSession(session, from%NodeID(p.cfg.Voters+p.cfg.Observers)+1)
		if s.node == from && p.needsLeader(session) { // the failed server is the known leader
			s.node = from%NodeID(p.cfg.Voters) + 1
		}
	}
}

// attachSession assigns a session to the first suitable server, starting at the server id. The choice may
// depend on the current leader. If there is no leader, every voter is equally suitable.
func (p *Population) attachSession(session uint32, id NodeID) {
	if p.cfg.Stay {
		p.sessions[session].node = id
		return
	}
	leader := fault.LeaderOf(&p.members, p.service)
	all := NodeID(p.cfg.Voters + p.cfg.Observers)
	s, place := &p.sessions[session], p.cfg.attachOf(isWriter(session))
	startsAtPlace := p.cfg.Finding == Each
	if p.needsLeader(session) && leader != protocols.None && (p.cfg.Finding == Known || startsAtPlace && place == Leader) {
		s.node = leader
		return
	}
	for range all {
		voter := p.members.IsVoter(id)
		switch {
		case place == Leader, p.needsLeader(session) && !startsAtPlace:
			if voter {
				s.node = id
				return
			}
		case place == Any, place == Observers && !voter, place == Followers && voter && (id != leader || p.cfg.Voters == 1):
			s.node = id
			return
		}
		id = id%all + 1
	}
}
