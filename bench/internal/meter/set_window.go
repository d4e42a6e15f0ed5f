package meter

import (
	"cmp"
	"math"

	"raftzab/internal/column/states"
	"raftzab/results"
)

// A workload ends with the observed window, but its trial continues until the clients have their last replies. An election
// or a recovery that ends in this time runs without load, and would have another value in a longer window. So its field is
// filled, but its state is the one from the end of the window.

// recordWindowEnd keeps what the meters know at the end of the window.
func (s *Set) recordWindowEnd() {
	s.workloadEndedAt = s.cluster.now
	row := &s.atWindowEnd
	s.cause.report(row)
	for _, m := range s.inUse {
		if m != &s.Load {
			m.report(row)
		}
	}
	row.States = cmp.Or(row.States, states.Complete)
}

// restoreWindowEnd takes back what a row has learned after the window.
func (s *Set) restoreWindowEnd(row *results.Trial) {
	for i := range results.Columns {
		c := &results.Columns[i]
		if !c.Numeric || c.Window || c.Name == "warmup_short" || isResumeColumn(c.Name) {
			continue
		}
		early, late := s.atWindowEnd.State(c.Name), row.State(c.Name)
		isArranged := s.cfg.FirstElection && early.Low == early.High // the caller has replaced the first election
		if math.IsNaN(late.Low) || early == late || isArranged {
			continue
		}
		reopen(row, c.Name)
		if c.Name == "outage_ms" && s.atWindowEnd.LeaderStayed == 1 && row.LeaderStayed != 1 {
			continue // the bound was that of a leader that stays
		}
		if least, _ := states.Find(s.atWindowEnd.States, c.Name); !math.IsNaN(least) {
			lowerTo(row, c.Name, results.Number(least))
		}
	}
}
