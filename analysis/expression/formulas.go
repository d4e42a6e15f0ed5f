package expression

import "slices"

// A Formula is a function that predicts a measure from the settings of a cell. Package analysis/verdict computes it.
type Formula struct {
	Name     string
	Predicts *Tree
}

// Formulas lists the formulas under their documented names.
var Formulas = []Formula{
	{"election_latency", Parse("mean(elect_ms)")},
	{"outage_time", Parse("mean(outage_ms)")},
	{"second_round", Parse("share(rounds > 1)")},
	{"stale_time", Parse("mean(stale_time_ms)")},
	{"split_votes", Parse("share(split_votes > 0)")},
	{"hidden_write", Parse("share(t_max_ms > 500)")},
	{"hidden_time", Parse("mean(where(t_max_ms, t_max_ms > 500))")},
	{"refused_reads", Parse("mean(reads_failed)")},
}

// FormulaOf returns the formula that a function computes. It reports false for other functions.
func FormulaOf(function string) (Formula, bool) {
	if function == "failover_time" { // stored scenarios can use this name, although failover time is outage_ms
		function = "election_latency"
	}
	i := slices.IndexFunc(Formulas, func(f Formula) bool { return f.Name == function })
	if i < 0 {
		return Formula{}, false
	}
	return Formulas[i], true
}

// FormulaCalls returns the names of the formulas in the expression, as they are written.
func (t *Tree) FormulaCalls() (names []string) {
	for _, n := range t.all() {
		if _, ok := FormulaOf(n.Function()); ok && !slices.Contains(names, n.Function()) {
			names = append(names, n.Function())
		}
	}
	return names
}
