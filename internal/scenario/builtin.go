package scenario

import (
	"io/fs"
	"slices"

	"raftzab"
	"raftzab/internal/scenario/editor"
)

// IsBuiltIn reports whether a scenario has the name and the text of a built-in one. So it is also true for an
// unchanged file in a clone, and for a copy from the command init.
func IsBuiltIn(s *Scenario) bool {
	text, err := fs.ReadFile(raftzab.Scenarios, s.Name+".toml")
	return err == nil && string(text) == editor.WithoutDirective(string(s.Text))
}

// UserWarnings returns the warnings that the user has caused. For a built-in scenario, these are the warnings
// that --set adds. The argument o holds the options with which the scenario was loaded.
func UserWarnings(s *Scenario, o Options) Problems {
	if !IsBuiltIn(s) || len(s.warnings) == 0 {
		return s.warnings
	}
	if len(o.Set) == 0 {
		return nil
	}
	o.Set = nil // the other flags stay, because a warning can name the systems that they select
	plain, err := Load([]string{s.Path}, o)
	if err != nil {
		return s.warnings
	}
	known := slices.Concat(plain[0].warnings, plain[0].advice)
	return slices.DeleteFunc(slices.Clone(s.warnings), func(p Problem) bool { return slices.Contains(known, p) })
}
