package figure

import (
	"errors"
	"fmt"
	"image/color"
	"maps"
	"slices"
	"strings"

	"raftzab/bench/metric"
	"raftzab/bench/verdict"
	"raftzab/internal/scenario/stored"
	"raftzab/internal/system/catalog"
	"raftzab/results"
)

// A Source provides the numbers of figures from the data of a scenario.
type Source struct {
	Data  *results.Data
	file  File
	scope verdict.Scope
	rows  verdict.Data
	looks map[string]results.Look // looks of the systems that are not built in

	cells     map[*verdict.Cell]*results.Cell // the manifest's cell for each cell of the scope
	modes     map[[2]string]bool              // the pairs of system and mode that have cells
	disturbed map[string]int                  // see disturbedTrials

	planned bool // Leaders and roles are all possible values, and not those in the trials.
}

// NewSource returns a Source for d. The argument file provides the labels of the cases and the [style] section.
func NewSource(d *results.Data, file File) *Source {
	s := &Source{Data: d, file: file, scope: ScopeOf(d), looks: ownLooks(d.Manifest.Cells)}
	s.scope.Watched = false // Command-line flags may have excluded cells that figures need.
	s.cells, s.modes, s.disturbed = map[*verdict.Cell]*results.Cell{}, map[[2]string]bool{}, disturbedTrials(d)
	for i, c := range s.scope.Cells {
		s.cells[&s.scope.Cells[i]], s.modes[[2]string{c.System, c.Mode}] = &d.Manifest.Cells[i], true
	}
	s.rows.Add(d.Trials...)
	s.rows.AddReads(d.Reads...)
	s.rows.AddRegions(d.Regions...)
	return s
}

// ScopeOf returns the scope for expressions about d. The scope allows every column that a scenario can
// request.
func ScopeOf(d *results.Data) verdict.Scope {
	s := verdict.Scope{Columns: []string{"*"}, Reads: len(d.Reads) > 0, Watched: len(d.Manifest.Cells) > 0}
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		s.Cells = append(s.Cells, verdict.Cell{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept})
		set := stored.Decode(c.Settings)
		s.Watched = s.Watched && milliseconds(set.Observe) > 0
		s.Regions = s.Regions || set.Cluster.Regions != nil && set.Workload.Reads > 0
	}
	return s
}

// Regions returns the region of each server, in the order of server IDs. If servers share a region, their
// names include the ID. Regions returns nil if there are no regions, or if the regions differ between cells.
func Regions(d *results.Data) (names []string) {
	for i := range d.Manifest.Cells {
		all := stored.Decode(d.Manifest.Cells[i].Settings).Cluster.Regions
		var cellNames []string
		for id, r := range all {
			if slices.Index(all, r) != id || slices.Contains(all[id+1:], r) {
				r = fmt.Sprintf("%s (%d)", r, id+1)
			}
			cellNames = append(cellNames, r)
		}
		if i > 0 && !slices.Equal(cellNames, names) {
			return nil
		}
		names = cellNames
	}
	return names
}

// A Panel is a set of series that share their axes.
type Panel struct {
	Title  string   `json:",omitempty"`
	Axis   string   // label of the value axis
	XAxis  string   `json:",omitempty"` // label of the horizontal axis of a line figure
	Rows   []string `json:",omitempty"` // row labels, indexed by Point.X; nil for line and cdf figures
	Parts  []string `json:",omitempty"` // labels of Point.Values in phases figures and tables
	Series []Series

	Milliseconds bool          `json:",omitempty"` // The values are times in milliseconds.
	PartColors   []*color.RGBA `json:"-"`          // colours that the style gives to Parts; nil for the default
}

// A Series is a set of points that are drawn in the same style.
type Series struct {
	System, Mode string
	Label        string
	Variant      int           `json:",omitempty"` // position of Key among the keys of this system's series
	Constant     bool          `json:",omitempty"` // The key on the horizontal axis does not apply to the series.
	Unforwarded  bool          `json:",omitempty"` // The system cannot forward writes, so it ignores [writers].
	Points       []Point       `json:",omitempty"`
	Sample       metric.Sample `json:"-"`          // values of a cdf figure
	Key          string        `json:",omitempty"` // raw scenario values that distinguish the series
	Look         results.Look  `json:",omitzero"`  // set only if the system is not built in
	Color        *color.RGBA   `json:",omitempty"` // colour from the style of the figure, or nil
	Rank         []int         `json:"-"`          // The key order sorts series by this list.
	Varied       bool          `json:",omitempty"` // The system has series with other keys.
	OnlyMode     bool          `json:",omitempty"` // Label names the mode and nothing else.
	Disturbed    int           `json:",omitempty"` // number of trials that other work on the machine disturbed
}

// A Point holds the values of a series in one row or at one position on the horizontal axis.
type Point struct {
	X        float64
	Values   []verdict.Value
	Expected *float64  `json:",omitempty"` // theoretical value
	Trials   []float64 `json:",omitempty"` // uncensored values of single trials, if there are few (line and dots)
	Band     []float64 `json:",omitempty"` // the two percentiles that the key band asks for; +Inf if censored

	Disturbed int `json:",omitempty"` // number of trials that other work on the machine disturbed
}

// Panels returns the numbers of a figure.
func (s *Source) Panels(f *Figure) (panels []Panel, err error) {
	cells, err := s.cellsOf(f)
	if err != nil {
		return nil, err
	}
	l := f.layoutOf(cells, sweptKeys(s.scope))
	placements := s.placements(cells, l)
	if l.x == "system" {
		slices.SortStableFunc(placements, func(a, b placement) int { return catalog.Compare(a.series.System, b.series.System) })
	}
	slices.SortStableFunc(placements, func(a, b placement) int { return slices.Compare(s.placeRank(f, l, a), s.placeRank(f, l, b)) })
	groups := [][]string{f.expressions()} // one group of expressions per panel
	if f.Mark == Line || f.Mark == Dots || f.Mark == CDF {
		groups = slices.Collect(slices.Chunk(f.expressions(), 1))
	}
	for i, group := range groups {
		labels := make([]string, len(group))
		for j := range group {
			labels[j] = f.measureLabel(i + j)
			if f.Mark == Phases {
				labels[j] = f.labelOf(f.phaseTerm(j))
			}
		}
		some, err := s.buildPanels(f, l, placements, group, labels)
		if err != nil {
			return nil, err
		}
		panels = append(panels, some...)
	}
	sortSeries(panels)
	return panels, nil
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
		return f.rankOf(s.placeTerm(f, key, value))
	}
	if f.Mark == Line {
		return rank(l.panel, p.panel)
	}
	return append(rank(l.panel, p.panel), rank(l.x, p.x)...)
}

// Placed is a cell together with its panel and series in a figure. The type is used for captions, and for
// marks that read a separate data file.
type Placed struct {
	Cell   *results.Cell
	Panel  string
	Series Series
	Title  string // names the panel, the system and the series, but not the mode
}

// Placed returns the cells of a figure. They are sorted by the key order, and then by system.
func (s *Source) Placed(f *Figure) (all []Placed, err error) {
	cells, err := s.cellsOf(f)
	if err != nil {
		return nil, err
	}
	l := f.layoutOf(cells, sweptKeys(s.scope))
	varying := variationOf(s.placements(cells, l))
	for _, c := range cells {
		for _, p := range s.placements([]*verdict.Cell{c}, l) {
			series := s.newSeries(f, l, p, varying)
			series.Rank, series.Disturbed = append(s.placeRank(f, l, p), series.Rank...), p.disturbed
			all = append(all, Placed{s.cells[c], s.panelTitle(l, p, nil, f), series, s.placedTitle(f, l, p, varying)})
		}
	}
	slices.SortStableFunc(all, func(a, b Placed) int { return catalog.Compare(a.Cell.System, b.Cell.System) })
	series := make([]*Series, len(all))
	for i := range all {
		series[i] = &all[i].Series
	}
	numberVariants(series)
	slices.SortStableFunc(all, func(a, b Placed) int { return slices.Compare(a.Series.Rank, b.Series.Rank) })
	return all, nil
}

// cellsOf returns the cells that the figure shows.
func (s *Source) cellsOf(f *Figure) (cells []*verdict.Cell, err error) {
	all := func(*verdict.Cell) bool { return true }
	if f.Where != "" {
		all, err = verdict.CompileFilter(f.Where, s.scope)
		if err != nil {
			return nil, err
		}
	}
	for i := range s.scope.Cells {
		if c := &s.scope.Cells[i]; all(c) {
			cells = append(cells, c)
		}
	}
	return cells, nil
}

// buildPanels evaluates the expressions in texts and returns their panels.
func (s *Source) buildPanels(f *Figure, l layout, placements []placement, texts, labels []string) (panels []Panel, err error) {
	m, err := s.measurer(f, texts)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{} // values on the horizontal axis
	for _, p := range placements {
		names[p.x] = true
	}
	delete(names, "")
	xAxis := axisOfKey(l.x, slices.Sorted(maps.Keys(names)))
	if s.isMatchedKey(l.x) {
		xAxis.name = "Raft's " + xAxis.name
	}
	varying := variationOf(placements)
	titles, rows, series := map[string]int{}, map[[2]string]int{}, map[[4]string]int{} // positions in their lists
	for _, p := range placements {
		point, sample, err := m.pointOf(f, p)
		if errors.Is(err, verdict.ErrAbsent) {
			continue
		}
		if err != nil {
			return nil, err
		}
		point.X = xAxis.place(p.x)
		if real := etcdTimeout(p.series.System, p.series.Cell); real != "" && p.x != "" && lastPart(l.x) == "election_timeout" {
			point.X = xAxis.place(real)
		}
		at, ok := titles[p.panel]
		if !ok {
			at = len(panels)
			titles[p.panel] = at
			panels = append(panels, f.newPanel(s.panelTitle(l, p, labels, f), xAxis.name, texts, labels))
		}
		panel := &panels[at]
		if f.Mark != Line && f.Mark != CDF {
			panel.XAxis = ""
			name := f.labelOf(s.placeTerm(f, l.x, p.x))
			if p.x == "" && f.Mark == Phases { // The label of the series names the bar.
				name = ""
			}
			row := [2]string{p.panel, name}
			if _, ok := rows[row]; !ok {
				rows[row], panel.Rows = len(panel.Rows), append(panel.Rows, name)
			}
			point.X = float64(rows[row])
		}
		id := [4]string{p.panel, p.series.System, p.mode, p.seriesKey(l)}
		i, ok := series[id]
		if !ok {
			x := s.newSeries(f, l, p, varying)
			x.Sample, x.Constant = sample, f.Mark == Line && p.x == ""
			x.Unforwarded = f.Mark == Line && ignoresWriters(s.cellOf(x.System, x.Mode), p.series.Cell)
			i, panel.Series = len(panel.Series), append(panel.Series, x)
			series[id] = i
		}
		panel.Series[i].Disturbed += p.disturbed
		if f.Mark != CDF {
			panel.Series[i].Points = append(panel.Series[i].Points, point)
		}
	}
	return panels, nil
}

// panelTitle returns the title of a panel. The title says how the panel differs from the other panels.
func (s *Source) panelTitle(l layout, p placement, labels []string, f *Figure) string {
	var parts []string
	if label := f.labelOf(s.placeTerm(f, l.panel, p.panel)); label != "" {
		parts = append(parts, label)
	}
	if len(f.expressions()) > 1 && len(labels) == 1 && f.Mark != Table {
		parts = append(parts, labels[0])
	}
	return strings.Join(parts, ": ")
}

func (f *Figure) newPanel(title, xAxis string, texts, labels []string) Panel {
	panel := Panel{Title: title, Axis: labels[0], XAxis: xAxis, Milliseconds: f.Mark == Phases || isMilliseconds(texts[0], labels[0])}
	if len(texts) > 1 || f.Mark == Table || f.Mark == Phases {
		panel.Parts = labels
	}
	for len(panel.PartColors) < len(texts) && f.Mark == Phases {
		panel.PartColors = append(panel.PartColors, f.colorOf(f.phaseTerm(len(panel.PartColors))))
	}
	return panel
}
