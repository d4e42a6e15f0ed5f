package cli

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftzab/bench/run"
	"raftzab/bench/swarm"
	"raftzab/bench/trace"
	"raftzab/internal/exit"
	"raftzab/internal/owned"
	"raftzab/internal/scenario"
	"raftzab/plots/spacetime"
	"raftzab/protocols"
	"raftzab/results"
)

func replayCommand() *cobra.Command {
	var r replaying
	var seed uint64
	cmd := &cobra.Command{
		Use:   "replay (FILE | --swarm SEED)",
		Short: "Replay one simulated trial, event by event",
		Long: `Replay one simulated trial and print its events: messages that arrive, requests, faults, and state changes of the
nodes. Each line begins with the time in milliseconds. The same seed always gives the same events.

  raftzab replay experiments/election-latency.toml --system zab --case crash --trial 12
  raftzab replay --swarm 4711 --system raft

A file written by raftzab swarm is replayed up to the violation. The exit code is then 1.

--trace writes the trial in another format. It includes lost messages, all changes of role and term, and one second after
the end of the trial:

  html      an interactive space-time diagram in one HTML page, which works offline. Several systems are shown one below
            the other on the same time axis. By default it shows the election, from 300 ms before the fault until 300 ms
            after the new leader is active; --from and --to change this
  json      one JSON object per line; docs/reference/traces.md explains the fields
  perfetto  Chrome's trace-event JSON for ui.perfetto.dev; can have several systems
  shiviz    a log with vector clocks, for ShiViz
  lab       the page of raftzab lab, on which the trial runs again and can be changed; for raft and zab

  raftzab replay experiments/election-latency.toml --system raft,zab --case crash --trial 12 --trace html --out crash.html
  raftzab replay experiments/election-latency.toml --system raft --case crash --trace json --from 3s --to 3.5s
  raftzab replay --swarm 4711 --system zab --trace perfetto --out swarm.json`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, files []string) error {
			ofSwarm := cmd.Flags().Changed("swarm")
			switch {
			case ofSwarm == (len(files) > 0):
				return exit.Errorf(exit.Usage, "replay: name either a scenario file, or a seed with --swarm")
			case r.format == "lab" && (ofSwarm || isStory(files[0])):
				return exit.Errorf(exit.Usage, "--trace lab shows trials of scenarios; for this, write --trace html")
			case r.trial < 0:
				return exit.Errorf(exit.Usage, "--trial: %d is not a trial; trials are numbered from 0", r.trial)
			}
			if err := r.check(cmd); err != nil {
				return err
			}
			return r.into(cmd.OutOrStdout(), func(out io.Writer) error {
				switch {
				case ofSwarm:
					return r.swarm(out, seed)
				case isStory(files[0]):
					return r.story(cmd, out, files[0])
				}
				return r.scenario(cmd, out, files)
			})
		},
	}
	r.c.bind(cmd)
	f := cmd.Flags()
	f.StringVar(&r.system, "system", "raft", "system: `raft`, zab or etcd; with --trace html, perfetto or lab also several, for instance raft,zab")
	f.IntVar(&r.trial, "trial", 0, "number of the trial")
	f.BoolVar(&r.probed, "probed", false, "replay the trial with probing clients")
	f.Uint64Var(&seed, "swarm", 0, "replay the run with this `seed` of raftzab swarm")
	f.StringVar(&r.format, "trace", "text", "format: `text`, json, html, perfetto, shiviz or lab")
	f.DurationVar(&r.from, "from", 0, "start at this `time` of the run, for instance 3.1s; not for text")
	f.DurationVar(&r.to, "to", 0, "end at this `time` of the run; not for text")
	f.StringVar(&r.file, "out", "", "write to this `file` instead of standard output; it replaces only an earlier trace")
	complete(cmd, "system", completeSystems([]string{"raft", "zab", "etcd"}))
	return cmd
}

// replaying is what is to be shown again, and how.
type replaying struct {
	c        choice
	system   string
	trial    int
	probed   bool
	format   string
	from, to time.Duration // of the trace
	windowed bool          // they were asked for
	file     string
}

// formats are those of --trace; the ones that take several systems say so.
var formats = map[string]struct{ several bool }{"text": {}, "json": {}, "html": {several: true}, "perfetto": {several: true}, "shiviz": {}, "lab": {several: true}}

func (r *replaying) check(cmd *cobra.Command) error {
	format, ok := formats[r.format]
	r.windowed = cmd.Flags().Changed("from") || cmd.Flags().Changed("to")
	switch {
	case !ok:
		return exit.Errorf(exit.Usage, "--trace: unknown format %q; write text, json, html, perfetto, shiviz or lab", r.format)
	case r.windowed && r.format == "text":
		return exit.Errorf(exit.Usage, "--from, --to: the text format always has the whole run; choose another format with --trace")
	case r.from < 0 || cmd.Flags().Changed("to") && r.to <= r.from:
		return exit.Errorf(exit.Usage, "--from, --to: the range from %v to %v is empty; --to must be later than --from", r.from, r.to)
	case strings.Contains(r.system, ",") && !format.several:
		return exit.Errorf(exit.Usage, "--system: --trace %s can show only one system; html, perfetto and lab can show several", r.format)
	}
	return nil
}

// into calls write for the screen, or for the file that --out names. If write fails without any
// output, the file stays as it is.
func (r *replaying) into(screen io.Writer, write func(io.Writer) error) error {
	if r.file == "" {
		out := bufio.NewWriter(screen)
		err := write(out)
		return errors.Join(err, out.Flush())
	}
	var text bytes.Buffer
	err := write(&text)
	if text.Len() == 0 {
		return err
	}
	if failed := owned.WriteFile(r.file, text.Bytes(), isTrace); failed != nil {
		return errors.Join(err, exit.Errorf(exit.Environment, "%w", failed))
	}
	return err
}

func printer(out io.Writer) func(e *trace.Event) {
	return func(e *trace.Event) {
		if !e.Quiet {
			fmt.Fprintf(out, "%12.6f  %s\n", float64(e.At)/1e6, e)
		}
	}
}

// scenario replays a trial of a scenario.
func (r *replaying) scenario(cmd *cobra.Command, out io.Writer, files []string) error {
	r.c.options.Mode = string(run.Sim)
	if !cmd.Flags().Changed("system") { // a scenario without the default system shows its first one
		if all, err := scenario.Load(files, r.c.options); err == nil && len(all[0].Cells) > 0 && matching(all[0].Cells, r.system) == 0 {
			r.system = all[0].Cells[0].System
		}
	}
	systems := strings.Split(r.system, ",")
	r.c.options.Systems = systems
	scenarios, err := r.c.load(cmd, files)
	if err != nil {
		return err
	}
	cells := scenarios[0].Cells
	if slices.ContainsFunc(systems, func(name string) bool { return matching(cells, name) != 1 }) {
		names := ""
		for i := range cells {
			names += "\n  " + cells[i].String()
		}
		return exit.Errorf(exit.Usage, "replay: %d cells match; choose one per system with --case and --set:%s", len(cells), names)
	}
	for i := range cells {
		if s, err := run.Lookup(cells[i].System); err != nil || !s.Reproducible {
			return exit.Errorf(exit.Usage, "replay: trials of %s are not reproducible; choose raft, zab or etcd with --system", cells[i].System)
		}
	}
	switch r.format {
	case "text":
		return r.text(out, &cells[0])
	case "lab":
		return inLab(out, cells, r.trial, r.probed)
	}
	var traces []*trace.Trace
	var violated error
	for i := range cells {
		t, broken, err := run.Record(&cells[i], r.trial, r.probed)
		if err != nil {
			return err
		}
		traces = append(traces, t)
		if broken != nil {
			violated = exit.Errorf(exit.Violated, "%s", broken.What)
		}
	}
	if err := r.write(out, scenarios[0].Title, traces); err != nil {
		return err
	}
	return violated
}

// matching counts the cells of a system.
func matching(cells []run.Cell, system string) (n int) {
	for i := range cells {
		if cells[i].System == system {
			n++
		}
	}
	return n
}

func (r *replaying) text(out io.Writer, cell *run.Cell) error {
	row, checksum, broken, err := run.Replay(cell, r.trial, r.probed, printer(out))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%s, trial %d, seed %d: %s; detect %v ms, vote %v ms, activate %v ms, elect %v ms, outage %v ms; leader %v; checksum %016x\n",
		cell, r.trial, cell.Seed, row.Outcome, given(row.DetectMS), given(row.VoteMS), given(row.ActivateMS), given(row.ElectMS), given(row.OutageMS), given(row.Leader), checksum)
	if broken != nil {
		return exit.Errorf(exit.Violated, "%s", broken.What)
	}
	return nil
}

// given is a number as the trials files have it, and "-" where they have none.
func given(x results.Number) string {
	if math.IsNaN(float64(x)) {
		return "-"
	}
	return strconv.FormatFloat(float64(x), 'f', -1, 64)
}

// swarm replays the swarm's run of a seed.
func (r *replaying) swarm(out io.Writer, seed uint64) error {
	if !slices.Contains(swarm.Systems, r.system) {
		return exit.Errorf(exit.Usage, "replay: unknown system %q; with --swarm there are %v", r.system, swarm.Systems)
	}
	return r.told(out, func(tell func(*trace.Event)) *swarm.Report { return swarm.Run(r.system, seed, tell) })
}

// told replays a run of the swarm, and ends a trace of text with what came of it.
func (r *replaying) told(out io.Writer, play func(func(*trace.Event)) *swarm.Report) error {
	var report *swarm.Report
	if r.format == "text" {
		report = play(printer(out))
		fmt.Fprintf(out, "swarm %s, seed %d, %d voters: %d leader changes, %d commits, %d truncations, checksum %016x\n",
			report.System, report.Seed, report.Voters, report.LeaderChanges, report.Commits, report.Truncations, report.Checksum)
	} else {
		t := &trace.Trace{}
		report = play(t.Add)
		t.Header.Name = fmt.Sprintf("swarm %s, seed %d", report.System, report.Seed)
		t.System, t.Protocol, t.Seed, t.Voters, t.Observers = report.System, report.System, report.Seed, report.Voters, report.Learners
		if err := r.write(out, t.Name, []*trace.Trace{t}); err != nil {
			return err
		}
	}
	if report.Violation != "" {
		return exit.Errorf(exit.Violated, "%s", report.Violation)
	}
	return nil
}

// around is how much of a trial a diagram shows before its fault and behind its election.
const around = protocols.Time(300 * time.Millisecond)

// write writes traces, or of each the window that was asked for.
func (r *replaying) write(out io.Writer, title string, traces []*trace.Trace) error {
	switch {
	case r.windowed:
		for i, t := range traces {
			to := t.To
			if r.to > 0 {
				to = protocols.Time(r.to)
			}
			traces[i] = t.Cut(protocols.Time(r.from), to)
		}
	case r.format == "html":
		traces = trace.CutElections(around, around, traces...)
	}
	switch r.format {
	case "html":
		var titles []string
		for _, t := range traces {
			titles = append(titles, t.Name)
		}
		return spacetime.Page(out, title, titles, traces)
	case "perfetto":
		return trace.WritePerfetto(out, traces...)
	case "shiviz":
		return trace.WriteShiViz(out, traces[0])
	}
	return trace.WriteJSON(out, traces[0])
}

// isStory reports whether a file holds a story of the swarm. One that cannot be
// read is left to whoever reads scenarios.
func isStory(file string) bool {
	text, err := os.ReadFile(file)
	return err == nil && swarm.IsStory(text)
}

func (r *replaying) story(cmd *cobra.Command, out io.Writer, file string) error {
	var wrong []string
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"trace", "from", "to", "out"}, f.Name) {
			wrong = append(wrong, "--"+f.Name)
		}
	})
	if len(wrong) > 0 {
		return exit.Errorf(exit.Usage, "replay: %s describes one run completely; remove %s", file, strings.Join(wrong, ", "))
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return exit.Errorf(exit.Usage, "%w", err)
	}
	story, err := swarm.Decode(file, text)
	if err != nil {
		return exit.Errorf(exit.Usage, "%w", err)
	}
	return r.told(out, story.Play)
}
