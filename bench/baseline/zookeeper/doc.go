// Package zookeeper runs a real ZooKeeper ensemble, with one JVM per voter or observer. An Ensemble is a
// bench.System, so it is measured in the same way as all other systems. The servers use a lan.Network. This
// is either the loopback interface, or separate machines on a network that can inject faults.
//
//   - Requests use go-zookeeper/zk, with one client for each pair of session and server (session.go). Each
//     key is one znode. A Put is a setData, and a Get is a getData.
//   - Events and Status come from the servers' logs, with the time at which the line arrives (log.go). "Peer
//     state changed" names Zab's phases. "LEADER ELECTION TOOK" is not used: it covers only fast leader
//     election, and is sometimes wrong (ZOOKEEPER-3479).
//   - Ask and Describe get further information from a server, from inside its machine (ask.go).
//   - A crash is SIGKILL, and a pause is SIGSTOP (process_linux.go). The network injects link faults and
//     power failures. The loopback interface supports neither.
//
// A crash is detected at once, whatever the tick, because the kernel closes the server's sockets. A machine
// that is off or isolated is detected only after syncLimit ticks. The vote takes at least 200 ms, which is
// the constant finalizeWait of fast leader election. Sometimes there is a second wait.
//
// After a partition, two intervals decide how long the minority takes to return: TCP's retransmission
// interval and ZooKeeper's notification interval. Both grow with the length of the partition. The network can
// limit the first, and Config.Properties can limit the second. An observer may return later than any voter,
// because it may first try a leader that no longer exists. It gives up after initLimit ticks.
//
// The servers use fsync (forceSync=yes). Its cost depends on the disk under Config.Dir; on a tmpfs it costs
// nothing.
//
// The package needs ZooKeeper 3.6 or later. It was tested with Debian's zookeeper 3.8.0 and Java 17. If
// ZOOKEEPER_HOME names an Apache release, such as 3.9.3, the lib directory of that release is the class path.
// The configuration directory has settings for both log4j and logback, because releases use different
// loggers.
package zookeeper
