package meter

import "testing"

// Two clients resume after 10 and 30 ms. A third never does.
func TestTheMedianOfTwoClientsLiesBetweenThem(t *testing.T) {
	l := Load{t0: second, resumed: []Time{second + 10*ms, second + 30*ms}}
	if median, last := l.resumeTimes(); median != 20 || last != 30 {
		t.Errorf("median %v ms, last %v ms", median, last)
	}
	l.resumed = append(l.resumed, 0)
	if median, last := l.resumeTimes(); median != 30 || isNumber(last) {
		t.Errorf("with a client that never goes on: median %v ms, last %v ms", median, last)
	}
}
