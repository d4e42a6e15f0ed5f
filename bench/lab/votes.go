package lab

import (
	"raftzab/internal/episode"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A vote is a candidate of Zab in a round.
type vote struct {
	candidate protocols.NodeID
	round     uint64
}

// A poll follows the votes of Zab.
type poll struct {
	ballots    map[vote]episode.Ballot
	latest     map[protocols.NodeID]vote
	isShuffled bool // a drawn order breaks ties, and not the myid
}

// reasonFor records the event VoteCast of a server. It returns the name of the page's text for a change of vote, and the values
// that have decided.
func (p *poll) reasonFor(e *trace.Event, voter protocols.Status) []any {
	was, is := p.latest[e.Node], vote{e.Peer, e.Epoch}
	p.latest[e.Node] = is
	if e.Peer == e.Node {
		p.ballots[is] = episode.BallotOf(voter)
	}
	better, worse := p.ballots[is], p.ballots[was]
	switch by, isBetter := better.Compare(worse, is.candidate > was.candidate && !p.isShuffled); {
	case !isBetter:
		return []any{"better"}
	case by == episode.ByEpoch:
		return []any{"byepoch", better.OwnEpoch, worse.OwnEpoch}
	case by == episode.ByZxid:
		return []any{"byzxid", better.Last.String(), worse.Last.String()}
	}
	return []any{"bynumber"}
}
