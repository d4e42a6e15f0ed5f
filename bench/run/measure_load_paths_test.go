package run

import (
	"context"
	"math"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// oneClientCell returns a cell with one client in a closed loop, constant delays and no fsync time.
func oneClientCell(system string, edit func(s *settings.Settings)) *Cell {
	cell := failoverCell(system, 0, 1)
	s := &cell.Settings
	s.Faults, s.Probe, s.Observe, s.Limit = nil, settings.Probe{}, 1000*ms, 20_000*ms
	s.Cluster.Voters, s.Cluster.Observers = 3, 1
	s.Network.Delay, s.Disk.Fsync = random.Always(5_000_000), random.Distribution{}
	s.Workload = settings.Workload{Clients: 1, Reads: 0.5}
	edit(s)
	return cell
}

// runTrials runs the given trials and then trial 0. It returns the row of trial 0.
func runTrials(t *testing.T, cell *Cell, before ...int) (row results.Trial) {
	t.Helper()
	s, err := Lookup(cell.System)
	if err != nil {
		t.Fatal(err)
	}
	s.Complete(&cell.Settings)
	w, err := s.open(context.Background(), cell, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, trial := range append(before, 0) {
		var violation *Violation
		row, _, violation, err = w.runTrial(trial)
		if err != nil || violation != nil {
			t.Fatalf("%s, trial %d: error %v, violation %v, want neither", cell.System, trial, err, violation)
		}
	}
	return row
}

// The cluster has three voters and one observer. A Raft write costs three AppendEntries and their replies. A
// Zab write costs PROPOSAL, ACK and COMMIT for each of two followers, and one INFORM. A Zab write also costs
// a REQUEST if the client is not connected to the leader.
func TestOperationsNeedTheExpectedHopsAndMessages(t *testing.T) {
	for _, c := range []struct {
		system, attach, mode, find                       string
		readHops, readMessages, writeHops, writeMessages results.Number
	}{
		{"raft", "leader", "local", "", 2, 0, 4, 6},
		{"raft", "followers", "local", "", 2, 0, 4, 6},
		{"raft", "followers", "local", "each", 2, 0, 6, 6},
		{"raft", "observers", "local", "each", 2, 0, 6, 6},
		{"zab", "leader", "local", "", 2, 0, 4, 7},
		{"zab", "followers", "local", "", 2, 0, 6, 8},
		{"zab", "observers", "local", "", 2, 0, 6, 8},
		{"zab", "leader", "sync", "", 2, 0, 4, 7},
		{"zab", "observers", "sync", "", 4, 2, 6, 8},
	} {
		row := runTrials(t, oneClientCell(c.system, func(s *settings.Settings) {
			s.Workload.Attach, s.Workload.ReadMode, s.Workload.FindLeader = c.attach, c.mode, c.find
		}))
		if row.ReadHops != c.readHops || row.ReadMessages != c.readMessages || row.WriteHops != c.writeHops || row.WriteMessages != c.writeMessages || !(row.Reads >= 10 && row.Writes >= 10) {
			t.Errorf("%+v: a read takes %v hops and %v messages, a write %v and %v", c, row.ReadHops, row.ReadMessages, row.WriteHops, row.WriteMessages)
		}
	}
	row := runTrials(t, oneClientCell("raft", func(s *settings.Settings) { s.Workload.ReadMode = "readindex" }))
	if row.ReadHops != 4 || !(row.ReadMessages >= 4 && row.ReadMessages <= 6) {
		t.Errorf("a ReadIndex takes %v hops and %v messages", row.ReadHops, row.ReadMessages)
	}
}

// Clients resume their work after a new leader is elected. Some clients need a little longer than others.
func TestClientsResumeAfterTheFault(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		lost := oneClientCell(system, func(s *settings.Settings) {
			s.Faults = failoverCell(system, fault.Crash, 1).Settings.Faults
			s.Workload = settings.Workload{Clients: 9, Timeout: 100 * ms, FindLeader: "asked"}
			s.Observe = 3000 * ms
		})
		row := runTrials(t, lost)
		if again := runTrials(t, lost, 5, 6); again.ResumeP50 != row.ResumeP50 || again.ResumeMost != row.ResumeMost {
			t.Errorf("%s: after other trials the clients go on after %v and %v ms, not %v and %v", system, again.ResumeP50, again.ResumeMost, row.ResumeP50, row.ResumeMost)
		}
		if !(row.ElectMS > 0 && row.ResumeP50 >= row.ElectMS && row.ResumeMost >= row.ResumeP50 && row.ResumeMost < row.ElectMS+500) {
			t.Errorf("%s: a leader after %v ms, the median client has gone on after %v, the last after %v", system, row.ElectMS, row.ResumeP50, row.ResumeMost)
		}
	}
}

// If a client never succeeds again, resume_max_ms is empty.
func TestNoClientResumesWithoutALeader(t *testing.T) {
	row := runTrials(t, oneClientCell("raft", func(s *settings.Settings) {
		s.Cluster.Voters, s.Cluster.Observers = 1, 0
		s.Faults = failoverCell("raft", fault.Crash, 1).Settings.Faults
		s.Workload = settings.Workload{Clients: 3}
	}))
	if !math.IsNaN(float64(row.ResumeP50)) || !math.IsNaN(float64(row.ResumeMost)) {
		t.Errorf("nobody leads, and clients go on after %v ms", row.ResumeP50)
	}
}

// If messages cost CPU time, more observers make writes slower. Without that cost, observers have no effect
// on writes.
func TestABusyCoreSlowsWritesByTheNumberOfObservers(t *testing.T) {
	writes := func(observers int, message settings.Duration) results.Number {
		return runTrials(t, oneClientCell("zab", func(s *settings.Settings) {
			s.Cluster.Observers, s.CPU.Message, s.Network.Delay = observers, message, random.Always(500_000)
			s.Workload = settings.Workload{Clients: 50, Attach: "followers"}
		})).Throughput
	}
	few, many := writes(0, ms/20), writes(8, ms/20)
	if ratio := many / few; !(ratio >= 0.3 && ratio <= 0.65) {
		t.Errorf("%v writes/s beside 8 observers, %v without: %v", many, few, ratio)
	}
	if few, many := writes(0, 0), writes(8, 0); !(few > 0 && many >= 0.99*few) {
		t.Errorf("where nothing takes time, %v writes/s beside 8 observers, %v without", many, few)
	}
}
