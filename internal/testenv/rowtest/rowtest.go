// Package rowtest lets a test change rows, which are otherwise fixed once they are added.
package rowtest

import (
	"iter"
	"slices"

	"raftzab/internal/results"
)

// Edit yields each row for changes, which take effect when the loop ends.
func Edit(rows *results.Rows) iter.Seq2[int, *results.Trial] {
	return func(yield func(int, *results.Trial) bool) {
		list := rows.List()
		for i := 0; i < len(list) && yield(i, &list[i]); i++ {
		}
		*rows = results.RowsOf(list...)
	}
}

// Change changes the i-th row.
func Change(rows *results.Rows, i int, change func(*results.Trial)) {
	list := rows.List()
	change(&list[i])
	*rows = results.RowsOf(list...)
}

// Without returns the rows that do not meet a condition.
func Without(rows results.Rows, match func(results.Trial) bool) results.Rows {
	return results.RowsOf(slices.DeleteFunc(rows.List(), match)...)
}
