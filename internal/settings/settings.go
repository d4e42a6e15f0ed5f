package settings

import (
	"encoding/json"
	"time"

	"raftzab/internal/catalog/declared"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/protocols"
)

// Settings hold everything that a scenario file specifies for one cell. The values of the cell's case and
// sweep point are already applied. Overrides from a product's section, such as [etcd], are already merged
// into [raft] or [zab].
//
// The struct tags are the only description of a key. Package experiments/scenario uses them to parse the files and to generate
// the reference of all keys. Manifests store the settings as JSON under the names of the fields, so these names never change.
// keys.go explains the tags "only" and "else", and words.go the tag "words".
type Settings struct {
	Timeouts string   `toml:"timeouts" default:"given" oneof:"given,matched,defaults" doc:"\"given\": as in [raft] and [zab], or else each system's own. \"matched\": Zab's timeout is the mean of Raft's. \"defaults\": each system's own, such as 1-2 s for etcd and 10 s for zookeeper. A product's section, such as [etcd], overrides all three. Default: \"matched\" for a Zab system that [follows raft.election_timeout](../scenarios.md#timeouts); otherwise \"given\"."`
	Warmup   Duration `toml:"warmup" default:"1s" words:"warm-up" doc:"unmeasured, fault-free time at the start of a trial. Without this key, a trial [waits longer](../measurement.md#the-start-of-a-trial) if the cluster is not serving yet."`
	Limit    Duration `toml:"limit" default:"60s" least:"1ms" words:"time limit" doc:"simulated or real time after which a trial is censored; default: 60s, or more if the faults, the recovery or observe need it"`
	Observe  Duration `toml:"observe" json:",omitzero" words:"observation period|observed for $" doc:"time for which a trial is measured after the first fault, or else after the warm-up. \"0s\": no such period, so a trial without faults ends with its first leader. Default: [long enough](../scenarios.md#defaults) for the cell's faults and clients, and 30 s without either; for faults without clients, see await_recovery."`

	AwaitRecovery bool `toml:"await_recovery" json:",omitzero" default:"true" words:"waiting for recovery" doc:"without observe, a trial lasts until all faults are over, and the cluster has recovered or has lost its majority for good. false: it ends with the first new leader. Default: true, unless one election is the whole trial."`

	Columns  []string    `toml:"columns" json:",omitzero" example:"[\"overlap_ms\"]" words:"extra columns" doc:"additional [columns](columns.md) to measure. Some make trials longer, or work only with some systems."`
	Cluster  Cluster     `toml:"cluster"`
	Network  Network     `toml:"network"`
	Links    []Link      `toml:"link" doc:"overrides of [network] for individual directed links between servers"`
	Nodes    []Node      `toml:"node" json:",omitzero" doc:"per-server settings"`
	Clients  Clients     `toml:"clients"`
	Disk     Disk        `toml:"disk"`
	CPU      CPU         `toml:"cpu"`
	Raft     Raft        `toml:"raft" words:"Raft" doc:"settings of all Raft systems"`
	Zab      Zab         `toml:"zab" words:"Zab" doc:"settings of all Zab systems"`
	Probe    Probe       `toml:"probe"`
	Workload Workload    `toml:"workload" json:",omitzero" doc:"clients that read and write, with or without [probe]. They connect 300 ms before the warm-up ends, and are measured until the end of observe"`
	Writers  Side        `toml:"writers" json:",omitzero" words:"writer" doc:"the servers that receive [workload] writes, and the network delay to them"`
	Readers  Side        `toml:"readers" json:",omitzero" words:"reader" doc:"keys of [writers], for the reads of [workload]"`
	Faults   []FaultSpec `toml:"fault" doc:"faults that occur during a trial, in any order"`
	Requests []Request   `toml:"request" json:",omitzero" doc:"individual reads and writes in simulated trials. The table and the column replies show what they got. A request never waits for the reply to an earlier one."`

	// These add to the time series of Workload.Window. They are set if a figure shows latencies, or columns such as stale.
	WindowLatencies bool `key:"-" json:",omitzero"`
	WindowColumns   bool `key:"-" json:",omitzero"`

	// These add to WindowColumns. They are set if a figure shows k_max, or each server.
	WindowVersions bool `key:"-" json:",omitzero"`
	WindowServers  bool `key:"-" json:",omitzero"`

	// Timelines has the trials that figures choose with their key trial.
	Timelines Timelines `key:"-" json:",omitzero"`

	// Params holds the parameters of a system that a program has registered, as a JSON object.
	Params json.RawMessage `json:",omitempty"`

	// Declared is the [[system]] section of the cell's system. It is nil for all other systems.
	Declared *declared.Program `key:"system" json:",omitzero"`
}

// Cluster describes the servers.
type Cluster struct {
	Voters          int                `toml:"voters" default:"3" least:"1" most:"31" words:"number of voting servers|$ servers" doc:"voting servers, with IDs 1, 2, ...; default: 3; with regions, the servers that are neither observers nor spares"`
	Observers       int                `toml:"observers" json:",omitzero" default:"0" least:"0" most:"1000" words:"number of observers|$ observers" doc:"non-voting servers (learners in Raft); their IDs follow the voters'"`
	Spare           int                `toml:"spare" json:",omitzero" default:"0" least:"0" most:"30" words:"number of spare servers|$ spare servers" doc:"servers that become members only through an add fault; their IDs follow the observers'. They run from the start unless they are absent."`
	Behind          int                `toml:"behind" default:"0" least:"0" most:"15" words:"followers behind|followers behind: $" doc:"number of random followers whose logs are too short to win when the fault hits the leader; for simulated raft, etcd and etcd-server"`
	Absent          []protocols.NodeID `toml:"absent" json:",omitzero" example:"[4]" words:"initially absent" doc:"servers that do not run until a fault of kind start. Live: fewer than half of the voters."`
	Regions         []string           `toml:"regions" json:",omitzero" example:"[\"us\", \"us\", \"eu\"]" doc:"region of each server, in ID order. Keys that name servers then accept regions. See [Scenarios](../scenarios.md#your-own-network)."`
	Leader          fault.Target       `toml:"leader" json:",omitzero" example:"\"node:2\"" words:"initial leader|leader: $" doc:"the voter that leads when clients and faults begin, such as 2, a region, or \"random\". It has no advantage in later elections. Default: \"random\" if the servers differ and the system can be steered; otherwise any server in Raft, and usually the highest ID in Zab."`
	Shuffle         bool               `toml:"shuffle" json:",omitzero" words:"random tie-breaking in Zab" doc:"simulated Zab systems break ties as if each trial numbered the servers at random. Default: true if the servers' links differ, unless the cell singles out a server."`
	LeaderFirst     bool               `toml:"leader_first" json:",omitzero" words:"numbering from the leader" doc:"in faults, server 1 stands for the server that leads when the first fault is due. The two servers swap IDs for the whole trial."`
	SnapshotEntries int                `toml:"snapshot_entries" json:",omitzero" default:"0" least:"0" words:"entries per snapshot" doc:"entries between two snapshots; 0: no snapshots"`
}

// Network describes the links between servers. In live runs it configures the software switch, which acts on
// packets below TCP.
type Network struct {
	Delay     random.Distribution `toml:"delay" default:"uniform(4ms, 6ms)" words:"one-way delay|delay $" doc:"one-way delay of each message; default: uniform(4ms, 6ms); with regions, 200us, as the delay within a region"`
	Loss      float64             `toml:"loss" unit:"probability" words:"packet loss|loss $" doc:"packet loss probability, below 1; streams retransmit, so they see a loss as a delay; default: 0, or the measured loss if delay comes from ping output"`
	Channel   string              `toml:"channel" json:",omitzero" default:"stream" oneof:"stream,datagram" words:"transport|$ transport" doc:"links between servers behave like TCP (\"stream\") or UDP (\"datagram\", for simulated raft and etcd). Clients always use streams."`
	Duplicate float64             `toml:"duplicate" json:",omitzero" unit:"probability" words:"packet duplication" doc:"probability that a packet arrives twice; in the simulator, only for datagrams"`
	Reorder   float64             `toml:"reorder" json:",omitzero" unit:"probability" words:"packet reordering" doc:"probability that a packet is held back by an extra 1 to 5 times the delay; in the simulator, only for datagrams"`
	Bandwidth float64             `toml:"bandwidth" json:",omitzero" example:"10_000_000" words:"bandwidth (bit/s)" doc:"bits per second in each direction of each link between servers, and to clients unless [clients] has a delay. Up to 256 KiB of packets (simulated: datagrams) are queued, and the rest dropped. 0: no limit."`
	RTT       string              `toml:"rtt" json:",omitzero" example:"\"azure.csv\"" words:"round-trip times|round-trip times from $" doc:"[file](files.md) with the round-trip times between the regions of cluster.regions. Each direction takes half. Within a region, delay applies unless the file has a value."`
	RTOMin    Duration            `toml:"rto_min" default:"200ms" least:"1us" words:"minimum TCP RTO" doc:"minimum by which a stream's retransmission timeout exceeds a round trip; it doubles with each consecutive timeout"`
	RTOMax    Duration            `toml:"rto_max" default:"120s" least:"1us" words:"maximum TCP RTO" doc:"cap on TCP's retransmission back-off, also in [live runs](../live.md#tcps-back-off)"`
}

// Link overrides the network settings for all links from a server in From to a server in To.
type Link struct {
	From      []protocols.NodeID   `toml:"from" required:"true" words:"senders on the link" doc:"senders"`
	To        []protocols.NodeID   `toml:"to" required:"true" words:"receivers on the link" doc:"receivers"`
	Both      bool                 `toml:"both" json:",omitzero" doc:"applies in both directions"`
	Delay     *random.Distribution `toml:"delay" words:"one-way delay on the link|link delay $" doc:"one-way delay; default: as in network.rtt or an earlier link, or else as in [network]"`
	Loss      *float64             `toml:"loss" unit:"probability" words:"packet loss on the link|link loss $" doc:"probability that a packet is lost; default: as in [network]"`
	Duplicate *float64             `toml:"duplicate" json:",omitzero" unit:"probability" words:"packet duplication on the link" doc:"probability that a packet arrives twice; default: as in [network]"`
	Reorder   *float64             `toml:"reorder" json:",omitzero" unit:"probability" words:"packet reordering on the link" doc:"probability that a packet is late; default: as in [network]"`
	Bandwidth *float64             `toml:"bandwidth" json:",omitzero" example:"10_000_000" words:"bandwidth on the link (bit/s)|link bandwidth $" doc:"bits per second; 0: no limit; default: as in [network]"`
}

// Node overrides settings for individual servers.
type Node struct {
	ID         []protocols.NodeID `toml:"id" required:"true" example:"[3]" doc:"the servers to configure"`
	ClockSkew  Duration           `toml:"clock_skew" json:",omitzero" doc:"time by which their clocks are ahead"`
	ClockDrift float64            `toml:"clock_drift" json:",omitzero" example:"0.01" words:"clock drift (%)" doc:"their clocks run at 1 + clock_drift times the normal speed; between -1 and 1"`
	Timeout    Range              `toml:"election_timeout" json:",omitzero" least:"1us" doc:"overrides raft.election_timeout"`
	Disconnect Range              `toml:"disconnect_timeout" json:",omitzero" least:"1us" example:"\"1ms-50ms\"" doc:"overrides raft.disconnect_timeout, which must be set too"`
	Term       int                `toml:"term" json:",omitzero" least:"1" most:"1000000" example:"1000" doc:"term on their disks at the first start; for simulated raft and etcd; default: 0"`
}

// Clients describes the links between clients and servers, and the library of live clients.
type Clients struct {
	Delay  *random.Distribution `toml:"delay" words:"one-way client delay|client delay $" doc:"one-way delay between a client and its server; default: see near"`
	Near   bool                 `toml:"near" json:"-" default:"true" words:"nearby clients" doc:"clients without a delay or a region are 200us from each server, unless the network is faster. false: the delay is that between servers; if [[link]] makes them differ, that of the median link of the client's server."`
	Region string               `toml:"region" json:",omitzero" example:"\"us\"" words:"client region|clients in $" doc:"the clients get the links of this region's first server. Use instead of delay."`

	Library          string   `toml:"library" json:",omitzero" oneof:"own,stock" words:"client library|$ clients" doc:"\"own\": raftzab's clients, which reconnect within 2 ms, and so measure the servers. \"stock\": probes and workload use [the product's standard Go client library](../live.md#clients), which knows all servers; for live zookeeper and etcd-server. Default: own."`
	Deadline         Duration `toml:"deadline" json:",omitzero" least:"1ms" example:"\"1s\"" words:"request deadline|deadline $" doc:"for stock clients: time after which a request fails; default: 5s, as in etcdctl"`
	SessionTimeout   Duration `toml:"session_timeout" json:",omitzero" least:"1s" example:"\"6s\"" doc:"for stock zookeeper clients: the session timeout; a client leaves a silent server after two thirds of it; default: 18s, as in Kafka"`
	Keepalive        Duration `toml:"keepalive" json:",omitzero" least:"10s" example:"\"10s\"" doc:"for stock etcd-server clients: time after which gRPC pings a silent server; default: 30s, as in Kubernetes"`
	KeepaliveTimeout Duration `toml:"keepalive_timeout" json:",omitzero" least:"1ms" example:"\"2s\"" doc:"for stock etcd-server clients: time after which gRPC closes a connection whose ping or data are not acknowledged; default: 10s, as in Kubernetes"`
}

// NearbyClients is the delay of the clients that the key clients.near places.
var NearbyClients = random.Always(Duration(200 * time.Microsecond).Time())

// Disk describes the simulated disks.
type Disk struct {
	Fsync random.Distribution `toml:"fsync" default:"constant(0s)" doc:"duration of one fsync; writes that arrive in the meantime share the next one; default: 500us with fitted cpu.costs, and so with a workload; otherwise no time"`
}

// CPU describes the machines' processors.
type CPU struct {
	Costs    string              `toml:"costs" json:"-" oneof:"fitted,given" words:"CPU costs|$ CPU costs" doc:"\"fitted\": request, entry, io, syscall and kilobyte default to the [costs of our live servers](../simulation.md#cpu-model), and disk.fsync to the 500us that they assume. \"given\": they default to no time. A system that cannot have these costs, such as hashicorp, gets only the fsync. Default: \"fitted\" with a workload, or if one of these five is set, unless message is."`
	Request  Duration            `toml:"request" json:",omitzero" words:"CPU time per request" example:"\"20us\"" doc:"CPU time for a client's request and its reply. With this or one of the next four costs, a simulated server has one core and [works in batches](../simulation.md#cpu-model). Not for hashicorp. Default: see costs."`
	Entry    Duration            `toml:"entry" json:",omitzero" words:"CPU time per entry" example:"\"2us\"" doc:"CPU time for each entry that a server sends, receives, or writes to its log. Default: see costs."`
	IO       Duration            `toml:"io" json:",omitzero" words:"CPU time per I/O" example:"\"50us\"" doc:"CPU time for one batched send, receive or disk write. Default: see costs."`
	Syscall  Duration            `toml:"syscall" json:",omitzero" words:"CPU time per system call" example:"\"15us\"" doc:"CPU time for one batched read or write on a client connection. An fsync and the wake-up of an idle server [cost several](../simulation.md#cpu-model). Default: see costs."`
	Kilobyte Duration            `toml:"kilobyte" json:",omitzero" words:"CPU time per kB" example:"\"1us\"" doc:"CPU time per 1000 bytes that a server sends, receives, or writes to its log, except snapshots. Default: see costs."`
	Message  Duration            `toml:"message" json:",omitzero" words:"CPU time per message" example:"\"20us\"" doc:"CPU time for each message that a simulated server sends or receives, and for each read and write. It ignores batching, so it cannot predict peak throughput. Not for hashicorp. Default: no time."`
	Quota    float64             `toml:"quota" json:",omitzero" example:"0.2" words:"CPU quota (cores)" doc:"CPU limit of a server, in cores, enforced every 10 ms. For live runs, and for simulated ones that work in batches. A machine without support skips the live cells. Default: no limit."`
	Timer    random.Distribution `toml:"timer" default:"constant(0s)" words:"timer latency" doc:"delay between a timer's expiry and a simulated server's reaction; not for hashicorp"`
}

// FittedCosts has the defaults that cpu.costs = "fitted" gives, by key.
var FittedCosts = map[string]time.Duration{
	"cpu.request":  2300 * time.Nanosecond,
	"cpu.entry":    200 * time.Nanosecond,
	"cpu.io":       45 * time.Microsecond,
	"cpu.syscall":  17 * time.Microsecond,
	"cpu.kilobyte": 800 * time.Nanosecond,
}

// WorksInBatches reports whether a simulated server pays for its work in batches. The key cpu.message alone charges each
// message by itself.
func WorksInBatches(c *CPU) bool { return c.Request+c.Entry+c.IO+c.Syscall+c.Kilobyte > 0 }

// HasCosts reports whether a simulated server needs time to compute.
func HasCosts(c *CPU) bool { return WorksInBatches(c) || c.Message > 0 }

// Raft holds the timeouts and options of the Raft systems.
type Raft struct {
	ElectionTimeout  Range    `toml:"election_timeout" example:"\"150ms-300ms\"" least:"1us" words:"election timeout|timeout $" doc:"each timeout is chosen uniformly from this range; etcd's --election-timeout=1000 is 1s-2s. In [raft], it asks for [one timeout in all systems](../scenarios.md#timeouts). Default: none, so each system has [its own](systems.md)."`
	Heartbeat        Duration `toml:"heartbeat" least:"1us" words:"heartbeat interval|heartbeat every $" doc:"the leader's heartbeat interval; hashicorp and consul-server derive their own; default: see heartbeats"`
	Heartbeats       int      `toml:"heartbeats" json:"-" default:"10" least:"2" most:"1000" words:"heartbeats per timeout" doc:"without heartbeat: heartbeats per minimum election timeout"`
	Ticks            bool     `toml:"ticks" json:",omitzero" only:"etcd" else:"it has no choice of timers; set this key in [etcd]" doc:"timeouts count whole heartbeat intervals from a random phase, as in real etcd; needs a timeout from T to 2T. For etcd; etcd-server always counts ticks, and rejects the key. false: exact timers, as in raft. Default: true if the timeout allows it."`
	CandidateTimeout Range    `toml:"candidate_timeout" json:",omitzero" only:"raft,hashicorp" else:"it has one timeout for followers and candidates" least:"1us" doc:"how long a candidate waits for votes; for raft and hashicorp; default: as election_timeout"`
	Disconnect       Range    `toml:"disconnect_timeout" json:",omitzero" only:"raft" else:"its followers ignore closed connections" least:"1us" example:"\"1ms-50ms\"" doc:"a follower whose connection to the leader closes starts an election after this time; with leases, the time counts from the end of the minimum election timeout. Without prevote, a reset of one connection can then depose a healthy leader. For raft. Default: followers ignore closed connections."`
	PreVote          *bool    `toml:"prevote" json:",omitzero" words:"PreVote" doc:"a server asks whether it would get a majority before it raises its term; not for consul-server; default: true for hashicorp and etcd-server, otherwise false"`
	CheckQuorum      *bool    `toml:"check_quorum" json:",omitzero" words:"CheckQuorum" doc:"a leader steps down if it has not heard from a majority, and servers that hear from a leader ignore vote requests; default: true for lease reads, otherwise false; always true for hashicorp, etcd-server and consul-server"`
	Forward          bool     `toml:"forward" json:",omitzero" only:"etcd,etcd-server,consul-server" else:"only its leader takes writes and linearizable reads here; set this key in [etcd]" words:"forwarding" doc:"followers forward writes and readindex reads to the leader. For etcd; etcd-server and consul-server always forward. In etcd, a request that cannot reach a leader waits until its client gives up, or fails when its server finds a leader. Default: etcd followers reject both."`
	ClockDrift       float64  `toml:"clock_drift" json:",omitzero" only:"raft" else:"it has no lease reads here" example:"0.01" words:"clock drift bound (%)" doc:"maximum drift of a server's clock, below 1, as assumed by leases; 0 switches leases off; requires check_quorum; for raft; default: 0.01 for lease reads, otherwise 0"`
	CommitNotice     string   `toml:"commit_notice" json:",omitzero" oneof:"heartbeat,eager" words:"commit notice|$ commit notice" doc:"when followers learn of a commit. \"heartbeat\": with the leader's next message. \"eager\": at once. For raft. Default: heartbeat."`
	CommitTimeout    Duration `toml:"commit_timeout" json:",omitzero" only:"hashicorp" else:"only hashicorp has this setting; set this key in [hashicorp]" least:"1ms" example:"\"10ms\"" doc:"for hashicorp, its CommitTimeout: an idle leader announces a commit after one to two times this interval. Default: 50ms."`
	LeaderLease      Duration `toml:"leader_lease_timeout" json:",omitzero" only:"hashicorp" else:"only hashicorp has this setting; set this key in [hashicorp]" example:"\"500ms\"" doc:"for hashicorp, its LeaderLeaseTimeout: a leader steps down if it has not heard from a majority for this long. \"0s\": half the minimum election timeout, as in Consul. Default: 500ms, or the minimum election timeout if that is shorter."`
	MaxStale         Duration `toml:"max_stale" json:",omitzero" only:"raft,hashicorp" else:"it has no such bound on local reads" least:"1ms" example:"\"200ms\"" words:"bound on local reads" doc:"a server rejects local reads unless it leads, or has heard from a leader within this time, much like rqlite's freshness. For raft and hashicorp. Default: no bound."`
	CaughtUp         bool     `toml:"caught_up" json:",omitzero" only:"raft" else:"it counts every message of a leader as contact" words:"caught-up contact" doc:"max_stale counts only contact after which the server has applied all that the leader has committed, including an entry of the leader's term; a leader also needs contact with a majority. For raft."`
	RequireLeader    bool     `toml:"require_leader" json:",omitzero" only:"etcd-server" else:"only the etcd server has this check; set this key in [etcd-server]" words:"WithRequireLeader" doc:"a server that knows no leader rejects reads, as with clientv3.WithRequireLeader. For etcd-server."`
	Backtrack        string   `toml:"backtrack" json:",omitzero" only:"raft" else:"it has its own method to find the end of a follower's log" oneof:"term,one" doc:"a leader searches for the last entry that it shares with a follower by whole terms, or one entry at a time. For raft. Default: term."`
	Window           int      `toml:"window" json:",omitzero" least:"1" doc:"limit on non-empty AppendEntries in flight to one server; default: 64, for etcd 512, for hashicorp 2 (MaxRPCsInFlight)"`
	MaxEntries       int      `toml:"max_entries" json:",omitzero" least:"1" doc:"limit on the entries in one AppendEntries, which raft also caps at 32 KiB; default: 1024, for hashicorp 64"`
	ChunkSize        int      `toml:"chunk_size" json:",omitzero" least:"1" words:"chunk size (bytes)" doc:"limit on the snapshot bytes in one message; for raft; default: 65536"`
	Trailing         *int     `toml:"trailing" json:",omitzero" least:"0" words:"trailing entries" doc:"entries that the log keeps from before a snapshot. Raft keeps more while a follower needs them. Hashicorp counts from the end of its log. Default: 1024, for hashicorp 10240."`
}

// Zab holds the timeouts and options of the Zab systems, in ZooKeeper's terms.
type Zab struct {
	Tick            Duration     `toml:"tick" example:"\"2s\"" least:"1us" doc:"ZooKeeper's tickTime; the timeout is tick times sync_limit; default: [matched to raft.election_timeout](../scenarios.md#timeouts), if that is set; otherwise 300ms for zab, and 2s for zookeeper"`
	InitLimit       int          `toml:"init_limit" default:"10" least:"1" words:"initLimit" doc:"ticks that a follower or observer has to connect to the leader and synchronize; default: 10, or more if that is too short for the data, unless a product has its own tick"`
	SyncLimit       int          `toml:"sync_limit" default:"5" least:"1" words:"syncLimit" doc:"ticks without a message after which the leader and a follower or observer close their connection"`
	FinalizeWait    Duration     `toml:"finalize_wait" default:"200ms" words:"finalizeWait" doc:"a server with a quorum of votes decides when it has received no notification for this time; for zab, since it is a constant in ZooKeeper"`
	MaxEpochWait    Duration     `toml:"max_epoch_wait" json:",omitzero" only:"zab,zookeeper" else:"our servers among ZooKeeper's lack it" least:"1ms" example:"\"1s\"" words:"maxTimeToWaitForEpoch" doc:"a new leader that has lacked a quorum for this long resigns at the next vote that it receives, which [shortens a stall](../findings/failover.md#how-bad-does-it-get); for zab and zookeeper; default: it waits for init_limit"`
	FinalizeEarly   bool         `toml:"finalize_early" json:",omitzero" only:"zab" else:"it always waits for the whole finalizeWait" doc:"finalize_wait ends as soon as all voters agree, except the previous leader; for zab"`
	Connected       bool         `toml:"connected_candidates" json:",omitzero" only:"zab" else:"its vote does not test whether the winner reaches a quorum" doc:"a server stands for election only if it can gather a quorum; for zab"`
	MinNotification Duration     `toml:"min_notification_interval" default:"200ms" least:"1us" doc:"time until a server first resends its vote; it doubles with each resend; for zab"`
	MaxNotification Duration     `toml:"max_notification_interval" default:"60s" least:"1us" doc:"upper limit for that resend interval"`
	ConnectRetry    Duration     `toml:"connect_retry" json:",omitzero" default:"100ms" least:"1us" doc:"interval between a server's five attempts to connect to the leader; for zab"`
	ObserverDelay   Duration     `toml:"observer_election_delay" json:",omitzero" default:"200ms" doc:"longest random wait before an observer that has lost its leader looks for a new one"`
	CommittedLog    *int         `toml:"committed_log" json:",omitzero" only:"zab" else:"it uses the product's own setting for the committed log" least:"0" doc:"entries that a server keeps from before its newest snapshot, so that others can catch up without it; for zab; default: 500"`
	Sync            string       `toml:"sync" json:",omitzero" oneof:"zookeeper,quorum" doc:"what a client's sync waits for. \"zookeeper\": the commit of everything that the leader has proposed. \"quorum\": the commit of a transaction of its own. For zab. Default: zookeeper."`
	FirstLeader     fault.Target `toml:"first_leader" json:",omitzero" example:"\"node:3\"" words:"initial leader" doc:"like cluster.leader, but only for Zab systems. A simulated server starts with a later epoch, so it wins unless its votes come too late. Default: usually the highest ID wins; \"random\" in a sweep over all partitions."`
	Ours            int          `toml:"ours" json:",omitzero" least:"1" example:"2" words:"voters running our Zab" doc:"for mixed: number of voters that run our Zab; they have the highest IDs; default: 1"`
	JVM             []string     `toml:"jvm" json:",omitzero" only:"zookeeper,mixed" else:"it does not run in a JVM" example:"[\"-Xmx512m\"]" words:"JVM flags" doc:"JVM flags, for live zookeeper and mixed; any but tuning flags need --allow-commands; default: see warm_jvm"`
	JVMWarmup       Duration     `toml:"jvm_warmup" json:",omitzero" only:"zookeeper,mixed" else:"it does not run in a JVM" least:"1ms" example:"\"60s\"" words:"JVM warm-up" doc:"time added to workload.warmup, so that the JVMs can compile; for zookeeper and mixed; default: see warm_jvm"`
	WarmJVM         bool         `toml:"warm_jvm" json:"-" default:"true" words:"warm JVM" doc:"in a closed loop, jvm defaults to a production heap and compiler, and jvm_warmup to 60s. false, or without a closed loop: small heaps, only the fast compiler and no warm-up, for a quick start."`
	LastCounter     int          `toml:"last_counter" json:",omitzero" only:"zab" else:"it always counts to 2^32-2" least:"1" most:"4294967295" doc:"counter of an epoch's last transaction; the leader then resigns; for zab; default: 2^32-2, as in ZooKeeper"`
	SharedCores     *bool        `toml:"shared_cores" json:",omitzero" only:"zookeeper" else:"only the ZooKeeper model has this key, in [zookeeper]" doc:"the servers of simulated zookeeper share two cores, so costs grow beyond three voters. Default: each server has its own machine."`
}

// Probe configures the probes. A probe is a client that writes continuously, in order to measure outages as
// clients see them.
type Probe struct {
	Interval   Duration `toml:"interval" words:"probe interval|probes write every $" doc:"interval between the writes of each voter's probe client. \"0s\": no probes. Default: 10ms if [the cell has faults and nothing else that writes](../scenarios.md#defaults); otherwise no probes."`
	From       string   `toml:"from" json:",omitzero" oneof:"warmup,fault" words:"start of the probes|probes from the $" doc:"when the probes [begin](../measurement.md#clients): at the end of the warm-up, or at the first fault. Default: \"fault\", unless interval or timeline is set, or the system is a declared program."`
	LeaderOnly bool     `toml:"leader_only" json:",omitzero" default:"true" words:"leader-only probes" doc:"the client of a follower does not write while its leader works, so a system that forwards writes gets no more than one that rejects them. A timeline switches this off."`
	Timeline   Duration `toml:"timeline" json:",omitzero" least:"1ms" example:"\"50ms\"" words:"timeline resolution" doc:"resolution of timeline-MODE-SYSTEM.csv, which shows each server's leader and writes in trial 0, and in the trials that [figures choose](../figures.md#timelines). Default: no such file."`
}

// WritesEarly reports whether probes write before the first fault, and so can change its election.
func (p *Probe) WritesEarly() bool { return p.Interval > 0 && p.From != FromFault }

// Workload configures the clients that read and write. There is no workload if Clients is 0.
type Workload struct {
	Clients    int      `toml:"clients" least:"1" most:"10000" example:"10" words:"number of clients|$ clients" doc:"number of clients; each has one session for reads and one for writes; default: 10"`
	Rate       float64  `toml:"rate" example:"1000.0" words:"offered load (operations/s)|$" doc:"total operations started per second, regardless of earlier replies (open loop); latency is measured from the scheduled start. Default: 1000 if clients is not set either; otherwise each client waits for a reply before its next operation (closed loop)."`
	Arrivals   string   `toml:"arrivals" oneof:"poisson,constant" words:"arrivals|$ arrivals" doc:"operations of an open loop start at random times, or at regular intervals; default: poisson"`
	Reads      float64  `toml:"reads" unit:"probability" example:"0.9" words:"read fraction|$ reads" doc:"fraction of reads; the other operations are writes; default: 0.5 with read_mode, read_rate or [readers]; otherwise 0"`
	ReadRate   float64  `toml:"read_rate" json:"-" example:"500.0" words:"read rate (reads/s)|$" doc:"reads per second, in an open loop. It changes only the reads. Default: rate times reads."`
	WriteRate  float64  `toml:"write_rate" json:"-" example:"100.0" words:"write rate (writes/s)|$" doc:"writes per second, in an open loop. It changes only the writes. Default: the rest of rate."`
	ReadMode   string   `toml:"read_mode" oneof:"local,leader,lease,readindex,sync" words:"read mode|$ reads" doc:"consistency of reads. \"local\": any server answers from its own state (etcd: serializable). \"leader\": a server answers if it believes that it leads, from its first commit (raft) or once a majority has synchronized (zab). \"readindex\": the leader first asks a majority whether it still leads (etcd: linearizable). \"lease\": like readindex, but the majority's answer stays valid for a short time; see raft.clock_drift. \"sync\": ZooKeeper's sync, then a local read. Setting this key asks for reads. Default: none; reads are then local."`
	Attach     string   `toml:"attach" oneof:"any,leader,followers,observers,nearest,nearest-follower,nearest-observer" words:"servers of the clients|clients at $" doc:"servers to which [clients connect](../scenarios.md#where-clients-write-and-read). Clients stay if their server's role changes. Writes go to the leader if the system does not forward them. The nearest server has the shortest round trip from the clients' region. It stands for the key in both [readers] and [writers]. Default: none."`
	Stay       bool     `toml:"stay" json:",omitzero" words:"pinned clients" doc:"the clients are spread evenly over all servers, and stay there even if their server fails or rejects requests. Use instead of attach and find_leader."`
	Shuffle    bool     `toml:"shuffle" json:",omitzero" default:"true" words:"random client placement" doc:"each trial draws the order in which the clients fill the servers. false: they fill them from ID 1."`
	Return     bool     `toml:"return" json:",omitzero" default:"true" words:"return of readers" doc:"a reader that has left its server returns when that server serves again."`
	Rebalance  bool     `toml:"rebalance" json:",omitzero" default:"true" words:"rebalancing of readers" doc:"a newly added server gets its share of the readers as soon as it serves."`
	LeaveDead  bool     `toml:"leave_dead" json:",omitzero" default:"true" words:"leaving dead servers" doc:"clients leave a server that has been down for 100 ms, and writers leave a leader that has been replaced. false: they wait for timeout. Default: true, unless find_leader is asked or each."`
	FindLeader string   `toml:"find_leader" json:",omitzero" oneof:"known,asked,each" words:"leader discovery" doc:"how a client finds the leader for operations that need it. \"known\": it learns the leader whenever it connects, as from a discovery service. \"asked\": it asks each server in turn, follows redirects, and stays with the leader. \"each\": the same, but each operation starts at a server chosen by attach. Default: known."`
	Keys       int      `toml:"keys" least:"1" most:"1000000" words:"number of keys|$ keys" doc:"number of keys; default: 100"`
	Skew       float64  `toml:"skew" example:"0.99" words:"Zipf skew" doc:"key i is chosen with a probability proportional to i^-skew (Zipf); default: all keys are equally likely"`
	ValueSize  int      `toml:"value_size" least:"8" most:"1048576" words:"value size (bytes)|values of $" doc:"size of a value in bytes; default: 128"`
	Preload    bool     `toml:"preload" json:",omitzero" words:"preloading" doc:"all keys [exist from the start](../live.md#preloading-data); for live zookeeper and etcd-server. Default: a key has no value until it is written."`
	Timeout    Duration `toml:"timeout" least:"1ms" words:"request timeout" doc:"time after which an operation fails, along with all others on its connection, and the client moves to another server; default: 1s, or five times the latency of a write to the healthy cluster, in whole seconds"`
	Monotonic  *bool    `toml:"monotonic" words:"monotonic reads" doc:"monotonic reads: a server rejects a request if it is behind what the session has already seen. Live zookeeper and mixed ignore false. Default: true for ZooKeeper, and false for all others, except for our Zab with conditions = \"given\"."`
	Warmup     Duration `toml:"warmup" least:"1ms" example:"\"10s\"" words:"workload warm-up" doc:"live: unmeasured, fault-free load before the first trial. Default: only one discarded trial."`
	From       string   `toml:"from" json:",omitzero" oneof:"warmup,fault" words:"start of the measurement|measured from the $" doc:"the [measured period](../measurement.md#clients) starts at the end of the warm-up, or at the first fault if there is one. Default: warmup."`
	Window     Duration `toml:"window" least:"1ms" example:"\"10ms\"" words:"time-series window" doc:"resolution of windows-MODE-SYSTEM.csv, a time series of finished operations; default: no such file"`
	Batches    int      `toml:"visibility_batches" json:",omitzero" least:"10" most:"1000" example:"20" doc:"number of trial batches in histograms-MODE-SYSTEM.csv, which records how soon writes are visible. Confidence intervals come from the batches. Default: no such file."`
}

// A Side configures either the writing or the reading sessions of a Workload.
type Side struct {
	Attach string               `toml:"attach" json:",omitzero" oneof:"any,leader,followers,observers,nearest,nearest-follower,nearest-observer" words:"servers of the @s|@s at $" doc:"servers to which these sessions connect; default: workload.attach, or else [the leader for writers](../scenarios.md#equal-conditions); readers use any server, the nearest if they have a region, or the leader if only it answers their read mode"`
	Delay  *random.Distribution `toml:"delay" json:",omitzero" words:"one-way @ delay|@ delay $" doc:"one-way delay between these sessions and their server; default: as in [clients]"`
	Region string               `toml:"region" json:",omitzero" example:"\"us\"" words:"@ region|@s in $" doc:"region of these sessions, as in [clients]. Use instead of delay."`
}

// A FaultSpec is one [[fault]] of a scenario.
type FaultSpec struct {
	At        random.Distribution  `toml:"at" example:"\"uniform(2s, 3s)\"" words:"fault time|fault after $" doc:"time of the fault from the start of the trial; default: 1 to 2 s after the warm-up, or [after the recovery](../scenarios.md#defaults) from the previous fault"`
	Phase     string               `toml:"phase" oneof:"heartbeat" words:"fault phase" doc:"a leader fault occurs at a random moment between the next two heartbeats. For simulated raft, etcd and etcd-server."`
	Ready     bool                 `toml:"ready" json:",omitzero" words:"waiting until ready" doc:"for crash, power-off, stop, pause and isolate: the fault waits until all servers are serving. For add: the target gets its vote only when it has caught up."`
	CaughtUp  bool                 `toml:"caught_up" json:",omitzero" doc:"for add and stop: the fault waits until all members are running and have all committed entries; later faults are delayed by the same amount. For rolling-restart: each stop waits for the running members in this way."`
	Role      string               `toml:"role" json:",omitzero" oneof:"voter,observer" doc:"for add: \"observer\" adds a server without a vote, or demotes a voter; default: voter"`
	Measure   bool                 `toml:"measure" json:",omitzero" words:"measuring from the fault" doc:"failover and recovery are [measured from this fault](faults.md#which-fault-a-failover-is-measured-from). Default: the first fault that deposes a leader."`
	Kind      fault.Kind           `toml:"kind" required:"true" words:"fault|$" doc:"raftzab faults KIND describes each [kind](faults.md#kinds-and-targets). Link faults, such as isolate, never cut off clients."`
	Target    fault.Target         `toml:"target" words:"faulty server|fault at $" doc:"the [server or servers](faults.md#kinds-and-targets), chosen when the fault occurs, such as leader, node:3 or [1, 2]. For transfer: the new leader. For cut, link and reset: the same as from. For partition: 1 in groups is then the target, and 2, 3, ... are the other voters in random order. For stall, the default is all."`
	For       Duration             `toml:"for" least:"1us" example:"\"5s\"" words:"fault duration|fault of $" doc:"time after which the fault is healed; required for chaos, flap and stall; default: never"`
	Every     *random.Distribution `toml:"every" json:",omitzero" example:"\"uniform(200ms, 900ms)\"" doc:"for chaos: time between two faults, at least 1ms; default: uniform(200ms, 900ms)"`
	Down      *random.Distribution `toml:"down" json:",omitzero" example:"\"uniform(200ms, 900ms)\"" doc:"for flap: how long the links are down each time; for stall: how long a server pauses; for rolling-restart: how long each server is stopped, by default 1s; at least 1ms"`
	Up        *random.Distribution `toml:"up" json:",omitzero" example:"\"uniform(200ms, 900ms)\"" doc:"for flap and stall: time between outages; for rolling-restart: time from a server's return to the next stop, by default 1s; at least 1ms"`
	Order     string               `toml:"order" json:",omitzero" oneof:"leader-last,leader-first" doc:"for rolling-restart: when the leader restarts; the other servers restart in ID order; default: leader-last"`
	Handover  bool                 `toml:"handover" json:",omitzero" doc:"for rolling-restart: a leader transfers its leadership before it stops, if the system can"`
	Groups    [][]protocols.NodeID `toml:"groups" example:"[[1, 2], [3, 4, 5]]" doc:"for partition: groups of servers that can reach each other. A server can be in several groups. In [sweep], \"all\" stands for [all partial partitions](faults.md#all-partitions)."`
	OneWay    bool                 `toml:"one_way" json:",omitzero" doc:"for partition: each link between the groups fails in only one direction, chosen at random in each trial"`
	Spread    Duration             `toml:"spread" json:",omitzero" example:"\"200ms\"" doc:"for partition: each link fails at its own random instant within this time. While clients write, the servers then have unequal logs. Default: all links fail at once."`
	From      fault.Target         `toml:"from" words:"sender on the faulty links|links from $" doc:"for cut, heal, link and flap: senders, or all; for reset: one end of the connections. A link fault without from, target and to changes all links between servers."`
	To        fault.Target         `toml:"to" words:"receiver on the faulty links|links to $" doc:"for cut, heal, link and flap: receivers; for reset: the other end; default: all other servers"`
	Both      bool                 `toml:"both" json:",omitzero" doc:"for cut, heal, link and flap: applies in both directions"`
	Delay     *random.Distribution `toml:"delay" words:"one-way delay during the fault|delay $" doc:"for link: one-way delay; default: unchanged"`
	Loss      *float64             `toml:"loss" unit:"probability" words:"packet loss during the fault|loss $" doc:"for link: packet loss probability, below 1; default: unchanged"`
	Duplicate *float64             `toml:"duplicate" json:",omitzero" unit:"probability" words:"packet duplication during the fault|duplication $" doc:"for link: as in [network]; default: unchanged"`
	Reorder   *float64             `toml:"reorder" json:",omitzero" unit:"probability" words:"packet reordering during the fault|reordering $" doc:"for link: as in [network]; default: unchanged"`
	Bandwidth *float64             `toml:"bandwidth" json:",omitzero" example:"10_000_000" words:"bandwidth during the fault (bit/s)|bandwidth $" doc:"for link: bits per second; 0: no limit; default: unchanged"`
	Fsync     *random.Distribution `toml:"fsync" words:"fsync during the fault|fsync $" doc:"for disk: duration of one fsync; the end of the fault cuts it short"`
	Fail      bool                 `toml:"fail" json:",omitzero" doc:"for disk: the next fsync fails, and the process crashes; for raft, zab and etcd"`
	Skew      Duration             `toml:"skew" json:",omitzero" doc:"for clock: a jump forward"`
	Back      Duration             `toml:"back" json:",omitzero" doc:"for clock: a jump back. Servers never see an earlier time, so their clock freezes for that long."`
	EmptyDisk bool                 `toml:"empty_disk" json:",omitzero" doc:"for restart, and for crash and power-off if \"for\" is set: the server restarts with an empty disk, which can lose committed data. In Raft only the next leader sends it the old entries again. For simulated raft, zab and hashicorp."`
	Drift     float64              `toml:"drift" json:",omitzero" example:"0.01" words:"clock drift (%)|drift $" doc:"for clock: the clock then runs at 1 + drift times the normal speed; between -1 and 1"`
}

// Request is a single operation of a client.
type Request struct {
	At    Duration     `toml:"at" required:"true" example:"\"2s\"" doc:"time from the start of the trial"`
	To    fault.Target `toml:"to" required:"true" example:"\"leader\"" doc:"the receiving server, such as node:3. A request for \"leader\" waits until there is one."`
	Write int          `toml:"write" json:",omitzero" least:"1" most:"1000000" example:"1" doc:"the value to write, which must be unique within a trial"`
	Read  string       `toml:"read" json:",omitzero" oneof:"local,leader,lease,readindex,sync" doc:"makes the request a read, in this mode; see workload.read_mode"`
	Key   int          `toml:"key" json:",omitzero" least:"1" most:"1000" doc:"the key to write or read; default: 1"`
}

// IsTrue reports whether an optional key is set, and true.
func IsTrue(key *bool) bool { return key != nil && *key }
