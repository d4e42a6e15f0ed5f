// Package released gives tests the files of earlier releases. Each release has one archive, testdata/COMMIT.zip.
// The file README.md describes the contents. The tests of this package check that the data of each release opens
// whole, and that programs which follow the user docs of version 2.0 keep working.
package released

import (
	"archive/zip"
	"bytes"
	"embed"
	"io/fs"
	"os"
	"strings"
	"testing"
)

//go:embed testdata/*.zip
var archives embed.FS

// Oldest is the commit of the first release.
const Oldest = "506c419"

// WithOldDefaults adds the keys to the oldest release's live scenario under which its stored trials stay current.
func WithOldDefaults(text string) string {
	const first = "await_recovery = false\n"
	if strings.HasPrefix(text, first) {
		return text
	}
	return first + strings.NewReplacer("[raft]\n", "[raft]\nheartbeats = 2\n", "[probe]\n", "[probe]\nleader_only = false\n").Replace(text)
}

// Commits returns the commits of all releases, in alphabetical order.
func Commits(t testing.TB) (commits []string) {
	t.Helper()
	entries, err := archives.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		commits = append(commits, strings.TrimSuffix(entry.Name(), ".zip"))
	}
	return commits
}

// Open returns a folder of a release. The folder "." is the whole archive.
func Open(t testing.TB, commit, folder string) fs.FS {
	t.Helper()
	packed, err := archives.ReadFile("testdata/" + commit + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	archive, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		t.Fatalf("reading the archive of release %s: %v", commit, err)
	}
	files, err := fs.Sub(archive, folder)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Copy unpacks a folder of a release into a new temporary folder, and returns its path.
func Copy(t testing.TB, commit, folder string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, Open(t, commit, folder)); err != nil {
		t.Fatalf("unpacking %s of release %s: %v", folder, commit, err)
	}
	return dir
}
