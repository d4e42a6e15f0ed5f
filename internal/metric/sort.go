package metric

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// SortBy sorts items by a key, and keeps the order of equal ones. It is several times as fast as slices.SortFunc, because
// the first two digits in which the keys differ put most items in their places.
func SortBy[T any](items []T, key func(T) uint64) {
	const few = 200
	var differing, last uint64
	isSorted := true
	for i := range items {
		k := key(items[i])
		if i > 0 {
			differing, isSorted = differing|(k^last), isSorted && last <= k
		}
		last = k
	}
	if isSorted {
		return
	}
	if len(items) <= few {
		slices.SortStableFunc(items, func(a, b T) int { return cmp.Compare(key(a), key(b)) })
		return
	}
	shift := max(0, bits.Len64(differing)-2*digitBits)
	buffer := make([]T, len(items))
	sortByDigit(items, buffer, key, shift)
	sortByDigit(buffer, items, key, shift+digitBits)
	for from, to := 0, 1; from < len(items); from, to = to, to+1 {
		for digits := key(items[from]) >> shift; to < len(items) && key(items[to])>>shift == digits; {
			to++
		}
		if to-from > 1 {
			SortBy(items[from:to], key)
		}
	}
}

const digitBits = 11

func sortByDigit[T any](from, to []T, key func(T) uint64, shift int) {
	var next [1 << digitBits]int
	for i := range from {
		next[key(from[i])>>shift%(1<<digitBits)]++
	}
	position := 0
	for digit, n := range next {
		next[digit], position = position, position+n
	}
	for i := range from {
		digit := key(from[i]) >> shift % (1 << digitBits)
		to[next[digit]] = from[i]
		next[digit]++
	}
}

// FloatKey returns a key that rises with a number, which must not be NaN.
func FloatKey(x float64) uint64 {
	if x < 0 {
		return ^math.Float64bits(x)
	}
	return math.Float64bits(x) | 1<<63
}

// IntKey is like FloatKey.
func IntKey(n int) uint64 { return uint64(n) ^ 1<<63 }
