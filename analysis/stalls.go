package analysis

import (
	"cmp"
	"slices"

	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// A Stall is the longest write stall of one trial, in ms. If the trial is censored, Low is a lower bound and High is +Inf.
type Stall results.Known

// IsCensored reports whether the trial has measured only a lower bound.
func (s Stall) IsCensored() bool { return s.High > s.Low }

// Ranked returns the trials that have a column, the highest value first. A censored trial ranks by its lower bound, because
// that is what its timeline shows, and before an exact value of the same size. Equal trials are in the order of their numbers.
// The positions are those in Cell.Begun.
func (c *Cell) Ranked(column string) []results.Known {
	rows := c.Begun()
	all := slices.AppendSeq(make([]results.Known, 0, rows.Len()), rows.Known(column))
	metric.SortBy(all, func(x results.Known) uint64 { return metric.IntKey(x.Trial) })
	metric.SortBy(all, func(x results.Known) uint64 { return ^metric.FloatKey(x.High) })
	metric.SortBy(all, func(x results.Known) uint64 { return ^metric.FloatKey(x.Low) })
	return all
}

// Stalls has the stalls of a cell in the order of [Cell.Ranked].
type Stalls []Stall

// Stalls ranks the trials that have measured a write stall. That excludes failed trials, and those that statistics leave out.
func (c *Cell) Stalls() (all Stalls) {
	for _, x := range c.Ranked(LongestWait) {
		all = append(all, Stall(x))
	}
	return all
}

// Worst returns the trial with the longest stall. There must be a trial.
func (all Stalls) Worst() Stall { return all[0] }

// Median returns the middle trial, or the worse of the two middle ones. There must be a trial.
func (all Stalls) Median() Stall { return all[(len(all)-1)/2] }

// Rank returns the stall of a trial and the ranks, from 1, that it shares with equal trials. The ranks are 0 if it has no stall.
func (all Stalls) Rank(trial int) (s Stall, first, last int) {
	i := slices.IndexFunc(all, func(o Stall) bool { return o.Trial == trial })
	if i < 0 {
		return Stall{}, 0, 0
	}
	s = all[i]
	for k, o := range all {
		if o.Low == s.Low && o.High == s.High {
			first, last = cmp.Or(first, k+1), k+1
		}
	}
	return s, first, last
}
