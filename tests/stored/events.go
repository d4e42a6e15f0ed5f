// Package stored has checks of stored results that several test packages share.
package stored

import (
	"fmt"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/tests/clitest"
)

// WantEvents requires that the cells of some results give their stored events without the draws that version 2.0 added.
// It reports whether those draws affect any cell.
func WantEvents(t *testing.T, dir string) (isAffected bool) {
	t.Helper()
	d := clitest.Load(t, dir)
	if d.Manifest.Format >= results.Format20 { // they have those draws
		return false
	}
	s, err := scenario.FromResults(d.Data)
	if err != nil {
		t.Fatal(err)
	}
	for i, cell := range d.Manifest.Cells {
		c := s.Cells[i]
		if cell.Checksum == "" || run.ChanceOf(&c) == (run.Chance{}) {
			continue
		}
		isAffected, c.Chance = true, &run.Chance{}
		sum, err := run.Run(t.Context(), &c, run.Options{})
		if err != nil || fmt.Sprintf("%016x", sum.Checksum) != cell.Checksum {
			t.Errorf("%s: %v has other events than were stored (error %v)", dir, &c, err)
		}
	}
	return isAffected
}
