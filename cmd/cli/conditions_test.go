package cli

import (
	"bytes"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

var printedCondition = regexp.MustCompile(`(?m)^    (\S+ = \S+)$`)

func TestTheShorthandAndTheKeysThatCheckPrintsGiveTheSameBytes(t *testing.T) {
	t.Parallel()
	const (
		table = "figure = [{name = 'f', mark = 'table', y = 'mean(leader)'}]\n"
		reads = "observe = '2s'\nworkload = {clients = 4, rate = 50, reads = 0.5}\n"
		far   = "link = [{from = [1], to = [2, 3], both = true, delay = '20ms'}]\n"
	)
	for _, keys := range []string{
		leaderFault("power-off") + "sweep.'raft.election_timeout' = ['200ms-400ms', '300ms-600ms']",
		leaderFault("crash") + reads + "case = [{name = 'a'}, {name = 'b', readers.attach = 'any', disk.fsync = '1ms'}]",
		reads + far + "cluster.regions = ['a', 'b', 'b']\nreaders.region = 'b'\nreaders.attach = 'nearest'",
		"observe = '4s'\nprobe.interval = '50ms'\nfault = [{at = '1s', kind = 'isolate', target = 'node:1', for = '2s'}]",
		"observe = '3s'\nworkload = {clients = 1, rate = 20, value_size = 20000}\nnetwork.bandwidth = 1e7\n" +
			"fault = [{at = '1s', kind = 'crash', target = 'follower', for = '1s'}]",
	} {
		short, shortOut := writeThreeServers(t, table+keys+"\nconditions = 'equal'")
		var lines []string
		for _, m := range printedCondition.FindAllStringSubmatch(mustRun(t, "check", short), -1) {
			lines = append(lines, "--set", m[1])
		}
		long, longOut := writeThreeServers(t, table+keys)
		mustRun(t, "run", short, "--out", shortOut)
		mustRun(t, append([]string{"run", long, "--out", longOut}, lines...)...)
		a, b := load(t, filepath.Join(shortOut, "x")).Manifest, load(t, filepath.Join(longOut, "x")).Manifest
		if !reflect.DeepEqual(a.Cells, b.Cells) || len(a.Files) == 0 {
			t.Errorf("%s\nhas other cells with %q", keys, lines)
		}
		for _, f := range a.Files {
			if !bytes.Equal(read(t, filepath.Join(shortOut, "x", f.Name)), read(t, filepath.Join(longOut, "x", f.Name))) {
				t.Errorf("%s\nhas another %s with %q", keys, f.Name, lines)
			}
		}
	}
}

func TestCheckNamesTheCellsOfAConditionThatOthersLack(t *testing.T) {
	t.Parallel()
	file, _ := writeThreeServers(t, "conditions = 'equal'\ncase = [{name = 'a'}, {name = 'b', probe.interval = '10ms'}]")
	wantText(t, "check", printedBy(t, "check", file), `clients.delay = "200us" # only for sim raft b and sim zab b`)
}

func TestScriptsAlsoGetTheWarningsOfColumnsThatAreNotShown(t *testing.T) {
	t.Parallel()
	file, out := writeThreeServers(t, leaderFault("power-off")+`timeouts = "defaults"
observe = "1s"
workload.clients = 1
figure = [{name = "f", mark = "table", y = "mean(terms)"}]`)
	const unshown = "coordinated-omission"
	if strings.Contains(printedBy(t, "check", file), unshown) || !strings.Contains(mustRun(t, "check", file, "--json"), unshown) {
		t.Errorf("check should print %s only with --json", unshown)
	}
	wantText(t, "run --json", mustRun(t, "run", file, "--out", out, "--json"), "unequal-timeouts")
	wantText(t, "the CSV file", string(read(t, filepath.Join(out, "x", "figures", "f.csv"))), "unequal-timeouts")
	wantText(t, "the caption", string(read(t, filepath.Join(out, "x", "figures", "f.txt"))), "timeouts differ")
}
