package figure

import (
	"encoding/json"
	"errors"
	"image/color"
	"math"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/column/latency"
	"raftzab/internal/lists"
	"raftzab/internal/metric"
	"raftzab/internal/results"
)

// A Panel is a set of series that share their axes.
type Panel struct {
	Title  string   `json:",omitempty"`
	Axis   string   // label of the value axis
	XAxis  string   `json:",omitempty"` // label of the horizontal axis, unless that shows the values
	Rows   []string `json:",omitempty"` // row labels, indexed by Point.X; nil for line and cdf figures
	Parts  []string `json:",omitempty"` // labels of Point.Values in phases figures, boxes and tables
	Series []Series

	Milliseconds bool          `json:",omitempty"` // The values are times in milliseconds.
	PartColors   []*color.RGBA `json:"-"`          // colours that the style gives to Parts, or to the ends of a heat map; nil for the default
	PartRanks    []int         `json:"-"`          // The key order sorts the Parts of a phases figure by these.
	Neutral      *float64      `json:",omitempty"` // the value at which the compared systems are equal: 1 for ratios, 0 for differences
	SeriesAxis   string        `json:",omitempty"` // what the series of a heat map show
	Along        string        `json:",omitempty"` // the swept key that varies along a line whose x is measured

	Bound float64 `json:"-"` // raft.max_stale in ms, if the panel shows staleness over time and all its cells have that bound

	Derived  bool   `json:"-"` // The values are no plain ratios or differences.
	FullAxis string `json:"-"` // replaces Axis in a drawing
	Shares   []bool `json:"-"` // for each of Point.Values, whether 1 means 100 %
	XIsShare bool   `json:"-"` // the same for Point.X

	LogBins   bool `json:"-"` // The bins of a histogram are equal on a logarithmic axis.
	WholeBins bool `json:"-"` // Each has one whole number.

	Columns  []string  `json:",omitempty"` // labels of the values of the key across, indexed by Series.Column
	Winners  [2]string `json:"-"`          // what values below and above Neutral mean, such as "Raft lower"
	Unranked string    `json:"-"`          // sentences on why a difference in a heat map can mislead, or ""

	Expressions []string `json:"-"` // of Point.Values
	XExpression string   `json:"-"` // of Point.MeasuredX
}

// A Series is a set of points that are drawn in the same style.
type Series struct {
	System, Mode string
	Label        string
	Variant      int                       `json:",omitempty"` // position of Key among the keys of this system's series
	Variants     int                       `json:"-"`          // number of these keys
	Expression   string                    `json:"-"`          // replaces Panel.Expressions, if several measures share the panel
	Constant     bool                      `json:",omitempty"` // The key on the horizontal axis does not apply to the series.
	Unforwarded  bool                      `json:",omitempty"` // The system cannot forward writes, so it ignores [writers].
	Points       []Point                   `json:",omitempty"`
	Sample       metric.Sample             `json:"-"`          // values of a cdf figure, with unfinished ones at their greatest
	Lower        metric.Sample             `json:"-"`          // the same with unfinished ones at their least; nil if none is censored
	Steps        []latency.Step            `json:"-"`          // instead of Sample, if the values are those of single requests
	Quantiles    map[float64]verdict.Value `json:"-"`          // some quantiles of the trials or requests
	Mean         *verdict.Value            `json:"-"`          // of the trials; can be nil
	Key          string                    `json:",omitempty"` // raw scenario values that distinguish the series
	Look         results.Look              `json:",omitzero"`  // set only if the system is not built in
	Color        *color.RGBA               `json:",omitempty"` // colour from the style of the figure, or nil
	Rank         []int                     `json:"-"`          // The key order sorts series by this list.
	Varied       bool                      `json:",omitempty"` // The system has series with other keys.
	Scattered    bool                      `json:",omitempty"` // Point.Trials has the latencies of requests, which replace the line.
	OnlyMode     bool                      `json:",omitempty"` // Label names the mode and nothing else.
	Column       int                       `json:",omitempty"` // see Panel.Columns
	Along        string                    `json:",omitempty"` // the swept key that the series follows, if the systems can differ in it
	Disturbed    int                       `json:",omitempty"` // number of trials that other work on the machine disturbed

	selection *verdict.Series // of the trials behind Sample
}

// A Point holds the values of a series in one row or at one position on the horizontal axis.
type Point struct {
	X        float64
	Values   []verdict.Value
	Empty    bool      `json:",omitempty"` // The cell has trials, but all Values are NaN (bars, boxes and tables).
	Expected *float64  `json:",omitempty"` // theoretical value
	Trials   []float64 `json:",omitempty"` // uncensored values of single trials, if there are few (line and dots)
	Band     []float64 `json:",omitempty"` // the two percentiles that the key band asks for; +Inf if censored

	Bin *[2]float64 `json:",omitempty"` // the edges of a histogram's bar; X is its middle

	Row string `json:"-"` // the value of the dimension x, as the scenario spells it

	Wide bool `json:"-"` // The interval of a percentile of requests is much wider than the range of that percentile in the trials.

	Tied bool `json:"-"` // In a heat map, package difference finds no relevant difference between the compared sides.

	BandBounds [2]*metric.Interval `json:",omitzero"` // of the percentiles in Band that unfinished trials leave open

	// If x is a measurement, these have its value and that of the key Panel.Along.
	MeasuredX *verdict.Value `json:",omitempty"`
	Along     string         `json:",omitempty"`

	Disturbed int `json:",omitempty"` // number of trials that other work on the machine disturbed

	Cell json.RawMessage `json:"-"` // settings of the point's first cell
}

// Numbers has the panels of a figure, and sentences about what they lack.
type Numbers struct {
	Panels  []Panel
	Missing []string // which values are missing, and why
	Reasons []string // the reasons of Missing that concern the data, as clauses for a caption
	Pooled  []string // the dimensions that vary, but that the figure does not tell apart
	Doubts  []string // warnings about them, which complete "the figure"
	LeftOut []Panel  // one for each point whose trials are all left out, unless Panels has it; its values are NaN

	WithGaps []Panel  // Panels as they are drawn, with an empty point in the row or column of each missing value
	Unmarked []string // names of the missing values for which WithGaps has no place

	Unnamed []string // the statistics that the labels do not name

}

// Panels returns the panels of Numbers, without empty points.
func (s *Source) Panels(f *Figure) (panels []Panel, err error) {
	n, err := s.Numbers(f)
	return withoutPoints(n.Panels, isEmpty), err
}

// Numbers computes the numbers of a figure.
func (s *Source) Numbers(f *Figure) (n Numbers, err error) {
	var missing gaps
	for _, group := range f.groups() {
		l, err := s.layoutOf(f, group)
		if err != nil {
			return Numbers{}, err
		}
		if len(l.cells) == 0 && len(f.groups()) > 1 {
			missing.add(s.measureLabels(f)[group[0]], "", errNoCell)
		}
		if f.whyNoLine(l) != "" {
			continue
		}
		part, err := s.buildPanels(f, l, group, &missing)
		if err != nil {
			return Numbers{}, err
		}
		n.LeftOut = append(n.LeftOut, part.LeftOut...)
		n.Unmarked = append(n.Unmarked, part.Unmarked...)
		n.Unnamed = append(n.Unnamed, part.Unnamed...)
		n.Panels, n.Pooled = append(n.Panels, part.Panels...), l.pooled
		for _, text := range s.poolingWarnings(f, l) {
			n.Doubts = lists.AppendNew(n.Doubts, text)
		}
	}
	if withoutPoints(n.Panels, isEmpty) == nil {
		n.Panels = nil
	}
	if f.sharesPanel() {
		n.Panels = s.joinMeasures(f, n.Panels)
	}
	sortSeries(n.Panels)
	if f.measuresX() {
		moveToMeasuredX(n.Panels)
	}
	if f.Mark == Histogram {
		if err := s.fillBins(f, n.Panels); err != nil {
			return Numbers{}, err
		}
	}
	n.separateGaps(f)
	n.Missing = missing.sentences()
	n.Reasons = missing.clauses()
	return n, nil
}

// moveToMeasuredX replaces the positions of the swept values with the measured ones. The points keep their order.
func moveToMeasuredX(panels []Panel) {
	for _, panel := range panels {
		for _, series := range panel.Series {
			for i := range series.Points {
				series.Points[i].X = series.Points[i].MeasuredX.X
			}
		}
	}
}

// sortedPlacements returns the placements of a layout in the order of the panels and rows.
func (s *Source) sortedPlacements(f *Figure, l layout) []placement {
	all := s.placements(l.cells, l)
	if l.x == "system" || l.panel == "system" && f.Mark == Heatmap {
		slices.SortStableFunc(all, func(a, b placement) int { return catalog.Compare(a.system, b.system) })
	}
	slices.SortStableFunc(all, func(a, b placement) int { return slices.Compare(s.placeRank(f, l, a), s.placeRank(f, l, b)) })
	return all
}

// placeRank returns the list by which the key order sorts the panel and the row of a placement. Systems that
// do not use the key of the panels or rows come last.
func (s *Source) placeRank(f *Figure, l layout, p placement) []int {
	rank := func(key, value string) []int {
		switch {
		case value == "":
			return []int{len(f.Order) + 1}
		case f.Order == nil:
			return f.rankOf()
		}
		return f.rankOf(s.placeTerm(f, key, value), s.xTerm(f, key, value))
	}
	if f.Mark == Line {
		return rank(l.panel, p.panel)
	}
	return append(rank(l.panel, p.panel), rank(l.x, p.x)...)
}

// buildPanels evaluates some expressions of f, and returns their panels.
func (s *Source) buildPanels(f *Figure, l layout, group []int, missing *gaps) (Numbers, error) {
	var panels, leftOut []Panel
	var unmarked unmarkedPoints
	m, err := s.measurer(f, &l, group, missing)
	if err != nil {
		return Numbers{}, err
	}
	placements := s.sortedPlacements(f, l)
	m.columns = s.columnsOf(f, l, placements)
	xAxis, varying := s.axisOf(l.x, placements), variationOf(placements)
	titles, rows, series := map[string]int{}, map[[3]any]int{}, map[[5]string]int{} // positions in their lists
	taken := map[[6]string]int{}                                                    // number of points by series and row label
	for _, p := range placements {
		x := s.newSeries(f, l, p, varying)
		x.Column = max(0, slices.IndexFunc(m.columns, func(t term) bool { return t.value == p.across }))
		row := f.labelOf(s.xTerm(f, l.x, p.x))
		point, err := m.measure(p, &x, joinParts(s.panelTitle(l, p, nil, f), x.Label, row, p.across))
		unmarked.add(m, p, x.Label, row, errors.Is(err, verdict.ErrAbsent))
		if errors.Is(err, verdict.ErrAbsent) {
			point = m.emptyPoint(p)
			if p.leftOut > 0 && f.omits(point) {
				leftOut = append(leftOut, m.leftOutPanel(p, x, row, xAxis))
			}
			if !m.holdsPlace(p) {
				continue
			}
		} else if err != nil {
			return Numbers{}, err
		}
		point.X, point.Row = xAxis.place(p.x), p.x
		if p.along != "" {
			point.X, point.Along = axisOfKey(p.along, []string{p.x}).place(p.x), p.along+"="+p.x
		}
		if real := etcdTimeout(p.system, p.series.Cell); real != "" && p.x != "" && strings.HasSuffix(l.x, ".election_timeout") {
			point.X = xAxis.place(real)
		}
		at, ok := titles[p.panel]
		if !ok {
			at = len(panels)
			titles[p.panel] = at
			panels = append(panels, m.newPanel(s.panelTitle(l, p, m.labels, f), xAxis.name))
		}
		panel := &panels[at]
		if f.Mark != Line && !f.showsDistribution() {
			if p.x == "" && f.Mark == Phases { // The label of the series names the bar.
				row = ""
			}
			place := [6]string{p.panel, p.system, p.mode, p.seriesKey(l), p.across, row}
			taken[place]++
			id := [3]any{p.panel, row, taken[place]} // Cells with equal labels must not overwrite each other.
			if _, ok := rows[id]; !ok {
				rows[id], panel.Rows = len(panel.Rows), append(panel.Rows, row)
			}
			point.X = float64(rows[id])
		}
		id := [5]string{p.panel, p.system, p.mode, p.seriesKey(l), p.across}
		i, ok := series[id]
		if !ok {
			x.Along = l.along[p.system]
			x.Constant = f.Mark == Line && p.x == "" && !f.measuresX()
			x.Unforwarded = f.Mark == Line && p.system != "" && ignoresWriters(s.cellOf(x.System, x.Mode), p.series.Cell)
			i, panel.Series = len(panel.Series), append(panel.Series, x)
			series[id] = i
		}
		if !point.Empty {
			panel.Series[i].Disturbed += p.disturbed
		}
		if !f.showsDistribution() {
			panel.Series[i].Points = append(panel.Series[i].Points, point)
		}
	}
	for i := range panels {
		panels[i].Unranked = strings.Join(m.facts, ". ")
	}
	return Numbers{Panels: panels, LeftOut: leftOut, Unmarked: unmarked.names(), Unnamed: m.unnamedStatistics()}, nil
}

// columnsOf returns the values of the key across, in the order of a table's columns.
func (s *Source) columnsOf(f *Figure, l layout, placements []placement) (columns []term) {
	if l.across == "" {
		return nil
	}
	for _, p := range placements {
		columns = lists.AppendNew(columns, s.placeTerm(f, l.across, p.across))
	}
	slices.SortStableFunc(columns, func(a, b term) int { return slices.Compare(f.rankOf(a), f.rankOf(b)) })
	return columns
}

// leftOutPanel returns a panel with the one point of a placement whose trials are all left out.
func (m *measurer) leftOutPanel(p placement, series Series, row string, xAxis axis) Panel {
	panel := m.newPanel(m.s.panelTitle(*m.l, p, m.labels, m.f), xAxis.name)
	none := m.emptyPoint(p).Values
	series.Points = []Point{{Values: none, Along: p.x}}
	switch {
	case m.f.showsDistribution():
		series.Points = nil
		series.Quantiles = map[float64]verdict.Value{0.5: none[0]}
	case m.f.measuresX():
		series.Points[0].X = math.NaN()
	case m.f.Mark == Line:
		series.Points[0].X = xAxis.place(p.x)
	default:
		panel.Rows = []string{row}
	}
	panel.Series = []Series{series}
	return panel
}

// joinParts joins the distinct parts of a name that are not empty.
func joinParts(parts ...string) string {
	return strings.Join(slices.Compact(slices.DeleteFunc(parts, func(part string) bool { return part == "" })), ", ")
}

// panelTitle returns the title of a panel. The title says how the panel differs from the other panels.
func (s *Source) panelTitle(l layout, p placement, labels []string, f *Figure) string {
	var parts []string
	if label := f.labelOf(s.placeTerm(f, l.panel, p.panel)); label != "" {
		parts = append(parts, label)
	}
	if len(f.Expressions()) > 1 && len(labels) == 1 && f.Mark != Table && !f.sharesPanel() {
		parts = append(parts, labels[0])
	}
	return strings.Join(parts, ": ")
}

// newPanel returns a panel without series. The argument xAxis is the label that the axis of a line would have.
func (m *measurer) newPanel(title, xAxis string) Panel {
	s, f := m.s, m.f
	first := m.numbers[0]
	panel := Panel{Title: title, Axis: m.labels[0], Milliseconds: isMilliseconds(first.text, m.labels[0]), Neutral: neutralOf(first.Measure)}
	panel.Derived = plainNeutralOf(first.Measure) == nil
	if f.Labels == nil && !f.sharesPanel() && f.Mark != Phases {
		panel.FullAxis = s.axisInWords(panel.Axis)
		if panel.Milliseconds && !strings.Contains(panel.Axis, "(ms)") {
			panel.FullAxis += " (ms)"
		}
	}
	for _, x := range m.numbers {
		panel.Expressions = append(panel.Expressions, x.text)
		panel.Shares = append(panel.Shares, estimate.IsShare(x.Measure))
	}
	switch {
	case f.measuresX():
		panel.XAxis, panel.Along = s.axisInWords(m.x.label), m.l.x
		panel.XExpression = m.x.text
		panel.XIsShare = estimate.IsShare(m.x.Measure)
	case f.Mark == Line:
		panel.XAxis = xAxis
		panel.XIsShare = IsShareKey(m.l.x)
	case f.hasColumns():
		panel.XAxis = s.categoryName(m.l.x)
	}
	switch f.Mark {
	case Table:
		panel.Parts = m.labelsWithStatistics()
		for _, t := range m.columns {
			panel.Columns = append(panel.Columns, f.labelOf(t))
		}
	case Box:
		for _, x := range m.numbers {
			panel.Parts = append(panel.Parts, x.label)
		}
	case Phases:
		for _, part := range m.parts {
			panel.Parts = append(panel.Parts, f.labelOf(part))
			panel.PartColors = append(panel.PartColors, f.colorOf(part))
			panel.PartRanks = append(panel.PartRanks, f.rankOf(part)[0])
		}
		panel.Milliseconds = f.StacksTimes()
		if panel.Milliseconds {
			panel.Axis = panel.Parts[0]
		} else {
			panel.Axis = s.sumLabel(f)
		}
	case Heatmap:
		panel.Winners = s.directionsOf(f, first.Measure)
		panel.PartColors = []*color.RGBA{f.colorOf(heatTerms[0]), f.colorOf(heatTerms[1])}
		if len(m.l.by) == 1 {
			panel.SeriesAxis = s.categoryName(m.l.by[0])
		}
	}
	return panel
}
