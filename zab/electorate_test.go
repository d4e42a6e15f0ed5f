package zab

import (
	"testing"

	"raftzab/protocols"
)

// Server 2 needs the newcomer 3 for the pending majority. If the newcomer had to repeat its vote to learn the result, a winner
// without a final wait could reach its initLimit first, in every round.
func TestANewcomerFollowsTheWinnerWithoutAsking(t *testing.T) {
	for name, skipWait := range map[string]func(*Config){
		"finalize_early":    withFinalizeEarly,
		"finalize_wait = 0": func(c *Config) { c.FinalizeWait = 0 },
	} {
		edit := func(c *Config) {
			c.Spares = []NodeID{3}
			skipWait(c)
		}
		change := protocols.Change{To: (&protocols.Members{Voters: []NodeID{2, 3}}).Configuration()}
		disk := newDisk(1, 1, zx(1, 1))
		disk.Entries[0].Command = change.Command()
		winner, newcomer := newSolo(t, 2, 2, disk, edit), newSolo(t, 3, 2, protocols.Recovered{}, edit)
		vote := looking(1, winner.r.proposedVote)
		newcomer.receive(2, vote)
		winner.receive(3, vote)

		var out Output
		winner.r.Receive(winner.now, 1, vote, &out)
		for _, e := range out.Messages {
			if e.To == 3 {
				newcomer.receive(2, e.Msg)
			}
		}
		if winner.r.role != protocols.Leader || newcomer.r.leader != 2 {
			t.Errorf("%s: the winner is %v, and the newcomer is %v", name, winner.r, newcomer.r)
		}
	}
}
