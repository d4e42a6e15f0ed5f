package cli

import (
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments/store"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
)

// liveGaps describes the live trials that some results lack.
type liveGaps struct {
	skipped    []results.LeftOut // systems that cannot run here
	deferred   int               // trials that did not fit into the budget
	unrepeated int               // further trials whose disturbed attempt could not be repeated in it
	cutShort   []string          // their scenarios
	untried    []string          // those of these scenarios that have no live trial yet
	hasTrial   bool              // some live trial has run
}

// readLiveGaps returns the gaps of the results folders of some scenarios.
func readLiveGaps(dirs map[string]string) (g liveGaps) {
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		d, err := results.Describe(dirs[name])
		if err != nil { // the run has reported why
			continue
		}
		g.skipped = append(g.skipped, d.Run.LeftOut...)
		hasTrial := slices.ContainsFunc(d.Run.Cells, func(c results.CellRun) bool { return c.Mode == string(run.Live) && c.Rows > 0 })
		g.hasTrial = g.hasTrial || hasTrial
		if !results.HasJournal(dirs[name]) && filepath.Base(dirs[name]) != store.Unfinished {
			continue // --keep-live has kept an incomplete cell, to which the same command adds nothing
		}
		if d.Run.Deferred > 0 {
			g.deferred += d.Run.Missing()
			g.unrepeated += d.Run.Unrepeated
			g.cutShort = append(g.cutShort, name)
		}
		if d.Run.Deferred > 0 && !hasTrial {
			g.untried = append(g.untried, name)
		}
	}
	return g
}

// printLiveGaps says which live trials the results of a run lack, and how to get them.
func printLiveGaps(out io.Writer, dirs map[string]string, wasForced bool) {
	g, command := readLiveGaps(dirs), "the same command again"
	if wasForced {
		command += " without --force"
	}
	var parts []string
	if g.deferred > 0 {
		parts = append(parts, prose.Counted(g.deferred, "trial")+" on real servers")
	}
	if g.unrepeated > 0 {
		parts = append(parts, "the repetition of "+prose.Counted(g.unrepeated, "trial")+" that other work disturbed")
	}
	if parts != nil {
		text := fmt.Sprintf("Did not fit into the time budget: %s, in %s. To add more, run %s.",
			strings.Join(parts, ", and "), nameOrCount(g.cutShort), command)
		if g.untried != nil {
			text += " Still without a live trial: " + strings.Join(g.untried, ", ") + "."
		}
		terminal.PrintWrapped(out, text)
	}
	if g.hasTrial {
		printSkipped(out, "Skipped", g.skipped)
	} else {
		printSkipped(out, "No live trial ran. Skipped", g.skipped)
	}
}

// printSkipped prints one line for each reason why live cells cannot run here. A reason includes its remedy.
func printSkipped(out io.Writer, label string, skipped []results.LeftOut) {
	systems := map[string][]string{} // by reason
	for _, l := range skipped {
		systems[l.Reason] = lists.AppendNew(systems[l.Reason], l.System)
	}
	for _, reason := range slices.Sorted(maps.Keys(systems)) {
		fmt.Fprintf(out, "%s live cells of %s: %s\n", label, strings.Join(systems[reason], ", "), escape.Line(reason))
	}
}

// nameOrCount names a few scenarios, or counts many.
func nameOrCount(scenarios []string) string {
	if len(scenarios) > 3 {
		return fmt.Sprintf("%d scenarios", len(scenarios))
	}
	return strings.Join(scenarios, ", ")
}
