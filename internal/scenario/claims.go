package scenario

import "slices"

// A Claim is a statement about Raft and Zab that experiments test. The claims come from an introduction to
// Raft that also lists how Raft and Zab differ. Textbooks and blogs repeat these claims.
type Claim struct {
	ID   string // stable identifier, used by scenarios, results and pages
	Says string
}

// Group returns the heading of the claim's group.
func (c *Claim) Group() string {
	switch c.ID[0] {
	case 'R':
		return "What Raft promises"
	case 'D':
		return "How requests are handled differently"
	default:
		return "How leaders are elected differently"
	}
}

// Claims lists all claims, ordered by group.
var Claims = []Claim{
	{"R1", "A server is a follower, a candidate or the leader. A follower becomes a candidate when its election timeout ends, which is random from 150 to 300 ms. A granted vote and a message from the leader restart the timer."},
	{"R2", "A candidate with more than half of the votes, 3 of 5, becomes leader. Its heartbeats keep it leader."},
	{"R3", "After a leader crash, the others elect a new leader. The old leader returns with an older term and steps down by itself."},
	{"R4", "Two of four servers become candidates at the same time and get two votes each. Nobody wins term 2, and the first server whose timer ends wins term 3."},
	{"R5", "A server that becomes a candidate after the others have voted is refused. It steps down at the leader's heartbeat."},
	{"R6", "A write is first uncommitted in the leader's log, then on a majority of servers, then committed and acknowledged. Followers learn of the commit with the next AppendEntries."},
	{"R7", "A partition splits five servers 2 | 3, with the old leader on the small side. A write there stays uncommitted, and its client gets an error. The large side elects a leader and commits. After the partition the old leader steps down, its write is removed, and all servers have the other write."},
	{"R8", "Logs that lack entries, have too many, or both, as the six followers in figure 7 of the Raft paper, all converge to the leader's log. The leader decreases nextIndex until the logs agree."},
	{"R9", "Voters refuse a candidate whose log is less up to date than their own, so a new leader has every committed entry."},
	{"R10", "A leader commits entries of earlier terms only together with an entry of its own term (figure 8 of the Raft paper)."},
	{"R11", "Split votes can repeat, but random timeouts make this rare."},
	{"D1", "A client of ZooKeeper can use any server for everything. A client of Raft must find the leader and use it."},
	{"D2", "A Zab server answers reads from its own state: possibly old, but always something that a majority had confirmed."},
	{"D3", "A sync before the read makes it return the latest value."},
	{"D4", "Observers raise read throughput, and slow down neither writes nor elections."},
	{"D5", "Zab's leader broadcasts COMMIT as soon as half of the servers have acknowledged a write, then applies it and answers. Raft's leader commits and answers first, and followers learn of the commit with the next heartbeat. This is no problem, because reads go to the leader."},
	{"E1", "Zab's votes are one-way and mesh-like: a server sends its vote again only when it finds a better candidate. Raft's votes are requests and responses."},
	{"E2", "In one round a Zab server may vote many times; a Raft server votes once a term."},
	{"E3", "Zab prefers the server with the newest data, then the one with the greatest myid. Even with a majority it waits 200 ms for a better candidate. Because of the network, the best server need not win. A Raft candidate with a majority becomes leader at once."},
	{"E4", "A Zab election takes longer, but one round always elects a leader. A round of Raft takes about constant time, but one round may not be enough."},
	{"E5", "It is harder to be accepted as leader in Zab: half of the received votes must be for this server, or half of the servers must already follow it and it must confirm that it leads. In Raft, the first AppendEntries of the new term is enough."},
	{"E6", "Raft's random timeouts make split votes rarer."},
}

// ClaimOf returns the claim with the given ID, or nil.
func ClaimOf(id string) *Claim {
	i := slices.IndexFunc(Claims, func(c Claim) bool { return c.ID == id })
	if i < 0 {
		return nil
	}
	return &Claims[i]
}

func claimIDs() (ids []string) {
	for _, c := range Claims {
		ids = append(ids, c.ID)
	}
	return ids
}
