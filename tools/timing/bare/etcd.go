package bare

import (
	"io"
	"log"
	"math/rand/v2"

	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftzab/protocols"
)

const etcdTick = 15 * ms

// A quietLogger does not even format the library's notes.
type quietLogger struct{ etcd.Logger }

func (quietLogger) Infof(string, ...any) {}

// etcdTrials is like coreTrials. It drives etcd/raft as its README says, with Tick and Ready, and with none of raftzab's code.
func etcdTrials(rng *rand.Rand) func() Time {
	w := world[*raftpb.Message]{rng: rng}
	logger := quietLogger{&etcd.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	return func() Time {
		w.reset()
		var servers [4]etcdServer
		for _, id := range voters {
			servers[id] = newEtcdServer(id, logger)
			w.wake[id] = Time(rng.Int64N(int64(etcdTick)))
		}
		for {
			p := w.next()
			server := servers[p.to]
			if p.from == protocols.None {
				server.Tick()
				w.wake[p.to] += etcdTick
			} else if !p.isReset {
				must(server.Step(p.message))
			}
			if server.carryOut(&w, p.at, p.to) && w.activate(p.at, p.to) {
				return p.at - w.crashedAt
			}
		}
	}
}

type etcdServer struct {
	*etcd.RawNode
	storage *etcd.MemoryStorage
}

func newEtcdServer(id NodeID, logger etcd.Logger) etcdServer {
	storage := etcd.NewMemoryStorage()
	members := &raftpb.ConfState{Voters: []uint64{1, 2, 3}}
	start := &raftpb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: members}
	must(storage.ApplySnapshot(&raftpb.Snapshot{Metadata: start}))
	node, err := etcd.NewRawNode(&etcd.Config{ID: uint64(id), ElectionTick: 10, HeartbeatTick: 1, Storage: storage,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 512, Logger: logger})
	must(err)
	return etcdServer{node, storage}
}

// carryOut reports whether the server has committed as a leader.
func (s etcdServer) carryOut(w *world[*raftpb.Message], now Time, id NodeID) (hasCommitted bool) {
	for s.HasReady() {
		ready := s.Ready()
		must(s.storage.Append(ready.Entries))
		for _, m := range ready.Messages {
			w.send(now, packet[*raftpb.Message]{from: id, to: NodeID(m.GetTo()), message: m})
		}
		s.Advance(ready)
		hasCommitted = hasCommitted || len(ready.CommittedEntries) > 0 && s.BasicStatus().RaftState == etcd.StateLeader
	}
	return hasCommitted
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
