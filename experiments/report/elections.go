package report

import (
	"bytes"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/trace"
	"raftzab/plots/spacetime"
)

// An Election is an interactive diagram of the same trial in Raft and in Zab.
type Election struct {
	Title, Says, Command string
	Diagram              template.HTML
}

// The page shows one trial of the scenario election-latency. The diagram starts shortly before the fault, and
// ends shortly after the new leader is active. The two margins are in nanoseconds.
const (
	shownTrial   = 12
	marginBefore = 5 * 1_000_000
	marginAfter  = 25 * 1_000_000
)

// Replay simulates the stories and elections that the page shows. It runs the same trial of election-latency.toml for
// Raft and for Zab. The argument is the folder of the scenario files. If the folder lacks that scenario,
// Replay uses the built-in one, but only if the report has its results.
func (r *Report) Replay(files string) error {
	if err := r.simulateStories(); err != nil {
		return err
	}
	path := filepath.Join(files, "election-latency.toml")
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		path = "election-latency"
		if !slices.ContainsFunc(r.Ran(), func(s *Scenario) bool { return s.Name == path }) {
			return nil
		}
	}
	const noProbes = "probe.interval=0s" // they leave the election alone, and their messages would hide it
	for _, shows := range []struct{ of, title, says string }{
		{"crash", "An election after a crash", "The leader's process dies and its connections close. Our Zab's followers react to this, but our Raft's do not."},
		{"power-off", "An election after a silent failure", "The leader's machine stops, and its connections stay open. Both protocols wait for a timeout."},
	} {
		e := Election{Title: shows.title, Says: shows.says}
		scenarios, err := scenario.Load([]string{path}, scenario.Options{Systems: []string{"raft", "zab"}, Mode: string(run.Sim),
			Case: shows.of, Set: []string{noProbes}})
		if err != nil {
			return err
		}
		e.Command = fmt.Sprintf("raftzab replay election-latency --system raft,zab --case %s --trial %d "+
			"--set %s --trace html --out election.html", shows.of, shownTrial, noProbes)
		var titles []string
		var traces []*trace.Trace
		var from, to trace.Time
		cells := scenarios[0].Cells
		for i := range cells {
			t, violation, err := run.Record(&cells[i], shownTrial)
			if err != nil {
				return err
			}
			begin, end, ok := t.Election(marginBefore, marginAfter)
			if violation != nil || !ok {
				return fmt.Errorf("%s has no election to show in trial %d; see it with: %s", &cells[i], shownTrial, e.Command)
			}
			if i == 0 || begin < from {
				from = begin
			}
			to = max(to, end)
			titles, traces = append(titles, catalog.Of(cells[i].System).Title), append(traces, t)
		}
		for i, t := range traces {
			traces[i] = t.Cut(from, to)
		}
		var b bytes.Buffer
		if err := spacetime.Fragment(&b, titles, traces); err != nil {
			return err
		}
		e.Diagram = template.HTML(b.String())
		r.Elections = append(r.Elections, e)
	}
	return nil
}
