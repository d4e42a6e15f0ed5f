package latency

import (
	"slices"
	"time"
)

// A Coarse is a small histogram, for one of many time windows. It stores only the buckets that are in use. Each has four
// buckets of a Histogram, so its latencies differ by less than 3.2 %. The zero value is empty.
type Coarse struct {
	numbers []int // of the buckets, in rising order
	buckets []bucket
}

// Add counts a request.
func (h *Coarse) Add(latency time.Duration) {
	number := bucketOf(uint64(max(0, latency))) / 4
	i, found := slices.BinarySearch(h.numbers, number)
	if !found {
		h.numbers = slices.Insert(h.numbers, i, number)
		h.buckets = slices.Insert(h.buckets, i, bucket{})
	}
	h.buckets[i].count++
	h.buckets[i].sumNS += float64(latency)
}

// String is like [Histogram.String].
func (h *Coarse) String() string { return format(h.buckets) }
