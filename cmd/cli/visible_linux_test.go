package cli

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
	"raftzab/internal/testenv/need"
)

var histories = flag.Int("histories", 1, "random sequences of runs in TestTheRightResultsAreVisible")

// The test checks the rules under "When a run replaces results" in results/README.md, after each step of a random sequence.
func TestTheRightResultsAreVisible(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	for seed := range uint64(*histories) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h, rng := newHistory(t), rand.New(rand.NewPCG(seed, 5))
			pick := func(from ...string) string { return from[rng.IntN(len(from))] }
			h.run(pick("", shortBudget, shortBudget), 0, 0)
			for range 8 {
				switch pick("upgrade", "edit", "simulate", "", "", "", "") {
				case "upgrade":
					h.upgrade()
				case "edit":
					h.edit()
				case "simulate":
					h.simulate()
				}
				flags := pick("", "", "", "--force", "--systems raft", "--trials 4", "--mode sim", onlyKeep, onlyKeep)
				signal := []syscall.Signal{0, 0, 0, syscall.SIGINT, syscall.SIGTERM, syscall.SIGKILL}[rng.IntN(6)]
				delay := time.Duration(rng.IntN(20)*rng.IntN(20)) * time.Millisecond
				h.run(flags+" "+pick("", shortBudget, shortBudget, shortBudget), signal, delay)
			}
		})
	}
}

// Users meet this sequence first, so it must not depend on a seed.
func TestARunWithABudgetIsAResult(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	h := newHistory(t)
	h.run(shortBudget, 0, 0)
	h.run(shortBudget, syscall.SIGINT, 0)
	h.run("--force", syscall.SIGKILL, 20*time.Millisecond)
	h.simulate()
	h.run(onlyKeep, 0, 0)
	wantRun(t, h.work, exit.OK, "already has the results", "run", "x.toml", "--mode", "sim", "--keep-live")
	if d := load(t, h.dir); !d.Manifest.Interrupted || d.Run.Deferred != 4 {
		t.Errorf("interrupted is %t and deferred is %d; want true and 4", d.Manifest.Interrupted, d.Run.Deferred)
	}
	h.run("", 0, 0)
	h.upgrade()
	h.run(shortBudget, 0, 0)
	h.upgrade()
	h.run("--force "+shortBudget, 0, 0)
}

const (
	shortBudget = "--live-time 1ns" // one trial for each cell without any
	onlyKeep    = "--mode sim --keep-live"
)

// A history is a results folder that goes through several runs of budgetScenario.
type history struct {
	t         *testing.T
	work, dir string
	text      string // of the scenario
	changes   int    // number of upgrades and edits
}

func newHistory(t *testing.T) *history {
	work := t.TempDir()
	h := &history{t: t, work: work, dir: filepath.Join(work, "results", "x")}
	h.edit()
	return h
}

// edit changes a setting of all cells.
func (h *history) edit() {
	h.changes++
	h.text = strings.Replace(budgetScenario, "rate = 100", fmt.Sprint("rate = ", 100+h.changes), 1) +
		"[[figure]]\nname = \"table\"\nmark = \"table\"\nmeasures = [\"mean(writes_lost)\"]\n" // faster than the default figures
	writeFile(h.t, filepath.Join(h.work, "x.toml"), h.text)
	h.t.Log("edit")
}

// upgrade gives all stored runs to another program, which is the same as replacing this program.
func (h *history) upgrade() {
	h.changes++
	filepath.WalkDir(h.dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && (d.Name() == "run.json" || d.Name() == "journal.jsonl") {
			writeFile(h.t, path, strings.ReplaceAll(string(read(h.t, path)), stamp.Program(), fmt.Sprint("release ", h.changes)))
		}
		return err
	})
	h.t.Log("upgrade")
}

// run starts raftzab run. The process gets the signal, unless it is 0. The delay begins when the run opens its data files.
func (h *history) run(flags string, signal syscall.Signal, delay time.Duration) {
	h.t.Helper()
	before := h.visible()
	cmd := newProcess(h.t, strings.Fields("run x.toml "+flags)...)
	var out bytes.Buffer
	cmd.Dir = h.work
	cmd.Stdout, cmd.Stderr = &out, &out
	cmd.WaitDelay = time.Second
	owner := filepath.Join(h.dir, "unfinished", "process.partial")
	os.Remove(owner) // of a killed run
	if err := cmd.Start(); err != nil {
		h.t.Fatal(err)
	}
	ctx, stop := context.WithCancel(h.t.Context())
	defer stop()
	if signal != 0 {
		go onJournalGrowth(ctx, owner, 0, func() {
			time.Sleep(delay)
			cmd.Process.Signal(signal)
		})
	}
	cmd.Wait()
	code := cmd.ProcessState.ExitCode()
	h.t.Logf("run %s (%v after %v): exit %d", flags, signal, delay, code)
	if code != exit.OK && (signal == 0 || code != exit.Interrupted && code != -1) {
		h.t.Fatalf("the run has failed:\n%s", &out)
	}
	h.check(before, flags, code == exit.OK, out.String())
}

// simulate runs the scenario as the first stage of raftzab experiments does, without time for live trials.
func (h *history) simulate() {
	h.t.Helper()
	before := h.visible()
	all, err := scenario.Load([]string{filepath.Join(h.work, "x.toml")}, scenario.Options{})
	if err != nil {
		h.t.Fatal(err)
	}
	var out strings.Builder
	config := runner.Config{Out: filepath.Dir(h.dir), Budget: &runner.Budget{DeferAll: true}, Log: &out, Prepared: true}
	if _, err := runner.Run(h.t.Context(), all, config); err != nil {
		h.t.Fatal(err)
	}
	h.t.Log("simulate")
	h.check(before, "", true, out.String())
}

// visible returns the results that plot and report see, or nil.
func (h *history) visible() *results.Data {
	if len(foldersIn(filepath.Dir(h.dir))) == 0 {
		return nil
	}
	return load(h.t, h.dir).Data
}

// trialsByCell counts the trials of each system in the given modes.
func trialsByCell(d *results.Data, modes ...string) map[string]int {
	n := map[string]int{}
	for _, row := range d.Trials.List() {
		if slices.Contains(modes, row.Mode) {
			n[row.Mode+" "+row.System]++
		}
	}
	return n
}

// hasMore reports whether some cell of the given modes has more trials in a than in b.
func hasMore(a, b *results.Data, modes ...string) bool {
	inB := trialsByCell(b, modes...)
	for cell, n := range trialsByCell(a, modes...) {
		if n > inB[cell] {
			return true
		}
	}
	return false
}

// check compares the visible results with those before a run.
func (h *history) check(before *results.Data, flags string, succeeded bool, out string) {
	h.t.Helper()
	if before == nil {
		return
	}
	after := h.visible()
	if after == nil {
		h.t.Fatalf("the folder has no results any more:\n%s", out)
	}
	must := func(ok bool, rule string) {
		h.t.Helper()
		if !ok {
			h.t.Fatalf("%s; the trials were %v and are %v:\n%s",
				rule, trialsByCell(before, "sim", "live"), trialsByCell(after, "sim", "live"), out)
		}
	}
	replaced, shrunk := !after.Run.Started.Equal(before.Run.Started), hasMore(before, after, "sim", "live")
	upgraded, sameText := before.Run.Program != stamp.Program(), before.Manifest.Text == h.text
	if !replaced {
		must(!shrunk, "results that stay must keep their trials")
		must(!succeeded || !upgraded, "after an upgrade, a run that ends by itself or at its budget must replace the results")
		must(!succeeded || strings.Contains(out, "already has the results") || strings.Contains(out, "those older results"),
			"the output must say that the old results stay")
		return
	}
	aboutResults := strings.ReplaceAll(out, "writes_lost stays empty", "")
	must(!strings.Contains(aboutResults, " stay"), "the output must not say that replaced results stay")
	keepsLive := !shrunk && !slices.ContainsFunc(after.Run.Cells, func(c results.CellRun) bool {
		return c.Mode == "live" && after.OriginOf(&c).Program == stamp.Program()
	})
	if upgraded && len(trialsByCell(before, "live")) > 0 && !keepsLive { // results that are copies of the new ones are dropped
		must(slices.ContainsFunc(foldersIn(filepath.Join(h.dir, "earlier")), func(dir string) bool {
			d := load(h.t, dir)
			return !hasMore(before, d.Data, "sim", "live") && d.Manifest.Text == before.Manifest.Text
		}), "the results from before an upgrade must move to earlier")
	}
	hasOldTrials := upgraded || slices.ContainsFunc(before.Run.Cells, func(c results.CellRun) bool {
		return before.OriginOf(&c).Program != stamp.Program()
	})
	switch m := after.Manifest; { // a signal can come after the end of the run, so the exit code does not say how the run ended
	case m.Interrupted && after.Run.Deferred == 0:
		must(before.Manifest.Interrupted && !shrunk, "an interrupted run must not replace complete results or more trials")
	case strings.Contains(flags, onlyKeep):
		must(!sameText || slices.Contains(before.Manifest.Flags, "--trials 4") ||
			maps.Equal(trialsByCell(before, "live"), trialsByCell(after, "live")), "--keep-live must keep all live trials")
	case !m.Interrupted, hasOldTrials, strings.Contains(flags, "--systems"):
	case !before.Manifest.Interrupted:
		must(!hasMore(before, after, "live"), "complete results of the same program with more trials must stay")
	case sameText && slices.Equal(before.Manifest.Flags, m.Flags) && !strings.Contains(flags, "--force"):
		must(!shrunk, "the same command must not lower a number of trials")
	}
}
