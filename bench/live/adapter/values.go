package adapter

import (
	"math"

	"raftzab/bench"
	"raftzab/internal/kv"
)

// A valueTable translates between the values of the clients and those of Maelstrom nodes. Each write gets the
// next small number, because a node may keep its values in 32 bits.
//
// The table also gives versions to the replies. The order of concurrent writes is unknown. So a write has the
// rank of its start among the writes to its key. A read gets a lower version than an acknowledged write only
// if that write began after the acknowledgement of the value that was read. So a read counts as stale only if
// it is stale in every possible order.
type valueTable struct {
	writes []tableWrite // by the small number minus 1
	keys   map[uint32]*tableKey
}

type tableWrite struct {
	value uint64 // the client's value
	key   uint32
	rank  uint32

	// The field concurrent is the highest rank that had begun when the write was acknowledged.
	concurrent uint32
}

type tableKey struct {
	begun uint32 // rank of the latest write
	known uint32 // highest version in any reply
}

// A ticket holds what the table must remember of an open request.
type ticket struct {
	op     uint8
	key    uint32
	number uint64 // small number of a write
	known  uint32 // tableKey.known at the start of a read
}

// submit translates a request.
func (t *valueTable) submit(r *bench.Request) ticket {
	k := t.keys[r.Key]
	if k == nil {
		k = &tableKey{}
		t.keys[r.Key] = k
	}
	if r.Op == kv.Put {
		k.begun++
		t.writes = append(t.writes, tableWrite{r.Value, r.Key, k.begun, math.MaxUint32})
		r.Value, r.Size = uint64(len(t.writes)), 0
	}
	return ticket{r.Op, r.Key, r.Value, k.known}
}

// reply translates a reply with the outcome OK. A value that no client has written stays as it is.
func (t *valueTable) reply(of ticket, r *bench.Reply) {
	var version uint32
	switch {
	case of.op == kv.Put:
		w := &t.writes[of.number-1]
		w.concurrent, r.Value, version = t.keys[of.key].begun, w.value, w.rank
	case r.Value >= 1 && r.Value <= uint64(len(t.writes)):
		w := &t.writes[r.Value-1]
		r.Value = w.value
		if w.key == of.key {
			version = min(w.concurrent, max(w.rank, of.known))
		}
	}
	r.Version, t.keys[of.key].known = uint64(version), max(t.keys[of.key].known, version)
}
