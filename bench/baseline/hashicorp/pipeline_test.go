package hashicorp

import (
	"testing"

	"raftzab/internal/random"
)

func TestMaxInFlightLimitsTheUnansweredAppendEntries(t *testing.T) {
	for _, limit := range []int{1, Default().MaxInFlight, 5} {
		checkInFlight(t, limit)
	}
}

func checkInFlight(t *testing.T, limit int) {
	cfg := config150ms(0)
	cfg.MaxInFlight = limit
	cfg.Network.Default.Delay = random.Always(10 * ms)
	inFlight, most := map[NodeID]int{}, 0
	cfg.Sent = func(now Time, from, to NodeID, kind uint8, _ int) {
		if kind == AppendEntriesData && now < 3029*ms { // the first write arrives at 3010 ms, so no response has arrived
			inFlight[to]++
			most = max(most, inFlight[to])
		}
	}
	runScript(t, cfg, 4000*ms, func(s *script) {
		s.steps = append(s.steps, waitUntil(3000*ms))
		for seq := uint32(1); seq <= 10; seq++ {
			s.steps = append(s.steps, func(now Time) Time {
				s.put(activeLeader(s.sys), seq)
				return now + ms
			})
		}
	}, func(s *script) {
		if most != limit || len(s.replies) != 10 {
			t.Errorf("%d messages in flight and %d replies, want %d and 10", most, len(s.replies), limit)
		}
	})
}
