package lan

import (
	"math/rand/v2"
	"testing"
)

func TestPacketsAreOrderedByArrivalTimeThenBySendOrder(t *testing.T) {
	var f packetQueue
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		sent := map[*packet]int{}
		for i := range 300 {
			p := f.alloc()
			p.size = rng.IntN(20) // arrival time; many packets have the same time
			sent[p] = i
			f.push(int64(p.size), p)
			if rng.IntN(3) == 0 {
				head, _ := f.firstArrival()
				if q := f.pop(); int64(q.size) != head {
					t.Fatalf("the head was due at %d, and %d came", head, q.size)
				} else {
					delete(sent, q)
					f.release(q)
				}
			}
		}
		at, last := -1, -1
		for range len(sent) {
			p := f.pop()
			if p.size < at || p.size == at && sent[p] < last {
				t.Fatalf("packet %d due at %d comes behind packet %d due at %d", sent[p], p.size, last, at)
			}
			at, last = p.size, sent[p]
			f.release(p)
		}
		if _, some := f.firstArrival(); some {
			t.Fatal("one is left")
		}
	}
}

func TestPacketsInFlightAllocateNothing(t *testing.T) {
	var f packetQueue
	round := func() {
		for i := range int64(500) {
			f.push(i*7919%503, f.alloc())
		}
		for range 500 {
			f.release(f.pop())
		}
	}
	round()
	if n := testing.AllocsPerRun(20, round); n > 0 {
		t.Errorf("%v allocations", n)
	}
	if len(f.free) != (500+slabSize-1)/slabSize*slabSize {
		t.Errorf("%d buffers are free where 500 were needed", len(f.free))
	}
}
