package marks

import (
	"slices"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/rowtest"
)

const sweptReads = `observe = "200ms"
run = [{mode = "sim", systems = ["raft"], trials = 2}]
workload = {clients = 2, rate = 500}
sweep = {"workload.reads" = [0.0, 0.5], "cluster.voters" = [3, 5]}
[[figure]]
name = "f"
x = "workload.reads"
`

func TestATableKeepsItsOrderIfACellHasNoValue(t *testing.T) {
	const text = sweptReads + "mark = 'table'\ny = 'median(commit_p50_ms)'\nrename = {'0 reads' = 'none'}"
	d := measured(t, text)
	for i := range 2 {
		rowtest.Change(&d.Trials, i, func(row *results.Trial) { row.CommitP50 = results.None })
	}
	b, _ := build(t, d, text)
	var got []string
	for _, row := range b.chart.wideTable(csvDigits)[1:] {
		got = append(got, row[0]+", "+row[1])
	}
	want := []string{"none, 3 servers", "none, 5 servers", "50% reads, 3 servers", "50% reads, 5 servers"}
	if !slices.Equal(got, want) {
		t.Errorf("the rows are %q, want %q", got, want)
	}
}
