package run

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"raftzab/bench"
	"raftzab/bench/internal/meter"
	"raftzab/bench/workload"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
)

// workloadCell returns a cell in which clients work for two seconds. The function change may add a fault or
// edit other settings.
func workloadCell(system string, trials int, change func(*settings.Settings)) *Cell {
	cell := failoverCell(system, fault.Crash, trials)
	s := &cell.Settings
	s.Faults, s.Probe, s.Observe = nil, settings.Probe{}, 2000*ms
	s.Workload = settings.Workload{Clients: 10, Rate: 500, Reads: 0.5, Keys: 5, Window: 10 * ms}
	if change != nil {
		change(s)
	}
	found, err := Lookup(system)
	if err != nil {
		panic(err)
	}
	found.Complete(s)
	return cell
}

// collect runs a cell and returns the rows of all its trials.
func collect(t *testing.T, cell *Cell) (p TrialResult, sum *Summary) {
	t.Helper()
	sum, err := Run(context.Background(), cell, Options{Jobs: 1, Ended: func(_ int, t *TrialResult) {
		p.Rows, p.Reads, p.Regions = append(p.Rows, t.Rows...), append(p.Reads, t.Reads...), append(p.Regions, t.Regions...)
		p.Windows, p.Moments = append(p.Windows, t.Windows...), append(p.Moments, t.Moments...)
		p.Visible = append(p.Visible, t.Visible...)
		p.Latencies, p.Saturated = append(p.Latencies, t.Latencies...), p.Saturated || t.Saturated
	}})
	if err != nil {
		t.Fatal(err)
	}
	if len(p.Rows) != cell.Trials {
		t.Fatalf("%s: %d rows, want one for each of %d trials", cell, len(p.Rows), cell.Trials)
	}
	return p, sum
}

// The trial rows, read rows and windows agree on their counts. Without a fault no operation fails, and the
// trial ends.
func TestCountsOfClientsAgree(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd", "hashicorp"} {
		p, sum := collect(t, workloadCell(system, 2, nil))
		if len(p.Rows) != 2 || sum.Counts[results.OK] != 2 || len(p.Windows) != 400 {
			t.Fatalf("%s: %d rows, %v, %d windows", system, len(p.Rows), sum.Counts, len(p.Windows))
		}
		for _, row := range p.Rows {
			var reads, inRoles, inWindows int
			for _, r := range p.Reads {
				if r.Trial == row.Trial {
					reads += r.Reads
					inRoles += r.Reads + r.Refused + r.Unanswered
				}
			}
			for _, w := range p.Windows {
				if w.Trial == row.Trial {
					inWindows += w.Reads + w.Writes + w.Failed
				}
			}
			if row.ReadsFailed+row.WritesFailed != 0 || row.Reads < 400 || row.Writes < 400 || float64(row.Reads) != float64(reads) || reads != inRoles {
				t.Errorf("%s: %v reads and %v failed, %v writes and %v failed; by role %d of %d reads", system, row.Reads, row.ReadsFailed, row.Writes, row.WritesFailed, reads, inRoles)
			}
			if float64(row.Throughput) != float64(inWindows)/2 {
				t.Errorf("%s: %v operations/s, and %d in windows of 2 s", system, row.Throughput, inWindows)
			}
			// A read needs one round trip of 8 to 12 ms. A write needs at least two.
			if !(row.ReadP50 > 8 && row.ReadP50 < 12 && row.CommitP50 > 16 && row.CommitP50 < 40) {
				t.Errorf("%s: medians of %v ms for reads and %v ms for writes", system, row.ReadP50, row.CommitP50)
			}
		}
	}
}

// A Zab follower sees a write one message delay after the leader commits it. The client gets its reply at the
// same time. A Raft follower sees the write only with the next AppendEntries.
func TestRaftsFollowersHearOfCommitsLaterThanZabs(t *testing.T) {
	of := func(system, notice string) results.Reads {
		p, _ := collect(t, workloadCell(system, 1, func(s *settings.Settings) { s.Observe, s.Workload.Rate, s.Raft.CommitNotice = 10_000*ms, 100, notice }))
		for _, r := range p.Reads {
			if r.Role == "follower" {
				return r
			}
		}
		t.Fatalf("%s: no reads of followers", system)
		return results.Reads{}
	}
	raft, prompt, zab := of("raft", ""), of("raft", "eager"), of("zab", "")
	if !(zab.VisibleP99 < 5 && prompt.VisibleP99 < 5 && raft.VisibleP99 > 10 && raft.VisibleP99 < 80) {
		t.Errorf("99 %% of writes are visible within %v ms in raft, %v if told at once, %v in zab", raft.VisibleP99, prompt.VisibleP99, zab.VisibleP99)
	}
	if raft.Stale <= prompt.Stale || raft.Reads != prompt.Reads {
		t.Errorf("%d of %d reads are stale in raft, %d of %d if told at once", raft.Stale, raft.Reads, prompt.Stale, prompt.Reads)
	}
}

// An isolated leader keeps answering reads, unless the read mode needs a quorum.
func TestOnlyModesWithoutAQuorumAreStale(t *testing.T) {
	for _, c := range []struct {
		system, mode string
		change       func(*settings.Settings)
		stale        bool
	}{
		{"raft", "local", nil, true}, {"raft", "leader", nil, true}, {"raft", "readindex", nil, false},
		{"raft", "lease", func(s *settings.Settings) { s.Raft.CheckQuorum, s.Raft.ClockDrift = new(true), 0.01 }, false},
		{"zab", "sync", func(s *settings.Settings) { s.Zab.Sync = "quorum" }, false},
		{"etcd", "leader", nil, true},
	} {
		p, sum := collect(t, workloadCell(c.system, 5, func(s *settings.Settings) {
			s.Faults = []settings.FaultSpec{{At: random.Always(1_500_000_000), Kind: fault.Isolate, Target: fault.Target{Who: fault.Leader}}}
			s.Workload.ReadMode, s.Workload.Timeout = c.mode, 100*ms
			if c.change != nil {
				c.change(s)
			}
		}))
		stale, reads := 0, 0
		for _, r := range p.Reads {
			stale, reads = stale+r.Stale, reads+r.Reads
		}
		if stale > 0 != c.stale || reads == 0 || sum.Counts[results.OK] != 5 {
			t.Errorf("%s, %s: %d of %d reads are stale; %v %v", c.system, c.mode, stale, reads, sum.Counts, sum.Breaches)
		}
	}
}

// Lease reads must be fresh only while all clocks stay within the drift bound.
func TestLeaseReadsAreStrictOnlyWithinTheDriftBound(t *testing.T) {
	s := workloadCell("raft", 1, nil).Settings
	s.Raft.ClockDrift = 0.01
	for _, c := range []struct {
		drift settings.Settings
		want  bool
	}{{settings.Settings{}, true}, {settings.Settings{Nodes: []settings.Node{{ClockDrift: -0.01}}}, true}, {settings.Settings{Nodes: []settings.Node{{ClockDrift: -0.02}}}, false},
		{settings.Settings{Faults: []settings.FaultSpec{{Kind: fault.Clock, Drift: 0.5}}}, false}} {
		s.Nodes, s.Faults = c.drift.Nodes, c.drift.Faults
		if got := slices.Contains(strictReadModes(&s), protocols.ReadLease); got != c.want {
			t.Errorf("%+v: strict %t", c.drift, got)
		}
	}
}

// A stale read in a strict read mode marks the trial as violated. No read mode of hashicorp/raft is strict,
// because its VerifyLeader can confirm an old leader.
func TestAStaleReadInAStrictModeIsAViolation(t *testing.T) {
	for system, violated := range map[string]bool{"raft": true, "hashicorp": false} {
		cell := workloadCell(system, 1, func(s *settings.Settings) { s.Workload.ReadMode = "readindex" })
		cell.Settings.Warmup = 0
		var c trialHandler
		c.configure(cell, meter.System{Protocol: "raft"})
		c.prepare(nil, 0, 0)
		key := uint32(10)
		c.meters.Load.Record(&workload.Operation{Op: kv.Put, Key: key, Version: 1, Start: 1, End: 2, Client: 1})
		c.meters.Load.Record(&workload.Operation{Op: kv.Get, Mode: protocols.ReadIndex, Key: key, Version: 0, Start: 3, End: 4, Client: 2, Outcome: bench.OK})
		if row := c.resultRow(); (row.Outcome == results.Violated) != violated || (c.newReadViolation(0) != nil) != violated {
			t.Errorf("%s: a stale read gives outcome %v and violation %v, want violated: %t",
				system, row.Outcome, c.newReadViolation(0), violated)
		}
	}
}

// The same seed gives the same events, even if a trial has both probes and a workload.
func TestLoadIsReproducible(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		change := func(s *settings.Settings) {
			s.Probe.Interval = 5 * ms
			s.Faults = []settings.FaultSpec{{At: random.Always(1_500_000_000), Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}, For: 500 * ms}}
		}
		p, a := collect(t, workloadCell(system, 2, change))
		_, b := collect(t, workloadCell(system, 2, change))
		if a.Checksum != b.Checksum || a.Checksum == 0 {
			t.Errorf("%s: checksums %x and %x", system, a.Checksum, b.Checksum)
		}
		for _, r := range p.Rows {
			if !r.Probed || r.OutageMS != r.OutageMS || !(r.DownMS > 0) {
				t.Errorf("%s: probed %t, outage %v ms, down %v ms", system, r.Probed, r.OutageMS, r.DownMS)
			}
		}
	}
}

// A cell's histograms cover all its trials, grouped by batch. The order in which the trials end does not
// matter. The histograms must agree with the trials' rows on the numbers of stale reads and applied entries.
func TestHistogramsCoverAllTrials(t *testing.T) {
	need.Slow(t)
	for _, system := range []string{"raft", "zab", "hashicorp"} {
		cell := workloadCell(system, 12, func(s *settings.Settings) { s.Workload.Attach, s.Workload.Batches = "followers", 10 })
		var first []results.Visibility
		for _, jobs := range []int{1, 3} {
			var p TrialResult
			if _, err := Run(context.Background(), cell, Options{Jobs: jobs, Ended: func(_ int, t *TrialResult) { p.Reads = append(p.Reads, t.Reads...) },
				Visible: func(rows []results.Visibility) { p.Visible = append(p.Visible, rows...) }}); err != nil {
				t.Fatal(err)
			}
			var read, applied [2]int // visible, invisible
			batches := map[int]bool{}
			for _, r := range p.Visible {
				to := &read
				if r.Source == "applied" {
					to = &applied
				}
				to[0], to[1], batches[r.Batch] = to[0]+r.Visible, to[1]+r.Invisible, true
			}
			var stale, reads int
			var lags [2]results.Number
			for _, r := range p.Reads {
				stale, reads = stale+r.Stale, reads+r.Reads
				if r.Reads > 0 && system != "hashicorp" {
					lags[0], lags[1] = lags[0]+r.Visible, lags[1]+r.Invisible
				}
			}
			if n := read[0] + read[1]; read[1] != stale || stale == 0 && system != "zab" || n > reads || n < reads*9/10 { // reads before a key's first write are not counted
				t.Errorf("%s: %v reads saw the version or not; %d of %d were stale", system, read, stale, reads)
			}
			if lags != [2]results.Number{results.Number(applied[0]), results.Number(applied[1])} || (lags[0] > 0) != (system != "hashicorp") {
				t.Errorf("%s: applied or not: %v, in the rows %v", system, applied, lags)
			}
			if len(batches) != 10 {
				t.Errorf("%s: %d batches", system, len(batches))
			}
			if system == "hashicorp" {
				continue // hashicorp/raft is not reproducible
			}
			if first == nil {
				first = p.Visible
			} else if !slices.EqualFunc(first, p.Visible, func(a, b results.Visibility) bool {
				a.Swept, b.Swept = nil, nil
				return fmt.Sprint(a) == fmt.Sprint(b)
			}) {
				t.Errorf("%s: other rows with %d jobs", system, jobs)
			}
		}
	}
}
