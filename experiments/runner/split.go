package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/plots/contents"
)

// A Split is the run of one scenario in shards, which other machines execute and merge. It reads their state
// from a shared file system. Shards count from 1.
type Split struct {
	Scenario *scenario.Scenario
	Shards   int
	Dir      string // folder of the shards; each program, scenario text and set of flags has its own
	Live     bool   // some trials use real processes

	job *job
	id  identity
}

// NewSplits divides each scenario into n shards. It omits scenarios of which the flags leave nothing.
func NewSplits(ctx context.Context, scenarios []*scenario.Scenario, n int, c Config) (splits []*Split, err error) {
	j := newJob(ctx, c)
	if !c.AllowCommands { // otherwise the shards start the programs, and this machine need not have them
		if err := j.allowCommands(scenarios, otherSystems); err != nil {
			return nil, err
		}
	}
	j.logEmpty(scenarios)
	for _, s := range scenarios {
		if len(s.Cells) == 0 {
			continue
		}
		p := &Split{Scenario: s, Shards: n, job: j, id: j.identity(s)}
		for i := range s.Cells {
			cell := &s.Cells[i]
			p.Live = p.Live || cell.Mode == run.Live
			if cell.Mode == run.Live && cell.Trials < n {
				return nil, exit.Errorf(exit.Usage, "%s has %d trials, so some of the %d shards would lack this system, and machine differences would bias the comparison; use at most %[2]d shards, or more trials", cell, cell.Trials, n)
			}
		}
		p.id.Machine, p.id.Versions = nil, nil // this machine runs no trials
		p.id.Relay = false
		text, _ := json.Marshal(p.id) // an identity has only texts and numbers
		for _, program := range s.Programs() {
			_, checksum := program.Versions()
			text = append(text, checksum...)
		}
		p.Dir = filepath.Join(j.dirOf(s), "shards", fmt.Sprintf("%d-%.8s", n, owned.Sum(text)))
		if err := owned.Dir(j.dirOf(s)).CheckLinks("shards"); err != nil { // Slurm writes its logs there
			return nil, err
		}
		splits = append(splits, p)
	}
	j.several = len(splits) > 1
	return splits, nil
}

// Flags returns the flags of raftzab run that choose the trials.
func (p *Split) Flags() (flags []string) {
	for _, flag := range p.job.flags {
		flags = append(flags, strings.Replace(flag, " ", "=", 1))
	}
	return flags
}

func (p *Split) dirOf(shard int) string {
	return filepath.Join(p.Dir, strconv.Itoa(shard), p.Scenario.Name)
}

// Finished returns the number of shards that have ended without an interruption, apart from the given ones. Unlike
// Missing, it reads no data files.
func (p *Split) Finished(except ...int) (n int) {
	for shard := 1; shard <= p.Shards; shard++ {
		if !slices.Contains(except, shard) && store.Finished(p.dirOf(shard)) {
			n++
		}
	}
	return n
}

// Missing returns the shards that lack trials, whether they were stopped, had an error or skipped a system. Only a node can
// tell whether the cause is gone.
func (p *Split) Missing() (shards []int) {
	for i, old := range p.readShards() {
		if old == nil || old.Run.Warnings != nil || p.lacksTrials(old, [2]int{i, p.Shards}, nil) {
			shards = append(shards, i+1)
		}
	}
	return shards
}

// Unmergeable returns the missing shards that prevent a merge. A system that all shards have skipped does not prevent it.
func (p *Split) Unmergeable() (shards []int) {
	stored := p.readShards()
	skipped := skippedByAll(stored)
	for i, old := range stored {
		if old == nil || p.lacksTrials(old, [2]int{i, p.Shards}, skipped) {
			shards = append(shards, i+1)
		}
	}
	return shards
}

// Merged reports whether the scenario's folder has all results that the shards have.
func (p *Split) Merged() bool {
	merged, stored := p.read(p.job.dirOf(p.Scenario), ""), p.readShards()
	if merged == nil || p.lacksTrials(merged, [2]int{}, skippedByAll(stored)) || !p.samePrograms(merged) {
		return false
	}
	// Merged results end when their last shard has ended.
	isNewer := func(old *storedResults) bool { return old != nil && old.Run.Ended.After(merged.Run.Ended) }
	return !slices.ContainsFunc(stored, isNewer)
}

// Complete reports whether the scenario's folder has all trials, so that no job is needed. The shards may have been deleted.
func (p *Split) Complete() bool {
	merged := p.read(p.job.dirOf(p.Scenario), "")
	if merged == nil || p.lacksTrials(merged, [2]int{}, nil) || !p.samePrograms(merged) {
		return false
	}
	// A failed trial has a row, but leaves a warning. Since a merge adds warnings of its own, the shards must decide.
	return merged.Run.Warnings == nil || p.Finished() == 0 || p.Missing() == nil && p.Merged()
}

// readShards returns what read returns for each shard.
func (p *Split) readShards() []*storedResults {
	stored := make([]*storedResults, p.Shards)
	for i := range stored {
		stored[i] = p.read(p.dirOf(i+1), fmt.Sprintf("%d/%d", i+1, p.Shards))
	}
	return stored
}

// skippedByAll returns a function that reports whether no shard has run a cell.
func skippedByAll(stored []*storedResults) func(key string) bool {
	ran := map[string]bool{}
	for _, old := range stored {
		if old != nil {
			for key := range old.cellRuns {
				ran[key] = true
			}
		}
	}
	return func(key string) bool { return !ran[key] }
}

// samePrograms reports whether results are of the present declared programs. The nodes can have another
// interpreter than this machine, so the checksum in the first shard also counts.
func (p *Split) samePrograms(old *storedResults) bool {
	first := readStored(p.dirOf(1))
	return !slices.ContainsFunc(p.Scenario.Programs(), func(program *declared.Program) bool {
		key := results.ChecksumKey(program.Name)
		_, here := program.Versions()
		return old.Run.Servers[key] != here && (first == nil || old.Run.Servers[key] != first.Run.Servers[key])
	})
}

// read returns the results in dir. It returns nil unless they are finished, intact and of this run.
func (p *Split) read(dir, shard string) *storedResults {
	old, id := readStored(dir), p.id
	id.Shard = shard
	if old == nil || old.Manifest.Interrupted || !id.matches(old.Data) || !dataIntact(old.Data, dir) {
		return nil
	}
	return old
}

// lacksTrials reports whether results lack trials of a shard. They may have skipped the cells whose keys maySkip accepts,
// or none if it is nil.
func (p *Split) lacksTrials(old *storedResults, shard [2]int, maySkip func(key string) bool) bool {
	options := run.Options{Shard: shard}
	return slices.ContainsFunc(p.Scenario.Cells, func(cell run.Cell) bool {
		if c := old.cellRuns[keyOf(&cell)]; c != nil {
			return c.Rows != options.Trials(&cell)
		}
		isCell := func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System }
		return maySkip == nil || !maySkip(keyOf(&cell)) || !slices.ContainsFunc(old.Run.LeftOut, isCell)
	})
}

// CheckAnyTrial returns an error if the nodes could run no trial of any of the merged splits.
func CheckAnyTrial(splits []*Split) error {
	var left []results.LeftOut
	for _, p := range splits {
		merged := readStored(p.job.dirOf(p.Scenario))
		if merged == nil || len(merged.cellRuns) > 0 {
			return nil
		}
		left = append(left, merged.Run.LeftOut...)
	}
	return nothingRuns(left)
}

// Show passes the merged results to the listener, and returns their folder. The error also reports violated
// invariants.
func (p *Split) Show() (dir string, err error) {
	j, s := p.job, p.Scenario
	err = j.refreshOutputs(s)
	j.showStored(s)
	old := readStored(j.dirOf(s))
	if old == nil {
		return j.dirOf(s), err
	}
	for _, l := range old.Run.LeftOut {
		fmt.Fprintf(j.Log, "%s was skipped: %s\n", l.System, l.Reason)
	}
	for _, warning := range old.Run.Warnings {
		fmt.Fprintf(j.Log, "warning: %s: %s\n", s.Name, warning)
	}
	if j.failsOn(old.Data) {
		violated := exit.Errorf(exit.Violated, "%s: invariants were violated; see %s", s.Name, filepath.Join(old.dir, contents.RunInfo))
		err = errors.Join(violated, err)
	}
	return old.dir, err
}
