package runner

import (
	"strings"
	"testing"

	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

func TestOnlyAffectedOldResultsBlameVersion2(t *testing.T) {
	for _, c := range []struct {
		lacksDraws      bool
		delay, at, want string
	}{
		{true, "5ms", "uniform(2s, 3s)", "version 2.0 corrected the simulator, which now draws the order of"},
		{true, "uniform(4ms, 6ms)", "2s", "version 2.0 corrected the simulator, which now draws the phase of"},
		{true, "uniform(4ms, 6ms)", "uniform(2s, 3s)", "the simulation model was corrected"},
		{false, "5ms", "2s", "the simulation model was corrected"},
	} {
		text := "network.delay = '" + c.delay + "'\nprobe.interval = '0s'\nfault = [{kind = 'crash', target = 'leader', at = '" + c.at + "'}]"
		s, err := scenario.LoadText("x.toml", []byte(text), scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		stored := &results.Data{Manifest: results.Manifest{LacksDraws: c.lacksDraws}}
		target := &verifyTarget{s: s, stored: stored, changed: map[string]bool{keyOf(&s.Cells[0]): true}}
		if got := target.causeOfChange(); !strings.HasPrefix(got, c.want) {
			t.Errorf("LacksDraws %t with %s: got %q, want %q", c.lacksDraws, text, got, c.want)
		}
	}
}
