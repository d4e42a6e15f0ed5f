package zab

import "raftzab/protocols"

// A ballot is a received vote, with the round and the role of its sender.
type ballot struct {
	vote    Vote
	round   uint64         // the sender's electionEpoch
	state   protocols.Role // the sender's role
	present bool
}

func (m *Message) ballot() ballot {
	return ballot{Vote{m.Leader, m.Zxid, m.PeerEpoch}, m.ElectionEpoch, m.State, true}
}

// isSameVote reports whether two ballots count as the same vote, like ZooKeeper's Vote.equals. If either
// sender is LOOKING, the votes and the rounds must be equal.
//
// Otherwise only leader and epoch must be equal. The reason is that a server that joined after the election
// does not know the zxid and the round of that election (ZOOKEEPER-1805).
func (b *ballot) isSameVote(c *ballot) bool {
	if b.state == protocols.Candidate || c.state == protocols.Candidate {
		return b.vote == c.vote && b.round == c.round
	}
	return b.vote.Leader == c.vote.Leader && b.vote.PeerEpoch == c.vote.PeerEpoch
}
