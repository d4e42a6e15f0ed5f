// Package network calculates when a message arrives in a simulated network. It knows
// links, delays, packet loss and cuts, and does not wait itself. All simulated systems use
// it.
//
// Links are streams by default. As with TCP, messages in one direction arrive in order,
// and a lost packet causes a delay. Retransmission uses only timeouts: RTOMin, doubled
// with each consecutive loss, up to RTOMax. Linux is faster if more packets follow:
// selective acknowledgement and RACK recover in about 1.25 round trips. So packet loss has
// a greater effect here than in reality, above all for a protocol with timeouts near
// RTOMin. Vary RTOMin to see this.
//
// A cut affects only messages that are sent after it. Messages under way arrive. While a
// direction is cut, the sender retransmits at growing intervals. So after the end of the
// cut, the stream continues only with the next retransmission. This back-off is TCP's, and
// grows with the length of the cut.
//
// With datagrams, as with UDP, each message is independent. It is lost, or it arrives
// after its own delay, so later messages may overtake it. Some are delayed for longer, and
// some arrive twice. Messages sent during a cut are lost. There is no retransmission, and
// no node is informed. Clients use streams in both cases.
//
// Where a link has a bandwidth, a [Line] delays each message before all this. A message
// leaves when its last byte has been sent.
package network

import (
	"cmp"
	"slices"

	"raftzab/bench/random"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// A Quality is what a direction of a link does to messages. Duplicate and
// Reorder are of datagrams: TCP hides copies from its users, and puts in order
// again what came out of order, which shows as delay. On streams they do nothing.
type Quality struct {
	Delay     random.Distribution
	Loss      float64 // chance that a packet is lost, from 0 to 1
	Duplicate float64 // chance that a datagram arrives twice, the copy after a delay of its own
	Reorder   float64 // chance that a datagram, or its copy, is held back for 1 to 5 further delays
	Bandwidth float64 // bits per second; 0: no limit. Drivers apply it with a Line before they call Send or Cast
}

// A Config describes a network of nodes 1 to Nodes and of clients.
type Config struct {
	Nodes    int
	Channel  Channel // between nodes
	Default  Quality
	RTOMin   Time                 // a stream's least retransmission time-out
	RTOMax   Time                 // where it stops doubling; Linux has 120 s
	Clients  *random.Distribution // between a client and a node; nil: as between nodes, see ClientLinks
	Beside   NodeID               // unless zero: the clients are beside this node, and their links are as its own
	Override []Override
	Sites    []Site  // further places of clients; their numbers begin with 1
	SiteOf   []uint8 // the site of each session; 0, or beyond the end: Clients and Beside apply
}

// A Site is a place of clients. Its fields replace Clients and Beside of the Config.
type Site struct {
	Delay  *random.Distribution
	Beside NodeID
}

// Site returns the number of a session's site.
func (c *Config) Site(session uint32) int {
	if int(session) < len(c.SiteOf) {
		return int(c.SiteOf[session])
	}
	return 0
}

// SiteLinks is ClientLinks for the clients of a site.
func (c *Config) SiteLinks(site int, id NodeID) (to, from Quality) {
	there := *c
	if site > 0 {
		there.Clients, there.Beside = c.Sites[site-1].Delay, c.Sites[site-1].Beside
	}
	return there.ClientLinks(id)
}

// An Override gives one direction a quality of its own.
type Override struct {
	From, To NodeID
	Quality
}

// Quality returns that of a direction before any fault.
func (c *Config) Quality(from, to NodeID) Quality {
	for _, o := range slices.Backward(c.Override) { // the last one counts
		if o.From == from && o.To == to {
			return o.Quality
		}
	}
	return c.Default
}

// ClientLinks returns the quality of the clients' links to a node and from it. Unless
// Clients says otherwise, clients are as far from a node as other nodes are. Where these
// differ, the median counts: the link with the median delay there and back.
func (c *Config) ClientLinks(id NodeID) (to, from Quality) {
	if c.Clients != nil {
		q := Quality{Delay: *c.Clients}
		return q, q
	}
	if c.Beside == id {
		return c.Default, c.Default
	}
	if c.Beside != protocols.None {
		return c.Quality(c.Beside, id), c.Quality(id, c.Beside)
	}
	if len(c.Override) == 0 || c.Nodes == 1 {
		return c.Default, c.Default
	}
	type peer struct {
		to, from Quality
		delay    Time // there and back
	}
	var peers []peer
	for p := NodeID(1); int(p) <= c.Nodes; p++ {
		if p != id {
			there, back := c.Quality(p, id), c.Quality(id, p)
			peers = append(peers, peer{there, back, there.Delay.Mean() + back.Delay.Mean()})
		}
	}
	slices.SortStableFunc(peers, func(a, b peer) int {
		return cmp.Or(cmp.Compare(a.delay, b.delay), cmp.Compare(a.to.Loss+a.from.Loss, b.to.Loss+b.from.Loss))
	})
	median := peers[(len(peers)-1)/2]
	return median.to, median.from
}

// A Network is the state of all links.
type Network struct {
	cfg     Config
	links   []link // by from and to
	clients []path // by session, node and direction
	free    []Time // as ends: when the clients' link has sent what waits for it
	seed    uint64
	trial   int
	rng     random.Generator // of the clients' links
	ends    []Quality        // of the clients' links, by site, node and direction
}

type path struct{ last Time }

// The sizes of a client's messages are those between live clients and servers.
const (
	RequestSize = 5 + 1 + 16 + protocols.CommandSize // without the payload
	ReplySize   = 5 + 4 + 4 + 2 + 1 + 2 + 16 + 8 + 8 + 2
)

type link struct {
	path
	cut       bool
	stalled   Time // when the first message was sent into the cut; 0: none
	notBefore Time // the retransmission that gets through after a cut
	first     Time // when the first message was sent that may still be under way; 0: none
	rng       random.Generator
	q, base   Quality
}

// New returns the network of one trial.
func New(cfg Config, seed uint64, trial int) *Network {
	cfg.RTOMax = max(cfg.RTOMax, cfg.RTOMin)
	n := &Network{cfg: cfg, links: make([]link, (cfg.Nodes+1)*(cfg.Nodes+1))}
	for i := range n.links {
		n.links[i].base = cfg.Default
	}
	for _, o := range cfg.Override {
		n.link(o.From, o.To).base = o.Quality
	}
	n.ends = make([]Quality, n.end(len(cfg.Sites)+1, 0))
	n.free = make([]Time, len(n.ends))
	for site := range len(cfg.Sites) + 1 {
		for id := NodeID(1); int(id) <= cfg.Nodes; id++ {
			i := n.end(site, id)
			n.ends[i], n.ends[i+1] = cfg.SiteLinks(site, id)
		}
	}
	n.Reset(seed, trial)
	return n
}

// Reset begins another trial on the same network, everything mended.
func (n *Network) Reset(seed uint64, trial int) {
	n.seed, n.trial = seed, trial
	for i := n.cfg.Nodes + 2; i < len(n.links); i++ { // there is no node 0
		l := &n.links[i]
		l.q = l.base
		l.path, l.cut, l.stalled, l.notBefore, l.first = path{}, false, 0, 0, 0
		l.rng.Start(seed, trial, random.Link, uint64(i))
	}
	n.rng.Start(seed, trial, random.Link, 1<<32)
	clear(n.clients)
	clear(n.free)
}

func (n *Network) link(from, to NodeID) *link {
	return &n.links[int(from)*(n.cfg.Nodes+1)+int(to)]
}

// Send returns when a message sent now arrives. It is false while the direction
// is cut: the caller keeps the message, in order, and sends it again after Mend.
func (n *Network) Send(now Time, from, to NodeID) (Time, bool) {
	l := n.link(from, to)
	if l.cut {
		if l.stalled == 0 {
			l.stalled = max(now, 1)
		}
		return 0, false
	}
	if l.first == 0 || l.last <= now {
		l.first = max(now, 1)
	}
	t := max(now, l.notBefore)
	if l.q.Loss > 0 {
		return l.arrival(t, &l.q, &n.cfg, &l.rng), true
	}
	l.last = max(l.last, t+l.rng.Draw(&l.q.Delay))
	return l.last, true
}

// never is how late a packet comes that is lost each time: past the end of any
// trial. It holds its stream up for good; Cut is there to stop one for a while.
const never = Time(3_600_000_000_000)

// arrival is when a packet sent at t is there, behind those before it.
func (p *path) arrival(t Time, q *Quality, cfg *Config, rng *random.Generator) Time {
	if q.Loss > 0 {
		t += cfg.lost(q.Loss, rng)
	}
	p.last = max(p.last, t+rng.Draw(&q.Delay))
	return p.last
}

// lost draws for how long a packet and its retransmissions are lost.
func (cfg *Config) lost(chance float64, rng *random.Generator) (t Time) {
	if chance >= 1 {
		return never
	}
	for rto := cfg.RTOMin; rng.Float64() < chance; rto = min(2*rto, cfg.RTOMax) {
		t += rto
	}
	return t
}

// Request returns when a client's message of some bytes to a node arrives there.
func (n *Network) Request(now Time, session uint32, node NodeID, size int) Time {
	i := n.end(n.cfg.Site(session), node)
	return n.client(session, node, 0).arrival(n.leaves(now, i, size), &n.ends[i], &n.cfg, &n.rng)
}

// Reply returns when a node's answer of some bytes arrives at the client.
func (n *Network) Reply(now Time, session uint32, node NodeID, size int) Time {
	i := n.end(n.cfg.Site(session), node) + 1
	return n.client(session, node, 1).arrival(n.leaves(now, i, size), &n.ends[i], &n.cfg, &n.rng)
}

// end returns the index in ends of the link from a site to a node. The link back has the next index.
func (n *Network) end(site int, node NodeID) int { return 2 * (site*(n.cfg.Nodes+1) + int(node)) }

// leaves returns when link i of ends has sent a message. All clients of a site share it, as they
// share a machine in live runs. No fault strikes these links, so they need no Line.
func (n *Network) leaves(now Time, i, size int) Time {
	if n.ends[i].Bandwidth == 0 {
		return now
	}
	free := &n.free[i]
	*free = max(*free, now) + occupied(size, n.ends[i].Bandwidth)
	return *free
}

// occupied is how long a message keeps a link busy.
func occupied(size int, bandwidth float64) Time { return Time(float64(size) * 8e9 / bandwidth) }

func (n *Network) client(session uint32, node NodeID, direction int) *path {
	i := (int(session)*(n.cfg.Nodes+1)+int(node))*2 + direction
	for i >= len(n.clients) {
		n.clients = append(n.clients, path{})
	}
	return &n.clients[i]
}

// Cut stops a direction.
func (n *Network) Cut(from, to NodeID) { n.link(from, to).cut = true }

// IsCut reports whether a direction is cut.
func (n *Network) IsCut(from, to NodeID) bool { return n.link(from, to).cut }

// Mend ends a cut. What was held is to be sent again, at the present time: it
// gets through with the first retransmission after now.
func (n *Network) Mend(now Time, from, to NodeID) {
	l := n.link(from, to)
	l.cut = false
	if l.stalled > 0 {
		l.notBefore, l.stalled = n.cfg.retransmission(l.stalled, now), 0
	}
}

// retransmission returns when a message is sent again that was sent at an instant, for the
// first time after now.
func (cfg *Config) retransmission(sent, now Time) Time {
	for rto := cfg.RTOMin; rto > 0 && sent < now; rto = min(2*rto, cfg.RTOMax) {
		sent += rto
	}
	return sent
}

// Again changes when the messages of a stream arrive that are under way when Set is called.
// They are given in order. TCP has sent them again before they arrive if they are very
// late, and that retransmission has the new quality. So a fault holds a stream up for
// little longer than it lasts.
func (n *Network) Again(now Time, from, to NodeID, due []Time) {
	l := n.link(from, to)
	t := n.cfg.retransmission(l.first, now)
	i, _ := slices.BinarySearch(due, t+1)
	late := due[i:]
	if l.first == 0 || len(late) == 0 {
		l.first = 0
		return
	}
	l.last = 0
	for i, at := range late {
		late[i] = min(at, l.arrival(t, &l.q, &n.cfg, &l.rng))
		l.last = late[i]
	}
}

// Renew begins a new stream in both directions: nothing of the old one holds
// it up.
func (n *Network) Renew(a, b NodeID) {
	for _, l := range [...]*link{n.link(a, b), n.link(b, a)} {
		l.path, l.stalled, l.notBefore, l.first = path{}, 0, 0, 0
	}
}

// Bandwidth returns the bits per second of a direction at present; 0: no limit.
func (n *Network) Bandwidth(from, to NodeID) float64 { return n.link(from, to).q.Bandwidth }

// Limited reports whether any direction has a bandwidth from the beginning.
func (c *Config) Limited() bool {
	return c.Default.Bandwidth > 0 || slices.ContainsFunc(c.Override, func(o Override) bool { return o.Bandwidth > 0 })
}

// Opens returns when a stream continues after a cut, or zero. What is sent before this
// time waits for it.
func (n *Network) Opens(from, to NodeID) Time { return n.link(from, to).notBefore }

// Base returns the quality of a direction before any fault.
func (n *Network) Base(from, to NodeID) Quality { return n.link(from, to).base }

// Set gives a direction another quality.
func (n *Network) Set(from, to NodeID, q Quality) { n.link(from, to).q = q }
