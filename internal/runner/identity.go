package runner

import (
	"encoding/json"
	"maps"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/internal/stamp"
	"raftzab/internal/store"
	"raftzab/plots/figure"
	"raftzab/results"
)

// An identity is all that decides what a run leaves. Of live trials that is the machine
// too, as far as it can be told.
type identity struct {
	Program  string           `json:"program"`
	Scenario string           `json:"scenario"`
	Text     string           `json:"text"`
	Seed     uint64           `json:"seed"`
	Flags    []string         `json:"flags,omitempty"`
	Shard    string           `json:"shard,omitempty"`
	Machine  *results.Machine `json:"machine,omitempty"`  // of scenarios with live cells
	Versions []run.Version    `json:"versions,omitempty"` // of the programs of others that they start, as far as these are here

	Tables map[string]string `json:"tables,omitempty"`
	Added  []string          `json:"added,omitempty"` // kept cells that the flags leave out; a journal refers to cells by number
}

func (j *job) identity(s *scenario.Scenario) identity {
	id := identity{Program: stamp.Program(), Scenario: s.Name, Text: decisive(string(s.Text)), Seed: s.Seed, Flags: j.flags, Shard: j.Shard, Tables: s.Tables, Added: j.added[s.Name]}
	for _, c := range s.Cells {
		if c.Mode != run.Live {
			continue
		}
		if id.Machine == nil {
			machine := results.NewRun().Machine
			id.Machine = &machine
		}
		for _, v := range run.Installed(c.System) {
			if !slices.Contains(id.Versions, v) {
				id.Versions = append(id.Versions, v)
			}
		}
	}
	return id
}

// decisive returns the part of a scenario that decides its results: no figures, texts or minutes.
func decisive(text string) string {
	text = figure.Without(text)
	var tree map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &tree) != nil {
		return text // it was no TOML
	}
	delete(tree, "minutes")
	rest, _ := json.Marshal(tree) // it was JSON before
	return string(rest)
}

// ran reports whether results are of the same program, scenario, seed, flags and shard.
func (id identity) ran(d *results.Data) bool {
	m := &d.Manifest
	return id.Program == d.Run.Program && id.Scenario == m.Scenario && id.Text == decisive(m.Text) && id.Seed == m.Seed && maps.Equal(id.Tables, m.Tables) && slices.Equal(id.Flags, m.Flags) && id.Shard == m.Shard
}

// full reports whether this is a run of the quick tier and the folder holds one of the full
// tier that is otherwise the same, finished or interrupted. It may have taken hours.
func (j *job) full(s *scenario.Scenario, dir string) bool {
	tier := slices.Index(j.flags, "--tier "+scenario.Quick)
	if tier < 0 {
		return false
	}
	id := j.identity(s)
	id.Flags = slices.Delete(slices.Clone(j.flags), tier, tier+1)
	if d, err := results.Describe(dir); err == nil && id.ran(d) && intact(d, dir) {
		return true
	}
	return store.HasJournal(dir, id)
}
