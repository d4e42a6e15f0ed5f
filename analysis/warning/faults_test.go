package warning_test

import (
	"strings"
	"testing"
)

const (
	manyReads   = "observe = '3s'; workload.clients = 6; workload.rate = 200; workload.reads = 0.5; "
	twoRestarts = "columns = ['follow_ms']; fault = [{at = '1s', kind = 'crash', target = 'follower', for = '1s'}, " +
		"{at = '1s', kind = 'crash', target = 'follower', for = '3s'}]; "
)

func TestAFaultedServerWithoutReadersWarns(t *testing.T) {
	t.Parallel()
	restart := fault("crash", "follower", "for = '500ms'")
	const leave = "workload.return = false; "
	add := func(role string) string { return "cluster.spare = 1; " + fault("add", "spare", "role = '"+role+"'") }
	for keys, want := range map[string]bool{
		zab + restart + leave: true,
		raft + fault("pause", "follower", "for = '1.5s'") + leave: true,
		raft + add("voter") + "workload.rebalance = false; ":      true,

		raft + add("voter"):                      false,
		zab + restart:                            false,
		zab + restart + "workload.stay = true; ": false,
		raft + add("observer") + "readers.attach = 'observers'; ":     false,
		raft + restart + leave + "workload.read_mode = 'readindex'; ": false,
		raft + fault("crash", "follower"):                             false,
		raft + fault("isolate", "follower"):                           false, // it keeps answering, so its readers stay
		zab + fault("isolate", "follower"):                            false, // it never answers again
	} {
		if w := find(warningsOf(finderOf(t, manyReads+keys), "t_max_ms"), "unread-servers"); (w != nil) != want {
			t.Errorf("%s\nhas the warning %v, want it: %t", keys, w, want)
		}
	}
}

func TestStockClientsLearnThatLinkFaultsSpareThem(t *testing.T) {
	t.Parallel()
	const live = "run = [{mode = 'live', systems = ['zookeeper'], trials = 1}]; " + writes
	for keys, want := range map[string]bool{
		fault("isolate", "leader"): true,
		fault("reset", "leader"):   true,
		fault("flap", "leader", "for = '1s'", "down = '100ms'", "up = '100ms'"): true,
		fault("power-off", "leader"): false,
	} {
		warns := func(more string) bool {
			return find(warningsOf(finderOf(t, live+keys+more)), "connected-clients") != nil
		}
		if warns("clients.library = 'stock'; ") != want || warns("") {
			t.Errorf("%s\nwant the warning for stock clients (%t), and never for our own", keys, want)
		}
	}
}

func TestATimeThatSpansAScheduledPauseSaysSo(t *testing.T) {
	t.Parallel()
	changes := func(second string) string {
		return "fault = [{at = '1s', kind = 'remove', target = 'follower'}, " +
			"{at = '" + second + "', kind = 'add', target = 'spare'}]; "
	}
	const joins = probes + "columns = ['join_ms']; cluster.absent = [6]; " +
		"fault = [{at = '1s', kind = 'start', target = 'node:6'}, {at = '3s', kind = 'add', target = 'node:6'}]; "
	for _, c := range []struct {
		column, keys string
		want         bool
	}{
		{"change_ms", changes("3s"), true},
		{"change_ms", changes("1s"), false},
		{"changing_ms", changes("3s"), false},
		{"join_ms", joins, true},
		{"follow_ms", twoRestarts, true},
		{"follow_ms", strings.Replace(twoRestarts, "3s", "1s", 1), false},
		{"recover_ms", probes + strings.Replace(twoRestarts, "follow_ms", "recover_ms", 1), false}, // a majority never failed
	} {
		f := finderOf(t, raft+"cluster.voters = 5; cluster.spare = 1; "+c.keys)
		if got := strings.Contains(printed(f, c.column), "scheduled pause"); got != c.want {
			t.Errorf("%s\n%s has the note: %t, want %t", c.keys, c.column, got, c.want)
		}
	}
}
