package zookeeper

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"raftzab/bench/internal/znode"
	"raftzab/bench/live/lan"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/protocols"
)

// A Config describes an ensemble. The timeouts are ZooKeeper's own settings.
type Config struct {
	// Network is the network of the servers. Ensemble.Close does not close it. If Network is nil, the
	// ensemble creates its own loopback network.
	Network    lan.Network
	Voters     int                // number of voters, with IDs 1 to Voters
	Observers  int                // number of observers, whose IDs follow the voters' IDs
	Spares     int                // number of servers that are no members at first, numbered last
	Reconfig   bool               // whether clients may change the members
	Absent     []protocols.NodeID // servers that do not start until a restart fault is injected
	Tick       time.Duration      // tickTime, in whole milliseconds
	InitLimit  int                // number of ticks that a learner may take to connect and synchronise
	SyncLimit  int                // number of silent ticks after which leader and learner disconnect
	Properties map[string]string  // Java system properties, such as zookeeper.fastleader.maxNotificationInterval
	JVM        []string           // JVM flags; nil selects flags for small servers that start quickly
	Keys       int                // number of znodes that Start creates, for keys 0 to Keys-1
	Dir        string             // data directory; if empty, a temporary directory that Close removes
	Boot       time.Duration      // time limit for Start
	Dial       time.Duration      // timeout of a client's attempt to connect; 0 keeps that of the library

	ValueSize      int           // size of the largest value in bytes, for the sizes of the heap and of a request
	MaxHeapMB      int           // limit of a heap that grows with the keys and values; 0 for none
	Snapshot       string        // a snapshot that has the keys, with which the members start; "" if Start creates the keys
	SessionTimeout time.Duration // the longest session timeout of other clients, if there are any

	Programs map[protocols.NodeID]Program // servers that are not JVMs

	// MayBegin, if not nil, is asked while Start and Ready wait for some servers. The result true ends the wait without them.
	// The argument timedOut is true in the last call before the wait fails.
	MayBegin func(servers fault.View, timedOut bool) bool
}

// A Program is a server that is not a JVM. It uses ZooKeeper's ports and writes the same log lines as
// ZooKeeper (see log.go). It keeps its data in the subdirectory "data" of its working directory.
type Program struct {
	Command []string                           // program and arguments
	History func(data string) (History, error) // reads the data directory for Compare
}

func (c Config) members() int { return c.Voters + c.Observers + c.Spares }

// Default returns three voters with the timeouts of ZooKeeper's own sample
// configuration, zoo_sample.cfg.
func Default() Config {
	return Config{Voters: 3, Tick: 2 * time.Second, InitLimit: 10, SyncLimit: 5, Keys: 16, Boot: time.Minute}
}

// Validate returns all problems of c in one error.
func (c Config) Validate() error {
	var errs []error
	check := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf("zookeeper: "+format, args...))
		}
	}
	check(c.Voters >= 2, "%d voters; there are at least 2, since one alone elects nobody", c.Voters)
	check(c.Observers >= 0, "the number of observers must not be negative, but is %d", c.Observers)
	check(c.members() <= lan.Most, "%d servers; there are at most %d", c.members(), lan.Most)
	check(c.Tick >= time.Millisecond && c.Tick%time.Millisecond == 0, "a tick of %v; tickTime is in whole milliseconds, from 1", c.Tick)
	check(c.InitLimit >= 1, "an initLimit of %d; it is at least 1", c.InitLimit)
	check(c.SyncLimit >= 1, "a syncLimit of %d; it is at least 1", c.SyncLimit)
	for name := range c.Properties {
		check(name != "" && !strings.ContainsAny(name, "= \t\n"), "a property named %q; a name has no space and no =", name)
	}
	check(c.Keys >= 1, "%d keys; there is at least one", c.Keys)
	check(c.Boot > 0, "%v for booting; it takes some time", c.Boot)
	return errors.Join(errs...)
}

// All servers can use ZooKeeper's standard ports, because every server has its own address.
//
// The ports must be below the kernel's range of ephemeral ports. Otherwise a client that keeps dialling a
// crashed server could get the server's port as its source port. The client would then connect to itself and
// prevent the server's restart.
const (
	clientPort   = 2181
	quorumPort   = 2888
	electionPort = catalog.ZooKeeperElectionPort
)

const dataFolder = "data"

// writeFiles creates the directory and configuration files of server id. The result is the path of zoo.cfg.
func (c Config) writeFiles(dir string, id protocols.NodeID, all []netip.Addr) (cfg string, err error) {
	if err := os.MkdirAll(filepath.Join(dir, dataFolder), 0o755); err != nil {
		return "", err
	}
	cfg = filepath.Join(dir, "zoo.cfg")
	for name, text := range map[string]string{
		cfg:                                    c.formatZooCfg(id, all),
		filepath.Join(dir, dataFolder, "myid"): fmt.Sprintln(id),
		filepath.Join(dir, "log4j.properties"): log4j,
		filepath.Join(dir, "logback.xml"):      logback,
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			return "", err
		}
	}
	if c.Snapshot == "" || int(id) > c.Voters+c.Observers { // a spare gets the keys from the leader
		return cfg, nil
	}
	snapshots := filepath.Join(dir, dataFolder, "version-2")
	if err := os.Mkdir(snapshots, 0o755); err != nil {
		return "", err
	}
	return cfg, copyFile(c.Snapshot, filepath.Join(snapshots, znode.SnapshotName))
}

// copyFile writes a durable copy. A link would not do, because a new leader rewrites its snapshot in place.
func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}

// formatZooCfg returns the contents of zoo.cfg for server id.
func (c Config) formatZooCfg(id protocols.NodeID, all []netip.Addr) string {
	var b strings.Builder
	set := func(key string, value any) { fmt.Fprintf(&b, "%s=%v\n", key, value) }
	set("tickTime", c.Tick.Milliseconds())
	set("initLimit", c.InitLimit)
	set("syncLimit", c.SyncLimit)
	set("dataDir", "./"+dataFolder) // Java reads this file as Latin-1, which would garble an absolute path
	set("clientPort", clientPort)
	set("clientPortAddress", all[id-1]) // the server.N lines below set the address for the other two ports
	set("admin.enableServer", false)
	set("4lw.commands.whitelist", "*") // needed by Ask
	set("maxClientCnxns", 0)           // no limit: all clients come from one address
	set("forceSync", "yes")
	// By default, ZooKeeper limits session timeouts to between 2 and 20 ticks. The limits are set explicitly,
	// because a short tick would otherwise expire the clients' sessions.
	set("minSessionTimeout", 1000)
	set("maxSessionTimeout", max(2*sessionTimeout, c.SessionTimeout).Milliseconds())
	if c.Reconfig {
		set("reconfigEnabled", true)
		set("standaloneEnabled", false)
		set("skipACL", "yes")
	}
	for k, address := range all {
		if k >= c.Voters+c.Observers && k+1 != int(id) {
			continue // a spare lists the members, and itself as an observer
		}
		kind := ""
		if k >= c.Voters {
			kind = ":observer"
		}
		set(fmt.Sprintf("server.%d", k+1), fmt.Sprintf("%v:%d:%d%s", address, quorumPort, electionPort, kind))
	}
	if int(id) > c.Voters && !c.Reconfig {
		set("peerType", "observer")
	}
	return b.String()
}

// A ZooKeeper release logs with either log4j or logback, so both are configured. The log goes to stdout. One
// warning is suppressed: a server without a leader warns about each client that it rejects. The clients
// reconnect hundreds of times per second, so this warning would flood the log.
const (
	log4j = `log4j.rootLogger=INFO, CONSOLE
log4j.logger.org.apache.zookeeper.server.NIOServerCnxn=ERROR
log4j.appender.CONSOLE=org.apache.log4j.ConsoleAppender
log4j.appender.CONSOLE.layout=org.apache.log4j.PatternLayout
log4j.appender.CONSOLE.layout.ConversionPattern=%d{ISO8601} %-5p [%t:%C{1}] - %m%n
`
	logback = `<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{ISO8601} %-5p [%t:%C{1}] - %m%n</pattern></encoder>
  </appender>
  <logger name="org.apache.zookeeper.server.NIOServerCnxn" level="ERROR"/>
  <root level="INFO"><appender-ref ref="CONSOLE"/></root>
</configuration>
`
)
