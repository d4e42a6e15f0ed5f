package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"raftzab/bench/run"
	"raftzab/experiments/plan"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
)

func checkCommand() *cobra.Command {
	var flags scenarioFlags
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "check FILE...",
		Short: "Validate scenarios; show cells, trials and expected time",
		Example: `  raftzab check election-latency
  raftzab check election-latency --set network.loss=0.05 --systems raft,zab
  raftzab check --tier quick election-latency hops`,
		Long: `Validate scenarios and show what each would run: its cells, trial counts and expected time. A cell is one
system in one mode and case, with one value for each swept key. The output also shows how each measurement file was
interpreted, and what was assumed for the keys that the file leaves open. All errors are reported at once, along with a
warning whenever a figure or rule uses a column that a system cannot measure.

The time estimate comes from earlier results with the same settings, or from less than a second of simulation. It counts
only CPU time, so a run on a busy machine takes longer.`,
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, files []string) error {
			scenarios, err := flags.read(cmd, files)
			for _, s := range scenarios {
				for _, p := range slices.Concat(s.Warnings(), s.Advice()) {
					fmt.Fprintf(cmd.ErrOrStderr(), "warning: %s\n", p)
				}
			}
			if err == nil {
				config := runner.Config{Out: runner.OwnResults, Options: flags.options, Log: cmd.ErrOrStderr()}
				err = plan.All(cmd.Context(), scenarios, config, false)
			}
			if err == nil {
				err = runner.ReserveMemory(scenarios, 0, [2]int{})
			}
			out, plans, total := cmd.OutOrStdout(), []forecast{}, 0.0
			for i := 0; err == nil && i < len(scenarios); i++ {
				var p forecast
				p, err = forecastOf(cmd.Context(), scenarios[i])
				if err != nil {
					break
				}
				plans, total = append(plans, p), total+p.Seconds
				if !*asJSON {
					err = p.print(out)
				}
			}
			if *asJSON {
				return errors.Join(err, printJSON(out, map[string]any{"scenarios": plans, "errors": problemsIn(err)}))
			}
			if err == nil && len(plans) > 1 {
				fmt.Fprintf(out, "%d scenarios, about %v in total\n", len(plans), roundSeconds(total, time.Second))
			}
			printUnavailable(out, plans)
			return err
		},
	}
	asJSON = jsonFlag(cmd)
	flags.bind(cmd)
	flags.bindCells(cmd)
	return cmd
}

// A forecast describes what a scenario would run.
type forecast struct {
	Name     string            `json:"name"`
	File     string            `json:"file"` // path, or name of a built-in scenario
	Title    string            `json:"title"`
	Question string            `json:"question"`
	Seconds  float64           `json:"seconds"` // expected run time
	Cells    []plannedCell     `json:"cells"`
	Skipped  []results.Skipped `json:"skipped"`
	Figures  []plannedFigure   `json:"figures"`
	Warnings []problem         `json:"warnings"`
	Inputs   []describedInput  `json:"inputs"`
	Programs []plannedProgram  `json:"programs"`
	JVMFlags []string          `json:"jvm_flags"` // those that need --allow-commands
	inputs   []scenario.Input
	assumed  []string // the conditions of all cells
}

// A plannedProgram has everything that a declared program would run. Its texts are templates.
type plannedProgram struct {
	Name    string            `json:"name"`
	Client  string            `json:"client"`
	Command []string          `json:"command"`
	Version []string          `json:"version"`
	Env     []string          `json:"env"`
	Peer    string            `json:"peer"`
	Folder  string            `json:"folder"`
	Files   map[string]string `json:"files"`
	shown   []string
}

func describePrograms(programs []*declared.Program) []plannedProgram {
	all := []plannedProgram{}
	for _, p := range programs {
		files := map[string]string{}
		for _, f := range p.Files {
			files[f.Name] = f.Text
		}
		all = append(all, plannedProgram{p.Name, p.Client, p.Command, nonNilCopy(p.Version), nonNilCopy(p.Env), p.Peer, p.Folder, files, p.Show()})
	}
	return all
}

type plannedCell struct {
	Mode    run.Mode          `json:"mode"`
	Case    string            `json:"case"`
	System  string            `json:"system"`
	Swept   []results.Setting `json:"swept,omitempty"`
	Trials  int               `json:"trials"`
	Boots   int               `json:"boots"`   // number of times that the live servers start; 0 if simulated
	Seconds float64           `json:"seconds"` // expected run time

	Unavailable string   `json:"unavailable"` // why the cell cannot run on this machine, or ""
	Conditions  []string `json:"conditions"`  // what was assumed, as lines of a scenario
	name        string
}

type plannedFigure struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	Mark  string `json:"mark"`
}

// A problem is an error or a warning in a scenario file or a flag.
type problem struct {
	File    string `json:"file"` // name of the file or the flag
	Line    *int   `json:"line"` // nil if the problem concerns the whole file or a flag
	Key     string `json:"key"`
	Message string `json:"message"`
}

// forecastOf returns the forecast of a scenario. It returns an error if the trials for the estimate pass a limit or
// are interrupted.
func forecastOf(ctx context.Context, s *scenario.Scenario) (forecast, error) {
	p := forecast{Name: s.Name, File: s.Path, Title: s.Title, Question: s.Question, Cells: []plannedCell{},
		Skipped: nonNilCopy(s.Skipped()), Figures: describeFigures(s.Figures()),
		Warnings: problemsIn(slices.Concat(s.Warnings(), scenario.CompleteAdvice(s)))}
	p.Inputs, p.inputs = describeInputs(s.Inputs()), s.Inputs()
	p.Programs, p.JVMFlags = describePrograms(s.Programs()), nonNilCopy(runner.ActingJVMFlags(s))
	times, err := runner.Estimate(ctx, s)
	if errors.Is(err, run.ErrInterrupted) {
		return p, err
	} else if err != nil {
		return p, fmt.Errorf("%s: %w", s.Path, err)
	}
	p.Seconds = runner.OutputTime(s).Seconds()
	setup := runner.Describe(s, s.Cells)
	p.assumed = setup.Assumed()
	for i, assumed := range setup.AssumedByCell() {
		cell := &s.Cells[i]
		c := plannedCell{cell.Mode, cell.Case, cell.System, cell.Swept, cell.Trials, plannedBoots(cell), times[cell].Seconds(),
			whyUnavailable(*cell), nonNilCopy(assumed), cell.String()}
		if c.Unavailable == "" {
			p.Seconds += c.Seconds
		}
		p.Cells = append(p.Cells, c)
	}
	return p, nil
}

func plannedBoots(cell *run.Cell) int {
	if cell.Mode == run.Live && settings.NeedsNewCluster(&cell.Settings, declared.FactsOf(cell.System, cell.Settings.Declared)) {
		return cell.Trials
	}
	return cell.Boots
}

// whyUnavailable returns why a run would skip a cell, or "". check may not start a declared program, so it judges only the
// network, the disks and the quota of such a cell. hashicorp needs the same features, and no other program.
func whyUnavailable(cell run.Cell) string {
	if cell.Settings.Declared != nil {
		if why := cell.WhyRelayFails(); why != "" {
			return why
		}
		cell.System, cell.Settings.Declared = "hashicorp", nil
	}
	return runner.UnavailableReason(&cell)
}

// problemsIn converts an error to a list of problems. If the error has no file position, the resulting
// problem has only a message.
func problemsIn(err error) []problem {
	all := []problem{}
	var found scenario.Problems
	if !errors.As(err, &found) && err != nil {
		return append(all, problem{Message: err.Error()})
	}
	for _, p := range found {
		x := problem{File: p.File, Key: p.Key, Message: p.Text}
		if p.Line > 0 {
			x.Line = &p.Line
		}
		all = append(all, x)
	}
	return all
}

func (p *forecast) print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "%s: %s\n", escape.Line(p.File), escape.Line(p.Title))
	printInputs(w, p.inputs)
	if p.assumed != nil {
		fmt.Fprintln(w, "  assumed:")
	}
	for _, line := range p.assumed {
		fmt.Fprintln(w, "    "+escape.Line(line))
	}
	for _, c := range p.Cells {
		boots := ""
		if c.Boots > 1 {
			boots = fmt.Sprintf(", %d boots", c.Boots)
		}
		expected := fmt.Sprint("about ", roundSeconds(c.Seconds, 100*time.Millisecond))
		if c.Unavailable != "" {
			expected = "cannot run here"
		}
		fmt.Fprintf(w, "  %s\t%d trials%s\t%s\n", c.name, c.Trials, boots, expected)
	}
	for _, k := range p.Skipped {
		fmt.Fprintf(w, "  %s %s %s\tskipped\t%s\n", k.Mode, k.System, k.Case, k.Reason)
	}
	fmt.Fprintf(w, "  %d cells, about %v with %d trials in parallel\n", len(p.Cells), roundSeconds(p.Seconds, time.Second), run.Jobs())
	for _, f := range p.Figures {
		heading := f.Name
		if f.Title != "" {
			heading += ": " + escape.Line(f.Title)
		}
		fmt.Fprintf(w, "  figure %s (%s)\n", heading, f.Mark)
	}
	if len(p.JVMFlags) > 0 {
		fmt.Fprintf(w, "  these flags in zab.jvm need run --allow-commands:\n    %q\n", p.JVMFlags)
	}
	for _, program := range p.Programs {
		fmt.Fprintf(w, "  system %s needs run --allow-commands, and runs this on each server:\n    %s\n", program.Name, strings.Join(program.shown, "\n    "))
	}
	return w.Flush()
}

// printUnavailable names the live cells that a run would skip on this machine.
func printUnavailable(out io.Writer, plans []forecast) {
	label := "No live trial can run here. A run would skip"
	var skipped []results.LeftOut
	for _, p := range plans {
		for _, c := range p.Cells {
			if c.Unavailable != "" {
				skipped = append(skipped, results.LeftOut{System: c.System, Reason: c.Unavailable})
			} else if c.Mode == run.Live {
				label = "A run would skip"
			}
		}
	}
	printSkipped(out, label, skipped)
}

func roundSeconds(seconds float64, to time.Duration) time.Duration {
	return time.Duration(seconds * float64(time.Second)).Round(to)
}

func describeFigures(figures []figure.Figure) []plannedFigure {
	all := []plannedFigure{}
	for _, x := range figures {
		all = append(all, plannedFigure{x.Name, x.Title, x.Mark})
	}
	return all
}
