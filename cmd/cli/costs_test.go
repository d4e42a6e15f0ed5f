package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftzab/internal/results"
)

// runSaturated runs three servers with the given keys of [cpu]. It returns the throughput by system, and the warnings.
func runSaturated(t *testing.T, clients, costs string) (throughput map[string]float64, warnings string) {
	dir := t.TempDir()
	text := `observe = "300ms"
run = [{mode = "sim", systems = ["raft", "zab"], trials = 1}]
cluster.voters = 3
network.delay = "30us"
workload = {attach = "leader", clients = ` + clients + "}\ncpu = {costs = 'given', " + costs + "}\n"
	if err := os.WriteFile(filepath.Join(dir, "x.toml"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	code, out, warnings := raftzab("run", "--out", dir, filepath.Join(dir, "x.toml"))
	d, err := results.Load(filepath.Join(dir, "x"))
	if code != 0 || err != nil {
		t.Fatalf("the run exits with %d, and loading gives %v: %s", code, err, warnings)
	}
	throughput = map[string]float64{}
	for _, row := range d.Trials.List() {
		throughput[row.System] = float64(row.Throughput)
	}
	return throughput, out + warnings
}

func TestBatchesShareTheCostOfASend(t *testing.T) {
	const costs = `request = "20us", io = "50us"`
	full, _ := runSaturated(t, "256", costs)
	half, _ := runSaturated(t, "256", costs+", quota = 0.5")
	for _, system := range []string{"raft", "zab"} {
		// Requests alone allow 50,000 writes per second. Without batches, the leader's sends would allow less than 5,000.
		if got := full[system]; got < 35_000 || got > 50_000 {
			t.Errorf("%s writes %.0f times a second, want 35,000 to 50,000", system, got)
		}
		if got := half[system]; got < 17_000 || got > 26_000 {
			t.Errorf("with half a core, %s writes %.0f times a second, want 17,000 to 26,000", system, got)
		}
	}
}

func TestOnlyACoreThatMessagesSaturateGetsAWarning(t *testing.T) {
	for _, c := range []struct {
		clients, costs string
		want           bool
	}{{"64", `message = "20us"`, true}, {"1", `message = "2us"`, false}, {"64", `message = "20us", io = "20us"`, false}} {
		if _, warnings := runSaturated(t, c.clients, c.costs); strings.Contains(oneLine(warnings), "does not batch messages") != c.want {
			t.Errorf("%s clients and %s: the warnings are %q, want one on saturation: %t", c.clients, c.costs, warnings, c.want)
		}
	}
}
