package swarm

import (
	"embed"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// A Bug is a real or plausible mistake that is planted to test whether the swarm finds it. Each bug has a
// file in the directory bugs. The file lists replacements of source text. The command `go build -overlay`
// applies the replacements, so the protocol code needs no switches for bugs.
type Bug struct {
	Name     string // file name without ".txt"
	Protocol string // "raft" or "zab"
	Breaks   string // description of the wrong behaviour
	Source   string // where the violated rule is stated, and known cases of the bug
	// Caught lists the checks that may catch the bug: invariants, Assertion or Progress. It may instead name
	// one unit test.
	Caught []string
	Within int // number of consecutive seeds within which the swarm must catch the bug
	Edits  []Edit

	Options Options // options with which the swarm reaches the changed code
}

// Test returns the name of the unit test that must catch the bug, or "" if the swarm must catch it. A bug
// that only costs time violates no invariant, so it needs a unit test.
func (b *Bug) Test() string {
	if len(b.Caught) == 1 && strings.HasPrefix(b.Caught[0], "Test") {
		return b.Caught[0]
	}
	return ""
}

// An Edit replaces a passage of a source file. The passage consists of whole lines, and must occur exactly
// once.
type Edit struct {
	File     string // path relative to the root of the repository
	Old, New string
}

// Besides the invariants of package check, these checks may catch a bug.
const (
	Assertion = "assertion" // a replica panics
	Progress  = "progress"  // a probe write does not complete in time after healing
)

//go:embed bugs/*.txt
var bugFiles embed.FS

// Bugs returns all planted bugs, sorted by name. It panics if a bug file is invalid, because the files are
// embedded in the program.
func Bugs() (bugs []Bug) {
	files, err := bugFiles.ReadDir("bugs")
	if err != nil {
		panic(err)
	}
	for _, f := range files {
		text, err := bugFiles.ReadFile(path.Join("bugs", f.Name()))
		if err != nil {
			panic(err)
		}
		b, err := parseBug(strings.TrimSuffix(f.Name(), ".txt"), string(text))
		if err != nil {
			panic(fmt.Sprintf("swarm: bugs/%s:%v", f.Name(), err))
		}
		bugs = append(bugs, b)
	}
	return bugs
}

// parseBug parses a bug file. The file starts with "key: value" lines. Each edit has a line "file: …" and two
// passages, delimited by the lines "--- old", "--- new" and "--- end".
func parseBug(name, text string) (Bug, error) {
	b := Bug{Name: name}
	var passage *string
	var edit Edit
	for i, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
		fail := func(problem string) (Bug, error) { return b, fmt.Errorf("%d: %s: %q", i+1, problem, line) }
		key, value, header := strings.Cut(line, ": ")
		switch {
		case line == "--- old" && passage == nil && edit.File != "":
			passage = &edit.Old
		case line == "--- new" && passage == &edit.Old:
			passage = &edit.New
		case line == "--- end" && passage == &edit.New:
			b.Edits = append(b.Edits, edit)
			passage, edit = nil, Edit{File: edit.File}
		case passage != nil:
			*passage += line + "\n"
		case line == "":
		case header && key == "protocol":
			b.Protocol = value
		case header && key == "breaks":
			b.Breaks = value
		case header && key == "source":
			b.Source = value
		case header && key == "caught":
			b.Caught = strings.Split(value, ", ")
		case header && key == "within":
			n, err := strconv.Atoi(value)
			if err != nil || n < 1 {
				return fail("no number of seeds")
			}
			b.Within = n
		case line == "swarm: early":
			b.Options.Early = true
		case line == "swarm: connected":
			b.Options.Connected = true
		case line == "swarm: membership":
			b.Options.Membership = true
		case header && key == "file":
			edit.File = value
		default:
			return fail("neither a key of a bug nor part of a passage")
		}
	}
	if passage != nil || len(b.Edits) == 0 || b.Protocol == "" || b.Breaks == "" || b.Source == "" || len(b.Caught) == 0 || b.Within == 0 {
		return b, fmt.Errorf("1: a bug has protocol, breaks, source, caught, within, and edits that end")
	}
	return b, nil
}

// Overlay prepares `go build -overlay` to plant the bug in the sources under root. It writes the changed
// files and the overlay file to dir, and returns the path of the overlay file. It returns an error if a
// passage does not occur exactly once.
func (b *Bug) Overlay(dir, root string) (overlayFile string, err error) {
	root, err = filepath.Abs(root)
	if err != nil {
		return "", err
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for _, e := range b.Edits {
		source := filepath.Join(root, filepath.FromSlash(e.File))
		changed, again := overlay.Replace[source]
		if !again {
			changed = filepath.Join(dir, b.Name+"-"+strings.ReplaceAll(e.File, "/", "-"))
		}
		from := source
		if again { // continue from the result of an earlier edit
			from = changed
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return "", fmt.Errorf("bug %s: %w", b.Name, err)
		}
		at := findPassage(string(text), e.Old)
		if len(at) != 1 {
			return "", fmt.Errorf("bug %s: %s has this passage %d times instead of once; bring bugs/%s.txt up to date:\n%s", b.Name, e.File, len(at), b.Name, e.Old)
		}
		if err := os.WriteFile(changed, slices.Concat(text[:at[0]], []byte(e.New), text[at[0]+len(e.Old):]), 0o644); err != nil {
			return "", fmt.Errorf("bug %s: %w", b.Name, err)
		}
		overlay.Replace[source] = changed
	}
	list, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	overlayFile = filepath.Join(dir, b.Name+".json")
	if err := os.WriteFile(overlayFile, list, 0o644); err != nil {
		return "", fmt.Errorf("bug %s: %w", b.Name, err)
	}
	return overlayFile, nil
}

// findPassage returns each offset in text at which the passage occurs at the start of a line.
func findPassage(text, passage string) (at []int) {
	for i := 0; i < len(text); i++ {
		if (i == 0 || text[i-1] == '\n') && strings.HasPrefix(text[i:], passage) {
			at = append(at, i)
		}
	}
	return at
}

// CaughtBy returns the name of the check that failed in a run: an invariant, Assertion or Progress. For any
// other failure it returns the message. It returns "" if the run had no violation.
func CaughtBy(r *Report) string {
	if r.failedCheck != "" {
		return r.failedCheck
	}
	// A panic has only its text, and so has a report that was read from JSON.
	invariant, _, violated := strings.Cut(r.Violation, " violated at ")
	switch {
	case strings.HasPrefix(r.Violation, "panic: runtime error"): // a runtime error is not an assertion
		line, _, _ := strings.Cut(r.Violation, "\n")
		return line
	case strings.HasPrefix(r.Violation, "panic: "):
		return Assertion
	case strings.HasPrefix(r.Violation, "no progress"):
		return Progress
	case violated:
		return invariant
	}
	return r.Violation
}
