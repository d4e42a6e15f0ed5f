// Command agreement tests whether the simulator predicts real servers. Run it in the root of the repository.
//
// It draws scenarios from a seed (draw.go), and measures them live unless the results are already stored
// (measure.go). Then it simulates them (predict.go), and writes a figure and a page
// (report.go).
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"

	"raftzab/internal/study/runner"
)

var referenceDir = filepath.Join(runner.ReferenceResults, "agreement")

var (
	out    = flag.String("out", referenceDir, "`folder` of the scenarios and their results")
	test   = flag.Bool("test", false, "also measure the test cells; do this once, when the model is finished")
	only   = flag.String("only", "", "measure the cells whose names match this regular `expression`, and simulate nothing")
	noLive = flag.Bool("no-live", false, "measure nothing, and report the cells that have live results")
	trials = flag.Int("trials", 0, "`number` of trials per cell, instead of 15 live and 200 simulated ones")
)

func main() {
	flag.Parse()
	if flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	runner.TuneGC()
	if err := runSteps(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runSteps() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	pattern, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if filepath.Clean(*out) == referenceDir && *trials != 0 {
		return errors.New("-trials would change the reference results; add -out with another folder")
	}
	cells := developmentSet.draw()
	if *test {
		cells = allCells()
	}
	cells = slices.DeleteFunc(cells, func(c *cell) bool { return !pattern.MatchString(c.name) })
	if len(cells) == 0 {
		return fmt.Errorf("-only: no cell matches %q; names are like cell-01, and with -test like test-01", *only)
	}
	if !*noLive {
		if err := measure(ctx, *out, cells, *trials); err != nil || *only != "" {
			return err
		}
	}
	if err := predict(ctx, *out, *trials); err != nil {
		return err
	}
	if err := writeReport(*out); err != nil {
		return err
	}
	fmt.Println(filepath.Join(*out, page))
	return nil
}
