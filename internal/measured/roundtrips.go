package measured

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/spelling"
)

// RoundTrips are the round-trip times between some regions of a table.
type RoundTrips struct {
	Description
	Count int // number of times in the file, for any regions

	times map[[2]string]time.Duration
}

// Between returns the round-trip time from one region to another. If the table has only the other direction,
// Between returns that time. The result ok is false only within a region that has no time.
func (t *RoundTrips) Between(from, to string) (rtt time.Duration, ok bool) {
	rtt, ok = t.times[[2]string{from, to}]
	if !ok {
		rtt, ok = t.times[[2]string{to, from}]
	}
	return rtt, ok
}

// String describes t in one line.
func (t *RoundTrips) String() string {
	return fmt.Sprintf("%s: %s, %s in %s", t.File, t.Format, prose.Counted(t.Count, "time"), t.Unit)
}

// A link is the cell of a table for two regions, which have the names of the table.
type link struct {
	from, to string
	cell
	meaning
}

// ReadRoundTrips returns the times between the given regions. The text of the file is a matrix, several
// matrices, or a list of pairs.
func ReadRoundTrips(name, text string, regions []string) (*RoundTrips, error) {
	f, err := clean(name, text, false)
	if err != nil {
		return nil, err
	}
	if kind := f.recognize(Delay); kind.program != "" {
		return nil, cmp.Or(f.checkPurpose(kind, Delay), f.errorf(0,
			`is the output of %s, which has no regions; use delay = "%v" instead, in [network] or in a [[link]]`,
			kind.program, Reference{File: f.name}))
	}
	t, err := f.parseTable()
	if err != nil {
		return nil, err
	}
	f.warnOfPeerProbes(f.stamped)
	regions = lists.Unique(regions)
	format := "list of pairs"
	wanted := func(name string) bool {
		return slices.ContainsFunc(regions, func(r string) bool { return strings.EqualFold(r, name) })
	}
	links, err := t.parsePairs(regions, wanted)
	if links == nil && err == nil {
		links, err = t.parseMatrices(wanted)
		if pairs := splitPairs(links, wanted); pairs != nil {
			links = pairs
		} else {
			format = "matrix"
		}
	}
	if err != nil {
		return nil, err
	}
	if len(links) == 0 {
		return nil, f.errorf(0, "has no times between regions; use a header with the regions and one row for each, or the columns from, to and rtt_ms")
	}
	r := &RoundTrips{times: map[[2]string]time.Duration{}}
	var cells []cell
	for i := range links {
		links[i].text = cellRemark.ReplaceAllString(links[i].text, "")
		if isValue(links[i].text) {
			cells = append(cells, links[i].cell)
		}
	}
	mark, err := t.findDecimalMark(cells)
	if err != nil {
		return nil, err
	}
	byPair, err := t.matchRegions(links, regions)
	if err != nil {
		return nil, err
	}
	var units unitSet
	for _, from := range regions {
		for _, to := range regions {
			spans, err := t.parseLinks(byPair[[2]string{from, to}], mark, &units)
			if err != nil {
				return nil, err
			}
			if spans != nil {
				r.times[[2]string{from, to}] = t.combine(spans, from, to, format == "matrix")
			}
		}
	}
	if err := t.checkPairs(r, regions, byPair); err != nil {
		return nil, err
	}
	if units == nil {
		units.add(cmp.Or(links[0].unit, time.Millisecond))
	}
	r.Description, r.Count = f.describe(format, units.String()), len(cells)
	return r, nil
}

// cellRemark matches an approximation sign, and an uncertainty or a footnote mark after a time.
var cellRemark = newPattern(`^[~≈] *| *(\(? *(±|\+/-) *[\d.,]+ *\)|(±|\+/-) *[\d.,]+|[†‡¹²³]|\[\d\])`)

// parseLinks returns the round-trip times in the cells of one pair. It omits cells without data.
func (t *table) parseLinks(links []link, mark byte, units *unitSet) (spans []span, err error) {
	for _, l := range links {
		if isMissing(l.text) {
			continue
		}
		text, below := strings.CutPrefix(l.text, "<")
		rtt, unit, err := parseTime(strings.TrimSpace(text), cmp.Or(l.unit, time.Millisecond), mark)
		if err != nil {
			return nil, t.errorf(l.line, "%v", err)
		}
		if rtt == 0 {
			continue
		}
		units.add(unit)
		if below {
			t.warn("has %q in line %d, which counts as %s", l.text, l.line, Milliseconds(rtt))
		}
		if _, own := splitUnit(text); own == 0 && l.unit == 0 {
			t.warn(`names no unit, so its times count as ms; add "# round trips in ms" above the table to confirm this`)
		}
		if l.path == oneWay {
			t.note("the table has one-way delays, so a round trip is twice as long")
			rtt *= 2
		}
		spans = append(spans, span{rtt, rtt, 1})
	}
	return spans, nil
}

// combine returns the time of a pair that can occur several times. Among matrices the first one wins, because
// providers put the newest data on top.
func (t *table) combine(spans []span, from, to string, matrix bool) time.Duration {
	switch first := spans[0]; {
	case !slices.ContainsFunc(spans, func(s span) bool { return s != first }):
	case matrix:
		t.warn("has different times for the same regions; those of the first matrix are used")
	default:
		t.warn("has %d times from %s to %s; their median is used", len(spans), from, to)
		return median(spans)
	}
	return spans[0].low
}

// checkPairs returns an error if two regions have no time, and warns of times that are not plausible.
func (t *table) checkPairs(r *RoundTrips, regions []string, byPair map[[2]string][]link) error {
	for i, a := range regions {
		for _, b := range regions[:i] {
			there, ok := r.Between(a, b)
			back, _ := r.Between(b, a)
			cells := slices.Concat(byPair[[2]string{b, a}], byPair[[2]string{a, b}])
			zero := slices.IndexFunc(cells, func(l link) bool { return !isMissing(l.text) })
			switch {
			case !ok && zero >= 0:
				return t.errorf(cells[zero].line, "0 between %s and %s means that there is no data; give their time, or choose other regions", b, a)
			case !ok:
				return t.errorf(0, "has no time between %s and %s; add it, or choose other regions", a, b)
			case max(there, back) > 2*min(there, back):
				t.warn("has %s from %s to %s, but %s back; check that each time is in its column", Milliseconds(there), a, b, Milliseconds(back))
			case max(r.times[[2]string{a, a}], r.times[[2]string{b, b}]) > 2*there:
				t.warn("has a longer time within %s or %s than between them; check that each time is in its column", a, b)
			case there > 2*time.Second, there < time.Millisecond/2 && cells[0].unit == 0:
				t.warn("has %s between %s and %s; if the unit is wrong, write it into the header, as in \"round trip in s\"", Milliseconds(there), b, a)
			}
		}
	}
	return nil
}

// matchRegions returns the links for each pair of the given regions.
func (t *table) matchRegions(links []link, regions []string) (map[[2]string][]link, error) {
	sides := [2][]string{lists.Distinct(links, func(l link) string { return l.from }), lists.Distinct(links, func(l link) string { return l.to })}
	regionsOf := map[string][]string{} // by the name in the table
	for _, region := range regions {
		names, err := t.namesFor(region, sides)
		if err != nil {
			return nil, err
		}
		if names == nil {
			err := t.errorf(0, "has no region %q; the closest match is %s", region, spelling.Nearest(region, slices.Concat(sides[0], sides[1])))
			if len(regions) > 1 {
				return nil, err
			}
			t.warn("has no region %q, so the table is not used", region)
		}
		for _, name := range names {
			regionsOf[name] = append(regionsOf[name], region)
		}
	}
	byPair := map[[2]string][]link{}
	for _, l := range links {
		for _, from := range regionsOf[l.from] {
			for _, to := range regionsOf[l.to] {
				byPair[[2]string{from, to}] = append(byPair[[2]string{from, to}], l)
			}
		}
	}
	return byPair, nil
}

// namesFor returns the names that the table has for a region. The sides are the names of the sources and of
// the destinations. A side can have the region's name as a part of a longer name.
func (t *table) namesFor(region string, sides [2][]string) (names []string, err error) {
	same := func(name string) bool { return strings.EqualFold(name, region) }
	for i, side := range sides {
		found := filter(side, same)
		if found != nil {
			names = append(names, found...)
			continue
		}
		if other := sides[1-i]; slices.ContainsFunc(other, same) { // each other name of that side is another region
			side = filter(side, func(name string) bool { return !slices.Contains(other, name) })
		}
		for _, matches := range []func(string) bool{
			func(name string) bool { return squeeze(name) == squeeze(region) },
			func(name string) bool { return slices.Contains(partsOf(name), region) },
			func(name string) bool {
				return slices.ContainsFunc(partsOf(name), func(part string) bool { return squeeze(part) == squeeze(region) })
			},
		} {
			if found == nil && squeeze(region) != "" {
				found = filter(side, matches)
			}
		}
		names = append(names, found...)
		if len(lists.Distinct(found, squeeze)) > 1 {
			return nil, t.errorf(0, "has several regions that match %q; use one of %s", region, list(found))
		}
	}
	names = lists.Unique(names)
	if long := filter(names, func(name string) bool { return !same(name) }); long != nil {
		t.note("%s is %s", region, strings.Join(long, " and "))
	}
	return names, nil
}

var (
	punctuation = newPattern(`[^\pL\d]+`)
	nameDivider = newPattern(`[()\[\]/,:]| [-–] `)
	regionCode  = newPattern(`^(.*\p{Lu}.*?) ?\b([a-z][a-z\d-]+)$|^([a-z]+-[a-z\d-]+) (.*\p{Lu}.*)$`)
)

// squeeze removes the case, the spaces and the punctuation from a name. An address keeps its punctuation, and so do adjacent
// numbers, because 10.0.1.11 is not 10.0.11.1, and db-1-1 is not db-11.
func squeeze(name string) (squeezed string) {
	const digits = "0123456789"
	if host, port := splitAddress(name); host != "" {
		return host + " " + port
	}
	for _, part := range punctuation.Split(strings.ToLower(name), -1) {
		if strings.IndexAny(part, digits) == 0 && strings.TrimRight(squeezed, digits) != squeezed {
			squeezed += "-"
		}
		squeezed += part
	}
	return squeezed
}

// partsOf returns the parts of a long name. "US East (Ohio) us-east-2" has the parts "US East", "Ohio",
// "us-east-2" and "US East (Ohio)".
func partsOf(name string) []string {
	if host, _ := splitAddress(name); host != "" {
		return []string{host}
	}
	parts := nameDivider.Split(name, -1)
	if m := regionCode.FindStringSubmatch(name); m != nil {
		parts = append(parts, m[1:]...)
	}
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}
