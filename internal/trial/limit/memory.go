package limit

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

// ErrMemory means that the process has nearly used up the memory that is available to it.
var ErrMemory = errors.New("out of memory")

const (
	pollInterval = 5 * time.Millisecond

	// pollBytes is how much the process must allocate before WatchMemory asks the kernel again.
	pollBytes = 8 << 20

	// arenaBytes is the unit in which the Go runtime takes address space for the heap.
	arenaBytes = 64 << 20

	// largeHeap is the size from which the garbage of earlier work matters.
	largeHeap = 256 << 20
)

// WatchMemory returns a context that ends shortly before the memory runs out. The cause of the context then
// wraps ErrMemory. The caller must call stop.
//
// The Go runtime cannot recover from a failed allocation, so the next allocation must always fit. A slice
// that grows takes at most twice its size. WatchMemory therefore keeps room for twice the largest amount that
// was allocated between two polls. The logs of all servers grow at nearly the same time, and faster than a
// poll can stop them. So it keeps room for several such amounts, up to the size of the live heap.
func WatchMemory(parent context.Context) (ctx context.Context, stop func()) {
	if used := readHeap().used; used > largeHeap {
		// New objects between old garbage would split the unused part of the heap into small pieces. The call
		// only serves to collect that garbage if memory is scarce.
		_ = CheckMemory(used / 4)
	}
	ctx, cancel := context.WithCancelCause(parent)
	go func() {
		tick := time.NewTicker(pollInterval)
		defer tick.Stop()
		last := readHeap().allocated
		checked, largest := last, 0.0
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			now := readHeap().allocated
			last, largest = now, max(largest, now-last)
			if now-checked < pollBytes {
				continue
			}
			if err := CheckMemory(max(2*(largest+pollBytes), min(8*largest, readHeap().live))); err != nil {
				cancel(err)
				return
			}
			last = readHeap().allocated // CheckMemory may have waited for the garbage collector
			checked = last
		}
	}()
	return ctx, func() { cancel(nil) }
}

// CheckMemory returns an error that wraps ErrMemory if there is no room for a block of the given size in
// bytes. It collects the garbage before it gives up.
func CheckMemory(block float64) error {
	if readRoom().fits(block, readHeap()) {
		return nil
	}
	collection.Lock()
	defer collection.Unlock()
	collecting.Store(true)
	defer collecting.Store(false)
	debug.FreeOSMemory()
	r, h := readRoom(), readHeap()
	if r.fits(block, h) {
		return nil
	}
	return fmt.Errorf("%w: %s of %s are in use, and the next step may not fit", ErrMemory, FormatBytes(h.used), FormatBytes(h.used+r.total(h.free)))
}

// While CheckMemory waits for the garbage collector, it holds collection and sets collecting.
var (
	collection sync.Mutex
	collecting atomic.Bool
)

// WaitForCollection waits while CheckMemory collects the garbage. Trials call it often, because nothing
// watches their allocations during that time.
func WaitForCollection() {
	if collecting.Load() {
		collection.Lock()
		defer collection.Unlock()
	}
}

// AvailableMemory returns the number of bytes that the process can still allocate. The result is +Inf if the
// operating system does not report it.
func AvailableMemory() float64 {
	if readHeap().used > largeHeap {
		debug.FreeOSMemory()
	}
	return readRoom().total(readHeap().free)
}

// FormatBytes formats an amount of memory, as in "250 MB" or "1.8 GB".
func FormatBytes(n float64) string {
	if n < 1e9 {
		return fmt.Sprintf("%.0f MB", n/1e6)
	}
	return fmt.Sprintf("%.1f GB", n/1e9)
}

// total returns the bytes that can still be allocated. The argument free is the unused part of the heap. The
// runtime never gives address space back, so the kernel counts that part as used.
func (r room) total(free float64) float64 { return min(r.physical, r.addresses+free) }

// fits reports whether a block can be allocated. The unused part of the heap consists of many pieces. It
// counts only if it is larger than the used part, and twice as large as the block.
func (r room) fits(block float64, h heap) bool {
	return block <= r.physical && (block+arenaBytes <= r.addresses || h.free >= max(h.used, 2*block))
}

// A heap holds the sizes of the Go heap, in bytes.
type heap struct {
	allocated float64 // sum of all allocations since the process started
	used      float64 // objects, including garbage, and the stacks of goroutines
	free      float64 // address space that the heap has and does not use
	live      float64 // objects that the last collection found reachable
}

func readHeap() heap {
	s := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"},
		{Name: "/gc/heap/live:bytes"}}
	metrics.Read(s)
	return heap{float64(s[0].Value.Uint64()), float64(s[1].Value.Uint64() + s[4].Value.Uint64()), float64(s[2].Value.Uint64() + s[3].Value.Uint64()),
		float64(s[5].Value.Uint64())}
}
