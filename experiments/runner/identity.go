package runner

import (
	"encoding/json"
	"maps"
	"path"
	"slices"

	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/files/owned"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
	"raftzab/plots/contents"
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
	Hosts    results.Hosts    `json:"hosts,omitempty"`

	Tables map[string]string `json:"tables,omitempty"`
	Added  []string          `json:"added,omitempty"` // cells added by addKeptCells, which shift the cell indexes in the journal
}

func (j *job) identity(s *scenario.Scenario) identity {
	text := canonicalScenario(&results.Manifest{Text: string(s.Text), Flags: j.flags})
	id := identity{Program: stamp.Program(), Scenario: s.Name, Text: text,
		Seed: s.Seed, Flags: trialFlags(j.flags), Shard: j.Shard, Tables: s.Tables, Added: j.added[s.Name]}
	for _, c := range s.Cells {
		if c.Mode != run.Live {
			continue
		}
		id.Machine = new(thisMachine())
		id.Relay = id.Relay || c.World().NetworkHere() == results.OnRelay
		if len(c.Hosts()) > len(id.Hosts) {
			id.Hosts = c.Hosts()
		}
		for _, v := range run.InstalledFor(&c) {
			id.Versions = lists.AppendNew(id.Versions, v)
		}
	}
	return id.asJournaled(j.dirOf(s))
}

// asJournaled takes the hosts from the journal of the same run, because each process measures their delays and clocks a little
// differently. Another run may have moved that journal aside.
func (id identity) asJournaled(dir string) identity {
	if id.Hosts == nil {
		return id
	}
	files := owned.Dir(dir)
	for _, name := range append([]string{contents.Journal}, files.Glob(path.Join(store.Earlier, "*", contents.Journal))...) {
		var was identity
		home := files.Path(path.Dir(name))
		if !files.Exists(name) || json.Unmarshal(store.JournalHead(home), &was) != nil || !was.Hosts.Same(id.Hosts) {
			continue
		}
		same := id
		same.Hosts, same.Versions = was.Hosts, was.Versions // see journalOf
		if store.HasJournal(home, same) {
			id.Hosts = was.Hosts
			break
		}
	}
	return id
}

// A journal has the records of an unfinished run.
type journal struct {
	versions []run.Version                // as in identity
	cells    map[int]*results.JournalCell // by index in the scenario
}

// journalOf returns the journal in a scenario's folder, if it is of this run apart from the versions of Java and the products.
// Otherwise the result is empty.
func (j *job) journalOf(s *scenario.Scenario) *journal {
	head, cells := results.ReadJournal(j.dirOf(s))
	var was identity
	if json.Unmarshal(head, &was) != nil {
		return &journal{}
	}
	id := j.identity(s)
	id.Versions = was.Versions
	if !store.HasJournal(j.dirOf(s), id) {
		return &journal{}
	}
	return &journal{was.Versions, cells}
}

// originOf returns the origin of a cell's trials. A killed run has recorded none, so that of this run stands in, with the
// journal's versions.
func (l *journal) originOf(e *results.JournalCell, here results.Origin) results.Origin {
	for _, session := range e.Sessions {
		if session.Origin != nil {
			return *session.Origin
		}
	}
	for _, v := range l.versions {
		if here.Versions[v.Of] != "" {
			here.Versions[v.Of] = v.Is
		}
	}
	return here
}

// hasBegun reports whether the run that this job continues has begun to measure a cell. The answer is fixed at the first call for
// a scenario, so that the job's own journal does not change its plan.
func (j *job) hasBegun(s *scenario.Scenario, cell *run.Cell) bool {
	if j.begun[s.Name] == nil {
		j.begun[s.Name] = map[string]bool{}
		cells := j.journalOf(s).cells
		for i := range s.Cells {
			j.begun[s.Name][keyOf(&s.Cells[i])] = cells[i] != nil
		}
	}
	return j.begun[s.Name][keyOf(cell)]
}

// canonicalScenario returns the part of a scenario that determines its results. It omits figures, descriptive
// texts and the key "minutes". A figure can ask for further records, also through --set.
func canonicalScenario(m *results.Manifest) string {
	reworded := results.Manifest{Text: m.Text, Flags: wordingFlags(m.Flags)}
	return outline.Canonical(reworded.Effective(), "minutes")
}

// wordingFlags returns the flags that change only figures and descriptive texts, and trialFlags returns the others.
func wordingFlags(flags []string) []string {
	return slices.DeleteFunc(slices.Clone(flags), func(flag string) bool { return !outline.IsWording(flag) })
}

func trialFlags(flags []string) []string {
	return slices.DeleteFunc(slices.Clone(flags), outline.IsWording)
}

// matches reports whether stored results have the same program, scenario, seed, flags and shard as id.
func (id identity) matches(d *results.Data) bool {
	m := &d.Manifest
	return id.Program == d.Run.Program && id.Scenario == m.Scenario && id.Text == canonicalScenario(m) && id.Seed == m.Seed &&
		maps.Equal(id.Tables, m.Tables) && slices.Equal(id.Flags, trialFlags(m.Flags)) && id.Shard == m.Shard
}

// hasFullTier reports whether a quick run would replace a full run. That is the case if this run uses the
// quick tier, and dir holds the same run in the full tier. The full run may be finished or interrupted. It
// may have taken hours, so it must be kept.
func (j *job) hasFullTier(s *scenario.Scenario, dir string) bool {
	tier := slices.Index(trialFlags(j.flags), "--tier "+scenario.Quick)
	if tier < 0 {
		return false
	}
	id := j.identity(s)
	id.Flags = slices.Delete(id.Flags, tier, tier+1)
	if d, err := results.Describe(dir); err == nil && id.matches(d) && dataIntact(d, dir) {
		return true
	}
	return store.HasJournal(dir, id.asJournaled(dir))
}
