package released_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"raftzab/internal/files/glob"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// Users keep their scenario files. Those of each release use every key that it added.
func TestReleasedScenariosLoad(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachRelease(t, func(t *testing.T, r release) {
		paths := r.matchingFiles(t, "scenarios/*.toml")
		if len(paths) == 0 {
			t.Fatal("the archive has no scenarios")
		}
		r.mustStillRun(t, append(r.upgraded("check"), paths...)...)
	})
}

// A new run can record more than a stored one, and so get other default figures. It may add files and columns, but must
// not lose any.
func TestReleasedScenariosOfUsersWriteTheSameFiles(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	eachReleaseWith(t, func(r release) bool { return len(r.repeated) > 0 }, func(t *testing.T, r release) {
		out := t.TempDir()
		for _, name := range r.repeated {
			r.mustStillRun(t, "run", r.path(t, "scenarios/"+name+".toml"), "--out", out)
			r.checkDefaultColumns(t, describe(t, r.path(t, "results/"+name)), describe(t, filepath.Join(out, name)))
			for _, subdir := range []string{name, filepath.Join(name, "figures")} {
				dir := filepath.Join(r.path(t, "results"), subdir)
				for _, stored := range append(glob.In(dir, "*.csv"), glob.In(dir, "*.txt")...) {
					written := filepath.Join(out, subdir, filepath.Base(stored))
					if _, err := os.Stat(written); err != nil {
						r.reportBreak(t, "a new run does not write %s", written)
					} else if subdir == name {
						r.checkColumns(t, stored, written)
					}
				}
			}
			want := slices.DeleteFunc(expand(namesOf(t, r.commit+"/results/"+name).Headings), optionalHeading.MatchString)
			checkAllExist(t, "headings of "+name, want, figureHeadings(t, filepath.Join(out, name)))
		}
	})
}

// checkDefaultColumns checks that each cell of a new run still lists the columns that it measured without a request.
func (r release) checkDefaultColumns(t *testing.T, stored, now *results.Data) {
	t.Helper()
	for i, c := range stored.Manifest.Cells {
		for _, name := range c.DefaultColumns {
			if i >= len(now.Manifest.Cells) || !slices.Contains(now.Manifest.Cells[i].DefaultColumns, name) {
				r.reportBreak(t, "%s: %s no longer has the default column %s", stored.Manifest.Scenario, c.System, name)
			}
		}
	}
}
