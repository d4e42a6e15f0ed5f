package runner

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/released"
)

func TestShardsMergeOnlyIfEachCellHasOneVersion(t *testing.T) {
	type versions = map[string]string
	live := func(system string, v versions) results.Run {
		return results.Run{Cells: []results.CellRun{{Mode: "live", System: system, Rows: 1, Origin: &results.Origin{Versions: v}}}}
	}
	sim := func(r results.Run) results.Run {
		r.Cells = []results.CellRun{{Mode: "sim", System: "zookeeper", Rows: 1}}
		return r
	}
	zooKeeper := live("zookeeper", versions{"zookeeper": "3.9.6", "java": "17"})
	empty := live("zookeeper", versions{"zookeeper": "3.8.0"})
	empty.Cells[0].Rows = 0
	for what, c := range map[string]struct {
		a, b    results.Run
		commits [2]string
		want    string // part of the error; empty if the shards merge
	}{
		"the same": {a: zooKeeper, b: zooKeeper},
		"ZooKeeper": {a: zooKeeper, b: live("zookeeper", versions{"zookeeper": "3.8.0", "java": "17"}),
			want: "ZooKeeper 3.9.6: one, three\n  ZooKeeper 3.8.0: two\n"},
		"Java": {a: zooKeeper, b: live("zookeeper", versions{"zookeeper": "3.9.6", "java": "21"}), want: "Java 21: two"},
		"etcd": {a: live("etcd-server", versions{"etcd": "v3.5.1"}), b: live("etcd-server", nil), want: "etcd unknown: two"},
		"a declared program": {a: live("mine", versions{results.VersionKey("mine"): "1"}),
			b: live("mine", versions{results.VersionKey("mine"): "2"}), want: "version of mine 2: two"},
		"different cells":       {a: zooKeeper, b: live("mixed", versions{"zookeeper": "3.8.0"})},
		"a cell without trials": {a: zooKeeper, b: empty},
		"a simulated model":     {a: sim(results.Run{ZooKeeper: "3.9.6"}), b: sim(results.Run{ZooKeeper: "3.8.0"})},
		"unknown commits": {a: sim(results.Run{Program: "a"}), b: sim(results.Run{Program: "b"}),
			commits: [2]string{"unknown", "unknown"}, want: "raftzab build b: two"},
		"uncommitted changes": {a: sim(results.Run{Program: "a"}), b: sim(results.Run{Program: "b", Dirty: true}),
			commits: [2]string{"c", "c"}, want: "raftzab build a (commit c): one"},
		"two releases with one commit": {a: sim(results.Run{Program: "a"}), b: sim(results.Run{Program: "b", Corrections: 1}),
			commits: [2]string{"c", "c"}, want: "raftzab build b"},
		"make and go install": {a: sim(results.Run{Program: "a"}), b: sim(results.Run{Program: "commit c"}),
			commits: [2]string{"c", "c"}},
		"the same code": {a: sim(results.Run{Program: "a"}), b: sim(results.Run{Program: "a"}),
			commits: [2]string{"c", "d"}},
	} {
		a := &results.Data{Run: c.a, Manifest: results.Manifest{Commit: c.commits[0]}}
		b := &results.Data{Run: c.b, Manifest: results.Manifest{Commit: c.commits[1]}}
		err := checkSameVersions([]shard{{a, "one"}, {b, "two"}, {a, "three"}})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: the error is %v; want %q", what, err, c.want)
		}
	}
}

func TestShardsOfTwoReleasesWithUnknownCommitsAreNotMerged(t *testing.T) {
	var dirs []string
	for _, program := range []string{"1", "2"} {
		dir := filepath.Join(t.TempDir(), program)
		if err := os.CopyFS(dir, released.Open(t, "25e9ba1", "shards/"+program)); err != nil {
			t.Fatal(err)
		}
		d := readStored(dir)
		d.Manifest.Commit, d.Run.Program = "unknown", program
		if err := d.Rewrite(dir); err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, dir)
	}
	if _, err := loadShards(dirs); err == nil || !strings.Contains(err.Error(), "raftzab build 2: "+dirs[1]) {
		t.Errorf("the error is %v", err)
	}
}

func TestTheRunNamesOnlyVersionsThatAllCellsShare(t *testing.T) {
	var r results.Run
	for _, v := range []map[string]string{
		{"zookeeper": "3.9.6", "java": "17"}, {"zookeeper": "3.8.0", "java": "17"}, {"zookeeper": "3.9.6", "java": "17"},
		{"etcd": "v3.6.0"}, {"hashicorp": "v1.7.0"},
	} {
		r.Cells = append(r.Cells, results.CellRun{Mode: "live", Rows: 1, Origin: &results.Origin{Versions: v}})
	}
	recordVersions(&r)
	if r.ZooKeeper != "" || r.Java != "17" || !maps.Equal(r.Servers, map[string]string{"etcd": "v3.6.0"}) {
		t.Errorf("the run has ZooKeeper %q, Java %q and the servers %v", r.ZooKeeper, r.Java, r.Servers)
	}
}

// journalScenario returns a job, and a scenario whose live cells have two trials each.
func journalScenario(t *testing.T, systems string) (*job, *scenario.Scenario) {
	t.Helper()
	need.Linux(t)
	text := "cluster.voters = 3\n[[run]]\nmode = \"live\"\nloopback = true\ntrials = 2\nsystems = " + systems + "\n"
	s, err := scenario.LoadText("live.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return newJob(t.Context(), Config{Out: t.TempDir()}), s
}

// writeJournal leaves what kill -9 leaves: a journal with the given number of trials for each cell, and no session.
func writeJournal(t *testing.T, dir string, id identity, trials ...int) {
	t.Helper()
	folder, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer folder.Abandon()
	if _, _, err := folder.Journal(id, false); err != nil {
		t.Fatal(err)
	}
	for cell, n := range trials {
		for i := range n {
			if err := folder.Keep(cell, results.JournalTrial{Index: i}); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// startRun begins a run, but starts no trial.
func startRun(t *testing.T, j *job, s *scenario.Scenario) {
	t.Helper()
	dest, err := j.lock(s)
	if err != nil {
		t.Fatal(err)
	}
	defer dest.Close()
	sr, err := j.startScenario(s, dest)
	if err != nil {
		t.Fatal(err)
	}
	sr.folder.Abandon()
}

func TestAnUpgradeRestartsOnlyTheUnfinishedCellsThatItAffects(t *testing.T) {
	j, s := journalScenario(t, `["raft", "zookeeper"]`)
	_, err := zookeeper.Find()
	need.Found(t, "zookeeper", err)
	s.Cells = append(s.Cells, s.Cells[1])
	s.Cells[2].Case = "finished"
	for _, upgraded := range []string{"java", "zookeeper"} {
		j.Out = t.TempDir()
		id := j.identity(s)
		id.Versions[slices.IndexFunc(id.Versions, func(v run.Version) bool { return v.Of == upgraded })].Is = "0"
		writeJournal(t, j.dirOf(s), id, 1, 1, 2)
		startRun(t, j, s)
		_, cells := results.ReadJournal(j.dirOf(s))
		if cells[0] == nil || cells[1] != nil || cells[2] == nil || cells[2].Sessions[0].Origin.Versions[upgraded] != "0" {
			text, _ := json.Marshal(cells)
			t.Errorf("after an upgrade of %s, the journal has %s; want cell 0, and cell 2 with its version", upgraded, text)
		}
		if !store.HasJournal(j.dirOf(s), j.identity(s)) || !store.HasJournal(filepath.Join(j.dirOf(s), "earlier", "live-1"), id) {
			t.Error("want a journal for the new version, and the old journal in earlier")
		}
	}
}

func TestWhichFinishedLiveCellsARunKeeps(t *testing.T) {
	for what, c := range map[string]struct {
		change func(*results.Origin)
		forced bool // a run with --force was killed
		keeps  bool
	}{
		"another raftzab":      {change: func(o *results.Origin) { o.Program = "old" }, keeps: true},
		"another product":      {change: func(o *results.Origin) { o.Versions = map[string]string{"java": "0"} }, keeps: true},
		"another machine":      {change: func(o *results.Origin) { o.Machine.Cores++ }},
		"another network":      {change: func(o *results.Origin) { o.Network = results.OnRelay }},
		"a corrected method":   {change: func(o *results.Origin) { o.Revision-- }},
		"a restart by --force": {change: func(*results.Origin) {}, forced: true},
	} {
		j, s := journalScenario(t, `["raft"]`)
		folder, err := results.Open(j.dirOf(s))
		if err != nil {
			t.Fatal(err)
		}
		sr, cell := j.newScenarioRun(s, folder), &s.Cells[0]
		system, err := run.SystemOf(cell)
		if err != nil {
			t.Fatal(err)
		}
		origin := sr.originHere(cell)
		c.change(&origin)
		sum := &run.Summary{Rows: 2}
		if err := recordCell(&sr.manifest, &sr.runInfo, system, cell, sum, &origin); err != nil {
			t.Fatal(err)
		}
		if err := folder.Finish(sr.manifest, sr.runInfo); err != nil {
			t.Fatal(err)
		}
		if c.forced {
			startRun(t, newJob(t.Context(), Config{Out: j.Out, Force: true}), s)
		}
		if got := j.keepsCell(readStored(j.dirOf(s)), s, cell); got != c.keeps {
			t.Errorf("%s: kept is %t", what, got)
		}
	}
}
