package analysis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat/distuv"

	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// MainTimes are the columns in which the controls of live trials look for a dependence.
var MainTimes = []string{"outage_ms", LongestWait, "elect_ms", "down_ms", "join_ms", "follow_ms", "stale_time_ms", "commit_p50_ms", "read_p50_ms"}

// A difference of two means matters from relevantShare of a mean on. It is no chance from significantScore standard errors on,
// which a cell reaches in about one of a hundred runs, in any of its columns.
const (
	relevantShare    = 0.05
	significantScore = 3.5
)

// CompareFirstWithLater compares the first trial after each start of the servers with the later trials. It returns "" if they agree.
func (c *Cell) CompareFirstWithLater(column string) (finding string) {
	first, later := c.splitByPosition(column, func(earlier int) bool { return earlier == 0 })
	if min(len(first), len(later)) < results.LeastForInterval || !differ(first, later, significantScore) {
		return ""
	}
	return fmt.Sprintf("%s in the first trial after a cluster start, but %s ms in later trials",
		averages(column, first), number.Format(later.Mean()))
}

// CompareOddWithEven compares the first, third and so on trial of each cluster with the others. They differ if each trial hands
// something to the next, such as its leader. It returns "" if they agree.
func (c *Cell) CompareOddWithEven(column string) (finding string) {
	odd, even := c.splitByPosition(column, func(earlier int) bool { return earlier%2 == 0 })
	if min(len(odd), len(even)) < 3 {
		return ""
	}
	student := distuv.StudentsT{Sigma: 1, Nu: float64(len(odd) + len(even) - 2)}
	if !differ(odd, even, student.Quantile(distuv.UnitNormal.CDF(significantScore))) {
		return ""
	}
	return fmt.Sprintf("%s in the odd trials of a cluster, but %s ms in the even ones",
		averages(column, odd), number.Format(even.Mean()))
}

// splitByPosition divides the values of a column by the number of earlier trials since the start of the servers.
func (c *Cell) splitByPosition(column string, matches func(earlier int) bool) (matching, others metric.Sample) {
	for row := range c.Begun().All() {
		switch x := RangeOf(row, column).Value(); {
		case math.IsNaN(x) || math.IsInf(x, 0):
		case matches(row.Trial - int(row.Boot)):
			matching = append(matching, x)
		default:
			others = append(others, x)
		}
	}
	return matching, others
}

// differ reports whether two means are more than score standard errors apart, and far enough to matter.
func differ(a, b metric.Sample, score float64) bool {
	// If the trials are independent, both groups have the same variance. The smaller group alone would estimate it badly.
	variance := (squares(a) + squares(b)) / float64(len(a)+len(b)-2)
	standardError := math.Sqrt(variance/float64(len(a)) + variance/float64(len(b)))
	return math.Abs(a.Mean()-b.Mean()) > max(score*standardError, relevantShare*b.Mean())
}

// CompareWithReplaced compares the mean with that of the first attempts. Long trials are disturbed more often, so repeating them
// can shorten the mean.
func (c *Cell) CompareWithReplaced(column string, replaced []results.Trial) (finding string) {
	firstAttempts := map[int]*results.Trial{}
	for i := range slices.Backward(replaced) {
		firstAttempts[replaced[i].Trial] = &replaced[i]
	}
	var reported, first metric.Sample
	atLeast := ""
	for row := range c.Begun().All() {
		x, y := RangeOf(row, column), RangeOf(cmp.Or(firstAttempts[row.Trial], row), column)
		if x.IsOpen() || math.IsNaN(x.Low+y.Low) || math.IsInf(x.Low+y.Low, 0) {
			continue
		}
		reported, first = append(reported, x.Low), append(first, y.Low)
		if y.IsOpen() {
			atLeast = "at least "
		}
	}
	if len(reported) < results.LeastForInterval {
		return ""
	}
	// Even without a disturbance, each further attempt draws other timeouts, and so moves the mean.
	n := float64(len(reported))
	standardError := math.Sqrt(2*float64(len(firstAttempts))*squares(reported)/(n-1)) / n
	difference, least := first.Mean()-reported.Mean(), max(2*standardError, relevantShare*reported.Mean())
	switch {
	case atLeast != "" && difference <= least: // the attempt could have taken any longer time
		return averages(column, reported) + ", but a disturbed attempt that had not finished was replaced"
	case math.Abs(difference) <= least:
		return ""
	}
	return fmt.Sprintf("%s, but %s%s ms before disturbed trials were replaced", averages(column, reported), atLeast, number.Format(first.Mean()))
}

func averages(column string, ms metric.Sample) string {
	return fmt.Sprintf("the %s averages %s ms", strings.TrimSuffix(Label(column), " (ms)"), number.Format(ms.Mean()))
}

// squares returns the sum of the squared distances from the mean.
func squares(s metric.Sample) (sum float64) {
	mean := s.Mean()
	for _, x := range s {
		sum += (x - mean) * (x - mean)
	}
	return sum
}
