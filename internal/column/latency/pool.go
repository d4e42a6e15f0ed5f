package latency

import (
	"maps"
	"math"
	"slices"
	"sort"
)

// A Trial has the reads or the writes of one trial.
type Trial struct {
	Buckets []Bucket
	Failed  int
}

// A Pool has the requests of several trials. A failed request counts as longer than all others.
type Pool struct {
	ms     []float64 // the mean latency of each bucket that some trial uses, in rising order
	trials []counts
}

// counts has the cumulative histogram of a trial.
type counts struct {
	buckets  []int // positions in Pool.ms, in rising order
	atMost   []int // atMost[i] is the number of requests in buckets[:i]
	sumMS    float64
	requests int // answered or failed
}

// NewPool combines trials.
func NewPool(trials []Trial) *Pool {
	numberOf := func(b Bucket) int { return bucketOf(uint64(math.Round(b.MS * 1e6))) }
	sums, totals := map[int]float64{}, map[int]int{}
	for _, t := range trials {
		for _, b := range t.Buckets {
			sums[numberOf(b)] += float64(b.MS * float64(b.Count))
			totals[numberOf(b)] += b.Count
		}
	}
	p := &Pool{}
	numbers := slices.Sorted(maps.Keys(sums))
	for _, number := range numbers {
		p.ms = append(p.ms, sums[number]/float64(totals[number]))
	}
	for _, t := range trials {
		c := counts{atMost: []int{0}}
		for _, b := range t.Buckets {
			position, _ := slices.BinarySearch(numbers, numberOf(b))
			c.requests += b.Count
			c.sumMS += float64(b.MS * float64(b.Count))
			c.buckets = append(c.buckets, position)
			c.atMost = append(c.atMost, c.requests)
		}
		c.requests += t.Failed
		p.trials = append(p.trials, c)
	}
	return p
}

// below returns the number of requests in the first n buckets.
func (c *counts) below(n int) int { return c.atMost[sort.SearchInts(c.buckets, n)] }

func (p *Pool) below(n int) (requests int) {
	for i := range p.trials {
		requests += p.trials[i].below(n)
	}
	return requests
}

// Only returns the pool of one trial.
func (p *Pool) Only(trial int) *Pool { return &Pool{p.ms, p.trials[trial : trial+1]} }

// Answered returns the sum of the latencies of a trial, and their number.
func (p *Pool) Answered(trial int) (sumMS, requests float64) {
	c := &p.trials[trial]
	return c.sumMS, float64(c.below(len(p.ms)))
}

// Above returns how many requests of a trial took longer than a time, and the number of all its requests.
func (p *Pool) Above(trial int, ms float64) (longer, all float64) {
	c := &p.trials[trial]
	buckets := sort.Search(len(p.ms), func(i int) bool { return p.ms[i] > ms })
	return float64(c.requests - c.below(buckets)), float64(c.requests)
}

// Requests returns the number of all requests, and that of the failed ones.
func (p *Pool) Requests() (all, failed int) {
	for i := range p.trials {
		all += p.trials[i].requests
	}
	return all, all - p.below(len(p.ms))
}

// Mean returns the mean latency of the answered requests. It is +Inf if all requests failed.
func (p *Pool) Mean() float64 {
	all, failed := p.Requests()
	if failed == all {
		return math.Inf(1)
	}
	sum := 0.0
	for i := range p.trials {
		sum += p.trials[i].sumMS
	}
	return sum / float64(all-failed)
}

// Quantile returns the smallest latency that at least the share q of the requests did not exceed.
func (p *Pool) Quantile(q float64) float64 {
	const rounding = 1e-6 // 0.07 * 100 is more than 7
	all, _ := p.Requests()
	return p.At(max(1, int(math.Ceil(float64(q*float64(all))-rounding))) - 1)
}

// At returns the latency of a request, or +Inf if it failed. The fastest request has rank 0.
func (p *Pool) At(rank int) float64 {
	i := sort.Search(len(p.ms), func(i int) bool { return p.below(i+1) > rank })
	if i == len(p.ms) {
		return math.Inf(1)
	}
	return p.ms[i]
}

// A Step is a point of a distribution function: the share of the measurements that are at most Value.
type Step struct{ Value, Share float64 }

// Steps returns the distribution function. It ends below 1 if requests failed.
func (p *Pool) Steps() (steps []Step) {
	all, _ := p.Requests()
	for i, ms := range p.ms {
		steps = append(steps, Step{ms, float64(p.below(i+1)) / float64(all)})
	}
	return steps
}
