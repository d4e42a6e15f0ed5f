package runner

import (
	"path/filepath"
	"runtime"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/files/glob"
	"raftzab/internal/scenario"
	"raftzab/internal/tests/need"
	"raftzab/results"
)

// This test names the scenarios whose reference results are outdated. It ignores the versions of the products
// on this machine.
func TestTheReferenceResultsAreCurrent(t *testing.T) {
	need.Slow(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("the fingerprints are those of amd64")
	}
	const root = "../../.."
	scenarios, err := scenario.Load(glob.In(root, "experiments/*.toml"), scenario.Options{})
	if err != nil || len(scenarios) == 0 {
		t.Fatalf("no scenarios (%v)", err)
	}
	out := filepath.Join(root, ReferenceResults)
	for _, s := range scenarios {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			j := newJob(t.Context(), Config{Out: out})
			old := readStored(j.dirOf(s))
			if old == nil {
				t.Fatal("there are no reference results; run make reference")
			}
			if why := j.changedSinceRun(s, old); why != "" {
				t.Errorf("outdated: %s; if this is intended, run make reference", why)
			}
			for _, c := range s.Cells {
				if ran := old.cellRuns[keyOf(&c)]; ran != nil && old.OriginOf(ran).Revision != revisionOf(&c) {
					t.Fatalf("outdated: %s %s is of another revision; run make reference", c.Mode, c.System)
				}
			}
		})
	}
}

func TestAnotherRevisionOrVersionOutdatesALiveCell(t *testing.T) {
	out := filepath.Join(t.TempDir(), ReferenceResults)
	dir := copyReleasedLive(t, out)
	j, s, old := newJob(t.Context(), Config{Out: out}), rerun(t, dir), readStored(dir)
	for _, c := range old.Run.Cells {
		if c.Mode == "live" && c.System == "zab" {
			c.Origin.Revision--
		}
	}
	for _, c := range s.Cells {
		if want := c.Mode == "live" && (c.System == "raft" || UnavailableReason(&c) != ""); j.keepsCell(old, s, &c) != want {
			t.Errorf("%v: kept is %t", &c, !want)
		}
	}
	zookeeper := &run.Cell{Mode: run.Live, System: "zookeeper"}
	if now := installedVersions(zookeeper); len(now) > 0 {
		origin := results.Origin{Revision: revisionOf(zookeeper), Versions: map[string]string{"java": "1", "zookeeper": now["zookeeper"]}}
		ofOtherJava := supersededReason(zookeeper, origin)
		origin.Versions["zookeeper"] = "0"
		if why := supersededReason(zookeeper, origin); ofOtherJava != "" || why != "another version of zookeeper" {
			t.Errorf("another Java: %q; another ZooKeeper: %q", ofOtherJava, why)
		}
	}
}
