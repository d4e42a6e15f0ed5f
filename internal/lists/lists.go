// Package lists removes repetitions from slices. The results keep the order of first occurrence, so output is deterministic.
package lists

import "slices"

// AppendNew appends the items that a list lacks. It searches the list for each, so it suits short lists.
func AppendNew[S ~[]T, T comparable](list S, items ...T) S {
	for _, x := range items {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	return list
}

// Distinct returns the different keys of some items.
func Distinct[T any, K comparable](items []T, keyOf func(T) K) []K {
	keys, _ := GroupBy(items, keyOf)
	return keys
}

// GroupBy returns the different keys of some items, and the items that have each key.
func GroupBy[T any, K comparable](items []T, keyOf func(T) K) (keys []K, groups map[K][]T) {
	groups = map[K][]T{}
	for _, x := range items {
		key := keyOf(x)
		if groups[key] == nil {
			keys = append(keys, key)
		}
		groups[key] = append(groups[key], x)
	}
	return keys, groups
}

// Unique returns the different items.
func Unique[T comparable](items []T) []T { return Distinct(items, func(x T) T { return x }) }
