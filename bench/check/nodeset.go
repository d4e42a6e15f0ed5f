package check

import (
	"math/bits"

	"raftzab/protocols"
)

// A nodeSet is a bit set of servers.
type nodeSet uint32

func setOf(id protocols.NodeID) nodeSet        { return 1 << id }
func (s nodeSet) has(id protocols.NodeID) bool { return s&setOf(id) != 0 }
func (s nodeSet) next() (id protocols.NodeID, _ nodeSet) {
	return protocols.NodeID(bits.TrailingZeros32(uint32(s))), s & (s - 1)
}

func (s nodeSet) list() (ids []protocols.NodeID) {
	for s != 0 {
		var id protocols.NodeID
		id, s = s.next()
		ids = append(ids, id)
	}
	return ids
}
