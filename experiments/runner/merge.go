package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/store"
	"raftzab/internal/files/owned"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A shard holds the results of one part of a run that was split with --shard.
type shard struct {
	*results.Data
	dir string
}

// loadShards reads the shards in dirs, checks that they form one complete run, and sorts them by number.
func loadShards(dirs []string) (shards []shard, err error) {
	for _, dir := range dirs {
		d, err := results.Load(dir)
		switch {
		case errors.Is(err, fs.ErrNotExist) && d != nil:
			return nil, exit.Errorf(exit.Usage, "merge: %s: data files are missing (%w); run this shard again", dir, err)
		case err != nil:
			return nil, err
		case len(d.Warnings) > 0:
			return nil, exit.Errorf(exit.Usage, "merge: %s: %s; run this shard again", dir, d.Warnings[0])
		case d.Manifest.Shard == "":
			return nil, exit.Errorf(exit.Usage, "merge: %s contains a whole run, not a shard; specify directories written by raftzab run --shard i/n", dir)
		case d.Run.Deferred > 0:
			return nil, exit.Errorf(exit.Usage, "merge: %s lacks trials that did not fit into --live-time; run the same command again to add them", dir)
		case d.Manifest.Interrupted:
			return nil, exit.Errorf(exit.Usage, "merge: the run in %s was interrupted; %s", dir, store.HowToContinue(dir))
		}
		if err := checkSameBuild(dir, d); err != nil {
			return nil, fmt.Errorf("merge: %w", err)
		}
		shards = append(shards, shard{d, dir})
	}
	first := &shards[0].Manifest
	part, _ := parseShard(first.Shard)
	dirOfShard := map[string]string{}
	for _, s := range shards {
		m := &s.Manifest
		for _, field := range []struct{ what, a, b string }{
			{"scenario", first.Scenario, m.Scenario}, {"scenario text", canonicalScenario(first), canonicalScenario(m)},
			{"delay files", fmt.Sprint(first.Tables), fmt.Sprint(m.Tables)}, {"seed", fmt.Sprint(first.Seed), fmt.Sprint(m.Seed)},
			{"flags", fmt.Sprint(trialFlags(first.Flags)), fmt.Sprint(trialFlags(m.Flags))},
		} {
			if field.a != field.b {
				return nil, exit.Errorf(exit.Usage, "merge: %s and %s are not from the same run: they differ in the %s; specify shards from a single run", shards[0].dir, s.dir, field.what)
			}
		}
		if other, err := parseShard(m.Shard); err != nil || other[1] != part[1] {
			return nil, exit.Errorf(exit.Usage, "merge: %s is shard %s and %s is shard %s; specify shards from a single run", shards[0].dir, first.Shard, s.dir, m.Shard)
		}
		if duplicate, ok := dirOfShard[m.Shard]; ok {
			return nil, exit.Errorf(exit.Usage, "merge: %s and %s are both shard %s; specify only one of them", duplicate, s.dir, m.Shard)
		}
		dirOfShard[m.Shard] = s.dir
	}
	slices.SortFunc(shards, func(a, b shard) int {
		x, _ := parseShard(a.Manifest.Shard)
		y, _ := parseShard(b.Manifest.Shard)
		return x[0] - y[0]
	})
	return shards, cmp.Or(checkComplete(shards, part[1]),
		checkSameVersions(shards), checkSameNetwork(shards), checkSameHosts(shards), checkSameBackoffCap(shards))
}

// checkSameBackoffCap returns an error if the shards of a cell capped TCP's back-off differently, as on different kernels.
func checkSameBackoffCap(shards []shard) error {
	capOf, dirOf := map[string]time.Duration{}, map[string]string{}
	for _, s := range shards {
		cells := warning.WithTrials(s.Data, nil)
		for _, c := range s.Run.Cells {
			if c.Rows == 0 {
				continue
			}
			id := analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
			_, limit := cells.BackoffCap(id)
			if other, ok := capOf[id.Key()]; ok && other != limit {
				return exit.Errorf(exit.Usage, "merge: TCP's back-off in %s was capped at %g s in %s, but at %g s in %s; "+
					"run all shards with --set network.rto_max=120s, which works on every kernel",
					id, other.Seconds(), dirOf[id.Key()], limit.Seconds(), s.dir)
			}
			capOf[id.Key()], dirOf[id.Key()] = limit, s.dir
		}
	}
	return nil
}

// checkSameNetwork returns an error if a cell ran on the switch in one shard and on the relay in another, which happens when
// only some machines allow the switch.
func checkSameNetwork(shards []shard) error {
	dirOf := map[results.Network]string{}
	for _, s := range shards {
		for _, c := range s.Run.Cells {
			dirOf[s.OriginOf(&c).Network] = s.dir
		}
	}
	onSwitch, onRelay := dirOf[results.OnSwitch], dirOf[results.OnRelay]
	if onSwitch == "" || onRelay == "" {
		return nil
	}
	return exit.Errorf(exit.Usage, "merge: %s ran on the packet switch and %s on the relay; run all shards with the same --network",
		onSwitch, onRelay)
}

// checkSameHosts returns an error if the shards of a cell had their servers on different hosts.
func checkSameHosts(shards []shard) error {
	hostsOf, dirOf := map[string]results.Hosts{}, map[string]string{}
	for _, s := range shards {
		for _, c := range s.Run.Cells {
			id, hosts := analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}, s.OriginOf(&c).Hosts
			switch other, isKnown := hostsOf[id.Key()]; {
			case c.Rows == 0:
			case !isKnown:
				hostsOf[id.Key()], dirOf[id.Key()] = hosts, s.dir
			case !other.Same(hosts):
				return exit.Errorf(exit.Usage, "merge: %s ran on different hosts in %s and in %s; run all shards with the same --hosts",
					id, dirOf[id.Key()], s.dir)
			}
		}
	}
	return nil
}

// checkComplete returns an error that names the first ranges of missing shards, out of n. The shards must be sorted.
func checkComplete(shards []shard, n int) error {
	const mostRanges = 10
	var ranges []string
	next := 0
	for i := 0; i <= len(shards); i++ {
		present := [2]int{n}
		if i < len(shards) {
			present, _ = parseShard(shards[i].Manifest.Shard)
		}
		if last := present[0]; last == next+1 {
			ranges = append(ranges, fmt.Sprintf("%d/%d", last, n))
		} else if last > next {
			ranges = append(ranges, fmt.Sprintf("%d/%d to %d/%[2]d", next+1, n, last))
		}
		next = present[0] + 1
	}
	if ranges == nil {
		return nil
	}
	if len(ranges) > mostRanges {
		ranges = append(ranges[:mostRanges], "and others")
	}
	first, _, _ := strings.Cut(ranges[0], " ")
	if n-len(shards) == 1 {
		return exit.Errorf(exit.Usage, "merge: shard %s is missing; run it with --shard %[1]s and include its directory", first)
	}
	return exit.Errorf(exit.Usage, "merge: %d shards are missing: %s; run each (e.g. --shard %s) and include their directories",
		n-len(shards), strings.Join(ranges, ", "), first)
}

// Merge combines the results of all shards of a run and writes them to c.Out. The output is the same as that
// of a run without shards.
func Merge(ctx context.Context, dirs []string, c Config) (err error) {
	shards, err := loadShards(dirs)
	if err != nil {
		return err
	}
	j := newJob(ctx, c)
	first := &shards[0].Manifest
	s, _, err := storedScenario(shards[0].dir, shards[0].Data)
	if err != nil {
		return err
	}
	findScenarioFile(s, filepath.Join(j.Out, s.Name), shards[0].Data)
	finished, err := trialsByCell(shards)
	if err != nil {
		return err
	}
	dest, err := j.lock(s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dest.Close()) }()
	if err := dest.SetAside(); err != nil {
		return err
	}
	folder, err := dest.Stage()
	if err != nil {
		return err
	}
	j.flags = first.Flags
	sr := j.newScenarioRun(s, folder)
	sr.manifest.Format, sr.manifest.Commit, sr.manifest.Versions = first.Format, first.Commit, first.Versions
	sr.scenarioFS = owned.Dir(shards[0].dir)
	sr.onHosts = hasHosts(finished)
	mergeRuns(&sr.runInfo, shards)
	sr.skipReason = func(cell *run.Cell) string {
		for _, l := range sr.runInfo.LeftOut {
			if l.Mode == string(cell.Mode) && l.System == cell.System && finished[keyOf(cell)] == nil {
				return l.Reason
			}
		}
		return ""
	}
	sr.loadFinished = func(index int, _ *outputs) (*finishedTrials, error) {
		cell := &s.Cells[index]
		k := finished[keyOf(cell)]
		if k == nil || len(k.trials) != cell.Trials {
			return nil, exit.Errorf(exit.Usage, "merge: trials of %s are missing from the shards; check each run.json for warnings, then rerun the affected shards", cell)
		}
		delete(finished, keyOf(cell)) // frees its memory when the cell ends
		return k, nil
	}
	return sr.runAndCommit(dest)
}

// trialsByCell takes the trials from all shards. The keys of the map come from cellKey.
func trialsByCell(shards []shard) (cells map[string]*finishedTrials, err error) {
	cells = map[string]*finishedTrials{}
	for _, s := range shards {
		cellOf := func(mode, caseName, system string, swept []results.Setting) *finishedTrials {
			key := cellKey(mode, caseName, system, swept)
			if cells[key] == nil {
				cells[key] = &finishedTrials{}
			}
			return cells[key]
		}
		resultOf := func(mode, caseName, system string, swept []results.Setting, trial int) *run.TrialResult {
			return cellOf(mode, caseName, system, swept).restOf(trial)
		}
		for first, group := range s.Trials.Groups() {
			cellOf(first.Mode, first.Case, first.System, first.Swept).addStored(group)
		}
		s.Trials = results.Rows{}
		for _, r := range s.Replaced {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Replaced = append(t.Replaced, r)
		}
		for _, r := range s.Reads {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Reads = append(t.Reads, r)
		}
		for _, r := range s.Regions {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Regions = append(t.Regions, r)
		}
		for _, r := range s.Latencies {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Latencies = append(t.Latencies, r)
		}
		for _, r := range s.Episodes {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Episodes = append(t.Episodes, r)
		}
		for _, r := range s.Windows {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Windows = append(t.Windows, r)
		}
		for _, r := range s.Timeline {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Moments = append(t.Moments, r)
		}
		// Histograms and checksums are stored per cell, not per trial. They are sums over all trials, so
		// assigning the whole sum to the shard's first trial gives the same total.
		part, _ := parseShard(s.Manifest.Shard)
		for _, r := range s.Visible {
			t := resultOf(r.Mode, r.Case, r.System, r.Swept, part[0])
			t.Visible = append(t.Visible, r)
		}
		for _, c := range s.Manifest.Cells {
			if k := cells[cellKey(c.Mode, c.Case, c.System, c.Swept)]; k != nil && k.result(part[0]) != nil && c.Checksum != "" {
				first := k.result(part[0])
				first.Checksum, err = strconv.ParseUint(c.Checksum, 16, 64)
				k.put(part[0], *first)
				if err != nil {
					return nil, exit.Errorf(exit.Usage, "merge: %s: %q is not a checksum; run this shard again", filepath.Join(s.dir, "manifest.json"), c.Checksum)
				}
			}
		}
		for _, c := range s.Run.Cells {
			if k := cells[cellKey(c.Mode, c.Case, c.System, c.Swept)]; k != nil {
				k.sessions = append(k.sessions, results.Session{Seconds: c.Seconds, Live: c.Live, Origin: new(s.OriginOf(&c))})
				for _, b := range c.Violations {
					if k.result(b.Trial) != nil { // startCell sets the field Cell
						t := k.restOf(b.Trial)
						t.Breaches = append(t.Breaches, &run.Violation{Trial: b.Trial, What: b.What})
					}
				}
			}
		}
	}
	return cells, nil
}

// mergeRuns combines the run information of all shards into info. It adds a warning for each shard that ran
// on a different machine than the first shard.
func mergeRuns(info *results.Run, shards []shard) {
	first := &shards[0].Run
	info.Machine, info.Load = first.Machine, first.Load
	info.Started, info.Ended = first.Started, first.Ended
	info.Go, info.Program = first.Go, first.Program
	info.Dirty = false
	info.File, info.Corrections = first.File, first.Corrections
	for _, s := range shards {
		r := &s.Run
		if r.Started.Before(info.Started) {
			info.Started = r.Started
		}
		if r.Ended.After(info.Ended) {
			info.Ended = r.Ended
		}
		if r.Program != info.Program {
			info.Program = "" // the shards come from different programs
		}
		if r.Machine != info.Machine {
			info.Warnings = append(info.Warnings, fmt.Sprintf("shard %s ran on another machine: %+v", s.Manifest.Shard, r.Machine))
		}
		info.Dirty = info.Dirty || r.Dirty
		info.Resumed, info.Observed, info.Warnings = append(info.Resumed, r.Resumed...), append(info.Observed, r.Observed...), append(info.Warnings, r.Warnings...)
		for _, l := range r.LeftOut {
			info.LeftOut = lists.AppendNew(info.LeftOut, l)
		}
	}
}
