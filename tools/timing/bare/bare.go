// Package bare measures the limit of the simulator's speed: protocol cores in a loop without TCP, disks, checks, meters or rows.
//
// A trial boots three servers, idles for 51-96 ms, crashes the leader, and ends when the next leader may commit. Timeouts are
// 150-300 ms, and messages take 4-6 ms.
package bare

import (
	"math/rand/v2"
	"slices"

	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

const (
	ms    = Time(1e6)
	never = Time(1 << 62)
)

var voters = []NodeID{1, 2, 3}

// MeanFailover runs trials of "raft", "zab" or "etcd", and returns their mean failover time.
func MeanFailover(system string, trials int) Time {
	rng := rand.New(rand.NewPCG(1, 2))
	trial := map[string]func() Time{"raft": raftTrials(rng), "zab": zabTrials(rng), "etcd": etcdTrials(rng)}[system]
	var sum Time
	for range trials {
		sum += trial()
	}
	return sum / Time(trials)
}

type packet[M any] struct {
	at       Time
	from, to NodeID
	isReset  bool
	message  M
}

// A world has the packets, the timers and the crash of a trial.
type world[M any] struct {
	rng     *rand.Rand
	packets []packet[M] // the latest first
	arrival [4][4]Time  // of the last packet, by sender and receiver
	wake    [4]Time     // by server; the crash has index 0

	leader, dead NodeID
	crashedAt    Time
}

func (w *world[M]) reset() {
	*w = world[M]{rng: w.rng, packets: w.packets[:0], wake: [4]Time{never}}
}

func (w *world[M]) send(now Time, p packet[M]) {
	p.at = max(now+4*ms+Time(w.rng.Int64N(int64(2*ms))), w.arrival[p.from][p.to]+1)
	w.arrival[p.from][p.to] = p.at
	i := len(w.packets)
	for i > 0 && w.packets[i-1].at < p.at {
		i--
	}
	w.packets = slices.Insert(w.packets, i, p)
}

// next returns the next packet for a running server. A packet without a sender is a timer.
func (w *world[M]) next() packet[M] {
	for {
		id := NodeID(slices.Index(w.wake[:], slices.Min(w.wake[:])))
		switch last := len(w.packets) - 1; {
		case last >= 0 && w.packets[last].at < w.wake[id]:
			p := w.packets[last]
			w.packets = w.packets[:last]
			if p.to != w.dead {
				return p
			}
		case id != protocols.None:
			return packet[M]{at: w.wake[id], to: id}
		default:
			w.crash()
		}
	}
}

func (w *world[M]) crash() {
	w.dead, w.crashedAt = w.leader, w.wake[0]
	w.wake[0], w.wake[w.dead] = never, never
	for _, id := range voters {
		w.send(w.crashedAt, packet[M]{from: w.dead, to: id, isReset: true})
	}
}

// activate records that a leader may commit, and reports whether that ends the trial.
func (w *world[M]) activate(now Time, leader NodeID) bool {
	w.leader = leader
	w.wake[0] = now + 51*ms + Time(w.rng.Int64N(int64(45*ms)))
	return w.dead != protocols.None
}
