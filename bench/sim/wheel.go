package sim

import "math/bits"

// A wheel is a timing wheel (Varghese and Lauck, 1987). It has one bucket for each tick of
// the near future, so an event finds its place without a search. A bucket is a sorted list
// that grows only at its end.
type wheel struct {
	now   Time   // the first tick that may have events
	first *entry // nil: the wheel is empty
	free  *entry // a list of entries to use again
	len   int
	used  [buckets / 64]uint64 // one bit for each bucket that has events
	heads [buckets]*entry
}

// A tick lasts 33 µs, and all buckets together last 34 ms. This covers most messages and fsyncs.
const (
	tickBits = 15
	buckets  = 1 << 10
)

type entry struct {
	event
	next *entry
	last *entry // of the bucket, if this is its head
}

func bucket(tick Time) uint { return uint(tick) % buckets }

// push adds an event and reports true, unless its tick has no bucket or has a later event.
func (w *wheel) push(e event) bool {
	tick := e.at >> tickBits
	if tick < w.now || tick >= w.now+buckets {
		return false
	}
	if w.free == nil {
		w.free = new(entry)
	}
	x, b := w.free, bucket(tick)
	x.event = e
	head := w.heads[b]
	if head == nil {
		head, w.heads[b] = x, x
		w.used[b/64] |= 1 << (b % 64)
	} else if x.before(&head.last.event) {
		return false
	} else {
		head.last.next = x
	}
	head.last, w.free, x.next = x, x.next, nil
	if w.len++; w.first == nil || e.at < w.first.at {
		w.first = x
	}
	return true
}

// turn moves on to the tick of an instant. No event in the wheel may be earlier.
func (w *wheel) turn(to Time) { w.now = max(w.now, to>>tickBits) }

// pop removes the first event, which is lent until the next push. There must be one.
func (w *wheel) pop() *event {
	x := w.first
	w.now = x.at >> tickBits
	b, next := bucket(w.now), x.next
	w.heads[b], x.next, w.free = next, w.free, x
	if w.len--; next != nil {
		next.last = x.last
	} else if w.used[b/64] &^= 1 << (b % 64); w.len > 0 {
		next = w.heads[w.seek(b)]
	}
	w.first = next
	return &x.event
}

// seek returns the next bucket with events, from b on and around the wheel. There must be one.
func (w *wheel) seek(b uint) uint {
	word, rest := b/64, w.used[b/64]>>(b%64)<<(b%64)
	for rest == 0 {
		word = (word + 1) % uint(len(w.used))
		rest = w.used[word]
	}
	return (64*word + uint(bits.TrailingZeros64(rest))) % buckets
}
