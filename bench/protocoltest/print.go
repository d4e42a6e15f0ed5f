package protocoltest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench"
	"raftzab/protocols"
)

// A detail selects how much a conversation prints.
type detail uint8

const (
	quiet    detail = iota // print only what clients see
	story                  // also print elections, roles, phases, commits and truncations
	messages               // also print every message and fsync
)

// A printer collects output lines. It merges simultaneous lines that differ only in the node, as in "1,2,4:
// votes for 3 in term 2". It keeps the lines of each node in order.
type printer struct {
	detail detail
	lines  []printed
	span   span
}

// A span is a range of entries that one node commits at the same time. The entries have no request text, so
// the whole span is printed as one line.
type span struct {
	at          instant
	node        nodeID // None if the span is empty
	first, last protocols.EntryID
}

type printed struct {
	at    instant
	nodes []nodeID // nodes that the line is about
	named bool     // true if the line starts with the numbers of the nodes
	text  string
}

// recordCommit records that a node commits an entry that has no request text. Consecutive commits are merged
// into one span.
func (p *printer) recordCommit(at instant, node nodeID, id protocols.EntryID) {
	if s := &p.span; s.node != node || s.at != at {
		p.flush()
		*s = span{at, node, id, id}
	}
	p.span.last = id
}

func (p *printer) flush() {
	s := p.span
	p.span = span{}
	switch {
	case s.node == protocols.None:
	case s.first == s.last:
		p.printNode(s.at, s.node, "commits %v", s.first)
	default:
		p.printNode(s.at, s.node, "commits %v to %v", s.first, s.last)
	}
}

// printNode prints a line about a node, prefixed with the node's number.
func (p *printer) printNode(at instant, node nodeID, format string, args ...any) {
	p.flush()
	text := fmt.Sprintf(format, args...)
	for i := len(p.lines) - 1; i >= 0 && p.lines[i].at == at; i-- {
		l := &p.lines[i]
		if slices.Contains(l.nodes, node) {
			break
		}
		if l.named && l.text == text {
			l.nodes = append(l.nodes, node)
			return
		}
		if p.detail == messages { // merging with an earlier line could put an effect before its cause
			break
		}
	}
	p.lines = append(p.lines, printed{at, []nodeID{node}, true, text})
}

// printPlain prints a line without a node number in front. The text itself names the nodes.
func (p *printer) printPlain(at instant, nodes []nodeID, format string, args ...any) {
	p.flush()
	p.lines = append(p.lines, printed{at, nodes, false, fmt.Sprintf(format, args...)})
}

// take returns the collected lines and clears them.
func (p *printer) take() string {
	p.flush()
	var b strings.Builder
	for _, l := range p.lines {
		if l.named {
			slices.Sort(l.nodes)
			b.WriteString(formatNodes(l.nodes) + ": ")
		}
		b.WriteString(l.text + "\n")
	}
	p.lines = p.lines[:0]
	return b.String()
}

func formatNodes(ids []nodeID) string {
	var s []string
	for _, id := range ids {
		s = append(s, strconv.Itoa(int(id)))
	}
	return strings.Join(s, ",")
}

// handleEvent counts an event, and prints it with the words of the protocol's paper. It omits redundant
// events. For example, Elected implies the change to leader, and Applied implies the commit.
func (c *conversation[M]) handleEvent(node nodeID, e protocols.Event) {
	switch e.Kind {
	case protocols.RoundBegan:
		c.round(e.Epoch).begun = true
	case protocols.VoteCast:
		c.tally.Votes++
		c.round(e.Epoch).votes.Cast(node, e.Peer)
	case protocols.Elected:
		c.round(e.Epoch).won = true
	}
	if c.print.detail < story {
		return
	}
	p, words := &c.print, &c.protocol
	printf := func(format string, args ...any) { p.printNode(c.world.now, node, format, args...) }
	switch e.Kind {
	case protocols.RoleChanged:
		if e.Role == protocols.Follower || e.Role == protocols.Observer {
			printf("%v%s", e.Role, formatRound(words.Epoch, e.Epoch))
		}
	case protocols.RoundBegan:
		printf("%s%s", words.Candidate, formatRound(words.Round, e.Epoch))
	case protocols.VoteCast:
		if e.Peer == node {
			printf("votes for itself%s", formatRound(words.Round, e.Epoch))
			return
		}
		printf("votes for %d%s", e.Peer, formatRound(words.Round, e.Epoch))
	case protocols.VoteRefused:
		printf("refuses %d its vote%s", e.Peer, formatRound(words.Round, e.Epoch))
	case protocols.Elected:
		printf("elected%s", formatRound(words.Round, e.Epoch))
	case protocols.PhaseEntered:
		if e.Phase == protocols.Election { // already printed for RoundBegan
			return
		}
		printf("%s%s", strings.ToLower(e.Phase.String()), formatRound(words.Epoch, e.Epoch))
	case protocols.Activated:
		printf("may commit%s", formatRound(words.Epoch, e.Epoch))
	case protocols.Proposed:
		printf("proposes %v %s", e.At, c.requestText(e.ID))
	case protocols.LogTruncated:
		printf("cuts its log to %v", e.At)
	case protocols.SyncChosen:
		printf("brings %d level from %v by %s", e.Peer, e.At, strings.ToUpper(e.Phase.String()))
	case protocols.Applied:
		if c.requestText(e.ID) == "" {
			p.recordCommit(c.world.now, node, e.At)
			return
		}
		printf("commits %v %s", e.At, c.requestText(e.ID))
	case protocols.Restored:
		printf("takes the snapshot %v", e.At)
	case protocols.Reconfigured:
		printf("uses the %v", protocols.Configuration(e.Epoch))
	case protocols.WaitRestarted:
		printf("waits anew for a better vote%s", formatRound(words.Round, e.Epoch))
	}
}

func formatRound(unit string, number uint64) string {
	if number == 0 {
		return ""
	}
	return fmt.Sprintf(" in %s %d", unit, number)
}

func (c *conversation[M]) reply(r bench.Reply) {
	what, asked := c.requestText(r.ID), c.asked[r.ID]
	switch {
	case r.Outcome == bench.Unknown:
		what += " unknown: it may or may not take effect"
	case r.Outcome == bench.Refused && r.Value != 0:
		what += fmt.Sprint(" refused: ", protocols.Admission(r.Value))
	case r.Outcome == bench.Refused && r.Leader != protocols.None:
		what += fmt.Sprintf(" refused, ask %d", r.Leader)
	case r.Outcome == bench.Refused:
		what += " refused"
	case asked.read && r.Version == 0:
		what += " is not there"
	case asked.read:
		what += " is " + c.values.name(r.Value)
	default:
		what += " OK"
	}
	if asked.client != "client" && r.Outcome == bench.OK { // a named client may retry, so show the key's version
		what += fmt.Sprintf(", version %d", r.Version)
	}
	c.print.printPlain(c.world.now, []nodeID{r.Node}, "%s <- %d: %s", asked.client, r.Node, what)
}

// requestText returns the text of a request.
func (c *conversation[M]) requestText(id protocols.RequestID) string {
	if id == (protocols.RequestID{}) {
		return "no-op"
	}
	return c.asked[id].text
}

// printStatus prints the status of each node.
func (c *conversation[M]) printStatus() {
	for _, h := range c.world.hosts[1:] {
		if !h.up {
			c.print.printNode(c.world.now, h.id, "down")
			continue
		}
		s := h.node.Status()
		role := s.Role.String()
		if s.Role == protocols.Candidate {
			role = c.protocol.Candidate
		}
		if s.Role != protocols.Leader && s.Leader != protocols.None {
			role += fmt.Sprintf(" of %d", s.Leader)
		}
		if s.Role == protocols.Leader && !s.Active {
			role += ", not yet active,"
		}
		if h.paused {
			role = "paused, " + role
		}
		role = strings.TrimSuffix(role+formatRound(c.protocol.Epoch, s.Epoch), ",")
		c.print.printNode(c.world.now, h.id, "%s, log to %v, committed to %v", role, s.Last, s.Committed)
	}
}

// printLogs prints each node's log. For a node that is down, it prints the disk contents. A line shows the
// snapshot, if there is one, and then the entries. The entries may overlap the snapshot.
func (c *conversation[M]) printLogs() {
	for _, h := range c.world.hosts[1:] {
		r := h.disk
		r.Entries = slices.Clone(r.Entries)
		for _, w := range h.pending {
			r.Apply(w)
		}
		var committed protocols.EntryID
		line := ""
		if h.up {
			committed = h.node.Status().Committed
		} else {
			line = "down "
		}
		snapshot := r.Snapshot.At != (protocols.EntryID{})
		if snapshot {
			line += fmt.Sprintf("[%v]", r.Snapshot.At)
			if r.Snapshot.At != h.disk.Snapshot.At {
				line += "*"
			}
			line += " "
			if committed == r.Base {
				line += "| "
			}
		}
		if len(r.Entries) == 0 && !snapshot {
			line += "empty"
		}
		for i, e := range r.Entries {
			line += strings.TrimSpace(fmt.Sprintf("%v %s", e.ID, c.requestText(e.Command.ID)))
			if !slices.Contains(h.disk.Entries, e) {
				line += "*"
			}
			if h.up && committed == e.ID {
				line += " |"
			} else if i+1 < len(r.Entries) {
				line += ","
			}
			line += " "
		}
		c.print.printNode(c.world.now, h.id, "%s", strings.TrimSpace(line))
	}
}

// A wordTable maps words to numbers and back.
type wordTable struct {
	words []string
	base  uint64 // number of the first word; smaller numbers are plain numeric values
}

func (n *wordTable) number(word string) uint64 {
	if v, err := strconv.ParseUint(word, 10, 32); err == nil && n.base > 0 {
		return v
	}
	i := slices.Index(n.words, word)
	if i < 0 {
		i, n.words = len(n.words), append(n.words, word)
	}
	return n.base + uint64(i)
}

func (n *wordTable) name(number uint64) string {
	if number < n.base {
		return strconv.FormatUint(number, 10)
	}
	return n.words[number-n.base]
}
