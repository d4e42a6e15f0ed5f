package headline

// An Answer is the answer to a main question, worded as in README.md. The tests of this package check each
// sentence in the simulator, with settings that they draw from the range.
type Answer struct {
	Result, Reason, Range string
}

// Terms explains the words that the answers use.
const Terms = "The names Raft and Zab mean our two implementations. Raft and hashicorp/raft draw their election timeout between T and 2T. " +
	"Zab and ZooKeeper get a fixed timeout of 1.5T. The delay is the one-way time between servers."

// Answers holds the answer of each main scenario.
var Answers = map[string]Answer{
	"failover": {
		Result: "After the leader's process crashes, Zab recovers faster than Raft if T is 300 ms or more. " +
			"Raft is faster if T is 150 ms or less. " +
			"After a silent failure, such as a power cut, Raft is faster than Zab. " +
			"After either failure, hashicorp/raft is slower than Zab if T is 1 s or more.",
		Reason: "A crash closes connections, which Zab and ZooKeeper notice without waiting for their timeout. " +
			"Raft and hashicorp/raft always wait for a timeout. With the same T, hashicorp/raft waits longer than Raft. " +
			"In each election, Zab waits 200 ms for a candidate with newer data.",
		Range: "This answer holds for three or five servers, delays of 1-10 ms, and T of 0.1-2 s.",
	},
	"election-rounds": {
		Result: "Zab and ZooKeeper nearly always need one round. Raft and hashicorp/raft sometimes need more. " +
			"With three servers, Raft needs more with a probability of about 2 × delay / W, where W is the width of its timeout range (here W = T). " +
			"For W = 1 s, the probability is 0.2 % in one city (delay 1 ms). It is 14 % between continents (delay 70 ms). " +
			"With five servers, the probability is lower.",
		Reason: "A Raft server votes once per round, so votes can split if two servers time out less than one delay apart. " +
			"A Zab server changes its vote until a majority agrees.",
		Range: "This answer holds for a crashed leader, three or five servers with equal logs, and T of 0.15-2 s. " +
			"The delay must be 1-70 ms, and at most a fifth of T and of W.",
	},
	"stale-reads": {
		Result: "After a client receives the leader's acknowledgement of a write, followers still return the old value for some time. " +
			"In Zab, ZooKeeper and etcd, the mean of this stale time is at most about one delay. " +
			"In Raft and hashicorp/raft it is longer, especially if writes are rare. " +
			"The number of keys and the rate of reads do not change the stale time. " +
			"If a follower forwards the write (Zab, ZooKeeper, etcd), the acknowledgement comes later, " +
			"so the mean stale time is less than a fifth of the delay.",
		Reason: "The leaders of Zab, ZooKeeper and etcd announce each commit immediately. " +
			"Raft and hashicorp/raft announce it with their next message.",
		Range: "This answer holds for three or five servers, delays of 2-40 ms, 10-200 writes per second, and 1-100 keys. " +
			"Clients are 0.2 ms from their server. Followers answer from their own state, which is not etcd's default.",
	},
}
