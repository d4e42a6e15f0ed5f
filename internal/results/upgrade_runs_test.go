package results

import (
	"slices"
	"strings"
	"testing"
)

// Trial 0 has an election in both runs. In trial 1 only the writes have deposed the leader, and its outage has not ended.
const rowsOfTwoRuns = `x,,sim,raft,0,1,ok,false,200,,0,
x,,sim,raft,0,1,censored,true,300,,0,outage_ms>=310 rounds>=1
x,,sim,raft,1,1,ok,false,,,1,election:leader_stayed
x,,sim,raft,1,1,ok,true,900,950,0,`

func TestATrialThatRanTwiceHasOneRowInAnyOrder(t *testing.T) {
	lines := strings.Split(rowsOfTwoRuns, "\n")
	for _, order := range [][]int{{0, 1, 2, 3}, {1, 3, 2, 0}} {
		text := "scenario,case,mode,system,trial,seed,outcome,probed,elect_ms,outage_ms,leader_stayed,states\n"
		for _, i := range order {
			text += lines[i] + "\n"
		}
		rows, err := ReadTrials("trials.csv", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		d := &Data{Trials: RowsOf(JoinRuns(rows)...)}
		elections := func(d *Data) (ms []Number) {
			for _, row := range d.Trials.List() {
				ms = append(ms, row.ElectMS, row.AsLoaded().ElectMS, row.AsStored()[1].ElectMS)
			}
			return ms
		}
		if got, want := elections(d), []Number{200, 200, 300, 900, 900, 900}; !slices.Equal(got, want) {
			t.Fatalf("order %v: the elections are %v, want %v", order, got, want)
		}
		if got, want := elections(d.WithProbes(true)), []Number{300, 200, 300, 900, 900, 900}; !slices.Equal(got, want) {
			t.Errorf("order %v: the elections with probes are %v, want %v", order, got, want)
		}
		if got := d.Trials.At(0).States; got != "outage_ms>=310" {
			t.Errorf("order %v: the states are %q, want only that of the outage", order, got)
		}
	}
}
