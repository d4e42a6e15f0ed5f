package released_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"raftzab/bench/swarm"
	"raftzab/cmd/cli"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/released"
)

func TestMain(m *testing.M) { clitest.Main(m, cli.Main) }

// oldest is the first release. Tests use its files if a later release lacks the corresponding files.
var oldest = releases[0]

// Programs that follow the user docs of version 2.0 must keep working. Its archive has the lists of names, and the pages that it
// rewrote. The other pages are as in the archive of version 1.8.
var supported, documented = release{commit: "b91508b1"}, release{commit: "e9ac6aa2"}

// eachRelease runs a test once for each release.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	for _, r := range releases {
		t.Run(r.commit, func(t *testing.T) { test(t, r.unpack(t)) })
	}
}

// eachReleaseWith runs a test once for each release that has the files for it. There must be such a release.
func eachReleaseWith(t *testing.T, hasFiles func(release) bool, test func(*testing.T, release)) {
	t.Helper()
	if !slices.ContainsFunc(releases, hasFiles) {
		t.Fatal("0 releases have the files for this test, want at least 1")
	}
	for _, r := range releases {
		if hasFiles(r) {
			t.Run(r.commit, func(t *testing.T) { test(t, r.unpack(t)) })
		}
	}
}

// reportBreak fails the test because a promise is broken.
func (r release) reportBreak(t *testing.T, format string, args ...any) {
	t.Helper()
	t.Errorf("%s\nThis worked with release %s. Data that any release stored must open whole, and programs that follow the user docs "+
		"of version 2.0 must keep working. Fix the code or migrate the data, but do not change the archive.", fmt.Sprintf(format, args...), r.commit)
}

// unpack returns the release with its files in a temporary folder.
func (r release) unpack(t *testing.T) release {
	t.Helper()
	r.dir = r.copyFolder(t, ".")
	return r
}

// path returns the path of a file or folder that the release wrote.
func (r release) path(t *testing.T, name string) string {
	t.Helper()
	if r.dir == "" {
		r = r.unpack(t)
	}
	return filepath.Join(r.dir, name)
}

// matchingFiles returns the stored files that match a pattern.
func (r release) matchingFiles(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(r.path(t, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// copyFolder returns a copy of a folder that the release wrote.
func (r release) copyFolder(t *testing.T, name string) string {
	t.Helper()
	return released.Copy(t, r.commit, name)
}

// mustStillRun runs a command that succeeded with the release.
func (r release) mustStillRun(t *testing.T, args ...string) string {
	t.Helper()
	code, out, errs := clitest.Run(t, args...)
	if code != 0 {
		r.reportBreak(t, "raftzab %s: exit %d\n%s", strings.Join(args, " "), code, strings.TrimSpace(errs))
	}
	return out
}

func TestReleasedFilesAreAllStored(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	if commits := released.Commits(t); len(commits) != len(releases) {
		t.Errorf("there are archives of %q, want one for each of the %d releases", commits, len(releases))
	}
	eachRelease(t, func(t *testing.T, r release) {
		dir, files := r.path(t, "."), 0
		err := filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				files++
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		if files != r.files {
			t.Errorf("%s has %d files, want %d", dir, files, r.files)
		}
	})
}

// A story is a file that the swarm writes. Each of its values must survive reading and writing.
// Whether its replay violates an invariant depends on the simulator.
func TestReleasedStoriesAreReplayed(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, r release) {
		paths := r.matchingFiles(t, "story*.toml")
		if len(paths) != r.stories {
			t.Errorf("%d stories, want %d", len(paths), r.stories)
		}
		for _, path := range paths {
			code, out, errs := clitest.Run(t, "replay", path)
			if code > 1 || out == "" {
				r.reportBreak(t, "raftzab replay %s: exit %d\n%s", path, code, strings.TrimSpace(errs))
				continue
			}
			text := clitest.Read(t, path)
			story, err := swarm.Decode(path, text)
			if err != nil {
				r.reportBreak(t, "%v", err)
				continue
			}
			change := firstDifference("", treeOfTOML(t, text), treeOfTOML(t, story.Encode("")))
			if change != "" {
				r.reportBreak(t, "%s: %s", path, change)
			}
		}
	})
}

// treeOfTOML returns the values of a TOML file, with the types that JSON has.
func treeOfTOML(t *testing.T, text []byte) any {
	t.Helper()
	var tree map[string]any
	if err := toml.Unmarshal(text, &tree); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(tree)
	if err != nil {
		t.Fatal(err)
	}
	return treeOfJSON(t, text)
}
