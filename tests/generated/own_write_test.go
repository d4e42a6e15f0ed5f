package generated

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

// A tracedOperation is a successful read or write of the workload.
type tracedOperation struct {
	client, key, version int
	isRead               bool
	arrived, answered    Time // at the server, and at the client
	previous             Time // when the client's previous operation succeeded
}

// operations returns the successful operations in the order of their replies.
func (h *history) operations() (all []tracedOperation) {
	requests := map[string]trace.Event{}
	for _, e := range h.requests {
		requests[e.ID] = e
	}
	previous := map[int]Time{}
	for _, e := range h.events {
		session := int(e.Client) - h.probeCount() - 2
		if e.Kind != trace.Reply || session < 0 || session >= 2*h.Workload.Clients || !strings.Contains(e.Text, " ok ") {
			continue
		}
		request := requests[e.ID]
		o := tracedOperation{client: session / 2, key: numberAfter("key", request.Text), version: numberAfter("version", e.Text),
			isRead: strings.HasPrefix(request.Text, "get"), arrived: request.At, answered: e.At, previous: previous[session/2]}
		previous[o.client] = e.At
		all = append(all, o)
	}
	return all
}

func numberAfter(word, text string) (n int) {
	_, rest, _ := strings.Cut(text, word)
	fmt.Sscan(rest, &n)
	return n
}

// countOwnReads counts the reads after an own write that began after the warm-up. The trace does not show when a client sent
// a request, so the function began must tell.
func (h *history) countOwnReads(began func(tracedOperation) Time) (missed, fresh float64) {
	writes := map[[2]int][]tracedOperation{}
	for _, o := range h.operations() {
		id := [2]int{o.client, o.key}
		isEarlier := func(w tracedOperation) bool { return w.answered <= began(o) }
		isMissed := func(w tracedOperation) bool { return isEarlier(w) && w.version > o.version }
		switch {
		case !o.isRead:
			writes[id] = append(writes[id], o)
		case began(o) < h.Warmup.Time():
		case slices.ContainsFunc(writes[id], isMissed):
			missed++
		case slices.ContainsFunc(writes[id], isEarlier):
			fresh++
		}
	}
	return missed, fresh
}

// checkOwnWrites checks own_write_missed in a closed loop. There a read begins between the client's previous success and its
// own arrival. These two times give different counts only for a read at the end of the warm-up.
func (h *history) checkOwnWrites(row *results.Trial) error {
	if !slices.Contains(h.Columns, "own_write_missed") || h.Workload.Rate > 0 || !(row.Reads > 0) {
		return nil
	}
	if h.Workload.From == "fault" { // the trace does not show when a fault without effect began
		return nil
	}
	leastMissed, leastFresh := h.countOwnReads(func(o tracedOperation) Time { return o.previous })
	mostMissed, mostFresh := h.countOwnReads(func(o tracedOperation) Time { return o.arrived })
	low, high := leastMissed/(leastMissed+mostFresh), mostMissed/(mostMissed+leastFresh)
	if got := float64(row.OwnWriteMissed); got < low || got > high || (math.IsNaN(got) && leastMissed+leastFresh > 0) {
		return fmt.Errorf("own_write_missed is %v, but the trace gives %v to %v", got, low, high)
	}
	return nil
}

const ownWriteScenario = `
timeouts = "matched"
warmup = "2s"
observe = "500ms"
columns = ["own_write_missed"]
run = [
  {mode = "sim", systems = ["raft", "etcd"], trials = 1, cases = ["closed", "open", "readindex"]},
  {mode = "sim", systems = ["zab"], trials = 1, cases = ["closed", "open", "sync", "same-server", "no-writes"]},
]
cluster.voters = 3
network.delay = "uniform(4ms, 6ms)"
clients.delay = "1ms"
cpu.costs = "given" # the trace shows a request when the CPU takes it up
workload = {clients = 4, keys = 10, reads = 0.5}
writers.attach = "leader"
readers.attach = "followers"
case = [
  {name = "closed"},
  {name = "open", "workload.rate" = 2000},
  {name = "readindex", "workload.read_mode" = "readindex", "readers.attach" = "leader"},
  {name = "sync", "workload.read_mode" = "sync"},
  {name = "same-server", "writers.attach" = "followers"},
  {name = "no-writes", "workload.reads" = 1.0},
]`

func TestMissedOwnWritesEqualACountFromTheTrace(t *testing.T) {
	path := filepath.Join(t.TempDir(), "own.toml")
	if err := os.WriteFile(path, []byte(ownWriteScenario), 0o644); err != nil {
		t.Fatal(err)
	}
	all, err := scenario.Load([]string{path}, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, cell := range all[0].Cells {
		h := newHistory(&cell, 0)
		row, _, _, err := run.Replay(&cell, 0, h.add)
		if err := firstError(err, h.checkOwnWrites(&row)); err != nil {
			t.Fatal(err)
		}
		missed, fresh := h.countOwnReads(func(o tracedOperation) Time { return o.arrived - millisecond })
		got := row.State("own_write_missed")
		t.Logf("%s, %s: %v; the trace has %v of %v", cell.System, cell.Case, got, missed, missed+fresh)
		switch canMiss := cell.Case == "closed" || cell.Case == "open"; {
		case cell.Case == "no-writes" && got.Reason == states.NotBegun:
		case got.Low != missed/(missed+fresh):
			t.Error("the column differs from the trace")
		case canMiss != (missed > 0):
			t.Errorf("want missed writes: %v", canMiss)
		}
	}
}
