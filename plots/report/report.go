// Package report answers what all results together say: of each claim, in
// CLAIMS.md, and on one page with everything that the results hold, report.html. Both
// are made of results folders alone, and the same folders give the same bytes.
package report

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/BurntSushi/toml"

	"raftzab/internal/glob"
	"raftzab/internal/owned"
	"raftzab/internal/scenario"
	"raftzab/internal/store"
	"raftzab/results"
)

// A Report is what the page tells.
type Report struct {
	Claims    []*Claim
	Scenarios []*Scenario // by name
	Elections []Election  // to walk through

	dir, files string // where the results and the scenario files are
}

// A Scenario is a scenario file, its results, or both.
type Scenario struct {
	Name, Title, Question string
	Claims                []string
	Minutes               float64       // by the file
	Text                  string        // of the file; of the run if they differ in more than wording
	Stale                 bool          // the scenario file has changed since the run
	Data                  *results.Data // without rows; nil: it has not been run
	Summaries             []results.Summary
	Figures               []Figure
	Confirmation          *results.Confirmation // nil: not confirmed yet

	dir string // of its results
}

// A Figure is a picture, or a table, with its caption.
type Figure struct {
	Name, Caption string
	SVG           []byte // nil: it is a table
	Table         *Table // its numbers, or nil
}

// File is the name of the file that shows it.
func (f *Figure) File() string {
	if f.SVG == nil {
		return f.Name + ".csv"
	}
	return f.Name + ".svg"
}

// Read reads the results in the folders of dir, or those in dir itself, and the scenario files that
// there are in files.
func Read(dir, files string) (*Report, error) {
	manifests := glob.In(dir, "*/"+store.Manifest)
	if _, err := results.Describe(dir); err == nil && !slices.ContainsFunc(manifests, isOfScenario) {
		manifests = []string{filepath.Join(dir, store.Manifest)}
	}
	if len(manifests) == 0 {
		return nil, fmt.Errorf("there are no results in %s (*/manifest.json); run a scenario first", dir)
	}
	r := &Report{dir: dir, files: files}
	for _, m := range manifests {
		s, err := withResults(filepath.Dir(m))
		if err != nil {
			return nil, err
		}
		r.Scenarios = append(r.Scenarios, s)
	}
	for _, path := range glob.In(files, "*.toml") {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("reading scenarios: %w", err)
		}
		now := &Scenario{Name: strings.TrimSuffix(filepath.Base(path), ".toml"), Text: string(text)}
		if err := now.head(path); err != nil {
			return nil, err
		}
		i := slices.IndexFunc(r.Scenarios, func(s *Scenario) bool { return s.Name == now.Name })
		if i < 0 {
			r.Scenarios = append(r.Scenarios, now)
			continue
		}
		s := r.Scenarios[i]
		s.Minutes, s.Claims = now.Minutes, now.Claims
		if s.Stale = !scenario.Alike([]byte(s.Text), text); !s.Stale {
			if err := scenario.Reword(s.Data, text); err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
			s.Title, s.Question, s.Text = now.Title, now.Question, now.Text
		}
	}
	slices.SortFunc(r.Scenarios, func(a, b *Scenario) int { return strings.Compare(a.Name, b.Name) })
	r.Claims = claims(r.Scenarios)
	return r, nil
}

func isOfScenario(manifest string) bool {
	return filepath.Base(filepath.Dir(manifest)) != store.Unfinished
}

// withResults reads the results of one scenario, without its trials, which are many and
// need not be there.
func withResults(dir string) (*Scenario, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	d.Warnings = d.Changed(dir)
	s := &Scenario{Name: d.Manifest.Scenario, Text: d.Manifest.Text, Data: d, dir: dir}
	if s.Summaries, err = results.ReadSummaries(dir); errors.Is(err, fs.ErrNotExist) {
		d.Warnings = append(d.Warnings, "the table of what was measured is not here; where the data are, raftzab plot "+filepath.ToSlash(dir)+" makes it")
	} else if err != nil {
		return nil, err
	}
	if s.Confirmation, err = results.ReadConfirmation(dir); err != nil {
		return nil, err
	}
	if err := s.head(filepath.Join(dir, "manifest.json")); err != nil {
		return nil, err
	}
	for _, path := range store.Captions(dir, "svg") {
		stem := strings.TrimSuffix(path, ".txt")
		f := Figure{Name: filepath.Base(stem)}
		caption, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("reading figures: %w", err)
		}
		f.Caption = strings.TrimSpace(string(caption))
		if f.SVG, err = os.ReadFile(stem + ".svg"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("reading figures: %w", err)
		}
		numbers, err := os.ReadFile(stem + ".csv")
		if err == nil {
			f.Table, err = tableOf("Numbers of this figure: "+f.Name, numbers)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("the numbers of figure %s of %s: %w", f.Name, s.Name, err)
		}
		s.Figures = append(s.Figures, f)
	}
	return s, nil
}

// head takes from the text what a reader is told of a scenario. It is not strict:
// older texts may have keys that there are no more.
func (s *Scenario) head(path string) error {
	var head struct {
		Title, Question string
		Claims          []string
		Minutes         float64
	}
	if _, err := toml.Decode(s.Text, &head); err != nil {
		return fmt.Errorf("%s: cannot read the scenario: %w", path, err)
	}
	s.Title, s.Question, s.Claims, s.Minutes = head.Title, head.Question, head.Claims, head.Minutes
	return nil
}

func (s *Scenario) tests(claim string) bool { return slices.Contains(s.Claims, claim) }

// Verdicts are what the run says of its claims.
func (s *Scenario) Verdicts() []results.Verdict {
	if s.Data == nil {
		return nil
	}
	return slices.Concat(s.Data.Manifest.Verdicts, s.Data.Run.Verdicts)
}

// Command is what runs the scenario as it was run.
func (s *Scenario) Command() string {
	command := "raftzab run experiments/" + s.Name + ".toml"
	if s.Data != nil {
		for _, flag := range s.Data.Manifest.Flags {
			command += " " + flag
		}
		if s.Data.Manifest.Shard != "" {
			command += " --shard " + s.Data.Manifest.Shard
		}
	}
	return command
}

// Took says how long the run took, or will take by what the file says; of a run that was
// interrupted nobody knows.
func (s *Scenario) Took() string {
	if s.Data != nil && !s.Data.Run.Ended.IsZero() && s.Data.Run.Resumed == nil {
		seconds := 0.0 // also of live trials that were taken over from an earlier run
		for _, c := range s.Data.Run.Cells {
			seconds += c.Seconds
		}
		return minutes(seconds / 60)
	}
	if s.Minutes > 0 {
		return "about " + minutes(s.Minutes)
	}
	return ""
}

// Tolerance says how far another run's numbers may be from these.
func (s *Scenario) Tolerance() string {
	switch {
	case s.Data == nil:
		return "not run"
	case len(s.Data.Run.Files) > 0:
		return "intervals"
	}
	return "none"
}

func minutes(m float64) string {
	if m < 1 {
		return (time.Duration(m*60) * time.Second).String()
	}
	return fmt.Sprintf("%.0f min", m)
}

// Write leaves report.html and CLAIMS.md in dir. If a file of the user has one of these names, nothing
// is written.
func (r *Report) Write(dir string) error {
	page, err := r.HTML()
	if err == nil {
		page, err = packed(page)
	}
	if err != nil {
		return err
	}
	list := owned.Read(dir)
	for name, signature := range signatures {
		if text, err := os.ReadFile(list.Path(name)); err == nil && signature.Match(text) {
			list.Adopt(name)
		}
	}
	if err := list.Write(map[string][]byte{"report.html": page, "CLAIMS.md": r.markdown(dir)}); err != nil {
		return &results.UnwritableError{Dir: dir, Err: err}
	}
	return nil
}

// signatures recognize a report in a folder that has no list of raftzab's files.
var signatures = map[string]*regexp.Regexp{
	"report.html": regexp.MustCompile(`(?s)^<!doctype html>.{0,200}<title>Raft and Zab, measured</title>.{0,200}id="packed">`),
	"CLAIMS.md":   regexp.MustCompile("(?s)^# Claims\\s.*`raftzab report` (writes|has written) this page"),
}
