package episode

import "raftzab/protocols"

// A Ballot has the values that a server of Zab puts into the vote for itself.
type Ballot struct {
	OwnEpoch uint64            `json:",omitzero"`
	Last     protocols.EntryID `json:",omitzero"`
}

// BallotOf returns the ballot of a server that begins a round.
func BallotOf(s protocols.Status) Ballot { return Ballot{s.Epoch, s.Last} }

// A Criterion is the value that has decided between two votes. Zab compares them in this order.
type Criterion int

const (
	ByEpoch Criterion = iota
	ByZxid
	ByMyid
)

// Compare returns why a server has preferred the vote with this ballot to another. It reports false if Zab's own order cannot
// be the reason, as in a variant. The stories of the lab and of explain both rest on it.
func (b Ballot) Compare(other Ballot, hasHigherID bool) (_ Criterion, isBetter bool) {
	switch {
	case b.OwnEpoch != other.OwnEpoch:
		return ByEpoch, b.OwnEpoch > other.OwnEpoch
	case b.Last != other.Last:
		return ByZxid, other.Last.Less(b.Last)
	}
	return ByMyid, hasHigherID
}
