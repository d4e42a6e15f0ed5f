package check

import "raftzab/protocols"

// A Bucket counts visible and invisible writes in a time range. Time is measured from the acknowledgement of
// each write. The range excludes From and includes To. The first bucket holds only the time 0.
type Bucket struct {
	From, To           protocols.Time
	Visible, Invisible int
}

// Buckets groups the lags into ten buckets per decade, starting at 0.1 ms. Visible counts the writes that
// became visible in a bucket's range. Invisible counts the writes that were still invisible when their trial
// ended.
func (l *Lags) Buckets() []Bucket {
	var b bucketList
	for _, x := range l.seen.nonEmptyBars() {
		b.bucketFor(x.From).Visible += int(x.Count)
	}
	for _, x := range l.censored.nonEmptyBars() {
		b.bucketFor(x.From).Invisible += int(x.Count)
	}
	return b.nonEmpty()
}

// Buckets groups the reads by the time since the newest version was acknowledged. It uses the same ranges as
// Lags.Buckets. Visible counts the reads that saw this version, and Invisible counts the others.
func (r *Reads) Buckets() []Bucket {
	var b bucketList
	for _, x := range r.probes.nonEmptyBars() {
		b.bucketFor(x.From).Invisible += int(x.Count)
	}
	for _, x := range r.hits.nonEmptyBars() {
		at := b.bucketFor(x.From)
		at.Visible += int(x.Count)
		at.Invisible -= int(x.Count)
	}
	return b.nonEmpty()
}

// renardR10 holds the Renard series R10 (ISO 3), multiplied by 100. Its round numbers divide a decade into
// ten nearly equal steps on a logarithmic scale.
var renardR10 = [...]int64{100, 125, 160, 200, 250, 315, 400, 500, 630, 800}

// bucketBounds holds the upper bound of each bucket.
var bucketBounds = func() (all []protocols.Time) {
	all = append(all, 0)
	for unit := int64(1000); ; unit *= 10 { // in ns; the first bound is 100 units, or 0.1 ms
		for _, x := range renardR10 {
			all = append(all, protocols.Time(x*unit))
			if x*unit > maxCounted {
				return all
			}
		}
	}
}()

// A bucketList holds one Bucket for each element of bucketBounds.
type bucketList []Bucket

// bucketFor returns the bucket for the time t, in ns.
func (b *bucketList) bucketFor(t int64) *Bucket {
	if *b == nil {
		*b = make(bucketList, len(bucketBounds))
	}
	i := 0
	for bucketBounds[i] < protocols.Time(t) {
		i++
	}
	x := &(*b)[i]
	x.To = bucketBounds[i]
	if i > 0 {
		x.From = bucketBounds[i-1]
	}
	return x
}

// nonEmpty returns the buckets that are not empty.
func (b *bucketList) nonEmpty() (some []Bucket) {
	for _, x := range *b {
		if x.Visible+x.Invisible > 0 {
			some = append(some, x)
		}
	}
	return some
}
