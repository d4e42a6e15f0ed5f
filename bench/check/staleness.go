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
// seen of each key. It does not store individual reads.
//
// The store counts the writes of each key, and write i creates version i. Let a_i be the time of the first
// acknowledgement of write i or of a later write of the key. Write i counts as acknowledged at a_i, even if
// its own acknowledgement was lost. This is valid because the log orders the writes, so a later write proves
// that write i took effect.
//
// Consider a read that starts at time s and sees version v. Version 0 is the initial value.
//
//   - The read is stale by k versions, where k counts the versions above v that were acknowledged before s. A
//     write acknowledged at s or later is concurrent, and never makes the read stale.
//   - The read is stale by the time t = s - a_(v+1), or by 0 if k = 0. Some client had known of a newer
//     version for this long.
//   - The read is not monotonic if its client had already read a higher version of the key at time s.
//   - The read misses its client's own write if that write has a higher version and was already acknowledged
//     at time s.
//
// Reads in a mode that promises linearizability must have k = 0. Otherwise they violate NeverStale.
type Staleness struct {
	// Strict is the set of modes whose reads must never be stale. NewStaleness sets it to the modes that are
	// linearizable in every configuration.
	Strict Modes

	now      protocols.Time
	acked    []versionHistory // acknowledged versions of each key
	sessions map[sessionKey]*view
	views    arena[view]
	steps    arena[versionStep] // storage for the version histories of all views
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

// Reads returns the measurements for one node role and one read mode. The result is valid until Reset is
// called.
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
		s.acked[o.Key].add(o.End, o.Version, maxAckedSteps)
		s.addVersion(&s.view(o).wrote, o)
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
	newest, at := acked.versionBefore(o.Start)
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
	if seen, _ := v.read.versionBefore(o.Start + 1); seen > o.Version {
		r.NonMonotonic++
	}
	if own, _ := v.wrote.versionBefore(o.Start + 1); own > o.Version {
		r.NotOwn++
	}
	s.addVersion(&v.read, o)
}

func (s *Staleness) view(o *workload.Operation) *view {
	v := s.sessions[sessionKey{o.Client, o.Key}]
	if v == nil {
		v = &s.views.alloc(1)[0]
		s.sessions[sessionKey{o.Client, o.Key}] = v
	}
	return v
}

// addVersion adds the version of operation o to x. The history x holds either the reads or the writes of one
// client.
func (s *Staleness) addVersion(x *versionHistory, o *workload.Operation) {
	if n := len(x.steps); n == cap(x.steps) && n < maxViewSteps {
		x.steps = append(s.steps.alloc(max(1, 2*n))[:0], x.steps...)
	}
	x.add(o.End, o.Version, maxViewSteps)
}

// An arena allocates small slices from large blocks. Staleness keeps a record for each pair of client and
// key. Without an arena, most operations would allocate memory.
type arena[T any] []T

// alloc returns a slice of n zero values.
func (a *arena[T]) alloc(n int) (values []T) {
	if len(*a) < n {
		*a = make([]T, max(n, 1024))
	}
	values, *a = (*a)[:n:n], (*a)[n:]
	return values
}

// These constants limit the length of a versionHistory. The history of a key's acknowledgements is complete
// if it has fewer than maxAckedSteps steps. The history of one client keeps at most maxViewSteps steps. It
// must cover the new versions that the client sees while another of its requests is in flight.
const (
	maxAckedSteps = 1 << 17
	maxViewSteps  = 16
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

// add appends a step if the given version is higher than the last version. Calls must come in time order.
// When the number of steps reaches the limit, add drops the older half of the steps.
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

// versionBefore returns the highest version reached before time t, and the time at which it was reached. It
// returns zeros if no stored step precedes t.
func (x *versionHistory) versionBefore(t protocols.Time) (version uint64, at protocols.Time) {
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

// firstAbove returns the time at which the version first exceeded v. The history must contain a version above
// v. If the first such step may have been dropped, the returned time may be too late, and exact is false.
func (x *versionHistory) firstAbove(v uint64) (at protocols.Time, exact bool) {
	i := sort.Search(len(x.steps), func(i int) bool { return x.steps[i].version > v })
	return x.steps[i].at, i > 0 || v >= x.dropped
}
