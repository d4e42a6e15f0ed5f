package report

import (
	"slices"

	"raftzab/analysis/warning"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
)

// scenarioWarnings has the warnings of a scenario's tables and verdicts. Captions have their own.
type scenarioWarnings struct {
	ofTables []warning.Warning
	ofRules  []warning.Warning
	notes    []string // of the tables
	byRule   map[string][]warning.Warning

	lackTrials bool // some files of trials are missing, and so are the warnings that need them
}

// findWarnings words the findings of the estimates and of the verdicts, which need the rows that are still in memory.
func (s *Scenario) findWarnings(finder *warning.Finder) (w scenarioWarnings) {
	var tables warning.Findings
	for _, x := range s.estimates {
		tables = append(tables, x.Findings...)
	}
	w.ofTables, w.notes = tables.Warnings(), tables.NoteSentences()
	w.byRule = map[string][]warning.Warning{}
	var rules warning.Findings
	for _, v := range s.Verdicts() {
		found := finder.ForStored().OfVerdicts(v)
		if small, ok := s.sample[keyOf(&v)]; ok { // The report shows these numbers, which it has just computed.
			found = finder.OfVerdicts(small)
		}
		w.byRule[v.Rule], rules = found.Warnings(), append(rules, found...)
	}
	w.ofRules = rules.Warnings()
	return w
}

func lacksTrials(s *Scenario) bool { return s.warnings.lackTrials }

func tableWarnings(s *Scenario) []warning.Warning { return s.warnings.ofTables }

func tableNotes(s *Scenario) []string { return s.warnings.notes }

func ruleWarnings(s *Scenario) []warning.Warning { return s.warnings.ofRules }

// ruleSigns returns the signs that follow the verdict of a rule.
func ruleSigns(s *Scenario, rule string) string {
	var names []string
	for _, w := range s.warnings.byRule[rule] {
		names = append(names, w.Name)
	}
	return number.Signs(names...)
}

// hasWarning reports whether a number that decides a claim has a warning.
func hasWarning(c *Claim) bool {
	return slices.ContainsFunc(decidingParts(c.Parts), func(p Part) bool { return len(partWarnings(c, p)) > 0 })
}

// partWarnings returns the warnings of the numbers that decide a part of a claim.
func partWarnings(c *Claim, p Part) []warning.Warning {
	for _, s := range c.By {
		if s.Name == p.Scenario {
			return s.warnings.byRule[p.Rule]
		}
	}
	return nil
}

// warnings lists the warnings of the numbers that decide the claims.
func (w *claimsWriter) warnings(claims []*Claim) {
	var rows [][]string
	for _, c := range claims {
		for _, p := range decidingParts(c.Parts) {
			for _, x := range partWarnings(c, p) {
				row := []string{escape.Markdown(c.ID), "`" + x.Name + "`: " + escape.Markdown(x.Sentence()), w.link(&p)}
				if !slices.ContainsFunc(rows, func(earlier []string) bool { return slices.Equal(earlier, row) }) {
					rows = append(rows, row)
				}
			}
		}
	}
	w.table("Warnings", "", []string{"claim", "warning", "scenario"}, rows)
}
