package measured

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Reference names a file in a scenario, as in "samples(pings.csv, rtt_ms, count)/2".
type Reference struct {
	File  string
	Names []string // select a host, a metric, a job or columns, or give the unit
	Half  bool     // use half of each time

	written string // the text that ParseReference got; results store it
}

// everything is the name that selects all hosts, series or jobs together.
const everything = "*"

var (
	referencePattern = newPattern(`(?s)^samples\((.*)\)\s*(/\s*2)?$`)

	// argumentPattern matches one argument and its comma. Quotes and the braces of a metric can contain commas.
	argumentPattern = newPattern(`^\s*(?:("(?:[^"\\]|\\.)*")|'([^']*)'|([^,{]*\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})|([^,]*?))\s*,`)

	// plainArgument matches an argument that needs no quotes.
	plainArgument = newPattern(`^(?:[^\s"',{](?:[^,{]*[^\s,{])?|[\w:.]*\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})$`)
)

// ParseReference parses the output of Reference.String. The result ok is false if s does not start with
// "samples(".
func ParseReference(s string) (r Reference, ok bool, err error) {
	if !strings.HasPrefix(strings.TrimSpace(s), "samples(") {
		return r, false, nil
	}
	var arguments []string
	m := referencePattern.FindStringSubmatch(strings.TrimSpace(s))
	if m != nil {
		arguments = splitArguments(m[1])
	}
	if m == nil || len(arguments) > 4 || slices.Contains(arguments, "") {
		return r, true, fmt.Errorf(`%q does not name a file; try "samples(delays.csv)", or "samples(pings.csv, rtt_ms)/2" for half of a column`, s)
	}
	return Reference{File: arguments[0], Names: arguments[1:], Half: m[2] != "", written: s}, true, nil
}

// splitArguments returns the arguments in s without their quotes. It stops after the fifth argument.
func splitArguments(s string) (arguments []string) {
	for s += ","; s != "" && len(arguments) < 5; {
		m := argumentPattern.FindStringSubmatch(s)
		unquoted, _ := strconv.Unquote(m[1])
		arguments, s = append(arguments, unquoted+m[2]+m[3]+m[4]), s[len(m[0]):]
	}
	return arguments
}

// String returns r in the syntax of scenarios.
func (r Reference) String() string {
	arguments := append([]string{r.File}, r.Names...)
	for i, a := range arguments {
		if !plainArgument.MatchString(a) {
			arguments[i] = strconv.Quote(a)
		}
	}
	s := "samples(" + strings.Join(arguments, ", ") + ")"
	if r.Half {
		s += "/2"
	}
	return s
}

// ErrSeveral is part of the error for a file with several measurements that have no names.
var ErrSeveral = errors.New("several measurements")

func (f *file) severalf(line int, format string, args ...any) error {
	return fmt.Errorf("%w, so the file has %w; save each in its own file", f.errorf(line, format, args...), ErrSeveral)
}

// An AmbiguousError reports that a file has several sets of times. Each of its names selects one set if it is
// used in Reference.Names.
type AmbiguousError struct {
	File  string
	What  string // for instance "hosts"
	Names []string

	canPool bool // the name "*" selects all sets together
}

func (e *AmbiguousError) Error() string {
	pool := ""
	if e.canPool {
		pool = ", or use * for all together"
	}
	return printable(fmt.Sprintf("%s has several %s; specify one, for example %v%s. It has %s", e.File, e.What, Reference{File: e.File, Names: e.Names[:1]}, pool, list(e.Names)))
}

// list joins the first names with commas, and counts the others.
func list(names []string) string {
	size := 0
	for i, name := range names {
		size += len(name) + 2
		if size > 1500 && i > 0 {
			return fmt.Sprintf("%s and %d more", strings.Join(names[:i], ", "), len(names)-i)
		}
	}
	return strings.Join(names, ", ")
}

// filter returns the elements of s for which keep returns true.
func filter[T any](s []T, keep func(T) bool) (kept []T) {
	for _, x := range s {
		if keep(x) {
			kept = append(kept, x)
		}
	}
	return kept
}
