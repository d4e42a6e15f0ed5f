package adapter

import (
	"cmp"
	"fmt"

	"raftzab/bench/safety"
	"raftzab/internal/catalog/declared"
	"raftzab/protocols"
)

// Names returns the servers, keys and values as the program has seen them so far.
func (c *Cluster) Names() safety.Names {
	n := safety.Numbers()
	if c.values == nil {
		n.Key, n.Value = keyName, func(value uint64) string { return fmt.Sprintf("%#016x", value) } // the first bytes of a payload
		if c.cfg.Declared.Client == declared.ZooKeeper {
			n.Key = znode
		}
		return n
	}
	small := map[uint64]uint64{}
	for i, w := range c.values.writes {
		small[w.value] = uint64(i + 1)
	}
	n.Server, n.Value = nodeName, func(value uint64) string { return fmt.Sprint(cmp.Or(small[value], value)) }
	return n
}

// serverName returns the name of a server in messages.
func serverName(client string, id protocols.NodeID) string {
	if client == declared.Maelstrom {
		return fmt.Sprintf("server %d (node %s)", id, nodeName(id))
	}
	return fmt.Sprint("server ", id)
}
