// Package report summarizes all results in two files. CLAIMS.md has the verdict on each claim, and
// report.html shows all results on one page. Both are built from results folders and scenario files. The same
// input gives the same bytes.
package report

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/analysis/summary"
	"raftzab/experiments/conclusion"
	"raftzab/experiments/store"
	"raftzab/internal/files/glob"
	"raftzab/internal/files/owned"
	"raftzab/internal/lists"
	"raftzab/internal/machine/parallel"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/textfile"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/answer"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// A Report holds the contents of report.html and CLAIMS.md.
type Report struct {
	Claims    []*Claim    // only the built-in claims
	Scenarios []*Scenario // sorted by name
	Elections []Election  // interactive diagrams, set by Replay
	Lab       []byte      // the page of the lab, which Write puts beside the report; can be nil

	dir, files string            // folders of the results and of the scenario files
	stories    map[string]string // of the main questions, set by Replay
}

// A Scenario is a scenario file, its results, or both.
type Scenario struct {
	Name, Title, Question string
	Claims                []string
	Minutes               float64       // estimated run time, from the scenario file
	Text                  string        // text of the scenario file; if Stale is set, the text used in the run
	Stale                 bool          // The scenario file has changed since the run.
	Data                  *results.Data // results without the trial rows; nil if the scenario has not run
	estimates             []summary.Estimate
	Figures               []Figure
	Confirmation          *results.Confirmation // nil if there was no confirmation run

	dir      string       // results folder
	rules    []ruleHeader // rules in Text
	warnings scenarioWarnings
	answer   answer.Answer
	safety   conclusion.Safety
	timeouts string

	// These need the rows, and are empty if data files are missing.
	sample  map[ruleKey]results.Verdict // see judgeSample
	winners string                      // see describeWinners

	question *conclusion.Question // needs only the live rows, which a clone has of the reference results
}

// A ruleHeader is a rule as the scenario has it, before it has a verdict.
type ruleHeader struct {
	Claim, Says, Holds string
	Limited, Refuted   string
	Each               []string
	Main               bool
	N                  int
}

// A Figure is an image or a table, with its caption.
type Figure struct {
	Name, Caption string
	SVG           []byte // nil if the figure is a table
	Table         *Table // numbers of the figure, or nil

	title         string
	awaitsServers bool // it compares with real servers, but none has run
	lacksTrials   bool // see isTooSmall
}

// Read reads the results in the subfolders of dir. If the subfolders have no results, it reads the results in
// dir itself. The second argument is the folder from which it reads the scenario files.
func Read(dir, files string) (*Report, error) {
	manifests := glob.In(dir, "*/"+contents.Manifest)
	if _, err := results.Describe(dir); err == nil && !slices.ContainsFunc(owned.Dir(dir).Glob("*/"+contents.Manifest), isScenarioManifest) {
		manifests = []string{filepath.Join(dir, contents.Manifest)}
	}
	if len(manifests) == 0 {
		return nil, fmt.Errorf("there are no results in %s (*/manifest.json); run a scenario first", dir)
	}
	r := &Report{dir: dir, files: files, Scenarios: make([]*Scenario, len(manifests))}
	var reading parallel.Group
	for i, m := range manifests {
		reading.Go(func() (err error) {
			r.Scenarios[i], err = readScenario(filepath.Dir(m))
			return err
		})
	}
	if err := reading.Wait(); err != nil {
		return nil, err
	}
	for _, path := range glob.In(files, "*.toml") {
		text, err := textfile.Read(path)
		if err != nil {
			return nil, fmt.Errorf("reading scenarios: %w", err)
		}
		current := &Scenario{Name: strings.TrimSuffix(filepath.Base(path), ".toml"), Text: string(text)}
		s := r.scenario(current.Name)
		if s != nil {
			current.Data = s.Data // its flags also apply to the current file
		}
		if err := current.parseHeader(path); err != nil {
			return nil, err
		}
		if s == nil {
			r.Scenarios = append(r.Scenarios, current)
			continue
		}
		if s.Data.Run.File == "" && !slices.Contains(raftzab.ScenarioNames(), s.Name) { // A run need not record its path.
			s.Data.Run.File = store.BuiltInFile(s.Name)
		}
		s.Minutes, s.Claims = current.Minutes, current.Claims
		s.Stale = !outline.Alike([]byte(s.Text), text)
		if !s.Stale {
			if err := outline.Reword(s.Data, text, s.Data.Manifest.Flags); err != nil {
				return nil, fmt.Errorf("%s: %w", path, err)
			}
			s.Title, s.Question, s.Text = current.Title, current.Question, current.Text
		}
	}
	r.addBuiltIn()
	slices.SortFunc(r.Scenarios, func(a, b *Scenario) int { return strings.Compare(a.Name, b.Name) })
	r.Claims = collectClaims(r.Scenarios)
	r.linkFigures()
	return r, nil
}

// addBuiltIn adds the built-in scenarios that the report lacks, if one of them has run. Outside a clone no directory has their
// files, but the claims need their main rules, and the reader needs their commands.
func (r *Report) addBuiltIn() {
	if !slices.ContainsFunc(r.Ran(), (*Scenario).isBuiltIn) {
		return
	}
	for _, s := range builtInScenarios() {
		if r.scenario(s.Name) == nil {
			r.Scenarios = append(r.Scenarios, s)
		}
	}
}

var builtInScenarios = sync.OnceValue(func() (all []*Scenario) {
	for _, name := range raftzab.ScenarioNames() {
		text, err := fs.ReadFile(raftzab.Scenarios, name+".toml")
		s := &Scenario{Name: name, Text: string(text)}
		if err := cmp.Or(err, s.parseHeader(name)); err != nil {
			panic(err) // tests load all built-in scenarios
		}
		all = append(all, s)
	}
	return all
})

// scenario returns the scenario with a name, or nil.
func (r *Report) scenario(name string) *Scenario {
	i := slices.IndexFunc(r.Scenarios, func(s *Scenario) bool { return s.Name == name })
	if i < 0 {
		return nil
	}
	return r.Scenarios[i]
}

func isScenarioManifest(manifest string) bool {
	return filepath.Base(filepath.Dir(manifest)) != store.Unfinished
}

// readScenario reads the results of one scenario. It does not keep the trial rows, which are large and may be
// missing.
func readScenario(dir string) (*Scenario, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	changes := d.Changed(dir)
	d.Warnings = changes
	if notice := contents.OutdatedNotice(dir); notice != "" {
		d.Warnings = append(d.Warnings, notice)
	}
	s := &Scenario{Name: d.Manifest.Scenario, Text: d.Manifest.Text, Data: d, dir: dir}
	whole, errRows := results.Load(dir)
	source := figure.NewSource(cmp.Or(whole, d), figure.File{})
	stored, err := results.ReadSummaries(dir)
	if errors.Is(err, fs.ErrNotExist) && errRows != nil {
		d.Warnings = append(d.Warnings, "the table of what was measured is not here; where the data are, raftzab plot "+escape.ShellPath(filepath.ToSlash(dir))+" makes it")
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	columns := summary.MainColumns(&d.Manifest)
	for _, x := range differences {
		if x.scenario == s.Name {
			columns = lists.AppendNew(columns, x.measure)
		}
	}
	s.estimates = summary.Estimates(cmp.Or(whole, d), stored, columns)
	if errRows == nil {
		s.sample = s.judgeSample(whole)
		s.winners = describeWinners(whole)
	}
	isMissing := func(f results.File) bool { return slices.Contains(whole.Missing, f.Name) }
	if whole != nil && !slices.ContainsFunc(d.Run.Files, isMissing) {
		s.question = conclusion.QuestionOf(whole)
	}
	s.timeouts = describeTimeouts(d.Manifest.Cells)
	s.safety = conclusion.SafetyOf(cmp.Or(whole, d))
	s.warnings = s.findWarnings(source.Warnings())
	s.warnings.lackTrials = errRows != nil
	if errRows == nil { // A stored answer can be missing, and lacks newer warnings.
		s.answer = answer.Of(source)
	} else {
		s.answer = answer.ReadCurrent(dir, &d.Manifest)
	}
	if analysis.IsPartial(d) {
		s.answer.Rows = slices.DeleteFunc(s.answer.Rows, answer.HasFewTrials)
	}
	s.answer.Warnings = append(s.answer.Warnings, changes...)
	s.Confirmation, err = results.ReadConfirmation(dir)
	if err != nil {
		return nil, err
	}
	if err := s.parseHeader(filepath.Join(dir, "manifest.json")); err != nil {
		return nil, err
	}
	list, declared := contents.Files(dir, nil), contents.DeclaredFigures(dir, s.Data)
	for _, stem := range contents.DrawnFigures(list, s.Data, "svg") {
		f := Figure{Name: filepath.Base(stem)}
		caption, err := list.Read(stem + ".txt")
		if err != nil {
			return nil, fmt.Errorf("reading figures: %w", err)
		}
		f.Caption = source.CompleteCaption(strings.TrimSpace(string(caption)), f.Name, declared, results.AreOutdated(stored))
		f.SVG, err = list.Read(stem + ".svg")
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("reading figures: %w", err)
		}
		numbers, err := list.Read(contents.PrintedCSV(list, stem))
		isTimeSeries := func(o figure.Figure) bool { return o.Name == f.Name && o.Mark == figure.Rate } // It has too many rows for a page.
		if err == nil && !slices.ContainsFunc(declared, isTimeSeries) {
			f.Table, err = tableOf("Numbers of this figure: "+f.Name, numbers, f.SVG == nil)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("the numbers of figure %s of %s: %w", f.Name, s.Name, err)
		}
		i := slices.IndexFunc(declared, func(o figure.Figure) bool { return o.Name == f.Name })
		if i >= 0 && errRows == nil {
			f.title = declared[i].Title
			f.awaitsServers = source.NeverRanLive("", "live") && source.GapsOf(&declared[i]).WithoutLive != nil
			f.lacksTrials = s.isTooSmall(source, &declared[i], f.Table)
		}
		s.Figures = append(s.Figures, f)
	}
	return s, nil
}

// parseHeader sets the title, question, claims, minutes and rules from s.Text. It ignores unknown keys, because
// older scenario files may have obsolete keys.
func (s *Scenario) parseHeader(path string) error {
	var head struct {
		Title, Question string
		Claims          []string
		Minutes         float64
		Rules           []ruleHeader `toml:"verdict"`
	}
	if _, err := toml.Decode(tomltree.WithSets(s.Text, s.sets()), &head); err != nil {
		return fmt.Errorf("%s: cannot read the scenario: %w", path, err)
	}
	s.Title = cmp.Or(head.Title, s.Name)
	s.Question = head.Question
	s.Claims = head.Claims
	s.Minutes = head.Minutes
	s.rules = head.Rules
	return nil
}

// sets returns the flags --set of the run.
func (s *Scenario) sets() []string {
	if s.Data == nil {
		return nil
	}
	return s.Data.Manifest.Sets()
}

func (s *Scenario) tests(claim string) bool { return slices.Contains(s.Claims, claim) }

// Verdicts returns the verdicts of the run on the scenario's claims.
func (s *Scenario) Verdicts() []results.Verdict {
	if s.Data == nil {
		return nil
	}
	return slices.Concat(s.Data.Manifest.Verdicts, s.Data.Run.Verdicts)
}

// Command returns the command line that repeats the run.
func (s *Scenario) Command() string {
	if s.Data == nil {
		return "raftzab run " + escape.Shell(store.BuiltInFile(s.Name))
	}
	return store.Command(s.Data)
}

// Took returns the duration of the run as text. If the run was interrupted, Took returns the estimate from the scenario file.
func (s *Scenario) Took() string {
	if !s.Data.Run.Ended.IsZero() && s.Data.Run.Resumed == nil {
		seconds := 0.0 // The sum includes live trials that were reused from an earlier run.
		for _, c := range s.Data.Run.Cells {
			seconds += c.Seconds
		}
		return minutes(seconds / 60)
	}
	return fullTime(s)
}

func minutes(m float64) string {
	if m < 1 {
		return fmt.Sprintf("%.0f s", max(1, m*60))
	}
	return fmt.Sprintf("%.0f min", m)
}

// LabFile is the name of the lab's page beside report.html. The report links to this file, and explains how to get
// the lab if the file is missing.
const LabFile = "raftzab-lab.html"

// Write writes report.html and CLAIMS.md into dir, and LabFile if r.Lab is set. If a file of the user has one of
// these names, Write writes nothing.
func (r *Report) Write(dir string) error {
	page, err := r.HTML()
	if err == nil {
		page, err = packPage(page)
	}
	if err != nil {
		return err
	}
	files := map[string][]byte{"report.html": page, "CLAIMS.md": r.markdownFor(dir)}
	if r.Lab != nil {
		files[LabFile] = r.Lab
	}
	list := owned.Read(dir)
	for name := range files {
		if text, err := list.Read(name); err == nil && regexp.MustCompile(signatures[name]).Match(text) {
			list.Adopt(name)
		}
	}
	if err := list.Write(files); err != nil {
		return &results.UnwritableError{Dir: dir, Err: err}
	}
	return nil
}

// signatures holds a pattern for each file of a report. The patterns recognize files that raftzab wrote, even
// if the folder has no list of owned files.
var signatures = map[string]string{
	"report.html": `(?s)^<!doctype html>.{0,200}<title>Raft and Zab, measured</title>.{0,200}id="packed">`,
	"CLAIMS.md":   "(?s)^# Claims\\s.*`raftzab report` (writes|has written) this page",
	LabFile:       `(?s)^<!doctype html>.{0,200}<title>Raft and Zab, step by step</title>`,
}
