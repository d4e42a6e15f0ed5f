// Package tune recommends an election timeout from a user's measurements. It writes scenarios with a case for
// each candidate setting and kind of event, runs them, and weights the results by the frequency of the events.
// docs/reference/tune.md describes the method.
//
// Start reading at Run. The file inputs.go reads the flags, plan.go writes the scenarios, and estimate.go
// turns their results into downtime.
package tune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/internal/exit"
	"raftzab/internal/owned"
	"raftzab/internal/runner"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// Options are the flags of raftzab tune, by the same names.
type Options struct {
	For, Config        string
	Servers            int
	Regions            []string
	Timeout, Heartbeat time.Duration

	Ping, RTT, Loss, Fsync, Pauses string
	PauseEvery                     time.Duration
	Writes                         float64 // per second
	Failures                       float64 // per year
	Silent                         float64 // share of the failures

	ElectionCost, ClientTimeout time.Duration

	Given map[string]bool // names of the flags that the user has set; the others are assumptions

	Out         string
	Jobs        int
	Quick, Live bool
	Log         io.Writer // receives progress and warnings; can be nil
}

// Defaults returns the options without any flag. The disk and the pauses are those of the scenario
// choose-timeout.
func Defaults() Options {
	return Options{
		For: "etcd", Servers: 3, RTT: "1ms", Loss: "0.01%", Fsync: "lognormal(1ms, 0.3)", Pauses: "lognormal(20ms, 1.2)", PauseEvery: time.Minute,
		Writes: 10, Failures: 12, Silent: 0.5, ElectionCost: time.Second, ClientTimeout: time.Second,
	}
}

// A Report is the result of Run. docs/reference/json.md describes its JSON form.
type Report struct {
	For       string    `json:"for"`
	System    string    `json:"system"` // what was simulated, in words
	Inputs    []Input   `json:"inputs"`
	Settings  []Outcome `json:"settings"` // by rising timeout
	Latency   []Latency `json:"latency"`
	Notes     []string  `json:"notes"`
	Reason    string    `json:"reason"` // why the setting is recommended
	Syntax    string    `json:"syntax"` // where the lines belong
	Lines     []string  `json:"lines"`
	Live      *Check    `json:"live"`
	Scenarios []string  `json:"scenarios"`
	Figure    string    `json:"figure"`
}

// An Input describes a measurement or an assumption.
type Input struct {
	Flag    string `json:"flag"`
	Text    string `json:"text"`
	Assumed bool   `json:"assumed"`
}

// Present returns the outcome of the present setting.
func (r *Report) Present() *Outcome {
	return find(r.Settings, func(o *Outcome) bool { return o.Present })
}

// Recommended returns the outcome of the recommended setting.
func (r *Report) Recommended() *Outcome {
	return find(r.Settings, func(o *Outcome) bool { return o.Recommended })
}

func find(all []Outcome, match func(*Outcome) bool) *Outcome {
	for i := range all {
		if match(&all[i]) {
			return &all[i]
		}
	}
	return nil
}

// Run simulates the candidate settings and recommends one. If only the live trials fail, Run returns both
// the report and the error.
func Run(ctx context.Context, o Options) (*Report, error) {
	c, err := readInputs(o)
	if err != nil {
		return nil, exit.Errorf(exit.Usage, "%w", err)
	}
	if o.Live {
		if err := c.checkLive(); err != nil {
			return nil, err
		}
	}
	dir := cmp.Or(o.Out, filepath.Join(runner.OwnResults, "tune-"+o.For))
	p, folder := newPlan(c), owned.Read(dir)
	c.files[faults], c.files[calm] = p.faultsScenario(), p.calmScenario()
	if err := folder.Check(append(figureFiles(), live)...); err != nil {
		return nil, err
	}
	if err := folder.Write(c.files); err != nil {
		return nil, fmt.Errorf("cannot write the scenario: %w", err)
	}
	cells, err := c.run(ctx, dir, faults, calm)
	if err != nil {
		return nil, err
	}
	r := &Report{For: o.For, System: c.product.title, Inputs: c.inputs, Latency: p.latency(cells),
		Scenarios: []string{folder.Path(faults), folder.Path(calm)}, Figure: folder.Path(figureName + ".png")}
	for i := range p.candidates {
		r.Settings = append(r.Settings, p.estimate(&p.candidates[i], cells))
	}
	r.Reason, err = recommend(r.Settings)
	if err != nil {
		return nil, exit.Errorf(exit.Usage, "%w", err)
	}
	if !r.Recommended().Present && !c.Given["pauses"] {
		r.Reason += ", if the assumed pauses are right"
	}
	chosen := r.Recommended().setting
	r.Syntax, r.Lines = c.lines(chosen)
	r.Notes = append(append([]string{}, c.notes...), c.remarks(r)...)
	files, err := r.figure()
	if err != nil {
		return nil, err
	}
	files[live] = c.liveScenario(chosen)
	if err := folder.Write(files); err != nil {
		return nil, fmt.Errorf("cannot write the figure: %w", err)
	}
	if o.Live {
		r.Live, err = c.runLive(ctx, dir, r.Recommended())
	}
	return r, err
}

// These are the names of the scenarios in the output folder.
const (
	faults = "faults.toml"
	calm   = "calm.toml"
	live   = "live.toml"
)

// run runs scenarios of the folder dir. It returns their cells by the name of the case.
func (c *conditions) run(ctx context.Context, dir string, names ...string) (map[string]*analysis.Cell, error) {
	var paths []string
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, name))
	}
	scenarios, err := scenario.Load(paths, scenario.Options{})
	if err != nil {
		return nil, err
	}
	cells := map[string]*analysis.Cell{}
	for _, s := range scenarios {
		dirs, err := runner.Run(ctx, []*scenario.Scenario{s}, runner.Config{Out: dir, Jobs: c.Jobs, Log: c.Log, Expected: time.Duration(s.Minutes * float64(time.Minute))})
		if err != nil {
			return nil, err
		}
		data, err := results.Load(dirs[s.Name])
		if err != nil {
			return nil, err
		}
		for _, cell := range analysis.Cells(data) {
			if len(cell.Rows) == 0 {
				return nil, errors.New(cell.ID.String() + " has no results")
			}
			cells[cell.Case] = cell
		}
	}
	return cells, nil
}

// checkLive returns an error if the real product cannot run on this machine.
func (c *conditions) checkLive() error {
	system, err := run.Lookup(c.product.live)
	if err != nil {
		return err
	}
	if why := system.Missing(run.World{Mode: run.Live}); why != "" {
		return exit.Errorf(exit.Environment, "--live: %s cannot run here: %s", c.product.live, why)
	}
	return nil
}
