package tune

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	planner "raftzab/experiments/plan"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
)

// Options are the flags of raftzab tune, by the same names.
type Options struct {
	For, Config        string
	Servers            int
	Regions            []string
	Timeout, Heartbeat time.Duration

	Ping, Fsync, Pauses []string
	RTT, Loss           string
	PausesComplete      bool
	PauseEvery          time.Duration
	Writes              float64 // per second
	Failures            float64 // per year
	Silent              float64 // share of the failures

	ElectionCost, ClientTimeout, MaxFailover time.Duration
	Elections, MaxElections                  string

	Given    map[string]bool // names of the flags that the user has set; the others are assumptions
	Repeated []string        // flags that got several values, but take only one

	Out         string
	Jobs        int
	Quick, Live bool
	Log         io.Writer // receives progress and warnings; can be nil

	PrintDetails func(io.Writer, *Report) // writes the text of the file Report.Details
}

// Defaults returns the options without any flag.
func Defaults() Options {
	return Options{
		For: "etcd", Servers: 3, RTT: "1ms", Loss: "0.01%",
		Fsync: []string{usualFsync.text}, Pauses: []string{usualPauses.text}, PauseEvery: usualPauseEvery,
		Writes: 10, Failures: 12, Silent: 0.5, ElectionCost: time.Second, ClientTimeout: time.Second,
	}
}

// Run simulates the candidate settings and recommends one. If only the live trials fail, Run returns both
// the report and the error.
func Run(ctx context.Context, o Options) (*Report, error) {
	c, err := compute(ctx, func() (*conditions, error) { return readInputs(o) })
	if err != nil {
		return nil, err
	}
	if o.Live {
		if err := c.checkLive(); err != nil {
			return nil, err
		}
	}
	dir := o.Out
	if dir == "" {
		dir = filepath.Join(runner.OwnResults, "tune-"+o.For)
		if err := owned.RefuseLinks(dir); err != nil {
			return nil, err
		}
	}
	if err := owned.Dir(dir).Make(); err != nil {
		return nil, exit.Errorf(exit.Environment, "cannot write the scenario: %w", err)
	}
	lock, err := results.LockDir(dir)
	if err != nil {
		return nil, err
	}
	defer lock.Release()
	p, folder := newPlan(c), owned.Read(dir)
	c.files[faults], c.files[calm] = p.faultsScenario(), p.calmScenario()
	if err := folder.Check(append(figureFiles(), live, details)...); err != nil {
		return nil, err
	}
	if err := folder.Write(c.files); err != nil {
		return nil, fmt.Errorf("cannot write the scenario: %w", err)
	}
	cells, err := c.run(ctx, dir, faults, calm)
	if err != nil {
		return nil, err
	}
	r, err := compute(ctx, func() (*Report, error) { return p.report(cells) })
	if err != nil {
		return nil, err
	}
	r.Scenarios, r.Figure = []string{folder.Path(faults), folder.Path(calm)}, folder.Path(figureName+".png")
	r.Details = folder.Path(details)
	files, err := r.figure()
	if err != nil {
		return nil, err
	}
	files[live] = c.liveScenario(r.Recommended().setting)
	if err := folder.Write(files); err != nil {
		return nil, fmt.Errorf("cannot write the figure: %w", err)
	}
	if o.Live {
		r.Live, err = c.runLive(ctx, dir, r.Recommended())
	}
	var text bytes.Buffer
	o.PrintDetails(&text, r)
	return r, errors.Join(err, folder.Write(map[string][]byte{details: text.Bytes()}))
}

// compute runs a step that writes nothing, and abandons it at Ctrl-C. Such a step fails only because of the user's inputs.
func compute[T any](ctx context.Context, step func() (T, error)) (none T, err error) {
	var result T
	err = exit.UntilInterrupted(ctx, func() (err error) {
		result, err = step()
		if err != nil {
			return exit.Errorf(exit.Usage, "%w", err)
		}
		return nil
	})
	if err != nil {
		return none, err
	}
	return result, nil
}

// report returns the advice that follows from the simulated cells.
func (p *plan) report(cells map[string]*analysis.Cell) (*Report, error) {
	var responses []*response
	for i := range p.candidates {
		responses = append(responses, p.respond(&p.candidates[i], cells))
	}
	r, err := newJudge(p.conditions, responses).decide()
	if err != nil {
		return nil, err
	}
	chosen := r.Recommended().setting
	r.For, r.System, r.Inputs, r.Latency, r.Steps = p.For, p.product.title, p.inputs, p.latency(cells), p.steps(chosen)
	r.Premises = p.premises()
	r.Syntax, r.Lines = p.lines(chosen)
	r.UnknownTool = p.present.form.owner == unknownTool
	r.Warnings = append([]string{}, slices.Concat(p.warnings, p.hazards(chosen))...)
	r.Notes = append([]string{}, slices.Concat(r.Warnings, p.remarks(r), p.notes)...)
	return r, nil
}

// These are the names of files in the output folder.
const (
	details = "details.txt"
	faults  = "faults.toml"
	calm    = "calm.toml"
	live    = "live.toml"
)

// run runs scenarios of the folder dir. It returns their cells by the name of the case.
func (c *conditions) run(ctx context.Context, dir string, names ...string) (map[string]*analysis.Cell, error) {
	var paths []string
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, name))
	}
	scenarios, err := compute(ctx, func() ([]*scenario.Scenario, error) { return scenario.Load(paths, scenario.Options{}) })
	if err != nil {
		return nil, err
	}
	cells := map[string]*analysis.Cell{}
	for _, s := range scenarios {
		config := runner.Config{Out: dir, Jobs: c.Jobs, Log: c.Log, Terse: true, Expected: time.Duration(s.Minutes * float64(time.Minute))}
		one := []*scenario.Scenario{s}
		if err := planner.All(ctx, one, config, false); err != nil {
			return nil, err
		}
		dirs, err := runner.Run(ctx, one, config)
		if err != nil {
			return nil, err
		}
		data, err := results.Load(dirs[s.Name])
		if err != nil {
			return nil, err
		}
		for _, cell := range analysis.Cells(data) {
			if cell.Rows.Len() == 0 {
				return nil, errors.New(cell.ID.String() + " has no results")
			}
			cells[cell.Case] = cell
		}
	}
	return cells, nil
}

// checkLive returns an error if the real product cannot run on this machine.
func (c *conditions) checkLive() error {
	system, err := run.Lookup(c.product.system)
	if err != nil {
		return err
	}
	if why := system.Missing(run.World{Mode: run.Live}); why != "" {
		return exit.Errorf(exit.Environment, "--live: %s cannot run here: %s", c.product.system, why)
	}
	return nil
}
