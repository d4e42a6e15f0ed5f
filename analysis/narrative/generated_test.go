package narrative_test

// These tests judge stories from outside. They know the numbers of their own scenarios and the plain trace of a trial, but
// neither waits nor the narrator's limits.

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/narrative"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/episode"
	"raftzab/internal/metric"
	"raftzab/internal/trace"
)

var (
	scenarios    = flag.Int("scenarios", 16, "number of generated scenarios")
	firstSeed    = flag.Int("seed", 0, "seed of the first generated scenario")
	showsStories = flag.Bool("stories", false, "log the stories that have much unexplained time")
)

// A world is a generated scenario. Its times are in ms.
type world struct {
	seed                  int
	system                string
	voters                int
	delay, fsync, timeout float64 // the longest delay and fsync, and the shortest timeout
	loss, finalWait       float64
	pause                 float64
	options               []string
	faults                []string // with PAUSE for the length of a pause
}

func generate(seed int) world {
	rng := rand.New(rand.NewPCG(uint64(seed), 183))
	one := func(texts ...string) string { return texts[rng.IntN(len(texts))] }
	number := func(all ...float64) float64 { return all[rng.IntN(len(all))] }
	w := world{seed: seed, system: one("raft", "raft", "zab", "zab", "etcd", "etcd-server", "zookeeper"), voters: int(number(3, 5)),
		delay: number(2, 6, 30), fsync: number(1, 1, 20), timeout: number(300, 600), loss: number(0, 0, 0.02, 0.15), finalWait: 200,
		pause: number(200, 900)}
	w.options = []string{one("probe.interval = '20ms'", "probe.interval = '20ms'",
		"workload = {clients = 6, rate = 150, reads = 0.7, keys = 1, read_mode = 'local'}\nreaders.attach = 'followers'")}
	if w.system == "raft" {
		w.options = append(w.options, one("", "raft.prevote = true", "raft.check_quorum = true", "network.channel = 'datagram'"))
	}
	faults := []string{"kind = 'crash', target = 'leader'", "kind = 'power-off', target = 'leader', for = '900ms'",
		"kind = 'isolate', target = 'leader', for = '1s'", "kind = 'isolate', target = 'follower', for = '1500ms'",
		"kind = 'cut', from = 'follower', to = 'leader', for = '1200ms'", "kind = 'cut', from = 'leader', to = 'follower', for = '1200ms'",
		"kind = 'pause', target = 'leader', for = 'PAUSE'", "kind = 'pause', target = 'follower', for = 'PAUSE'",
		"kind = 'crash', target = 'follower', for = '500ms'", "kind = 'crash', target = 'all', for = '300ms'"}
	if w.system == "raft" || w.system == "zab" || w.system == "etcd" {
		faults = append(faults, "kind = 'remove', target = 'follower'", "kind = 'add', target = 'spare'")
	}
	for _, i := range rng.Perm(len(faults))[:1+rng.IntN(2)] {
		w.faults = append(w.faults, fmt.Sprintf("{at = '%dms', %s}", 4000+300*len(w.faults)+rng.IntN(200), faults[i]))
	}
	return w
}

func (w world) String() string {
	faults := strings.ReplaceAll(strings.Join(w.faults, ", "), "PAUSE", fmt.Sprint(w.pause, "ms"))
	lines := append(slices.Clone(w.options),
		fmt.Sprintf("seed = %d\nrun = [{mode = 'sim', systems = ['%s'], trials = 2}]", w.seed+1, w.system),
		fmt.Sprintf("warmup = '3500ms'\nobserve = '4s'\nlimit = '12s'\ncluster.voters = %d\nfault = [%s]", w.voters, faults),
		fmt.Sprintf("network.delay = 'uniform(%gms, %gms)'\nnetwork.loss = %g\ndisk.fsync = '%gms'", w.delay/2, w.delay, w.loss, w.fsync))
	if strings.Contains(faults, "spare") {
		lines = append(lines, "cluster.spare = 1")
	}
	if w.system == "zab" || w.system == "zookeeper" {
		lines = append(lines, fmt.Sprintf("zab = {tick = '%gms', sync_limit = 4, init_limit = 10, finalize_wait = '%gms'}", w.timeout/2, w.finalWait))
	} else {
		lines = append(lines, fmt.Sprintf("raft.election_timeout = '%gms-%gms'", w.timeout, 2*w.timeout))
	}
	return strings.Join(lines, "\n")
}

// longest returns for how long a cause can last at once.
func (w world) longest(c narrative.Cause) float64 {
	const late = 25 // timers and the last heartbeat
	timeout, heartbeat := 2*w.timeout+2*w.delay+late, w.timeout/10
	switch w.system {
	case "hashicorp":
		timeout, heartbeat = timeout+w.timeout, 100
	case "zab", "zookeeper":
		timeout, heartbeat = timeout+w.timeout/2, w.timeout/4
	}
	switch c {
	case narrative.Detection, narrative.SplitVote, narrative.KeptLeader, narrative.Outdated, narrative.Unanswered, narrative.Deposed:
		return timeout
	case narrative.Heartbeat:
		return heartbeat
	case narrative.Delay:
		return w.delay + 1
	case narrative.Fsync:
		return 3 * w.fsync
	case narrative.FinalWait:
		return w.finalWait + 20
	case narrative.Connection:
		return 100 + 20
	case narrative.FailedSync:
		return 5*w.timeout + timeout
	case narrative.Pause:
		return w.pause * float64(strings.Count(fmt.Sprint(w.faults), "PAUSE"))
	case narrative.Loss:
		return math.Copysign(math.Inf(1), w.loss-1e-9)
	}
	return math.Inf(1)
}

// A told is the story of one quantity of a trial.
type told struct {
	trial int
	*episode.Episode
	*narrative.Story
}

func (x told) ms() float64 { return float64(x.Length()) / 1e6 }

func (x told) String() string {
	text := fmt.Sprintf("trial %d, %s from %v ms: %v", x.trial, x.Quantity, x.From/1e6, x.Times)
	for _, s := range x.Steps {
		text += fmt.Sprintf("\n%9.1f  %s %.1f  %s", s.AtMS, s.Cause, s.MS, s.Text)
	}
	return text
}

// tell returns the cell of a world, and all its stories.
func (w world) tell(t *testing.T) (cell *run.Cell, all []told) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "generated.toml")
	if err := os.WriteFile(file, []byte(w.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	loaded, err := scenario.Load([]string{file}, scenario.Options{})
	if err != nil {
		t.Fatalf("%v, in the scenario\n%s", err, w)
	}
	cell = &loaded[0].Cells[0]
	add := func(trial int, e *episode.Episode) {
		story := narrative.Tell(e, narrative.Trial{System: w.system, Settings: &cell.Settings, IsReplayed: w.system != "hashicorp"})
		all = append(all, told{trial, e, story})
	}
	if w.system == "hashicorp" {
		_, err = run.Run(t.Context(), cell, run.Options{Ended: func(trial int, r *run.TrialResult) {
			for _, row := range r.Episodes {
				add(trial, parse(t, row.Events))
			}
		}})
	}
	for i := 0; i < cell.Trials*len(episode.Quantities) && w.system != "hashicorp" && err == nil; i++ {
		var e *episode.Episode
		_, e, err = run.ReplayEpisode(cell, i%cell.Trials, episode.Quantities[i/cell.Trials])
		if e != nil && e.Length() > 0 {
			add(i%cell.Trials, e)
		}
	}
	if err != nil {
		t.Fatalf("%v, in the scenario\n%s", err, w)
	}
	return cell, all
}

func (w world) checkStretches(t *testing.T, x told, unexplained shares) {
	t.Helper()
	for _, s := range x.Steps {
		if s.Cause != "" && !strings.HasSuffix(s.Text, "several times") && s.MS > w.longest(s.Cause)+0.01 {
			t.Errorf("%q lasts %.0f ms, but can last only %.0f ms\n%s\n%s", s.Text, s.MS, w.longest(s.Cause), w, x)
		}
	}
	if unexplained.add(string(x.Quantity), x.Story) > 0.3 && *showsStories {
		t.Logf("%s\n%s", w, x)
	}
}

// acknowledgedIn returns a write that was both received and acknowledged within an episode, or "".
func acknowledgedIn(e *episode.Episode, whole *trace.Trace) string {
	isNew := map[string]bool{}
	for _, x := range whole.Events {
		switch {
		case x.At <= e.From+1e6 || x.At >= e.To: // the last write before a stall arrives within it
		case x.Kind == trace.Request && strings.HasPrefix(x.Text, "put"):
			isNew[x.ID] = true
		case x.Kind == trace.Reply && isNew[x.ID] && strings.Contains(x.Text, " ok "):
			return x.String()
		}
	}
	return ""
}

func TestNoStretchOutlastsItsCause(t *testing.T) {
	unexplained := shares{}
	for seed := *firstSeed; seed < *firstSeed+*scenarios; seed++ {
		w := generate(seed)
		cell, stories := w.tell(t)
		for _, x := range stories {
			w.checkStretches(t, x, unexplained)
			if x.Quantity == episode.Election {
				whole, _, _ := run.Record(cell, x.trial)
				if write := acknowledgedIn(x.Episode, whole); write != "" {
					t.Errorf("the outage contains %s\n%s\n%s", write, w, x)
				}
			}
		}
	}
	unexplained.wantBelow(t, 0.05)
}

func TestNoStretchOfHashicorpOutlastsItsCause(t *testing.T) {
	unexplained, lossless := shares{}, shares{}
	for seed := *firstSeed; seed < *firstSeed+*scenarios/2; seed++ {
		w := generate(seed)
		w.system = "hashicorp"
		w.options = w.options[:1]
		for i, f := range w.faults {
			w.faults[i] = strings.Replace(f, "'pause'", "'isolate'", 1) // a goroutine cannot be paused
		}
		_, stories := w.tell(t)
		for _, x := range stories {
			w.checkStretches(t, x, unexplained)
			if w.loss == 0 {
				lossless.add(string(x.Quantity)+" without loss", x.Story)
			}
		}
	}
	lossless.wantBelow(t, 0.15)
	if *scenarios >= 100 { // these trials differ in each run, and only a replay shows a lost packet
		unexplained.wantBelow(t, 0.15)
	}
}

func TestAHarmlessFaultChangesNoMainCause(t *testing.T) {
	compared := 0
	for seed := *firstSeed; seed < *firstSeed+*scenarios/2; seed++ {
		w := generate(seed)
		_, plain := w.tell(t)
		// The disk stays as it is. The fault comes late in the first one, where it divides a pause or a cut.
		w.faults = append(w.faults, fmt.Sprintf("{at = '%gms', kind = 'disk', target = 'all', fsync = '%gms'}", 4000+w.pause, w.fsync))
		_, disturbed := w.tell(t)
		for _, a := range plain {
			for _, b := range disturbed {
				if a.trial != b.trial || a.Quantity != b.Quantity || a.Interval != b.Interval {
					continue
				}
				compared++
				if a.Times[0].Cause != b.Times[0].Cause {
					t.Errorf("%s\nwithout the last fault: %s\nwith it: %s", w, a, b)
				}
			}
		}
	}
	t.Log(compared, "pairs of stories")
	if compared < *scenarios/2 {
		t.Error("the fault has changed most trials")
	}
}

// A remedy removes a cause, or a share of it.
type remedy struct {
	share float64
	apply func(*world)
}

var remedies = map[narrative.Cause]remedy{
	narrative.Loss:      {1, func(w *world) { w.loss = 0 }},
	narrative.Pause:     {1, func(w *world) { w.pause = 1 }},
	narrative.Fsync:     {1, func(w *world) { w.fsync = 0.001 }},
	narrative.Delay:     {1, func(w *world) { w.delay = 0.1 }},
	narrative.FinalWait: {1, func(w *world) { w.finalWait = 5 }},
	narrative.BackOff:   {1, func(w *world) { w.options = append(w.options, "network.rto_min = '10ms'\nnetwork.rto_max = '20ms'") }},
	narrative.Detection: {0.5, func(w *world) { w.timeout /= 2 }},
}

// A remedy also changes what happens by chance: another packet is lost, or a second fault meets another phase. One such trial can
// outweigh all others, so a small sample checks only the median trial. A large one also checks the sum.
func TestRemovingTheMainCauseSavesHalfOfItsTime(t *testing.T) {
	blamed, saved := map[narrative.Cause]float64{}, map[narrative.Cause]float64{}
	ratios := map[narrative.Cause][]float64{}
	for seed := *firstSeed; seed < *firstSeed+*scenarios; seed++ {
		w := generate(seed)
		_, stories := w.tell(t)
		cured := map[narrative.Cause][]told{}
		for _, x := range stories {
			main := x.Times[0]
			r, isKnown := remedies[main.Cause]
			if !isKnown || x.IsOpen || main.Cause == narrative.FinalWait && w.system == "zookeeper" { // which has no such setting
				continue
			}
			if _, isRun := cured[main.Cause]; !isRun {
				other := generate(seed)
				r.apply(&other)
				_, cured[main.Cause] = other.tell(t)
			}
			gain := x.ms()
			if i := slices.IndexFunc(cured[main.Cause], func(y told) bool { return y.trial == x.trial && y.Quantity == x.Quantity }); i >= 0 {
				gain -= cured[main.Cause][i].ms()
			}
			blamed[main.Cause] += r.share * main.MS
			saved[main.Cause] += gain
			ratios[main.Cause] = append(ratios[main.Cause], gain/(r.share*main.MS))
			if gain < r.share*main.MS/4 && *showsStories {
				t.Logf("the remedy saves only %.0f ms\n%s\n%s", gain, w, x)
			}
		}
	}
	for cause, ms := range blamed {
		all := metric.NewSample(ratios[cause])
		t.Logf("%s: the remedy saves %.0f%% of the blamed time in the median of %d stories, and %.0f%% in their sum; "+
			"%.0f%% of them miss half",
			cause, 100*all.Median(), len(all), 100*saved[cause]/ms, 100*all.Fraction(0.5))
		if len(all) >= 5 && all.Median() < 0.5 {
			t.Errorf("%s is not the cause", cause)
		}
		if *scenarios >= 100 && len(all) >= 5 && saved[cause] < ms/2 {
			t.Errorf("in the sum, removing %s saves less than half of its time", cause)
		}
	}
}
