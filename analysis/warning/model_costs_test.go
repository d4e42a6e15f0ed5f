package warning

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestCostsWarnWhereTheyMislead(t *testing.T) {
	const old, measured = `"Request": "28us"`, `"Request": "2us", "Syscall": "17us", "Kilobyte": "1us"`
	for _, x := range []struct {
		text, costs string
		rate, size  int
		want        bool
	}{
		{"does not batch requests", old, 4000, 128, true},
		{"does not batch requests", old, 3000, 128, false},
		{"does not batch requests", measured, 90_000, 128, false},
		{"near saturation", measured, 90_000, 128, true},
		{"near saturation", measured, 20_000, 128, false},
		{"near saturation", measured, 20_000, 2000, true},
		{"grow with value size", old, 0, 16384, true},
		{"grow with value size", measured, 0, 16384, false},
		{"near saturation", `"Kilobyte": "1us"`, 20_000, 4000, true},
		{"disk bandwidth", measured, 0, 16384, false},
		{"disk bandwidth", measured, 0, 16385, true},
		{"corrected-unlimited-batches", old, 4000, 128, true},
		{"corrected-unlimited-batches", `"Message": "1us"`, 4000, 128, false},
	} {
		c := results.Cell{Mode: "sim", System: "raft", Settings: fmt.Appendf(nil,
			`{"Cluster": {"Voters": 3}, "CPU": {"Quota": 0.2, %s}, "Workload": {"Clients": 9, "Rate": %d, "ValueSize": %d}}`, x.costs, x.rate, x.size)}
		d := &results.Data{Manifest: results.Manifest{Cells: []results.Cell{c}}, Run: results.Run{Corrections: results.Format13}}
		found := In(d).Of(IDOf(&c), "", "commit_p50_ms")
		if got := fmt.Sprint(found.Warnings()); strings.Contains(got, x.text) != x.want {
			t.Errorf("%+v has the warnings %q", x, got)
		}
	}
}
