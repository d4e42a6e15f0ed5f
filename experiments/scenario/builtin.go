package scenario

import (
	"bytes"
	"cmp"
	"os"
	"slices"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/analysis/outline"
)

// IsBuiltIn reports whether a scenario is a built-in one, as outline.IsBuiltIn defines it.
func IsBuiltIn(s *Scenario) bool { return outline.IsBuiltIn(s.Name, string(s.Text)) }

// IsInFile reports whether a file or a built-in scenario defines the same runs and rules as s.
func IsInFile(s *Scenario, path string) bool {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return false // stored results name the path, and a pipe would block
	}
	return outline.Alike(open(path).text, s.Text)
}

// LoadTitles is like Load, but a built-in scenario gets only its name, path, title and question. Expanding all built-in
// scenarios would take seconds, and they have no errors to report.
func LoadTitles(paths []string) ([]*Scenario, error) {
	var files, own []*source
	for _, path := range paths {
		text, _ := readText(path) // open reports the error
		if !outline.IsBuiltIn(nameOf(path), string(text)) {
			f := open(path)
			files, own = append(files, f), append(own, f)
			continue
		}
		var head struct{ Title, Question string }
		beforeSections, _, _ := bytes.Cut(text, []byte("\n["))
		if err := toml.Unmarshal(beforeSections, &head); err != nil {
			return nil, err
		}
		s := &Scenario{Name: nameOf(path), Path: cmp.Or(raftzab.BuiltIn(path), path), Title: head.Title, Question: head.Question}
		files = append(files, &source{scenario: s})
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
