package cpu

import "testing"

const ms = Time(1_000_000)

func TestAQuotaStopsTheCoreUntilTheNextPeriod(t *testing.T) {
	var b Budget
	for _, step := range []struct{ now, work, want Time }{
		{1 * ms, 1 * ms, 2 * ms},   // at full speed
		{5 * ms, 2 * ms, 11 * ms},  // one is left in this period
		{11 * ms, 5 * ms, 32 * ms}, // one, two and two
		{32 * ms, 0, 32 * ms},
		{49 * ms, 2 * ms, 51 * ms}, // across the end of a period
	} {
		if got := b.Finish(step.now, step.work, 0.2); got != step.want {
			t.Errorf("%v of work from %v is done at %v, want %v", step.work, step.now, got, step.want)
		}
	}
	if got := new(Budget).Finish(ms, 50*ms, 0); got != 51*ms {
		t.Errorf("without a quota the work is done at %v, want 51 ms", got)
	}
}
