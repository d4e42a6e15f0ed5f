package sim

import (
	"math"
	"math/bits"

	"raftzab/protocols"
)

// A kind says what an event does to its node.
type kind uint8

const (
	deliver  kind = iota // a message arrives; slot: its packet
	fsynced              // the fsync under way is done
	alarm                // the node's timer
	submit               // a client's request arrives; slot: the request
	answer               // a reply arrives at its client; slot: the reply
	saved                // the image being saved is durable
	handled              // its core is done with the first of what waits for it
	left                 // a message from peer has left its line
	numKinds = iota
)

// An event waits in the queue. It holds no pointer: messages, requests and replies
// lie in slabs. It has only four fields, so the compiler keeps it in registers.
type event struct {
	at   protocols.Time
	ord  uint64 // first pushed, first popped, among those of one instant
	slot uint32
	header
}

// A header says what happens, and to which node.
type header struct {
	kind kind
	node protocols.NodeID
	peer protocols.NodeID
	life uint32 // of node: an event of another life is void
}

// before subtracts time and order as numbers of 128 bits. So the processor has no branch to guess.
func (e *event) before(o *event) bool {
	_, borrow := bits.Sub64(e.ord, o.ord, 0)
	_, borrow = bits.Sub64(uint64(e.at), uint64(o.at), borrow)
	return borrow != 0
}

// A queue returns events in the order of time. Most of them are in a wheel. A heap has
// those that the wheel does not accept.
type queue struct {
	ord   uint64
	heap  heap
	wheel wheel
}

func (q *queue) reset() {
	for q.wheel.first != nil {
		q.wheel.pop()
	}
	q.ord, q.heap, q.wheel.now = 0, q.heap[:0], 0
}

// push adds an event. One that was in the queue before keeps its rank.
func (q *queue) push(e event) {
	if e.ord == 0 {
		q.ord++
		e.ord = q.ord
	}
	if !q.wheel.push(e) {
		q.heap.push(e)
	}
}

// pop returns the first event, or nil if none is due by an instant. The event is lent
// until the next call of push.
func (q *queue) pop(by protocols.Time) *event {
	first := q.wheel.first
	if len(q.heap) > 0 && (first == nil || q.heap[0].before(&first.event)) {
		if q.heap[0].at > by {
			return nil
		}
		q.wheel.turn(q.heap[0].at)
		return q.heap.pop()
	}
	if first == nil || first.at > by {
		return nil
	}
	return q.wheel.pop()
}

// remove returns the events for which is true, in their order.
func (q *queue) remove(which func(e *event) bool) (removed []event) {
	var kept []event
	now := q.wheel.now
	for e := q.pop(math.MaxInt64); e != nil; e = q.pop(math.MaxInt64) {
		if which(e) {
			removed = append(removed, *e)
		} else {
			kept = append(kept, *e)
		}
	}
	q.wheel.now = now
	for _, e := range kept {
		q.push(e)
	}
	return removed
}

// A heap is 4-ary: half as deep as a binary one, with the four children side by side in
// memory.
type heap []event

func (h *heap) push(x event) {
	*h = append(*h, x)
	s := *h
	i := len(s) - 1
	for i > 0 {
		p := (i - 1) / 4
		if !x.before(&s[p]) {
			break
		}
		s[i] = s[p]
		i = p
	}
	s[i] = x
}

// pop moves the first event behind the end of the heap, and returns it there.
func (h *heap) pop() *event {
	n := len(*h) - 1
	all, s := *h, (*h)[:n]
	top, last := all[0], &all[n]
	*h = s
	i := 0
	for first := 1; first < n; first = 4*i + 1 {
		best := first
		for k := first + 1; k < min(first+4, n); k++ {
			if s[k].before(&s[best]) {
				best = k
			}
		}
		if !s[best].before(last) {
			break
		}
		s[i], i = s[best], best
	}
	all[i] = *last
	*last = top
	return last
}

// A slab keeps values in numbered cells and uses freed cells again.
type slab[T any] struct {
	cells []T
	free  []uint32
}

// room returns a free cell and its number. What the cell still refers to is kept
// alive until it is used again, which is soon.
func (s *slab[T]) room() (slot uint32, cell *T) {
	if k := len(s.free); k > 0 {
		slot = s.free[k-1]
		s.free = s.free[:k-1]
	} else {
		slot = uint32(len(s.cells))
		s.cells = append(s.cells, *new(T))
	}
	return slot, &s.cells[slot]
}

// at returns a cell. It keeps its content until room is called after release.
func (s *slab[T]) at(slot uint32) *T { return &s.cells[slot] }

// release frees a cell.
func (s *slab[T]) release(slot uint32) { s.free = append(s.free, slot) }

func (s *slab[T]) reset() { s.cells, s.free = s.cells[:0], s.free[:0] }
