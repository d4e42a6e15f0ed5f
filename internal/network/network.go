// Package network calculates when a message arrives in a simulated network. It models links, delays, packet
// loss and cuts, and never waits. It also defines the configuration of all networks, simulated and live.
//
// Links are streams by default. As with TCP, messages in one direction arrive in order, and a lost message
// causes a delay. Only a timeout triggers a retransmission. The timeout starts at RTOMin and doubles with
// each consecutive loss, up to RTOMax. These simple streams serve the swarm, which looks for violations.
// Scenarios measure times, and use a model of Linux's TCP instead; see sim.Config.TCP.
//
// A cut blocks one direction of a link. It affects only messages that are sent after the cut began. Messages
// in flight still arrive. While a direction is cut, the sender retransmits at growing intervals. So after the
// end of the cut, the stream continues only with the next retransmission. As in TCP, this back-off grows with
// the length of the cut.
//
// With datagrams, as with UDP, each message is independent. A message is either lost or arrives after its own
// delay, so messages may overtake each other. Some messages are delayed for longer, and some arrive twice.
// Messages sent during a cut are lost. There is no retransmission, and no node is informed. Clients use
// streams even if the nodes use datagrams.
//
// If a link has limited bandwidth, each message first waits in a send queue ([Line]). A message leaves the
// queue when its last byte has been sent.
package network

import (
	"cmp"
	"slices"

	"raftzab/internal/random"
	"raftzab/protocols"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

// A Quality describes one direction of a link. Duplicate and Reorder apply only to datagrams. They have no
// effect on streams, because TCP removes duplicates and turns reordering into delay.
type Quality struct {
	Delay     random.Distribution
	Loss      float64 // probability that a packet is lost, from 0 to 1
	Duplicate float64 // probability that a datagram arrives twice, with independent delays
	Reorder   float64 // probability that a datagram or its copy gets 1 to 5 extra delays
	// Bandwidth is in bits per second, and 0 means no limit. Drivers enforce the limit with a send queue
	// (Line) before they call Send or Cast.
	Bandwidth float64
}

// A Config describes a network that connects the nodes 1 to Nodes and their clients.
type Config struct {
	Nodes    int
	Channel  Channel // transport between nodes
	Default  Quality
	RTOMin   Time                 // minimum retransmission timeout of a stream
	RTOMax   Time                 // maximum retransmission timeout; Linux uses 120 s
	Clients  *random.Distribution // delay between a client and a node; if nil, see ClientLinks
	Beside   NodeID               // if not zero, the clients use the same links as this node
	Override []Override
	Sites    []Site  // additional client locations, numbered from 1
	SiteOf   []uint8 // site number of each session; 0 or no entry selects Clients and Beside
}

// A Site is a location of clients. Its fields override Config.Clients and Config.Beside.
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

// SiteLinks is like ClientLinks, but for the clients of the given site.
func (c *Config) SiteLinks(site int, id NodeID) (to, from Quality) {
	there := *c
	if site > 0 {
		there.Clients, there.Beside = c.Sites[site-1].Delay, c.Sites[site-1].Beside
	}
	return there.ClientLinks(id)
}

// An Override sets the quality of one direction of a link.
type Override struct {
	From, To NodeID
	Quality
}

// Quality returns the configured quality of the link from one node to another, without the effect of faults.
func (c *Config) Quality(from, to NodeID) Quality {
	for _, o := range slices.Backward(c.Override) { // the last override wins
		if o.From == from && o.To == to {
			return o.Quality
		}
	}
	return c.Default
}

// ClientLinks returns the quality of the links from the clients to a node and back. If neither Clients nor
// Beside is set, the client links are like the links between that node and its peers. If the peers have
// different delays, ClientLinks uses the peer with the median round-trip delay.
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
		delay    Time // mean round-trip delay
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

// A Network holds the state of all links.
type Network struct {
	cfg         Config
	links       []link           // indexed by sender and receiver
	clients     []path           // indexed by session, node and direction
	idleAt      []Time           // time at which each element of clientLinks becomes idle
	rng         random.Generator // random numbers of the client links
	clientLinks []Quality        // indexed by site, node and direction
}

type path struct{ lastArrival Time }

// The sizes of client messages in bytes. They match the messages between live clients and servers.
const (
	RequestSize = 5 + 1 + 16 + protocols.CommandSize // without the payload
	ReplySize   = 5 + 4 + 4 + 2 + 1 + 2 + 16 + 8 + 8 + 2
)

type link struct {
	path
	cut          bool
	stalledSince Time // time of the first message sent during the cut, or 0
	notBefore    Time // time of the first successful retransmission after a cut
	firstSent    Time // send time of the oldest message that may be in flight, or 0
	rng          random.Generator
	q, base      Quality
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
	n.clientLinks = make([]Quality, n.clientLinkIndex(len(cfg.Sites)+1, 0))
	n.idleAt = make([]Time, len(n.clientLinks))
	for site := range len(cfg.Sites) + 1 {
		for id := NodeID(1); int(id) <= cfg.Nodes; id++ {
			i := n.clientLinkIndex(site, id)
			n.clientLinks[i], n.clientLinks[i+1] = cfg.SiteLinks(site, id)
		}
	}
	n.Reset(seed, trial)
	return n
}

// Reset starts a new trial on the same network and removes all faults.
func (n *Network) Reset(seed uint64, trial int) {
	for i := n.cfg.Nodes + 2; i < len(n.links); i++ { // there is no node 0
		l := &n.links[i]
		l.q = l.base
		l.path, l.cut, l.stalledSince, l.notBefore, l.firstSent = path{}, false, 0, 0, 0
		l.rng.Start(seed, trial, random.Link, uint64(i))
	}
	n.rng.Start(seed, trial, random.Link, 1<<32)
	clear(n.clients)
	clear(n.idleAt)
}

func (n *Network) link(from, to NodeID) *link {
	return &n.links[int(from)*(n.cfg.Nodes+1)+int(to)]
}

// Send returns the arrival time of a message sent on a stream at time now. It returns false while the
// direction is cut. The caller must then hold its messages in order, and send them again after it has called
// Mend.
func (n *Network) Send(now Time, from, to NodeID) (Time, bool) {
	l := n.link(from, to)
	if l.cut {
		if l.stalledSince == 0 {
			l.stalledSince = max(now, 1)
		}
		return 0, false
	}
	if l.firstSent == 0 || l.lastArrival <= now {
		l.firstSent = max(now, 1)
	}
	t := max(now, l.notBefore)
	if l.q.Loss > 0 {
		return l.arrivalTime(t, &l.q, &n.cfg, &l.rng), true
	}
	l.lastArrival = max(l.lastArrival, t+l.rng.Draw(&l.q.Delay))
	return l.lastArrival, true
}

// infiniteDelay is the delay of a packet on a link that loses every packet. The delay exceeds the length of
// any trial, so the packet blocks its stream permanently. Use Cut to block a stream temporarily.
const infiniteDelay = Time(3_600_000_000_000)

// arrivalTime returns when a packet sent at time t arrives. A packet never overtakes an earlier packet on the
// same path.
func (p *path) arrivalTime(t Time, q *Quality, cfg *Config, rng *random.Generator) Time {
	if q.Loss > 0 {
		t += cfg.lossDelay(q.Loss, rng)
	}
	p.lastArrival = max(p.lastArrival, t+rng.Draw(&q.Delay))
	return p.lastArrival
}

// lossDelay returns the random delay that packet loss adds to one packet. Each lost transmission adds one
// retransmission timeout.
func (cfg *Config) lossDelay(probability float64, rng *random.Generator) (t Time) {
	if probability >= 1 {
		return infiniteDelay
	}
	for rto := cfg.RTOMin; rng.Float64() < probability; rto = min(2*rto, cfg.RTOMax) {
		t += rto
	}
	return t
}

// Request returns when a client's message of size bytes arrives at a node.
func (n *Network) Request(now Time, session uint32, node NodeID, size int) Time {
	i := n.clientLinkIndex(n.cfg.Site(session), node)
	return n.client(session, node, 0).arrivalTime(n.occupyClientLink(now, i, size), &n.clientLinks[i], &n.cfg, &n.rng)
}

// Reply returns when a node's reply of size bytes arrives at the client.
func (n *Network) Reply(now Time, session uint32, node NodeID, size int) Time {
	i := n.clientLinkIndex(n.cfg.Site(session), node) + 1
	return n.client(session, node, 1).arrivalTime(n.occupyClientLink(now, i, size), &n.clientLinks[i], &n.cfg, &n.rng)
}

// clientLinkIndex returns the index in clientLinks of the link from a site to a node. The reverse direction
// has the next index.
func (n *Network) clientLinkIndex(site int, node NodeID) int {
	return 2 * (site*(n.cfg.Nodes+1) + int(node))
}

// occupyClientLink reserves client link i for a message, and returns when the last byte of the message has
// left. All clients of a site share the link, just as they share a machine in live runs. Client links need no
// send queue (Line), because faults do not affect them.
func (n *Network) occupyClientLink(now Time, i, size int) Time {
	if n.clientLinks[i].Bandwidth == 0 {
		return now
	}
	free := &n.idleAt[i]
	*free = max(*free, now) + transmissionTime(size, n.clientLinks[i].Bandwidth)
	return *free
}

// transmissionTime returns how long a message of size bytes occupies a link.
func transmissionTime(size int, bandwidth float64) Time { return Time(float64(size) * 8e9 / bandwidth) }

func (n *Network) client(session uint32, node NodeID, direction int) *path {
	i := (int(session)*(n.cfg.Nodes+1)+int(node))*2 + direction
	for i >= len(n.clients) {
		n.clients = append(n.clients, path{})
	}
	return &n.clients[i]
}

// Cut blocks one direction of a link.
func (n *Network) Cut(from, to NodeID) { n.link(from, to).cut = true }

// IsCut reports whether a direction is cut.
func (n *Network) IsCut(from, to NodeID) bool { return n.link(from, to).cut }

// Mend ends a cut. The caller must then send the held messages again at time now. The messages arrive with
// the sender's next retransmission.
func (n *Network) Mend(now Time, from, to NodeID) {
	l := n.link(from, to)
	l.cut = false
	if l.stalledSince > 0 {
		l.notBefore, l.stalledSince = n.cfg.nextRetransmission(l.stalledSince, now), 0
	}
}

// nextRetransmission returns the time of the next retransmission of a message. The argument sent is the time
// of the first transmission. The result is not before now.
func (cfg *Config) nextRetransmission(sent, now Time) Time {
	for rto := cfg.RTOMin; rto > 0 && sent < now; rto = min(2*rto, cfg.RTOMax) {
		sent += rto
	}
	return sent
}

// Again recalculates the arrival times of the messages in flight after Set has changed a link. The argument
// due lists these times in order, and Again updates the list in place. TCP retransmits a very late message,
// and the retransmission has the link's new quality. So a fault delays a stream only a little longer than the
// fault lasts.
func (n *Network) Again(now Time, from, to NodeID, due []Time) {
	l := n.link(from, to)
	t := n.cfg.nextRetransmission(l.firstSent, now)
	i, _ := slices.BinarySearch(due, t+1)
	late := due[i:]
	if l.firstSent == 0 || len(late) == 0 {
		l.firstSent = 0
		return
	}
	l.lastArrival = 0
	for i, at := range late {
		late[i] = min(at, l.arrivalTime(t, &l.q, &n.cfg, &l.rng))
		l.lastArrival = late[i]
	}
}

// Renew starts a new stream between two nodes in both directions. Packets of the old stream do not delay the
// new one.
func (n *Network) Renew(a, b NodeID) {
	for _, l := range [...]*link{n.link(a, b), n.link(b, a)} {
		l.path, l.stalledSince, l.notBefore, l.firstSent = path{}, 0, 0, 0
	}
}

// Bandwidth returns the current bandwidth of a direction in bits per second, or 0 if there is no limit.
func (n *Network) Bandwidth(from, to NodeID) float64 { return n.link(from, to).q.Bandwidth }

// Limited reports whether the configuration limits the bandwidth of any link.
func (c *Config) Limited() bool {
	return c.Default.Bandwidth > 0 || slices.ContainsFunc(c.Override, func(o Override) bool { return o.Bandwidth > 0 })
}

// Opens returns the time at which a stream continues after a cut, or zero if no cut has delayed the stream.
// Messages that are sent before that time have to wait.
func (n *Network) Opens(from, to NodeID) Time { return n.link(from, to).notBefore }

// Base returns the configured quality of the link from one node to another, without the effect of faults.
func (n *Network) Base(from, to NodeID) Quality { return n.link(from, to).base }

// Set changes the quality of a direction.
func (n *Network) Set(from, to NodeID, q Quality) { n.link(from, to).q = q }
