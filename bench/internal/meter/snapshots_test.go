package meter

import (
	"testing"

	"raftzab/protocols"
)

func TestEachRestoredSnapshotCounts(t *testing.T) {
	row := rowAfter(Config{Snapshots: true, Columns: []string{"snapshots_installed"}}, []timedEvent{
		{2 * second, 1, protocols.Event{Kind: protocols.Restored}},
		{3 * second, 2, protocols.Event{Kind: protocols.RoleChanged}},
		{4 * second, 3, protocols.Event{Kind: protocols.Restored}},
	})
	if row.Installed != 2 {
		t.Errorf("snapshots_installed = %v, want 2", row.Installed)
	}
}
