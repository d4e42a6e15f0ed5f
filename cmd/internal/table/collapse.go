package table

import "slices"

// collapse merges the rows that are equal for all systems. One section keeps its rows, so that the table names its cells.
func (s *summary) collapse(all []section, groups []int) {
	isUniform := func(part section) bool { return len(part.rows) == len(s.specs) && areEqual(part.rows) }
	naming := max(0, slices.IndexFunc(all, func(part section) bool { return !isUniform(part) }))
	for k, part := range all {
		switch {
		case k == naming:
		case isUniform(part):
			value := sharedValue(part.rows)
			if !part.rows[0].isNone && part.rows[0].trials != "" {
				value += " (n = " + part.rows[0].trials + ")"
			}
			all[k] = section{heading: part.heading + ": " + value + ", the same for all"}
		default:
			all[k].rows = mergeSystems(part.rows, groups)
		}
	}
}

// mergeSystems replaces the systems with the same settings by one row, if they are all equal.
func mergeSystems(rows []row, groups []int) (merged []row) {
	for len(rows) > 0 {
		first, n := rows[0], 1
		for n < len(rows) && groups[rows[n].cell] == first.cell {
			first.alsoFor = append(first.alsoFor, rows[n].cell)
			n++
		}
		if areEqual(rows[:n]) {
			first.value = sharedValue(rows[:n])
			merged = append(merged, first)
		} else {
			merged = append(merged, rows[:n]...)
		}
		rows = rows[n:]
	}
	return merged
}

// areEqual reports whether several rows have the same value. Equal bounds can hide different values.
func areEqual(rows []row) bool {
	differs := func(r row) bool {
		return r.isOpen || unsigned(r.value) != unsigned(rows[0].value) || r.trials != rows[0].trials
	}
	return len(rows) > 1 && !slices.ContainsFunc(rows, differs)
}

// sharedValue returns the value of equal rows, with the warning signs of them all.
func sharedValue(rows []row) string {
	var values []string
	for _, r := range rows {
		values = append(values, r.value)
	}
	return unsigned(values[0]) + signsOf(values...)
}
