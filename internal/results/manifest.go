package results

import (
	"encoding/json"
	"runtime/debug"

	"raftzab/internal/catalog"
)

// Schema increases when a reader of the old files would misread the new ones. Format counts all other changes.
const Schema = 1

// A Manifest describes the reproducible part of a run: what ran, and its results. The same commit and seed
// give the same manifest on any machine. Run holds the part that depends on the machine.
type Manifest struct {
	Schema      int               `json:"schema"`
	Format      int               `json:"format,omitempty"` // of the program that ran the trials; see Format
	Scenario    string            `json:"scenario"`
	Text        string            `json:"text"` // content of the scenario file
	SHA256      string            `json:"sha256"`
	Tables      map[string]string `json:"tables,omitempty"` // files with measured delays that the scenario uses, by name
	Commit      string            `json:"commit"`
	Versions    map[string]string `json:"versions"` // library versions, by module path
	Seed        uint64            `json:"seed"`
	Flags       []string          `json:"flags,omitempty"`         // command-line flags that changed the scenario or selected cells
	Shard       string            `json:"shard,omitempty"`         // "i/n" if only every n-th trial ran, starting with the i-th
	Interrupted bool              `json:"interrupted,omitempty"`   // some cells have fewer rows than they should
	Fingerprint string            `json:"fingerprint,omitempty"`   // in reference results, a hash of the first trials of each reproducible cell
	Added       []string          `json:"added_columns,omitempty"` // columns of the variable Added that the trials files have
	Unmeasured  []string          `json:"unmeasured,omitempty"`    // requested columns that some cells cannot measure
	Cells       []Cell            `json:"cells"`
	Skipped     []Skipped         `json:"skipped,omitempty"`
	Files       []File            `json:"files"`
	Verdicts    []Verdict         `json:"verdicts,omitempty"` // verdicts on data that are reproducible byte for byte

	LacksDraws bool `json:"-"` // its simulator drew neither the phase of heartbeats nor the order of simultaneous events
}

// A Cell is one point of an experiment: a combination of run, case, sweep point and system.
type Cell struct {
	Mode     string          `json:"mode"`
	Case     string          `json:"case"`
	System   string          `json:"system"`
	Swept    []Setting       `json:"swept,omitempty"`
	Switch   bool            `json:"switch,omitempty"`   // live servers use a virtual switch with the settings of [network], not loopback
	Relay    bool            `json:"relay,omitempty"`    // live servers used the relay instead of the switch
	Trials   int             `json:"trials"`             // number of trials requested
	Rows     *int            `json:"rows,omitempty"`     // rows written; for a live cell, run.json has this number
	Checksum string          `json:"checksum,omitempty"` // checksum of all events, in hexadecimal
	Settings json.RawMessage `json:"settings"`           // all settings that the system ran with
	Notes    []string        `json:"notes,omitempty"`    // how the cell was treated differently from the others
	Own      *OwnSystem      `json:"own,omitempty"`      // nil if the system is built in

	Turns        bool `json:"turns,omitempty"`         // live trials alternated with those of other cells
	Boots        int  `json:"boots,omitempty"`         // planned number of starts of the live servers
	AwaitsLeader bool `json:"awaits_leader,omitempty"` // simulated clients and faults waited for the first leader

	TypeColumns    []string `json:"type_columns,omitempty"`    // the columns for single types of messages
	DefaultColumns []string `json:"default_columns,omitempty"` // the optional columns that were measured without a request

	RanTwice        bool `json:"-"` // see upgrade_runs.go
	AcceptsFewReads bool `json:"-"` // its staleness window counts even if too few reads met a write
}

// IsRegistered reports whether a program has registered the system of the cell.
func (c Cell) IsRegistered() bool { return c.Own != nil && c.Own.Program != "" }

// OnLoopback reports whether the cell is live, and the settings of [network] do not apply to it.
func (c *Cell) OnLoopback() bool { return c.Mode == "live" && !c.Switch && !c.Relay }

// Skipped describes a cell that did not run because its system does not support a setting. A cell is skipped
// only if the scenario has unsupported = "skip".
type Skipped struct {
	Mode   string `json:"mode"`
	Case   string `json:"case"`
	System string `json:"system"`
	Reason string `json:"reason"`
}

// A Repeat says how reproducible a file is, given the same commit and seed.
type Repeat string

const (
	Bytes        Repeat = "bytes"        // identical on every machine: simulated raft, zab and etcd, and conversations
	Distribution Repeat = "distribution" // same distribution: simulated hashicorp, which depends on the Go scheduler
	Nothing      Repeat = "no"           // not reproducible: live runs
)

// RepeatOf returns how reproducible the files of a system in a mode are.
func RepeatOf(mode, system string) Repeat {
	switch sim := catalog.Of(system).Sim; {
	case mode == "live":
		return Nothing
	case sim != nil && sim.Goroutines:
		return Distribution
	}
	return Bytes
}

// A File describes a data file. If the file is reproducible byte for byte, its checksum is in the manifest.
// Otherwise the checksum is in run.json.
type File struct {
	Name   string `json:"name"`
	Rows   int    `json:"rows"`
	Repeat Repeat `json:"reproducible"`
	SHA256 string `json:"sha256,omitempty"`
}

// Versions returns the versions of the modules that this program was built from.
func Versions() map[string]string {
	versions := map[string]string{}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return versions
	}
	for _, m := range info.Deps {
		switch {
		case m.Replace == nil:
			versions[m.Path] = m.Version
		case m.Replace.Version == "(devel)": // a folder of the user, whose path does not belong in results
			versions[m.Path] = m.Replace.Version
		default:
			versions[m.Replace.Path] = m.Replace.Version
		}
	}
	return versions
}

// OmittedValue is the swept value of a cell whose run omits the key. An empty value would match every value in figures and
// rules, which would then mix these trials with those of other runs.
const OmittedValue = "none"
