package table

import (
	"cmp"
	"slices"
	"strings"

	"raftzab/internal/text/terminal"
)

// baselinesOf returns the row with which each row is compared, or the row itself. The baseline is the first system at the
// same settings. A system that is alone there is compared with its first case, or else along a swept key. The modes
// always stay apart, so that a model is never ranked against real servers.
func baselinesOf(names []terminal.Column) []int {
	baselines, dimensions := groupsOf(names), dimensionsOf(names)
	sizes := map[int]int{}
	for _, first := range baselines {
		sizes[first]++
	}
	for i := range baselines {
		isAlone := sizes[baselines[i]] == 1
		for _, d := range dimensions {
			for j := 0; isAlone && j < len(baselines); j++ {
				if differOnlyIn(names, d, i, j) {
					baselines[i], isAlone = min(i, j), false
				}
			}
		}
	}
	return baselines
}

// groupsOf returns for each row the first row at the same settings. A swept key that some system lacks, such as
// raft.prevote, creates variants of the other systems, which compete in one group.
func groupsOf(names []terminal.Column) (firsts []int) {
	cases := slices.DeleteFunc(slices.Clone(names), func(c terminal.Column) bool { return c.Header != "mode" && c.Header != "case" })
	isVariant := map[[2]string]bool{} // by case and key
	for _, c := range names {
		for i, text := range c.Texts {
			if text == "" {
				isVariant[[2]string{labelOf(cases, row{cell: i}), c.Header}] = true
			}
		}
	}
	var labels []string
	for i := range names[0].Texts {
		varies := func(c terminal.Column) bool { return isVariant[[2]string{labelOf(cases, row{cell: i}), c.Header}] }
		labels = append(labels, labelOf(slices.DeleteFunc(slices.Clone(names[1:]), varies), row{cell: i}))
		firsts = append(firsts, slices.Index(labels, labels[i]))
	}
	return firsts
}

// dimensionsOf returns the columns along which a system can be compared with itself, the best first.
func dimensionsOf(names []terminal.Column) []int {
	var dimensions []int
	for d, c := range names {
		if c.Header != "mode" && c.Header != "system" {
			dimensions = append(dimensions, d)
		}
	}
	rank := func(d int) int { // a key with few values is more likely a choice, and one with many an axis
		if isName(names[d]) {
			return 0
		}
		return len(slices.Compact(slices.Sorted(slices.Values(names[d].Texts))))
	}
	slices.SortStableFunc(dimensions, func(a, b int) int { return rank(a) - rank(b) })
	return dimensions
}

// isName reports whether a column is no swept key, and no mode.
func isName(c terminal.Column) bool { return c.Header == "system" || c.Header == "case" }

// differOnlyIn reports whether two rows differ in one column alone. A swept key has no value for a system that it
// does not affect.
func differOnlyIn(names []terminal.Column, d, i, j int) bool {
	for k, c := range names {
		a, b := c.Texts[i], c.Texts[j]
		if differs := a != b && (isName(c) || (a != "" && b != "")); differs != (k == d) {
			return false
		}
	}
	return true
}

// inGroups returns the rows in an order in which the systems with the same settings stand together, as do the variants of
// each system.
func (s *summary) inGroups(groups []int) (order []int) {
	var firstVariants []int
	for i, group := range groups {
		first := group
		for groups[first] != group || s.specs[first].System != s.specs[i].System {
			first++
		}
		order, firstVariants = append(order, i), append(firstVariants, first)
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Or(groups[a]-groups[b], firstVariants[a]-firstVariants[b]) })
	return order
}

// nameOfBaseline says what distinguishes a baseline from the rows that are compared with it, as in "raft", "fsync 1ms" or
// "raft, prevote true".
func nameOfBaseline(names []terminal.Column, baselines []int, base int) string {
	var parts []string
	for _, c := range names {
		for i, text := range c.Texts {
			if own := c.Texts[base]; baselines[i] == base && own != "" && own != text {
				parts = append(parts, strings.TrimPrefix(shortKey(c.Header)+" "+own, "system "))
				break
			}
		}
	}
	return strings.Join(parts, ", ")
}
