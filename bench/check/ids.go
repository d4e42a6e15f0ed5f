package check

import (
	"slices"
	"sort"

	"raftzab/protocols"
)

// An idList is an ascending list of entry IDs. It stores consecutive IDs of one epoch as one run, so its size
// does not depend on the number of entries.
type idList []idRun

type idRun struct {
	last protocols.EntryID
	end  int // number of IDs in the list up to and including last
}

// count returns the number of IDs.
func (l idList) count() int {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].end
}

// add appends id, which must be greater than all IDs in the list.
func (l *idList) add(id protocols.EntryID) {
	if n := len(*l); n > 0 {
		if r := &(*l)[n-1]; r.last.Epoch == id.Epoch && r.last.Index+1 == id.Index {
			r.last.Index++
			r.end++
			return
		}
	}
	*l = append(*l, idRun{id, l.count() + 1})
}

// countUpTo returns the number of IDs up to and including id. It also reports whether id is in the list.
func (l idList) countUpTo(id protocols.EntryID) (k int, found bool) {
	i := len(l) - 1
	if i < 0 || l[i].last.Less(id) {
		return l.count(), false
	}
	if i > 0 && !l[i-1].last.Less(id) { // id is usually in the last run
		i = sort.Search(i, func(i int) bool { return !l[i].last.Less(id) })
	}
	r, before := &l[i], l[:i].count()
	if later := r.last.Index - id.Index; r.last.Epoch == id.Epoch && later < uint64(r.end-before) {
		return r.end - int(later), true
	}
	return before, false
}

// runOf returns the index of the run that has the k-th ID, counted from 1.
func (l idList) runOf(k int) int {
	return sort.Search(len(l)-1, func(i int) bool { return l[i].end >= k })
}

// at returns the k-th ID, counted from 1. It returns the zero ID if k is 0.
func (l idList) at(k int) (id protocols.EntryID) {
	if k > 0 {
		r := &l[l.runOf(k)]
		id = protocols.EntryID{Epoch: r.last.Epoch, Index: r.last.Index - uint64(r.end-k)}
	}
	return id
}

// keepFirst removes all IDs except the first k.
func (l *idList) keepFirst(k int) {
	if k == 0 {
		*l = (*l)[:0]
		return
	}
	*l = append((*l)[:l.runOf(k)], idRun{l.at(k), k})
}

// dropFirst removes the first k IDs.
func (l *idList) dropFirst(k int) {
	*l = slices.DeleteFunc(*l, func(r idRun) bool { return r.end <= k })
	for i := range *l {
		(*l)[i].end -= k
	}
}
