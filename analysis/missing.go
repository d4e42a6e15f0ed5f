package analysis

import (
	"fmt"
	"strings"

	"raftzab/internal/results"
)

// A MissingError explains why the data give no value for an expression.
type MissingError struct {
	Reason string // for people; code asks Cause
	Cause  Cause
	Least  int // how many trials or requests a quantile needs
}

func (m *MissingError) Error() string { return m.Reason }

// A Cause distinguishes the missing values that figures explain in their own words. All others have the zero Cause.
type Cause int

const (
	NoCell             Cause = iota + 1 // the expression selects no cell
	NoTrial                             // no selected trial has a value
	NoP99                               // no trial has enough requests for its own p99
	QuantileOfTrials                    // there are too few trials for a quantile
	QuantileOfRequests                  // there are too few requests for a quantile
	BeyondLimit                         // censored trials or failed requests leave the value unknown
	FewReads                            // too few reads met a write for a staleness window
)

// RuleAsksFor formats the end of a verdict's reason if a cell has too few trials. Stored verdicts have no field for this
// cause, so the code that writes the reason shares these words with LacksTrials.
const RuleAsksFor = ", and the rule asks for %d"

// LacksTrials reports whether a verdict is missing because a cell ran fewer trials than the rule requires.
func LacksTrials(v *results.Verdict) bool {
	const storedUpTo16 = "the rule asks for" // must stay as it is, even if RuleAsksFor is reworded
	return strings.HasSuffix(v.Reason, fmt.Sprintf(RuleAsksFor, v.N)) || strings.Contains(v.Reason, storedUpTo16)
}

// Lack says of what a sample has too little, or returns "" for another cause.
func (c Cause) Lack() string {
	return map[Cause]string{FewReads: "too few reads", NoP99: "too few requests", QuantileOfRequests: "too few requests",
		QuantileOfTrials: "too few trials"}[c]
}
