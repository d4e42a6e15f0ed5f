package zookeepermember

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/fault"
	"raftzab/bench/live/lan"
	"raftzab/protocols"
	"raftzab/zab"
)

// TestMain runs a server if the arguments request one. The tests start their own binary as the server.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "member" {
		var c Config
		err := json.Unmarshal([]byte(os.Args[2]), &c)
		c.Log = os.Stdout
		if err == nil {
			err = Serve(c)
		}
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// A cluster is an ensemble in which some servers run this package.
type cluster struct {
	*testing.T
	*zookeeper.Ensemble
	network lan.Network
	members int
}

// start boots an ensemble. Java is needed only if some servers are not ours.
func start(t *testing.T, cfg zookeeper.Config, ours ...NodeID) *cluster {
	t.Helper()
	var inst zookeeper.Installation
	var err error
	members := cfg.Voters + cfg.Observers
	if len(ours) < members {
		inst, err = zookeeper.Find()
		if err != nil {
			t.Skip(err)
		}
	}
	network, err := lan.Loopback(members)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { network.Close() })
	cfg.Network, cfg.Dir, cfg.Tick, cfg.Programs = network, t.ArtifactDir(), 500*time.Millisecond, map[NodeID]zookeeper.Program{}
	c := Config{Config: zab.Default(), Dir: "data"}
	c.Tick, c.Addresses = protocols.Time(cfg.Tick), map[NodeID]netip.Addr{}
	for id := NodeID(1); int(id) <= members; id++ {
		c.Addresses[id] = network.Address(id)
		if int(id) <= cfg.Voters {
			c.Voters = append(c.Voters, id)
		} else {
			c.Observers = append(c.Observers, id)
		}
	}
	for _, c.ID = range ours {
		text, err := json.Marshal(&c)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Programs[c.ID] = zookeeper.Program{Command: []string{os.Args[0], "member", string(text)}, History: history}
	}
	ensemble, err := zookeeper.Start(context.Background(), inst, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ensemble.Close() })
	return &cluster{t, ensemble, network, members}
}

func (c *cluster) do(kind fault.Kind, id NodeID) {
	c.Helper()
	if err := c.Inject(fault.Fault{Kind: kind, Nodes: []NodeID{id}}); err != nil {
		c.Fatal(err)
	}
}

// leader waits until all running servers serve, and returns their leader.
func (c *cluster) leader() NodeID {
	c.Helper()
	if err := c.Ready(c.Context(), time.Minute); err != nil {
		c.Fatal(err)
	}
	for id := NodeID(1); int(id) <= c.members; id++ {
		if s, runs := c.Status(id); runs {
			return s.Leader
		}
	}
	return protocols.None
}

func (c *cluster) client(id NodeID) *zk.Conn {
	c.Helper()
	client, _, err := zk.Connect([]string{fmt.Sprintf("%v:%d", c.network.Address(id), clientPort)}, 10*time.Second, zk.WithLogger(discardLogger{}))
	if err != nil {
		c.Fatal(err)
	}
	return client
}

type discardLogger struct{}

func (discardLogger) Printf(string, ...any) {}

// write performs writes through a client of server id.
func (c *cluster) write(id NodeID) {
	c.Helper()
	client := c.client(id)
	defer client.Close()
	for i := range 50 {
		value := fmt.Sprintf("%d by %d", i, id)
		if _, err := client.Set("/k1", []byte(value), -1); err != nil {
			c.Fatalf("write %d at server %d: %v", i, id, err)
		}
		if got, _, err := client.Get("/k1"); err != nil || string(got) != value {
			c.Fatalf("server %d returns %q, %v; written was %q", id, got, err, value)
		}
	}
}

func history(data string) (h zookeeper.History, err error) {
	transactions, snapshot, err := History(data)
	for _, b := range transactions {
		h.Add(b)
	}
	h.Snapshots = []Zxid{snapshot}
	return h, err
}

// compare waits until all servers have all transactions, and compares their logs.
func (c *cluster) compare() {
	c.Helper()
	for id := NodeID(1); int(id) <= c.members; id++ {
		client := c.client(id)
		if _, err := client.Sync("/k1"); err != nil {
			c.Fatal(err)
		}
		client.Close()
	}
	got, err := c.Compare()
	if err != nil || got.Transactions < 50 || !strings.HasSuffix(got.String(), "equal byte by byte") {
		c.Errorf("the logs differ: %v, %v", got, err)
	}
	c.Log(got)
}

// Three of our servers and an observer form an ensemble. It loses its leader twice, but loses no data.
func TestOursAlone(t *testing.T) {
	cfg := zookeeper.Default()
	cfg.Observers = 1
	c := start(t, cfg, 1, 2, 3, 4)
	for range 2 {
		leader := c.leader()
		c.write(leader)
		c.write(4)
		c.do(fault.Crash, leader)
		c.write(c.leader())
		c.do(fault.Restart, leader)
	}
	c.leader()
	c.compare()
}

// Server 3 is ours. First it follows, and its acknowledgement and its vote are needed for a quorum. Then it
// leads. In the end all logs are equal.
func TestOursAmongZooKeepers(t *testing.T) {
	cfg := zookeeper.Default()
	cfg.Absent = []NodeID{3}
	c := start(t, cfg, 3)
	c.do(fault.Restart, 3)
	leader := c.leader()
	c.write(3)
	other := 3 - leader
	c.do(fault.Crash, other)
	c.write(leader) // needs our server's acknowledgement

	c.do(fault.Restart, other)
	c.leader()
	c.do(fault.Crash, 3)
	c.write(leader)
	c.do(fault.Crash, leader)
	c.do(fault.Restart, 3)
	if got := c.leader(); got != other { // our server has the shorter log, so it must vote for the other
		t.Fatalf("server %d leads; expected %d", got, other)
	}
	c.write(other)

	c.do(fault.Restart, leader)
	c.leader()
	c.do(fault.Crash, other)
	if got := c.leader(); got != 3 {
		t.Fatalf("server %d leads; expected 3: the logs are equal, and it has the greatest number", got)
	}
	c.write(3)
	c.write(leader)
	c.do(fault.Restart, other)
	c.leader()
	c.write(other)
	c.compare()
}
