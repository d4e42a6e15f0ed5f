package run

import (
	"math"
	"testing"

	"raftzab/bench/internal/meter"
	"raftzab/bench/live/stock"
	"raftzab/internal/settings"
)

func TestExpiredSessionsAreABoundWhileAClientHasNoServer(t *testing.T) {
	cell := Cell{Settings: settings.Settings{Columns: []string{"sessions_expired"}}}
	for unknown, high := range []float64{2, math.Inf(1)} {
		row := meter.NewRow()
		reportSessions(&cell.Settings, &row, &stock.Sessions{Expired: 2, Unknown: unknown})
		if got := new(row.Encode()).State("sessions_expired"); got.Low != 2 || got.High != high {
			t.Errorf("with %d clients without a server the state is %+v, want 2 to %v", unknown, got, high)
		}
	}
}
