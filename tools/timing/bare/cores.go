package bare

import (
	"cmp"
	"math/rand/v2"

	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

func raftTrials(rng *rand.Rand) func() Time {
	return coreTrials(rng, func(id NodeID) core[raft.Message] {
		c := raft.Default()
		c.ID, c.Voters = id, voters
		c.Heartbeat, c.ElectionTimeout = 15*ms, raft.Timeout{Min: 150 * ms, Max: 300 * ms}
		c.PreVote, c.CheckQuorum = false, false
		return raft.New(c, protocols.Recovered{}, rng)
	})
}

func zabTrials(rng *rand.Rand) func() Time {
	return coreTrials(rng, func(id NodeID) core[zab.Message] {
		c := zab.Default()
		c.ID, c.Voters = id, voters
		c.Tick = 45 * ms
		return zab.New(c, protocols.Recovered{}, rng)
	})
}

type core[M protocols.Message] interface {
	protocols.Replica[M]
	Reset(protocols.Recovered, *rand.Rand)
}

// coreTrials returns a function that runs one trial, and returns its failover time.
func coreTrials[M protocols.Message](rng *rand.Rand, create func(NodeID) core[M]) func() Time {
	w := world[M]{rng: rng}
	servers := []core[M]{nil, create(1), create(2), create(3)}
	out := protocols.Output[M]{}
	out.Listen = protocols.Events(protocols.Activated)
	return func() Time {
		w.reset()
		for _, id := range voters {
			servers[id].Reset(protocols.Recovered{}, rng)
		}
		for {
			p := w.next()
			out.Reset()
			switch server := servers[p.to]; {
			case p.from == protocols.None:
				server.Wake(p.at, &out)
			case p.isReset:
				server.Disconnected(p.at, p.from, &out)
			default:
				server.Receive(p.at, p.from, p.message, &out)
			}
			carryOut(&w, p.at, p.to, servers[p.to], &out)
			if len(out.Events) > 0 && w.activate(p.at, p.to) {
				return p.at - w.crashedAt
			}
		}
	}
}

// carryOut persists each write at once, and sends the messages. Both can add to the output.
func carryOut[M protocols.Message](w *world[M], now Time, id NodeID, server core[M], out *protocols.Output[M]) {
	for written, sent := 0, 0; written < len(out.Writes) || sent < len(out.Messages); {
		if written < len(out.Writes) {
			server.Persisted(now, out.Writes[written].Seq, out)
			written++
			continue
		}
		if m := &out.Messages[sent]; m.To == id {
			server.Receive(now, id, m.Msg, out)
		} else {
			w.send(now, packet[M]{from: id, to: m.To, message: m.Msg})
		}
		sent++
	}
	w.wake[id] = cmp.Or(out.Wake, never)
}
