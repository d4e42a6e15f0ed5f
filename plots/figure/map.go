package figure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/model/partition"
	"raftzab/internal/settings"
)

// A map shows each swept partition as a graph, with one share for each series.

// A MapPanel is a panel of a map. Its rows are the partitions.
type MapPanel struct {
	Panel
	Partitions []Partition // one for each element of Rows
}

// A Partition is the graph of a partition.
type Partition struct {
	Graph        partition.Graph
	HasLeader    bool // Server 1 of the graph is the leader when the partition begins.
	HasObservers bool // The cluster has observers, which the graph lacks.
}

var groupsKey = regexp.MustCompile(`^fault\[(\d+)\]\.groups$`)

// partitionKey returns the first swept key whose values are partitions, or "".
func partitionKey(s verdict.Scope) string {
	keys := sweptKeys(s)
	if i := slices.IndexFunc(keys, groupsKey.MatchString); i >= 0 {
		return keys[i]
	}
	return ""
}

// checkMap returns the settings that do not fit a map.
func (f *Figure) checkMap(s verdict.Scope) (problems []Problem) {
	switch {
	case partitionKey(s) == "":
		problems = append(problems, Problem{"mark", `a map needs a sweep over partitions; use "fault[0].groups" = "all" in [sweep], or another mark`})
	case f.X != "" && !groupsKey.MatchString(f.X):
		problems = append(problems, Problem{"x", fmt.Sprintf("a map shows partitions; use %q, or remove it", partitionKey(s))})
	}
	if all := f.Expressions(); len(all) > 1 {
		problems = append(problems, Problem{"measures", `a map shows one number; try y = "mean(up)"`})
	} else if len(all) == 1 && !isShareOfService(all[0]) {
		problems = append(problems, Problem{"y", `a map shows a fraction; try "mean(up)" or 'share(settled == "stable")'`})
	}
	return problems
}

func isShareOfService(text string) bool {
	tree := expression.Parse(text)
	s := tree.Leading()
	return tree.Statistic().Factor == 1 && (s.Name == "share" || s.Summarizes() && s.Of.Leading().Column == "up")
}

// misfitOfMap returns why a style key that all other pictures accept has no effect on a map, or "".
func (f *Figure) misfitOfMap(key string) string {
	switch {
	case strings.HasPrefix(key, "x_") || strings.HasPrefix(key, "y_"):
		return "has no effect on a map, which has no axes; remove it"
	case key == "legend" && f.Legend != "top" && f.Legend != "none":
		return `is not a place for the legend of a map; use "top" or "none"`
	}
	return ""
}

// maxPartitionRows is the largest number of partitions for which Default adds other figures to the map.
const maxPartitionRows = 12

// defaultMap returns the map of a scenario that declares no figures.
func defaultMap(s verdict.Scope) Figure {
	f := Figure{Name: "partitions", Title: "Availability in each partition", Mark: Map, Y: "mean(up)"}
	if countValues(s, "case") > 1 {
		f.Panel = "case"
	}
	return f
}

// countValues returns the number of distinct values of a dimension.
func countValues(s verdict.Scope, key string) int {
	seen := map[string]bool{}
	for i := range s.Cells {
		seen[dimensionValue(&s.Cells[i], key)] = true
	}
	return len(seen)
}

// MapPanels returns the numbers and graphs of a map. Each cluster size gets panels of its own.
func (s *Source) MapPanels(f *Figure) (all []MapPanel, err error) {
	table := *f
	table.Mark, table.X = Table, cmp.Or(f.X, partitionKey(s.scope))
	match := groupsKey.FindStringSubmatch(table.X)
	if match == nil {
		return nil, nil // the figure is from a scenario with another sweep
	}
	index, _ := strconv.Atoi(match[1])
	if f.Panel != "cluster.voters" && countValues(s.scope, "cluster.voters") > 1 {
		return s.mapPanelsBySize(table, index)
	}
	return s.mapPanels(&table, index)
}

// MapGaps names the values that a map lacks.
func (s *Source) MapGaps(f Figure) []string {
	f.X = cmp.Or(f.X, partitionKey(s.scope))
	n, _ := s.Numbers(&f) // MapPanels reports the error.
	return n.Unmarked
}

// mapPanelsBySize returns the panels of a map for each swept number of voters.
func (s *Source) mapPanelsBySize(f Figure, index int) (all []MapPanel, err error) {
	var sizes []string
	for i := range s.scope.Cells {
		sizes = lists.AppendNew(sizes, dimensionValue(&s.scope.Cells[i], "cluster.voters"))
	}
	where := cmp.Or(f.Where, "true")
	for _, size := range sizes {
		f.Where = fmt.Sprintf("(%s) && cluster.voters == %s", where, size)
		panels, err := s.mapPanels(&f, index)
		if err != nil {
			return nil, err
		}
		for _, p := range panels {
			if p.Title != "" {
				p.Title = ", " + p.Title
			}
			p.Title = s.valueName("cluster.voters", size) + p.Title
			all = append(all, p)
		}
	}
	return all, nil
}

// mapPanels returns the panels of a table whose rows are the partitions of a fault, and adds the graphs.
func (s *Source) mapPanels(f *Figure, index int) (all []MapPanel, err error) {
	cells, err := s.Placed(f)
	if err != nil || len(cells) == 0 {
		return nil, err
	}
	graphs := map[[2]string]Partition{} // by panel and row
	for _, c := range cells {
		set := settings.Of(c.Cell.Settings)
		if index >= len(set.Faults) || set.Cluster.Voters > 32 {
			return nil, fmt.Errorf("the manifest lacks the partition of a cell of %s", c.Cell.System)
		}
		spec := set.Faults[index]
		p := Partition{partition.Of(spec.Groups, set.Cluster.Voters), spec.Target.Who == fault.Leader, set.Cluster.Observers > 0}
		at := [2]string{c.Panel, f.labelOf(s.termOf(f, f.X, dimensionValue(&verdict.Cell{Swept: c.Cell.Swept}, f.X)))}
		if other, ok := graphs[at]; ok && (!slices.Equal(other.Graph, p.Graph) || other.HasLeader != p.HasLeader) {
			return nil, fmt.Errorf(`%s means different partitions in one panel; use panel = "case"`, at[1])
		}
		graphs[at] = p
	}
	panels, err := s.Panels(f)
	for _, p := range panels {
		m := MapPanel{Panel: p}
		for _, row := range p.Rows {
			m.Partitions = append(m.Partitions, graphs[[2]string{p.Title, row}])
		}
		all = append(all, m)
	}
	return all, err
}
