// Command agreement tests whether the simulator predicts real servers. Run it in the root of the repository.
//
// It draws scenarios from a seed. It measures each of them live, unless the results are already stored.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"

	"raftzab/internal/runner"
)

func main() {
	var (
		dir    = flag.String("out", filepath.Join(runner.ReferenceResults, "agreement"), "`folder` of the scenarios and their results")
		test   = flag.Bool("test", false, "also measure the test cells; do this once, when the model is finished")
		only   = flag.String("only", "", "measure only the cells whose names match this regular `expression`")
		trials = flag.Int("trials", 0, "`number` of live trials per cell, instead of 15")
	)
	flag.Parse()
	pattern, err := regexp.Compile(*only)
	if err != nil || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	runner.TuneGC()

	cells := developmentSet.draw()
	if *test {
		cells = append(cells, testSet.draw()...)
	}
	cells = slices.DeleteFunc(cells, func(c *cell) bool { return !pattern.MatchString(c.name) })
	if err := measure(ctx, *dir, cells, *trials); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
