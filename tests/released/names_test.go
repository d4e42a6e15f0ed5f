package released_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"raftzab/analysis"
	"raftzab/experiments/paper"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/glob"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/plots/canvas"
	"raftzab/plots/marks"
	"raftzab/tests/clitest"
	"raftzab/tests/released"
)

// skipImages turns off the encoding of images in this process, because it dominates the drawing time.
func skipImages(t *testing.T) {
	formats := canvas.Formats
	canvas.Formats = nil
	t.Cleanup(func() { canvas.Formats = formats })
}

// releasedNames lists the names that version 1.8 gives to the numbers of a results directory.
type releasedNames struct{ Macros, Rows, Headings []product }

// A product stands for each of its prefixes followed by each of its suffixes.
type product struct{ Prefixes, Suffixes []string }

func expand(products []product) (names []string) {
	for _, p := range products {
		for _, prefix := range p.Prefixes {
			for _, suffix := range p.Suffixes {
				names = append(names, prefix+suffix)
			}
		}
	}
	return names
}

// namesOf returns the names for a directory, such as COMMIT/results/NAME, COMMIT/builtin/NAME or reference.
func namesOf(t *testing.T, dir string) (names releasedNames) {
	t.Helper()
	text, err := fs.ReadFile(released.Open(t, documented.commit, "names"), dir+".json")
	if err := errors.Join(err, json.Unmarshal(text, &names)); err != nil {
		t.Fatalf("reading the names of %s: %v", dir, err)
	}
	return names
}

// Papers and scripts look numbers up by macro name and row key. Both change if a label leaks into them, or if a figure
// gets another layout. Drawing stored trials covers live series too, and keeps the test deterministic.
func TestReleasedMacroNamesAndRowKeysStay(t *testing.T) {
	need.Slow(t)
	skipImages(t)
	eachReleaseWith(t, func(r release) bool { return r.builtIn > 0 }, func(t *testing.T, r release) {
		root := t.TempDir()
		unpackArchive(t, r.path(t, "builtin.zip"), root)
		dirs := foldersWith(t, root, "manifest.json")
		if len(dirs) != r.builtIn {
			t.Fatalf("builtin.zip contains %d scenarios, want %d", len(dirs), r.builtIn)
		}
		for _, dir := range dirs {
			t.Run(filepath.Base(dir), func(t *testing.T) {
				t.Parallel()
				r.checkBuiltIn(t, dir)
			})
		}
	})
}

// checkBuiltIn draws the stored trials in dir with the current scenario file, and looks for the released names.
func (r release) checkBuiltIn(t *testing.T, dir string) {
	name, experiments := filepath.Base(dir), filepath.Join(clitest.Root, "experiments")
	loaded, err := scenario.Load([]string{filepath.Join(experiments, name+".toml")}, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := marks.Draw(marks.Request{Dir: dir, Scenario: loaded[0].Text, Beside: os.DirFS(experiments)}); err != nil {
		t.Fatal(err)
	}
	r.checkNames(t, "builtin/"+name, dir)

	// Some macro names come from the manifest, so the stored one would hide a renamed case or a moved rule.
	stored := describe(t, dir)
	r.checkCells(t, stored, loaded[0])
	r.checkVerdictOrder(t, stored, filepath.Join(clitest.Root, "results", "reference", name))
}

// checkNames checks the names in dir, which is a redrawn copy of a stored directory.
func (r release) checkNames(t *testing.T, stored, dir string) {
	t.Helper()
	if !r.hasNames() {
		return
	}
	want := namesOf(t, r.commit+"/"+stored)
	checkAllExist(t, "macros", expand(want.Macros), macroNames(t, dir))
	checkAllExist(t, "row keys", expand(want.Rows), rowKeys(t, dir))
	checkAllExist(t, "headings", expand(want.Headings), figureHeadings(t, dir))
}

// hasNames reports whether the release is 1.8 or older. Version 1.8 has given no names to the data of later releases.
func (r release) hasNames() bool {
	position := func(commit string) int {
		return slices.IndexFunc(releases, func(o release) bool { return o.commit == commit })
	}
	return position(r.commit) <= position(documented.commit)
}

// checkAllExist reports the released names that are missing. New names are allowed.
func checkAllExist(t *testing.T, what string, want []string, now map[string]bool) {
	t.Helper()
	if lost := slices.DeleteFunc(want, func(name string) bool { return now[name] }); len(lost) > 0 {
		documented.reportBreak(t, "%d %s are gone or have changed, including:\n%s", len(lost), what, strings.Join(lost[:min(5, len(lost))], "\n"))
	}
}

// The stored trials are too few for some columns, which only the reference results have.
func TestReleasedFiguresKeepTheirHeadings(t *testing.T) {
	need.Slow(t)
	now := map[string]bool{}
	for _, dir := range glob.In(clitest.Root, "results/reference/*/figures") {
		dir = filepath.Dir(dir)
		for heading := range figureHeadings(t, dir) {
			now[filepath.Base(dir)+"/"+heading] = true
		}
	}
	checkAllExist(t, "headings", slices.DeleteFunc(expand(namesOf(t, "reference").Headings), optionalHeading.MatchString), now)
}

// optionalHeading matches the columns that a figure has only if some value needs them. A new run can end that need.
var optionalHeading = regexp.MustCompile(`(: |, )(disturbed trials \(!\)|at.least|at.most|left.out|none.in|open.ends)$`)

// figureHeadings returns the headings of all figures in a results directory, as "FILE: HEADING".
func figureHeadings(t *testing.T, dir string) map[string]bool {
	t.Helper()
	headings := map[string]bool{}
	for _, path := range glob.In(dir, "figures/*.csv") {
		for _, heading := range headingsOf(t, path) {
			headings[filepath.Base(path)+": "+heading] = true
		}
	}
	return headings
}

// macroNames writes the paper for a results directory, and returns its macros as SCENARIO/CELL/SYSTEM/MEASURE/STATISTIC.
func macroNames(t *testing.T, dir string) map[string]bool {
	t.Helper()
	var pixel bytes.Buffer // the paper would treat a figure without an image as a table
	if err := png.Encode(&pixel, image.NewGray(image.Rect(0, 0, 1, 1))); err != nil {
		t.Fatal(err)
	}
	for _, caption := range glob.In(dir, "figures/*.txt") {
		if err := os.WriteFile(strings.TrimSuffix(caption, ".txt")+".png", pixel.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return paperMacros(t, dir)
}

// paperMacros is like macroNames, but does not change dir.
func paperMacros(t *testing.T, dir string) map[string]bool {
	t.Helper()
	out := t.TempDir()
	if _, err := paper.Write([]string{dir}, out); err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for line := range strings.Lines(string(clitest.Read(t, filepath.Join(out, "numbers", filepath.Base(dir)+".tex")))) {
		if rest, ok := strings.CutPrefix(line, `\raftzabset{`); ok {
			name, _, _ := strings.Cut(rest, "}")
			names[name] = true
		}
	}
	return names
}

// keyHeadings are the headings of the leading columns that identify a row. A table leaves these headings empty.
var keyHeadings = []string{"", "panel", "series", "mode", "x", "measure", "statistic", "system"}

// rowKeys returns the row keys of all figures in a results directory, as "FILE: FIELD | FIELD".
func rowKeys(t *testing.T, dir string) map[string]bool {
	t.Helper()
	keys := map[string]bool{}
	for _, path := range glob.In(dir, "figures/*.csv") {
		rows := clitest.ParseCSV(t, path, clitest.Read(t, path))
		width := slices.IndexFunc(rows[0], func(heading string) bool { return !slices.Contains(keyHeadings, heading) })
		for _, row := range rows[1:] {
			keys[filepath.Base(path)+": "+strings.Join(row[:max(0, width)], " | ")] = true
		}
	}
	return keys
}

// checkCells checks that the scenario still has each stored cell, whose case and swept values name its macros.
func (r release) checkCells(t *testing.T, stored *results.Data, s *scenario.Scenario) {
	t.Helper()
	now := map[string]bool{}
	for i := range s.Cells {
		now[runner.IDOf(&s.Cells[i]).Key()] = true
	}
	for _, c := range stored.Manifest.Cells {
		if id := (analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}); !now[id.Key()] {
			r.reportBreak(t, "the cell %v is gone, and so are its macros", id)
		}
	}
}

// checkVerdictOrder checks that each verdict keeps its claim, position and numbers, which name its macros. The reference
// results must define all these macros, whatever their verdicts have become.
func (r release) checkVerdictOrder(t *testing.T, stored *results.Data, dir string) {
	t.Helper()
	reference := describe(t, dir)
	now := slices.Concat(reference.Manifest.Verdicts, reference.Run.Verdicts)
	macros := sync.OnceValue(func() map[string]bool { return paperMacros(t, dir) }) // slow, and rarely needed
	for i, v := range slices.Concat(stored.Manifest.Verdicts, stored.Run.Verdicts) {
		if len(v.Numbers) > 0 && (i >= len(now) || now[i].Claim != v.Claim) {
			r.reportBreak(t, "the reference results have lost macros of claim %s, rule %d", v.Claim, i+1)
			continue
		}
		for j, n := range v.Numbers {
			name := fmt.Sprintf("%s/claim %s/rule %d/number %d/", filepath.Base(dir), v.Claim, i+1, j+1)
			switch isStored := j < len(now[i].Numbers) && !now[i].Reordered; {
			case isStored && now[i].Numbers[j].Of != n.Of:
				r.reportBreak(t, "the macros %s mean %s, and meant %s", name, now[i].Numbers[j].Of, n.Of)
			case isStored && (n.Interval == nil || now[i].Numbers[j].Interval != nil):
			case !macros()[name+"value"] || n.Interval != nil && !macros()[name+"low"]:
				r.reportBreak(t, "the reference results have lost the macros %s", name)
			}
		}
	}
}

func describe(t *testing.T, dir string) *results.Data {
	t.Helper()
	d, err := results.Describe(dir)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
