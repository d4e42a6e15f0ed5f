package generated

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A history is what the trace of one trial shows. It does not depend on the faults in the scenario file.
type history struct {
	*settings.Settings
	cell            *run.Cell
	trial           int
	probed          bool
	voters, servers set
	postponed       Time // how long the schedule has waited for the first leader, and for its phase
	probeStart      Time // when the first write of a probe is due
	probePhase      Time

	views    []view        // the cluster after each change, in the order of the trace
	changes  []change      // what faults did, in the order of the trace
	events   []trace.Event // the events of replicas, and the replies to clients; Order is the index of their view
	requests []trace.Event // the requests of clients
	sent     []trace.Event // the messages between servers; only with messages_by_type
	writes   []write       // caches probeWrites
	end      Time          // time of the last event
	err      error         // the first event that contradicts the faults in the trace

	state    state
	heldBack map[uint32]set // for each message that was sent on a link that is still cut, this link
}

// A view is the cluster at one time.
type view struct {
	at Time
	outages
	failing set
	status  [maxServers + 1]protocols.Status // what each server believes
}

// A change is the effect of all faults that the simulator got at one instant, or of one failed fsync.
type change struct {
	at   Time
	died set // the server whose fsync failed
	impulses
	state   state   // the state afterwards
	ongoing outages // the outages that were not interrupted during the instant
}

func newHistory(cell *run.Cell, trial int) *history {
	s := &cell.Settings
	h := &history{Settings: s, cell: cell, trial: trial, probed: s.Probe.Interval > 0, state: initialState(s),
		heldBack: map[uint32]set{}, voters: 1<<s.Cluster.Voters - 1, servers: 1<<s.Cluster.Servers() - 1}
	h.state.down = setOf(s.Cluster.Absent...)
	h.views = []view{{at: -1, outages: h.state.outages}}
	return h
}

// add records an event of the trace.
func (h *history) add(e *trace.Event) {
	h.end = e.At
	link := set(0)
	if e.Node != 0 && e.Peer != 0 {
		link = linksBetween(setOf(e.Node), setOf(e.Peer))
	}
	switch e.Kind {
	case trace.Fault:
		h.addFault(e)
	case trace.Disk:
		if strings.Contains(e.Text, "fails") {
			h.state.down |= setOf(e.Node)
			h.state.failing &^= setOf(e.Node)
			h.changes = append(h.changes, change{at: e.At, died: setOf(e.Node), state: h.state})
			h.addView(e.At)
		}
	case trace.Changed:
		h.addView(e.At).status[e.Node] = *e.State
	case trace.Request:
		h.requests = append(h.requests, *e)
	case trace.Replica, trace.Reply:
		h.events = append(h.events, *e)
		h.events[len(h.events)-1].Order = len(h.views) - 1
	case trace.Message:
		if slices.Contains(h.Columns, "messages_by_type") {
			h.sent = append(h.sent, *e)
		}
		// The network can duplicate a datagram after its sender has stopped.
		h.forbid(h.state.stopped().has(e.Node) && h.Network.Channel != "datagram", e, "the sender does not run")
		if h.state.cut&link != 0 {
			h.heldBack[e.Message] = link
		}
	case trace.Received:
		h.forbid(h.state.stopped().has(e.Peer), e, "the receiver does not run")
		h.forbid(h.heldBack[e.Message] != 0, e, "the link is cut")
	}
}

func (h *history) addFault(e *trace.Event) {
	f := e.Fault
	if len(h.views) == 1 { // the clocks of [[node]] are set before the servers start
		return
	}
	h.forbid(h.servers.size() > 1 && len(f.From) == 1 && slices.Equal(f.From, f.To), e, "a server has no link to itself")
	if n := len(h.changes); n == 0 || h.changes[n-1].at != e.At || h.changes[n-1].died != 0 {
		h.changes = append(h.changes, change{at: e.At, ongoing: h.state.outages})
	}
	c := &h.changes[len(h.changes)-1]
	h.state.apply(f, h.Settings, h.servers, &c.impulses)
	c.state, c.ongoing = h.state, c.ongoing.common(h.state.outages)
	h.addView(e.At)
	if f.Kind == fault.Heal || f.Kind == fault.Partition {
		for number, link := range h.heldBack {
			if h.state.cut&link == 0 {
				delete(h.heldBack, number)
			}
		}
	}
}

func (h *history) forbid(happens bool, e *trace.Event, why string) {
	if happens && h.err == nil {
		h.err = fmt.Errorf("at %v the trace has %q, but %s", time.Duration(e.At), e, why)
	}
}

// addView appends a view with the current outages, and returns it.
func (h *history) addView(at Time) *view {
	h.views = append(h.views, view{at: at, outages: h.state.outages, failing: h.state.failing, status: h.views[len(h.views)-1].status})
	v := &h.views[len(h.views)-1]
	for i := range v.down.all {
		v.status[i+1] = protocols.Status{}
	}
	return v
}

// viewBefore returns the cluster just before the time t. Faults come before all other events of an instant.
func (h *history) viewBefore(t Time) view {
	return h.views[sort.Search(len(h.views), func(i int) bool { return h.views[i].at >= t })-1]
}

// leader returns the running, active leader with the highest epoch, or 0.
func (v *view) leader() (leader NodeID) {
	for i, s := range v.status {
		if id := NodeID(i); s.Role == protocols.Leader && s.Active && !v.stopped().has(id) && (leader == 0 || s.Epoch > v.status[leader].Epoch) {
			leader = id
		}
	}
	return leader
}

// restart gives servers the status that they have just after a start. In Zab, all servers first look for a leader.
func (h *history) restart(v *view, servers set) {
	for _, id := range servers.servers() {
		v.status[id] = protocols.Status{}
		if !h.voters.has(id) && h.cell.System != "zab" {
			v.status[id].Role = protocols.Observer
		}
	}
}

// reaches returns the running servers that have links to and from a server, and the server itself. The result
// is empty if the server does not run.
func (v *view) reaches(id NodeID, among set) (peers set) {
	for _, p := range (among &^ v.stopped()).servers() {
		if !v.stopped().has(id) && v.cut&linksBothWays(setOf(id), setOf(p)) == 0 {
			peers |= setOf(p)
		}
	}
	return peers
}

// isWorking reports whether a server is the active leader of an epoch, and reaches a majority that follows it.
func (v *view) isWorking(id NodeID, epoch uint64, voters set) bool {
	followers := 0
	for _, p := range v.reaches(id, voters).servers() {
		if s := v.status[p]; s.Active && s.Epoch == epoch && s.Leader == id {
			followers++
		}
	}
	s := v.status[id]
	return s.Role == protocols.Leader && s.Active && s.Epoch == epoch && followers > voters.size()/2
}

// activations returns the events at which a leader became active with a higher epoch than all earlier leaders.
func (h *history) activations() (all []trace.Event) {
	for _, e := range h.events {
		if e.Type == protocols.Activated.String() && (all == nil || e.Epoch > all[len(all)-1].Epoch) {
			all = append(all, e)
		}
	}
	return all
}

// laggingSince returns the latest time until which faults wait for the followers of cluster.behind to lag.
func (h *history) laggingSince() Time {
	if h.Cluster.Behind == 0 {
		return 0
	}
	for _, e := range h.events { // the first client after the probes writes the entry that the followers lack
		if e.Kind == trace.Reply && int(e.Client) == h.Cluster.Voters+1 && strings.Contains(e.Text, " ok ") {
			return e.At + 110*millisecond
		}
	}
	return never
}
