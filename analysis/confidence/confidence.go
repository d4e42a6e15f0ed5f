// Package confidence computes the 95 % intervals of means, shares and quantiles. It draws no random numbers.
//
// All methods treat a sample as clusters that are independent of each other. A cluster is a trial, or all trials after one
// start of live servers. An end that the sample cannot give is infinite. Package tests/coverage measures how often
// the intervals contain the true value.
//
// # What the intervals assume
//
//   - The upper end of a mean assumes at least the skewness of an exponential distribution. For the column up, the
//     lower end does.
//   - If no trial of Raft had a second round, the upper end of a mean time has room for one in up to 28 % of ten
//     trials, or 2.5 % of 150. A round costs about one timeout.
//   - The mean of a count has room for counts that the sample lacks. Ten elections with one round give [1, 1.28].
//   - If all outages or all counts of failed requests are 0, the upper end of their mean needs 72 trials. A stale time
//     of 0 never has an upper end.
//   - An event that never occurred is printed as "none in 10 trials", and drawn without a whisker. CSV files give the interval
//     [0, 0.28], which bounds the fraction of trials with the event. One rare event can affect most requests of a trial.
//   - A mean whose trials were all equal is still uncertain, because n trials can miss an event of probability 3/n.
//   - Scripted conversations are deterministic, so in a figure's CSV file both ends equal the value.
//   - A product, and arithmetic on a quantile that can jump, get all results that the two intervals allow.
package confidence

import (
	"math"
	"sync"

	"gonum.org/v1/gonum/mathext"

	"raftzab/internal/metric"
)

const (
	level = 0.95
	tail  = (1 - level) / 2
	z     = 1.959963984540054 // the normal distribution has the share tail above it
)

// Unbounded is the interval with two open ends.
var Unbounded = metric.Interval{Low: math.Inf(-1), High: math.Inf(1)}

// A Cluster has the sum and the number of some values that can depend on each other.
type Cluster struct {
	ID         int // clusters of two samples have the same ID if they had the same random numbers
	Sum, Count float64
}

// Clusters is a sample. Its IDs rise.
type Clusters []Cluster

// Merge sorts some parts in place, and adds up those with the same ID.
func Merge(parts []Cluster) Clusters {
	metric.SortBy(parts, func(c Cluster) uint64 { return metric.IntKey(c.ID) })
	merged := parts[:0]
	for _, part := range parts {
		last := len(merged) - 1
		if last < 0 || merged[last].ID != part.ID {
			merged = append(merged, part)
			continue
		}
		merged[last].Sum += part.Sum
		merged[last].Count += part.Count
	}
	return merged
}

// Independent returns a cluster for each value.
func Independent(values []float64) Clusters {
	all := make(Clusters, len(values))
	for i, x := range values {
		all[i] = Cluster{i, x, 1}
	}
	return all
}

// Mean returns the mean and the number of all values.
func (all Clusters) Mean() (mean, n float64) {
	sum := 0.0
	for _, c := range all {
		sum += c.Sum
		n += c.Count
	}
	return sum / n, n
}

// spread returns the standard error of the mean, and the skewness of the clusters.
func (all Clusters) spread() (standardError, skewness float64) {
	var squares, cubes float64
	for _, x := range all.Influence() {
		squares += x.shift * x.shift
		cubes += x.shift * x.shift * x.shift
	}
	if squares == 0 {
		return 0, 0
	}
	k := float64(len(all))
	return math.Sqrt(squares * k / (k - 1)), math.Sqrt(k) * cubes / math.Pow(squares, 1.5)
}

// effectiveSize returns the number of independent values that would give a share as precisely as the clusters do (Korn and
// Graubard 1998). It lies between the number of the clusters and that of the values.
func (all Clusters) effectiveSize() float64 {
	share, n := all.Mean()
	k := float64(len(all))
	if k == n || k == 1 {
		return k
	}
	size := n
	if standardError, _ := all.spread(); standardError > 0 {
		size = min(n, share*(1-share)/(standardError*standardError))
	}
	doubt := student(n-1) / student(k-1) // few clusters show their variance badly
	return max(k, size*doubt*doubt)
}

var studentQuantiles sync.Map // by degrees of freedom

// student returns the value above which Student's distribution has the share tail.
func student(degrees float64) float64 {
	degrees = min(degrees, 10_000)
	if t, known := studentQuantiles.Load(degrees); known {
		return t.(float64)
	}
	x := mathext.InvRegIncBeta(degrees/2, 0.5, 2*tail)
	t := math.Sqrt(degrees * (1 - x) / x)
	studentQuantiles.Store(degrees, t)
	return t
}
