package measured

import (
	"slices"
	"strings"

	"raftzab/internal/lists"
)

// A list of pairs can name each end several times: by host, address, zone and region. This file finds the two columns with the
// names that the user asks for. The header only breaks ties, and gives the direction.

// maxNameColumns bounds the search, because each pair of columns costs a pass over the table.
const maxNameColumns = 12

// A regionMatch says which region a cell names, and how well.
type regionMatch struct {
	region  int
	quality int // 2 for the name itself, 1 for a part of a longer name, 0 for no region
}

func matchRegion(name string, regions []string) regionMatch {
	exact := slices.IndexFunc(regions, func(region string) bool { return strings.EqualFold(region, name) })
	if exact >= 0 {
		return regionMatch{exact, 2}
	}
	parts := lists.Distinct(append(partsOf(name), name), squeeze)
	for i, region := range regions {
		if squeeze(region) != "" && slices.Contains(parts, squeeze(region)) {
			return regionMatch{i, 1}
		}
	}
	return regionMatch{}
}

// A columnPair is a choice of the source and destination columns, with the evidence for it.
type columnPair struct {
	from, to int
	directed bool // the header calls them source and destination
	alike    bool // also, their headers share a word, as in src_region and dst_region
	links    int  // pairs of different regions that share a row; the host and the region of one end never have any
	names    int  // regions in each column, weighted by the quality of the match
}

func (p columnPair) beats(other columnPair) bool {
	switch {
	case p.links != other.links:
		return p.links > other.links
	case p.links > 0 && p.directed != other.directed:
		return p.directed
	case p.names != other.names:
		return p.names > other.names
	}
	return p.links == 0 && p.alike && !other.alike // the error for a misspelled region then suggests a region, not a host
}

func isDirected(header row, from, to int) bool {
	return sourceWords.in(header.at(from)) && destinationWords.in(header.at(to))
}

func ratePair(header row, from, to int, matches map[int][]regionMatch) columnPair {
	links, names := map[[2]int]bool{}, map[[2]int]int{}
	for i, a := range matches[from] {
		b := matches[to][i]
		if a.quality > 0 && b.quality > 0 && a.region != b.region {
			links[[2]int{min(a.region, b.region), max(a.region, b.region)}] = true
		}
		for side, m := range []regionMatch{a, b} {
			key := [2]int{side, m.region}
			names[key] = max(names[key], m.quality)
		}
	}
	pair := columnPair{from: from, to: to, directed: isDirected(header, from, to), links: len(links)}
	pair.alike = pair.directed && vocabulary(wordsOf(header.at(from))).in(header.at(to))
	for _, quality := range names {
		pair.names += quality
	}
	return pair
}

// findRegionColumns returns the columns of the sources and of the destinations. The candidates are the columns with text.
// The result ok is false if the table is no list of pairs.
func findRegionColumns(header row, candidates []int, body []row, regions []string) (from, to int, ok bool) {
	from, to, ok = firstNameColumns(header, candidates, body)
	isRegion := func(name string) bool { return matchRegion(name, regions).quality > 0 }
	if len(candidates) == 2 && ok || !ok && slices.ContainsFunc(header.cells, isRegion) { // a matrix has regions in its header
		return from, to, ok
	}
	candidates = append([]int{from, to}, candidates[:min(len(candidates), maxNameColumns)]...)
	slices.Sort(candidates)
	candidates = slices.Compact(candidates)
	matches, known := map[int][]regionMatch{}, map[string]regionMatch{}
	for _, r := range filter(body, func(r row) bool { return !r.comment }) {
		for _, column := range candidates {
			m, seen := known[r.at(column)]
			if !seen {
				m = matchRegion(r.at(column), regions)
				known[r.at(column)] = m
			}
			matches[column] = append(matches[column], m)
		}
	}
	best := ratePair(header, from, to, matches)
	for i, a := range candidates {
		for _, b := range candidates[i+1:] {
			pair := ratePair(header, a, b, matches)
			if !pair.directed && isDirected(header, b, a) {
				pair = ratePair(header, b, a, matches)
			}
			if pair.beats(best) {
				best = pair
			}
		}
	}
	return best.from, best.to, ok || best.links > 0
}

// findJoinedColumn returns the column with cells such as "us -> eu". It returns -1 if there is none, or if the columns
// from and to have the regions.
func findJoinedColumn(candidates []int, from, to int, body []row, regions []string) int {
	areRegions := func(a, b string) bool {
		return b != "" && matchRegion(a, regions).quality > 0 && matchRegion(b, regions).quality > 0
	}
	for _, column := range candidates[:min(len(candidates), maxNameColumns)] {
		if arrow.MatchString(body[0].at(column)) &&
			slices.ContainsFunc(body, func(r row) bool { return areRegions(splitEnds(r.at(column))) }) &&
			!slices.ContainsFunc(body, func(r row) bool { return areRegions(r.at(from), r.at(to)) }) {
			return column
		}
	}
	return -1
}

// splitEnds returns the two names in "us -> eu". For other text, the second is empty.
func splitEnds(pair string) (from, to string) {
	ends := row{cells: arrow.Split(pair, 2)}
	return ends.at(0), ends.at(1)
}

// firstNameColumns returns the first source and destination of the header, or else the first two columns with text.
func firstNameColumns(header row, candidates []int, body []row) (from, to int, ok bool) {
	named := func(words vocabulary) []int {
		return filter(candidates, func(i int) bool { return words.in(header.at(i)) })
	}
	if from, to := named(sourceWords), named(destinationWords); from != nil && to != nil && from[0] != to[0] {
		return from[0], to[0], true
	}
	// A matrix can also have two columns of text, but they have no name in common.
	from, to = candidates[0], candidates[1]
	sources := map[string]bool{}
	for _, r := range body {
		sources[r.at(from)] = true
	}
	shared := slices.ContainsFunc(body, func(r row) bool { return !r.comment && r.at(to) != "" && sources[r.at(to)] })
	return from, to, to == from+1 && !sources[header.at(to)] && (len(body[0].cells) == 3 || shared)
}
