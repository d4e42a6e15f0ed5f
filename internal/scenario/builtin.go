package scenario

import (
	"io/fs"
	"slices"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/internal/scenario/editor"
)

// IsBuiltIn reports whether a scenario has the name and the text of a built-in one. So it is also true for an
// unchanged file in a clone, and for a copy from the command init.
func IsBuiltIn(s *Scenario) bool { return isBuiltIn(s.Name, s.Text) }

func isBuiltIn(name string, text []byte) bool {
	builtIn, err := fs.ReadFile(raftzab.Scenarios, name+".toml")
	return err == nil && string(builtIn) == editor.WithoutDirective(string(text))
}

// LoadTitles is like Load, but a built-in scenario gets only its name, path, title and question. Expanding all built-in
// scenarios would take seconds, and they have no errors to report.
func LoadTitles(paths []string) ([]*Scenario, error) {
	var files, own []*source
	for _, path := range paths {
		f := open(path)
		files = append(files, f)
		if !isBuiltIn(f.name, f.text) {
			own = append(own, f)
			continue
		}
		var head struct{ Title, Question string }
		if err := toml.Unmarshal(f.text, &head); err != nil {
			return nil, err
		}
		f.scenario = &Scenario{Name: f.name, Path: f.path, Title: head.Title, Question: head.Question}
	}
	if _, err := loadAll(own, Options{}); err != nil {
		return nil, err
	}
	var all []*Scenario
	for _, f := range files {
		all = append(all, f.scenario)
	}
	return all, nil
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
