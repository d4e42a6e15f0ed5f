// Package experiments loads and runs scenarios. A scenario is a TOML file, or the name of one of the
// built-in files in this folder.
package experiments

import (
	"raftzab/bench/verdict"
	"raftzab/internal/scenario"
	"raftzab/results"
)

type (
	// A Scenario is a loaded file. Its field Cells has one run.Cell for each combination of run, case,
	// swept values and system.
	Scenario = scenario.Scenario

	// Options change what runs, like the flags of raftzab run with the same names. The fields are Set,
	// Trials, Seed, Systems, Mode, Case and Tier. The zero value changes nothing.
	Options = scenario.Options

	// A Problem is one error in a scenario, with File, Line, Key, and a Text that gives the remedy.
	Problem = scenario.Problem

	// Problems is the error for invalid scenarios.
	Problems = scenario.Problems

	// A Claim is a statement about Raft and Zab that scenarios test.
	Claim = scenario.Claim
)

// Values of Options.Tier.
const (
	Full  = scenario.Full
	Quick = scenario.Quick
)

// Load reads scenarios and expands them into cells. The error is of type Problems, and lists all errors
// in all files and options.
func Load(paths []string, o Options) ([]*Scenario, error) { return scenario.Load(paths, o) }

// LoadText is like Load for the text of one scenario, such as that in a manifest. The path gives the
// scenario its name, and appears in errors.
func LoadText(path string, text []byte, o Options) (*Scenario, error) {
	return scenario.LoadText(path, text, o)
}

// Rules returns the rules in the text of a scenario. The path appears in errors.
func Rules(path string, text []byte) ([]*verdict.Rule, error) { return scenario.Rules(path, text) }

// Alike reports whether two scenario texts have the same runs and rules.
func Alike(a, b []byte) bool { return scenario.Alike(a, b) }

// Reword updates the scenario text and the wording of verdicts in results. The new text must be Alike.
func Reword(d *results.Data, text []byte) error { return scenario.Reword(d, text) }

// Claims lists all claims.
var Claims = scenario.Claims

// ClaimOf returns the claim with an ID, or nil.
func ClaimOf(id string) *Claim { return scenario.ClaimOf(id) }

// Keys lists the keys that Options.Set accepts.
func Keys() []string { return scenario.Keys() }

// Reference describes all keys of a scenario file, in Markdown.
func Reference() string { return scenario.Reference() }

// Index returns a Markdown table of scenarios. The function figures returns the links to a
// scenario's figures. If it is nil, the table has no column for them.
func Index(scenarios []*Scenario, figures func(name string) []string) string {
	return scenario.Index(scenarios, figures)
}
