package outline

import (
	"slices"
	"strings"

	"raftzab/analysis/headline"
)

// topics assigns each built-in scenario to one topic. The command list, the report and experiments/README.md have this order.
var topics = []struct {
	title string
	names []string
}{
	// After the main scenarios and their explanation come six that are only simulated, and take at most a minute.
	{"Start here", slices.Concat(headline.Scenarios, []string{headline.Explanation}, strings.Fields(`
		crossover split-votes election-conditions partial-partitions stale-leader wan-commits`))},
	{"Failover", strings.Fields(`
		election-latency election-size-delay wan-elections find-leader prevote-failover early-elections early-elections-range
		default-failover server-failover application-failover zookeeper-failover mixed-failover hung-disk hung-disk-load
		map tail late-vote lossy-stalls`)},
	{"Timeouts and spurious elections", strings.Fields(`
		timeouts choose-timeout equal-risk heartbeats lossy-elections progress prevote-rejoin`)},
	{"Votes and rounds", strings.Fields(`
		conversations promises split-votes-range message-complexity who-wins finalize-wait election-servers
		initial-terms stale-logs`)},
	{"Reads and observers", strings.Fields(`
		read-staleness failover-reads bounded-reads own-writes commit-notice pause-stale-reads sync-limits
		observers observers-live observers-election observer-regions`)},
	{"Writes and throughput", strings.Fields(`
		any-server hops commit-messages read-share throughput-over-time`)},
	{"Partitions", strings.Fields(`
		partition failed-write bad-link all-partitions real-partitions standstill connected-failover follow-conditions`)},
	{"Recovery and safety", strings.Fields(`
		recovery recovery-rto returning-leader late-joiner log-repair snapshot-loop two-restarts zookeeper-lost-writes
		zk4925 zk2846 live-chaos snapshot-chaos mixed-chaos`)},
	{"Replacing and restarting servers", strings.Fields(`
		rolling-restart wait-for-catch-up replace-server catch-up remove-leader removed-server promote-observer
		unknown-candidate stuck-transfer`)},
	{"Real servers without injected delay", headline.OnLoopback},
	{"Simulator vs. real servers", strings.Fields(`
		live-failover live-power-off live-read-staleness live-recovery zab-phases timeout-check saturation`)},
	{"Simulator vs. the literature", strings.Fields(`
		raft-figure16 published-wide-area published-partitions published-throughput`)},
}

// A Group is the scenarios of one topic.
type Group[S any] struct {
	Title     string
	Scenarios []S
}

// ByTopic groups scenarios, and omits empty topics. The last topic has the scenarios whose names are not built in.
func ByTopic[S any](scenarios []S, nameOf func(S) string) []Group[S] {
	var all []Group[S]
	rest := slices.Clone(scenarios)
	for _, topic := range topics {
		group := Group[S]{Title: topic.title}
		for _, name := range topic.names {
			if i := slices.IndexFunc(rest, func(s S) bool { return nameOf(s) == name }); i >= 0 {
				group.Scenarios = append(group.Scenarios, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
		all = append(all, group)
	}
	all = append(all, Group[S]{"Your own scenarios", rest})
	return slices.DeleteFunc(all, func(t Group[S]) bool { return len(t.Scenarios) == 0 })
}
