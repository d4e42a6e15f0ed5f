package main

import (
	"fmt"
	"math/rand/v2"

	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

const millisecond = protocols.Time(1_000_000)

// A letter is a message on its way, which takes a millisecond.
type letter[M protocols.Message] struct {
	at       protocols.Time
	from, to protocols.NodeID
	message  M
}

// A group drives replicas by hand: their disks take no time, and nothing fails.
type group[M protocols.Message] struct {
	now      protocols.Time
	replicas []protocols.Replica[M] // server 1 first
	wakes    []protocols.Time
	mail     []letter[M]
	applied  [][]protocols.Entry

	committed func(node protocols.NodeID, e protocols.Entry) // unless nil
	refused   func(node protocols.NodeID, r protocols.Refusal)
}

func (g *group[M]) start(replicas ...protocols.Replica[M]) {
	g.replicas, g.wakes, g.applied = replicas, make([]protocols.Time, len(replicas)), make([][]protocols.Entry, len(replicas))
	for i := range replicas {
		g.call(protocols.NodeID(i+1), func(r protocols.Replica[M], out *protocols.Output[M]) { r.Wake(g.now, out) })
	}
}

// call gives a replica an input and does what it asks for.
func (g *group[M]) call(id protocols.NodeID, input func(r protocols.Replica[M], out *protocols.Output[M])) {
	var out protocols.Output[M]
	r, i := g.replicas[id-1], id-1
	for input(r, &out); ; {
		g.wakes[i] = out.Wake
		for _, e := range out.Messages {
			g.mail = append(g.mail, letter[M]{g.now + millisecond, id, e.To, e.Msg})
		}
		for _, e := range out.Committed {
			g.applied[i] = append(g.applied[i], e)
			if g.committed != nil {
				g.committed(id, e)
			}
		}
		for _, refusal := range out.Refused {
			if g.refused != nil {
				g.refused(id, refusal)
			}
		}
		if len(out.Writes) == 0 {
			return
		}
		seq := out.Writes[len(out.Writes)-1].Seq
		out.Reset()
		r.Persisted(g.now, seq, &out)
	}
}

// advance lets time pass.
func (g *group[M]) advance(until protocols.Time) {
	for {
		next, who := until, protocols.None
		for i, t := range g.wakes {
			if t != 0 && t <= next {
				next, who = t, protocols.NodeID(i+1)
			}
		}
		switch {
		case len(g.mail) > 0 && g.mail[0].at <= next:
			l := g.mail[0]
			g.mail = g.mail[1:]
			g.now = l.at
			g.call(l.to, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Receive(g.now, l.from, l.message, out) })
		case who != protocols.None:
			g.now = max(g.now, next)
			g.call(who, func(r protocols.Replica[M], out *protocols.Output[M]) { r.Wake(g.now, out) })
		default:
			g.now = until
			return
		}
	}
}

// leader returns the server that may commit writes.
func (g *group[M]) leader() protocols.NodeID {
	for i, r := range g.replicas {
		if s := r.Status(); s.Role == protocols.Leader && s.Active {
			return protocols.NodeID(i + 1)
		}
	}
	return protocols.None
}

// write has the leader order a command, and tells where it stands in each log.
func (g *group[M]) write(name string) error {
	leader := g.leader()
	if leader == protocols.None {
		return fmt.Errorf("%s: nobody leads after %d ms", name, g.now/millisecond)
	}
	command := protocols.Command{ID: protocols.RequestID{Session: 1, Seq: 1}, Key: 5, Size: 8, Value: 42, Op: 1}
	g.call(leader, func(r protocols.Replica[M], out *protocols.Output[M]) {
		r.Propose(g.now, []protocols.Command{command}, out)
	})
	g.advance(g.now + 1000*millisecond)
	status := g.replicas[leader-1].Status()
	fmt.Printf("%s: epoch %d, the log ends at %v, committed %v\n", name, status.Epoch, status.Last, status.Committed)
	for i, entries := range g.applied {
		last := entries[len(entries)-1]
		fmt.Printf("  server %d applied the command: %t, at the end of the leader's log: %t\n", i+1, last.Command == command, last.ID == status.Last)
	}
	return nil
}

var members = []protocols.NodeID{1, 2, 3}

func rafts() (all []protocols.Replica[raft.Message], err error) {
	for _, id := range members {
		cfg := raft.Default()
		cfg.ID, cfg.Voters = id, members
		// The first server's timeout is the shortest, so it is the first candidate.
		cfg.ElectionTimeout = raft.Timeout{Min: 100 * protocols.Time(id) * millisecond, Max: 100*protocols.Time(id)*millisecond + millisecond}
		cfg.Heartbeat = 50 * millisecond
		if err := cfg.Validate(); err != nil {
			return nil, err
		}
		all = append(all, raft.New(cfg, protocols.Recovered{}, rand.New(rand.NewPCG(1, uint64(id)))))
	}
	return all, nil
}

// raftByHand elects the server with the shortest timeout in term 1. The log begins with the
// new leader's empty entry.
func raftByHand() error {
	replicas, err := rafts()
	if err != nil {
		return err
	}
	var g group[raft.Message]
	g.start(replicas...)
	g.advance(1000 * millisecond)
	fmt.Printf("raft: server %d leads\n", g.leader())
	return g.write("raft")
}

// zabByHand elects the server with the greatest number, since all logs are empty.
func zabByHand() error {
	var replicas []protocols.Replica[zab.Message]
	for _, id := range members {
		cfg := zab.Default()
		cfg.ID, cfg.Voters = id, members
		if err := cfg.Validate(); err != nil {
			return err
		}
		replicas = append(replicas, zab.New(cfg, protocols.Recovered{}, rand.New(rand.NewPCG(1, uint64(id)))))
	}
	var g group[zab.Message]
	g.start(replicas...)
	g.advance(5000 * millisecond)
	fmt.Printf("zab: server %d leads\n", g.leader())
	return g.write("zab")
}
