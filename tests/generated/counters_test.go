package generated

import (
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/trace"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
)

// A countingRaft counts the messages from other servers.
type countingRaft struct {
	*raft.Replica
	server systems.Server
}

func (r countingRaft) Receive(now Time, from NodeID, m raft.Message, out *raft.Output) {
	if from != r.server.ID {
		r.server.Count("received", 1)
	}
	r.Replica.Receive(now, from, m, out)
}

func init() {
	systems.Register(systems.Raft[any]{Name: "counting", Counters: []string{"received"},
		Wrap: func(r *raft.Replica, s systems.Server, _ any) protocols.Replica[raft.Message] {
			return countingRaft{r, s}
		}})
}

func TestCounterAgreesWithTheTrace(t *testing.T) {
	dir, checked := newFolder(t), 0
	for seed := range uint64(40) {
		g := generate(seed)
		cell, err := load(dir, "counter", g.sections)
		if err != nil || g.system != "raft" || cell.Settings.Staged() { // a staged trial drops messages before the replica
			continue
		}
		cell.System = "counting"
		received := 0.0
		row, _, _, err := run.Replay(cell, 0, func(e *trace.Event) {
			if e.Kind == trace.Received && e.Node != e.Peer {
				received++
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		if row.LeftOut() != "" {
			continue
		}
		checked++
		if got := row.State("count_received"); got.Low != received {
			t.Errorf("seed %d: the counter is %v, and the trace has %v messages", seed, got, received)
		}
	}
	if checked < 5 {
		t.Errorf("only %d scenarios were checked", checked)
	}
}
