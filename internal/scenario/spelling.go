package scenario

import (
	"encoding"
	"errors"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"raftzab/bench/random"
	"raftzab/bench/run"
)

// timed reports whether a type is written with units of time.
func timed(t reflect.Type) bool {
	return t == reflect.TypeFor[run.Duration]() || t == reflect.TypeFor[run.Range]() || t == reflect.TypeFor[random.Distribution]()
}

var (
	blankUnit  = regexp.MustCompile(`([0-9.]) +([a-zµμ])`)
	sharedUnit = regexp.MustCompile(`^([0-9.]+) *- *([0-9.]+)([a-zµμ]+)$`)
)

// plain writes a time as the program does: "150 ms – 300 ms" and "150–300 ms" become
// "150ms-300ms".
func plain(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r >= '\u2010' && r <= '\u2015', r == '\u2212': // hyphens, dashes, minus
			return '-'
		}
		return r
	}, s)
	s = blankUnit.ReplaceAllString(strings.TrimSpace(s), "$1$2")
	if low, high, ok := strings.Cut(sharedUnit.ReplaceAllString(s, "$1$3-$2$3"), "-"); ok {
		s = strings.TrimSpace(low) + "-" + strings.TrimSpace(high)
	}
	return s
}

// unmarshal reads a text into v and returns its spelling: s itself wherever that can be
// read, because the results of earlier versions have it in a column.
func unmarshal(s string, v reflect.Value) (string, error) {
	read := v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText
	err := read([]byte(s))
	if err == nil || !timed(v.Type()) {
		return s, err
	}
	p := plain(s)
	if p == s {
		return s, err
	}
	if err := read([]byte(p)); err != nil {
		return s, errors.New(strings.Replace(err.Error(), strconv.Quote(p), strconv.Quote(s), 1)) // as the user wrote it
	}
	return p, nil
}

// remedy says what to write in place of a value of the wrong type: the same value where it
// has one meaning, otherwise an example. v is the field f, or an element of it.
func remedy(n *node, v reflect.Value, f field) string {
	m := meant(n, v.Type())
	switch {
	case m == "":
		return "write for instance " + example(f)
	case f.typ.Kind() == reflect.Slice && v.Type() != f.typ:
		return "write " + m
	}
	return "write " + f.name + " = " + m
}

// meant writes in TOML what a value of another type means as a t; empty: nothing certain.
func meant(n *node, t reflect.Type) string {
	list, isList := n.value.([]*node)
	s, isString := n.value.(string)
	switch {
	case t.Kind() == reflect.Slice && !isList:
		if m := meant(n, t.Elem()); m != "" {
			return "[" + m + "]"
		}
		return ""
	case isList && len(list) == 1:
		return meant(list[0], t)
	case isText(t) || t.Kind() == reflect.String:
		if isString || t.Kind() == reflect.String && isNumber(n) {
			return strconv.Quote(n.text())
		}
		return ""
	case t.Kind() == reflect.Bool:
		if b := strings.ToLower(strings.TrimSpace(s)); b == "true" || b == "false" {
			return b
		}
		return ""
	}
	x, ok := number(n)
	if !ok || t.Kind() != reflect.Float64 && (x != math.Trunc(x) || strings.Contains(s, "%")) {
		return ""
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

func isNumber(n *node) bool {
	switch n.value.(type) {
	case int64, float64:
		return true
	}
	return false
}

// number reads a number, also from a text: "0.01", "1 %" and "0,01" are the same.
func number(n *node) (float64, bool) {
	if !isNumber(n) {
		if _, ok := n.value.(string); !ok {
			return 0, false
		}
	}
	s, percent := strings.CutSuffix(strings.TrimSpace(n.text()), "%")
	if strings.HasPrefix(s, "0,") {
		s = strings.Replace(s, ",", ".", 1)
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	if percent {
		x, _ = strconv.ParseFloat(strconv.FormatFloat(x/100, 'g', 12, 64), 64) // 0.7 / 100 is not 0.007
	}
	return x, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}
