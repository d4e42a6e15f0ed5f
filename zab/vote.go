package zab

import "raftzab/protocols"

// A Vote proposes a leader. Its fields are the values by which votes are compared.
type Vote struct {
	Leader    NodeID
	Zxid      Zxid   // the last zxid of the proposed leader
	PeerEpoch uint64 // the currentEpoch of the proposed leader
}

// isBetterThan reports whether v is a better vote than w, like ZooKeeper's totalOrderPredicate. It compares
// (peerEpoch, zxid, leader) in this order, and ignores the election round. It returns false for equal votes.
func (v Vote) isBetterThan(w Vote) bool {
	if v.PeerEpoch != w.PeerEpoch {
		return int64(v.PeerEpoch) > int64(w.PeerEpoch) // signed, as in ZooKeeper
	}
	if v.Zxid != w.Zxid {
		return w.Zxid.Less(v.Zxid)
	}
	return v.Leader > w.Leader
}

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
