package runner

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/exit"
	"raftzab/internal/scenario"
	"raftzab/internal/stamp"
	"raftzab/internal/store"
	"raftzab/results"
)

// Confirmed is the confirmation of the results in a folder.
type Confirmed struct {
	Name   string `json:"-"` // name of the scenario
	Folder string `json:"folder"`
	results.Confirmation

	was   []results.Verdict
	s     *scenario.Scenario // with the new seed, and only the cells that this decides
	shard [2]int
}

// Confirm runs the simulated cells of results with other seeds, and writes the verdicts into the folders.
func Confirm(ctx context.Context, dirs []string, config Config) (done []*Confirmed, err error) {
	j := newJob(ctx, config)
	var all []*Confirmed
	var scenarios []*scenario.Scenario
	for _, dir := range dirs {
		c, err := j.confirmable(dir)
		if err != nil {
			return nil, err
		}
		if c == nil {
			continue
		}
		lock, err := results.LockDir(dir)
		if err != nil {
			return nil, err
		}
		defer lock.Release()
		if err := store.Files(dir, nil).Check(store.Confirmation); err != nil {
			return nil, err
		}
		all, scenarios = append(all, c), append(scenarios, c.s)
	}
	if len(all) == 0 {
		return nil, exit.Errorf(exit.Usage, "confirm: these results have no rules to confirm; docs/verdicts.md explains rules")
	}
	if err := ReserveMemory(scenarios, j.Jobs); err != nil {
		return nil, err
	}
	if j.Out, err = os.MkdirTemp("", "raftzab-confirm-"); err != nil {
		return nil, fmt.Errorf("cannot create a temporary folder: %w", err)
	}
	defer os.RemoveAll(j.Out)
	j.startProgress(filepath.Dir(all[0].Folder), scenarios)
	j.progress.Announce()
	for _, c := range all {
		j.progress.StartScenario(c.s)
		one := j.confirm(c)
		if err = errors.Join(err, one); errors.Is(one, run.ErrInterrupted) {
			break
		}
		if one == nil {
			done = append(done, c)
		}
	}
	return done, err
}

// confirmable reads the results in a folder; nil if there is nothing to confirm.
func (j *job) confirmable(dir string) (*Confirmed, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	m := d.Manifest
	rules, err := scenario.Rules(filepath.Join(dir, "manifest.json"), []byte(m.Text))
	switch {
	case err != nil:
		return nil, err
	case m.Interrupted:
		fmt.Fprintf(j.Log, "%s: skipped, because the run was interrupted\n", dir)
		return nil, nil
	case len(rules) == 0:
		fmt.Fprintf(j.Log, "%s: skipped, because the scenario has no rules\n", dir)
		return nil, nil
	}
	from := stamp.Source()
	c := &Confirmed{Name: m.Scenario, Folder: dir, was: slices.Concat(m.Verdicts, d.Run.Verdicts), Confirmation: results.Confirmation{Commit: from.Commit, Dirty: from.Changed, Rules: verdict.Canonical(rules)}}
	sum := sha256.Sum256([]byte(c.Rules))
	c.SHA256, c.Seed = hex.EncodeToString(sum[:]), binary.BigEndian.Uint64(sum[:])>>16
	m.Flags = append(slices.Clone(m.Flags), fmt.Sprintf("--seed %d", c.Seed)) // the last one counts
	if c.s, c.shard, err = ScenarioFromManifest(dir, &m); err != nil {
		return nil, err
	}
	c.s.Cells = slices.DeleteFunc(c.s.Cells, func(cell run.Cell) bool { return cell.Mode != run.Sim })
	return c, nil
}

// confirm runs the cells of a scenario, judges their data, and writes the verdicts.
func (j *job) confirm(c *Confirmed) error {
	folder, err := results.Open(filepath.Join(j.Out, c.s.Name))
	if err != nil {
		return err
	}
	defer folder.Abandon()
	j.shard = c.shard
	m := j.measure(c.s, folder)
	if err := errors.Join(m.cells(), m.ended()); err != nil {
		return err
	}
	for _, r := range c.s.Rules {
		is := results.Confirmed{Was: results.NotMeasured, Verdict: r.Confirm(&m.data, c.Seed)}
		for _, was := range c.was {
			if was.Claim == is.Claim && was.Rule == is.Rule {
				is.Was = was.Verdict
			}
		}
		c.Verdicts = append(c.Verdicts, is)
	}
	return c.Write(c.Folder)
}

// keepConfirmation copies the confirmation of the old results to the new ones, if the reproducible data,
// the rules and the verdicts are the same.
func (m *measuring) keepConfirmation(home *store.Run) error {
	c, _ := results.ReadConfirmation(home.Dir) // one that cannot be read is not copied
	if c == nil || c.Rules != verdict.Canonical(m.s.Rules) {
		return nil
	}
	was, errWas := results.Describe(home.Dir)
	is, errIs := results.Describe(home.Staged())
	if errWas != nil || errIs != nil {
		return nil
	}
	sameVerdict := func(a, b results.Verdict) bool {
		return a.Claim == b.Claim && a.Rule == b.Rule && a.Verdict == b.Verdict
	}
	if !slices.Equal(was.Manifest.Files, is.Manifest.Files) || !slices.Equal(was.Manifest.Flags, is.Manifest.Flags) ||
		!slices.EqualFunc(slices.Concat(was.Manifest.Verdicts, was.Run.Verdicts), slices.Concat(is.Manifest.Verdicts, is.Run.Verdicts), sameVerdict) {
		return nil
	}
	return c.Write(home.Staged())
}
