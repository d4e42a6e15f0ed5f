package etcdraft

import (
	"runtime"
	"testing"

	"raftzab/protocols"
)

// A follower catches up in messages of at most 1 MiB, also if the leader has read its log from the disk. The
// payloads need no memory.
func TestMessagesAreLimitedByTheirRealSize(t *testing.T) {
	const writes, size = 400, 300_000
	for _, restart := range []bool{false, true} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		w := newWorld(t, 3, ms, ms)
		w.crash(3, 0)
		w.runUntil(5000*ms, "leader", func() bool { return w.activeLeader() != 0 })
		for seq := uint32(1); seq <= writes; seq++ {
			id, c := w.activeLeader(), protocols.Command{ID: protocols.RequestID{Session: 1, Seq: seq}, Op: 1, Size: size}
			w.call(id, func(out *Output) { w.hosts[id].rep.Propose(w.now, []protocols.Command{c}, out) })
			w.run(5 * ms)
		}
		for id := NodeID(1); restart && id <= 2; id++ {
			w.crash(id, 0)
			w.start(id)
		}
		w.start(3)
		largest := 0
		w.runUntil(5000*ms, "catching up", func() bool {
			for _, p := range w.inFlight {
				largest = max(largest, p.msg.Size())
			}
			return len(w.hosts[3].committed) > writes
		})
		if largest < 3*size || largest > maxSizePerMsg {
			t.Errorf("restart %t: the largest message has %d bytes, want three entries", restart, largest)
		}
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; used > writes*size/4 {
			t.Errorf("restart %t: %d bytes were allocated", restart, used)
		}
	}
}
