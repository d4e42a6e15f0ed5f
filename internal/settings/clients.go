package settings

import (
	"cmp"
	"slices"
	"time"
)

// These defaults depend on other keys, so no tag can give them.
const (
	DefaultRequestTimeout = Duration(time.Second)     // of workload.timeout
	DefaultDeadline       = Duration(5 * time.Second) // of clients.deadline, as in etcdctl
)

// IsStock reports whether the clients use the product's usual library.
func (c *Clients) IsStock() bool { return c.Library == "stock" }

// OfLeader reports whether only the leader answers reads in the workload's read mode.
func (w *Workload) OfLeader() bool {
	return slices.Contains([]string{"leader", "lease", "readindex"}, w.ReadMode)
}

// WaitForReplies returns how long the clients of the workload wait for a reply. A library reports its own deadline before
// that time.
func (s *Settings) WaitForReplies() Duration {
	switch {
	case s.Clients.IsStock():
		return cmp.Or(s.Clients.Deadline, DefaultDeadline) + Duration(time.Second)
	case s.Workload.Clients > 0:
		return cmp.Or(s.Workload.Timeout, DefaultRequestTimeout)
	}
	return s.Workload.Timeout
}
