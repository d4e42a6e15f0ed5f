// Command program uses the exported packages of raftzab as another Go program would.
// It was written for release 506c419 and must compile and print the same with every later
// one, so it is not changed. It prints only what no correction of a protocol or of a metric
// changes: counts of cells and trials, outcomes, what the papers say of an election, and
// numbers that are read from files.
//
//	program RESULTS SCENARIO    a folder of results, which gets new figures, and a scenario
package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/plots"
	"raftzab/results"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: program RESULTS SCENARIO")
		os.Exit(2)
	}
	for _, part := range []func() error{
		cell,
		func() error { return scenario(os.Args[2]) },
		func() error { return folder(os.Args[1]) },
		raftByHand,
		zabByHand,
		clientOfAService,
	} {
		if err := part(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

// cell measures elections in the simulator, without a scenario file.
func cell() error {
	system, err := run.Lookup("raft")
	if err != nil {
		return err
	}
	const ms = run.Duration(1_000_000)
	c := run.Cell{Scenario: "by hand", Mode: run.Sim, System: system.Name, Trials: 4, Seed: 3, Settings: run.Settings{
		Timeouts: "given", Warmup: 1000 * ms, Limit: 30_000 * ms,
		Cluster: run.Cluster{Voters: 5},
		Network: run.Network{RTOMin: 200 * ms, RTOMax: 1000 * ms},
		Raft:    run.Raft{ElectionTimeout: run.Range{Min: 150 * ms, Max: 300 * ms}, Heartbeat: 75 * ms},
		Probe:   run.Probe{Interval: 5 * ms},
		Faults:  make([]run.Planned, 1),
	}}
	fault := &c.Settings.Faults[0]
	for _, x := range []struct {
		value interface{ UnmarshalText([]byte) error }
		text  string
	}{
		{&c.Settings.Network.Delay, "uniform(4ms, 6ms)"},
		{&c.Settings.Disk.Fsync, "constant(1ms)"},
		{&fault.At, "constant(1s)"},
		{&fault.Kind, "power-off"},
		{&fault.Target, "leader"},
	} {
		if err := x.value.UnmarshalText([]byte(x.text)); err != nil {
			return err
		}
	}
	if lost := system.Check(c.Mode, &c.Settings); len(lost) > 0 {
		return fmt.Errorf("%s: %s", lost[0].Key, lost[0].Reason)
	}
	elected, outages := 0, 0
	sum, err := run.Run(context.Background(), &c, run.Options{Jobs: 1, Ended: func(_ int, t *run.Told) {
		for _, row := range t.Rows {
			if row.Leader > 0 && row.ElectMS > 100 && row.ElectMS < 10_000 {
				elected++
			}
			if row.Probed && row.OutageMS >= row.DetectMS {
				outages++
			}
		}
	}})
	if err != nil {
		return err
	}
	fmt.Printf("cell %q: %d rows, %d ok, %d breaches, %d elections, %d outages\n", c.String(), sum.Rows, sum.Counts[results.OK], len(sum.Breaches), elected, outages)
	return nil
}

// scenario reads a scenario file with flags, and runs its first cell.
func scenario(path string) error {
	seed := uint64(11)
	all, err := experiments.Load([]string{path}, experiments.Options{Systems: []string{"zab"}, Trials: 2, Seed: &seed, Set: []string{"network.loss=0.01"}})
	if err != nil {
		return err
	}
	s := all[0]
	fmt.Printf("scenario %s: %d cells, swept %v, claims %v, %d rules, skipped %d\n", s.Name, len(s.Cells), s.SweptKeys, s.Claims, len(s.Rules), len(s.Skipped()))
	first := &s.Cells[0]
	sum, err := run.Run(context.Background(), first, run.Options{})
	if err != nil {
		return err
	}
	fmt.Printf("  %s %s %v, loss %g, seed %d: %d rows, %d ok\n", first.System, first.Case, first.Swept, first.Settings.Network.Loss, first.Seed, sum.Rows, sum.Counts[results.OK])
	_, err = experiments.LoadText("none.toml", []byte("title = 1\n"), experiments.Options{})
	problems, ok := err.(experiments.Problems)
	fmt.Printf("  a text that is no scenario: problems %t, first in line %d of %s\n", ok, problems[0].Line, problems[0].File)
	return nil
}

// folder reads results and draws their figures.
func folder(dir string) error {
	d, err := results.Load(dir)
	if err != nil {
		return err
	}
	sum, n := 0.0, 0
	for i := range d.Trials {
		if x, ok := d.Trials[i].Value("elect_ms").(results.Number); ok && !math.IsNaN(float64(x)) {
			sum, n = sum+float64(x), n+1
		}
	}
	first := &d.Trials[0]
	fmt.Printf("results of %s, schema %d: %d trials, %d moments, %d missing, %d warnings\n", d.Manifest.Scenario, d.Manifest.Schema, len(d.Trials), len(d.Timeline), len(d.Missing), len(d.Warnings))
	fmt.Printf("  mean elect_ms %.3f of %d; the first: %s %s %v, elect_ms %v, leader %v\n", sum/float64(n), n, first.System, first.Case, first.Swept, first.ElectMS, first.Leader)
	written, err := plots.All(dir)
	if err != nil {
		return err
	}
	drawn := 0
	for _, path := range written {
		if strings.HasSuffix(path, ".png") {
			drawn++
		}
	}
	rows, err := results.ReadSummaries(dir)
	fmt.Printf("  figures drawn: %t, summary written: %t\n", drawn > 0, len(rows) > 0)
	return err
}
