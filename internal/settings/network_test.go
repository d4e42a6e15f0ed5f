package settings

import (
	"testing"
	"time"
)

func TestTheRoundTripToAQuorumUsesTheLinksOfTheDrivers(t *testing.T) {
	const far = `{"From": [1], "To": [2, 3], "Both": true, "Delay": "50ms"}`
	for links, want := range map[string]time.Duration{
		``:  10 * time.Millisecond,
		far: 100 * time.Millisecond,
		`{"From": [1], "To": [2, 3], "Delay": "50ms"}`: 55 * time.Millisecond,
		// The later section replaces the earlier one, so server 1 is near to server 2 again.
		far + `, {"From": [1], "To": [2], "Both": true, "Loss": 0.1}`: 10 * time.Millisecond,
	} {
		s := Of([]byte(`{"Cluster": {"Voters": 3}, "Network": {"Delay": "5ms"}, "Links": [` + links + `]}`))
		if got := QuorumRoundTrip(s); got != want {
			t.Errorf("with the links [%s], the round trip is %v, want %v", links, got, want)
		}
	}
}
