package check

import (
	"fmt"
	"sort"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/bench/workload"
	"raftzab/protocols"
)

// Staleness measures how stale reads were. It uses only the replies to clients, so it measures every system
// in the same way. It keeps the acknowledgement time of each version, and the versions that each client has
// seen of each key. Reads only update counters.
//
// The store counts the writes of each key, and write i creates version i. Write i counts as acknowledged at
// a_i, the time of the first acknowledgement of write i or a later write of the key. The log orders the
// writes, so a later write proves that write i took effect, even if its own acknowledgement was lost.
//
// Consider a read that starts at s and sees version v, where 0 is the initial value.
//
//   - The read is k versions behind, where k counts the versions above v that were acknowledged before s. A
//     write acknowledged at s or later is concurrent, and never makes the read stale.
//   - The read is stale by the time t = s - a_(v+1), or by 0 if k = 0. Some client had known of a newer
//     version for this long.
//   - The read is not monotonic if its client had read a later version of the key by s.
//   - The read misses an own write if its client had a later version of the key acknowledged by s.
//
// Reads in a mode that promises linearizability must have k = 0. The first such read with k > 0 is a
// violation of NeverStale.
type Staleness struct {
	// Strict names the modes whose reads must have k = 0. NewStaleness sets it to the modes that are
	// linearizable in every configuration.
	Strict Modes

	now      protocols.Time
	acked    []versionHistory // acknowledged versions of each key
	sessions map[sessionKey]*view
	views    arena[view]
	steps    arena[versionStep] // storage for the steps of the views
	cells    [protocols.Observer + 1][protocols.ReadSync + 1]Reads
	first    *Violation
}

type sessionKey struct{ client, key uint32 }

// A view holds the versions of one key that one client has read and written.
type view struct{ read, wrote versionHistory }

var _ workload.Recorder = (*Staleness)(nil)

// NewStaleness returns an empty measurement for one trial.
func NewStaleness() *Staleness {
	return &Staleness{Strict: Strict, sessions: map[sessionKey]*view{}}
}

// Reset prepares s for another trial. It reuses the memory.
func (s *Staleness) Reset() {
	s.now, s.first = 0, nil
	for i := range s.acked {
		s.acked[i] = versionHistory{steps: s.acked[i].steps[:0]}
	}
	clear(s.sessions)
	for role := range s.cells {
		for mode := range s.cells[role] {
			s.cells[role][mode].reset()
		}
	}
}

// Violation returns the first stale read in a strict mode, or nil.
func (s *Staleness) Violation() *Violation { return s.first }

// Reads returns the measurements of the reads that nodes in the given role answered in the given mode. The
// result is valid until Reset.
func (s *Staleness) Reads(role protocols.Role, mode protocols.ReadMode) *Reads {
	return &s.cells[role][mode]
}

// Record records a finished operation. The caller must pass operations in the order of End, because each read
// is compared with the operations that ended earlier.
func (s *Staleness) Record(o *workload.Operation) {
	if o.End < s.now || o.Start > o.End {
		panic(fmt.Sprintf("check: operation %+v is recorded behind one that ended at %v, or ends before it starts", *o, duration(s.now)))
	}
	s.now = o.End
	for int(o.Key) >= len(s.acked) {
		s.acked = append(s.acked, versionHistory{})
	}
	switch {
	case o.Op == kv.Get:
		s.read(o)
	case o.Outcome == bench.OK && o.Version > 0:
		s.acked[o.Key].add(o.End, o.Version, ackedSteps)
		s.remember(&s.view(o).wrote, o)
	}
}

func (s *Staleness) read(o *workload.Operation) {
	r := &s.cells[o.Role][o.Mode]
	switch o.Outcome {
	case bench.Refused:
		r.Refused++
		return
	case bench.Unknown:
		r.Unknown++
		return
	}
	r.Completed++
	acked, v := &s.acked[o.Key], s.view(o)
	var behind uint64
	var late protocols.Time
	newest, at := acked.before(o.Start)
	if newest > o.Version {
		since, exact := acked.firstAbove(o.Version)
		behind, late = newest-o.Version, o.Start-since
		r.Stale++
		if !exact {
			r.Clipped++
		}
		if s.first == nil && s.Strict.Has(o.Mode) {
			s.first = &Violation{NeverStale, o.End, o.Node, fmt.Sprintf(
				"it answers a read of key %d by client %d, asked for at %v in mode %s, with version %d; version %d had been acknowledged at %v: %d versions and %v behind",
				o.Key, o.Client, duration(o.Start), modeNames[o.Mode], o.Version, newest, duration(at), behind, duration(late))}
		}
	}
	if newest > 0 {
		r.recordProbe(o.Start-at, o.Version >= newest)
	} else if acked.dropped > 0 {
		r.Clipped++
	}
	r.recordLag(behind, late)
	if seen, _ := v.read.before(o.Start + 1); seen > o.Version {
		r.NonMonotonic++
	}
	if own, _ := v.wrote.before(o.Start + 1); own > o.Version {
		r.NotOwn++
	}
	s.remember(&v.read, o)
}

func (s *Staleness) view(o *workload.Operation) *view {
	v := s.sessions[sessionKey{o.Client, o.Key}]
	if v == nil {
		v = &s.views.take(1)[0]
		s.sessions[sessionKey{o.Client, o.Key}] = v
	}
	return v
}

// remember adds the version of o to x, which is the read or write history of a view.
func (s *Staleness) remember(x *versionHistory, o *workload.Operation) {
	if n := len(x.steps); n == cap(x.steps) && n < viewSteps {
		x.steps = append(s.steps.take(max(1, 2*n))[:0], x.steps...)
	}
	x.add(o.End, o.Version, viewSteps)
}

// An arena allocates small slices from large blocks. Each client has a view of each key, so most operations
// would allocate without an arena.
type arena[T any] []T

// take returns n zero values.
func (a *arena[T]) take(n int) (values []T) {
	if len(*a) < n {
		*a = make([]T, max(n, 1024))
	}
	values, *a = (*a)[:n:n], (*a)[n:]
	return values
}

// Limits on the steps in a versionHistory. A key with fewer than ackedSteps acknowledgements in a trial loses
// no step. viewSteps bounds how many new versions of one key a client may see while another of its requests
// is in flight.
const (
	ackedSteps = 1 << 17
	viewSteps  = 16
)

// A versionHistory records when a version number increased. It keeps only the latest steps, which bounds the
// memory.
type versionHistory struct {
	steps   []versionStep
	dropped uint64 // highest version whose step was dropped
}

// A versionStep records when a version was reached.
type versionStep struct {
	at      protocols.Time
	version uint64
}

// add appends a step if version is higher than the last version. Calls must come in time order. At limit
// steps, add drops the older half.
func (x *versionHistory) add(at protocols.Time, version uint64, limit int) {
	n := len(x.steps)
	if n > 0 && x.steps[n-1].version >= version {
		return
	}
	if n == limit {
		x.dropped = x.steps[n/2-1].version
		x.steps = x.steps[:copy(x.steps, x.steps[n/2:])]
	}
	x.steps = append(x.steps, versionStep{at, version})
}

// before returns the version just before t, and the time when it was reached. It returns zeros if no stored
// step precedes t.
func (x *versionHistory) before(t protocols.Time) (version uint64, at protocols.Time) {
	i := len(x.steps)
	for n := 0; i > 0 && x.steps[i-1].at >= t; n++ {
		if n == 8 { // scan a few steps first, because t is usually recent
			i = sort.Search(i, func(i int) bool { return x.steps[i].at >= t })
			break
		}
		i--
	}
	if i == 0 {
		return 0, 0
	}
	return x.steps[i-1].version, x.steps[i-1].at
}

// firstAbove returns the time when the version first exceeded v, which must have happened. If that step may
// have been dropped, it returns a later time and exact is false.
func (x *versionHistory) firstAbove(v uint64) (at protocols.Time, exact bool) {
	i := sort.Search(len(x.steps), func(i int) bool { return x.steps[i].version > v })
	return x.steps[i].at, i > 0 || v >= x.dropped
}
