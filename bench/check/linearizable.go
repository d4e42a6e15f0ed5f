package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/protocols"
)

// A History records one trial as its clients saw it: requests and replies, in the order in which they
// happened. Check looks for a sequential order of the operations that explains the replies. It uses other
// evidence than Invariants, so the two are independent. A history contains the writes, and the reads in modes
// that promise linearizability.
//
//   - A write lasts from its first submission to its first OK, regardless of retries. An unacknowledged write
//     may take effect at any later time.
//   - Each attempt at a read is a separate operation, from its submission to its OK. Check ignores a read
//     without a reply.
type History struct {
	// Strict names the modes whose reads are recorded. NewHistory sets it.
	Strict Modes

	// Memory limits the bytes used for recording and checking. NewHistory sets it. Recording stops at the
	// limit. Check then examines the recorded part, and returns Unknown unless this part has a violation.
	Memory int

	full   bool  // recording has stopped at the memory limit
	clock  int64 // logical clock that gives each request and reply a distinct time
	ops    []operation
	latest [][]int      // ops[latest[session][seq]-1] is a request's latest operation; 0 if none
	sorted []*operation // the operations that Check examines
	first  []*operation // scratch space of checkKey
}

// An operation is a write, or one attempt at a read.
type operation struct {
	id                  protocols.RequestID
	node                protocols.NodeID // node that received the read, or that acknowledged the write
	read                bool
	key                 uint32
	next                int // previous attempt of the same read, encoded like History.latest
	call, end           int64
	askedAt, answeredAt protocols.Time
	outcome
}

// An outcome is the state of a key after a write, or as a read returned it.
type outcome struct{ value, version uint64 }

// forever is the end time of an operation without a reply.
const forever = math.MaxInt64

const (
	defaultMemory = 256 << 20
	perOperation  = 256 // maximum bytes for an operation and its slots in latest, sorted and first
)

// NewHistory returns an empty history.
func NewHistory() *History { return &History{Strict: Strict, Memory: defaultMemory} }

// Reset prepares h for another trial. It reuses the memory.
func (h *History) Reset() {
	h.full, h.clock, h.ops = false, 0, h.ops[:0]
	for i := range h.latest {
		h.latest[i] = h.latest[i][:0]
	}
}

// Asked records that a client sends r to node to.
func (h *History) Asked(now protocols.Time, to protocols.NodeID, r bench.Request) {
	h.full = h.full || len(h.ops) >= h.Memory/perOperation
	if h.full {
		return
	}
	x := operation{id: r.ID, key: r.Key, askedAt: now, end: forever}
	if r.Op == kv.Get && !h.Strict.Has(r.Mode) {
		return
	}
	latest := h.find(r.ID)
	switch {
	case r.Op == kv.Put:
		if *latest != 0 {
			return
		}
		x.value = r.Value
	case r.Op == kv.Get:
		if h.findAttempt(*latest, to) != nil { // keep the first attempt at this node: the reply may belong to it
			return
		}
		x.read, x.node, x.next = true, to, *latest
	default:
		return
	}
	h.clock++
	x.call = h.clock
	h.ops = append(h.ops, x)
	*latest = len(h.ops)
}

// Acknowledged records a reply. Only an OK reply ends an operation.
func (h *History) Acknowledged(now protocols.Time, r bench.Reply) {
	if h.full || r.Outcome != bench.OK {
		return
	}
	i := *h.find(r.ID)
	if i == 0 {
		return
	}
	x := &h.ops[i-1]
	if x.read {
		x = h.findAttempt(i, r.Node)
	}
	if x == nil || x.end != forever {
		return
	}
	h.clock++
	x.end, x.answeredAt, x.node, x.version = h.clock, now, r.Node, r.Version
	if x.read {
		x.value = r.Value
	}
}

func (h *History) findAttempt(i int, node protocols.NodeID) *operation {
	for ; i > 0; i = h.ops[i-1].next {
		if x := &h.ops[i-1]; x.node == node {
			return x
		}
	}
	return nil
}

func (h *History) find(id protocols.RequestID) *int {
	for int(id.Session) >= len(h.latest) {
		h.latest = append(h.latest, nil)
	}
	s := &h.latest[id.Session]
	for int(id.Seq) >= len(*s) {
		*s = append(*s, 0)
	}
	return &(*s)[id.Seq]
}

// A Verdict is the result of Check.
type Verdict uint8

const (
	Linearizable Verdict = iota
	NotLinearizable
	Unknown // the history exceeded its memory limit
)

var verdictNames = [...]string{"linearizable", "not linearizable", "unknown"}

func (v Verdict) String() string { return verdictNames[v] }

// Check decides whether the history is linearizable. If it is not, Check also returns a violation of
// LinearizableHistory. Check takes O(n log n) time for n operations.
//
// happened reports whether any node has delivered a write. Check ignores an unacknowledged write that no node
// has delivered, because no reply can depend on it. If happened is nil, Check keeps all unacknowledged
// writes.
func (h *History) Check(happened func(protocols.RequestID) bool) (Verdict, *Violation) {
	h.sort(happened)
	// Keys are independent, so a history is linearizable if each key's part is.
	for from, to := 0, 0; from < len(h.sorted); from = to {
		answered := from
		for to = from; to < len(h.sorted) && h.sorted[to].key == h.sorted[from].key; to++ {
			if h.sorted[to].end != forever {
				answered = to + 1
			}
		}
		if v := h.checkKey(h.sorted[from:answered], h.sorted[answered:to]); v != nil {
			return NotLinearizable, v
		}
	}
	if h.full {
		return Unknown, nil
	}
	return Linearizable, nil
}

// sort fills h.sorted with the operations, grouped by key. Within a key, the answered operations come first,
// in the order in which they must have taken effect. They are sorted by version, and each write precedes the
// reads that saw it. Unacknowledged writes come last. The request time breaks ties.
func (h *History) sort(happened func(protocols.RequestID) bool) {
	h.sorted = h.sorted[:0]
	for i := range h.ops {
		x := &h.ops[i]
		if x.end == forever {
			x.version = 0
			if x.read || happened != nil && !happened(x.id) {
				continue
			}
		}
		h.sorted = append(h.sorted, x)
	}
	slices.SortFunc(h.sorted, func(a, b *operation) int {
		switch {
		case a.key != b.key:
			return cmp.Compare(a.key, b.key)
		case (a.end == forever) != (b.end == forever):
			return cmp.Compare(a.end, b.end)
		case a.version != b.version:
			return cmp.Compare(a.version, b.version)
		case a.read != b.read && b.read:
			return -1
		case a.read != b.read:
			return 1
		}
		return cmp.Compare(a.call, b.call)
	})
}

// checkKey looks for an order of one key's operations that explains their replies. It needs no search,
// because each reply carries the version that the write created or the read saw. So answered is already the
// only possible order, except that reads of one version may swap places.
//
// This order respects real time if no operation was requested after a later operation had been answered. Let
// first[i] be the operation in answered[i:] with the earliest reply. Then the call of answered[i] must
// precede first[i].end.
//
// Every version needs one write. If no acknowledged write created a version, an unacknowledged write did.
// Such a write never ended, so it can take effect at any time after its request. It fits before answered[i]
// if its call precedes first[i].end. These limits grow along the order, so a write that fits one version also
// fits every later version. Two greedy choices therefore find a write for each version whenever that is
// possible:
//
//  1. A version that a read saw needs a write of the returned value. It gets the most recently requested
//     write that fits. An earlier write fits at least as many versions, so it is more useful for the others.
//  2. A version that no read saw takes any remaining write that fits. Counting these writes is enough.
//
// The writes that remain took effect after all other operations, or never.
func (h *History) checkKey(answered, unacked []*operation) *Violation {
	h.first = append(h.first[:0], answered...)
	for i := len(answered) - 2; i >= 0; i-- {
		if h.first[i+1].end < h.first[i].end {
			h.first[i] = h.first[i+1]
		}
	}
	if v := h.checkObserved(answered, unacked); v != nil {
		return v
	}
	var version, missing, fit uint64
	for i, x := range answered {
		if x.version > version+1 {
			missing += x.version - version - 1
		}
		version = x.version
		for ; len(unacked) > 0 && unacked[0].call < h.first[i].end; unacked = unacked[1:] {
			if unacked[0].version == 0 {
				fit++
			}
		}
		if missing > fit {
			return keyViolation(h.first[i], "%d versions before version %d need unacknowledged writes, but only %d of these had been requested when this was answered: %v",
				missing, version, fit, h.first[i])
		}
	}
	return nil
}

// checkObserved checks the versions that appear in replies. If a read saw an unacknowledged write,
// checkObserved assigns the version to that write.
func (h *History) checkObserved(answered, unacked []*operation) *Violation {
	fit := map[uint64][]*operation{} // unacknowledged writes by value, in request order
	var last outcome                 // initially the state before any write
	for i, x := range answered {
		for ; len(unacked) > 0 && unacked[0].call < h.first[i].end; unacked = unacked[1:] {
			fit[unacked[0].value] = append(fit[unacked[0].value], unacked[0])
		}
		switch {
		case x.call > h.first[i].end:
			return keyViolation(x, "by their versions, %v comes before %v, but it was requested after the other was answered", x, h.first[i])
		case x.version == last.version && (!x.read || x.value != last.value):
			return keyViolation(x, "version %d exists with value %d, which contradicts %v", last.version, last.value, x)
		case x.version != last.version && x.read:
			writes := fit[x.value]
			if len(writes) == 0 {
				return keyViolation(x, "no write that can have made this version was requested in time: %v", x)
			}
			writes[len(writes)-1].version = x.version
			fit[x.value] = writes[:len(writes)-1]
		}
		last = x.outcome
	}
	return nil
}

func keyViolation(x *operation, format string, args ...any) *Violation {
	return &Violation{LinearizableHistory, x.answeredAt, x.node, fmt.Sprintf("key %d: ", x.key) + fmt.Sprintf(format, args...)}
}

// String formats the operation for a violation message.
func (x *operation) String() string {
	what, status := "write", "unacknowledged"
	if x.read {
		what = fmt.Sprintf("read at node %d", x.node)
	}
	if x.end != forever {
		status = fmt.Sprintf("answered at %v", duration(x.answeredAt))
	}
	return fmt.Sprintf("%s %d/%d (value %d, version %d, asked for at %v, %s)", what, x.id.Session, x.id.Seq, x.value, x.version, duration(x.askedAt), status)
}
