package sim

import (
	"math"
	"math/bits"

	"raftzab/protocols"
)

// A rank is the position of an event in the order of execution.
type rank struct {
	at  Time
	ord uint64 // sequence number of the push; orders events with the same time
}

// isBefore reports whether r precedes o. It subtracts the ranks as 128-bit numbers, which avoids a
// mispredicted branch.
func (r rank) isBefore(o rank) bool {
	_, borrow := bits.Sub64(r.ord, o.ord, 0)
	_, borrow = bits.Sub64(uint64(r.at), uint64(o.at), borrow)
	return borrow != 0
}

// withLot replaces the highest bits of the sequence number.
func (r rank) withLot(lot uint16) rank { return rank{r.at, uint64(lot)<<48 | r.ord&(1<<48-1)} }

// A queue returns events in the order of their ranks.
//
// At first the queue is one sorted list, and the method push finds the position by a linear search. This is
// fastest for few events. After a long search, the queue sets the field crowded and switches to a timing
// wheel (Varghese and Lauck, 1987). The wheel divides the near future into ticks, with one bucket per tick.
// Each bucket points to the last list element of its tick, so a search covers at most one tick. A heap holds
// two kinds of events: those beyond the range of the wheel, and those that would need a long search.
type queue[M protocols.Message] struct {
	ord     uint64
	heap    heap[M]
	crowded bool

	first *event[M]            // head of the sorted list
	now   Time                 // first tick that may have events in the list
	used  [buckets / 64]uint64 // one bit for each bucket that has events
	last  [buckets]*event[M]   // last event of each used bucket
}

// A tick lasts 33 µs, and all buckets together cover 34 ms. Most messages and fsyncs take less than 34 ms.
const (
	tickBits = 15
	buckets  = 1 << 10
)

// maxSearch is the longest linear search, in events, that the queue accepts before it switches to the timing
// wheel.
const maxSearch = 12

func (q *queue[M]) reset() {
	q.ord, q.heap, q.first, q.now, q.crowded = 0, q.heap[:0], nil, 0, false
	clear(q.used[:])
}

// push adds an event after all other events with the same time.
func (q *queue[M]) push(e *event[M], at Time) {
	q.ord++
	e.rank = rank{at, q.ord}
	if !q.crowded {
		link, passed := &q.first, 0
		for ; *link != nil && (*link).at <= at; passed++ {
			link = &(*link).next
		}
		e.next, *link = *link, e
		if passed > maxSearch {
			q.startWheel()
		}
		return
	}
	tick := at >> tickBits
	b := uint(tick) % buckets
	link := &q.first
	switch used := q.used[b/64]&(1<<(b%64)) != 0; {
	case uint64(tick-q.now) >= buckets:
		q.heap.push(e)
		return
	case used && at < q.last[b].at:
		q.insertInTick(e)
		return
	case q.first != nil && q.first.at <= at:
		link = &q.last[nearestUsedBucket(&q.used, b)].next
	}
	q.used[b/64] |= 1 << (b % 64)
	e.next, *link, q.last[b] = *link, e, e
}

// pushByLot adds an event among those with the same time, in the order of their lots. An event from push has the lot 0.
func (q *queue[M]) pushByLot(e *event[M], at Time, lot uint16) {
	q.ord++
	e.rank = rank{at, q.ord}.withLot(lot)
	q.heap.push(e)
}

// insertInTick adds an event that is earlier than the last event of its tick.
func (q *queue[M]) insertInTick(e *event[M]) {
	link := &q.first
	if tick := e.at >> tickBits; q.first.at>>tickBits < tick {
		link = &q.last[nearestUsedBucket(&q.used, uint(tick-1)%buckets)].next
	}
	for passed := 0; (*link).at <= e.at; passed++ {
		if passed > maxSearch {
			q.heap.push(e)
			return
		}
		link = &(*link).next
	}
	e.next, *link = *link, e
}

// startWheel switches the queue to the timing wheel. It moves all events from the list to the heap, because
// the wheel has no pointers to these events.
func (q *queue[M]) startWheel() {
	for q.crowded = true; q.first != nil; q.first = q.first.next {
		q.heap.push(q.first)
	}
}

// nearestUsedBucket returns the nearest used bucket at or before b, wrapping around the wheel. At least one bucket must be
// used.
func nearestUsedBucket(used *[buckets / 64]uint64, b uint) uint {
	word, rest := b/64, used[b/64]&(2<<(b%64)-1)
	for rest == 0 {
		word = (word - 1) % uint(len(used))
		rest = used[word]
	}
	return (64*word + uint(bits.Len64(rest)) - 1) % buckets
}

// restore puts an event back into the queue. The event keeps its rank.
func (q *queue[M]) restore(e *event[M]) { q.heap.push(e) }

// firstTime returns the time of the first event, or the latest possible time if there is none.
func (q *queue[M]) firstTime() Time {
	at := Time(math.MaxInt64)
	if q.first != nil {
		at = q.first.at
	}
	if len(q.heap) > 0 {
		at = min(at, q.heap[0].at)
	}
	return at
}

// pop removes and returns the first event. It returns nil if no event is due by the given time.
func (q *queue[M]) pop(by Time) *event[M] {
	e := q.first
	if len(q.heap) > 0 && q.heap[0].at <= by && (e == nil || q.heap[0].isBefore(e.rank)) {
		q.now = max(q.now, q.heap[0].at>>tickBits)
		return q.heap.pop()
	}
	if e == nil || e.at > by {
		return nil
	}
	q.first = e.next
	if !q.crowded {
		return e
	}
	q.now = e.at >> tickBits
	b := uint(q.now) % buckets
	var ends uint64
	if q.last[b] == e {
		ends = 1
	}
	q.used[b/64] &^= ends << (b % 64)
	return e
}

// remove removes the events for which match is true, and returns them in order.
func (q *queue[M]) remove(match func(e *event[M]) bool) (removed []*event[M]) {
	var kept []*event[M]
	now := q.now
	for e := q.pop(math.MaxInt64); e != nil; e = q.pop(math.MaxInt64) {
		if match(e) {
			removed = append(removed, e)
		} else {
			kept = append(kept, e)
		}
	}
	q.now = now
	for _, e := range kept {
		q.restore(e)
	}
	return removed
}

// A heap is a 4-ary min-heap of events. It is half as deep as a binary heap, and the four children of an
// element are adjacent in memory.
type heap[M protocols.Message] []ranked[M]

type ranked[M protocols.Message] struct {
	rank
	event *event[M]
}

func (h *heap[M]) push(e *event[M]) {
	x := ranked[M]{e.rank, e}
	*h = append(*h, x)
	s := *h
	i := uint(len(s) - 1)
	for ; i > 0 && x.isBefore(s[(i-1)/4].rank); i = (i - 1) / 4 {
		s[i] = s[(i-1)/4]
	}
	s[i] = x
}

func (h *heap[M]) pop() *event[M] {
	s, n := *h, len(*h)-1
	top, last := s[0].event, s[n]
	*h = (*h)[:n]
	i := 0
	for first := 1; first < n; first = 4*i + 1 {
		best := first
		for k := first + 1; k < min(first+4, n); k++ {
			if s[k].isBefore(s[best].rank) {
				best = k
			}
		}
		if !s[best].isBefore(last.rank) {
			break
		}
		s[i], i = s[best], best
	}
	s[i] = last
	return top
}
