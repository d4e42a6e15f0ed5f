// Package number turns estimates and counts into text, for the terminal, the captions and the tables of figures.
// It computes no statistic. NaN is a missing value, and +Inf is a censored value.
package number

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"raftzab/bench/metric"
	"raftzab/results"
)

// Estimate formats a number and its interval, which can be nil. It keeps the decimals that give the width of
// the interval two digits, and at most four significant digits. An interval whose ends look the same is omitted.
func Estimate(x float64, interval *metric.Interval) string {
	if interval == nil {
		return ThreeDigits(x)
	}
	low, high := interval.Low, interval.High
	format := ThreeDigits
	if width := high - low; width > 0 && !math.IsInf(width, 0) && !(isWhole(x) && isWhole(low) && isWhole(high)) {
		decimals := min(decimalsFor(width, 2), decimalsFor(max(-low, high), 4))
		decimals = max(decimals, leastDecimals(x))
		format = func(x float64) string { return strconv.FormatFloat(x, 'f', decimals, 64) }
	}
	if format(low) == format(high) {
		return format(x)
	}
	return fmt.Sprintf("%s [%s, %s]", format(x), format(low), format(high))
}

// StoredEstimate formats a number and its interval as results store them. Each can be missing.
func StoredEstimate(x, low, high results.Number) string {
	switch {
	case math.IsNaN(float64(x)):
		return "-"
	case math.IsNaN(float64(low + high)):
		return ThreeDigits(float64(x))
	}
	return Estimate(float64(x), &metric.Interval{Low: float64(low), High: float64(high)})
}

// ThreeDigits formats a number with three significant digits. It keeps all digits before the decimal point.
func ThreeDigits(x float64) string {
	if math.IsInf(x, 0) {
		return "censored"
	}
	text := strconv.FormatFloat(x, 'f', max(decimalsFor(x, 3), leastDecimals(x)), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// FourDigits formats x with four significant digits and never rounds away digits of the integer part. It
// returns "" for a missing or censored value.
func FourDigits(x float64) string {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return ""
	}
	if math.Abs(x) >= 1000 {
		return strconv.FormatFloat(math.Round(x), 'f', -1, 64)
	}
	text, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return strconv.FormatFloat(text, 'f', -1, 64)
}

// FiveDigits formats a number with five significant digits. It returns "" for a missing value.
func FiveDigits(x float64) string {
	switch {
	case math.IsNaN(x):
		return ""
	case math.IsInf(x, 1):
		return "censored"
	}
	return fmt.Sprintf("%.5g", x)
}

// Count formats n with commas as thousands separators.
func Count(n int) string {
	s := strconv.Itoa(n)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// SampleSize returns a text such as "n = 20" or "n = 8, 12 left out".
func SampleSize(n, leftOut int) string {
	if leftOut > 0 {
		return fmt.Sprintf("n = %d, %d left out", n, leftOut)
	}
	return fmt.Sprintf("n = %d", n)
}

// decimalsFor returns the number of decimals with which x has the given number of significant digits.
func decimalsFor(x float64, digits int) int {
	const noise = 1e-12 // smaller numbers are rounding errors
	if !(math.Abs(x) > noise) || math.IsInf(x, 0) {
		return 0
	}
	return max(0, digits-1-int(math.Floor(math.Log10(math.Abs(x)))))
}

// leastDecimals returns the number of decimals that keep a share from looking like "never" or "always".
func leastDecimals(x float64) int {
	if x <= 0 || x >= 1 {
		return 0
	}
	return decimalsFor(min(x, 1-x), 1)
}

func isWhole(x float64) bool { return x == math.Trunc(x) }
