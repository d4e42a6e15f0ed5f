package run

import (
	"slices"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
)

// distantServersCell returns a cell with clients and three servers that are 75 ms apart. The cell's fault
// changes only the loss rate of links.
func distantServersCell(system string, links bool) *Cell {
	cell := failoverCell(system, fault.Link, 3)
	s, far := &cell.Settings, random.Always(75_000_000)
	s.Cluster.Voters = 3
	s.Raft = settings.Raft{ElectionTimeout: settings.Range{Min: 1000 * ms, Max: 2000 * ms}, Heartbeat: 200 * ms}
	s.Zab.Tick = 300 * ms
	s.Warmup, s.Observe, s.Probe = 5000*ms, 5000*ms, settings.Probe{}
	s.Workload = settings.Workload{Clients: 5, Rate: 50, Reads: 0.5}
	completeWorkload(&s.Workload, map[string]string{"zab": "zab"}[system])
	s.Faults = []settings.FaultSpec{{At: random.Always(6_000_000_000), Kind: fault.Link, From: fault.Target{Who: fault.Leader}, Loss: new(0.1), For: 1000 * ms}}
	s.Network.Delay = far
	if links {
		s.Network.Delay = random.Always(5_000_000)
		s.Links = []settings.Link{{From: []NodeID{1, 2, 3}, To: []NodeID{1, 2, 3}, Delay: &far}}
	}
	return cell
}

// Delays in [network] and in [[link]] have the same effect on servers, clients and faults.
func TestLinkSettingsApplyToClientsAndFaults(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		_, one := measure(t, distantServersCell(system, false), 1)
		_, other := measure(t, distantServersCell(system, true), 1)
		if one.Checksum != other.Checksum {
			t.Errorf("%s: the same delays, other trials", system)
		}
	}
}

// When a fault ends, the replay prints the scenario's values that are restored.
func TestAReplayNamesTheConfiguredValuesAtTheEndOfAFault(t *testing.T) {
	cell := distantServersCell("raft", true)
	s := &cell.Settings
	s.Disk.Fsync = random.Always(1_000_000)
	s.Faults = append(s.Faults, settings.FaultSpec{At: random.Always(6_000_000_000), Kind: fault.Disk, Target: fault.Target{Who: fault.Fixed, Node: 3}, Fsync: new(random.Always(20_000_000)), For: 1000 * ms})
	s.Faults[0].From, s.Faults[0].To = fault.Target{Who: fault.Fixed, Node: 1}, fault.Target{Who: fault.Fixed, Node: 2}
	var texts []string
	if _, _, _, err := Replay(cell, 0, func(e *trace.Event) {
		if e.Kind == trace.Fault {
			texts = append(texts, e.Text)
		}
	}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"link [1]->[2] loss 0.1", "disk [3] fsync constant(20ms)", "link [1]->[2] delay constant(75ms) loss 0", "disk [3] fsync constant(1ms)"}; !slices.Equal(texts, want) {
		t.Errorf("got  %q\nwant %q", texts, want)
	}
}
