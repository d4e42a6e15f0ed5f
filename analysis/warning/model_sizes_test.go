package warning

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/results"
)

func TestSizesOfDifferentModelsGetAWarning(t *testing.T) {
	for _, c := range []struct {
		a, b, expression string
		want             bool
	}{
		{"raft", "zab", "mean(bytes)", true},
		{"raft", "etcd", "mean(bytes_request_vote)", true},
		{"raft", "zab", "mean(messages)", false},
		{"zab", "zookeeper", "mean(bytes)", false},
		{"etcd", "hashicorp", "mean(bytes)", false},
	} {
		d := &results.Data{Run: results.Run{Corrections: results.Format}}
		for _, system := range []string{c.a, c.b} {
			cell := results.Cell{Mode: "sim", System: system, Settings: []byte(`{"columns": ["bytes_by_type"]}`)}
			d.Manifest.Cells = append(d.Manifest.Cells, cell)
		}
		found := In(d).OfAll(ColumnsIn(c.expression)...)
		if got := fmt.Sprint(found.Warnings()); strings.Contains(got, "modelled differently") != c.want {
			t.Errorf("%+v has the warnings %v", c, got)
		}
	}
}
