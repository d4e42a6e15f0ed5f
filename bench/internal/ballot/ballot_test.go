package ballot

import (
	"testing"

	"raftzab/protocols"
)

func TestVotesAreSplitIfTwoCandidatesHaveVotes(t *testing.T) {
	for name, c := range map[string]struct {
		votes [][2]protocols.NodeID // voter, candidate
		split bool
	}{
		"no vote":             {nil, false},
		"one candidate":       {[][2]protocols.NodeID{{2, 2}, {31, 2}}, false},
		"two candidates":      {[][2]protocols.NodeID{{2, 2}, {31, 31}}, true},
		"a vote was changed":  {[][2]protocols.NodeID{{1, 1}, {2, 2}, {1, 2}}, false},
		"an observer's voice": {[][2]protocols.NodeID{{2, 2}, {40, 40}}, false},
	} {
		var b Box
		for _, v := range c.votes {
			b.Cast(v[0], v[1])
		}
		if b.Split() != c.split {
			t.Errorf("%s: split is %t", name, b.Split())
		}
	}
}
