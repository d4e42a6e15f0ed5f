package cli

import (
	"os"
	"strings"
	"testing"

	"raftzab/internal/results"
)

// Results of version 1.0 lack the newer columns. The program must still reproduce these results byte for
// byte.
func TestEarlierResultsKeepTheirColumns(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "small.toml", "observe = '0s'\n"+minimalScenario)
	added := results.Added
	t.Cleanup(func() { results.Added = added })
	results.Added = nil // as in version 1.0
	mustRun(t, "run", "small.toml", "--out", "old")
	results.Added = added
	mustRun(t, "run", "small.toml", "--out", "new")

	const trials = "/small/trials-sim-raft.csv"
	before := string(read(t, "old"+trials))
	header, _, _ := strings.Cut(before, "\n")
	if !strings.HasPrefix(string(read(t, "new"+trials)), header+",split_votes,refused_rounds,leader_stayed,cause,idle_faults,warmup_short,failed_prevotes,late_servers,states\n") {
		t.Error("the new columns do not follow the old ones")
	}
	mustRun(t, "verify", "--all", "old/small")
	if err := os.Remove("old" + trials); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "data", "old/small")
	if string(read(t, "old"+trials)) != before {
		t.Error("the file has other bytes than before")
	}
}
