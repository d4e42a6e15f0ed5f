// Package exit maps errors to the exit codes of the command.
package exit

import (
	"errors"
	"fmt"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/machine/limit"
	"raftzab/internal/results"
)

// The exit codes, as the help lists them.
const (
	OK          = 0   // all invariants held
	Violated    = 1   // an invariant was violated, or results differ
	Usage       = 2   // a flag or a scenario is wrong
	Environment = 3   // this machine lacks something, results cannot be written, or raftzab has a bug
	Interrupted = 130 // the user pressed Ctrl-C; finished trials are kept
)

// A codedError is an error with an exit code.
type codedError struct {
	code int
	err  error
}

func (e *codedError) Error() string { return e.err.Error() }
func (e *codedError) Unwrap() error { return e.err }

// errViolated matches each error with the code Violated, wherever it stands among joined errors.
var errViolated = errors.New("violated")

func (e *codedError) Is(target error) bool { return target == errViolated && e.code == Violated }

// Errorf is like fmt.Errorf, and attaches an exit code to the error.
func Errorf(code int, format string, args ...any) error {
	return &codedError{code, fmt.Errorf(format, args...)}
}

// Silent returns an error without a text, for a command whose output already ends with the reason.
func Silent(code int) error { return &codedError{code, errors.New("")} }

// Code returns the exit code for an error. A violation outranks all other errors. Errors without a known cause, such as a
// file that cannot be read, count as errors of the environment.
func Code(err error) int {
	var coded *codedError
	var unwritable *results.UnwritableError
	var problems scenario.Problems
	switch {
	case errors.Is(err, errViolated):
		return Violated
	case errors.As(err, &coded):
		return coded.code
	case errors.As(err, &unwritable):
		return Environment
	case errors.As(err, &problems), errors.Is(err, limit.ErrWork):
		return Usage
	case errors.Is(err, run.ErrInterrupted):
		return Interrupted
	}
	return Environment
}
