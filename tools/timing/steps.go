package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A step is one row of the table. It may write into the directory "new", which is removed before it runs.
type step struct {
	name   string
	args   string   // of raftzab, or of this program if they begin with a flag
	before []string // commands that are not timed
	prints string   // a part of its output, which shows that it has done the work
}

// command returns a step that is named after its first words.
func command(name, rest string) step { return step{name: name, args: name + " " + rest} }

const crash = `fault = [{ kind = "crash", target = "leader" }]` + "\n"

var fixedSteps = []step{
	command("version", ""), command("help", ""), command("help run", ""), command("completion", "bash"),
	command("list", ""), command("list --all", ""), command("claims", ""), command("manual", ""), command("manual censored", ""),
	command("keys", "delay"), command("columns", "elect_ms"), command("faults", "partition"),
	command("init", "new"), command("doctor", ""), command("lab", "--out new"),
	{name: "run, one line", args: "run crash.toml --out new"},
	command("tune --for etcd", "--rtt 20ms --out new"), command("tune --for zookeeper", "--rtt 20ms --out new"),
	command("swarm -n 100", ""), command("swarm -n 1000", ""), command("experiments --stages 1", "--out new"),
}

// A study is a scenario whose size can vary. Its cells are those of two systems and a sweep of the delay.
type study struct {
	name          string
	cells, trials int // of the small size
	text          string
	cellsPerDelay int
	figures       map[string]string // keys of a figure, by its mark
	steps         []step
}

var studies = []study{
	withMarks(study{name: "elections", cells: 40, trials: 50, cellsPerDelay: 4, text: crash + `
claims = ["R1"]
verdict = [{ claim = "R1", main = true, says = "It takes time.", n = 20, each = ["network.delay"], holds = "low(median(raft.elect_ms)) > 0" }]
sweep."disk.fsync" = ["1ms", "2ms"]`,
		figures: map[string]string{
			"line":      `x = "network.delay", y = "median(elect_ms)"`,
			"bar":       `x = "network.delay", y = "mean(elect_ms)"`,
			"dots":      `x = "network.delay", y = "mean(elect_ms)"`,
			"heatmap":   `x = "network.delay", by = ["disk.fsync"], y = "mean(raft.elect_ms) / mean(zab.elect_ms)"`,
			"cdf":       `y = "elect_ms"`,
			"histogram": `y = "elect_ms"`,
			"box":       `x = "network.delay", y = "elect_ms"`,
			"phases":    `x = "network.delay", measures = ["detect_ms", "vote_ms", "activate_ms"]`,
			"table":     `x = "network.delay", measures = ["mean(elect_ms)", "mean(rounds)"]`,
		},
		steps: []step{
			command("check", "study.toml"),
			command("run", "study.toml --out new"),
			{name: "run, up to date", args: "run study.toml"},
			{name: "run --set of a figure", args: "run study.toml --set style.font_size=8", before: []string{"run study.toml"}},
			{name: "the library's Run", args: "-library study.toml"},
			command("plot", "results/study"), command("report", "results --out new"), command("paper", "results/study --out new"),
			command("explain", "results/study"), command("verdicts", "results/study"), command("compare", "results/study results/study"),
			command("replay", "results/study --system raft --set network.delay=1000us --set disk.fsync=1ms --trial worst"),
			command("verify", "--all results/study"), command("confirm", "results/study"), command("data", "results/study"),
			{name: "merge", args: "merge 1/study 2/study --out new",
				before: []string{"run study.toml --shard 1/2 --out 1", "run study.toml --shard 2/2 --out 2"}},
		}}),
	withMarks(study{name: "requests", cells: 4, trials: 20, cellsPerDelay: 2, text: crash + `
observe = "1s"
probe.timeline = "20ms"
workload = { rate = 400, reads = 0.5, keys = 5, window = "100ms", visibility_batches = 10 }`,
		figures: map[string]string{"rate": "", "timeline": "", "visibility": ""}}),
	withMarks(study{name: "partitions", cells: 8, trials: 10, cellsPerDelay: 8, text: `
fault = [{ kind = "partition", target = "leader" }]
observe = "2s"
cluster.voters = 3
sweep."fault[0].groups" = "all"`,
		figures: map[string]string{"map": `measures = ["mean(up)"]`}}),
}

// withMarks adds a step for each figure of a study.
func withMarks(s study) study {
	for _, mark := range slices.Sorted(maps.Keys(s.figures)) {
		s.steps = append(s.steps, step{name: "mark " + mark, args: "plot results/study --scenario " + mark + ".toml", prints: mark + ".png"})
	}
	return s
}

// files returns the scenario in one size, and a copy of it for each mark.
func (s study) files(cells, trials int) map[string]string {
	var delays []string
	for i := range cells / s.cellsPerDelay {
		delays = append(delays, fmt.Sprintf(`"%dus"`, 1000+10*i))
	}
	text := fmt.Sprintf("%s\nsweep.\"network.delay\" = [%s]\nrun = [{ trials = %d }]\n", s.text, strings.Join(delays, ", "), trials)
	files := map[string]string{"study.toml": text}
	for mark, keys := range s.figures {
		files[mark+".toml"] = fmt.Sprintf("%sfigure = [{ name = %q, mark = %[2]q, %s }]\n", text, mark, keys)
	}
	return files
}
