package check

import (
	"slices"

	"raftzab/protocols"
)

// A delivery is one entry of the common order.
type delivery struct {
	id     protocols.EntryID
	logged entryRecord // for the protocol Other, only the command is set
	at     protocols.Time
	epoch  uint64           // lowest epoch in which the entry is known to be committed
	node   protocols.NodeID // first node that delivered the entry
}

// command formats the entry's command for a violation message.
func (d *delivery) command() string { return formatCommand(&d.logged.command) }

// An order is the common order: the sequence in which all state machines must apply the entries. Positions
// count from 1. An order stores its deliveries in blocks, and can drop any block. It keeps all IDs.
type order struct {
	ids    idList
	count  int
	blocks []*block    // nil for a dropped block
	kept   []keptBlock // the blocks that are not dropped, in ascending order
	free   []*block

	// The field epochEnds holds each delivery whose successor was committed in another epoch.
	epochEnds []delivery
}

const blockSize = 256

type block [blockSize]delivery

type keptBlock struct {
	index  int  // index in order.blocks
	unused bool // whether no server needed the block at the last call of dropBlocks
}

func (o *order) reset() {
	for _, b := range o.kept {
		o.free = append(o.free, o.blocks[b.index])
	}
	*o = order{ids: o.ids[:0], blocks: o.blocks[:0], kept: o.kept[:0], free: o.free, epochEnds: o.epochEnds[:0]}
}

// add appends a delivery with the given ID and epoch. The caller must set the other fields.
func (o *order) add(id protocols.EntryID, epoch uint64) *delivery {
	if o.count > 0 && o.last().epoch != epoch {
		o.epochEnds = append(o.epochEnds, *o.last())
	}
	if o.count%blockSize == 0 {
		if len(o.free) == 0 {
			o.free = append(o.free, new(block))
		}
		last := len(o.free) - 1
		o.kept = append(o.kept, keptBlock{index: len(o.blocks)})
		o.blocks, o.free = append(o.blocks, o.free[last]), o.free[:last]
	}
	o.ids.add(id)
	o.count++
	d := o.last()
	d.id, d.epoch = id, epoch
	return d
}

// at returns the delivery at position k, or nil if its block was dropped.
func (o *order) at(k int) *delivery {
	if b := o.blocks[uint(k-1)/blockSize]; b != nil {
		return &b[uint(k-1)%blockSize]
	}
	return nil
}

// last returns the last delivery. The order must not be empty.
func (o *order) last() *delivery { return o.at(o.count) }

// lastID returns the ID of the last delivery, or the zero ID.
func (o *order) lastID() (id protocols.EntryID) {
	if o.count > 0 {
		id = o.last().id
	}
	return id
}

// position returns the number of deliveries up to and including id. It also reports whether id was delivered
// or is the zero ID.
func (o *order) position(id protocols.EntryID) (k int, found bool) {
	k, found = o.ids.countUpTo(id)
	return k, found || id == protocols.EntryID{}
}

// lastBefore returns the last delivery that was committed in an epoch before e, or nil.
func (o *order) lastBefore(e uint64) *delivery {
	if o.count > 0 && o.last().epoch < e {
		return o.last()
	}
	for i := len(o.epochEnds) - 1; i >= 0; i-- {
		if d := &o.epochEnds[i]; d.epoch < e {
			return d
		}
	}
	return nil
}

// dropBlocks drops each block that is needed neither in this call nor in the previous one. The function
// needed gets the first and the last position of a block. The last block always stays.
func (o *order) dropBlocks(needed func(first, last int) bool) {
	kept := o.kept[:0]
	for _, b := range o.kept {
		unused := b.index < len(o.blocks)-1 && !needed(b.index*blockSize+1, (b.index+1)*blockSize)
		if unused && b.unused {
			o.free, o.blocks[b.index] = append(o.free, o.blocks[b.index]), nil
		} else {
			kept = append(kept, keptBlock{b.index, unused})
		}
	}
	o.kept = kept
}

// keepsAny reports whether the order still has any delivery from the position first to the position last.
func (o *order) keepsAny(first, last int) bool {
	if o.at(last) != nil {
		return true
	}
	i, _ := slices.BinarySearchFunc(o.kept, (first-1)/blockSize, func(b keptBlock, index int) int { return b.index - index })
	return o.kept[i].index*blockSize < last
}
