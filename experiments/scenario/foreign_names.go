package scenario

// A foreignName lists names that other tools use for one thing, and says what to write instead. The tools are
// ZooKeeper, etcd, hashicorp/raft, Consul, YCSB, tc netem, Toxiproxy, Jepsen and Chaos Mesh.
type foreignName struct {
	in    string // sections that the row applies to, separated by spaces; empty for all sections
	names string // names, separated by spaces; see foldName for the spellings that match
	ours  string // our key or value; empty if raftzab does not support the thing
	note  string // how our key or value differs, or what to do instead
}

// Sections that have the same keys.
const (
	linkSections = "network link fault clients writers readers"
	raftSections = "raft etcd hashicorp etcd-server consul-server"
	zabSections  = "zab zookeeper mixed"
)

const (
	noDeployment = "raftzab chooses addresses, directories, logging and access itself; remove it"
	noCorruption = `data corruption is not modelled; kind = "crash" with empty_disk = true loses a disk, and kind = "disk" with fail = true fails an fsync`
	noStress     = `use kind = "stall" for a server that pauses repeatedly, or the keys of [cpu] for slow servers`
	jitterNote   = `with the jitter in a distribution, for example delay = "uniform(4ms, 6ms)"`
)

// foreignKeys lists keys and sections of other tools. The first matching row counts, so a row for some
// sections precedes a row for all sections.
var foreignKeys = []foreignName{
	// Names whose meaning depends on the section.
	{"node", "fsync disk", "", `to slow down one server's disk, use a [[fault]] with kind = "disk", target and fsync`},
	{"node", "delay loss bandwidth latency", "", "to configure one server's links, use a [[link]] with from and to"},
	{"fault", "type action nemesis f toxic name", "fault.kind", ""},
	{"fault", "node nodes server servers targets selector mode pods victim who", "fault.target", ""},
	{"fault", "duration length timeout until end recoverAfter", "fault.for", ""},
	{"fault", "time start after when startAt startTime", "fault.at", ""},
	{"fault", "interval period repeat scheduler schedule cron", "fault.every", `for kind = "chaos"; the kinds "flap" and "stall" repeat with down and up`},
	{"fault", "offset timeOffset clockOffset clockSkew delta", "fault.skew", "or back for a jump into the past"},
	{"fault", "clockDrift", "fault.drift", ""},
	{"fault", "grudge components partitions", "fault.groups", ""},
	{"fault", "latency lag", "fault.delay", `the one-way delay, or fsync for kind = "disk"`},
	{"fault", "rate throughput speed", "fault.bandwidth", `in bits per second, or drift for kind = "clock"`},
	{"fault", "errno", "fault.fail", ""},
	{"fault link", "direction stream bidirectional symmetric", "fault.both", `with from and to; kind = "cut" fails one direction`},
	{"fault link", "source src upstream", "fault.from", ""},
	{"fault link", "destination dst dest downstream", "fault.to", ""},
	{"fault", "toxicity probability percent", "", "a fault occurs in every trial; loss, duplicate and reorder are probabilities for each packet"},
	{"disk", "latency delay sync writeLatency", "disk.fsync", ""},
	{"workload", "target throughput qps rps tps ops opsPerSecond", "workload.rate", ""},
	{"workload", "writes writesPerSecond", "workload.write_rate", "in writes per second"},
	{"workload", "readsPerSecond", "workload.read_rate", ""},
	{"workload", "distribution", "workload.skew", "the exponent of Zipf's law"},
	{"workload", "size", "workload.value_size", ""},
	{"workload", "mode", "workload.read_mode", ""},
	{raftSections, "timeout", "raft.election_timeout", ""},
	{zabSections, "timeout electionTimeout", "zab.tick", "because Zab's timeout is tick times sync_limit"},
	{linkSections, "rate throughput speed", "network.bandwidth", "in bits per second"},
	{linkSections, "distribution", "network.delay", jitterNote},
	{"network link", "limit buffer burst peakrate minburst queue", "", "each link's queue has a fixed size; bandwidth sets how fast it empties"},
	{"network", "protocol transport", "network.channel", ""},
	{"cluster", "size n count", "cluster.voters", ""},
	{"run", "system protocol protocols db", "run.systems", ""},

	// Servers and protocols.
	{"", "servers server nodes replicas members peers participants nodeCount clusterSize ensemble initialCluster bootstrapExpect", "cluster.voters", "the number of servers"},
	{"", "learners learner nonVoters nonVotingServer readReplicas readReplica peerType", "cluster.observers", "the number of non-voting servers"},
	{"", "myid localID serverID", "cluster.leader", "to choose the first leader; the servers have the IDs 1, 2 and so on, which are also their myid"},
	{"", "datacenter datacenters zones", "cluster.regions", ""},
	{"", "snapCount snapshotCount snapshotThreshold raftSnapshotThreshold", "cluster.snapshot_entries", ""},
	{"", "snapshotInterval raftSnapshotInterval snapSizeLimitInKb", "", "snapshots depend only on the number of entries; use cluster.snapshot_entries"},
	{"", "tickTime", "zab.tick", ""},
	{"", "commitLogCount", "zab.committed_log", ""},
	{"", "cnxTimeout connectToLearnerMasterLimit leaderConnectDelayDuringRetryMs", "", "use zab.connect_retry for the time between connection attempts, and zab.init_limit for their time limit"},
	{"", "jvmFlags serverJvmFlags heap zkServerHeap", "zab.jvm", ""},
	{"", "leaderServes", "workload.attach", `where "followers" keeps clients away from the leader`},
	{"", "electionAlg", "", "Zab always uses Fast Leader Election; remove it"},
	{"", "heartbeatInterval heartbeatTick heartbeatTicks heartbeatRTT", "raft.heartbeat", "as a duration"},
	{"", "electionTick electionTicks electionRTT electionTimeoutMin electionTimeoutMax minElectionTimeout maxElectionTimeout", "raft.election_timeout", `as a range such as "1s-2s"`},
	{"", "heartbeatTimeout", "raft.election_timeout", `where HeartbeatTimeout = 1s of hashicorp/raft is "1s-2s"`},
	{"", "raftMultiplier multiplier performance", "raft.election_timeout", `where Consul's raft_multiplier = 5 is "5s-10s"`},
	{"", "leaderLeaseTimeout leaderLease", "raft.leader_lease_timeout", "for hashicorp; in our Raft, raft.check_quorum makes a leader without a majority step down"},
	{"", "freshness maxStale maxStaleness discoveryMaxStale", "raft.max_stale", ""},
	{"", "commitTimeout", "raft.commit_timeout", ""},
	{"", "preVoteDisabled raftPrevoteDisabled disablePreVote", "raft.prevote", "with the opposite value"},
	{"", "maxAppendEntries maxSizePerMsg batchSize", "raft.max_entries", "a number of entries"},
	{"", "maxInflightMsgs maxInflight maxInflightBytes maxRPCsInFlight", "raft.window", "a number of messages"},
	{"", "trailingLogs raftTrailingLogs snapshotCatchupEntries", "raft.trailing", ""},
	{"", "forceSync unsafeNoFsync noSync fsyncLatency diskLatency", "disk.fsync", "the duration of one fsync"},
	{"", "reconfig reconfigEnabled dynamicConfigFile strictReconfigCheck initialClusterState shutdownOnRemove autopilot leaveOnTerminate retryJoin membership",
		"cluster.spare", `for new servers; a [[fault]] with kind = "add" or "remove" changes the membership`},
	{"", "weight group priority quorum quorumSize", "", "a quorum is a majority of cluster.voters; election_timeout in [[node]] lets a server win more often"},
	{"", "autopurge snapRetainCount purgeInterval preAllocSize maxSnapshots maxWals autoCompactionMode autoCompactionRetention quotaBackendBytes backendBatchInterval backendBatchLimit", "", "raftzab manages the storage itself; cluster.snapshot_entries sets how often the log is compacted"},
	{"", "maxClientCnxns globalOutstandingLimit maxRequestBytes maxTxnOps maxbuffer jute", "", "servers have no settings that limit clients; workload.clients, workload.rate and workload.value_size set the load"},
	{"", "dataDir dataLogDir walDir clientPort clientPortAddress secureClientPort port ports bindAddr listen listenPeerUrls listenClientUrls advertiseClientUrls initialAdvertisePeerUrls " +
		"initialClusterToken endpoints connectString logLevel logger skipACL acl standaloneEnabled quorumListenOnAllIPs 4lw admin protocolVersion raftProtocol", "", noDeployment},

	// Clients.
	{"", "ycsb load benchmark generator", "workload", ""},
	{"", "readProportion readRatio readFraction readShare readPercent readPercentage", "workload.reads", "a fraction from 0 to 1"},
	{"", "updateProportion insertProportion writeProportion writeRatio writeFraction", "workload.reads", "the fraction of operations that are not writes"},
	{"", "scanProportion readModifyWriteProportion deleteProportion maxScanLength scanLengthDistribution", "", "clients only read and write single keys; workload.reads is the fraction of reads"},
	{"", "threadCount threads concurrency conns connections workers numClients", "workload.clients", ""},
	{"", "recordCount keyCount keySpaceSize numKeys records", "workload.keys", ""},
	{"", "requestDistribution zipf zipfian zipfianConstant hotspotDataFraction hotspotOpnFraction", "workload.skew", "the exponent of Zipf's law; YCSB's zipfian is 0.99"},
	{"", "fieldLength fieldCount valSize valueLength payload payloadSize recordSize", "workload.value_size", "the total size of a value in bytes"},
	{"", "operationCount total opsPerKey", "", "clients run for a fixed duration; set it with observe, and set operations per second with workload.rate"},
	{"", "maxExecutionTime timeLimit duration runtime", "observe", ""},
	{"", "consistency consistencyMode readConsistency readOnlyOption linearizable serializable allowStale requireConsistent", "workload.read_mode", ""},
	{"", "sessionTimeout minSessionTimeout maxSessionTimeout requestTimeout commandTimeout", "workload.timeout", "the time after which a client gives up; sessions do not expire"},
	{"", "testCount repetitions iterations runs", "run.trials", ""},

	// Network and faults.
	{"", "netem tc net", "network", ""},
	{"", "latency lag", "network.delay", "the one-way delay"},
	{"", "ping roundTrip roundTripTime", "network.delay", "which is half of the round-trip time"},
	{"", "jitter", "network.delay", jitterNote},
	{"", "packetLoss lossRate drop dropRate", "network.loss", ""},
	{"", "duplication", "network.duplicate", ""},
	{"", "reordering gap", "network.reorder", ""},
	{"", "corrupt corruption", "", "TCP discards corrupted packets, so use loss instead"},
	{"", "correlation gemodel slot", "", `each packet is treated independently; for bursts use a fault of kind "link" or "flap"`},
	{"", "mtu", "", "the packet size is fixed; remove it"},
	{"", "nemesis nemeses toxic toxics chaos failure failures", "fault", ""},
	{"", "nemesisInterval", "fault.every", `with kind = "chaos"`},
}

// foreignValues lists values of other tools. The field in names our keys that take the values.
var foreignValues = []foreignName{
	{"kind", "kill kill9 sigkill die fail failure podKill containerKill processKill nodeKill killNode killLeader killer podChaos", "crash", ""},
	{"kind", "powerFailure powerLoss powerCut halt podFailure nodeFailure machineFailure lazyfs loseUnfsyncedWrites", "power-off", ""},
	{"kind", "sigterm terminate shutdown", "stop", ""},
	{"kind", "rollingUpdate rollingUpgrade", "rolling-restart", ""},
	{"kind", "reboot bounce nodeStartStopper", "crash", "with \"for\" set to the time until the server restarts"},
	{"kind", "wipe amnesia diskLoss", "crash", "with \"for\" and empty_disk = true"},
	{"kind", "recover revive", "restart", ""},
	{"kind", "sigstop freeze suspend hang hammerTime", "pause", ""},
	{"kind", "sigcont unpause unfreeze continue", "resume", ""},
	{"kind", "gc gcPause jvmChaos", "stall", `or "pause" for a single pause`},
	{"kind", "split netsplit splitBrain networkPartition startPartition partitioner partitionHalves partitionRandomHalves partitionMajority partitionMajoritiesRing majoritiesRing bridge partitionBridge partialPartition", "partition", "with groups, which may overlap"},
	{"kind", "partitionOne partitionRandomNode partitionPrimaries disconnect blackhole down timeout", "isolate", ""},
	{"kind", "drop block oneWay asymmetric iptables", "cut", ""},
	{"kind", "stopPartition reconnect repair restore unpartition", "heal", ""},
	{"kind", "delay latency jitter slow lag networkDelay slowNetwork", "link", "with delay"},
	{"kind", "loss packetLoss networkLoss flaky corrupt", "link", "with loss"},
	{"kind", "bandwidth rate throttle", "link", "with bandwidth"},
	{"kind", "netem network networkChaos packet duplicate reorder", "link", "with delay, loss, duplicate, reorder or bandwidth"},
	{"kind", "slowDisk diskLatency diskStall ioDelay ioLatency ioChaos io fsync", "disk", "with fsync"},
	{"kind", "diskError diskFailure diskFull diskFill ioError ioFault", "disk", "with fail = true"},
	{"kind", "skew drift clockSkew clockDrift clockScrambler bumpClock clockBump strobeClock clockStrobe resetClock time timeChaos timeSkew", "clock", "with skew, back or drift"},
	{"kind", "moveLeader transferLeader transferLeadership leaderTransfer leadershipTransfer stepDown handover", "transfer", ""},
	{"kind", "random monkey nemesis", "chaos", ""},
	{"kind", "flapping", "flap", ""},
	{"kind", "member membership reconfig reconfigure replace", "add", `or "remove"; cluster.spare provides new servers`},
	{"kind", "join grow promote addNode addServer addMember memberAdd addVoter addPeer", "add", "with cluster.spare for new servers"},
	{"kind", "demote demoteVoter addNonvoter addLearner", "add", `with role = "observer"`},
	{"kind", "leave shrink decommission forceLeave removeNode removeServer removeMember memberRemove removePeer", "remove", ""},
	{"kind", "corruption bitflip truncate truncateFile corruptFile fileCorruption mistake attrOverride", "", noCorruption},
	{"kind", "stress stressChaos cpu cpuStress cpuBurn memory memoryStress oom", "", noStress},
	{"kind", "resetPeer rst tcpReset tcpKill closeConnection", "reset", ""},
	{"kind", "slowClose slicer limitData", "", `no fault changes the data of a connection; kind = "reset" closes connections, and kind = "cut" silences a link`},
	{"kind", "snapshot compact defrag", "", "cluster.snapshot_entries sets how often servers take snapshots"},

	{"target", "primary primaries master coordinator", "leader", ""},
	{"target", "secondary backup replica slave standby nonLeader", "follower", ""},
	{"target", "one randomNode", "random", ""},
	{"target", "any anyNode", "random", `or "all" for all links`},
	{"target", "minorityThird", "minority", ""},
	{"target", "quorum", "majority", ""},
	{"target", "learner nonVoter readReplica", "observer", ""},
	{"target", "* everyone everybody every each cluster servers nodes allNodes allServers allLinks others", "",
		`use "all" for link endpoints; otherwise list the servers, for example [1, 2, 3]`},
	{"target", "followers observers fixed fixedPercent randomMaxPercent", "", "list the servers, for example [1, 2, 3], or use one fault for each"},
	{"target", "client clients", "", "faults affect only servers and their links; [clients] sets the client delay"},

	{"read_mode read", "linearizable consistent strong quorum safe readOnlySafe verifyLeader", "readindex", `or "sync" for Zab`},
	{"read_mode read", "serializable stale eventual sequential weak any follower", "local", ""},
	{"read_mode read", "leaseBased readOnlyLeaseBased leaseRead", "lease", ""},
	{"read_mode read", "default", "leader", "for the default mode of Consul"},
	{"attach", "learner learners nonVoters observer", "observers", ""},
	{"attach", "all random roundRobin", "any", ""},
	{"arrivals", "exponential random", "poisson", ""},
	{"arrivals", "uniform fixed", "constant", ""},
	{"mode", "simulation simulated simulator", "sim", ""},
	{"mode", "real", "live", ""},
	{"systems", "zk", "zookeeper", `which is a model in mode "sim"`},
	{"systems", "consul", "consul-server", `which runs only in mode "live"; "hashicorp" is its library and can be simulated, ` +
		`but has PreVote on, which Consul 1.15 lacks, so set hashicorp.prevote = false`},
	{"systems", "hashicorpRaft nomad vault", "hashicorp", ""},
	{"systems", "etcdRaft", "etcd", ""},
	{"systems", "paxos multiPaxos epaxos vr pbft kraft", "", "raftzab compares Raft and Zab; raftzab manual own-system explains how to add a system"},
}
