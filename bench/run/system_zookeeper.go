//go:build !js

package run

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/pool"
	"raftzab/bench/internal/znode"
	"raftzab/bench/live/stock"
	"raftzab/internal/machine/limit"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// zookeeperSystem is an ensemble of real ZooKeeper servers. In mode "sim" it is a model of them.
var zookeeperSystem = &System{
	notes: zookeeperModelNotes, open: openZooKeeperModel, messageTypes: zooKeeperModelTypes,
	check: checkZooKeeper,
	liveSupport: liveSupport{liveNotes: zookeeperNotes, whyMissing: whyZooKeeperMissing, programVersions: zookeeperVersions,
		boot: bootZooKeeper, wantSettings: zookeeperWantSettings,
		openLibrary: openZooKeeperClients, writeState: writeZooKeeperState},
}

func init() { register("zookeeper", zookeeperSystem) }

func zookeeperNotes(s *settings.Settings) []string {
	jvm := "a small heap (enlarged if the data requires it) and only the C1 JIT compiler"
	if s.Zab.JVM != nil {
		jvm = "the flags " + strings.Join(s.Zab.JVM, " ")
	}
	notes := []string{
		"the servers run in real time and fsync to the host's disk (forceSync=yes)",
		"a newly started ensemble normally runs one discarded warm-up trial; if trials share an ensemble, servers that one " +
			"trial stopped are restarted before the next",
		"on one machine, the JVMs share its CPU cores with each other and with the clients; they run with " + jvm}
	if len(s.Faults) > 0 {
		notes = append(notes, "election phases are timed by the arrival of ZooKeeper's \"Peer state changed\" log "+
			"messages; a server that loses its leader closes its client connections, so failover time includes reconnecting")
	}
	if s.Clients.IsStock() {
		notes = append(notes,
			"clients use go-zookeeper/zk with the library's own server selection and retry delays; each is configured with "+
				"all server addresses")
	} else if s.Workload.Clients > 0 {
		notes = append(notes, "clients use go-zookeeper/zk, which blocks one goroutine per outstanding request; the other "+
			"systems use raftzab's own client")
	}
	return notes
}

// checkZooKeeper returns the settings that ZooKeeper does not accept. Several keys of [zab] must keep their
// defaults, because this driver cannot change them in ZooKeeper.
func checkZooKeeper(mode Mode, s *settings.Settings) (unsupported []Unsupported) {
	if mode == Sim {
		unsupported = checkZooKeeperModel(s)
	}
	if s.Zab.FinalizeWait != settings.Duration(200*time.Millisecond) {
		unsupported = append(unsupported, Unsupported{"zab.finalize_wait", fmt.Sprintf("%v: in ZooKeeper it is a constant; use \"200ms\"", s.Zab.FinalizeWait)})
	}
	if s.Zab.MinNotification != settings.Duration(200*time.Millisecond) {
		unsupported = append(unsupported, Unsupported{"zab.min_notification_interval", "ZooKeeper runs with its own here, 200ms"})
	}
	if s.Zab.ConnectRetry != settings.Duration(100*time.Millisecond) {
		unsupported = append(unsupported, Unsupported{"zab.connect_retry", fmt.Sprintf("%v: ZooKeeper runs with its own delay here; use \"100ms\"", s.Zab.ConnectRetry)})
	}
	if t := time.Duration(s.Zab.Tick); t%time.Millisecond != 0 {
		unsupported = append(unsupported, Unsupported{"zab.tick", fmt.Sprintf("%v: ZooKeeper counts it in whole milliseconds; use \"%v\"", t, t.Round(time.Millisecond))})
	}
	if ms := time.Duration(s.Zab.Tick).Milliseconds(); ms*int64(max(s.Zab.InitLimit, s.Zab.SyncLimit)) > math.MaxInt32 {
		unsupported = append(unsupported, Unsupported{"zab.tick", "ZooKeeper's timeouts, tick times init_limit or sync_limit, are at most 24 days; use smaller values"})
	}
	if s.Zab.JVMWarmup > 0 && s.Workload.Clients == 0 {
		unsupported = append(unsupported, Unsupported{"zab.jvm_warmup", "a JVM compiles only while clients work; set workload.clients"})
	}
	if s.Cluster.Voters < 2 {
		unsupported = append(unsupported, Unsupported{"cluster.voters", "a single ZooKeeper server cannot elect a leader; use 2 or more"})
	}
	return unsupported
}

// zookeeperConfig returns the configuration of an ensemble, without its network.
func zookeeperConfig(s *settings.Settings) zookeeper.Config {
	cfg := zookeeper.Default()
	cfg.Voters, cfg.Observers, cfg.Absent = s.Cluster.Voters, s.Cluster.Observers, s.Cluster.Absent
	cfg.Spares, cfg.Reconfig = s.Cluster.Spare, s.Cluster.Spare > 0 || s.ChangesMembers()
	cfg.Tick, cfg.InitLimit, cfg.SyncLimit = time.Duration(s.Zab.Tick), s.Zab.InitLimit, s.Zab.SyncLimit
	cfg.JVM, cfg.Keys = s.Zab.JVM, max(cfg.Keys, int(fenceKey(s))+1)
	if s.Workload.Clients > 0 {
		cfg.Keys = max(cfg.Keys, int(new(workloadConfig(s, "zab")).Limit()))
	}
	cfg.ValueSize, cfg.SessionTimeout = s.Workload.ValueSize, time.Duration(s.Clients.SessionTimeout)
	cfg.Properties = map[string]string{}
	if x := time.Duration(s.Zab.MaxNotification); x != 60*time.Second {
		cfg.Properties["zookeeper.fastleader.maxNotificationInterval"] = fmt.Sprint(x.Milliseconds())
	}
	if x := time.Duration(s.Zab.MaxEpochWait); x > 0 {
		cfg.Properties["zookeeper.leader.maxTimeToWaitForEpoch"] = fmt.Sprint(x.Milliseconds())
	}
	if x := time.Duration(s.Zab.ObserverDelay); x != 200*time.Millisecond {
		cfg.Properties["zookeeper.observer.election.DelayMs"] = fmt.Sprint(x.Milliseconds())
	}
	return cfg
}

// maxHeapMB returns the largest heap of a JVM on a machine with the given bytes of memory. Together the JVMs get half of
// it, or more if their first state needs that. Clients seldom write all keys, so the heap need not hold all values.
func (c *Cell) maxHeapMB(memory float64) int {
	const base = 128 << 20
	share := memory / 2 / float64(c.Settings.Cluster.Servers())
	state := 2 * c.firstState().bytes(memoryPerKey)
	return int(min(max(share, base+state)/(1<<20), math.MaxInt32))
}

// needsOtherJVMs reports whether the sizes of their values keep two cells from sharing ZooKeeper's servers.
func (c *Cell) needsOtherJVMs(o *Cell) bool {
	hasJVMs := c.System == "zookeeper" || c.System == "mixed"
	return hasJVMs && !slices.Equal(zookeeperConfig(&c.Settings).JVMFlags(), zookeeperConfig(&o.Settings).JVMFlags())
}

// zookeeperWantSettings returns the settings that ZooKeeper must report. The result includes the values that
// the scenario sets through JVM flags.
func zookeeperWantSettings(s *settings.Settings) map[string]string {
	cfg := zookeeperConfig(s)
	want := map[string]string{"tickTime": fmt.Sprint(cfg.Tick.Milliseconds()), "initLimit": fmt.Sprint(cfg.InitLimit), "syncLimit": fmt.Sprint(cfg.SyncLimit),
		"minNotificationInterval": "200", "maxNotificationInterval": "60000"}
	for _, flag := range cfg.JVMFlags() {
		if setting, ok := strings.CutPrefix(flag, "-Dzookeeper.fastleader."); ok {
			name, value, _ := strings.Cut(setting, "=")
			want[name] = value
		}
	}
	return want
}

// findZooKeeper searches for Java and ZooKeeper, and caches the result.
var findZooKeeper = sync.OnceValues(zookeeper.Find)

// whyZooKeeperMissing returns the reason why ZooKeeper cannot run on this machine, or "" if it can run.
func whyZooKeeperMissing() string {
	if _, err := findZooKeeper(); err != nil {
		return err.Error()
	}
	return ""
}

func openZooKeeperClients(_ *liveWorker, cfg stock.Config) (stock.Clients, error) {
	return stock.ZooKeeper(cfg)
}

func writeZooKeeperState(_ context.Context, file string, state firstState) error {
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	return errors.Join(znode.WriteSnapshot(f, state.keys, state.size), f.Sync(), f.Close())
}

// A zookeeperWorker is a liveWorker for a real or mixed ZooKeeper ensemble.
type zookeeperWorker struct {
	liveWorker
	servers *zookeeper.Ensemble
	logs    logAudit

	hindrances zookeeper.Hindrances // what the servers had logged at the end of the last trial
}

func bootZooKeeper(ctx context.Context, system *System, cell *Cell, at pool.Placement) (worker, error) {
	inst, err := findZooKeeper()
	if err != nil {
		return nil, err
	}
	w, cfg := &zookeeperWorker{}, zookeeperConfig(&cell.Settings)
	cfg.MaxHeapMB = cell.maxHeapMB(limit.AvailableMemory())
	if cell.hosts != nil {
		cfg.MaxHeapMB, inst.ClassPath = cell.maxHeapMB(cell.hosts.Memory()), zkinstall.WithDependencies(inst.ClassPath)
	}
	w.onTrialEnd = func() { w.hindrances = w.servers.Hindered() }
	err = w.boot(ctx, cell, system, at, func() (liveCluster, string, error) {
		cfg.Network = w.network
		cfg.Dial = cell.dialTimeout()
		cfg.MayBegin = w.mayBegin
		w.handler.config.HidesApplied = true
		if w.snapshot != "" {
			cfg.Snapshot, cfg.Boot = w.snapshot, readyTimeout
		}
		var err error
		if system.serve != nil {
			cfg.Programs, err = mixedPrograms(cell, w.network, inst.ZooKeeperVersion)
			if err != nil {
				return nil, "", err
			}
		}
		w.servers, err = zookeeper.Start(ctx, inst, cfg)
		if err != nil {
			return nil, "", err
		}
		w.logs = logAudit{compare: w.servers.Compare, version: inst.ZooKeeperVersion, jvm: cfg.JVMFlags()}
		w.auditLogs = w.logs.check
		w.commitOnce = func() error { return w.servers.CommitOnce(ctx) }
		w.serverNotes = func() []string {
			cell.stats.update(func() { cell.stats.zookeeper.logs.Add(w.logs.last) })
			return w.network.Observed()
		}
		return w.servers, w.servers.Dir(), nil
	})
	cell.stats.addNote("flags of the servers' JVMs: " + strings.Join(cfg.JVMFlags(), " "))
	return w, err
}

func (w *zookeeperWorker) runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error) {
	row, checksum, violation, err = w.liveWorker.runTrial(trial)
	if err == nil && trial >= 0 {
		w.recordSteps()
	}
	return row, checksum, violation, err
}

// stepNames describes the steps of a ZooKeeper election, other than the vote.
var stepNames = [...]string{
	"leader killed to closed connection detected",
	"closed connection detected to LOOKING",
	"election won to leader listening",
	"election won to learner connected",
	"learner connected to NEWLEADER acknowledged by a quorum",
	"NEWLEADER acknowledged to leader serving",
}

// recordSteps records the duration of each election step that appears in the server logs.
func (w *zookeeperWorker) recordSteps() {
	e := w.handler.meters.Election()
	if e.Winner == 0 {
		return
	}
	logged := w.hindrances
	for i, x := range [...][2]Time{
		{e.BeganAt, logged.Noticed},
		{logged.Noticed, e.DetectedAt},
		{e.WonAt, logged.Listening},
		{e.WonAt, logged.Connected},
		{logged.Connected, logged.Quorum},
		{logged.Quorum, e.ActiveAt},
	} {
		if x[0] != 0 && x[1] >= x[0] {
			steps := &w.cell.stats.zookeeper.steps[i]
			w.cell.stats.update(func() { *steps = append(*steps, float64(meter.Milliseconds(x[1]-x[0]))) })
		}
	}
}

// zookeeperStats has what the logs of a cell's ZooKeeper servers show.
type zookeeperStats struct {
	steps [len(stepNames)][]float64 // for each election step, its duration in ms in every measured trial
	logs  zookeeper.Comparison
}

func (z *zookeeperStats) describe(cell *Cell) (notes []string) {
	var parts []string
	for i, took := range z.steps {
		if len(took) > 0 {
			parts = append(parts, fmt.Sprintf("%s %.1f ms (n = %d)", stepNames[i], metric.NewSample(took).Median(), len(took)))
		}
	}
	if z.logs.Transactions > 0 {
		notes = append(notes, fmt.Sprintf("%s: %v", cell, z.logs))
	}
	if len(parts) == 0 {
		return notes
	}
	return append(notes, fmt.Sprintf("%s: median duration of each election step, from the server logs: %s",
		cell, strings.Join(parts, ", ")))
}

// zookeeperVersions returns the versions of the installed Java and ZooKeeper, or nil.
func zookeeperVersions() []Version {
	inst, err := findZooKeeper()
	if err != nil {
		return nil
	}
	return []Version{{"java", inst.JavaVersion}, {"zookeeper", inst.ZooKeeperVersion}}
}
