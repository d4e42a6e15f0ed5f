package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// A cost is what a process has used.
type cost struct {
	wall, cpu time.Duration
	bytes     int64 // peak resident memory
}

const costHeading = "     s   CPU s      MB"

func (c cost) String() string {
	return fmt.Sprintf("%6.3f %7.3f %7.0f", c.wall.Seconds(), c.cpu.Seconds(), float64(c.bytes)/1e6)
}

// over returns the greater of the two factors by which CPU time and memory have grown.
func (c cost) over(small cost) string {
	return fmt.Sprintf("(%4.1fx)", max(float64(c.cpu)/float64(small.cpu), float64(c.bytes)/float64(max(small.bytes, 1))))
}

// run runs a step in dir. Unless the last argument is 0, it presses Ctrl-C after that time.
func (t *timer) run(dir string, s step, interruptAfter time.Duration) cost {
	for _, before := range s.before {
		t.run(dir, step{args: before}, 0)
	}
	check(os.RemoveAll(filepath.Join(dir, "new")))
	program := t.program
	if strings.HasPrefix(s.args, "-") {
		var err error
		program, err = os.Executable()
		check(err)
	}
	var out, errs strings.Builder
	cmd := exec.Command(program, strings.Fields(s.args)...)
	cmd.Dir = dir
	cmd.Stdout, cmd.Stderr = &out, &errs
	start := time.Now()
	check(cmd.Start())
	if interruptAfter > 0 {
		defer time.AfterFunc(interruptAfter, func() { _ = cmd.Process.Signal(os.Interrupt) }).Stop() // it may just have ended
	}
	err := cmd.Wait()
	state := cmd.ProcessState
	c := cost{time.Since(start), state.UserTime() + state.SystemTime(), peakMemory(state)}
	if interruptAfter == 0 && (err != nil || !strings.Contains(out.String(), s.prints)) {
		log.Fatalf("%s in %s: error %v, want none, and an output with %q:\n%s%s", cmd, dir, err, s.prints, &out, &errs)
	}
	return c
}
