package scenario

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftzab"
	"raftzab/internal/files/glob"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/spelling"
	"raftzab/internal/text/textfile"
	"raftzab/internal/text/tomltree"
)

// maxFileSize is the maximum size of a scenario file, in bytes.
const maxFileSize = 1 << 20

// Load reads and expands scenarios. Each path is a file or the name of a built-in scenario. A non-nil error
// has type Problems, and lists the problems of all files and flags.
func Load(paths []string, o Options) ([]*Scenario, error) {
	var files []*source
	for _, path := range paths {
		files = append(files, open(path))
	}
	return loadAll(files, o)
}

// LoadText is like Load, but takes the text of one scenario. The path gives the scenario its name and its directory, and
// error messages show it.
func LoadText(path string, text []byte, o Options) (*Scenario, error) {
	return (&source{path: path, name: nameOf(path), r: &report{}}).load(text, o)
}

func (f *source) load(text []byte, o Options) (*Scenario, error) {
	f.parseTree(text)
	all, err := loadAll([]*source{f}, o)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

func loadAll(files []*source, o Options) ([]*Scenario, error) {
	var all Problems
	flags := &report{}
	sets := parseSets(o.Set, flags)
	if n := results.Network(o.Network); n != "" && n != results.OnSwitch && n != results.OnRelay {
		flags.add(origin{File: "--network"}, "%q is not a network; use switch or relay", n)
	}
	if o.Tier != "" && o.Tier != Quick && o.Tier != Full {
		flags.add(origin{File: "--tier"}, "%q is not a tier; use quick or full", o.Tier)
	}
	if o.Trials < 0 {
		flags.add(origin{File: "--trials"}, "%d is too small; use 1 or more", o.Trials)
	}
	for i, f := range files {
		for _, other := range files[:i] {
			if other.name == f.name && other.root != nil && f.root != nil {
				f.r.add(origin{File: f.path}, "has the same name as %s, so they would share a results directory; rename one of them",
					other.path)
			}
		}
		if f.root != nil {
			f.expand(sets, o)
			f.compileRules(o)
		}
	}
	checkFilters(files, o, flags)
	all = append(all, flags.errors...)
	var out []*Scenario
	for _, f := range files {
		earlier := all // a file reports each of its problems once, so only earlier files and flags can repeat one
		for _, p := range f.r.errors.Sorted() {
			if !slices.Contains(earlier, p) {
				all = append(all, p)
			}
		}
		if f.scenario != nil {
			f.scenario.warnings, f.scenario.Tables = f.r.warnings.Sorted(), f.tables
			f.scenario.advice = f.r.advice.Sorted()
			f.scenario.keys = f.root
		}
		out = append(out, f.scenario)
	}
	if len(all) > 0 {
		return nil, all
	}
	return out, nil
}

// A source is a scenario file that is being loaded.
type source struct {
	path, name string
	detached   bool // the text comes from a manifest, so it has no directory, and no files but its tables
	namesOnly  bool // the caller needs no settings, so files with measurements are not read
	tables     map[string]string
	parsed     map[string]parsed
	text       []byte
	root       *node // nil if the file is unreadable or is not valid TOML
	r          *report
	scenario   *Scenario
	expansion  *expansion

	systems, modes, cases []string // names in the file that flags can select
}

// nameOf returns the name of a scenario, which is also that of its results folder. So it is never "..".
func nameOf(path string) string {
	if name := strings.TrimSuffix(filepath.Base(path), ".toml"); owned.IsName(name) {
		return name
	}
	return filepath.Base(path)
}

// open reads a scenario file and parses it into a tree.
func open(path string) *source {
	f := &source{path: cmp.Or(raftzab.BuiltIn(path), path), name: nameOf(path), r: &report{}}
	wholeFile := origin{File: path}
	text, err := readText(path)
	var notText *textfile.Error
	switch {
	case errors.As(err, &notText):
		f.r.add(origin{File: path, Line: notText.Line}, "%s", notText.Problem)
	case errors.Is(err, fs.ErrNotExist):
		f.r.add(wholeFile, "there is no such file%s", suggestFile(path))
	case errors.Is(err, errFolder):
		f.r.add(wholeFile, "is a directory; specify a scenario file, for example %s", filepath.Join(path, "election-latency.toml"))
	case errors.Is(err, errLarge):
		f.r.add(wholeFile, "is larger than 1 MiB, so it is not a scenario; specify a scenario file")
	case err != nil:
		f.r.add(wholeFile, "cannot be read (%v); check the name and its permissions", err)
	default:
		f.parseTree(text)
	}
	return f
}

// readText returns the text of a built-in scenario or a file.
func readText(path string) ([]byte, error) {
	if name := raftzab.BuiltIn(path); name != "" {
		return fs.ReadFile(raftzab.Scenarios, name+".toml")
	}
	return readLimited(path)
}

// parseTree parses text into f.root. After a syntax error, f.root stays nil.
func (f *source) parseTree(text []byte) {
	root, err := tomltree.Read(f.path, string(text))
	f.text, f.root = text, root
	switch {
	case err == nil:
	case err.Excess != "":
		f.r.add(err.At, "%s", err.Excess)
	case err.Other != nil:
		f.r.add(err.At, "is not valid TOML: %v; see the other scenarios for the format", err.Other)
	default:
		f.r.add(err.At, "is not valid TOML: %s; %s", strings.TrimSuffix(err.Syntax, "."), syntaxRemedy(err.Syntax))
	}
}

// syntaxRemedy returns the remedy for a message of the TOML parser.
func syntaxRemedy(message string) string {
	switch {
	case strings.Contains(message, "0x0d"):
		return "its lines end with a bare carriage return; save it with Unix or Windows line ends"
	case strings.Contains(message, "'`'"):
		return "remove the backticks, such as those of a Markdown code block"
	case strings.Contains(message, "UTF"), strings.Contains(message, `\u00a0`):
		return "the file contains look-alike characters or uses the wrong encoding; save it as UTF-8 text"
	}
	return `text and durations need quotes (warmup = "1s"), and each key may occur only once in its section`
}

var (
	errFolder = errors.New("a directory")
	errLarge  = errors.New("too large")
)

// readLimited reads a file. It returns errLarge if the file is larger than maxFileSize.
func readLimited(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, errFolder
	case info.Size() > maxFileSize:
		return nil, errLarge
	}
	text, err := io.ReadAll(io.LimitReader(file, maxFileSize+1)) // a device file has size 0 but can be endless
	if len(text) > maxFileSize {
		return nil, errLarge
	}
	if err != nil {
		return nil, err
	}
	return textfile.Decode(path, text)
}

// suggestFile returns a hint for a missing file. The hint names a similar file in the same folder, or a
// built-in scenario.
func suggestFile(path string) string {
	files := glob.In(filepath.Dir(path), "*.toml")
	switch name := raftzab.BuiltIn(nameOf(path)); {
	case name != "":
		return "; the built-in scenario is called " + name
	case filepath.Base(path) == path && filepath.Ext(path) == "":
		return " or built-in scenario; the closest match is " + spelling.Nearest(path, append(files, raftzab.ScenarioNames()...))
	case len(files) == 0:
		return "; specify a scenario file, or a built-in scenario from raftzab list --all"
	}
	for i := range files {
		files[i] = filepath.Base(files[i])
	}
	return "; the closest match is " + filepath.Join(filepath.Dir(path), spelling.Nearest(filepath.Base(path), files))
}
