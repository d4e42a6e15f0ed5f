package protocols

import (
	"slices"
	"testing"
)

func TestAProposedCommandIsNeverAChangeAndIsDeliveredUnchanged(t *testing.T) {
	for _, op := range []uint8{0, 1, OpReconfigure} {
		for _, key := range []uint32{0, 1, 2, escapedKey, escapedKey + 1, escapedKey + 2} {
			for _, value := range []uint64{0, 1, 4, 14} {
				proposed := []Command{{Op: op, Key: key, Value: value}, {Op: op, Key: key, Value: value, Size: 1}}
				before := slices.Clone(proposed)
				stored := EscapeCommands(proposed)
				if !slices.Equal(proposed, before) {
					t.Fatalf("EscapeCommands has changed its argument %v to %v", before, proposed)
				}
				checkStored(t, proposed[0], stored[0])
				checkStored(t, proposed[1], stored[1])
			}
		}
	}
}

func checkStored(t *testing.T, proposed, stored Command) {
	t.Helper()
	if change, ok := LoggedChange(&stored); ok {
		t.Errorf("the command %v is stored as the change %v", proposed, change)
	}
	delivered := AppendDelivered(nil, []Entry{{Command: stored}})[0].Command
	if proposed.Op == 0 { // the key of a no-op has no meaning
		delivered.Key = proposed.Key
	}
	if delivered != proposed {
		t.Errorf("the command %v is delivered as %v", proposed, delivered)
	}
}

func TestAChangeStaysAChange(t *testing.T) {
	for _, whenReady := range []bool{false, true} {
		want := Change{ID: RequestID{Session: 1, Seq: 2}, To: 14, WhenReady: whenReady}
		delivered := AppendDelivered(nil, []Entry{{Command: want.Command()}})[0].Command
		if got, ok := LoggedChange(&delivered); !ok || got != want {
			t.Errorf("the change %v is delivered as %v; it is a change: %t", want, got, ok)
		}
	}
}
