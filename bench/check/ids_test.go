package check

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestAnIDListAgreesWithASlice(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var list idList
		var want []EntryID
		last := at(1, 0)
		for range 40 {
			switch k := rng.IntN(len(want) + 1); rng.IntN(20) {
			case 0:
				list.keepFirst(k)
				want = want[:k]
			case 1:
				list.dropFirst(k)
				want = want[k:]
			case 2:
				last = at(last.Epoch+1, rng.Uint64N(last.Index+2))
			case 3:
				last.Index++
			default:
				last.Index++
				list.add(last)
				want = append(want, last)
			}
			for i, id := range want {
				if got := list.at(i + 1); got != id || list.count() != len(want) {
					t.Fatalf("ID %d of %v is %v, want %v", i+1, list, got, want)
				}
			}
			id := at(rng.Uint64N(last.Epoch+2), rng.Uint64N(last.Index+2))
			k, found := slices.BinarySearchFunc(want, id, EntryID.Compare)
			if found {
				k++
			}
			if got, ok := list.countUpTo(id); got != k || ok != found {
				t.Fatalf("%v has %d IDs up to %v (%t), want %v", list, got, id, ok, want)
			}
		}
	}
}
