package runner

import (
	"maps"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/scenario/outline"
	"raftzab/internal/study/stamp"
	"raftzab/internal/study/store"
	"raftzab/results"
)

// An identity holds all inputs that determine the results of a run. For live trials, the inputs include the
// known properties of the machine.
type identity struct {
	Program  string           `json:"program"`
	Scenario string           `json:"scenario"`
	Text     string           `json:"text"`
	Seed     uint64           `json:"seed"`
	Flags    []string         `json:"flags,omitempty"`
	Shard    string           `json:"shard,omitempty"`
	Machine  *results.Machine `json:"machine,omitempty"`  // set only if the scenario has live cells
	Versions []run.Version    `json:"versions,omitempty"` // installed programs that live cells start
	Relay    bool             `json:"relay,omitempty"`    // live cells use the relay, so a journal of the switch is not theirs

	Tables map[string]string `json:"tables,omitempty"`
	Added  []string          `json:"added,omitempty"` // cells added by addKeptCells, which shift the cell indexes in the journal
}

func (j *job) identity(s *scenario.Scenario) identity {
	id := identity{Program: stamp.Program(), Scenario: s.Name, Text: canonicalScenario(string(s.Text)), Seed: s.Seed, Flags: j.flags, Shard: j.Shard, Tables: s.Tables, Added: j.added[s.Name]}
	for _, c := range s.Cells {
		if c.Mode != run.Live {
			continue
		}
		id.Machine = new(thisMachine())
		id.Relay = id.Relay || c.World().NetworkHere() == results.OnRelay
		for _, v := range run.InstalledFor(&c) {
			if !slices.Contains(id.Versions, v) {
				id.Versions = append(id.Versions, v)
			}
		}
	}
	return id
}

// canonicalScenario returns the part of a scenario that determines its results. It omits figures, descriptive
// texts and the key "minutes".
func canonicalScenario(text string) string { return outline.Canonical(text, "minutes") }

// matches reports whether stored results have the same program, scenario, seed, flags and shard as id.
func (id identity) matches(d *results.Data) bool {
	m := &d.Manifest
	return id.Program == d.Run.Program && id.Scenario == m.Scenario && id.Text == canonicalScenario(m.Text) && id.Seed == m.Seed && maps.Equal(id.Tables, m.Tables) && slices.Equal(id.Flags, m.Flags) && id.Shard == m.Shard
}

// hasFullTier reports whether a quick run would replace a full run. That is the case if this run uses the
// quick tier, and dir holds the same run in the full tier. The full run may be finished or interrupted. It
// may have taken hours, so it must be kept.
func (j *job) hasFullTier(s *scenario.Scenario, dir string) bool {
	tier := slices.Index(j.flags, "--tier "+scenario.Quick)
	if tier < 0 {
		return false
	}
	id := j.identity(s)
	id.Flags = slices.Delete(slices.Clone(j.flags), tier, tier+1)
	if d, err := results.Describe(dir); err == nil && id.matches(d) && dataIntact(d, dir) {
		return true
	}
	return store.HasJournal(dir, id)
}
