package scenario

import (
	"fmt"

	"raftzab/internal/text/tomltree"
)

type (
	// A Problem is one mistake that a user can correct.
	Problem = tomltree.Problem
	// Problems is a list of problems in one or more files.
	Problems = tomltree.Problems
)

// A report collects the problems of one file. Cells share most of their settings, so many cells can have the
// same problem. The report records each problem once.
type report struct {
	errors   Problems
	warnings Problems // problems that do not prevent a run

	advice Problems // see advise
	seen   map[Problem]bool
}

func (r *report) add(at origin, format string, args ...any) {
	r.addOnce(&r.errors, at, fmt.Sprintf(format, args...))
}

func (r *report) warn(at origin, text string) { r.addOnce(&r.warnings, at, text) }

// advise records that a run will lack a value. Only raftzab check prints this,
// so a doubt about a number belongs in package warning.
func (r *report) advise(at origin, text string) { r.addOnce(&r.advice, at, text) }

func (r *report) addOnce(list *Problems, at origin, text string) {
	r.record(list, at, tomltree.Truncate(text, 400))
}

// record is like addOnce, but does not shorten the text.
func (r *report) record(list *Problems, at origin, text string) {
	p := Problem{File: at.File, Line: at.Line, Key: tomltree.Truncate(at.Key, 120), Text: text}
	if r.seen[p] {
		return
	}
	if r.seen == nil {
		r.seen = map[Problem]bool{}
	}
	r.seen[p] = true
	*list = append(*list, p)
}

// merge adds the problems of another report.
func (r *report) merge(other *report) {
	for list, more := range map[*Problems]Problems{&r.errors: other.errors, &r.warnings: other.warnings, &r.advice: other.advice} {
		for _, p := range more {
			if !r.seen[p] {
				*list = append(*list, p)
			}
		}
	}
}
