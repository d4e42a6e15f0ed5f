package table

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// simulate runs each cell of a scenario with three voters.
func simulate(t *testing.T, seed, trials int, systems, keys string) (cells []testCell) {
	t.Helper()
	text := fmt.Sprintf("seed = %d\nrun = [{mode = 'sim', systems = [%s], trials = %d}]\n", seed, systems, trials) +
		"conditions = 'equal'\ncluster.voters = 3\n" + strings.ReplaceAll(keys, "; ", "\n")
	s, err := scenario.LoadText("test.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range s.Cells {
		c := testCell{Cell: spec}
		collect := func(_ int, r *run.TrialResult) {
			c.trials, c.reads = append(c.trials, slices.Clone(r.Rows)), append(c.reads, r.Reads...)
			c.latencies = append(c.latencies, r.Latencies...)
		}
		if _, err := run.Run(t.Context(), &spec, run.Options{Jobs: 1, Ended: collect}); err != nil {
			t.Fatal(err)
		}
		cells = append(cells, c)
	}
	return cells
}

const (
	raftAndZab = "'raft', 'zab'"
	jitter     = "network.delay = 'uniform(4ms, 6ms)'; "
	crash      = "fault = [{at = 'uniform(2s, 2.5s)', kind = 'crash', target = 'leader'}]; "
	harmless   = "fault = [{at = 'uniform(2s, 2.5s)', kind = 'disk', fsync = '0s', target = 'follower'}]; "
)

// changes matches the entries of a column Δ, in a table with one setting and two systems.
var changes = regexp.MustCompile(`(?m)  ((?:[≥≤] )?[-+~?])[\d.]*(?:%|pt)? ?[¹²³⁴]?(?:  |$)|  ([\d.]+×)[¹²³⁴]?(?:  |$)`)

// directionsIn returns "+", "-", "~" or "?" for each comparison.
func directionsIn(text string) (all string) {
	for _, m := range changes.FindAllStringSubmatch(text, -1) {
		sign := cmp.Or(m[1], "+")
		all += sign[len(sign)-1:]
	}
	return all
}

func showsDifference(text string) bool { return strings.ContainsAny(directionsIn(text), "+-") }

func tableOf(measures ...string) string {
	return fmt.Sprintf("figure = [{name = 'f', mark = 'table', measures = ['%s']}]", strings.Join(measures, "', '"))
}

func TestAFaultWithoutEffectShowsNoDifferenceInUnavailability(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for seed := range 20 {
		interval, delay := 2<<random.IntN(8), 100+random.IntN(20_000)
		keys := fmt.Sprintf("observe = '2s'; probe.interval = '%dms'; network.delay = 'uniform(%dus, %dus)'; ",
			interval, delay, 2*delay)
		fsync := fmt.Sprintf("'%dms'", 10*(seed%2))
		disk := "disk.fsync = " + fsync + "; " + strings.Replace(harmless, "'0s'", fsync, 1)
		figure := tableOf("median(longest_wait_ms)", "mean(longest_wait_ms) / 1000", "sum(longest_wait_ms)", "mean(outage_ms)",
			"mean(down_ms)", "mean(up)")
		text := printCells(figure, simulate(t, seed+1, 8, raftAndZab, keys+disk)...)
		if showsDifference(text) || !strings.Contains(text, "longest write stall") {
			t.Errorf("%s shows a difference, or lacks the longest wait:%s", keys, text)
		}
	}
}

// randomElections returns times whose level, spread and censoring vary, so that all findings occur.
func randomElections(random *rand.Rand, system string, mode run.Mode) testCell {
	level, spread := []float64{100, 100.5, 101.005, 300}[random.IntN(4)], []float64{0, 1, 100}[random.IntN(3)]
	limit := []float64{90, 250, 1e9, 1e9}[random.IntN(4)]
	c := elections(system, mode, make([]results.Number, 12)...)
	for _, rows := range c.trials {
		ms := level + spread*random.ExpFloat64()
		rows[0].ElectMS, rows[0].Rounds = results.Number(ms), results.Number(1+int(ms/200))
		if ms > limit {
			rows[0].Outcome, rows[0].ElectMS, rows[0].States = results.Censored, results.None, fmt.Sprint("elect_ms>=", limit)
		}
	}
	return c
}

func TestSwappingTheSystemsMirrorsEachConclusion(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	mirror := strings.NewReplacer("+", "-", "-", "+")
	figure := tableOf("mean(elect_ms)", "median(elect_ms)", "share(rounds > 1)", "1000 - mean(elect_ms)")
	var seen string
	for i := range 60 {
		mode := []run.Mode{run.Sim, run.Live}[i%2]
		a, b := randomElections(random, "raft", mode), randomElections(random, "zab", mode)
		forward, backward := printCells(figure, a, b), printCells(figure, b, a)
		found := directionsIn(forward)
		if found != mirror.Replace(directionsIn(backward)) {
			t.Fatal(forward, "is not mirrored by", backward)
		}
		seen += found
	}
	for finding := range strings.SplitSeq("+-~?", "") {
		if !strings.Contains(seen, finding) {
			t.Errorf("no sample gives %q", finding)
		}
	}
}

// respell turns each pair of braces into zero to two pairs of brackets, and varies the spaces.
func respell(random *rand.Rand, pattern string) (text string) {
	var open []int
	for _, r := range pattern {
		switch n := random.IntN(3); r {
		case '{':
			text, open = text+strings.Repeat("( ", n), append(open, n)
		case '}':
			text, open = text+strings.Repeat(")", open[len(open)-1]), open[:len(open)-1]
		case ' ':
			text += strings.Repeat(" ", n)
		default:
			text += string(r)
		}
	}
	return text
}

func TestSpacesAndRedundantBracketsChangeNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 3))
	cells := simulate(t, 1, 40, raftAndZab, "network.delay = 'uniform(20ms, 30ms)'; "+crash)
	for _, pattern := range []string{
		" {elect_ms} ", " {share ({{rounds} > {1}})}", "{{0.001} * {mean( {elect_ms} )}}", "{quantile( {elect_ms} , {0.75} )}",
		"{mean({{vote_ms} / ({detect_ms} + vote_ms)})}", "{{mean(elect_ms)} - {mean(detect_ms)}}", "{n (rounds)}",
		"{median ({where ({elect_ms}, {rounds == 1})})}", "{share({{rounds > 9} && {votes > 0}})}",
	} {
		want := printCells(figureOf(strings.NewReplacer("{", "", "}", "", " ", "").Replace(pattern)), cells...)
		for range 6 {
			y := respell(random, pattern)
			if got := printCells(figureOf(y), cells...); got != want {
				t.Fatalf("%s gives%swant%s", y, got, want)
			}
		}
	}
}

func TestTheTableShowsWhatHappened(t *testing.T) {
	const load = jitter + "observe = '2s'; workload = {clients = 3, rate = 100}; "
	const hungDisk = jitter + "observe = '2s'; readers.attach = 'followers'; raft.election_timeout = '5s-10s'; " +
		"fault = [{at = '20s', kind = 'disk', target = 'leader', fsync = '60s', for = '4s'}]; " +
		"workload.clients = 4; workload.rate = 100; workload.reads = 0.8; workload.keys = 1; workload.from = 'fault'; "
	for name, c := range map[string]struct{ systems, keys, y, want string }{
		"failures in a closed loop": {raftAndZab, jitter + crash + "observe = '2s'; workload.clients = 3", "mean(writes_failed)",
			`failed writes .* \?. .*not compared: a closed loop .* set workload.rate`},
		"more load": {"'raft'", load + "sweep = {'workload.rate' = [20, 200]}", "median(throughput_ops_s)", `rate 20 rate 200 Δ.* [\d.]+×`},
		"an outage behind a median": {raftAndZab, load + crash + "probe.interval = '20ms'", "median(commit_p50_ms)",
			`failover time.*failed writes.*write latency.*measured while requests failed`},
		"a dead cluster": {raftAndZab, "observe = '2s'; fault = [{at = '2s', kind = 'crash', target = 'majority'}]",
			"mean(leader_changes)", `election latency \(ms\) no recovery no recovery .* no majority`},
		"a split without a majority": {"'zab'", "probe.interval = '50ms'; limit = '5s'; " +
			"fault = [{at = '2s', kind = 'partition', groups = [[1], [2], [3]]}]", "elect_ms", `stall \(ms\) no recovery .* latency \(ms\) no recovery`},
		"a majority that returns": {raftAndZab, "observe = '4s'; fault = [{at = '2s', kind = 'crash', target = 'majority', for = '2s'}]",
			"elect_ms", `left no majority running and connected: for 2000 ms`},
		"a leader that stays": {raftAndZab, load + crash + "sweep = {'fault[0].target' = ['leader', 'follower']}", "mean(writes)",
			`follower no election no election`},
		"a trial too short to rule out an election": {"'zab'", "observe = '500ms'; zab.tick = '2s'; " +
			"fault = [{at = '2s', kind = 'link', delay = '9ms'}]", "elect_ms", `\(ms\) no election`},
		"many short outages": {raftAndZab, "observe = '2s'; probe.interval = '20ms'; " +
			"fault = [{at = '2s', kind = 'stall', for = '2s', down = '100ms', up = '50ms'}]", "mean(leader_changes)", `write unavailability`},
		"an unreplaced leader": {"'zab'", "observe = '2s'; zab.tick = '2s'; " + strings.Replace(crash, "crash", "power-off", 1),
			"mean(leader_changes)", `latency \(ms\) ≥ 2000`},
		"fresh by rejecting reads": {raftAndZab, "observe = '3s'; workload = {clients = 6, rate = 200, reads = 0.8, keys = 1, stay = true}; " +
			"fault = [{at = '2s', kind = 'isolate', target = 'follower', for = '2s'}]", "mean(stale)", `% of reads[^;]* \(Zab\)`},
		"fresh by accepting no writes": {"'raft', 'etcd-server'", hungDisk, "mean(stale)", `100% of writes \(etcd model\)`},
		"fresh by stalling writes": {"'raft', 'etcd-server'", hungDisk + "workload.timeout = '9s'", "mean(stale)",
			`writes waited for \d+ ms \(etcd model\)`},
		"a default that follows the swept key": {"'raft'", crash + "sweep = {'raft.election_timeout' = ['150ms-300ms', '300ms-600ms']}",
			"elect_ms", `raft.election_timeout also changes raft.heartbeat`},
	} {
		if text := printCells(figureOf(c.y), simulate(t, 1, 6, c.systems, c.keys)...); !regexp.MustCompile(c.want).MatchString(flat(text)) {
			t.Errorf("%s: no match for %s in%s", name, c.want, text)
		}
	}
}

func TestEqualTrialsUnderPacketLossShowNoNarrowDifference(t *testing.T) {
	raft := elections("raft", run.Sim, slices.Repeat([]results.Number{239, 241}, 15)...)
	zab := elections("zab", run.Sim, slices.Repeat([]results.Number{235}, 30)...)
	for loss, want := range map[float64]bool{0: true, 0.002: false} {
		raft.Settings.Network.Loss, zab.Settings.Network.Loss = loss, loss
		if text := printCells(figureOf("mean(elect_ms)"), raft, zab); strings.HasSuffix(directionsIn(text), "-") != want {
			t.Errorf("loss %v:%s", loss, text)
		}
	}
}
