package runner

import (
	"slices"
	"strings"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
	"raftzab/internal/testenv/need"
)

func TestFinishedResultsSurviveANewZooKeeperOrJavaWithAWarning(t *testing.T) {
	_, err := zookeeper.Find()
	need.Found(t, "zookeeper", err)
	versions := run.Installed("zookeeper")
	const text = `title = "Live"
question = "How long?"
seed = 7
[[run]]
mode = "live"
systems = ["zookeeper"]
trials = 3
[cluster]
voters = 3
`
	t.Chdir(t.TempDir())
	s, err := scenario.LoadText("live.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	j := newJob(t.Context(), Config{Log: &log})
	is := j.identity(s)
	if is.Machine == nil || !slices.Equal(is.Versions, versions) {
		t.Errorf("it is %+v, and there are %v", is, versions)
	}
	for what, c := range map[string]struct {
		java, zookeeper string
		warning         string
	}{
		"the same":          {versions[0].Is, versions[1].Is, ""},
		"another Java":      {"1", versions[1].Is, "with Java 1, but you now have Java " + versions[0].Is},
		"another ZooKeeper": {versions[0].Is, "0", "with ZooKeeper 0, but you now have ZooKeeper " + versions[1].Is},
	} {
		folder, err := results.Open(s.Name)
		if err != nil {
			t.Fatal(err)
		}
		r := results.NewRun()
		r.Program, r.Java, r.ZooKeeper = stamp.Program(), c.java, c.zookeeper
		r.Corrections = results.Format
		for i := range s.Cells {
			x := &s.Cells[i]
			r.Cells = append(r.Cells, results.CellRun{Mode: string(x.Mode), Case: x.Case, System: x.System, Swept: x.Swept, Rows: x.Trials})
			origin := (&results.Data{Run: r}).OriginOf(&r.Cells[i])
			origin.Network, origin.Revision = x.World().NetworkHere(), revisionOf(x)
			r.Cells[i].Origin = &origin
		}
		if err := folder.Finish(results.Manifest{Scenario: s.Name, Text: text, Seed: s.Seed}, r); err != nil {
			t.Fatal(err)
		}
		if why := j.outdatedReason(s, s.Name); why != "" {
			t.Errorf("%s: outdated because of %q", what, why)
		}
		log.Reset()
		j.logOtherVersions([]*scenario.Scenario{s})
		if !strings.Contains(log.String(), c.warning) || strings.Contains(log.String(), "--force") != (c.warning != "") {
			t.Errorf("%s: the log is %q", what, &log)
		}
	}
}
