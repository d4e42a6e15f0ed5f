// Package results reads and writes the results of experiments. It defines the rows of all
// data files and describes their columns.
package results

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
)

// A Setting is a swept key and its value in a cell, as text without quotes. The value is empty if the key
// does not affect the cell's system.
type Setting struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// An Outcome says how a trial ended.
type Outcome string

const (
	OK       Outcome = "ok"
	Censored Outcome = "censored" // the trial reached its time limit; unfinished measures are empty
	Violated Outcome = "violated" // an invariant was violated
	Failed   Outcome = "failed"   // the machine failed, not the system: there is no measurement
)

// Values of the column settled, which describes the cluster at the end of an observation.
const (
	Stable   = "stable"
	Livelock = "livelock"
	Deadlock = "deadlock"
)

// Values of the column safety. The other values are "violated" and "unanswered".
const (
	Passed     = "passed"
	Lost       = "lost"
	TooLarge   = "too_large"
	Uncompared = "uncompared"
)

// Results of a write, as its client sees them.
const (
	Acknowledged = "acknowledged"
	Refused      = "refused"
	Unknown      = "unknown" // the write may have taken effect, or may take effect later
	Unanswered   = "unanswered"
	Unsent       = "unsent" // a [[request]] still waited for a leader
)

// A Number is a measured value. It is NaN if the system cannot provide the value or the trial ended too
// early; [Trial.State] says why. NaN is an empty field in a file.
type Number float64

// None is the missing Number. It is NaN, so it is not equal to itself.
var None = Number(math.NaN())

// A Trial is one row of a trials file. Durations are in milliseconds.
//
// The struct tags are the one table of the columns. Files, statistics, figures, warnings, the command check and the
// reference manual all read them. Lists have commas.
//
//	csv       name of the column
//	unit      unit of the column's values
//	asked     which files have the column: "columns" if a scenario must name it, "added" for all new files
//	is        "probes" if only trials with probing clients have the value; "lasting" if it can end after the election;
//	          "observed" if it describes no single election; "window" if it describes the whole time of a trial;
//	          "steady" if the healthy time around a fault dilutes it, so that the default table shows it only for a steady load;
//	          "bursts", "repeats", "elects" and "good" for its statistics; "outside" or "inside" if a declared program
//	          has or lacks it against the rule. Column and internal/column have the details.
//	kind      "share" from 0 to 1; "difference" if it can be negative; "amount" if it has no unit, but is no count
//	family    the columns whose warnings it shares; internal/column lists the families
//	systems   the only built-in systems that have the column
//	hidden    the systems whose live servers do not report it
//	needs     the conditions without which it stays empty, with a warning; internal/column/needs.go lists them
//	requires  the conditions without which a scenario that names it is refused
//	summary   rank in summary.csv.gz, where equal ranks keep their order; without it there is no summary
//	rank      how much it matters, from 1. The default table takes the first six that apply, and compare and the paper take all
//	statistic the expression that all outputs use for the column; default: its mean, or the most frequent values of a text
//	heading   that expression in words, if they do not follow from the label
//	label     axis label in figures, and heading in the terminal
//	doc       text in the reference manual
type Trial struct {
	Scenario       string    `csv:"scenario" is:"key" doc:"name of the scenario and of its results directory"`
	Case           string    `csv:"case" is:"key" doc:"name of the case, if any, or of the conversation"`
	Mode           string    `csv:"mode" is:"key" doc:"sim (simulated time), live (real processes) or conversation (a script of messages and timeouts)"`
	System         string    `csv:"system" is:"key" doc:"name of the system, as in the scenario"`
	Swept          []Setting `csv:"*" doc:"the key's value; empty if the key does not affect the system"`
	Trial          int       `csv:"trial" is:"key" doc:"trial number, starting at 0; the same number has the same seed in every system"`
	Seed           uint64    `csv:"seed" is:"key" doc:"seed of the run; seed and trial determine a simulated trial"`
	Outcome        Outcome   `csv:"outcome" is:"observed" doc:"ok: the trial ended normally, even if the leader stayed. censored: the trial reached its limit before a measurement was complete, or a membership change had no result. violated: an invariant was violated, or a conversation differed from its text. failed: the machine failed, not the system; the row has no measurements."`
	Probed         bool      `csv:"probed" is:"key" doc:"true if probes wrote from the warm-up on, and so could change the election. The default probes begin with the fault."`
	DetectMS       Number    `csv:"detect_ms" unit:"ms" family:"election" needs:"detection" summary:"2" label:"detect" doc:"time from the fault until the first voter other than the old leader looks for a new one: (pre-)candidate in Raft, LOOKING in Zab"`
	VoteMS         Number    `csv:"vote_ms" unit:"ms" is:"elects" family:"election" needs:"detection" summary:"3" label:"vote" doc:"time from then until the new leader has won the election, including earlier rounds"`
	ActivateMS     Number    `csv:"activate_ms" unit:"ms" family:"election" needs:"detection" summary:"4" label:"activate" doc:"time from then until the winner can commit new writes"`
	ElectMS        Number    `csv:"elect_ms" unit:"ms" is:"elects" family:"election" summary:"1" rank:"8" label:"election latency (ms)" doc:"election latency: time from the fault that ended the leadership until a new leader is active, without survival_ms; the sum of detect_ms, vote_ms and activate_ms"`
	OutageMS       Number    `csv:"outage_ms" unit:"ms" is:"probes,lasting,outside,elects" family:"outage_ms" needs:"election,outage,writers" summary:"5" rank:"1" label:"failover time (ms)" doc:"failover time: time from the start of elect_ms until a write that was sent after it is acknowledged. The writes are those of the probes, or else of the workload."`
	Rounds         Number    `csv:"rounds" family:"election" summary:"6" rank:"9" statistic:"share(rounds > 1)" heading:"elections needing more than one round" label:"election rounds" doc:"[Rounds](../measurement.md#rounds) from the fault up to the one that the new leader won. Raft: terms that a server began while it could reach a majority. A registered system without the event RoundBegan gets the difference of the leaders' terms. Zab: rounds (logicalclock) in which a majority voted. A conversation counts all its rounds and votes."`
	SplitRounds    Number    `csv:"split_rounds" family:"election" label:"rounds without a winner" doc:"rounds with votes but without a winner: split_votes plus refused_rounds"`
	Votes          Number    `csv:"votes" is:"repeats" family:"election" hidden:"consul-server" summary:"9" label:"votes" doc:"votes cast from the fault until the new leader is active, including changed votes"`
	Messages       Number    `csv:"messages" is:"repeats" family:"election" needs:"message_events" summary:"10" label:"election messages" doc:"election messages in the same time, except those to the sender itself, from the old leader, or to it while it is down"`
	Bytes          Number    `csv:"bytes" unit:"bytes" is:"repeats" family:"election" needs:"message_events" label:"election traffic (bytes)" doc:"size of these messages in a [model](../measurement.md#messages-and-packets) that differs between the systems. For Zab it omits the member list, which makes up most of a real ZooKeeper vote. To compare systems, use wire_bytes."`
	Leader         Number    `csv:"leader" is:"outside" family:"election" rank:"24" label:"new leader" doc:"ID of the new leader, or of the first leader if there is no fault. 0 means that the cluster was not serving before the fault or workload, and excludes the trial from statistics"`
	BestLeader     Number    `csv:"best_leader" kind:"share" family:"election" hidden:"etcd-server,consul-server" label:"wins by the best server" doc:"1 if the most up-to-date surviving server won the election, else 0. Zab compares (currentEpoch, zxid, myid), Raft (last term, last index); in Raft several servers can be equal."`
	WaitRestarts   Number    `csv:"finalize_restarts" family:"election" systems:"zab,zookeeper" needs:"message_events" label:"finalizeWait restarts" doc:"Zab: number of times that a better vote interrupted finalizeWait, over all servers"`
	PaperMS        Number    `csv:"paper_ms" unit:"ms" asked:"phase" is:"lasting,elects" family:"election" systems:"raft,etcd,hashicorp,etcd-server" needs:"simulation,own_simulator" summary:"11" label:"time until all servers follow (ms)" doc:"Raft: time from the fault until all other voters that the new leader can reach have received its first heartbeat"`
	OverlapMS      Number    `csv:"overlap_ms" unit:"ms" asked:"columns" is:"lasting" kind:"difference" family:"election" requires:"running_leader,no_observe" summary:"12" label:"leader overlap (ms)" doc:"time from the activation of the new leader until the isolated old one steps down; negative if it stepped down earlier. If it never does, the trial is censored."`
	ConnectRetries Number    `csv:"connect_retries" asked:"columns" family:"election" systems:"zab,mixed,zookeeper" label:"failed connections to the winner" doc:"Zab: failed attempts during elect_ms to connect to a winner whose port was not open yet"`
	VotesUnheard   Number    `csv:"votes_unheard" asked:"columns" family:"election" systems:"zab,mixed,zookeeper" label:"ignored votes" doc:"Zab: the winner's votes during elect_ms that reached a server which still followed the old leader. Such a vote is answered but not counted, and is repeated only after min_notification_interval."`
	Refused        Number    `csv:"votes_refused" asked:"columns" family:"election" systems:"raft,etcd,hashicorp,etcd-server" summary:"33" label:"rejected votes" doc:"Raft: vote requests rejected during elect_ms"`
	WinnerVotes    Number    `csv:"winner_votes" asked:"columns" family:"election" systems:"raft,etcd,hashicorp,etcd-server" summary:"32" label:"votes for the winner" doc:"Raft: servers that had voted for the new leader when it was elected, including itself"`
	JoinMS         Number    `csv:"join_ms" unit:"ms" asked:"columns" is:"probes,lasting,observed" family:"recovery" needs:"apply_events" requires:"start,writers" summary:"13" label:"time to join (ms)" doc:"time from the first fault that starts or adds servers, until they have applied all that was committed at that fault, and an entry of the current term or epoch. Needs probes. Empty for live zookeeper, mixed, etcd-server and consul-server."`
	TimerLeast     Number    `csv:"timer_min_ms" unit:"ms" asked:"columns" is:"observed,window" systems:"raft" needs:"timers,simulation,no_prevote" summary:"30" label:"shortest election timer (ms)" doc:"simulated raft without prevote: shortest time in the trial that a server waited before it became candidate. The wait begins with the last start, granted vote, message from the current leader, own candidacy, or stepping down. A leadership transfer does not count."`
	TimerMost      Number    `csv:"timer_max_ms" unit:"ms" asked:"columns" is:"observed,window" systems:"raft" needs:"timers,simulation,no_prevote" summary:"31" label:"longest election timer (ms)" doc:"longest such time"`
	TimerRefusal   Number    `csv:"timer_refusal_ms" unit:"ms" asked:"columns" is:"observed,window" systems:"raft" needs:"timers,simulation,no_prevote" label:"shortest wait after a rejection (ms)" doc:"as timer_min_ms, but from the last vote request that the server refused during the wait; empty if there was none"`
	Level          Number    `csv:"level" asked:"columns" is:"observed,window" hidden:"consul-server,zookeeper,mixed" requires:"observe" label:"servers with all commits" doc:"number of servers that know, at the end, all commits that any server knew one second earlier; needs observe. Empty for real ZooKeeper and Consul."`
	MinorityWrite  string    `csv:"minority_write" asked:"columns" is:"probes" requires:"isolation,probes,own_clients" label:"old leader's answer" doc:"result of a write to the old leader, sent one probe interval after it was isolated from the majority: acknowledged, refused, unknown (it may still take effect) or unanswered. The columns of this partition test need probes. Two clients write the same key, one on each side, and the trial continues until all servers have the majority's value."`
	MinorityTook   Number    `csv:"minority_write_ms" unit:"ms" asked:"columns" is:"probes,lasting" requires:"isolation,probes,own_clients" summary:"34" label:"time until the old leader answers (ms)" doc:"time from sending this write until its answer"`
	MajorityTook   Number    `csv:"majority_write_ms" unit:"ms" asked:"columns" is:"probes,lasting" requires:"isolation,probes,own_clients" summary:"35" label:"time until the majority writes (ms)" doc:"time from the beginning of the partition until the new leader acknowledges a write to the same key; the client sends it as soon as the new leader is active and accepts it"`
	MinorityKept   Number    `csv:"minority_kept" asked:"columns" is:"probes" kind:"share" hidden:"consul-server" requires:"isolation,probes,own_clients" label:"old leader's writes that took effect" doc:"1 if the write to the old leader has taken effect at any server by the end, else 0; empty for consul-server"`
	LevelMS        Number    `csv:"level_ms" unit:"ms" asked:"columns" is:"probes,lasting" family:"recovery" requires:"isolation,probes,own_clients" summary:"36" label:"time until all servers have the write (ms)" doc:"time from the end of the partition until the last server returns the majority's write in a local read; there is one read per probe interval"`
	MinorityAcks   Number    `csv:"minority_acknowledged" asked:"columns" is:"probes,window" requires:"isolation,probes,own_clients" label:"acknowledged writes in the minority" doc:"writes of probes, sent to servers on the old leader's side during the partition, and acknowledged at any time"`
	MinorityRefuse Number    `csv:"minority_refused" asked:"columns" is:"probes,window" requires:"isolation,probes,own_clients" label:"rejected writes in the minority" doc:"such writes that were rejected, and so certainly had no effect"`
	MinorityOpen   Number    `csv:"minority_unknown" asked:"columns" is:"probes,window" requires:"isolation,probes,own_clients" label:"uncertain writes in the minority" doc:"such writes with the answer unknown: they may or may not take effect"`
	MinorityMute   Number    `csv:"minority_unanswered" asked:"columns" is:"probes,window" requires:"isolation,probes,own_clients" label:"unanswered writes in the minority" doc:"such writes without an answer by the end of the trial"`
	FollowMS       Number    `csv:"follow_ms" unit:"ms" asked:"columns" is:"lasting,observed" family:"recovery" requires:"repair" summary:"37" label:"time until all servers follow (ms)" doc:"time from the first heal, resume or restart until all servers, observers included, serve under one leader and know of all earlier commits, to 1 ms. Live ZooKeeper does not report its commits, so a cut that it has not noticed gives 0."`
	RecoverMS      Number    `csv:"recover_ms" unit:"ms" asked:"columns" is:"probes,lasting,outside" family:"recovery" needs:"writers" requires:"repair" summary:"38" label:"failover time (ms)" doc:"time from the same fault until a write sent after it is acknowledged"`
	FollowVotes    Number    `csv:"follow_votes" asked:"columns" is:"lasting" needs:"message_events" requires:"repair" summary:"39" label:"votes by rejoining servers" doc:"votes cast during follow_ms by the servers that had been down, paused or isolated; after a partition, by those on the old leader's side"`
	FollowMessages Number    `csv:"follow_messages" asked:"columns" is:"lasting" needs:"message_events" requires:"repair" summary:"40" label:"messages of rejoining servers" doc:"messages to and from these servers during follow_ms, of the kinds that the column messages counts"`
	Terms          Number    `csv:"terms" asked:"observe" is:"inside" family:"stability" summary:"14" label:"new terms" doc:"increase in the highest term (Zab: epoch) of any running server, from the first fault to the end; includes terms without a winner"`
	LeaderChanges  Number    `csv:"leader_changes" asked:"observe" family:"stability" summary:"15" rank:"11" label:"leader changes" doc:"new leaders that could commit writes, from the first fault to the end"`
	DownMS         Number    `csv:"down_ms" unit:"ms" asked:"observe" is:"bursts,elects" family:"stability" needs:"probes" summary:"16" rank:"10" label:"write unavailability (ms)" doc:"write unavailability: the sum of all long gaps between acknowledged probe writes, from the first fault to the end of observe. A gap is long if it exceeds both two probe intervals and twice the typical latency, which is the median of the last 31 writes, capped at 0.5 s. To keep a slow disk from hiding its own gaps, a disk fault with fsync also caps the typical latency at 50 ms or its value at the first fault, whichever is higher."`
	Up             Number    `csv:"up" asked:"observe" is:"good" kind:"share" family:"stability" needs:"probes" label:"availability" doc:"availability: the fraction of that time outside such gaps"`
	Pressure       Number    `csv:"cpu_pressure" asked:"live" kind:"share" needs:"live" label:"CPU pressure" doc:"fraction of the trial, 0 to 1, in which a process on the machine waited for a core (/proc/pressure/cpu, some)"`
	LateMS         Number    `csv:"late_ms" unit:"ms" asked:"live" needs:"live" label:"packet lateness (ms)" doc:"with the switch or the relay: 99th percentile of how late delayed packets were delivered. With --hosts: the highest of any host, or by how much a fault was held up or a real delay has changed"`
	Reads          Number    `csv:"reads" asked:"workload" family:"throughput" doc:"answered reads, of those due in the [measured period](../measurement.md#clients)"`
	ReadsFailed    Number    `csv:"reads_failed" asked:"workload" is:"bursts" rank:"6" label:"failed reads" doc:"reads that were refused or timed out"`
	Writes         Number    `csv:"writes" asked:"workload" family:"throughput" doc:"acknowledged writes"`
	WritesFailed   Number    `csv:"writes_failed" asked:"workload" is:"bursts" rank:"7" label:"failed writes" doc:"writes that were refused, or whose result the client does not know"`
	ReadP50        Number    `csv:"read_p50_ms" unit:"ms" asked:"workload" is:"steady" family:"read_latency" needs:"reads" summary:"18" rank:"17" statistic:"median(read_latency_ms)" heading:"median read latency (ms)" label:"read latency (ms)" doc:"median latency of reads, from the time at which the read was due (open loop) or sent (closed loop). A failed read counts as longer than all others; a quantile that falls on one is empty."`
	ReadP99        Number    `csv:"read_p99_ms" unit:"ms" asked:"workload" is:"steady" family:"read_latency" needs:"reads" rank:"18" statistic:"quantile(read_latency_ms, 0.99)" heading:"p99 read latency (ms)" label:"p99 read latency (ms)" doc:"99th percentile of the same; empty below 1000 reads"`
	CommitP50      Number    `csv:"commit_p50_ms" unit:"ms" asked:"workload" is:"steady" family:"write_latency" needs:"writes" summary:"19" rank:"19" statistic:"median(write_latency_ms)" heading:"median write latency (ms)" label:"write latency (ms)" doc:"median latency of writes until the client has the acknowledgement, calculated like read_p50_ms"`
	CommitP99      Number    `csv:"commit_p99_ms" unit:"ms" asked:"workload" is:"steady" family:"write_latency" needs:"writes" rank:"20" statistic:"quantile(write_latency_ms, 0.99)" heading:"p99 write latency (ms)" label:"p99 write latency (ms)" doc:"99th percentile of the same; empty below 1000 writes"`
	Throughput     Number    `csv:"throughput_ops_s" unit:"1/s" asked:"workload" is:"steady,good" family:"throughput" summary:"17" rank:"14" label:"operations per second" doc:"answered reads and acknowledged writes per second, of those that end in the measured period"`
	Stale          Number    `csv:"stale" asked:"workload" is:"steady" kind:"share" family:"staleness" needs:"reads" summary:"20" rank:"16" label:"fraction of stale reads" doc:"fraction (0 to 1, not a count) of the trial's answered reads that were stale: a newer version had been acknowledged before the read began. The stale-read rate is mean(stale). The reads file has the count for each role."`
	VersionsMost   Number    `csv:"k_max" asked:"workload" family:"staleness" needs:"reads" label:"maximum staleness (versions)" doc:"largest number of versions by which a read was behind"`
	TimeP99        Number    `csv:"t_p99_ms" unit:"ms" asked:"workload" family:"staleness" needs:"reads" summary:"21" label:"p99 staleness (ms)" doc:"99th percentile of read staleness: the time since a newer version was acknowledged, or 0 for a fresh read; empty below 1000 reads"`
	TimeMost       Number    `csv:"t_max_ms" unit:"ms" asked:"workload" is:"steady,bursts" family:"staleness" needs:"reads" rank:"21" label:"maximum staleness (ms)" doc:"maximum staleness of any read"`
	LagP5          Number    `csv:"apply_lag_p5_ms" unit:"ms" asked:"workload" family:"visibility" needs:"simulation,own_simulator,writes,fixed_members" label:"p5 replication lag (ms)" doc:"simulated: 5th percentile of the time from the acknowledgement of a write until a follower applies it, over all writes and followers, including candidates; 0 if the follower applied it earlier (Kaplan-Meier estimate, accuracy 1%)"`
	LagP50         Number    `csv:"apply_lag_p50_ms" unit:"ms" asked:"workload" family:"visibility" needs:"simulation,own_simulator,writes,fixed_members" summary:"22" label:"replication lag (ms)" doc:"median of the same"`
	LagP95         Number    `csv:"apply_lag_p95_ms" unit:"ms" asked:"workload" family:"visibility" needs:"simulation,own_simulator,writes,fixed_members" summary:"23" label:"p95 replication lag (ms)" doc:"95th percentile of the same"`
	LagMost        Number    `csv:"apply_lag_max_ms" unit:"ms" asked:"workload" family:"visibility" needs:"simulation,own_simulator,writes,fixed_members" label:"maximum replication lag (ms)" doc:"maximum of the same; empty if a write that was not applied by the end had waited for longer"`
	ReadHops       Number    `csv:"read_hops" asked:"columns" is:"observed,window" kind:"amount" needs:"simulation,own_simulator,reads,no_probes" summary:"24" label:"hops per read" doc:"simulated, except hashicorp, with [workload]: mean number of consecutive messages from the request of a read to its answer, both included, over all servers that were asked"`
	ReadMessages   Number    `csv:"read_messages" asked:"columns" is:"observed,window" kind:"amount" needs:"simulation,own_simulator,reads,no_probes" summary:"26" label:"messages per read" doc:"messages between servers per finished read; for the same systems as read_hops"`
	WriteHops      Number    `csv:"write_hops" asked:"columns" is:"observed,window" kind:"amount" needs:"simulation,own_simulator,writes,no_probes" summary:"25" label:"hops per write" doc:"as read_hops, for writes"`
	WriteMessages  Number    `csv:"write_messages" asked:"columns" is:"observed,window" kind:"amount" needs:"simulation,own_simulator,writes,no_probes" summary:"27" label:"messages per write" doc:"as read_messages, for writes; a message that serves several writes counts once"`
	ResumeP50      Number    `csv:"resume_p50_ms" unit:"ms" asked:"columns" is:"lasting,observed,outside,elects" family:"resume" needs:"fault,workload" summary:"28" label:"recovery time of the median client (ms)" doc:"with [workload]: time from the fault until a client's first success with an operation that began after the fault; median over clients. A read does not count if a later request fails during the failover."`
	ResumeMost     Number    `csv:"resume_max_ms" unit:"ms" asked:"columns" is:"lasting,observed,outside,elects" family:"resume" needs:"fault,workload" summary:"29" label:"recovery time of the slowest client (ms)" doc:"the same for the last client"`
	WritesLost     Number    `csv:"writes_lost" asked:"columns" is:"observed,window,bursts,outside" needs:"live,history" summary:"41" label:"lost writes" doc:"zookeeper and mixed: acknowledged writes that a server has lost in this trial: it has later writes, but these are neither in its log nor in a snapshot. Other live systems: keys in which clients saw a loss. With this column, a lost write does not fail the run."`
	Settled        string    `csv:"settled" asked:"observe" family:"stability" needs:"probes" rank:"3" statistic:"share(settled != 'stable')" heading:"trials that end unstable" label:"final state" doc:"behaviour in the last third of that time. stable: writes were acknowledged under one or two leaders. livelock: there were two or more new leaders; or no write was acknowledged and there were two or more election rounds. deadlock: no write was acknowledged, without such activity. A trial that [ends in an outage](../measurement.md#longest-write-stall) is never stable: it counts as having no acknowledged write if the quorum is lost for good, and is otherwise unfinished."`
	Boot           Number    `csv:"boot" asked:"live" needs:"live" doc:"number of the first trial that ran after the same cluster start"`
	SplitVotes     Number    `csv:"split_votes" asked:"added" family:"election" hidden:"consul-server" summary:"7" rank:"22" statistic:"share(split_votes > 0)" heading:"elections with a split vote" label:"split votes" doc:"rounds without a winner in which two or more candidates that could reach a majority got votes, including their own. In Zab, each server's last vote counts. A failed pre-vote is not a round."`
	RefusedRounds  Number    `csv:"refused_rounds" asked:"added" family:"election" hidden:"consul-server" summary:"8" label:"rounds lost by a sole candidate" doc:"rounds that a sole candidate lost, for example because its log was shorter"`
	Outside        Number    `csv:"outside" asked:"observe" is:"added" family:"stability" label:"servers that neither lead nor follow" doc:"servers that ran during the whole last third of that time, but never led or followed, for example after a restart. A leader that has lost its majority and does not step down is not among them, and neither are its followers."`
	LeaderStayed   Number    `csv:"leader_stayed" asked:"added" is:"observed,window" kind:"share" needs:"fault" rank:"12" statistic:"share(leader_stayed == 0)" heading:"trials with a leader change" label:"surviving leaders" doc:"1 if the leader at the first fault (or at the one with measure = true) still leads at the end, 0 if it was replaced"`
	Cause          Number    `csv:"cause" asked:"added" needs:"fault" doc:"zero-based index of the [[fault]] [from which elect_ms is measured](faults.md#which-fault-a-failover-is-measured-from). If idle_faults lists the same index, the trial is excluded from statistics"`
	IdleFaults     string    `csv:"idle_faults" asked:"added" is:"observed,window" label:"faults without effect" doc:"numbers of the faults that had no effect in this trial, separated by spaces"`
	Safety         string    `csv:"safety" asked:"live" needs:"live" doc:"[result of the checks](invariants.md#live-trials) of replies and logs: passed, violated, or lost (with the column writes_lost). The check was incomplete with unanswered, too_large and uncompared."`
	CheckedOps     Number    `csv:"checked_ops" asked:"live" needs:"live" label:"checked operations" doc:"successful operations that these checks examined"`
	Roles          string    `csv:"roles" asked:"columns" is:"observed,window" requires:"roles" label:"servers in the groups" doc:"server IDs that 1, 2, ... in groups stood for in the last partition with a target, separated by spaces"`
	Declared       Number    `csv:"declared" asked:"declared" is:"observed" doc:"1 if the system is a [declared program](programs.md). Its columns on elections are empty, also in a censored trial"`
	Installed      Number    `csv:"snapshots_installed" asked:"columns" is:"observed,window" needs:"snapshots" summary:"42" label:"snapshots installed" doc:"snapshots that servers received from a leader and loaded, in the whole trial; empty without cluster.snapshot_entries"`
	StaleTime      Number    `csv:"stale_time_ms" unit:"ms" asked:"columns" is:"steady,observed,window" family:"staleness" needs:"reads,writes,follower_reads" requires:"random_arrivals" summary:"43" rank:"15" label:"staleness window (ms)" doc:"staleness window: the mean time after a write is acknowledged during which a new read at a follower or observer still returns an older value. It is an [estimate](../measurement.md#staleness-window), so use its mean over the trials. Needs [workload] with a rate and random arrivals. Empty if no key was both written and read at such a server."`
	LagMean        Number    `csv:"apply_lag_mean_ms" unit:"ms" asked:"columns" is:"observed,window" family:"visibility" needs:"simulation,own_simulator,writes,fixed_members" summary:"44" label:"per-write replication lag (ms)" doc:"as apply_lag_p50_ms, but the mean; empty if apply_lag_max_ms is"`
	ChangeMS       Number    `csv:"change_ms" unit:"ms" asked:"columns" is:"lasting,observed" needs:"change" summary:"45" label:"time from first to last change (ms)" doc:"time from the first fault of kind add or remove until the last commit of a change is acknowledged, including any pause between the changes; empty if all were refused. Such faults add this column, changes_refused and members."`
	ChangesRefused Number    `csv:"changes_refused" asked:"columns" is:"observed,window" summary:"46" label:"rejected changes" doc:"membership changes that the system rejected permanently"`
	Members        Number    `csv:"members" asked:"columns" is:"observed,window" summary:"47" label:"voters at the end" doc:"number of voters after the last acknowledged change"`
	CoreWait       Number    `csv:"core_wait_ms" unit:"ms" asked:"live" needs:"live" label:"scheduling delay (ms)" doc:"mean time that a runnable server thread waited for a core because of other work or a container's CPU limit; empty with cpu.quota"`
	Clusters       Number    `csv:"clusters" asked:"live" needs:"live" label:"parallel clusters" doc:"peak number of this run's live clusters that were running during the trial"`
	WarmupShort    Number    `csv:"warmup_short" asked:"added" is:"observed" kind:"share" needs:"warmup" label:"warm-ups that were too short" doc:"1 if the first client or fault came before all running servers had followed one leader, else 0. Empty if raftzab does not [check it](../measurement.md#the-start-of-a-trial)"`

	Refusals        string `csv:"refusals" asked:"changes" is:"added,observed,window" label:"rejection reasons" doc:"why membership changes were rejected, in the product's own words, separated by semicolons"`
	SessionsExpired Number `csv:"sessions_expired" asked:"columns" is:"observed,window" needs:"sessions,stock_clients" summary:"48" label:"expired sessions" doc:"stock clients of zookeeper: sessions that their clients found expired. It is a lower bound if a client has not reconnected by the end. With faults, such clients always have this column, and with [workload] also resume_p50_ms and resume_max_ms."`
	OwnWriteMissed  Number `csv:"own_write_missed" asked:"columns" is:"observed,window,outside" kind:"share" family:"staleness" needs:"reads,writes" requires:"workload" summary:"49" label:"fraction of reads missing own write" doc:"fraction of reads that missed the same client's last acknowledged write to that key. Only answered reads after such a write count. Only stock clients read and write in [one session](../findings/reads.md#do-clients-get-read-your-writes-consistency)."`

	MessagesByType      Number `csv:"messages_by_type" asked:"columns" is:"repeats" family:"election" needs:"message_events" label:"election messages" doc:"equals messages, and adds a column for each [type of message](../measurement.md#messages-and-packets), such as messages_request_vote."`
	BytesByType         Number `csv:"bytes_by_type" unit:"bytes" asked:"columns" is:"repeats" family:"election" needs:"message_events" label:"election traffic (bytes)" doc:"equals bytes, and adds columns such as bytes_notification."`
	WriteBytes          Number `csv:"write_bytes" unit:"bytes" asked:"columns" is:"observed,window" family:"write_traffic" needs:"simulation,writes,no_probes" summary:"60" label:"traffic per write (bytes)" doc:"simulated, with [workload] and without probes: size of the messages between servers per finished write, in the same model as bytes"`
	WriteMessagesByType Number `csv:"write_messages_by_type" asked:"columns" is:"observed,window" kind:"amount" family:"write_traffic" needs:"simulation,writes,no_probes" label:"messages per write" doc:"equals write_messages, but also exists for hashicorp, and adds columns such as write_messages_commit."`
	WriteBytesByType    Number `csv:"write_bytes_by_type" unit:"bytes" asked:"columns" is:"observed,window" family:"write_traffic" needs:"simulation,writes,no_probes" label:"traffic per write (bytes)" doc:"equals write_bytes, and adds columns such as write_bytes_proposal."`
	WirePackets         Number `csv:"wire_packets" asked:"columns" family:"election" needs:"live,switch" summary:"61" label:"packets per election" doc:"live, with the switch: [packets with data](../measurement.md#messages-and-packets) that servers sent to each other during elect_ms"`
	WireBytes           Number `csv:"wire_bytes" unit:"bytes" asked:"columns" family:"election" needs:"live,switch" summary:"62" label:"payload per election (bytes)" doc:"payload of these packets, excluding IP, TCP and UDP headers"`
	WireVotePackets     Number `csv:"wire_vote_packets" asked:"columns" family:"election" needs:"election_port,live,switch" summary:"63" label:"packets on the election port" doc:"zookeeper and mixed: the part of wire_packets that used the election port"`
	WireVoteBytes       Number `csv:"wire_vote_bytes" unit:"bytes" asked:"columns" family:"election" needs:"election_port,live,switch" summary:"64" label:"payload on the election port (bytes)" doc:"zookeeper and mixed: the part of wire_bytes that used the election port"`
	WriteWirePackets    Number `csv:"write_wire_packets" asked:"columns" is:"observed,window,outside" kind:"amount" family:"write_traffic" needs:"live,switch,writes,local_reads,no_probes" summary:"65" label:"packets per write" doc:"as wire_packets, but in the measured period of the workload, and per write acknowledged in this time. Heartbeats count too. Empty with probes, or with reads that are not local."`
	WriteWireBytes      Number `csv:"write_wire_bytes" unit:"bytes" asked:"columns" is:"observed,window,outside" family:"write_traffic" needs:"live,switch,writes,local_reads,no_probes" summary:"66" label:"payload per write (bytes)" doc:"as wire_bytes, for the packets of write_wire_packets"`

	LongestWait    Number `csv:"longest_wait_ms" unit:"ms" asked:"probes" is:"added,probes,lasting,observed,window,outside,elects" family:"outage_ms" needs:"fault,writers" summary:"5" rank:"2" label:"longest write stall (ms)" doc:"[longest write stall](../measurement.md#longest-write-stall): the longest period in which no new write could succeed, from the first fault on. It is a lower bound if the trial ends before the cluster has recovered."`
	FailedPreVotes Number `csv:"failed_prevotes" asked:"added" family:"election" systems:"raft,etcd,hashicorp,etcd-server,consul-server" summary:"8" rank:"23" statistic:"share(failed_prevotes > 0)" heading:"elections with a failed pre-vote" label:"failed pre-votes" doc:"Raft: failed pre-votes of servers that could reach a majority, from the fault until the winner's successful attempt began; empty if a registered system does not report them."`
	OutOfMemory    Number `csv:"out_of_memory_ms" unit:"ms" asked:"columns" is:"lasting,observed,good" systems:"zookeeper,mixed" needs:"live" requires:"observe" summary:"67" label:"time until out of memory (ms)" doc:"live ZooKeeper: time from the first fault (without faults, from the end of the warm-up) until a server logs an OutOfMemoryError. With this column, the error censors the trial instead of failing the run, and every trial starts new servers."`
	HeldTimeouts   Number `csv:"held_timeouts" asked:"columns" is:"observed,window" needs:"message_events" summary:"68" label:"timeouts held back" doc:"timeouts of a variant's TimeoutPolicy that ended after the warm-up, while the server still refused candidates; automatic for Raft variants"`
	ChangingMS     Number `csv:"changing_ms" unit:"ms" asked:"columns" is:"lasting,observed" needs:"change" summary:"69" label:"time spent reconfiguring (ms)" doc:"total time during which a membership change was pending: as change_ms, but without pauses, and with the time until a rejection. Automatic in your own scenarios."`
	NoMajority     Number `csv:"no_majority_ms" unit:"ms" asked:"columns" is:"observed,window,outside,bursts" label:"time without a majority (ms)" doc:"total time in which the faults left no voter running and connected to a majority; a lower bound if the trial ended in that state. Automatic in your own scenarios with faults or absent servers."`

	UnreadServers string `csv:"unread_servers" asked:"columns" is:"observed,window,outside" needs:"fault,reads,writes,local_reads" label:"servers without readers" doc:"servers that a fault had affected, and that then had [no readers](../scenarios.md#where-clients-write-and-read) although they could serve, separated by spaces. Automatic in your own scenarios."`

	Replies string `csv:"replies" asked:"columns" is:"observed,window" needs:"requests" label:"replies" doc:"reply to each [[request]], in the order of the file and separated by spaces: acknowledged, value=N for a read (0 if the key has none), refused, unknown (it may still take effect), unanswered, or unsent if there was no leader. Automatic with requests."`

	SurvivalMS Number `csv:"survival_ms" unit:"ms" asked:"columns" is:"lasting,observed" family:"election" needs:"fault,writers" summary:"70" rank:"13" label:"survival of the old leader (ms)" doc:"time from the fault or repair that ended the leadership until the old leader acknowledges its last write that was sent after it, or 0. elect_ms and outage_ms begin when it ends."`

	StaleReads Number `csv:"stale_reads" asked:"columns" is:"observed,window,bursts,outside" family:"staleness" needs:"fault,reads,writes" rank:"5" label:"stale reads" doc:"number of stale reads [from the first fault until the recovery](../measurement.md#what-clients-see-of-a-fault). Automatic in your own scenarios, unless their load is steady."`
	OldestRead Number `csv:"oldest_read_ms" unit:"ms" asked:"columns" is:"observed,window,bursts,outside" family:"staleness" needs:"fault,reads,writes" rank:"4" label:"oldest value read (ms)" doc:"maximum staleness of these reads, or 0"`

	ClockError Number `csv:"clock_error_ms" unit:"ms" asked:"hosts" needs:"live" label:"clock error (ms)" doc:"bound on the error of the time from a fault to an event at a server, such as the end of an election"`
	FaultLate  Number `csv:"fault_late_ms" unit:"ms" asked:"hosts" needs:"live" label:"fault lateness (ms)" doc:"longest time from a fault's scheduled time until the last host applied it. Only [a part of it](../hosts.md#what-is-measured) is an error, which clock_error_ms includes"`
	RealLoss   Number `csv:"real_loss" asked:"hosts" kind:"share" needs:"live" label:"real packet loss" doc:"fraction of packets that the real network lost, at the worst host"`
	SilenceMS  Number `csv:"silence_ms" unit:"ms" asked:"hosts" needs:"live" label:"longest silence (ms)" doc:"longest time in which one machine heard nothing from another, although they ping each other every 20 ms"`

	HostProblem string `csv:"host_problem" asked:"hosts" needs:"live" label:"problem of the hosts" doc:"the testbed problem that [disturbed](../hosts.md#what-is-measured) the trial, with its host and a remedy"`

	LateServers string `csv:"late_servers" asked:"added" is:"observed" label:"missing servers" doc:"running servers that did not follow the leader when the trial [began without them](../measurement.md#the-start-of-a-trial), separated by spaces"`
	States      string `csv:"states" asked:"added" is:"observed" doc:"[what is known](../data.md#missing-values) of the values that are not exact: lower bounds such as elect_ms>=4000, and reasons such as election:leader_stayed. Otherwise complete."`

	Counters []Counter `csv:"*"` // the last columns of a file; a counter without a value is missing here

	runs *twoRuns `csv:"*"` // only in old results; see upgrade_runs.go
}

// LacksFault reports whether the fault of the trial never found its target. See also [Trial.LeftOut].
func (t *Trial) LacksFault() bool {
	return t.Outcome == Censored && math.IsNaN(float64(t.ElectMS)) && slices.Contains(strings.Fields(t.IdleFaults), fmt.Sprint(t.Cause))
}

// NewTrial returns a row without measurements.
func NewTrial() Trial { return blankTrial }

var blankTrial = newBlankRow[Trial]()

// newBlankRow returns a row in which every Number is None.
func newBlankRow[T any]() (row T) {
	v := reflect.ValueOf(&row).Elem()
	for i := range v.NumField() {
		if f := v.Field(i); f.Type() == reflect.TypeFor[Number]() {
			f.SetFloat(float64(None))
		}
	}
	return row
}
