package raft

import (
	"runtime/debug"
	"testing"

	"raftzab/protocols"
)

// A steadyEnsemble is an ensemble led by server 1. It does not use the normal test harness, because the
// harness allocates memory.
type steadyEnsemble struct {
	servers []*Replica
	outs    []Output
	seqs    []uint64
	packets []packet
	taken   []packet
	now     protocols.Time
}

func newSteadyEnsemble(t testing.TB, n int, edit func(*Config)) *steadyEnsemble {
	e := newEnsembleWith(t, n, edit)
	e.elect(1)
	p := &steadyEnsemble{now: e.now, outs: make([]Output, n)}
	for i, s := range e.servers {
		p.servers, p.seqs = append(p.servers, s.Replica), append(p.seqs, s.seq)
		p.outs[i].Listen = protocols.AllEvents
	}
	return p
}

// drain processes all outputs until none are left.
func (p *steadyEnsemble) drain() {
	for busy := true; busy; {
		busy = false
		for i := range p.servers {
			out := &p.outs[i]
			for _, env := range out.Messages {
				p.packets = append(p.packets, packet{p.servers[i].cfg.ID, env.To, env.Msg})
			}
			writes := len(out.Writes)
			out.Reset()
			if writes > 0 {
				busy = true
				p.seqs[i] += uint64(writes)
				p.servers[i].Persisted(p.now, p.seqs[i], out)
			}
		}
		p.taken, p.packets = p.packets, p.taken[:0]
		for _, l := range p.taken {
			busy = true
			p.servers[l.to-1].Receive(p.now, l.from, l.m, &p.outs[l.to-1])
		}
	}
}

func (p *steadyEnsemble) fireHeartbeat() {
	p.now += 75 * millisecond
	p.servers[0].Wake(p.now, &p.outs[0])
	p.drain()
}

func (p *steadyEnsemble) propose(commands []protocols.Command) {
	p.servers[0].Propose(p.now, commands, &p.outs[0])
	p.drain()
}

func (p *steadyEnsemble) read(mode protocols.ReadMode) {
	p.now++
	p.servers[0].Read(p.now, protocols.RequestID{Session: 1, Seq: 1}, mode, &p.outs[0])
	p.drain()
}

// proposeBurst proposes more commands than fit into the window, and then submits two reads.
func (p *steadyEnsemble) proposeBurst(commands []protocols.Command) {
	for range 5 {
		p.servers[0].Propose(p.now, commands, &p.outs[0])
	}
	p.servers[0].Read(p.now, protocols.RequestID{Session: 1, Seq: 1}, protocols.ReadIndex, &p.outs[0])
	p.servers[0].Read(p.now, protocols.RequestID{Session: 1, Seq: 2}, protocols.ReadIndex, &p.outs[0])
	p.drain()
}

// No call allocates in the steady state, with all events enabled and with any options. The log occasionally
// doubles its array, which is far less than one allocation per call.
func TestSteadyStateAllocatesNothing(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a growing log can start a collection, which allocates too
	for name, c := range map[string]struct {
		servers int
		edit    func(*Config)
	}{
		"default": {3, withDefaults},
		"every option": {5, func(c *Config) {
			withLearners(2)(c)
			withLeases(c)
			c.PreVote, c.CommitNotice, c.Window, c.MaxEntries = true, NoticeEager, 2, 2
		}},
	} {
		p := newSteadyEnsemble(t, c.servers, c.edit)
		commands := []protocols.Command{{ID: protocols.RequestID{Session: 1, Seq: 1}, Op: 1}}
		for range 5000 { // warm up, so that the buffers and the log have enough capacity
			p.proposeBurst(commands)
			p.fireHeartbeat()
		}
		for what, f := range map[string]func(){
			"a round of heartbeats":                 p.fireHeartbeat,
			"a committed write":                     func() { p.propose(commands) },
			"a read by its own round":               func() { p.read(protocols.ReadIndex) },
			"a read by lease":                       func() { p.read(protocols.ReadLease) },
			"writes behind a full window and reads": func() { p.proposeBurst(commands) },
		} {
			// AllocsPerRun rounds its average down, so one run makes 200 calls. One allocation per server is
			// allowed, because its log may move to a larger array.
			if got := testing.AllocsPerRun(1, func() {
				for range 200 {
					f()
				}
			}); got > float64(c.servers) {
				t.Errorf("%s: %v allocations in 200 times %s", name, got, what)
			}
		}
		p.fireHeartbeat()
		last := p.servers[0].log.Last().Index
		for _, s := range p.servers {
			if s.log.Last().Index != last || last < 25000 || s.commitIndex != last {
				t.Errorf("%s: no steady state: %v", name, s)
			}
		}
	}
}

func BenchmarkHeartbeat(b *testing.B) {
	p := newSteadyEnsemble(b, 3, withDefaults)
	b.ReportAllocs()
	for b.Loop() {
		p.fireHeartbeat()
	}
}

func BenchmarkCommittedWrite(b *testing.B) {
	p := newSteadyEnsemble(b, 3, withDefaults)
	commands := []protocols.Command{{ID: protocols.RequestID{Session: 1, Seq: 1}, Op: 1}}
	b.ReportAllocs()
	for b.Loop() {
		p.propose(commands)
	}
}

func BenchmarkReadIndex(b *testing.B) {
	p := newSteadyEnsemble(b, 3, withDefaults)
	b.ReportAllocs()
	for b.Loop() {
		p.read(protocols.ReadIndex)
	}
}
