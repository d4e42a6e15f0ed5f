package registry

import (
	"encoding/json"
	"fmt"

	"raftzab/internal/model/faultstate"
)

// QuorumsOf returns the sizes that a system declares for a cluster, or the zero value. If params is nil, the parameters
// have their defaults.
func QuorumsOf(system string, voters int, params json.RawMessage) (q faultstate.Quorums, err error) {
	s := Lookup(system)
	if s == nil || s.Quorums == nil {
		return q, nil
	}
	if params == nil {
		params = s.DefaultParams
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the function Quorums panics with %d voters: %v%s", voters, p, panickingCalls())
		}
	}()
	election, commit := s.Quorums(voters, params)
	if min(election, commit) < 1 || max(election, commit) > voters {
		return q, fmt.Errorf("the function Quorums returns %d and %d, but a quorum has 1 to %d voters here; change the function or its parameters",
			election, commit, voters)
	}
	return faultstate.Quorums{Election: election, Commit: commit}, nil
}
