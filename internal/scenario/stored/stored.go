// Package stored decodes the settings of a cell in a manifest, for code that does not import the drivers.
package stored

import "encoding/json"

// Settings has those fields of run.Settings that readers of results need. Times and distributions are texts.
type Settings struct {
	Timeouts, Observe string
	Columns           []string
	Cluster           struct {
		Voters, Observers, Spare int
		Regions                  []string
	}
	Network struct{ Delay string }
	Links   []struct {
		From, To []int
		Delay    string
	}
	Raft struct {
		ElectionTimeout, Heartbeat string
		Forward                    bool
	}
	Zab struct {
		Tick      string
		SyncLimit int
	}
	Probe    struct{ Interval, Timeline string }
	Workload struct {
		Clients                              int
		Rate, Reads                          float64
		ReadMode, Attach, FindLeader, Window string
	}
	Clients, Writers, Readers struct{ Attach, Region, Delay string }
	Faults                    []struct {
		Target string
		Groups [][]int
	}
}

// Decode returns the settings. A field is zero if it is missing, or has another type.
func Decode(text json.RawMessage) (s Settings) {
	json.Unmarshal(text, &s)
	return s
}

// Tree returns all settings by the names of their fields, or nil.
func Tree(text json.RawMessage) (tree map[string]any) {
	json.Unmarshal(text, &tree)
	return tree
}
