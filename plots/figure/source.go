package figure

import (
	"fmt"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/naming"
	"raftzab/analysis/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A Source provides the numbers of figures from the data of a scenario.
type Source struct {
	Data  *results.Data
	file  File
	scope verdict.Scope
	rows  *verdict.Data
	looks map[string]results.Look // looks of the systems that are not built in

	cells    map[*verdict.Cell]*results.Cell  // the manifest's cell for each cell of the scope
	trials   map[*verdict.Cell]*analysis.Cell // likewise its trials
	measures map[string]*verdict.Measure      // results of compile

	words *naming.Vocabulary // nil for the labels that people read

	planned bool // Leaders and roles are all possible values, and not those in the trials.
}

// NewSource returns a Source for d. The argument file provides the labels of the cases and the [style] section.
func NewSource(d *results.Data, file File) *Source {
	d = d.WithProbes(file.Figures == nil && slices.Contains(d.Manifest.Added, analysis.LongestWait))
	s := &Source{Data: d, file: file, scope: verdict.ScopeOf(d), looks: ownLooks(d.Manifest.Cells), rows: verdict.DataOf(d)}
	s.scope.Watched = false // Command-line flags may have excluded cells that figures need.
	s.cells, s.trials = map[*verdict.Cell]*results.Cell{}, map[*verdict.Cell]*analysis.Cell{}
	s.measures = map[string]*verdict.Measure{}
	for i, trials := range analysis.Cells(d) {
		s.cells[&s.scope.Cells[i]], s.trials[&s.scope.Cells[i]] = &d.Manifest.Cells[i], trials
		s.scope.Reads = s.scope.Reads || settings.Of(d.Manifest.Cells[i].Settings).Workload.Reads > 0
	}
	return s
}

// Scope returns what the expressions of the source can name.
func (s *Source) Scope() verdict.Scope { return s.scope }

// Rows returns the trials on which they are evaluated.
func (s *Source) Rows() *verdict.Data { return s.rows }

// WithRows returns a source with the same cells, and trials that no file has yet.
func (s *Source) WithRows(rows *verdict.Data) *Source {
	other := *s
	other.rows = rows
	return &other
}

// Expressions returns those of the declared figures, or else the main ones of the default figures.
func (s *Source) Expressions() (all []string) {
	for _, f := range s.file.Figures {
		all = append(all, f.Expressions()...)
	}
	if all == nil {
		facts, scope := FactsOf(s.Data), verdict.ScopeOf(s.Data)
		scope.Reads = s.scope.Reads
		return facts.mainStatistics(facts.usualFigures(scope))
	}
	return all
}

// compile compiles an expression once.
func (s *Source) compile(text string) (m *verdict.Measure, err error) {
	if s.measures[text] == nil {
		s.measures[text], err = verdict.CompileMeasure(text, s.scope)
	}
	return s.measures[text], err
}

// Regions returns the region of each server, in the order of server IDs. If servers share a region, their
// names include the ID. Regions returns nil if there are no regions, or if the regions differ between cells.
func Regions(d *results.Data) (names []string) {
	for i := range d.Manifest.Cells {
		all := settings.Of(d.Manifest.Cells[i].Settings).Cluster.Regions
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

// Placed is a cell together with its panel and series in a figure. The type is used for captions, and for
// marks that read a separate data file.
type Placed struct {
	Cell   *results.Cell
	Panel  string
	Series Series
	Title  string // names the panel, the system and the series, but not the mode
	Role   string // "" unless the figure is split by role
}

// Placed returns the cells of a figure. They are sorted by the key order, and then by system.
func (s *Source) Placed(f *Figure) (all []Placed, err error) {
	seen := map[*verdict.Cell]bool{}
	for _, group := range f.groups() {
		l, err := s.layoutOf(f, group)
		if err != nil {
			return nil, err
		}
		varying := variationOf(s.placements(l.cells, l))
		for _, c := range slices.DeleteFunc(slices.Clone(l.cells), func(c *verdict.Cell) bool { return seen[c] }) {
			seen[c] = true
			for _, p := range s.placements([]*verdict.Cell{c}, l) {
				series := s.newSeries(f, l, p, varying)
				series.Rank, series.Disturbed = append(s.placeRank(f, l, p), series.Rank...), p.disturbed
				all = append(all, Placed{Cell: s.cells[c], Panel: s.panelTitle(l, p, nil, f), Series: series,
					Title: s.placedTitle(f, l, p, varying), Role: p.role()})
			}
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
