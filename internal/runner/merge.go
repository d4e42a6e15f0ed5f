package runner

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/results"
)

// A shard is the results of one.
type shard struct {
	*results.Data
	dir string
}

// loadShards reads shards that belong together, and puts them in their order.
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
			return nil, exit.Errorf(exit.Usage, "merge: %s has a whole run, not a shard; name folders written by raftzab run --shard i/n", dir)
		case d.Manifest.Interrupted:
			return nil, exit.Errorf(exit.Usage, "merge: the run of %s was interrupted; run the same command again to complete it", dir)
		}
		shards = append(shards, shard{d, dir})
	}
	first := &shards[0].Manifest
	part, _ := parseShard(first.Shard)
	there := map[string]string{}
	for _, s := range shards {
		m := &s.Manifest
		for _, of := range []struct{ what, a, b string }{
			{"scenario", first.Scenario, m.Scenario}, {"text of the scenario", decisive(first.Text), decisive(m.Text)}, {"files with delays", fmt.Sprint(first.Tables), fmt.Sprint(m.Tables)}, {"seed", fmt.Sprint(first.Seed), fmt.Sprint(m.Seed)},
			{"flags", fmt.Sprint(first.Flags), fmt.Sprint(m.Flags)}, {"commit", first.Commit, m.Commit},
		} {
			if of.a != of.b {
				return nil, exit.Errorf(exit.Usage, "merge: %s and %s are not from the same run: they differ in the %s; name the shards of one run", shards[0].dir, s.dir, of.what)
			}
		}
		if other, err := parseShard(m.Shard); err != nil || other[1] != part[1] {
			return nil, exit.Errorf(exit.Usage, "merge: %s is shard %s and %s is shard %s; name the shards of one run", shards[0].dir, first.Shard, s.dir, m.Shard)
		}
		if twin, ok := there[m.Shard]; ok {
			return nil, exit.Errorf(exit.Usage, "merge: %s and %s are both shard %s; name only one of them", twin, s.dir, m.Shard)
		}
		there[m.Shard] = s.dir
	}
	var missing []string
	for i := range part[1] {
		if name := fmt.Sprintf("%d/%d", i+1, part[1]); there[name] == "" {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return nil, exit.Errorf(exit.Usage, "merge: shard %s is missing; run it with --shard %s and name its folder too", strings.Join(missing, " and shard "), missing[0])
	}
	slices.SortFunc(shards, func(a, b shard) int {
		x, _ := parseShard(a.Manifest.Shard)
		y, _ := parseShard(b.Manifest.Shard)
		return x[0] - y[0]
	})
	return shards, nil
}

// Merge combines the results of all shards of a run, and writes them to c.Out as a run without shards would.
func Merge(ctx context.Context, dirs []string, c Config) (err error) {
	shards, err := loadShards(dirs)
	if err != nil {
		return err
	}
	j := newJob(ctx, c)
	first := &shards[0].Manifest
	s, _, err := ScenarioFromManifest(shards[0].dir, first)
	if err != nil {
		return err
	}
	there, err := gather(shards)
	if err != nil {
		return err
	}
	home, err := j.lock(s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, home.Close()) }()
	if err := home.SetAside(); err != nil {
		return err
	}
	folder, err := home.Stage()
	if err != nil {
		return err
	}
	j.flags = first.Flags
	m := j.measure(s, folder)
	m.manifest.Commit, m.manifest.Versions = first.Commit, first.Versions
	m.beside = os.DirFS(shards[0].dir)
	mergeRuns(&m.world, shards)
	m.lacking = func(cell *run.Cell) string {
		for _, l := range m.world.LeftOut {
			if l.Mode == string(cell.Mode) && l.System == cell.System && there[keyOf(cell)] == nil {
				return l.Reason
			}
		}
		return ""
	}
	m.earlier = func(number int, _ *outputs) (*kept, error) {
		cell := &s.Cells[number]
		k := there[keyOf(cell)]
		if k == nil || len(k.trials) != cell.Trials {
			return nil, exit.Errorf(exit.Usage, "merge: trials of %s are missing in the shards; see the warnings in their run.json, and run them again", cell)
		}
		return k, nil
	}
	return m.whole(home)
}

// gather puts together what shards have of each cell.
func gather(shards []shard) (cells map[string]*kept, err error) {
	cells = map[string]*kept{}
	for _, s := range shards {
		told := func(mode, kase, system string, swept []results.Setting, trial int) *run.TrialResult {
			key := cellKey(mode, kase, system, swept)
			if cells[key] == nil {
				cells[key] = &kept{trials: map[int]*run.TrialResult{}}
			}
			t := cells[key].trials[trial]
			if t == nil {
				t = &run.TrialResult{}
				cells[key].trials[trial] = t
			}
			return t
		}
		for _, r := range s.Trials {
			t := told(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Rows = append(t.Rows, r)
		}
		for _, r := range s.Reads {
			t := told(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Reads = append(t.Reads, r)
		}
		for _, r := range s.Windows {
			t := told(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Windows = append(t.Windows, r)
		}
		for _, r := range s.Timeline {
			t := told(r.Mode, r.Case, r.System, r.Swept, r.Trial)
			t.Moments = append(t.Moments, r)
		}
		// What is known of a cell alone goes to one of the shard's trials; it adds up.
		part, _ := parseShard(s.Manifest.Shard)
		for _, r := range s.Visible {
			t := told(r.Mode, r.Case, r.System, r.Swept, part[0])
			t.Visible = append(t.Visible, r)
		}
		for _, c := range s.Manifest.Cells {
			if k := cells[cellKey(c.Mode, c.Case, c.System, c.Swept)]; k != nil && k.trials[part[0]] != nil && c.Checksum != "" {
				if k.trials[part[0]].Checksum, err = strconv.ParseUint(c.Checksum, 16, 64); err != nil {
					return nil, exit.Errorf(exit.Usage, "merge: %s: %q is not a checksum; run this shard again", filepath.Join(s.dir, "manifest.json"), c.Checksum)
				}
			}
		}
		for _, c := range s.Run.Cells {
			if k := cells[cellKey(c.Mode, c.Case, c.System, c.Swept)]; k != nil {
				origin := s.OriginOf(&c)
				session := results.Session{Seconds: c.Seconds, Live: c.Live, Origin: &origin}
				for product, version := range origin.Versions {
					session.Versions = append(session.Versions, [2]string{product, version})
				}
				k.sessions = append(k.sessions, session)
			}
		}
	}
	return cells, nil
}

// mergeRuns says of the machines of all shards what a run says of its own.
func mergeRuns(w *results.Run, shards []shard) {
	first := &shards[0].Run
	w.Machine, w.Go, w.Java, w.ZooKeeper, w.Servers, w.Program, w.Started, w.Ended, w.Load, w.Dirty = first.Machine, first.Go, first.Java, first.ZooKeeper, first.Servers, first.Program, first.Started, first.Ended, first.Load, false
	for _, s := range shards {
		r := &s.Run
		if r.Started.Before(w.Started) {
			w.Started = r.Started
		}
		if r.Ended.After(w.Ended) {
			w.Ended = r.Ended
		}
		if r.Program != w.Program {
			w.Program = "" // of several
		}
		if r.Machine != w.Machine {
			w.Warnings = append(w.Warnings, fmt.Sprintf("shard %s ran on another machine: %+v", s.Manifest.Shard, r.Machine))
		}
		w.Dirty = w.Dirty || r.Dirty
		w.Resumed, w.Observed, w.Warnings = append(w.Resumed, r.Resumed...), append(w.Observed, r.Observed...), append(w.Warnings, r.Warnings...)
		for _, l := range r.LeftOut {
			if !slices.Contains(w.LeftOut, l) {
				w.LeftOut = append(w.LeftOut, l)
			}
		}
	}
}
