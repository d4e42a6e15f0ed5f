package results

import (
	"encoding/json"
	"testing"
)

func upgraded(t *testing.T, manifest, run string) *Data {
	t.Helper()
	d := &Data{}
	if json.Unmarshal([]byte(manifest), &d.Manifest) != nil || json.Unmarshal([]byte(run), &d.Run) != nil {
		t.Fatalf("invalid JSON: %s or %s", manifest, run)
	}
	d.upgrade()
	return d
}

func TestUpgradesAreOrderedByFormat(t *testing.T) {
	last := Format10
	for i, step := range upgrades {
		if step.format < last || step.format > Format {
			t.Errorf("step %d has the format %d, want %d to %d", i, step.format, last, Format)
		}
		last = step.format
	}
}

func TestAnUpgradeRecordsHowTrialsBegan(t *testing.T) {
	const text = `case = [{name = 'early', warmup = '1s'}, {name = 'late'}]\n` +
		`run = [{mode = 'live', systems = ['zab'], turns = true}, {mode = 'live', systems = ['raft'], boots = 3}]`
	const cells = `"cells": [{"mode": "sim", "case": "early"}, {"mode": "sim", "case": "late"},
		{"mode": "live", "system": "zab", "trials": 20}, {"mode": "live", "system": "raft", "trials": 20}]`
	c := upgraded(t, `{"text": "`+text+`", `+cells+`}`, `{"corrections": 17}`).Manifest.Cells
	if c[0].AwaitsLeader || !c[1].AwaitsLeader || !c[2].Turns || c[2].Boots != 6 || c[3].Turns || c[3].Boots != 3 {
		t.Errorf("the cells are %+v, want them as the text describes them", c)
	}
	c = upgraded(t, `{"format": 18, "text": "`+text+`", `+cells+`}`, `{"cells": [{"origin": {"corrections": 9}}]}`).Manifest.Cells
	if c[1].AwaitsLeader || c[2].Turns {
		t.Errorf("the cells are %+v, want them as the manifest records them, despite an older trial", c)
	}
}

func TestAnUpgradeTellsTheSwitchFromLoopback(t *testing.T) {
	c := upgraded(t, `{"cells": [{"mode": "live", "settings": {"Network": {"RTOMin": "200ms"}}},
		{"mode": "live", "settings": {"Network": {"RTOMin": "0s"}}}]}`, `{}`).Manifest.Cells
	if c[0].OnLoopback() || !c[1].OnLoopback() {
		t.Errorf("the cells are %+v, want only the second on loopback", c)
	}
}

func TestAnUpgradeFindsTheOriginOfKeptTrials(t *testing.T) {
	d := upgraded(t, `{"commit": "new"}`, `{"cells": [{"mode": "sim"}, {"mode": "live"}],
		"observed": ["live trials were kept: commit old, 2026-12-20, some machine"]}`)
	sim, live := d.OriginOf(&d.Run.Cells[0]), d.OriginOf(&d.Run.Cells[1])
	if sim.Commit != "new" || live.Commit != "old" || live.Date.Day() != 20 || live.Corrections != Format10 {
		t.Errorf("the origins are %+v and %+v, want that only the live trials are older", sim, live)
	}
}

func TestTheManifestAloneTellsTheCorrections(t *testing.T) {
	if got := upgraded(t, `{"format": 18}`, `{}`).Run.Corrections; got != 18 {
		t.Errorf("results without run.json have %d corrections, want 18", got)
	}
}

func TestAnUpgradeCorrectsTheWordsOfARow(t *testing.T) {
	row := NewTrial()
	row.Outcome, row.Safety, row.WritesLost = OK, Passed, 2
	row.Up, row.DownMS, row.States = 0.5, 300, "down_ms>=300"
	rows := []Trial{row}
	new(Data).upgradeRows(rows)
	if got := rows[0]; got.Safety != Lost || got.State("down_ms").High != 300 {
		t.Errorf("the row is %s with down_ms %v, want a loss, and exactly 300", got.Safety, got.State("down_ms"))
	}
}
