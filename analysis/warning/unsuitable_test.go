package warning

import (
	"testing"

	"raftzab/internal/results"
)

func TestAMisleadingStaleTimeIsExplained(t *testing.T) {
	const reads = `"Columns": ["stale_time_ms"], "Workload": {"Clients": 6, "Rate": 400, "Reads": 0.8}`
	const distant = `, "Links": [{"From": [1], "To": [4], "Delay": "300ms"}]`
	for _, x := range []struct {
		settings      string
		stale, oldest results.Number
		want          string
	}{
		{distant, 396, 840, ""},
		{`, "Cluster": {"Voters": 1}`, 9526, 10000, "only deposed leaders"},
		{`, "Readers": {"Attach": "leader"}`, 900, 1000, "only deposed leaders"},
		{`, "Readers": {"Attach": "leader"}`, 0, 0, ""},
		{"", results.None, 900, "window is undefined"},
	} {
		row := results.NewTrial()
		row.Outcome = results.OK
		row.States = "complete"
		row.Throughput = 400
		row.Reads = 1000
		row.StaleTime = x.stale
		row.TimeMost = x.oldest
		wantOnly(t, x, printedFor("stale_time_ms", "", reads+x.settings, row, "raft"), x.want)
	}
}
