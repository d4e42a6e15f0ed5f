package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/headline"
	"raftzab/internal/lists"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// This file says which real servers stand behind the answers, and which are missing.

// measuredIn returns the real servers of one of headline.Systems.
func measuredIn(system string, answers ...*Answer) (all []figure.Measured) {
	for _, a := range answers {
		all = append(all, figure.MeasuredIn(a.data, nil)...)
	}
	return slices.DeleteFunc(all, func(m figure.Measured) bool { return m.System != system })
}

// Scope returns one sentence on what the answers compare. It is empty if they have no numbers.
func Scope(answers []*Answer) Sentence {
	var real, onlySimulated []string
	cells := cellsOf(answers...)
	for _, system := range headline.Systems {
		products := figure.Products(measuredIn(system, answers...))
		switch isReal := slices.ContainsFunc(cells, func(c Cell) bool { return c.System == system && c.IsReal() }); {
		case isReal && products != nil:
			real = append(real, products...)
		case isReal:
			real = append(real, nameOf(system))
		case slices.ContainsFunc(cells, func(c Cell) bool { return c.System == system && c.IsSimulated }):
			onlySimulated = append(onlySimulated, nameOf(system))
		}
	}
	var parts []string
	if real != nil {
		parts = append(parts, "real servers of "+prose.List(real))
	}
	if onlySimulated != nil {
		parts = append(parts, "simulations of "+prose.List(onlySimulated))
	}
	if parts == nil {
		return nil
	}
	systems := Phrase{Text: strings.Join(parts, ", and "), IsFinding: true}
	return Sentence{{Text: "We compared "}, systems, {Text: " under the same faults, with matched timeouts."}}
}

// describeTrials gives the number of trials behind the table, the versions and the network.
func describeTrials(answers []*Answer) Fact {
	cells := cellsOf(answers...)
	hasReal := slices.ContainsFunc(cells, Cell.IsReal)
	var counts []int
	for _, c := range cells {
		if c.IsReal() || c.IsSimulated && !hasReal {
			counts = append(counts, c.Estimate.N)
		}
	}
	if counts == nil {
		return Fact{Label: "Trials", Text: "None that answer a main question."}
	}
	text := number.Count(slices.Min(counts))
	if slices.Max(counts) > slices.Min(counts) {
		text += "-" + number.Count(slices.Max(counts))
	}
	if !hasReal {
		return Fact{Label: "Trials", Text: text + " each, all simulated."}
	}
	text += " each"
	var measured []figure.Measured
	for _, system := range slices.Backward(headline.Systems) {
		measured = append(measured, measuredIn(system, answers...)...)
	}
	if products := figure.Products(measured); products != nil {
		text += "; real " + prose.List(products)
	}
	if figure.OnRelay(measured) != "" {
		text += "; TCP relay"
	}
	return Fact{Label: "Trials", Text: text + "."}
}

// describeMissing names the systems that lack a real value, with the reason.
func describeMissing(answers []*Answer) (facts []Fact) {
	type gap struct{ system, where, why string }
	var gaps []gap
	for _, system := range headline.Systems {
		g := gap{system: system}
		var scenarios []string
		for _, a := range answers {
			if slices.ContainsFunc(cellsOf(a), func(c Cell) bool { return c.System == system && !c.IsReal() }) {
				scenarios, g.why = append(scenarios, a.data.Manifest.Scenario), a.whyMissing(system)
			}
		}
		if len(measuredIn(system, answers...)) > 0 {
			g.where = prose.List(scenarios)
		}
		if scenarios != nil {
			gaps = append(gaps, g)
		}
	}
	causes, byCause := lists.GroupBy(gaps, func(g gap) string { return g.where + g.why })
	for _, cause := range causes {
		group := byCause[cause]
		names := lists.Distinct(group, func(g gap) string { return figure.SystemName(g.system) })
		text := "Real " + prose.List(names) + " did NOT run."
		switch where := group[0].where; {
		case group[0].why == noInterval:
			text = "Some values of real " + prose.List(names) + " are missing."
		case where != "":
			text = fmt.Sprintf("Values of real %s are missing in %s.", prose.List(names), where)
		}
		facts = append(facts, Fact{Label: "Missing", Text: text + group[0].why, IsAlarm: true})
	}
	return facts
}

const noInterval = " Too few trials ran for an interval."

// whyMissing returns a sentence after a space, or "" if the results record no reason.
func (a *Answer) whyMissing(system string) string {
	if slices.ContainsFunc(cellsOf(a), func(c Cell) bool { return c.System == system && c.hasFewReal }) {
		return noInterval
	}
	for _, l := range a.data.Run.LeftOut {
		if l.System == system {
			cause, remedy, _ := strings.Cut(escape.Line(l.Reason), "; ")
			cause, _, _ = strings.Cut(cause, ": exec: ") // the details have the operating system's error
			return " Reason: " + strings.TrimSuffix(cause+"; "+remedy, "; ") + "."
		}
	}
	if a.data.Run.Deferred > 0 {
		return " Stage 2 of raftzab experiments adds these trials."
	}
	return ""
}

// describeStopped names the scenarios that were interrupted.
func describeStopped(scenarios []Scenario) []Fact {
	var names []string
	for _, s := range scenarios {
		if analysis.WasStopped(s.Data) {
			names = append(names, s.Data.Manifest.Scenario)
		}
	}
	if names == nil {
		return nil
	}
	text := "The run was INTERRUPTED in " + prose.List(names) + "; the same command continues it."
	return []Fact{{Label: "Missing", Text: text, IsAlarm: true}}
}
