package released_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/released"
)

// Each session follows some pages of the released manual, in its own copy of the archive. README.md describes the commands.
func TestReleasedSessionsWork(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	need.Linux(t)
	need.NoCache()
	for _, r := range []release{documented, supported} {
		t.Run(r.commit, r.runSessions)
	}
}

func (r release) runSessions(t *testing.T) {
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	testscript.RunT(sessions{t, r}, testscript.Params{
		Dir: r.copyFolder(t, "sessions"),
		Setup: func(env *testscript.Env) error {
			env.Vars = append(append(env.Vars, os.Environ()...), clitest.AsCommand+"=1", "RAFTZAB="+self, "CLONE="+clitest.Root)
			env.Values["t"] = env.T().(sessions).T
			return os.CopyFS(filepath.Join(env.WorkDir, "archive"), released.Open(t, r.commit, "."))
		},
		Cmds: map[string]func(ts *testscript.TestScript, negated bool, args []string){
			"raftzab": func(ts *testscript.TestScript, _ bool, args []string) { ts.Check(ts.Exec(self, args...)) },
			"exits":   exits,
			"fields":  fields,
			"go": func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Logf("%s", clitest.MustExec(testOf(ts), ts.MkAbs("."), "go", args...))
			},
			"need":    needProgram,
			"replace": replace,
		},
	})
}

// sessions runs the scripts as subtests, and explains their failures.
type sessions struct {
	*testing.T
	release release
}

func (sessions) Verbose() bool { return testing.Verbose() }
func (s sessions) Run(name string, session func(testscript.T)) {
	s.T.Run(name, func(t *testing.T) {
		defer func() {
			if t.Failed() {
				s.release.reportBreak(t, "the session %s fails", name)
			}
		}()
		session(sessions{t, s.release})
	})
}

func testOf(ts *testscript.TestScript) *testing.T { return ts.Value("t").(*testing.T) }

// exits CODE PROGRAM ARGUMENTS
func exits(ts *testscript.TestScript, _ bool, args []string) {
	code := 0
	err := ts.Exec(args[1], args[2:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code, err = exit.ExitCode(), nil
	}
	ts.Check(err)
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("the exit code is %d, want %s", code, args[0])
	}
}

// fields NAME
func fields(ts *testscript.TestScript, _ bool, args []string) {
	checkJSON(testOf(ts), args[0], ts.ReadFile("stdout"))
}

// need PROGRAM
func needProgram(ts *testscript.TestScript, _ bool, args []string) {
	if args[0] != "pandas" {
		need.Program(testOf(ts), args[0])
		return
	}
	var err error
	for _, python := range []string{"python3", "/usr/bin/python3"} {
		err = exec.Command(python, "-c", "import pandas, matplotlib").Run()
		if err == nil {
			ts.Setenv("PYTHON", python)
			break
		}
	}
	need.Found(testOf(ts), "pandas", err)
}

// replace FILE OLD NEW
func replace(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0])
	if n := strings.Count(text, args[1]); n != 1 {
		ts.Fatalf("%s contains %q %d times, want once", args[0], args[1], n)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Replace(text, args[1], args[2], 1)), 0o666))
}

// A session cannot wait for the moment at which a run has begun.
func TestReleasedExitCodeOfAnInterruptedRunStays(t *testing.T) {
	need.Slow(t)
	need.Linux(t)
	t.Chdir(documented.copyFolder(t, "scenarios"))
	cmd := clitest.Process(t, "run", "interrupted.toml", "--trials", "5000")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for begun := time.Now(); time.Since(begun) < time.Minute; time.Sleep(10 * time.Millisecond) {
		if _, err := os.Stat("results/interrupted/journal.jsonl"); err == nil {
			break
		}
	}
	if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); cmd.ProcessState.ExitCode() != 130 {
		documented.reportBreak(t, "an interrupted run ends with %v, want the exit code 130", err)
	}
}
