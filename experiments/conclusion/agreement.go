package conclusion

import (
	"fmt"
	"math"
	"strings"

	"raftzab/analysis/published"
	"raftzab/analysis/verdict"
	"raftzab/internal/metric"
	"raftzab/internal/text/prose"
)

// Intervals cover only the variation between trials, so a comparison with another machine needs a margin. ZooKeeper's failover
// depends most on the machine's speed. Times of a few milliseconds also depend on its disk and scheduler, by an amount that
// does not shrink with them.
const (
	marginShare = 0.25
	marginMS    = 1
)

// statedMargin belongs in each sentence that says whether values agree.
var statedMargin = fmt.Sprintf("a %.0f%% margin", 100*marginShare)

var agreementRule = fmt.Sprintf("A value agrees with the reference if their 95%% intervals overlap, after a margin of %.0f%% "+
	"(at least %d ms for a time) for the difference between machines.", 100*marginShare, marginMS)

// An agreement is the outcome of comparing a value with the reference.
type agreement int

const (
	noReference agreement = iota
	tooFewTrials
	agreeing
	differing
)

func agreementOf(got verdict.Value, want published.Point, isTime bool) agreement {
	switch {
	case got.Interval == nil || math.IsInf(got.Interval.High, 0) && got.Needs != "":
		return tooFewTrials
	case agrees(*got.Interval, want, isTime):
		return agreeing
	}
	return differing
}

// agrees reports whether an interval overlaps the published one with its margin.
func agrees(got metric.Interval, want published.Point, isTime bool) bool {
	margin := marginShare * want.Value
	if isTime {
		margin = max(margin, marginMS)
	}
	return got.Low <= want.High+margin && got.High >= want.Low-margin
}

// describeAgreement counts the values that agree with the reference, and spells out each one that does not.
func describeAgreement(answers []*Answer) Fact {
	count := map[agreement]int{}
	var differences []string
	for _, m := range measurementsOf(answers) {
		var values []string
		for _, c := range m.Cells {
			count[c.agreement]++
			if c.Differs() {
				values = append(values, fmt.Sprintf("%s has %s instead of %s", c.Name, c.Text(), c.referenceMean))
			}
		}
		if values != nil {
			differences = append(differences, m.Label()+": "+strings.Join(values, ", ")+".")
		}
	}
	f := Fact{Label: "Reference", IsAlarm: differences != nil}
	compared := prose.Counted(count[agreeing]+count[differing], "value")
	switch {
	case f.IsAlarm:
		f.Text = fmt.Sprintf("This run DIFFERS from the reference in %d of %s, despite %s. %s",
			count[differing], compared, statedMargin, strings.Join(differences, " "))
	case count[agreeing] == 0:
		f.Text = "Too few trials for a comparison with the reference results."
	case count[tooFewTrials] > 0:
		f.Text = fmt.Sprintf("Agrees in %s, given %s; too few trials for %d more.", compared, statedMargin, count[tooFewTrials])
	default:
		f.Text = fmt.Sprintf("Agrees with the reference in all %s, given %s.", compared, statedMargin)
	}
	return f
}
