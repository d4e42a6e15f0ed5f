package question

import "raftzab/internal/results"

// A Report has the answer for programs. docs/reference/formats.md describes its JSON form.
type Report struct {
	Crossings []ReportedCrossing `json:"crossings"`
	Goals     []ReportedGoal     `json:"goals"`
}

// A Place is a Point in a Report.
type Place struct {
	Mode   string            `json:"mode"`
	Case   string            `json:"case"`
	System string            `json:"system"`
	Swept  []results.Setting `json:"swept"`
}

// A ReportedCrossing has the sides by the keys of the rivals, or as "missed" and "met".
type ReportedCrossing struct {
	Place
	Key     string  `json:"key"`
	Measure string  `json:"measure"`
	Below   string  `json:"below"`
	Above   string  `json:"above"`
	Value   float64 `json:"value"`
	Low     float64 `json:"low"`
	High    float64 `json:"high"`
}

// A ReportedGoal is the Decision of one cell.
type ReportedGoal struct {
	Place
	Goal string `json:"goal"`
}

// Report returns the crossings along all Axes, and the decisions on the goal.
func (q *Question) Report() Report {
	r := Report{[]ReportedCrossing{}, []ReportedGoal{}}
	placeOf := func(p Point) Place { return Place{p.Mode, p.Case, p.System, append([]results.Setting{}, p.Swept...)} }
	for _, key := range q.Axes() {
		for _, l := range q.Lines(key) {
			names := l.Rivals
			if l.Across == "" {
				names = [2]string{"missed", "met"}
			}
			for _, c := range l.Crossings {
				below := c.Steps[0].Side.Index()
				r.Crossings = append(r.Crossings,
					ReportedCrossing{placeOf(l.At), key, l.Statistic, names[below], names[1-below], c.X, c.Low, c.High})
			}
		}
	}
	for _, d := range q.Decisions() {
		r.Goals = append(r.Goals, ReportedGoal{placeOf(d.Cell), Decision{Gap: Gap{Side: d.Side}}.State()})
	}
	return r
}
