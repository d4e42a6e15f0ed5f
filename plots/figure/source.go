package figure

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/metric"
	"raftzab/bench/verdict"
	"raftzab/internal/catalog"
	"raftzab/results"
)

// A Source is the data of a scenario, from which figures take their numbers.
type Source struct {
	Data  *results.Data
	file  File
	scope verdict.Scope
	rows  verdict.Data
}

// NewSource makes a source of data; file has the labels.
func NewSource(d *results.Data, file File) *Source {
	s := &Source{Data: d, file: file, scope: ScopeOf(d)}
	s.scope.Watched = false // flags may have left out the cells that some figures are about
	s.rows.Add(d.Trials...)
	s.rows.AddReads(d.Reads...)
	return s
}

// ScopeOf is what expressions about data may name: whatever a scenario can ask for.
func ScopeOf(d *results.Data) verdict.Scope {
	s := verdict.Scope{Columns: []string{"*"}, Reads: len(d.Reads) > 0, Watched: len(d.Manifest.Cells) > 0}
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		s.Cells = append(s.Cells, verdict.Cell{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept})
		var settings struct{ Observe string }
		s.Watched = s.Watched && json.Unmarshal(c.Settings, &settings) == nil && milliseconds(settings.Observe) > 0
	}
	return s
}

// Regions names the servers of a scenario by their regions, in the order of their numbers. Where
// several are in one region it adds the number. It is nil if there are none, or cells differ.
func Regions(d *results.Data) (names []string) {
	for i := range d.Manifest.Cells {
		var settings struct{ Cluster struct{ Regions []string } }
		if json.Unmarshal(d.Manifest.Cells[i].Settings, &settings) != nil {
			return nil
		}
		all := settings.Cluster.Regions
		var its []string
		for id, r := range all {
			if slices.Index(all, r) != id || slices.Contains(all[id+1:], r) {
				r = fmt.Sprintf("%s (%d)", r, id+1)
			}
			its = append(its, r)
		}
		if i > 0 && !slices.Equal(its, names) {
			return nil
		}
		names = its
	}
	return names
}

// A Panel is series that share their axes.
type Panel struct {
	Title  string   `json:",omitempty"`
	Axis   string   // what the numbers are
	XAxis  string   `json:",omitempty"` // of a line: what is varied
	Rows   []string `json:",omitempty"` // else: what a point's X is a place in
	Parts  []string `json:",omitempty"` // of phases and tables: what the values of a point are
	Series []Series
}

// A Series is points that share a look.
type Series struct {
	System, Mode string
	Label        string
	Variant      int           `json:",omitempty"` // among the series of its system and mode
	Constant     bool          `json:",omitempty"` // what the horizontal axis varies does not govern it
	Unforwarded  bool          `json:",omitempty"` // its writers are at the leader, although [writers] puts them elsewhere
	Points       []Point       `json:",omitempty"`
	Sample       metric.Sample `json:"-"`          // of a cdf
	Key          string        `json:",omitempty"` // values of what tells the series apart, as the scenario has them
}

// A Point is a row, or a place on the horizontal axis.
type Point struct {
	X        float64
	Values   []verdict.Value
	Expected *float64  `json:",omitempty"` // what theory says
	Trials   []float64 `json:",omitempty"` // of lines and dots with few trials: their values, without the censored
}

// A layout says which dimensions of the cells stand where.
type layout struct {
	panel, x string
	by       []string
}

// value is what a cell has in a dimension.
func value(c *verdict.Cell, key string) string {
	switch key {
	case "system":
		return c.System
	case "mode":
		return c.Mode
	case "case":
		return c.Case
	}
	i := slices.IndexFunc(c.Swept, func(s results.Setting) bool { return s.Key == key })
	if i < 0 {
		return ""
	}
	return c.Swept[i].Value
}

// varied are the dimensions in which cells differ.
func varied(cells []*verdict.Cell, keys []string) (dimensions []string) {
	for _, key := range append([]string{"system", "mode", "case"}, keys...) {
		var seen []string
		for _, c := range cells {
			if v := value(c, key); v != "" && !slices.Contains(seen, v) {
				seen = append(seen, v)
			}
		}
		if len(seen) > 1 {
			dimensions = append(dimensions, key)
		}
	}
	return dimensions
}

// layoutOf completes what a figure leaves open.
func (f *Figure) layoutOf(cells []*verdict.Cell, keys []string) layout {
	l := layout{f.Panel, f.X, nil}
	dimensions := varied(cells, keys)
	free := func(key string) bool { return key != l.panel && key != l.x && !slices.Contains(f.By, key) }
	if l.x == "" && f.Mark != CDF && !f.ownFile() {
		order := slices.Concat([]string{"case"}, keys, []string{"system"})
		if f.Mark == Line {
			order = keys
		}
		for _, key := range order {
			if l.x == "" && free(key) && slices.Contains(dimensions, key) {
				l.x = key
			}
		}
	}
	for _, key := range dimensions {
		if free(key) && (f.By == nil || key == "system" || key == "mode") {
			l.by = append(l.by, key)
		}
	}
	for _, key := range f.By {
		if key != l.x && key != l.panel && !slices.Contains(l.by, key) {
			l.by = append(l.by, key)
		}
	}
	return l
}

// valuesOf are those of a dimension in the trials of a cell.
func (s *Source) valuesOf(c *verdict.Cell, key string) (all []string) {
	switch key {
	case "leader":
		return s.rows.Distinct(c, key, false)
	case "role":
		return s.rows.Distinct(c, key, true)
	}
	return []string{value(c, key)}
}

// A place is where the trials of some cells go in a figure.
type place struct {
	panel, x string
	by       []string
	mode     string
	of       *verdict.Series
}

// places sorts cells into panels, series and points, in their order.
func (s *Source) places(cells []*verdict.Cell, l layout) (all []place) {
	seen := map[string]bool{}
	shown := func(c *verdict.Cell) bool { return slices.Contains(cells, c) }
	for _, c := range cells {
		settings := s.settingsOf(c)
		var expand func(p place, keys []string)
		expand = func(p place, keys []string) {
			if len(keys) == 0 {
				id := strings.Join(append([]string{c.System, p.panel, p.x}, p.by...), "\x00")
				if !seen[id] {
					seen[id] = true
					all = append(all, p)
				}
				return
			}
			for _, v := range s.valuesOf(c, keys[0]) {
				q, of := p, *p.of
				if keys[0] != "system" {
					of.Settings = append(slices.Clone(of.Settings), results.Setting{Key: keys[0], Value: v})
				}
				q.of = &of
				switch keys[0] {
				case l.panel:
					q.panel = v
				case l.x:
					q.x = v
				default:
					q.by = append(slices.Clone(p.by), v)
				}
				expand(q, keys[1:])
			}
		}
		keys := slices.DeleteFunc(slices.Concat([]string{l.panel, l.x}, l.by), func(k string) bool { return k == "" })
		expand(
			place{
				mode: c.Mode,
				of:   &verdict.Series{System: c.System, Where: shown, Probed: s.probed(c.System), Cell: settings},
			},
			keys,
		)
	}
	return all
}

func (s *Source) settingsOf(c *verdict.Cell) json.RawMessage {
	for i := range s.scope.Cells {
		if &s.scope.Cells[i] == c {
			return s.Data.Manifest.Cells[i].Settings
		}
	}
	return nil
}

// probed reports whether a system is both live and simulated: live trials all have
// probing clients, so simulated ones with clients are compared with them.
func (s *Source) probed(system string) bool {
	var live, sim bool
	for _, c := range s.scope.Cells {
		live, sim = live || c.System == system && c.Mode == "live", sim || c.System == system && c.Mode == "sim"
	}
	return live && sim
}

// Panels returns the numbers of a figure.
func (s *Source) Panels(f *Figure) (panels []Panel, err error) {
	cells, err := s.cells(f)
	if err != nil {
		return nil, err
	}
	l := f.layoutOf(cells, keysOf(s.scope))
	places := s.places(cells, l)
	if l.x == "system" {
		slices.SortStableFunc(places, func(a, b place) int { return catalog.Rank(a.of.System) - catalog.Rank(b.of.System) })
	}
	groups := [][]string{f.measures()} // of expressions that a panel has
	if f.Mark == Line || f.Mark == Dots || f.Mark == CDF {
		groups = slices.Collect(slices.Chunk(f.measures(), 1))
	}
	for i, group := range groups {
		labels := make([]string, len(group))
		for j, text := range group {
			if labels[j] = axisOf(text); f.Labels != nil {
				labels[j] = f.Labels[i+j]
			}
		}
		some, err := s.measured(f, l, places, group, labels)
		if err != nil {
			return nil, err
		}
		panels = append(panels, some...)
	}
	arrange(panels)
	return panels, nil
}

// A Placed is a cell of a figure whose mark reads a file of its own.
type Placed struct {
	Cell   *results.Cell
	Panel  string
	Series Series
}

// Placed returns the cells of a figure, panel by panel.
func (s *Source) Placed(f *Figure) (all []Placed, err error) {
	cells, err := s.cells(f)
	if err != nil {
		return nil, err
	}
	l := f.layoutOf(cells, keysOf(s.scope))
	places := s.places(cells, l)
	for _, c := range cells {
		at := slices.IndexFunc(s.scope.Cells, func(o verdict.Cell) bool { return o.String() == c.String() })
		cell := &s.Data.Manifest.Cells[at]
		for _, p := range s.places([]*verdict.Cell{c}, l) {
			series := Series{System: c.System, Mode: c.Mode, Label: s.label(f, l, p, places), Key: p.key(l)}
			all = append(all, Placed{cell, s.panelTitle(l, p, nil, f), series})
		}
	}
	slices.SortStableFunc(all, func(a, b Placed) int { return catalog.Rank(a.Cell.System) - catalog.Rank(b.Cell.System) })
	return all, nil
}

// cells are those that the figure shows.
func (s *Source) cells(f *Figure) (cells []*verdict.Cell, err error) {
	all := func(*verdict.Cell) bool { return true }
	if f.Where != "" {
		if all, err = verdict.CompileFilter(f.Where, s.scope); err != nil {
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

// measured makes the panels of some expressions.
func (s *Source) measured(f *Figure, l layout, places []place, texts, labels []string) (panels []Panel, err error) {
	m, err := s.measurer(f, texts)
	if err != nil {
		return nil, err
	}
	var names []string // of what is varied along a line
	for _, p := range places {
		if p.x != "" && !slices.Contains(names, p.x) {
			names = append(names, p.x)
		}
	}
	along := axisOfKey(l.x, names)
	titles := map[string]int{}
	for _, p := range places {
		x := Series{System: p.of.System, Mode: p.mode, Key: p.key(l), Constant: f.Mark == Line && p.x == "", Unforwarded: f.Mark == Line && unforwarded(p.of.System, p.of.Cell)}
		point := Point{X: along.place(p.x)}
		if real := etcdTimeout(p.of.System, p.of.Cell); real != "" && p.x != "" && lastPart(l.x) == "election_timeout" {
			point.X = along.place(real)
		}
		if f.Mark == CDF {
			x.Sample, err = m.sample(p.of)
		} else {
			point.Values, point.Expected, err = m.values(p.of)
		}
		if errors.Is(err, verdict.ErrAbsent) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if f.Mark == Line || f.Mark == Dots {
			point.Trials = m.trials(p.of, point.Values[0].N)
		}
		at, ok := titles[p.panel]
		if !ok {
			at = len(panels)
			titles[p.panel] = at
			panels = append(panels, Panel{Title: s.panelTitle(l, p, labels, f), Axis: labels[0], XAxis: along.name})
		}
		panel := &panels[at]
		if f.Mark != Line && f.Mark != CDF {
			panel.XAxis = ""
			name := s.name(f, l.x, p.x)
			if !slices.Contains(panel.Rows, name) {
				panel.Rows = append(panel.Rows, name)
			}
			point.X = float64(slices.Index(panel.Rows, name))
		}
		if len(texts) > 1 || f.Mark == Table || f.Mark == Phases {
			panel.Parts = labels
		}
		i := slices.IndexFunc(
			panel.Series,
			func(o Series) bool { return o.System == x.System && o.Mode == x.Mode && o.Key == x.Key },
		)
		if i < 0 {
			i, x.Label = len(panel.Series), s.label(f, l, p, places)
			panel.Series = append(panel.Series, x)
		}
		if f.Mark != CDF {
			panel.Series[i].Points = append(panel.Series[i].Points, point)
		}
	}
	return panels, nil
}

// arrange puts series in the order of legends, and numbers those of one system, so that
// they look the same in all panels.
func arrange(panels []Panel) {
	keys := map[string][]string{}
	for _, p := range panels {
		slices.SortStableFunc(p.Series, func(a, b Series) int {
			return cmp.Or(catalog.Rank(a.System)-catalog.Rank(b.System), cmp.Compare(b.Mode, a.Mode)) // sim before live
		})
		for i := range p.Series {
			x := &p.Series[i]
			if x.Variant = slices.Index(keys[x.System], x.Key); x.Variant < 0 {
				x.Variant = len(keys[x.System])
				keys[x.System] = append(keys[x.System], x.Key)
			}
			slices.SortStableFunc(x.Points, func(a, b Point) int { return cmp.Compare(a.X, b.X) })
		}
	}
}

// key is what tells series of one system and mode apart.
func (p *place) key(l layout) string {
	var parts []string
	for i, key := range l.by {
		if key != "system" && key != "mode" {
			parts = append(parts, p.by[i])
		}
	}
	return strings.Join(parts, ", ")
}

// name is what a row or a series calls a value.
func (s *Source) name(f *Figure, key, value string) string {
	if key == "leader" {
		names := f.Names
		if names == nil {
			names = Regions(s.Data)
		}
		if n := int(milliseconds(value)); n >= 1 && n <= len(names) {
			return names[n-1]
		}
		if value == "0" {
			return "no leader"
		}
		return "server " + value
	}
	return s.valueName(key, value)
}

// label names a series by what tells it apart from others of its system.
func (s *Source) label(f *Figure, l layout, p place, among []place) string {
	var parts []string
	for i, key := range l.by {
		differs := func(o place) bool { return o.of.System == p.of.System && o.by[i] != p.by[i] }
		lone := key != "system" && (key != "mode" || l.x != "system") && !slices.ContainsFunc(among, differs)
		if p.by[i] != "" && !lone && (key != "mode" || p.by[i] != "sim" || l.x == "system") {
			name := s.name(f, key, p.by[i])
			if key == "raft.election_timeout" && !Governs(key, p.of.System) {
				name = "matched to " + name
			}
			parts = append(parts, name)
		}
	}
	if len(parts) == 0 {
		return s.valueName("system", p.of.System)
	}
	return strings.Join(parts, ", ")
}

// panelTitle says what a panel has for itself.
func (s *Source) panelTitle(l layout, p place, labels []string, f *Figure) string {
	var parts []string
	if l.panel != "" && p.panel != "" {
		parts = append(parts, s.name(f, l.panel, p.panel))
	}
	if len(f.measures()) > 1 && len(labels) == 1 && f.Mark != Table {
		parts = append(parts, labels[0])
	}
	return strings.Join(parts, ": ")
}
