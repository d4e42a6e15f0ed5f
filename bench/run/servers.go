//go:build !js

package run

import (
	"debug/buildinfo"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"raftzab/internal/effective"
)

// Servers of other projects whose programs are built by make servers, each from a module of its
// own. They behave as the nodes of this project do, so all else is the same.

// A product is such a program.
type product struct {
	program string // its file
	module  string // whose version it has
	called  string // by people
}

var (
	etcdServer   = &product{"raftzab-etcd-server", "go.etcd.io/etcd/server/v3", "etcd"}
	consulServer = &product{"raftzab-consul-server", "github.com/hashicorp/consul", "consul"}
)

// path returns where the program is: beside this one, in RAFTZAB_SERVERS or in PATH.
func (p *product) path() (string, error) {
	own, err := os.Executable()
	if err != nil {
		return "", err
	}
	for _, dir := range []string{os.Getenv("RAFTZAB_SERVERS"), filepath.Dir(own)} {
		if path, err := exec.LookPath(filepath.Join(dir, p.program)); err == nil && dir != "" {
			return path, nil
		}
	}
	if path, err := exec.LookPath(p.program); err == nil {
		return path, nil
	}
	return "", fmt.Errorf("%s is not here; make servers builds it in bin, beside raftzab", p.program)
}

// missing says why there is no such server on this machine.
func (p *product) missing() string {
	if _, err := p.path(); err != nil {
		return err.Error()
	}
	return ""
}

// versions are those of the product.
func (p *product) versions() []Version {
	path, err := p.path()
	if err != nil {
		return nil
	}
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return nil
	}
	for _, m := range info.Deps {
		if m.Path == p.module {
			return []Version{{p.called, m.Version}}
		}
	}
	return nil
}

// etcdRange is the range from which etcd really draws its election timeout.
func etcdRange(s *Settings) Range {
	least, most := effective.EtcdTimeout(time.Duration(s.Raft.ElectionTimeout.Min), time.Duration(s.Raft.Heartbeat))
	return Range{Duration(least), Duration(most)}
}

// etcdTimeouts are what the server accepts: whole milliseconds, timeouts from T to 2T, five
// heartbeats in T, and a T of at most 50 s.
func etcdTimeouts(_ Mode, s *Settings) (lost []Unsupported) {
	const whole, most = Duration(time.Millisecond), Duration(50 * time.Second)
	t, beat := s.Raft.ElectionTimeout, s.Raft.Heartbeat
	if t.Max != 2*t.Min || t.Min%whole != 0 || t.Min > most {
		least := min(most, max(5*whole, (t.Min+whole/2)/whole*whole))
		lost = append(lost, Unsupported{"raft.election_timeout", "etcd draws from T to 2T, and T is a whole number of milliseconds up to 50s; write for instance \"" + Range{least, 2 * least}.String() + "\""})
	}
	if beat%whole != 0 || beat < whole || 5*beat > t.Min {
		lost = append(lost, Unsupported{"raft.heartbeat", fmt.Sprintf("%v: etcd needs whole milliseconds, and at least five heartbeats in the minimum election timeout; set another value for it in [etcd-server]", beat)})
	}
	return lost
}

// consulSettings are what the server accepts: its timeouts are a multiple of one second, from 1 to 10
// (raft_multiplier), and all servers must be there for the first election.
func consulSettings(_ Mode, s *Settings) (lost []Unsupported) {
	const second = Duration(time.Second)
	if t := s.Raft.ElectionTimeout; t.Max != 2*t.Min || t.Min%second != 0 || t.Min < second || t.Min > 10*second {
		least := min(10*second, max(second, (t.Min+second/2)/second*second))
		lost = append(lost, Unsupported{"raft.election_timeout", "Consul draws from T to 2T, and T is a whole number of seconds from 1 to 10; write for instance \"" + Range{least, 2 * least}.String() + "\", or set another range only for it in [consul-server]"})
	}
	if is(s.Raft.PreVote) {
		lost = append(lost, Unsupported{"raft.prevote", "its version of hashicorp/raft has no pre-vote; remove it, or set false only for it in [consul-server]"})
	}
	if len(s.Cluster.Absent) > 0 {
		lost = append(lost, Unsupported{"cluster.absent", "Consul needs all servers for its first election; remove it, or remove consul-server from systems"})
	}
	return lost
}

func completeConsulServer(x *Settings) {
	x.Raft.PreVote, x.Raft.CheckQuorum = new(false), new(true)
}

func completeEtcdServer(x *Settings) {
	if x.Raft.PreVote == nil {
		x.Raft.PreVote = new(true)
	}
	x.Raft.CheckQuorum = new(true)
}

var etcdServerNotes = []string{
	"its clients reach it through a port of this project's nodes, without gRPC; it may take the requests of a session in any order",
	"any server takes writes, and forwards them to the leader",
	"PreVote and CheckQuorum are on, as in the product",
	"its phases are the instants at which its Raft library writes \"became candidate\" and \"became leader\" into the log; its messages are not counted",
}

var consulServerNotes = []string{
	"its clients reach it through a port of this project's nodes, and from there through its HTTP API on the same machine; it may take the requests of a session in any order",
	"any server takes writes, and forwards them to the leader",
	"autopilot's cleanup of dead servers is off, so that its membership is fixed like that of all systems",
	"reads of mode local are its stale mode, of mode leader its default mode, and of mode readindex its consistent mode",
	"Consul does not count the writes of a key; the index of the last one in the log stands for the version, so the number of versions behind counts writes of all keys",
	"Consul 1.15 is of 2023 and has no pre-vote, which Consul has since September 2024",
	"its phases are the instants of its log lines; a leader is active when it has committed a write",
}

var consulServerLacks = func() map[string]string {
	all := maps.Clone(etcdServerLacks)
	all["raft.max_entries"] = "it uses the product's own setting"
	return all
}()

var etcdServerLacks = map[string]string{
	"cluster.observers":        noObservers,
	"cluster.snapshot_entries": "it uses the product's own settings for snapshots",
	"network.channel":          noDatagrams,
	"node":                     noNodes,
	"raft.candidate_timeout":   "it has one timeout for followers and candidates",
	"raft.check_quorum":        "its leaders always step down without a majority",
	"raft.clock_drift":         "it has no lease reads here",
	"raft.backtrack":           "it has its own method to find the end of a follower's log",
	"raft.window":              "it uses the product's own setting",
	"raft.max_entries":         "it limits messages by their size in bytes",
	"raft.chunk_size":          "it uses the product's own setting",
	"raft.trailing":            "it uses the product's own setting",
	"fault.fail":               "its disks do not fail here",
	"fault.empty_disk":         "its servers keep their disks here",
}
