package zookeeper

import (
	"slices"
	"testing"

	"raftzab/protocols"
)

func TestDesignatedLeaderIsActiveOnlyAfterItsDiscovery(t *testing.T) {
	v, activated := newView(1), []int(nil)
	for i, state := range []string{"following", "following - broadcast", "leading - broadcast", "leading - discovery", "leading - broadcast"} {
		v.changeState(state, 1, func(e protocols.Event) {
			if e.Kind == protocols.Activated {
				activated = append(activated, i)
			}
		})
	}
	if !slices.Equal(activated, []int{4}) {
		t.Errorf("activated at the lines %v", activated)
	}
}
