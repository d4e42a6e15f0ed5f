package report

import (
	"slices"

	"raftzab/analysis/headline"
)

// openingScenarios fill the cards and tables that follow the three main questions. The card on observers is not among them,
// because its figure needs far more trials than the quick tier has.
var openingScenarios = []string{headline.Explanation, "who-wins", "election-latency"}

// Foundations returns the names of the built-in scenarios on which the page rests: those of its opening, and those with a main
// rule on a claim. Any other scenario only adds its own entry and side rules, which never change a verdict.
func Foundations() (names []string) {
	for _, s := range builtInScenarios() {
		decides := slices.ContainsFunc(s.rules, func(r ruleHeader) bool { return r.Main })
		if decides || headline.Is(s.Name) || slices.Contains(openingScenarios, s.Name) {
			names = append(names, s.Name)
		}
	}
	return names
}
