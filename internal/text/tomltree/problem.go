package tomltree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Problem is one mistake that a user can correct. It has a position and says what to write instead.
type Problem struct {
	File string // file as given on the command line, or the name of the invalid flag
	Line int    // line number, from 1; 0 for the whole file or a flag
	Key  string // key as written in the file; empty if no key is concerned
	Text string
}

func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d", p.Line)
	}
	if p.Key != "" {
		b.WriteString(": " + p.Key)
	}
	return b.String() + ": " + p.Text
}

// Problems is a list of problems in one or more files.
type Problems []Problem

// Error returns one line for each problem.
func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.String()
	}
	return strings.Join(lines, "\n")
}

// Sorted sorts the problems by line, and returns them.
func (ps Problems) Sorted() Problems {
	slices.SortStableFunc(ps, func(a, b Problem) int { return cmp.Compare(a.Line, b.Line) })
	return ps
}

// Truncate shortens s to n bytes and an ellipsis, so that a huge value does not fill a message.
func Truncate(s string, n int) string {
	if len(s) <= n {
		return s
	}
	return strings.ToValidUTF8(s[:n], "") + "…"
}
