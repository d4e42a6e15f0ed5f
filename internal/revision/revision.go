// Package revision counts the corrections of measurements that cannot be reproduced: live trials, and
// simulated trials of hashicorp/raft.
//
// Raise a number after a change that makes stored trials of a system wrong. make reference then measures
// these cells again, and no others.
package revision

var (
	live = map[string]int{
		"raft":          0,
		"zab":           0,
		"hashicorp":     0,
		"etcd-server":   0,
		"consul-server": 0,
		"zookeeper":     0,
		"mixed":         0,
	}
	// Further corrections, of live cells with faults only.
	liveWithFaults = map[string]int{
		"consul-server": 1,
	}
	simulated = map[string]int{
		"hashicorp": 0,
	}
)

// Of returns the revision of a system in a mode, for a cell with or without faults.
func Of(mode, system string, faults bool) int {
	switch {
	case mode != "live":
		return simulated[system]
	case faults:
		return live[system] + liveWithFaults[system]
	}
	return live[system]
}
