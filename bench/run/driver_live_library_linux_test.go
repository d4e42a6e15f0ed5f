package run

import (
	"strings"
	"testing"

	"raftzab/bench"
	"raftzab/bench/internal/pool"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
)

// productCell returns a cell with stock clients, and with a state that has more keys than ZooKeeper creates by transactions.
func productCell(t *testing.T, system string, faults ...settings.FaultSpec) *Cell {
	c := liveCell(system, 500*ms)
	NeedSystem(t, c)
	s := &c.Settings
	s.Raft.Heartbeat, s.Observe = 50*ms, 3000*ms
	s.Faults = faults
	s.Clients = settings.Clients{Library: "stock", Deadline: 1000 * ms}
	s.Workload = settings.Workload{Clients: 3, Rate: 100, Reads: 0.3, Keys: 2 * fewZnodes, ValueSize: 200, Preload: true}
	c.unmeasured = true // it needs no warm-up
	return c
}

func runProduct(t *testing.T, c *Cell) (result *TrialResult) {
	system, err := Lookup(c.System)
	if err != nil {
		t.Fatal(err)
	}
	system.Complete(&c.Settings)
	sum, err := Run(t.Context(), c, Options{Unmeasured: true, Ended: func(_ int, r *TrialResult) { result = r }})
	if err != nil {
		t.Fatal(err)
	}
	if row := result.Rows[0]; sum.Breaches != nil || row.Safety != results.Passed || row.Outcome != results.OK {
		t.Fatalf("the trial is %s, its safety is %q, and its violations are %v", row.Outcome, row.Safety, sum.Breaches)
	}
	return result
}

func at(ms settings.Duration) random.Distribution { return random.Always(ms.Time()) }

func TestStockClientsFindTheNewLeader(t *testing.T) {
	need.Slow(t)
	for _, system := range []string{"zookeeper", "etcd-server"} {
		t.Run(system, func(t *testing.T) {
			c := productCell(t, system, settings.FaultSpec{At: at(1000 * ms), Kind: fault.Crash, Target: fault.Target{Who: fault.Leader}})
			c.Settings.Probe.Interval = 50 * ms
			result := runProduct(t, c)
			row := result.Rows[0]
			if !(row.OutageMS > 0) || !(row.ResumeMost >= row.ResumeP50) || !(row.Writes > 0) {
				t.Errorf("the outage is %v ms, and the clients continue after %v and %v ms", row.OutageMS, row.ResumeP50, row.ResumeMost)
			}
			// go-zookeeper/zk sleeps for a second when it has tried all servers, and no server accepts it for 200 ms.
			if system == "zookeeper" && (row.OutageMS < 1000 || row.SessionsExpired != 0) {
				t.Errorf("the outage is %v ms with %v expired sessions, want at least a second and none", row.OutageMS, row.SessionsExpired)
			}
			if system == "etcd-server" && len(result.Reads) < 2 {
				t.Errorf("the reads have the rows %+v, want at least those of leaders and followers", result.Reads)
			}
		})
	}
}

// A client that goes from one paused server to the other stays there for longer than its session's timeout.
func TestExpiredSessionsAreCounted(t *testing.T) {
	need.Slow(t)
	pause := settings.FaultSpec{At: at(500 * ms), Kind: fault.Pause, Target: fault.Target{Who: fault.Follower}, For: 2500 * ms}
	c := productCell(t, "zookeeper", pause, pause)
	c.Settings.Cluster.Voters, c.Settings.Observe = 5, 5000*ms
	c.Settings.Clients.SessionTimeout, c.Settings.Workload.Clients = 1000*ms, 120
	if row := runProduct(t, c).Rows[0]; !(row.SessionsExpired > 0) {
		t.Errorf("%v sessions have expired, want some", row.SessionsExpired)
	}
}

// A reader is a bench.Handler that repeats one read until it succeeds.
type reader struct {
	action
	reply bench.Reply
}

func (r *reader) Reply(_ Time, reply bench.Reply) {
	if reply.ID.Session == 1 && reply.Outcome == bench.OK {
		r.reply = reply
	}
}

func TestASpareGetsThePreloadedStateFromTheLeader(t *testing.T) {
	need.Slow(t)
	// ZooKeeper reports no size, but fails without the znode.
	for name, size := range map[string]uint32{"zookeeper": 0, "etcd-server": 200} {
		t.Run(name, func(t *testing.T) {
			c := productCell(t, name, settings.FaultSpec{At: at(500 * ms), Kind: fault.Add, Target: fault.Target{Who: fault.Spare}, Ready: true})
			c.Settings.Cluster.Spare, c.Settings.Workload.Reads = 1, 1
			c.stats = &liveStats{}
			system, _ := Lookup(name)
			system.Complete(&c.Settings)
			booted, err := system.boot(t.Context(), system, c, pool.Placement{})
			defer c.stats.state.remove()
			if err != nil {
				t.Fatal(err)
			}
			defer booted.close()
			if row, _, _, err := booted.runTrial(0); err != nil || row.Members != 4 {
				t.Fatalf("the trial ends with %v voters and the error %v, want 4 voters", row.Members, err)
			}
			w, ok := booted.(*liveWorker)
			if !ok {
				w = &booted.(*zookeeperWorker).liveWorker
			}
			r := &reader{action: func(Time) {
				w.servers.Submit(4, bench.Request{Command: protocols.Command{ID: w.handler.meters.Probes.NextID(1), Op: kv.Get, Key: 2 * fewZnodes}})
			}}
			for try := 0; try < 50 && r.reply.Node == 0 && err == nil; try++ {
				err = w.servers.Run(r, w.servers.Now()+(100*ms).Time())
			}
			if err != nil || r.reply.Node != 4 || r.reply.Size != size || r.reply.Version != 0 {
				t.Errorf("the newcomer answers %+v with the error %v, want the preloaded value", r.reply, err)
			}
		})
	}
}

func TestAStateThatCannotFitIsRefused(t *testing.T) {
	c := liveCell("zookeeper", 500*ms)
	c.Settings.Workload = settings.Workload{Clients: 1, Keys: 1_000_000, ValueSize: 1_000_000, Preload: true}
	if err := c.CheckState(); err == nil || !strings.Contains(err.Error(), "reduce workload.keys") {
		t.Errorf("a state of a terabyte gives the error %v, want one with a remedy", err)
	}
	c.Settings.Workload.Keys = 10
	if err := c.CheckState(); err != nil {
		t.Errorf("a state of 10 MB is refused: %v", err)
	}
}

func TestARefusalHasTheProductsReason(t *testing.T) {
	need.Slow(t)
	for system, want := range map[string]string{"zookeeper": "NewConfigNoQuorum", "etcd-server": "unhealthy cluster"} {
		t.Run(system, func(t *testing.T) {
			crash := settings.FaultSpec{At: at(300 * ms), Kind: fault.Crash, Target: fault.Target{Who: fault.Follower}}
			remove := settings.FaultSpec{At: at(1500 * ms), Kind: fault.Remove, Target: fault.Target{Who: fault.Follower}}
			c := productCell(t, system, crash, remove)
			c.Settings.Observe = 2000 * ms
			if row := runProduct(t, c).Rows[0]; row.ChangesRefused != 1 || !strings.Contains(row.Refusals, want) {
				t.Errorf("%v changes are refused because of %q, want one because of %s", row.ChangesRefused, row.Refusals, want)
			}
		})
	}
}
