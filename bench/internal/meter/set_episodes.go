package meter

import (
	"cmp"
	"math"
	"slices"

	"raftzab/internal/episode"
	"raftzab/protocols"
)

// Episode returns what the meters know of a quantity's episode. An open episode has no end.
func (s *Set) Episode(q episode.Quantity) episode.Episode {
	m := &s.failover
	e := episode.Episode{Quantity: q, Quorum: m.electionQuorum()}
	switch q {
	case episode.Election:
		e.Interval = episode.Interval{From: m.t0, To: m.activeAt}
		e.Survival = m.t0 - m.faultAt
		e.IsOpen = m.winner == 0
	case episode.Stall:
		e.Interval, e.Write = s.wait.longest, s.wait.endedBy
		if s.wait.cluster != nil && s.wait.isLongestOpen() {
			e.From, e.IsOpen = s.wait.oldest, true
		}
	case episode.StaleRead:
		e.Interval, e.Read = s.Load.stalest.Interval, s.Load.stalest.Read
	}
	last := uint64(math.MaxUint64)
	if m.winner != 0 {
		last = m.counter.winningRound()
		e.ConnectRetries, e.VotesUnheard = m.counter.retriesOfWinner()
		e.Rounds = []episode.Round{{Number: last, Outcome: episode.Won}}
	}
	for _, r := range m.rounds {
		if m.countsBefore(&r, last) {
			e.Rounds = append(e.Rounds, episode.Round{Number: r.number, Outcome: r.outcome()})
		}
	}
	slices.SortFunc(e.Rounds, func(a, b episode.Round) int { return cmp.Compare(a.Number, b.Number) })
	return e
}

// CountsWrite reports whether a write can end a stall. If there are probes, only their writes can.
func (s *Set) CountsWrite(id protocols.RequestID) bool {
	return s.cfg.ProbeInterval == 0 || s.Probes.owns(id)
}
