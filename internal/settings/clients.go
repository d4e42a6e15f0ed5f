package settings

import (
	"cmp"
	"slices"
	"time"
)

// These defaults depend on other keys, so no tag can give them.
const (
	DefaultRequestTimeout = Duration(time.Second)     // the least default of workload.timeout
	DefaultDeadline       = Duration(5 * time.Second) // of clients.deadline, as in etcdctl
)

// ClientLead is the least time by which clients start before the end of the warm-up, because live clients need time to connect.
const ClientLead = 300 * time.Millisecond

// TimeToSteadyLoad returns how long a workload must run until its connections are open and TCP's windows have grown.
func TimeToSteadyLoad(s *Settings) time.Duration { return max(ClientLead, 10*WriteLatency(s)) }

// HasClients reports whether a cell has a workload or single requests.
func HasClients(s *Settings) bool { return s.Workload.Clients > 0 || len(s.Requests) > 0 }

// HasWriters reports whether probes or a workload write, and so show when the cluster is unavailable.
func HasWriters(s *Settings) bool {
	return s.Probe.Interval > 0 || s.Workload.Clients > 0 && s.Workload.Reads < 1
}

// TimeToReply returns a value for workload.timeout that the requests to a healthy cluster meet. A request can also wait for a
// connection, a redirect or an earlier fsync, so a timeout just above the latency is not enough.
func TimeToReply(s *Settings) Duration {
	return max(DefaultRequestTimeout, Duration((5*WriteLatency(s) + time.Second - 1).Truncate(time.Second)))
}

// WriteLatency returns how long the most distant client waits for a write to an idle, healthy cluster.
func WriteLatency(s *Settings) time.Duration {
	client := slices.Max(slices.Concat(s.RoundTrips(s.Writers), s.RoundTrips(s.Readers)))
	return time.Duration(client) + QuorumRoundTrip(s) + Mean(&s.Disk.Fsync)
}

// HasClosedLoop reports whether each client of the workload waits for a reply before it sends its next request.
func HasClosedLoop(s *Settings) bool { return s.Workload.Clients > 0 && s.Workload.Rate == 0 }

// WritersAttach returns the value of attach for the sessions that write.
func WritersAttach(s *Settings) string { return cmp.Or(s.Writers.Attach, s.Workload.Attach) }

// ReadersAttach returns the value of attach for the sessions that read.
func ReadersAttach(s *Settings) string { return cmp.Or(s.Readers.Attach, s.Workload.Attach) }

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
