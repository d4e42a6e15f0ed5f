package proctree

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

func TestNoCommandOutlivesAKilledParent(t *testing.T) {
	// The sleeping process writes its ID to a pipe, and keeps the pipe open.
	const child, grandchild = "echo $$ >&3; exec sleep 60", "sleep 60 & echo $! >&3; wait"
	shell := func(script string) *exec.Cmd {
		cmd := exec.Command("sh", "-c", script)
		cmd.ExtraFiles = []*os.File{os.Stdout}
		return cmd
	}
	parents := map[string]func(){
		"Run":            func() { Run(shell(child)) },
		"Output":         func() { Output(shell(child)) },
		"CombinedOutput": func() { CombinedOutput(shell(child)) },
		"RunGroup":       func() { RunGroup(shell(grandchild)) },
	}
	if run := parents[os.Getenv("PROCTREE_PARENT")]; run != nil {
		run()
		return
	}
	for name := range parents {
		parent := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name())
		parent.Env = append(os.Environ(), "PROCTREE_PARENT="+name)
		pipe, err := parent.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := parent.Start(); err != nil {
			t.Fatal(err)
		}
		var sleeper int
		if _, err := fmt.Fscan(pipe, &sleeper); err != nil {
			t.Fatal(err)
		}
		parent.Process.Kill()
		timeout := time.AfterFunc(5*time.Second, func() { syscall.Kill(sleeper, syscall.SIGKILL) })
		io.Copy(io.Discard, pipe)
		if !timeout.Stop() {
			t.Errorf("%s: a process still ran 5 s after the parent was killed", name)
		}
		parent.Wait()
	}
}
