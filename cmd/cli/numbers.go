package cli

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"raftzab/bench/metric"
)

// formatEstimate formats a number and its interval, which can be nil. It keeps the decimals that give the width of
// the interval two digits, and at most four significant digits. An interval whose ends look the same is omitted.
func formatEstimate(x float64, interval *metric.Interval) string {
	if interval == nil {
		return formatNumber(x)
	}
	low, high := interval.Low, interval.High
	format := formatNumber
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

// formatNumber formats a number with three significant digits. It keeps all digits before the decimal point.
func formatNumber(x float64) string {
	if math.IsInf(x, 1) {
		return "censored"
	}
	text := strconv.FormatFloat(x, 'f', max(decimalsFor(x, 3), leastDecimals(x)), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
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
