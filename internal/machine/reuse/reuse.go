// Package reuse lets a trial use the memory of the trial before it.
package reuse

import "slices"

// Zeroed returns n zero values. It uses the memory of s if that is large enough. The shorter
// append(s[:0], make([]T, n)...) allocates in a build with the race detector.
func Zeroed[T any](s []T, n int) []T {
	s = slices.Grow(s[:0], n)[:n]
	clear(s)
	return s
}
