package headline_test

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/scenario/headline"
)

var (
	settings = flag.Int("settings", 2, "number of drawn settings for each statement")
	first    = flag.Int("first", 1, "seed of the first setting")
)

// drawSetting draws from the range of an answer.
func drawSetting(answer string, r *rand.Rand) setting {
	s := setting{seed: r.Uint32(), servers: 3 + 2*r.IntN(2), jitter: between(r, 0.01, 0.2)}
	switch answer {
	case "failover":
		s.fault, s.probes, s.delay, s.timeout = "crash", true, between(r, 1, 10), between(r, 100, 2000)
	case "election-rounds":
		s.fault, s.timeout = "crash", between(r, 150, 2000)
		s.delay = between(r, 1, min(70, s.timeout/5))
	case "stale-reads":
		s.delay, s.timeout, s.writers = between(r, 2, 40), between(r, 300, 1000), "leader"
		s.writes, s.reads, s.keys = between(r, 10, 200), between(r, 200, 2000), int(math.Round(between(r, 1, 100)))
	}
	return s
}

// A statement is a part of an answer. It holds in a setting if its margin is positive.
type statement struct {
	says    string
	systems string // each setting tests one of them; zookeeper is the model, and etcd is etcd/raft
	margin  func(x simulator, s setting, system string, r *rand.Rand) estimate
}

var statements = map[string][]statement{
	"failover": {
		{"Zab recovers faster than Raft if T is 300 ms or more", "raft", func(x simulator, s setting, raft string, r *rand.Rand) estimate {
			s.timeout = between(r, 300, 2000)
			return x.outage(s, raft).above(x.outage(s, "zab"))
		}},
		{"Raft is faster if T is 150 ms or less", "raft", func(x simulator, s setting, raft string, r *rand.Rand) estimate {
			s.timeout = between(r, 100, 150)
			return x.outage(s, "zab").above(x.outage(s, raft))
		}},
		{"such as a power cut, Raft is faster than Zab", "raft", fasterAfterSilence},
		{"slower than Zab if T is 1 s or more", "hashicorp", func(x simulator, s setting, raft string, r *rand.Rand) estimate {
			s.fault, s.timeout = []string{"crash", "power-off"}[r.IntN(2)], between(r, 1000, 2000)
			return x.outage(s, raft).above(x.outage(s, "zab"))
		}},
		{"notice without waiting for their timeout", "zab zookeeper", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			drawn := x.outage(s, system)
			s.timeout = 2100 - s.timeout
			return x.outage(s, system).near(drawn, drawn.value/10)
		}},
		{"always wait for a timeout", "raft hashicorp", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.mean(s, system, "detect_ms").above(exactly(s.timeout))
		}},
		{"hashicorp/raft waits longer", "hashicorp", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.mean(s, system, "elect_ms").above(x.mean(s, "raft", "elect_ms"))
		}},
		{"Zab waits 200 ms", "zab", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.mean(s, system, "vote_ms").near(exactly(225), 25)
		}},
	},
	"election-rounds": {
		{"nearly always need one round", "zab zookeeper", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return exactly(0.02).above(x.severalRounds(s, system))
		}},
		{"sometimes need more", "raft hashicorp", func(x simulator, s setting, system string, r *rand.Rand) estimate {
			s.servers, s.timeout = 3, between(r, 150, 350)
			s.delay = s.timeout / 5
			return x.severalRounds(s, system)
		}},
		{"about 2 × delay / W", "raft", func(x simulator, s setting, _ string, r *rand.Rand) estimate {
			s.width = between(r, max(5*s.delay, s.timeout/2), 2*s.timeout)
			return x.followsRule(s, 2*s.delay/s.width)
		}},
		{"W = 1 s, the probability is 0.2 % in one city (delay 1 ms)", "raft", func(x simulator, s setting, _ string, _ *rand.Rand) estimate {
			s.timeout, s.delay = 1000, 1
			return x.followsRule(s, 0.002)
		}},
		{"14 % between continents (delay 70 ms)", "raft", func(x simulator, s setting, _ string, _ *rand.Rand) estimate {
			s.timeout, s.delay = 1000, 70
			return x.followsRule(s, 0.14)
		}},
		{"With five servers, the probability is lower", "raft", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			s.servers = 5
			return exactly(1.6 * s.delay / s.timeout).above(x.severalRounds(s, system)) // below the tolerance of the rule
		}},
		{"votes can split if two servers time out less than one delay apart", "raft", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return exactly(0.02).above(x.shareAbove(s, system, "refused_rounds", 0)) // the other reason for a lost round
		}},
		{"A Zab server changes its vote", "zab", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.mean(s, system, "votes").above(exactly(float64(s.servers - 1)))
		}},
	},
	"stale-reads": {
		{"followers still return the old value for some time", "zab zookeeper etcd", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.staleTime(s, system)
		}},
		{"at most about one delay", "zab zookeeper etcd", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return exactly(1.25 * s.delay).above(x.staleTime(s, system))
		}},
		{"it is longer", "raft hashicorp", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.staleTime(s, system).above(x.staleTime(s, "zab"))
		}},
		{"especially if writes are rare", "raft hashicorp", func(x simulator, s setting, system string, r *rand.Rand) estimate {
			rare := s
			rare.writes, s.writes = between(r, 10, 20), between(r, 100, 200)
			return x.staleTime(rare, system).above(x.staleTime(s, system))
		}},
		{"The number of keys and the rate of reads do not change", "raft zab", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			drawn := x.staleTime(s, system)
			s.keys, s.reads = 2, 300
			return drawn.near(x.staleTime(s, system), drawn.value/4)
		}},
		{"less than a fifth of the delay", "zab zookeeper", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			s.writers = "followers"
			return exactly(s.delay / 5).above(x.staleTime(s, system))
		}},
		{"announce each commit immediately", "zab zookeeper etcd", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			return x.mean(s, system, "apply_lag_mean_ms").near(exactly(s.delay), s.delay/4)
		}},
		{"announce it with their next message", "raft", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			s.raft = `, commit_notice = "eager"` // removes the difference from Zab
			return x.mean(s, system, "apply_lag_mean_ms").near(exactly(s.delay), s.delay/4)
		}},
	},
}

func (x simulator) outage(s setting, system string) estimate { return x.mean(s, system, "outage_ms") }

func (x simulator) staleTime(s setting, system string) estimate {
	return x.mean(s, system, "stale_time_ms")
}

func (x simulator) severalRounds(s setting, system string) estimate {
	return x.shareAbove(s, system, "rounds", 1)
}

// followsRule allows a fifth of the predicted share, and half a percentage point.
func (x simulator) followsRule(s setting, share float64) estimate {
	s.servers = 3
	return x.severalRounds(s, "raft").near(exactly(share), share/5+0.005)
}

func fasterAfterSilence(x simulator, s setting, system string, _ *rand.Rand) estimate {
	s.fault = "power-off"
	return x.outage(s, "zab").above(x.outage(s, system))
}

// counterexample tests a statement with the setting of a seed. It returns "" if the statement holds.
func (c statement) counterexample(t *testing.T, answer string, seed int) string {
	systems := strings.Fields(c.systems)
	system, s := systems[seed%len(systems)], drawSetting(answer, rand.New(rand.NewPCG(uint64(seed), 1)))
	m := decide(t, func(x simulator) estimate { return c.margin(x, s, system, rand.New(rand.NewPCG(uint64(seed), 2))) })
	if m.value > 0 {
		return ""
	}
	return fmt.Sprintf("-first %d: %s misses by %.3g ± %.2g, starting from %+v", seed, system, -m.value, m.err, s)
}

func TestEachStatementHoldsInItsRange(t *testing.T) {
	for answer, all := range statements {
		for _, c := range all {
			t.Run(answer+"/"+c.says, func(t *testing.T) {
				t.Parallel()
				for i := range *settings {
					if text := c.counterexample(t, answer, *first+i); text != "" {
						t.Errorf("the statement has a counterexample: %s", text)
					}
				}
			})
		}
	}
}

func TestEachSentenceHasAStatement(t *testing.T) {
	for name, a := range headline.Answers {
		text := a.Result + " " + a.Reason
		for sentence := range strings.SplitSeq(text, ". ") {
			if !slices.ContainsFunc(statements[name], func(c statement) bool { return strings.Contains(sentence, c.says) }) {
				t.Errorf("%s: no statement tests %q", name, sentence)
			}
		}
		for _, c := range statements[name] {
			if !strings.Contains(text, c.says) {
				t.Errorf("%s does not say %q", name, c.says)
			}
		}
	}
}

func TestStatementsThatNeedOneSettingAreRejected(t *testing.T) {
	for answer, c := range map[string]statement{
		"failover": {"hashicorp/raft is faster than Zab after a silent failure", "hashicorp", fasterAfterSilence},
		"election-rounds": {"Raft's share is 42 % at 70 ms", "raft", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			s.delay, s.timeout = 70, max(300, s.timeout)
			return x.severalRounds(s, system).near(exactly(0.42), 0.1)
		}},
		"stale-reads": {"Zab's share of stale reads is 44 points below Raft's", "raft", func(x simulator, s setting, system string, _ *rand.Rand) estimate {
			s.servers, s.delay, s.writes = 3, 0.5, 50*float64(s.keys)
			return x.mean(s, system, "stale").above(x.mean(s, "zab", "stale")).near(exactly(0.44), 0.1)
		}},
	} {
		text := ""
		for seed := 1; seed <= 10 && text == ""; seed++ {
			text = c.counterexample(t, answer, seed)
		}
		if text == "" {
			t.Errorf("not rejected: %s", c.says)
		}
		t.Logf("%s: %s", c.says, text)
	}
}

// A read needs 0.2 ms to reach its follower, so clients see the old value for that much less than the true lag.
func TestTheStaleTimeIsTheTrueLagWithAnyKeysAndReads(t *testing.T) {
	for _, system := range []string{"raft", "zab"} {
		for _, keys := range []int{2, 50} {
			for _, reads := range []float64{300, 1900} {
				s := setting{seed: 1, servers: 3, delay: 5, jitter: 0.2, timeout: 300, keys: keys, writes: 100, reads: reads, writers: "leader"}
				m := decide(t, func(x simulator) estimate {
					lag := x.mean(s, system, "apply_lag_mean_ms").above(exactly(0.2))
					return x.staleTime(s, system).near(lag, lag.value/10)
				})
				if !(m.value > 0) {
					t.Errorf("%s, %d keys, %g reads a second: %.2f ms beyond the tolerance", system, keys, reads, -m.value)
				}
			}
		}
	}
}
