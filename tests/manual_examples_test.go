package tests

import (
	"bytes"
	"errors"
	"image/png"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	texts "raftzab"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/glob"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// docs/scenarios.md shows a scenario, and the figure that a run of it draws.
func TestTheManualHasTheFigureOfItsFirstScenario(t *testing.T) {
	need.Slow(t)
	page := read(t, filepath.Join(clitest.Root, "docs", "scenarios.md"))
	shown := read(t, filepath.Join(clitest.Root, "docs", "mine.png"))
	m := clitest.SavedScenario.FindSubmatch(page)
	if m == nil {
		t.Fatal("docs/scenarios.md has no scenario to save")
	}
	t.Chdir(t.TempDir())
	clitest.WriteFile(t, string(m[1]), string(m[2]))
	clitest.MustRun(t, "run", string(m[1]))
	drawn, err := filepath.Glob("results/mine/figures/*.png")
	if err != nil || len(drawn) == 0 {
		t.Fatalf("%s draws no figure (%v)", m[1], err)
	}
	if !slices.ContainsFunc(drawn, func(name string) bool { return samePixels(t, read(t, name), shown) }) {
		t.Errorf("docs/mine.png is none of %q; run the scenario of docs/scenarios.md, and copy the figure", drawn)
	}
}

// samePixels compares two pictures and ignores their metadata.
func samePixels(t *testing.T, a, b []byte) bool {
	t.Helper()
	x, err1 := png.Decode(bytes.NewReader(a))
	y, err2 := png.Decode(bytes.NewReader(b))
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	return reflect.DeepEqual(x, y)
}

func TestTheExamplesHaveNoWarningAboutTheirSettings(t *testing.T) {
	t.Parallel()
	files := glob.In(clitest.Root, "examples/gallery/*.toml")
	add := func(name, text string) {
		files = append(files, filepath.Join(t.TempDir(), name))
		clitest.WriteFile(t, files[len(files)-1], text)
	}
	add("mine.toml", string(clitest.SavedScenario.FindSubmatch(read(t, filepath.Join(clitest.Root, "docs", "scenarios.md")))[2]))
	tutorial := map[string]string{}
	for _, step := range tutorialStep.FindAllStringSubmatch(string(read(t, filepath.Join(clitest.Root, "docs", "tutorial.md"))), -1) {
		if name := step[1]; name != "" {
			tutorial[name] += step[2]
			add(name, tutorial[name])
		}
	}
	templates, _ := fs.Glob(texts.Templates, "*")
	for _, from := range append(templates, "") {
		files = append(files, filepath.Join(t.TempDir(), "template"+from+".toml"))
		clitest.MustRun(t, "init", files[len(files)-1], "--from", from)
	}
	if len(files) < 20 {
		t.Fatalf("found only the examples %q", files)
	}
	for _, file := range files {
		all, err := scenario.Load([]string{file}, scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range all[0].Cells {
			if delay := c.Settings.Network.Delay.String(); strings.HasPrefix(delay, "constant") {
				t.Errorf("%s teaches the delay %s, which hides split votes among five or more servers", file, delay)
			}
		}
		for _, p := range slices.Concat(all[0].Warnings(), all[0].Advice()) {
			t.Errorf("an example has the warning %s", p)
		}
	}
}
