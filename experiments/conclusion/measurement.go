package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/headline"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/text/number"
)

// A Measurement is a row of the summary: a quantity with a cell for each of headline.Systems.
type Measurement struct {
	quantity
	Cells []Cell

	panel *Panel
}

// Label returns the name with the unit.
func (m Measurement) Label() string { return m.Name + " (" + m.Unit + ")" }

// A Cell has the mean of a system's real servers, or that of its simulation if too few ran. It has no mean
// without the trials for an interval.
type Cell struct {
	System, Name string
	Mean         string // with its signs; empty if the system has no value
	Interval     string // empty if there is none
	Trials       string
	IsSimulated  bool
	Reference    string // with its interval; empty if there is none
	Estimate     number.Estimate

	referenceMean            string
	agreement                agreement
	isDisturbed, isQualified bool
	hasFewReal               bool // real servers ran, but too few trials for an interval
}

// IsReal reports whether the value comes from real servers.
func (c Cell) IsReal() bool { return c.Mean != "" && !c.IsSimulated }

// Differs reports whether the value disagrees with the reference.
func (c Cell) Differs() bool { return c.agreement == differing }

// Text returns the mean with its signs, or why there is none.
func (c Cell) Text() string {
	return c.textWith(c.Estimate.Texts().Value)
}

func (c Cell) textWithInterval() string { return c.textWith(c.Estimate.Short()) }

func (c Cell) textWith(text string) string {
	switch {
	case c.Mean == "" && c.Trials != "":
		return "too few"
	case c.Mean == "":
		return "not run"
	case c.Estimate.Unit == number.Percent && c.Estimate.Value == 0: // few trials can miss a frequent event
		text = fmt.Sprint("0/", c.Estimate.N)
	}
	text += strings.TrimPrefix(c.Mean, c.Estimate.Texts().Value) // the signs
	if c.IsSimulated {
		text += " sim"
	}
	return text
}

// nameOf names an implementation, so that nobody takes its result for one of the protocol.
func nameOf(system string) string {
	s := catalog.Of(system)
	if s.Product == nil {
		return "our " + s.Title
	}
	return s.Title
}

func measure(q quantity, p *Panel) Measurement {
	m := Measurement{quantity: q, panel: p}
	for _, system := range headline.Systems {
		m.Cells = append(m.Cells, p.cell(system))
	}
	return m
}

func (p *Panel) cell(system string) Cell {
	c, mode := Cell{System: system, Name: nameOf(system)}, live
	if isFew(p.shown(system, live)) && p.shown(system, simulated) != nil {
		mode = simulated
	}
	point := p.shown(system, mode)
	if point == nil {
		return c
	}
	c.hasFewReal = p.shown(system, live) != nil && isFew(p.shown(system, live))
	if isFew(point) {
		c.Trials = fmt.Sprint(point.Values[0].N)
		return c
	}
	e := p.inUnit(estimate.OfValue(point.Values[0]))
	c.Estimate = e
	c.Trials = e.Trials()
	c.IsSimulated = mode == simulated
	c.Mean = e.Texts().Value
	if e.IsExact() {
		c.Interval = e.Texts().Brackets()
	}
	c.isDisturbed = point.Disturbed > 0
	if c.isDisturbed {
		c.Mean += number.DisturbedSign
	}
	c.isQualified = e.Censored+e.LeftOut > 0 || slices.ContainsFunc(e.Warnings, func(w string) bool { return w != number.Disturbed })
	if c.isQualified {
		c.Mean += "*"
	}
	if want, ok := p.published(system, mode, p.RealPosition()); ok {
		texts := p.inUnit(want.Estimate()).Texts()
		c.Reference, c.referenceMean = texts.String(), texts.Value
		c.agreement = agreementOf(point.Values[0], want, p.Milliseconds)
	}
	return c
}

func measurementsOf(answers []*Answer) (all []Measurement) {
	for _, a := range answers {
		all = append(all, a.Measurements...)
	}
	return all
}

func cellsOf(answers ...*Answer) (all []Cell) {
	for _, m := range measurementsOf(answers) {
		all = append(all, m.Cells...)
	}
	return all
}

// Notes explains the signs in the answer's cells, and why equal counts have different intervals.
func (a *Answer) Notes() []string {
	cells := cellsOf(a)
	notes := explainSigns(cells)
	_, byCount := lists.GroupBy(cells, func(c Cell) string { return fmt.Sprint(c.Mean, " ", c.Trials) })
	for _, same := range byCount {
		if same[0].Estimate.Unit == number.Percent && len(lists.Distinct(same, func(c Cell) string { return c.Interval })) > 1 {
			return append(notes, "Equal counts have different intervals here, because trials that share a cluster start are "+
				"not independent: the fewer starts, the wider the interval.")
		}
	}
	return notes
}

func explainSigns(cells []Cell) (notes []string) {
	if slices.ContainsFunc(cells, func(c Cell) bool { return c.isDisturbed }) {
		notes = append(notes, number.DisturbedNote)
	}
	if slices.ContainsFunc(cells, func(c Cell) bool { return c.isQualified }) {
		notes = append(notes, "*: has a warning or incomplete trials, which the report lists")
	}
	return notes
}
