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

	"raftzab/internal/random"
	"raftzab/internal/settings"
)

// hasTimeUnit reports whether values of t are written with a time unit.
func hasTimeUnit(t reflect.Type) bool {
	return t == reflect.TypeFor[settings.Duration]() || t == reflect.TypeFor[settings.Range]() || t == reflect.TypeFor[random.Distribution]()
}

var (
	spaceBeforeUnit = regexp.MustCompile(`([0-9.]) +([a-zµμ])`)
	bitRate         = regexp.MustCompile(`^([0-9.]+) *([kmg]?)bit(?:/s)?$`) // "mbps" is ambiguous: tc means bytes
	sharedUnit      = regexp.MustCompile(`^([0-9.]+) *- *([0-9.]+)([a-zµμ]+)$`)
)

// normalizeTime returns the canonical spelling of a time. For example, "150 ms – 300 ms" and "150–300 ms"
// become "150ms-300ms".
func normalizeTime(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r >= '\u2010' && r <= '\u2015', r == '\u2212': // hyphens, dashes, minus
			return '-'
		}
		return r
	}, s)
	s = spaceBeforeUnit.ReplaceAllString(strings.TrimSpace(s), "$1$2")
	if low, high, ok := strings.Cut(sharedUnit.ReplaceAllString(s, "$1$3-$2$3"), "-"); ok {
		s = strings.TrimSpace(low) + "-" + strings.TrimSpace(high)
	}
	return s
}

// unmarshal decodes s into v and returns the spelling to store. If s is valid as written, unmarshal returns s
// unchanged, because stored cells are named by that spelling. Otherwise it returns the normalized
// spelling.
func unmarshal(s string, v reflect.Value) (string, error) {
	read := v.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText
	err := read([]byte(s))
	if err == nil || !hasTimeUnit(v.Type()) {
		return s, err
	}
	p := normalizeTime(s)
	if p == s {
		return s, err
	}
	if err := read([]byte(p)); err != nil {
		return s, errors.New(strings.Replace(err.Error(), strconv.Quote(p), strconv.Quote(s), 1)) // quote the user's own spelling
	}
	return p, nil
}

// suggestFix returns advice for a value of the wrong type. If the meaning of the value is clear, the advice
// shows the same value in the right type. Otherwise it shows an example. The argument v is the field f or an
// element of f.
func suggestFix(n *node, v reflect.Value, f field) string {
	m := intendedValue(n, v.Type())
	switch {
	case m == "" || isNumber(n) && (f.name == "width" || f.name == "height"): // A length needs a unit.
		return "try " + exampleOf(f)
	case f.typ.Kind() == reflect.Slice && v.Type() != f.typ:
		return "use " + m
	}
	return "use " + f.name + " = " + m
}

// intendedValue converts n to type t and returns the result in TOML. It returns "" if the meaning of n is
// unclear.
func intendedValue(n *node, t reflect.Type) string {
	list, isList := n.Value.([]*node)
	s, isString := n.Value.(string)
	switch {
	case t.Kind() == reflect.Slice && !isList:
		if m := intendedValue(n, t.Elem()); m != "" {
			return "[" + m + "]"
		}
		return ""
	case isList && len(list) == 1:
		return intendedValue(list[0], t)
	case isText(t) || t.Kind() == reflect.String:
		if isString || t.Kind() == reflect.String && isNumber(n) {
			return strconv.Quote(n.Text())
		}
		return ""
	case t.Kind() == reflect.Bool:
		if b := strings.ToLower(strings.TrimSpace(s)); b == "true" || b == "false" {
			return b
		}
		return ""
	}
	x, ok := parseNumber(n)
	if m := bitRate.FindStringSubmatch(strings.ToLower(s)); m != nil && t.Kind() == reflect.Float64 {
		x, ok = parseNumber(&node{Value: m[1] + map[string]string{"k": "e3", "m": "e6", "g": "e9"}[m[2]]})
	}
	if !ok || t.Kind() != reflect.Float64 && (x != math.Trunc(x) || strings.Contains(s, "%")) {
		return ""
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

func isNumber(n *node) bool {
	switch n.Value.(type) {
	case int64, float64:
		return true
	}
	return false
}

// parseNumber returns the number in n. The node can also hold the number as a string. For example, "0.01", "1
// %" and "0,01" give the same number.
func parseNumber(n *node) (float64, bool) {
	if _, isString := n.Value.(string); !isString && !isNumber(n) {
		return 0, false
	}
	s, percent := strings.CutSuffix(strings.TrimSpace(n.Text()), "%")
	if strings.HasPrefix(s, "0,") {
		s = strings.Replace(s, ",", ".", 1)
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(s), 64)
	if percent {
		x, _ = strconv.ParseFloat(strconv.FormatFloat(x/100, 'g', 12, 64), 64) // round, because 0.7 / 100 is not exactly 0.007
	}
	return x, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}
