package adapter

import (
	"math/rand/v2"
	"slices"
	"testing"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/workload"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// playRegister runs random concurrent operations on one key through a valueTable. A read returns an old value
// with the given probability. The results are the measurement, and the number of reads that the history proves
// to be stale.
func playRegister(t *testing.T, seed uint64, old float64) (measured *check.Reads, proven int) {
	type open struct {
		workload.Operation
		ticket  ticket
		applied bool
		stored  uint64
	}
	rng, table, stale := rand.New(rand.NewPCG(seed, 0)), &valueTable{keys: map[uint32]*tableKey{}}, check.NewStaleness()
	var ops []*open
	var acked []workload.Operation
	log, original := []uint64{0}, map[uint64]uint64{0: 0}
	for now := protocols.Time(1); now < 600; now++ {
		i := rng.IntN(len(ops) + 1)
		switch {
		case i == len(ops):
			r := bench.Request{Command: protocols.Command{Op: kv.Put + uint8(rng.IntN(2)), Key: 1, Value: 1<<40 + uint64(now)}}
			o := &open{Operation: workload.Operation{Client: 1, Op: r.Op, Key: 1, Value: r.Value, Start: now}}
			o.ticket = table.submit(&r)
			if r.Op == kv.Put {
				o.stored, original[r.Value] = r.Value, o.Value
			}
			ops = append(ops, o)
		case !ops[i].applied:
			o := ops[i]
			o.applied = true
			if o.Op == kv.Put {
				log = append(log, o.stored)
			} else if rng.Float64() < old {
				o.stored = log[rng.IntN(len(log))]
			} else {
				o.stored = log[len(log)-1]
			}
		default:
			o, reply := ops[i], bench.Reply{Value: ops[i].stored}
			ops = slices.Delete(ops, i, i+1)
			table.reply(o.ticket, &reply)
			if reply.Value != original[o.stored] {
				t.Fatalf("seed %d: the value %d becomes %d, want %d", seed, o.stored, reply.Value, original[o.stored])
			}
			o.End, o.Value, o.Version = now, reply.Value, reply.Version
			stale.Record(&o.Operation)
			if o.Op == kv.Put {
				acked = append(acked, o.Operation)
				continue
			}
			source := slices.IndexFunc(acked, func(w workload.Operation) bool { return w.Value == o.Value })
			if slices.ContainsFunc(acked, func(w workload.Operation) bool {
				return w.End < o.Start && (o.Value == 0 || source >= 0 && acked[source].End < w.Start)
			}) {
				proven++
			}
		}
	}
	return stale.Reads(protocols.Follower, protocols.ReadLocal), proven
}

func TestInferredVersionsShowExactlyTheProvenStaleReads(t *testing.T) {
	total := 0
	for seed := range uint64(200) {
		if r, _ := playRegister(t, seed, 0); r.Completed == 0 || r.Stale+r.NonMonotonic+r.NotOwn > 0 {
			t.Fatalf("seed %d: a linearizable register has %d stale, %d backward and %d missed reads of %d", seed, r.Stale, r.NonMonotonic, r.NotOwn, r.Completed)
		}
		r, proven := playRegister(t, seed, 0.2)
		if r.Stale != proven {
			t.Fatalf("seed %d: %d reads count as stale, and %d are proven to be", seed, r.Stale, proven)
		}
		total += proven
	}
	if total == 0 {
		t.Error("no read was stale")
	}
}
