package check

import (
	"encoding/binary"

	"raftzab/protocols"
)

// A backlog is a list of acknowledged writes in log order. It grows as long as a replica is down, so it
// stores each write in about five bytes, as differences from the previous write.
type backlog struct {
	bytes []byte
	last  ack
}

// A cursor is a position in a backlog.
type cursor struct {
	offset   int
	previous ack
}

// add appends a write, which must not precede the last one in the log.
func (b *backlog) add(a ack) {
	b.bytes = binary.AppendUvarint(b.bytes, a.at.Epoch-b.last.at.Epoch)
	b.bytes = binary.AppendUvarint(b.bytes, a.at.Index-b.last.at.Index)
	b.bytes = binary.AppendVarint(b.bytes, int64(a.when-b.last.when))
	b.last = a
}

// next returns the position after c. The field previous of the result is the write between the two positions.
// The position c must not be the end.
func (b *backlog) next(c cursor) cursor {
	epoch, i := binary.Uvarint(b.bytes[c.offset:])
	index, j := binary.Uvarint(b.bytes[c.offset+i:])
	when, k := binary.Varint(b.bytes[c.offset+i+j:])
	a := c.previous
	return cursor{c.offset + i + j + k, ack{protocols.EntryID{Epoch: a.at.Epoch + epoch, Index: a.at.Index + index}, a.when + protocols.Time(when)}}
}
