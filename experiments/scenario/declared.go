package scenario

import (
	"path/filepath"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/lists"
)

// Programs returns the declared programs that the scenario's cells run.
func (s *Scenario) Programs() (all []*declared.Program) {
	for i := range s.Cells {
		if p := s.Cells[i].Settings.Declared; p != nil {
			all = lists.AppendNew(all, p)
		}
	}
	return all
}

// maxPrograms is the highest number of [[system]] sections in a file.
const maxPrograms = 100

// readPrograms checks the [[system]] sections, and creates their systems. An invalid section gets a nil system,
// so that its name is not also reported as unknown.
func (x *expansion) readPrograms(d *decoder) {
	x.declared = map[string]*run.System{}
	x.programs = map[string]*declared.Program{}
	if len(x.doc.Programs) > maxPrograms {
		x.f.r.add(x.originOf("system", maxPrograms), "there are more than %d declared systems; split them into several files", maxPrograms)
		return
	}
	for i := range x.doc.Programs {
		p, path := &x.doc.Programs[i], element("system", i)
		if _, twice := x.declared[p.Name]; twice && p.Name != "" {
			x.f.r.add(x.originOf(path+".name", -1), "%q is declared twice; give each system its own name", p.Name)
			continue
		}
		x.declared[p.Name] = nil
		if !d.isValid(path) || !x.checkProgram(p, path) {
			continue
		}
		if !x.f.detached {
			if err := p.SetFolder(filepath.Dir(x.f.path)); err != nil {
				x.f.r.add(origin{File: x.f.path}, "its directory is unknown (%v); run it from another directory", err)
			}
		}
		x.declared[p.Name], x.programs[p.Name] = run.Declare(p), p
		if !slices.ContainsFunc(x.doc.Runs, func(e runSpec) bool { return slices.Contains(e.Systems, p.Name) }) {
			x.f.r.warn(x.originOf(path+".name", -1), "has no effect: no [[run]] lists it in systems")
		}
	}
}

// checkProgram records the problems of a declaration, and reports whether it is valid.
func (x *expansion) checkProgram(p *declared.Program, path string) (valid bool) {
	valid = true
	if IsReserved(p.Name) {
		x.f.r.add(x.originOf(path+".name", -1), "%q is also a key or a column; use another name, for example \"my-%s\"", p.Name, p.Name)
		valid = false
	}
	for _, problem := range p.Check() {
		at := x.originOf(path+"."+problem.Key, -1)
		if at.File == x.f.path && at.Line > 0 {
			at.Line += x.f.linesToTemplate(at.Line, problem.Line)
		}
		if problem.Warning {
			x.f.r.warn(at, problem.Text)
		} else {
			x.f.r.add(at, "%s", problem.Text)
			valid = false
		}
	}
	return valid
}

// linesToTemplate returns the distance from the line of a key to a line of its value. The argument breaks is
// the number of line breaks within the value. They are lines of the file only in a string with three quotes.
func (f *source) linesToTemplate(keyLine, breaks int) int {
	lines := strings.SplitN(string(f.text), "\n", keyLine+1)
	line := strings.TrimSpace(lines[min(keyLine, len(lines))-1])
	switch {
	case strings.HasSuffix(line, `"""`) && strings.Count(line, `"""`) == 1, strings.HasSuffix(line, "'''") && strings.Count(line, "'''") == 1:
		return breaks + 1 // TOML drops the line break after the quotes
	case strings.Count(line, `"""`) == 1, strings.Count(line, "'''") == 1:
		return breaks
	}
	return 0
}
