package bare

import "testing"

// Raft waits for the earlier of two timeouts, and Zab for its final wait of 200 ms. Both then exchange a few messages.
func TestEachLoopMeasuresAFailover(t *testing.T) {
	ranges := map[string][2]Time{"raft": {200 * ms, 260 * ms}, "etcd": {190 * ms, 250 * ms}, "zab": {220 * ms, 330 * ms}}
	for system, want := range ranges {
		if got := MeanFailover(system, 300); got < want[0] || got > want[1] {
			t.Errorf("%s: the mean failover takes %v, want %v", system, got, want)
		}
	}
}
