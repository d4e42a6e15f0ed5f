package number

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"raftzab/results"
)

// Unknown stands for a number of which unfinished trials leave nothing known.
const Unknown = "unknown"

// Bounded formats a number that unfinished trials leave open: "≥ 9990", "≤ 12", "0 to 1" or "unknown". An end that is
// infinite or NaN is no bound. The ends are rounded outward to some significant digits, so the text stays true.
func Bounded(low, high float64, digits int) string {
	least, most := Ends(low, high, digits)
	switch {
	case IsUnknown(low, high):
		return Unknown
	case most == "":
		return "≥ " + least
	case least == "":
		return "≤ " + most
	}
	return least + " to " + most
}

// IsUnknown reports whether two bounds say nothing. Every time and every count is at least 0.
func IsUnknown(low, high float64) bool { return !isFinite(high) && (low == 0 || !isFinite(low)) }

// Ends returns the two numbers of [Bounded], for a CSV file. An end without a bound is empty.
func Ends(low, high float64, digits int) (least, most string) {
	return roundWith(math.Floor, low, digits), roundWith(math.Ceil, high, digits)
}

// roundWith keeps all digits before the decimal point.
func roundWith(round func(float64) float64, x float64, digits int) string {
	if !isFinite(x) {
		return ""
	}
	const noise = 1e-9 // 0.29 * 100 is slightly less than 29
	scale := math.Pow10(decimalsFor(x, digits))
	if math.Abs(x*scale-math.Round(x*scale)) < noise {
		round = math.Round
	}
	return strconv.FormatFloat(round(x*scale)/scale, 'f', -1, 64)
}

// Stored formats a number with its bounds, as results store them. The bounds can be nil. The function exact formats a
// number that is known.
func Stored(x results.Number, bounds *[2]results.Number, exact func(float64) string) string {
	switch {
	case isFinite(float64(x)):
		return exact(float64(x))
	case bounds != nil:
		return Bounded(float64(bounds[0]), float64(bounds[1]), 4)
	case x > 0: // it falls on a failed request
		return "censored"
	}
	return Unknown
}

// Median is like [Stored], for the median of a summary.
func Median(s *results.Summary, exact func(float64) string) string {
	if s.N == 0 && s.LeftOut > 0 {
		return "no value"
	}
	if math.IsNaN(float64(s.AtLeast)) && math.IsNaN(float64(s.AtMost)) {
		return Stored(s.Median, nil, exact)
	}
	return Stored(s.Median, &[2]results.Number{s.AtLeast, s.AtMost}, exact)
}

// Incomplete returns a text such as " (3 censored, 2 left out)", which follows a number. It is empty if both counts are 0.
func Incomplete(censored, leftOut int) string {
	var parts []string
	if censored > 0 {
		parts = append(parts, fmt.Sprint(censored, " censored"))
	}
	if leftOut > 0 {
		parts = append(parts, fmt.Sprint(leftOut, " left out"))
	}
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

func isFinite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
