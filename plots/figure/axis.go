package figure

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// The type of a swept key decides whether its values have positions on an axis, and what these positions mean:
//
//	number        the number
//	duration      its length in ms
//	range         its minimum, or its width if all ranges have the same minimum
//	distribution  its mean, or what defines it instead; a measured one has no position
//
// The values of all other types are categories, even if they look like numbers. Figures do not know the types of cases and of
// a registered system's parameters, so these get the first type that accepts all their values.

// A position is where a value lies on an axis.
type position struct {
	at, width float64
	statistic string // what at is of a range or a distribution
}

// A valueType parses the values of the keys that have it.
type valueType struct {
	fields []reflect.Type
	unit   string
	parse  func(text []byte) (position, error)
}

var valueTypes = []valueType{
	{[]reflect.Type{reflect.TypeFor[int](), reflect.TypeFor[float64]()}, "", parseNumber},
	{[]reflect.Type{reflect.TypeFor[settings.Duration]()}, " (ms)", parseDuration},
	{[]reflect.Type{reflect.TypeFor[settings.Range]()}, " (ms)", parseRange},
	{[]reflect.Type{reflect.TypeFor[random.Distribution]()}, " (ms)", parseDistribution},
}

func parseNumber(text []byte) (position, error) {
	x, err := strconv.ParseFloat(string(text), 64)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		err = errNotFinite
	}
	return position{at: x}, err
}

func parseDuration(text []byte) (position, error) {
	var d settings.Duration
	err := d.UnmarshalText(text)
	return position{at: settings.Milliseconds(d)}, err
}

func parseRange(text []byte) (position, error) {
	var r settings.Range
	err := r.UnmarshalText(text)
	return position{settings.Milliseconds(r.Min), settings.Milliseconds(r.Max - r.Min), "minimum"}, err
}

func parseDistribution(text []byte) (position, error) {
	var d random.Distribution
	err := d.UnmarshalText(text)
	switch {
	case d.Shape == random.Constant:
		return position{at: settings.Milliseconds(d.A)}, err
	case d.Shape == random.Lognormal:
		return position{at: settings.Milliseconds(d.A), statistic: "median"}, err
	case d.Shape == random.Pareto && d.Sigma <= 1: // It has no mean.
		return position{at: settings.Milliseconds(d.A), statistic: "minimum"}, err
	}
	return position{at: settings.Milliseconds(d.Mean()), statistic: "mean"}, err
}

// positionsOf returns the positions of some values of a key, or nil if they are categories.
func positionsOf(key string, values []string) (*valueType, []position) {
	field, isKnown := settings.FieldOrProductsField(key)
	for i, t := range valueTypes {
		if isKnown && !slices.Contains(t.fields, field.Type) {
			continue
		}
		all := []position{}
		for _, value := range values {
			if p, err := t.parse([]byte(value)); err == nil {
				all = append(all, p)
			}
		}
		if len(all) == len(values) {
			return &valueTypes[i], all
		}
	}
	return nil, nil
}

// InOrder sorts the values of a key by their positions. Categories keep their order.
func InOrder(key string, values []string) []string {
	_, positions := positionsOf(key, values)
	at := map[string]position{}
	for i, p := range positions {
		at[values[i]] = p
	}
	return slices.SortedStableFunc(slices.Values(values), func(a, b string) int {
		return cmp.Or(cmp.Compare(at[a].at, at[b].at), cmp.Compare(at[a].width, at[b].width))
	})
}

// IsShareKey reports whether the values of a key are fractions.
func IsShareKey(key string) bool {
	field, _ := settings.FieldOrProductsField(key)
	return field.Tag.Get("unit") == "probability"
}

// Size returns the number that represents a value of a swept key. Durations are in milliseconds. Size returns
// NaN if the value is not numeric.
func Size(value string) float64 { return axisOfKey("", []string{value}).place(value) }

// AxisOf returns the name of an axis with some values of a key, and what places a value on it. That is nil for categories.
func AxisOf(key string, values []string) (name string, place func(string) float64) {
	a := axisOfKey(key, values)
	if a.values == nil {
		return a.name, nil
	}
	return a.name, a.place
}

// An axis places the values of a dimension. Its name says what the positions are.
type axis struct {
	name    string
	values  *valueType // nil for categories
	byWidth bool
}

func axisOfKey(key string, values []string) axis {
	t, positions := positionsOf(key, values)
	a := axis{name: KeyName(key), values: t}
	if t == nil {
		return a
	}
	var statistics []string
	var minima []float64 // of the ranges that have a width
	for _, p := range positions {
		if p.statistic != "" {
			statistics = lists.AppendNew(statistics, p.statistic)
		}
		if p.width > 0 {
			minima = append(minima, p.at)
		}
	}
	a.byWidth = len(minima) > 1 && slices.Min(minima) == slices.Max(minima)
	switch {
	case a.byWidth:
		a.name = "spread of " + a.name + "s"
	case len(statistics) > 1:
		a.name = "typical " + a.name
	case len(statistics) == 1:
		a.name = statistics[0] + " " + a.name
	}
	a.name += t.unit
	return a
}

// place returns the position of a value, or NaN if it has none.
func (a axis) place(value string) float64 {
	if a.values == nil {
		return math.NaN()
	}
	switch p, err := a.values.parse([]byte(value)); {
	case err != nil:
		return math.NaN()
	case a.byWidth:
		return p.width
	default:
		return p.at
	}
}

// axisOf returns the axis for the values that some placements have in a dimension.
func (s *Source) axisOf(key string, placements []placement) axis {
	values := map[string]bool{}
	for _, p := range placements {
		if p.along == "" && p.x != "" {
			values[p.x] = true
		}
	}
	a := axisOfKey(key, slices.Sorted(maps.Keys(values)))
	a.name = s.WithOwner(key, a.name)
	if len(placements) > 0 {
		a.name = withServers(a.name, key, settings.Of(placements[0].series.Cell))
	}
	return a
}

// withServers adds the servers of a [[node]] section to the name of its key's axis.
func withServers(name, key string, s *settings.Settings) string {
	var i int
	if _, err := fmt.Sscanf(key, "node[%d]", &i); err != nil || i >= len(s.Nodes) {
		return name
	}
	ids := strings.Fields(strings.Trim(fmt.Sprint(s.Nodes[i].ID), "[]"))
	servers := " of server "
	if len(ids) > 1 {
		servers = " of servers "
	}
	at := lastUnit.FindStringIndex(name)[0]
	return name[:at] + servers + prose.List(ids) + name[at:]
}

// valuesIn returns the distinct values that some cells have in a dimension.
func valuesIn(cells []*verdict.Cell, key string) []string {
	seen := map[string]bool{}
	for _, c := range cells {
		seen[dimensionValue(c, key)] = true
	}
	delete(seen, "")
	return slices.Sorted(maps.Keys(seen))
}

// isNumericKey reports whether all values of a dimension have a position.
func isNumericKey(cells []*verdict.Cell, key string) bool {
	return axisOfKey(key, valuesIn(cells, key)).values != nil
}

// sharedPosition names two values of a numeric key that an axis cannot tell apart, such as two delays with the same mean.
// It returns "" if there are none.
func sharedPosition(cells []*verdict.Cell, key string) string {
	values := valuesIn(cells, key)
	a, first := axisOfKey(key, values), map[float64]string{}
	for _, value := range values {
		at := a.place(value)
		first[at] = cmp.Or(first[at], value)
		if first[at] != value && a.values != nil {
			return fmt.Sprintf("%s and %s both lie at %s", first[at], value, number.Setting(at))
		}
	}
	return ""
}

var lastUnit = regexp.MustCompile(`( \([^()]*\))?$`)
