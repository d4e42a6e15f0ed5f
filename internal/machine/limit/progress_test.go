package limit

import (
	"testing"
	"time"

	"raftzab/protocols"
)

func TestAForecastNeedsWorkAfterTheClientsBegan(t *testing.T) {
	const start, length, idleEvents = protocols.Time(time.Second), protocols.Time(time.Second), 50_000
	for _, c := range []struct {
		name      string
		trials    int
		simulated protocols.Time // since the start of the clients
		events    uint64         // in this time
		want      float64
	}{
		{name: "before the clients", trials: 1, want: 0},
		{name: "in the burst of first requests", trials: 1, simulated: 100, events: 20_000, want: 0},
		{name: "few events after a long warm-up", trials: 1, simulated: length / 100, events: 256, want: 0},
		{name: "a quarter of the trial", trials: 1, simulated: length / 4, events: 20_000, want: 0.25},
		{name: "a whole trial with few events", trials: 1, simulated: length, events: 256, want: 1},
		{name: "the start of a later trial", trials: 3, want: 2},
	} {
		ctx, reached := WithProgress(t.Context())
		for range c.trials {
			BeginTrial(ctx)
		}
		w := Work{Start: start, End: start + length, Progress: reached}
		for _, at := range []mark{{start, idleEvents}, {start + c.simulated, idleEvents + c.events}} {
			if err := w.Check(at.at, at.events); err != nil {
				t.Fatal(err)
			}
		}
		if got := reached.Trials(); got != c.want {
			t.Errorf("%s: %v trials, want %v", c.name, got, c.want)
		}
	}
}
