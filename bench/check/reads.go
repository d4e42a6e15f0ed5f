package check

import (
	"math"

	"github.com/HdrHistogram/hdrhistogram-go"

	"raftzab/protocols"
)

// Reads holds what Staleness measured for one role and read mode.
//
// Refused and Unknown count the failed reads. Without these counts, a system that never replies would seem to
// have no stale reads. All other fields cover only completed reads.
type Reads struct {
	Completed        int            // reads that returned a result
	Refused, Unknown int            // reads that a server refused, and reads with an unknown outcome
	Stale            int            // reads that missed at least one version
	Missed           uint64         // sum of the versions that each read missed
	MostBehind       uint64         // highest staleness in versions
	MostLate         protocols.Time // highest staleness in time
	NonMonotonic     int
	NotOwn           int // reads that missed a write of the same client
	Clipped          int // reads whose staleness is underestimated because old versions were dropped

	versionLag, timeLag histogram // staleness of each read, in versions and in ns
	// Both histograms hold the age of the newest version at the start of a read, in ns. The histogram probes
	// covers all reads. The histogram hits covers only the reads that saw the newest version.
	probes, hits histogram
}

// recordLag records the staleness of a read, in versions and in time.
func (r *Reads) recordLag(behind uint64, late protocols.Time) {
	r.MostBehind, r.MostLate = max(r.MostBehind, behind), max(r.MostLate, late)
	r.Missed += behind
	r.versionLag.add(int64(min(behind, math.MaxInt64)))
	r.timeLag.add(int64(late))
}

// recordProbe records a read that started at time t after the newest version was acknowledged. The argument
// hit is true if the read saw this version.
func (r *Reads) recordProbe(t protocols.Time, hit bool) {
	r.probes.add(int64(t))
	if hit {
		r.hits.add(int64(t))
	}
}

func (r *Reads) reset() {
	kept := [...]histogram{r.versionLag, r.timeLag, r.probes, r.hits}
	for i := range kept {
		kept[i].reset()
	}
	*r = Reads{versionLag: kept[0], timeLag: kept[1], probes: kept[2], hits: kept[3]}
}

// Add merges o into r. The reads in o may come from another trial, role or mode.
func (r *Reads) Add(o *Reads) {
	r.Completed += o.Completed
	r.Refused += o.Refused
	r.Unknown += o.Unknown
	r.Stale += o.Stale
	r.Missed += o.Missed
	r.MostBehind, r.MostLate = max(r.MostBehind, o.MostBehind), max(r.MostLate, o.MostLate)
	r.NonMonotonic += o.NonMonotonic
	r.NotOwn += o.NotOwn
	r.Clipped += o.Clipped
	r.versionLag.merge(o.versionLag)
	r.timeLag.merge(o.timeLag)
	r.probes.merge(o.probes)
	r.hits.merge(o.hits)
}

// Behind returns the p-quantile of the staleness in versions, with a precision of 1%. It returns NaN if there
// are no reads.
func (r *Reads) Behind(p float64) float64 { return r.versionLag.quantile(p) }

// Late returns the p-quantile of the staleness in milliseconds, with a precision of 1%. It returns NaN if
// there are no reads.
func (r *Reads) Late(p float64) float64 { return r.timeLag.quantile(p) / 1e6 }

// A histogram counts values from 0 to 2^42 (73 minutes in ns) with a precision of 1%. Larger values count as
// 2^42.
type histogram struct{ h *hdrhistogram.Histogram } // h is nil until the first value is added

const maxCounted = 1 << 42

func (x *histogram) add(v int64) {
	if x.h == nil {
		x.h = hdrhistogram.New(1, maxCounted, 2)
	}
	if err := x.h.RecordValue(min(v, maxCounted)); err != nil {
		panic(err) // v is negative, which is a bug in the caller
	}
}

func (x *histogram) merge(o histogram) {
	if o.h == nil {
		return
	}
	if x.h == nil {
		x.h = hdrhistogram.New(1, maxCounted, 2)
	}
	x.h.Merge(o.h)
}

func (x *histogram) reset() {
	if x.h != nil {
		x.h.Reset()
	}
}

func (x *histogram) count() int {
	if x.h == nil {
		return 0
	}
	return int(x.h.TotalCount())
}

func (x *histogram) quantile(p float64) float64 {
	if x.count() == 0 {
		return math.NaN()
	}
	return float64(x.h.ValueAtPercentile(100 * p))
}

// nonEmptyBars returns the non-empty bars of the histogram in ascending order.
func (x *histogram) nonEmptyBars() (bars []hdrhistogram.Bar) {
	if x.h == nil {
		return nil
	}
	for _, b := range x.h.Distribution() {
		if b.Count > 0 {
			bars = append(bars, b)
		}
	}
	return bars
}
