//go:build !js

package run

import (
	"io/fs"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/internal/safety"
	"raftzab/internal/safety/loss"
	"raftzab/protocols"
	"raftzab/results"
)

func TestTheLogsDecideATrialWhoseRepliesPassed(t *testing.T) {
	type logs = zookeeper.Comparison
	some := []protocols.EntryID{{Epoch: 1, Index: 7}, {Epoch: 1, Index: 8}}
	gap := map[NodeID]zookeeper.Flaws{4: {Missing: 2}}
	for name, c := range map[string]struct {
		found              logs
		err                error
		studied, transient bool
		want, next         string
	}{
		"a gap":                        {found: logs{Lost: some, Servers: gap}, want: "violated", next: "passed"},
		"writes in no log":             {found: logs{Gone: some}, want: "violated", next: "passed"},
		"a studied gap":                {found: logs{Lost: some, Servers: gap}, studied: true, want: "lost", next: "passed"},
		"other bytes in a study":       {found: logs{Different: some}, studied: true, want: "violated", next: "passed"},
		"unacknowledged transactions":  {found: logs{Servers: gap}, want: "passed", next: "passed"},
		"a truncation during the read": {found: logs{Lost: some}, transient: true, want: "passed", next: "passed"},
		"unreadable logs":              {err: fs.ErrPermission, want: "uncompared", next: "uncompared"},
	} {
		reads := 0
		audit := logAudit{version: "3.9.6", compare: func() (logs, error) {
			reads++
			if c.transient && reads > 1 {
				return logs{}, nil
			}
			return c.found, c.err
		}}
		w := &liveWorker{cell: &Cell{System: "zookeeper"}, auditLogs: audit.check}
		if c.studied {
			w.cell.Settings.Columns = []string{"writes_lost"}
		}
		for trial, want := range []string{c.want, c.next} {
			row := results.NewTrial()
			row.Safety, w.handler.record = results.Passed, &safety.Record{}
			err := w.checkLogs(&row)
			w.takeViolation(&row, trial)
			hasEvidence := w.handler.record.Failure != ""
			if err != nil || row.Safety != want || hasEvidence != (want == "violated") || (row.WritesLost == 2) != (want == "lost") {
				t.Errorf("%s, trial %d: %s, %v lost, evidence %t, %v", name, trial, row.Safety, row.WritesLost, hasEvidence, err)
			}
		}
	}
}

func TestALossInTheLogsDoesNotHideOneThatClientsSaw(t *testing.T) {
	for _, order := range [][]string{{loss.InLogs, loss.Title}, {loss.Title, loss.InLogs}} {
		w := &liveWorker{cell: &Cell{}}
		for _, what := range order {
			w.noteViolation(&Violation{Cell: w.cell, What: what})
		}
		if got := w.violation.What; got != loss.Title+"\n"+loss.InLogs {
			t.Errorf("%q gives %q", order, got)
		}
	}
}

func TestALossAfterTheLastTrialCounts(t *testing.T) {
	w := &zookeeperWorker{}
	w.cell, w.lastRecord = &Cell{System: "zookeeper", stats: &liveStats{}}, &safety.Record{}
	w.logs.compare = func() (zookeeper.Comparison, error) {
		return zookeeper.Comparison{Lost: []protocols.EntryID{{Epoch: 1, Index: 7}}}, nil
	}
	w.checkLogsAtStop()
	if len(w.cell.stats.violations) != 1 || !loss.IsOnlyInLogs(w.lastRecord.Failure) {
		t.Errorf("violations %v, evidence %q", w.cell.stats.violations, w.lastRecord.Failure)
	}
}
