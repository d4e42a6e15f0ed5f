// Timing measures each command of raftzab, each mark and the library's Run as a whole process. Whatever reads a study runs
// on a small one, and on two that are ten times larger, in trials and in cells, so that quadratic growth shows.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"raftzab/experiments"
	"raftzab/tools/timing/bare"
)

// A timer runs the steps whose names match a pattern.
type timer struct {
	program    string
	root       string // holds the directories in which the steps run
	only       *regexp.Regexp
	interrupts bool
}

func main() {
	log.SetFlags(0)
	program := flag.String("program", "bin/raftzab", "the raftzab `binary`")
	only := flag.String("only", "", "time only the rows that match this `pattern`")
	scale := flag.Int("scale", 1, "multiply the cells of all studies")
	interrupts := flag.Bool("interrupts", true, "also measure how long Ctrl-C takes")
	library := flag.String("library", "", "run this `scenario` through the library, and do nothing else")
	failovers := flag.Int("failovers", 1_000_000, "the `number` of failovers in the largest run")
	core := flag.String("bare", "", "run the failovers of this `core` in a bare loop, and do nothing else")
	flag.Parse()
	if *core != "" {
		debug.SetGCPercent(400) // as raftzab does
		fmt.Println(time.Duration(bare.MeanFailover(*core, *failovers)))
		return
	}
	if *library != "" {
		_, err := experiments.Run(context.Background(), *library, experiments.RunOptions{Out: "library", Force: true})
		check(err)
		return
	}
	t := timer{only: regexp.MustCompile(*only), interrupts: *interrupts}
	var err error
	t.program, err = filepath.Abs(*program)
	check(err)
	t.root, err = os.MkdirTemp("", "raftzab-timing")
	check(err)
	t.timeFixedSteps()
	t.timeFailovers(*failovers)
	for _, s := range studies {
		t.timeStudy(s, s.cells**scale)
	}
	check(os.RemoveAll(t.root))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// timeFixedSteps times the commands that read no study.
func (t *timer) timeFixedSteps() {
	dir := t.directory("fixed", map[string]string{"crash.toml": crash})
	fmt.Printf("%-34s %s\n", "", costHeading)
	for _, s := range t.chosen(fixedSteps) {
		c := t.measure(dir, s)
		fmt.Printf("%-34s %s%s\n", s.name, c, t.interrupt(dir, s, c))
	}
}

// timeStudy times the steps of a study in each size.
func (t *timer) timeStudy(s study, cells int) {
	steps := t.chosen(s.steps)
	if len(steps) == 0 {
		return
	}
	var dirs []string
	for _, size := range [][2]int{{cells, s.trials}, {cells, 10 * s.trials}, {10 * cells, s.trials}} {
		dir := t.directory(fmt.Sprintf("%s-%d-%d", s.name, size[0], size[1]), s.files(size[0], size[1]))
		t.run(dir, step{args: "run study.toml"}, 0)
		dirs = append(dirs, dir)
	}
	fmt.Printf("\n%-34s %-22s | %-30s | 10 times the cells\n", fmt.Sprintf("%s: %d cells of %d trials", s.name, cells, s.trials),
		"", "10 times the trials")
	for _, x := range steps {
		small := t.measure(dirs[0], x)
		trials := t.measure(dirs[1], x)
		cells := t.measure(dirs[2], x)
		fmt.Printf("%-34s %s | %s %s | %s %s%s\n", x.name, small, trials, trials.over(small), cells, cells.over(small),
			t.interrupt(dirs[2], x, cells))
	}
}

func (t *timer) chosen(steps []step) []step {
	return slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !t.only.MatchString(s.name) })
}

// directory returns a new directory with the given files.
func (t *timer) directory(name string, files map[string]string) string {
	dir := filepath.Join(t.root, name)
	check(os.Mkdir(dir, 0o755))
	for name, text := range files {
		check(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

// measure returns the cost of a step. A short step runs five times, and the median counts.
func (t *timer) measure(dir string, s step) cost {
	all := []cost{t.run(dir, s, 0)}
	for len(all) < 5 && all[0].wall < 200*time.Millisecond {
		all = append(all, t.run(dir, s, 0))
	}
	slices.SortFunc(all, func(a, b cost) int { return int(a.wall - b.wall) })
	return all[len(all)/2]
}

// interrupt presses Ctrl-C in the middle of a long step and near its end, and returns the longer wait as text.
func (t *timer) interrupt(dir string, s step, whole cost) string {
	if !t.interrupts || whole.wall < 2*time.Second || strings.HasPrefix(s.args, "-library") { // that program handles no signal
		return ""
	}
	var longest time.Duration
	for _, after := range []time.Duration{whole.wall / 2, whole.wall * 8 / 10} {
		longest = max(longest, t.run(dir, s, after).wall-after)
	}
	return fmt.Sprintf("   Ctrl-C: %.2f s", longest.Seconds())
}
