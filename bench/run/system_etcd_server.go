//go:build !js

package run

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"time"

	"raftzab/bench/baseline/etcdraft"
	"raftzab/bench/live/stock"
	"raftzab/internal/machine/proctree"
	"raftzab/internal/settings"
)

// etcdServerSystem is a cluster of real etcd servers. In mode "sim" it is a model of them.
var etcdServerSystem = &System{
	notes: etcdModelNotes, open: openEtcdModel, messageTypes: typesOf(etcdraft.KindName, etcdraft.ElectionKind),
	ignores: etcdIgnores, check: checkEtcdServer, complete: completeEtcdServer,
	liveSupport: liveSupport{product: etcdServer, whyMissing: etcdServer.whyMissing, programVersions: etcdServer.programVersions,
		boot: bootNodes, liveNotes: etcdServerLiveNotes, wantSettings: etcdWantSettings,
		openLibrary: openEtcdClients, writeState: writeEtcdState},
}

func init() { register("etcd-server", etcdServerSystem) }

var etcdServer = &product{"raftzab-etcd-server", "go.etcd.io/etcd/server/v3", "etcd"}

// etcdHealthInterval is how long the members of etcd must have been connected before it accepts a change.
const etcdHealthInterval = Time(5 * time.Second)

// etcdRange returns the range from which etcd draws its election timeout. The range can differ from the
// configured one, because etcd counts in heartbeat intervals.
func etcdRange(s *settings.Settings) settings.Range {
	least, most := settings.EtcdTimeout(&s.Raft)
	return settings.Range{Min: settings.Duration(least), Max: settings.Duration(most)}
}

// checkEtcdServer returns the settings that etcd does not accept. The etcd server needs whole milliseconds,
// and draws election timeouts from T to 2T. T must be at least five heartbeat intervals and at most 50 s.
func checkEtcdServer(_ Mode, s *settings.Settings) (unsupported []Unsupported) {
	const whole, most = settings.Duration(time.Millisecond), settings.Duration(50 * time.Second)
	t, beat := s.Raft.ElectionTimeout, s.Raft.Heartbeat
	if t.Max != 2*t.Min || t.Min%whole != 0 || t.Min > most {
		least := min(most, max(5*whole, (t.Min+whole/2)/whole*whole))
		unsupported = append(unsupported, Unsupported{"raft.election_timeout",
			"etcd draws from T to 2T, and T is a whole number of milliseconds up to 50s; try \"" +
				upToTwice(least) + "\""})
	}
	if beat%whole != 0 || beat < whole || 5*beat > t.Min {
		unsupported = append(unsupported, Unsupported{"raft.heartbeat", fmt.Sprintf("%v: etcd needs whole milliseconds, and at least five heartbeats in the minimum election timeout; set another value for it in [etcd-server]", beat)})
	}
	return unsupported
}

// completeEtcdServer sets the options of the product. Real servers, the model and tune all get them from here.
func completeEtcdServer(x *settings.Settings) {
	if x.Raft.PreVote == nil {
		x.Raft.PreVote = new(true)
	}
	x.Raft.CheckQuorum = new(true)
}

func etcdWantSettings(s *settings.Settings) map[string]string {
	return map[string]string{"election-timeout": etcdRange(s).Min.String(), "heartbeat-interval": s.Raft.Heartbeat.String(),
		"pre-vote": fmt.Sprint(settings.IsTrue(s.Raft.PreVote))}
}

// etcdServerLiveNotes returns the notes on real etcd servers.
func etcdServerLiveNotes(s *settings.Settings) []string {
	clients := "clients bypass gRPC and use raftzab's own protocol; requests of one session may be executed out of order"
	if s.Clients.IsStock() {
		clients = "clients use clientv3 over gRPC and run in a separate process; each is configured with all server addresses"
	}
	options := "PreVote and CheckQuorum are on, which is etcd's default"
	if s.Raft.PreVote != nil && !*s.Raft.PreVote {
		options = "CheckQuorum is on and PreVote is off; etcd enables both by default"
	}
	return []string{clients, forwardsWrites, options,
		"election phases are timed from the Raft library's log messages \"became candidate\" and \"became leader\"; " +
			"messages between servers are not counted",
		etcdTimeoutNote(s)}
}

func etcdTimeoutNote(s *settings.Settings) string {
	return fmt.Sprintf("etcd counts time in ticks of one heartbeat interval, so an election timeout of %v is effectively %v",
		s.Raft.ElectionTimeout, etcdRange(s))
}

func openEtcdClients(w *liveWorker, cfg stock.Config) (stock.Clients, error) {
	program, err := etcdServer.path()
	if err != nil {
		return nil, err
	}
	return stock.Etcd(cfg, program, newProcess(w.cell.System, w.cell, w.network).Peers)
}

func writeEtcdState(ctx context.Context, file string, state firstState) error {
	program, err := etcdServer.path()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, "snapshot", file, fmt.Sprint(state.keys), fmt.Sprint(state.size))
	output, err := proctree.CombinedOutput(cmd)
	if err != nil {
		return fmt.Errorf("%w: %s; if raftzab was upgraded, run make servers in its clone", err, bytes.TrimSpace(output))
	}
	return nil
}
