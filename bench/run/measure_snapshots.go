package run

import (
	"raftzab/protocols"
	"raftzab/results"
)

// A snapshotMeter counts the snapshots that servers receive from a leader and load.
type snapshotMeter struct {
	enabled   bool
	installed int
}

// snapshotEvents are the events that a snapshotMeter needs.
var snapshotEvents = protocols.Events(protocols.Restored)

func (m *snapshotMeter) reset(s *Settings) {
	*m = snapshotMeter{enabled: s.Cluster.SnapshotEntries > 0 && s.hasColumn("snapshots_installed")}
}

func (m *snapshotMeter) observe(e *protocols.Event) {
	if e.Kind == protocols.Restored {
		m.installed++
	}
}

func (m *snapshotMeter) report(row *results.Trial) {
	if m.enabled {
		row.Installed = results.Number(m.installed)
	}
}
