// Package spelling finds the name that a user probably meant.
package spelling

// Nearest returns the known name with the smallest edit distance from name. The first name wins a tie.
func Nearest(name string, known []string) string {
	best, bestDistance := "", 0
	for _, k := range known {
		if d := Distance(name, k); best == "" || d < bestDistance {
			best, bestDistance = k, d
		}
	}
	return best
}

// Distance returns the Levenshtein distance of two strings. It compares only the first 64 bytes, to bound
// the time.
func Distance(a, b string) int {
	a, b = a[:min(len(a), 64)], b[:min(len(b), 64)]
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			substitute := diagonal
			if a[i] != b[j] {
				substitute++
			}
			diagonal = row[j+1]
			row[j+1] = min(substitute, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
