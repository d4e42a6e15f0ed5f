package generated

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/experiments/scenario"
	"raftzab/internal/fault"
)

// A feature is a system, a kind of fault, or a key of the schema. A key in [etcd] counts as the same key in [raft].
func allFeatures() []string {
	names := []string{"system=raft", "system=zab", "system=etcd"}
	for kind := range fault.AllKinds {
		names = append(names, fmt.Sprint("kind=", kind))
	}
	for _, key := range scenario.Keys() {
		if !isExcused(key) && !isAmong(key, []string{"title", "question", "seed", "run[0].", "etcd."}) {
			names = append(names, key)
		}
	}
	return names
}

// These lists have names as in notDrawn.
var (
	ofZab     = []string{"system=zab", "zab.", "cluster.shuffle"}
	ofEtcd    = []string{"system=etcd", "raft.forward", "raft.ticks"}
	ofOurRaft = []string{"system=raft", "raft.candidate_timeout", "raft.disconnect_timeout", "raft.clock_drift",
		"raft.max_stale", "raft.caught_up", "raft.commit_notice", "raft.backtrack", "raft.max_entries", "raft.chunk_size", "raft.trailing"}
	ofAnyRaft   = []string{"system=raft", "system=etcd", "raft.", "kind=transfer", "node[0].election_timeout", "node[0].term"}
	ofStaging   = []string{"cluster.behind", "fault[0].phase"}
	ofAbsence   = []string{"cluster.absent", "kind=start"}
	ofRegions   = []string{"cluster.regions", "network.rtt", "clients.region", "readers.region", "writers.region"}
	ofDatagrams = []string{"network.channel", "network.duplicate", "network.reorder",
		"link[0].duplicate", "link[0].reorder", "fault[0].duplicate", "fault[0].reorder"}
)

// conflicts lists the pairs that are not valid, by reason: package scenario refuses them, or one key has no effect. Each
// feature of the first list excludes each one of the second list.
var conflicts = map[string][2][]string{
	"only Raft has it":     {ofZab, slices.Concat(ofAnyRaft, ofStaging)},
	"only our Raft has it": {ofEtcd, ofOurRaft},
	"etcd/raft has no snapshots here, and needs its disk": {ofEtcd, {"cluster.snapshot_entries", "fault[0].empty_disk"}},
	"it needs streams":             {ofDatagrams, {"system=zab", "zab.", "cluster.shuffle", "kind=reset", "raft.forward", "raft.disconnect_timeout"}},
	"it needs all servers":         {ofAbsence, {"cluster.behind", "fault[0].phase", "zab.first_leader"}},
	"staging needs fixed members":  {ofStaging, {"kind=add", "kind=remove", "fault[0].role"}},
	"clients make the logs equal":  {ofStaging, {"workload.", "writers.", "readers."}},
	"it names particular servers":  {{"cluster.leader_first"}, slices.Concat(ofAbsence, ofRegions)},
	"leases need equal timeouts":   {{"raft.clock_drift"}, {"node[0].election_timeout"}},
	"both choose the first leader": {{"cluster.leader"}, {"zab.first_leader"}},
	"both choose the clients":      {{"clients.region"}, {"clients.delay"}},
	"both choose the readers":      {{"readers.region"}, {"readers.delay"}},
	"both choose the writers":      {{"writers.region"}, {"writers.delay"}},
}

func isValidPair(a, b string) bool {
	for _, c := range conflicts {
		if (isAmong(a, c[0]) && isAmong(b, c[1])) || (isAmong(b, c[0]) && isAmong(a, c[1])) {
			return false
		}
	}
	return true
}

// A pairTable records which pairs of features have been in one scenario.
type pairTable struct {
	names   []string
	index   map[string]int
	covered [][]bool
	valid   int // number of valid pairs
	missing int // number of valid pairs that are not covered
}

func newPairTable() *pairTable {
	p := &pairTable{names: allFeatures(), index: map[string]int{}}
	for i, name := range p.names {
		p.index[name] = i
		p.covered = append(p.covered, make([]bool, i))
	}
	p.valid = len(p.list(false, true))
	p.missing = p.valid
	return p
}

// newPairs returns the pairs of a scenario that are not covered yet.
func (p *pairTable) newPairs(g *generator) (pairs [][2]int) {
	var features []int
	add := func(name string) {
		if i, ok := p.index[name]; ok && !slices.Contains(features, i) {
			features = append(features, i)
		}
	}
	add("system=" + g.system)
	for _, s := range g.sections {
		add("kind=" + s.get("kind"))
		prefix := strings.Replace(s.prefix(), "etcd.", "raft.", 1)
		for _, k := range s.keys {
			add(prefix + k[0])
		}
	}
	slices.Sort(features)
	for n, i := range features {
		for _, j := range features[:n] {
			if !p.covered[i][j] {
				pairs = append(pairs, [2]int{i, j})
			}
		}
	}
	return pairs
}

func (p *pairTable) cover(g *generator) {
	for _, pair := range p.newPairs(g) {
		p.covered[pair[0]][pair[1]] = true
		if isValidPair(p.names[pair[0]], p.names[pair[1]]) {
			p.missing--
		}
	}
}

func (p *pairTable) list(covered, valid bool) (pairs []string) {
	for i, a := range p.names {
		for j, b := range p.names[:i] {
			if p.covered[i][j] == covered && isValidPair(a, b) == valid {
				pairs = append(pairs, a+" with "+b)
			}
		}
	}
	return pairs
}
