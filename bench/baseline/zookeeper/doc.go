// Package zookeeper runs a real ZooKeeper ensemble, one JVM per server, observers
// included. It is a bench.System, so it is measured in the same way as all other systems.
// The servers use a lan.Network: machines of their own behind a faulty network, or the
// loopback interface.
//
//   - Requests use go-zookeeper/zk, with one client for each pair of session and server
//     (session.go). A Put is a setData, a Get a getData, on one znode per key.
//   - Events and Status come from the servers' logs, with the time at which the line
//     arrives (log.go). "Peer state changed" names Zab's phases. "LEADER ELECTION TOOK" is
//     not used: it covers only fast leader election, and is sometimes wrong
//     (ZOOKEEPER-3479).
//   - Ask and Describe get further information from a server, from inside its machine (ask.go).
//   - A crash is SIGKILL, a pause SIGSTOP (process_linux.go). The network causes link
//     faults and silent machines; the loopback interface has neither.
//
// A crash is detected at once, whatever the tick, because the kernel closes the server's
// sockets. A machine that is off or isolated is detected only after syncLimit ticks. The
// vote takes at least 200 ms: finalizeWait of fast leader election, a constant in
// ZooKeeper. Sometimes there is a second wait.
//
// After a partition, two intervals decide how long the minority takes to return: those
// between TCP's retransmissions and between ZooKeeper's notifications. Both grow with the
// length of the partition. The network can limit the first, Config.Properties the second.
// An observer may return later than any voter, because it may first try a leader that no
// longer exists. It gives up after initLimit ticks.
//
// The servers use fsync (forceSync=yes). Its cost depends on the disk under Config.Dir; on
// a tmpfs it costs nothing.
//
// The package needs ZooKeeper 3.6 or later. It was tested with Debian's zookeeper 3.8.0 and
// Java 17. If ZOOKEEPER_HOME names an Apache release, such as 3.9.3, that is used: its lib
// folder is the class path. The configuration folder has settings for log4j and for
// logback, because releases use different ones.
package zookeeper
