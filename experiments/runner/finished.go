package runner

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/results"
)

// finishedTrials holds the trials of a cell that do not need to run again. They come from a journal, from
// stored results or from shards.
type finishedTrials struct {
	trials   map[int]finishedTrial // by index among this process's trials
	rows     results.Rows
	sessions []results.Session // one record per earlier process that ran the cell
	cleared  []string          // columns whose stored values were wrong, and are left out
	isPart   bool              // the other trials of the cell stay deferred; see keepPart
}

// A finishedTrial is a run.TrialResult in little memory.
type finishedTrial struct {
	from, to int32 // its positions in finishedTrials.rows
	checksum uint64
	rest     *run.TrialResult // nil if the trial has nothing else, as most have
}

// put adds a trial, or replaces it.
func (k *finishedTrials) put(index int, result run.TrialResult) {
	t := finishedTrial{from: int32(k.rows.Len()), checksum: result.Checksum}
	for i := range result.Rows {
		k.rows.Add(&result.Rows[i])
	}
	t.to = int32(k.rows.Len())
	result.Rows, result.Checksum = nil, 0
	if !reflect.ValueOf(&result).Elem().IsZero() {
		t.rest = new(result)
	}
	k.set(index, t)
}

// addStored adds loaded rows, with the numbers of their trials as indexes. It shares their memory.
func (k *finishedTrials) addStored(rows results.Rows) {
	position := int32(k.rows.Len())
	k.rows.Append(rows)
	for t := range rows.All() {
		k.set(t.Trial, finishedTrial{from: position, to: position + 1})
		position++
	}
}

func (k *finishedTrials) set(index int, t finishedTrial) {
	if k.trials == nil {
		k.trials = map[int]finishedTrial{}
	}
	k.trials[index] = t
}

// restOf returns all of a trial but its rows and its checksum, for changes. It adds a trial that is unknown.
func (k *finishedTrials) restOf(index int) *run.TrialResult {
	t := k.trials[index]
	if t.rest == nil {
		t.rest = &run.TrialResult{}
		k.set(index, t)
	}
	return t.rest
}

// result returns a trial, or nil.
func (k *finishedTrials) result(index int) *run.TrialResult {
	t, isKnown := k.trials[index]
	if !isKnown {
		return nil
	}
	result := new(run.TrialResult)
	if t.rest != nil {
		*result = *t.rest
	}
	result.Checksum = t.checksum
	for i := t.from; i < t.to; i++ {
		result.Rows = append(result.Rows, *k.rows.At(int(i)))
	}
	if len(result.Rows) == 1 && len(result.Rows[0].AsStored()) == 2 {
		runs := result.Rows[0].AsStored()
		result.Rows = []results.Trial{*runs[0], *runs[1]}
	}
	return result
}

func (k *finishedTrials) indexes() []int { return slices.Sorted(maps.Keys(k.trials)) }

// notToRun is the value of run.Options.Kept. A result without rows stands for a trial that stays deferred.
func (k *finishedTrials) notToRun(index int) *run.TrialResult {
	if k.isPart {
		return cmp.Or(k.result(index), &run.TrialResult{})
	}
	return k.result(index)
}
