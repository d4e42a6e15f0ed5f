package workload

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/protocols"
)

// orderServers sets the order in which the sessions fill the servers, and in which they move on. Spares come last.
func (p *Population) orderServers(seed uint64, trial int) {
	for i := range p.order {
		p.order[i] = NodeID(i + 1)
	}
	if p.cfg.Shuffle {
		rng := random.Stream(seed, trial, random.Workload, math.MaxUint32)
		rng.Shuffle(p.cfg.Voters+p.cfg.Observers, func(i, j int) { p.order[i], p.order[j] = p.order[j], p.order[i] })
	}
	for i, id := range p.order {
		p.after[id] = p.order[(i+1)%len(p.order)]
	}
}

// needsLeader reports whether a session must send its requests to the leader.
func (p *Population) needsLeader(session uint32) bool {
	writes := isWriter(session)
	return !p.cfg.Stay && (p.cfg.attachOf(writes) == Leader || writes && !p.cfg.Forwards)
}

// moveSession assigns a session to another server after a request has failed at the server from. It does
// nothing if the session has already left that server.
func (p *Population) moveSession(session uint32, from NodeID) {
	switch s := &p.sessions[session]; {
	case s.node != from || p.cfg.Stay:
	case p.wantsNearest(session):
		order := p.byDistance(session)
		p.assign(session, order[(slices.Index(order, from)+1)%len(order)])
		s.returnAt = p.now + p.cfg.Timeout
	default:
		p.attachSession(session, p.after[from])
		if s.node == from && p.needsLeader(session) { // the failed server is the known leader
			p.assign(session, p.members.Voters[(slices.Index(p.members.Voters, from)+1)%len(p.members.Voters)])
		}
		p.recordFailure(session, from)
		if p.works(session, s.node) { // a client must try a failed server to learn of the failure
			p.spread(session, true)
		}
		s.guessed = p.needsLeader(session) && p.cfg.Forwards && p.cfg.Finding != Each
		p.planReturn(session)
	}
}

// returnToLeader moves a session that has guessed its server to the leader. A follower that forwards would never send the
// session on, so its requests would take a longer way than in a system that refuses them.
func (p *Population) returnToLeader(session uint32) {
	s := &p.sessions[session]
	if status, up := p.service.Status(s.node); up && status.Active && status.Leader != protocols.None {
		p.assign(session, status.Leader)
		s.guessed = false
	}
}

// SetMembers tells the clients of a change of the members. Sessions leave a server that no longer suits them, and look for a
// nearer one.
func (p *Population) SetMembers(m protocols.Members) {
	before := p.members
	p.members, p.hadObserver = m, p.hadObserver || len(m.Observers) > 0
	for _, id := range m.Observers {
		p.roles[id] = protocols.Observer
	}
	for i := range uint32(len(p.sessions)) {
		node, place := p.sessions[i].node, p.cfg.attachOf(isWriter(i))
		if p.begun && (!m.IsMember(node) || p.wantsNearest(i) || !p.needsLeader(i) && !p.suits(place, node, protocols.None)) {
			p.attachSession(i, node)
			p.spread(i, p.works(i, p.sessions[i].node))
		}
	}
	if p.begun && p.cfg.Rebalance {
		for _, id := range slices.DeleteFunc(m.All(), before.IsMember) {
			p.rebalance(id)
		}
	}
}

// awaitsObserver reports whether a session cannot send yet, because it attaches to observers and there has been none.
func (p *Population) awaitsObserver(session uint32) bool {
	return !p.hadObserver && p.cfg.attachOf(isWriter(session)).Among() == Observers && !p.needsLeader(session)
}

// wantsNearest reports whether the operations of a session begin at the nearest server of some kind.
func (p *Population) wantsNearest(session uint32) bool {
	return p.cfg.attachOf(isWriter(session)) >= Nearest && (!p.needsLeader(session) || p.cfg.Finding == Each)
}

// byDistance returns the servers that suit a session, beginning with the nearest.
func (p *Population) byDistance(session uint32) []NodeID {
	trips, leader := p.cfg.RoundTrips.Readers, fault.LeaderOf(&p.members, p.service)
	if isWriter(session) {
		trips = p.cfg.RoundTrips.Writers
	}
	ids := slices.DeleteFunc(p.members.All(), func(id NodeID) bool { return !p.suits(p.cfg.attachOf(isWriter(session)).Among(), id, leader) })
	if p.cfg.Shuffle {
		slices.SortFunc(ids, func(a, b NodeID) int { return cmp.Compare(slices.Index(p.order, a), slices.Index(p.order, b)) })
	}
	slices.SortStableFunc(ids, func(a, b NodeID) int { return cmp.Compare(trips[a], trips[b]) })
	equallyNear := sort.Search(len(ids), func(i int) bool { return trips[ids[i]] > trips[ids[0]] })
	own := int(session) / sessionsPerClient % equallyNear
	ids[0], ids[own] = ids[own], ids[0]
	return ids
}

// suits reports whether a server is among Any, Followers or Observers.
func (p *Population) suits(place Attach, id, leader NodeID) bool {
	voter := p.members.IsVoter(id)
	if place == Followers {
		return voter && (id != leader || len(p.members.Voters) == 1)
	}
	return p.members.IsMember(id) && (place == Any || !voter || p.members.Observers == nil) // the last observer may have left
}

// attachSession assigns a session to the first suitable server, starting at the server id. The choice may
// depend on the current leader. If there is no leader, every voter is equally suitable.
func (p *Population) attachSession(session uint32, id NodeID) {
	if p.cfg.Stay {
		p.assign(session, id)
		return
	}
	if p.wantsNearest(session) {
		p.assign(session, p.byDistance(session)[0])
		return
	}
	leader := fault.LeaderOf(&p.members, p.service)
	place := p.cfg.attachOf(isWriter(session))
	startsAtPlace := p.cfg.Finding == Each
	if p.needsLeader(session) && leader != protocols.None && (p.cfg.Finding == Known || startsAtPlace && place == Leader) {
		p.assign(session, leader)
		return
	}
	for range p.cfg.servers() {
		switch {
		case place == Leader, p.needsLeader(session) && !startsAtPlace:
			if p.members.IsVoter(id) {
				p.assign(session, id)
				return
			}
		case p.suits(place, id, leader):
			p.assign(session, id)
			return
		}
		id = p.after[id]
	}
}
