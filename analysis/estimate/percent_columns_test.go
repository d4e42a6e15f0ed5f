package estimate

import (
	"testing"

	"raftzab/analysis/verdict"
	"raftzab/internal/results"
)

func TestTheTableOfColumnsDecidesWhatIsAShare(t *testing.T) {
	want := map[string]bool{
		"mean(best_leader)": true, "share(best_leader == 1)": true, "1 - mean(raft.leader_stayed)": true,
		"median(where(minority_kept, rounds > 1))": true, "warmup_short": true, "mean(stale - own_write_missed)": true,
		"mean(reads_failed / reads)": true, "sum(best_leader) / n(best_leader)": true,

		"hidden_write()": true, "second_round()": true, "hidden_time()": false, "100 * second_round()": false,

		"100 * mean(best_leader)": false, "sum(best_leader)": false, "n(best_leader == 1)": false, "mean(rounds)": false,
		"mean(stale * reads)": false, "mean(by_role.stale)": false, // both count reads
	}
	for _, c := range results.Columns {
		if c.Numeric {
			want["mean("+c.Name+")"] = c.IsShare()
		}
	}
	cells := []verdict.Cell{{Mode: "sim", System: "raft"}, {Mode: "sim", System: "zab"}, {Mode: "live", System: "zookeeper"}}
	scope := verdict.Scope{Cells: cells, Columns: []string{"*"}, Reads: true}
	for text, isShare := range want {
		m, err := verdict.CompileMeasure(text, scope)
		if err != nil {
			t.Errorf("%s does not compile: %v", text, err)
		} else if IsShare(m) != isShare {
			t.Errorf("%s: IsShare is %v", text, !isShare)
		}
	}
}
