package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"regexp"
	"strconv"
	"time"

	"raftzab/bench"
	"raftzab/bench/kv"
	"raftzab/bench/live/guest"
	"raftzab/internal/effective"
	"raftzab/protocols"
)

// A member is the server, as clients and measurements see it.
type member struct {
	id    protocols.NodeID
	voice *guest.Voice
	url   string
	peers map[protocols.NodeID]netip.AddrPort
	http  *http.Client

	timeouts map[string]string // as the agent has reported them at its start

	// Within tell.
	role   protocols.Role
	active bool
	term   uint64
	leader protocols.NodeID

	last, committed uint64 // when it last followed another leader
}

func newMember(p *process, v *guest.Voice) *member {
	transport := &http.Transport{MaxIdleConnsPerHost: 10_000}
	return &member{id: p.ID, peers: p.Peers, voice: v, http: &http.Client{Transport: transport},
		url: "http://" + netip.AddrPortFrom(p.Clients.Addr(), httpPort).String() + "/v1/"}
}

// An entry is a key in Consul's answers. It has no count of its writes: the index of the last one in
// the log stands for it.
type entry struct {
	Value       []byte
	ModifyIndex uint64
}

// begin starts a request. Consul may take those of a session in any order.
func (m *member) begin(r bench.Request, done func(bench.Reply)) (end func() bench.Reply) {
	go func() {
		found, err := m.do(&r)
		reply := bench.Reply{ID: r.ID, Node: m.id, Version: found.ModifyIndex, At: protocols.EntryID{Epoch: 1, Index: found.ModifyIndex}}
		switch {
		case err != nil && (r.Op == kv.Get || errors.Is(err, errRefused)):
			reply.Outcome = bench.Refused
		case err != nil:
			reply.Outcome = bench.Unknown
		case len(found.Value) >= 8:
			reply.Value = binary.BigEndian.Uint64(found.Value)
		}
		done(reply)
	}()
	return nil
}

// errRefused is an answer that says that nothing has happened.
var errRefused = errors.New("consulserver: no leader")

// modes are Consul's for reads.
var modes = map[protocols.ReadMode]string{protocols.ReadLocal: "?stale", protocols.ReadLeader: "", protocols.ReadIndex: "?consistent"}

func (m *member) do(r *bench.Request) (e entry, err error) {
	key := fmt.Sprint("k", r.Key)
	if r.Op == kv.Get {
		var found []entry
		err := m.ask(http.MethodGet, "kv/"+key+modes[r.Mode], nil, &found)
		if len(found) > 0 {
			e = found[0]
		}
		return e, err
	}
	value := make([]byte, max(8, int(r.Size)))
	binary.BigEndian.PutUint64(value, r.Value)
	body, err := json.Marshal([]any{map[string]any{"KV": map[string]any{"Verb": "set", "Key": key, "Value": value}}})
	if err != nil {
		return e, err
	}
	var done struct{ Results []struct{ KV entry } }
	if err := m.ask(http.MethodPut, "txn", body, &done); err != nil {
		return e, err
	}
	if len(done.Results) != 1 {
		return e, fmt.Errorf("consulserver: %d results of one write", len(done.Results))
	}
	e = done.Results[0].KV
	e.Value = value
	return e, nil
}

// ask sends a request to the agent. A key that is not there has no answer.
func (m *member) ask(method, path string, body []byte, answer any) error {
	request, err := http.NewRequest(method, m.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	r, err := m.http.Do(request)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	switch {
	case err != nil:
		return err
	case r.StatusCode == http.StatusNotFound:
		return nil
	case bytes.Contains(text, []byte("No cluster leader")):
		return errRefused
	case r.StatusCode != http.StatusOK:
		return fmt.Errorf("consulserver: %s: %s", r.Status, text)
	}
	return json.Unmarshal(text, answer)
}

// answers reports whether the API is there.
func (m *member) answers() bool {
	r, err := m.http.Get(m.url + "status/leader")
	if err != nil {
		return false
	}
	r.Body.Close()
	return true
}

// readTimeouts asks the agent for its timeouts, which change only with a reload.
func (m *member) readTimeouts() error {
	var self struct {
		DebugConfig struct{ ConsulRaftHeartbeatTimeout, ConsulRaftElectionTimeout, ConsulRaftLeaderLeaseTimeout string }
	}
	err := m.ask(http.MethodGet, "agent/self", nil, &self)
	t := &self.DebugConfig
	m.timeouts = map[string]string{"HeartbeatTimeout": t.ConsulRaftHeartbeatTimeout, "ElectionTimeout": t.ConsulRaftElectionTimeout, "LeaderLeaseTimeout": t.ConsulRaftLeaderLeaseTimeout}
	return err
}

// describe returns this server's latest configuration and its timeouts. A server that has not heard from a
// leader since its start refuses to report the first.
func (m *member) describe() (effective.Config, error) {
	var latest struct {
		Servers []struct {
			Address string
			Voter   bool
		}
	}
	c := effective.Config{Settings: m.timeouts}
	if err := m.ask(http.MethodGet, "operator/raft/configuration?stale", nil, &latest); err != nil && err != errRefused {
		return c, err
	}
	for _, s := range latest.Servers {
		c.Add(m.at(s.Address), s.Voter)
	}
	return c, nil
}

// at returns the server with an address, or None.
func (m *member) at(address string) protocols.NodeID {
	for id, peer := range m.peers {
		if peer.String() == address {
			return id
		}
	}
	return protocols.None
}

// tell tells what something leaves.
func (m *member) tell(something func()) {
	m.voice.Tell(func() (protocols.Status, bool) {
		something()
		s := protocols.Status{Role: m.role, Active: m.active, Leader: m.leader, Epoch: m.term,
			Last: protocols.EntryID{Epoch: m.term, Index: m.last}, Committed: protocols.EntryID{Epoch: m.term, Index: m.committed}}
		if m.role == protocols.Follower {
			s.Active = s.Leader != protocols.None
		}
		return s, true
	})
}

// What Consul and its Raft library write of elections.
var (
	stands = regexp.MustCompile(`entering candidate state: .*term=(\d+)`)
	won    = regexp.MustCompile(`election won: term=(\d+)`)
	other  = regexp.MustCompile(`New leader elected: payload=server-(\d+)`)
)

// Write takes in a line of the log.
func (m *member) Write(line []byte) (int, error) {
	number := func(x [][]byte) uint64 {
		n, _ := strconv.ParseUint(string(x[1]), 10, 64) // the expression has found digits
		return n
	}
	become := func(r protocols.Role) {
		m.role, m.active, m.leader = r, false, protocols.None
		m.voice.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: r, Epoch: m.term})
	}
	if x := stands.FindSubmatch(line); x != nil {
		m.tell(func() {
			m.term = number(x)
			become(protocols.Candidate)
			m.voice.Emit(protocols.Event{Kind: protocols.RoundBegan, Epoch: m.term})
		})
	} else if x := won.FindSubmatch(line); x != nil {
		m.tell(func() {
			become(protocols.Leader)
			m.leader = m.id
			m.voice.Emit(protocols.Event{Kind: protocols.Elected, Epoch: m.term})
		})
	} else if bytes.Contains(line, []byte("entering leader state")) {
		go m.serves()
	} else if bytes.Contains(line, []byte("entering follower state")) {
		m.tell(func() { become(protocols.Follower) })
	} else if x := other.FindSubmatch(line); x != nil {
		go m.follow(protocols.NodeID(number(x)))
	}
	return os.Stderr.Write(line)
}

// follow records the leader and its term, which the log of a follower does not have. The term can
// come much later, because agent/self waits while the agent has a request under way to a silent leader.
func (m *member) follow(leader protocols.NodeID) {
	m.tell(func() {
		if m.role != protocols.Leader {
			m.leader = leader
		}
	})
	var self struct {
		Stats struct {
			Raft struct {
				Term      uint64 `json:"term,string"`
				Last      uint64 `json:"last_log_index,string"`
				Committed uint64 `json:"commit_index,string"`
			}
		}
	}
	_ = m.ask(http.MethodGet, "agent/self", nil, &self) // then the term is the one before
	m.tell(func() {
		if r := self.Stats.Raft; m.role != protocols.Leader {
			m.term = max(m.term, r.Term)
			m.last, m.committed = r.Last, r.Committed
		}
	})
}

// watch finds the leader of a follower that has not been told of one, as after a restart. It asks
// all others now and then, because Consul may name the leader before it knows the term.
func (m *member) watch() {
	const ticks = 25
	for i := 0; ; i++ {
		time.Sleep(20 * time.Millisecond)
		asks := false
		m.tell(func() { asks = m.role == protocols.Follower && (m.leader == protocols.None || i%ticks == 0) })
		var at string
		if !asks || m.ask(http.MethodGet, "status/leader", nil, &at) != nil {
			continue
		}
		if id := m.at(at); id != protocols.None && id != m.id {
			m.follow(id)
		}
	}
}

// serves waits until a new leader has committed a write. A consistent read would report this too
// late: Consul repeats an early one only after a random wait.
func (m *member) serves() {
	for m.ask(http.MethodPut, "kv/active", nil, new(bool)) != nil {
		if m.leads() != protocols.Leader {
			return
		}
	}
	m.tell(func() {
		if m.role == protocols.Leader && !m.active {
			m.active = true
			m.voice.Emit(protocols.Event{Kind: protocols.Activated, Epoch: m.term})
		}
	})
}

func (m *member) leads() (role protocols.Role) {
	m.tell(func() { role = m.role })
	return role
}
