package figure

import (
	"slices"

	"raftzab/analysis/verdict"
)

// If x is a measurement, as in latency against throughput, the dimension layout.x no longer gives the positions. It is the key
// that traces the line: its values order the points.

// trace lets only numeric keys trace lines.
func (l *layout) trace(f *Figure) {
	if l.x != "" && !isNumericKey(l.cells, l.x) && l.isNumericWhereItVaries() {
		l.followOwnKeys(append([]string{l.x}, l.freeSweptKeys(f)...))
		return
	}
	l.separateCategories(f)
	l.followOwnKeys(l.freeSweptKeys(f))
}

// isNumericWhereItVaries reports whether only systems that run without the key l.x keep it from being numeric.
func (l *layout) isNumericWhereItVaries() bool {
	var varying []*verdict.Cell
	for _, cells := range l.cellsBySystem() {
		if distinctValues(cells, l.x) > 1 {
			varying = append(varying, cells...)
		}
	}
	return varying != nil && isNumericKey(varying, l.x)
}

func (l *layout) cellsBySystem() map[string][]*verdict.Cell {
	bySystem := map[string][]*verdict.Cell{}
	for _, c := range l.cells {
		bySystem[c.System] = append(bySystem[c.System], c)
	}
	return bySystem
}

// freeSweptKeys returns the keys that could trace a line instead of x.
func (l *layout) freeSweptKeys(f *Figure) []string {
	return slices.DeleteFunc(slices.Clone(l.swept), func(key string) bool { return !l.isFree(f, key) || f.pools(key) })
}

// separateCategories turns the values of x into named series unless they are numbers, because a line would suggest
// values between them. Lines then follow the first numeric key that is free, if there is one.
func (l *layout) separateCategories(f *Figure) {
	if l.x == "" || isNumericKey(l.cells, l.x) {
		return
	}
	l.by, l.x = append(l.by, l.x), ""
	canTrace := func(key string) bool { return slices.Contains(l.freeSweptKeys(f), key) && isNumericKey(l.cells, key) }
	if i := slices.IndexFunc(l.by, canTrace); i >= 0 {
		l.x = l.by[i]
		l.by = slices.Delete(l.by, i, i+1)
	}
}

// followOwnKeys gives each system of a line with a measured x its own swept key, if the key l.x does not vary for it.
// A variant's parameter and Raft's timeout then trace one curve each.
func (l *layout) followOwnKeys(candidates []string) {
	if l.x == "" || l.comparison.spans("system") {
		return
	}
	bySystem := l.cellsBySystem()
	l.along = map[string]string{}
	for system, cells := range bySystem {
		i := slices.IndexFunc(candidates, func(key string) bool { return distinctValues(cells, key) > 1 && isNumericKey(cells, key) })
		if i >= 0 && (candidates[i] == l.x || distinctValues(cells, l.x) <= 1) {
			l.along[system] = candidates[i]
		}
	}
	isTraced := func(key string) (is bool) { // by all systems for which it varies
		for system, cells := range bySystem {
			if l.along[system] == key {
				is = true
			} else if distinctValues(cells, key) > 1 {
				return false
			}
		}
		return is
	}
	l.by, l.pooled = slices.DeleteFunc(l.by, isTraced), slices.DeleteFunc(l.pooled, isTraced)
}
