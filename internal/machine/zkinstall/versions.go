package zkinstall

import (
	"fmt"
	"slices"
	"strings"
)

// oldest is the oldest ZooKeeper whose log and settings the harness understands.
const oldest = "3.6"

// The release that the set-up downloads.
const (
	Recommended   = "3.9.7"
	ApacheArchive = "https://archive.apache.org/dist/zookeeper"
	ArchivePath   = "/zookeeper-" + Recommended + "/apache-zookeeper-" + Recommended + "-bin.tar.gz"
	ArchiveSHA512 = "69ce6bf0b6df9a9ecdf080bdc15758eef97ef176a88f1408214f2327fe6e5349" +
		"fedf738031977e6fc2f52cb636b45779653389a6bfda75be9c82dd3e72f24f25"
)

// A lossBug loses acknowledged writes in a range of versions. The range ends at the first release whose tag in ZooKeeper's
// repository contains the fix. A bug without such a release has a workaround instead.
type lossBug struct {
	name, from, fixed, workaround string

	needsSnapshot bool // all bugs need a server that catches up, and some need it to catch up from a snapshot
}

func (b lossBug) affects(version string) bool {
	return !before(version, b.from) && (b.fixed == "" || before(version, b.fixed))
}

var lossBugs = []lossBug{
	// A follower logs the leader's history only after the leader has begun to serve.
	{name: "ZOOKEEPER-3911", from: oldest, fixed: "3.6.3"},
	// A follower keeps transactions only in memory, and loses them when it restarts.
	{name: "ZOOKEEPER-4409", from: oldest, fixed: "3.9.3"},
	// A follower accepts the new epoch before its history is durable, and can then win with a short log.
	{name: "ZOOKEEPER-4785", from: oldest, fixed: "3.8.5"},
	{name: "ZOOKEEPER-4785", from: "3.9.0", fixed: "3.9.2"},
	// A server that has caught up has a gap in its committed log, and propagates the gap when it leads.
	{name: "ZOOKEEPER-4925", from: "3.9.3", fixed: "3.9.4"},
	// A snapshot transfer leaves a gap in the log on disk, from which the server later synchronizes others.
	{name: "ZOOKEEPER-2846", from: oldest, workaround: "-Dzookeeper.snapshotSizeFactor=-1", needsSnapshot: true},
}

// LossBugs describes the known data-loss bugs of a ZooKeeper version, each with its fix or workaround.
func LossBugs(version string) (all []string) {
	for _, bug := range lossBugs {
		switch {
		case !bug.affects(version):
		case bug.fixed == "":
			all = append(all, fmt.Sprintf("%s (no release fixes it; workaround: %s)", bug.name, bug.workaround))
		default:
			all = append(all, fmt.Sprintf("%s (fixed in %s)", bug.name, bug.fixed))
		}
	}
	return all
}

// A Loss describes the circumstances in which writes went missing from the logs of an ensemble.
type Loss struct {
	Version  string
	JVMFlags []string
	CaughtUp bool // a server has joined or rejoined the ensemble since the first write
	Snapshot bool // for each of the writes, some server has received it in a snapshot instead of logging it
}

// IsExplained reports whether the circumstances include everything that some known bug needs.
func (l Loss) IsExplained() bool {
	return l.CaughtUp && slices.ContainsFunc(lossBugs, func(b lossBug) bool {
		isAvoided := b.workaround != "" && slices.Contains(l.JVMFlags, b.workaround)
		return b.affects(l.Version) && !isAvoided && (l.Snapshot || !b.needsSnapshot)
	})
}

// DescribeBugs returns a phrase that can follow "ZooKeeper VERSION has".
func DescribeBugs(version string) string {
	return "known data-loss bugs: " + strings.Join(LossBugs(version), ", ")
}

// ExplainLoss returns two sentences on a lost write. They list all possible causes, because the logs do not reveal the bug.
func ExplainLoss(version string) string {
	return fmt.Sprintf("ZooKeeper %s lost acknowledged writes. Possible causes include %s.",
		version, strings.Join(LossBugs(version), ", "))
}

// CheckVersion returns an error if a ZooKeeper version is too old. It ignores a suffix, such as a package's revision.
func CheckVersion(version string) error {
	if before(version, oldest) {
		return fmt.Errorf("ZooKeeper %s is too old; %s or later is needed", version, oldest)
	}
	return nil
}

func before(a, b string) bool { return slices.Compare(numbers(a), numbers(b)) < 0 }

func numbers(version string) []int {
	v := make([]int, 3)
	fmt.Sscanf(version, "%d.%d.%d", &v[0], &v[1], &v[2]) // missing parts stay 0
	return v
}
