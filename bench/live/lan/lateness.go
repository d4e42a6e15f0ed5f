package lan

import (
	"fmt"
	"math/bits"
	"sync/atomic"
	"time"
)

// A Lateness describes how late the switch delivered packets, compared with their scheduled times. Packets
// without a delay are not counted. P50 and P99 are the upper bounds of histogram buckets, so the true values
// can be up to 25 % lower.
type Lateness struct {
	Count         int64
	P50, P99, Max time.Duration
	Histogram     []Bucket // in ascending order, without empty buckets
}

// A Bucket is one bar of a histogram. It counts the packets whose lateness is less than Below, except those
// in earlier buckets.
type Bucket struct {
	Below time.Duration
	Count int64
}

// String formats the lateness for run.json.
func (l Lateness) String() string {
	if l.Count == 0 {
		return "no packet was delayed"
	}
	return fmt.Sprintf("%d packets were delayed; lateness beyond the intended delay: median %v, p99 %v, max %v",
		l.Count, l.P50, l.P99, l.Max)
}

// The histogram has four buckets per octave (factor of two), from 1 us to more than an hour. The first bucket
// holds all smaller values.
const (
	octaves = 32
	buckets = 4 * octaves
)

// A latenessCounter accumulates a Lateness. One goroutine adds values, and others may read concurrently.
type latenessCounter struct {
	counts [buckets]atomic.Int64
	max    atomic.Int64
}

// bucketIndex returns the index of the bucket for a lateness in nanoseconds. Buckets are measured in units of
// 1024 ns, so the computation needs no division.
func bucketIndex(late int64) int {
	units := uint64(max(late, 0)) >> 10
	if units < 4 {
		return int(units)
	}
	octave := bits.Len64(units) - 3 // units>>octave is 4 to 7
	return min(4*(octave+1)+int(units>>octave)-4, buckets-1)
}

// bucketBound returns the upper bound of a bucket.
func bucketBound(i int) time.Duration {
	if i < 4 {
		return time.Duration(i+1) << 10
	}
	return time.Duration(i%4+5) << (10 + i/4 - 1)
}

func (t *latenessCounter) add(late int64) {
	t.counts[bucketIndex(late)].Add(1)
	if late > t.max.Load() {
		t.max.Store(late)
	}
}

func (t *latenessCounter) reset() {
	for i := range t.counts {
		t.counts[i].Store(0)
	}
	t.max.Store(0)
}

func (t *latenessCounter) lateness() Lateness {
	var l Lateness
	for i := range t.counts {
		if n := t.counts[i].Load(); n > 0 {
			l.Count += n
			l.Histogram = append(l.Histogram, Bucket{bucketBound(i), n})
		}
	}
	l.Max = time.Duration(t.max.Load())
	l.P50, l.P99 = l.quantile(0.5), l.quantile(0.99)
	return l
}

// Plus returns the combined statistics of l and m.
func (l Lateness) Plus(m Lateness) Lateness {
	sum := Lateness{Count: l.Count + m.Count, Max: max(l.Max, m.Max)}
	a, b := l.Histogram, m.Histogram
	for len(a)+len(b) > 0 {
		switch {
		case len(b) == 0 || len(a) > 0 && a[0].Below < b[0].Below:
			sum.Histogram, a = append(sum.Histogram, a[0]), a[1:]
		case len(a) == 0 || b[0].Below < a[0].Below:
			sum.Histogram, b = append(sum.Histogram, b[0]), b[1:]
		default:
			sum.Histogram = append(sum.Histogram, Bucket{a[0].Below, a[0].Count + b[0].Count})
			a, b = a[1:], b[1:]
		}
	}
	sum.P50, sum.P99 = sum.quantile(0.5), sum.quantile(0.99)
	return sum
}

func (l Lateness) quantile(p float64) time.Duration {
	left := p * float64(l.Count)
	for _, b := range l.Histogram {
		left -= float64(b.Count)
		if left <= 0 {
			return min(b.Below, l.Max)
		}
	}
	return 0
}
