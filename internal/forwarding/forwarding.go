// Package forwarding knows which systems accept a write at any server and forward it to the leader.
// With the others, clients must write at the leader.
package forwarding

import "slices"

// By reports whether a system forwards writes.
func By(system string) bool {
	return slices.Contains([]string{"zab", "zookeeper", "mixed", "etcd-server", "consul-server"}, system)
}
