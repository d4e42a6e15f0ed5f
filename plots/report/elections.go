package report

import (
	"bytes"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"os"
	"path/filepath"

	"raftzab/bench/run"
	"raftzab/bench/trace"
	"raftzab/internal/catalog"
	"raftzab/internal/scenario"
	"raftzab/plots/spacetime"
)

// An Election is one trial of Raft and the same of Zab, to walk through.
type Election struct {
	Title, Says, Command string
	Diagram              template.HTML
}

// shown is the trial of election-latency whose elections the page shows, and how much of it
// before the fault and after the new leader is active.
const (
	shown  = 12
	before = 5 * 1_000_000
	after  = 25 * 1_000_000
)

// Replay makes the elections that the page shows: the same trial of Raft and of Zab, of
// the scenario election-latency in files. Without that file there are none.
func (r *Report) Replay(files string) error {
	path := filepath.Join(files, "election-latency.toml")
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, shows := range []struct{ of, title, says string }{
		{"crash", "An election after a crash", "The leader's process dies, and its connections close. Zab's followers watch connections, Raft's do not."},
		{"power-off", "An election after a silent failure", "The leader's machine stops, and its connections stay open. Both protocols wait for a timeout."},
	} {
		e := Election{Title: shows.title, Says: shows.says}
		scenarios, err := scenario.Load([]string{path}, scenario.Options{Systems: []string{"raft", "zab"}, Mode: string(run.Sim), Case: shows.of})
		if err != nil {
			return err
		}
		e.Command = fmt.Sprintf("raftzab replay experiments/election-latency.toml --system raft,zab --case %s --trial %d --trace html --out election.html", shows.of, shown)
		var titles []string
		var traces []*trace.Trace
		var from, to trace.Time
		cells := scenarios[0].Cells
		for i := range cells {
			t, broken, err := run.Record(&cells[i], shown, false)
			if err != nil {
				return err
			}
			begin, end, ok := t.Election(before, after)
			if broken != nil || !ok {
				return fmt.Errorf("%s has no election to show in trial %d; see it with: %s", &cells[i], shown, e.Command)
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
