package results

import (
	"iter"
	"math"
	"slices"
	"sort"
)

// Rows holds trials by column, in the order in which they were added. A column takes memory only where its values differ, so a
// row needs tens of bytes instead of a kilobyte. The zero value is empty.
type Rows struct {
	blocks []*block
	ends   []int    // ends[i] counts the rows up to the end of blocks[i]
	open   *builder // of the last block; nil if that came from other Rows, which share it
}

// RowsOf returns some trials as Rows.
func RowsOf(trials ...Trial) (r Rows) {
	for i := range trials {
		r.Add(&trials[i])
	}
	return r
}

// Add adds a copy of a trial.
func (r *Rows) Add(t *Trial) {
	if r.open == nil {
		r.open = newBuilder()
	}
	if r.open.block == nil || !r.open.accepts(t) {
		r.open.begin(t)
		r.addBlock(r.open.block)
	}
	r.open.add(t)
	r.ends[len(r.ends)-1]++
}

func (r *Rows) addBlock(b *block) {
	r.ends = append(r.ends, r.Len()+len(b.trials))
	r.blocks = append(r.blocks, b)
}

// Append adds all rows of o, which must not grow afterwards.
func (r *Rows) Append(o Rows) {
	for _, b := range o.blocks {
		r.addBlock(b)
	}
	r.open = nil
}

// Len returns the number of rows.
func (r Rows) Len() int {
	if len(r.ends) == 0 {
		return 0
	}
	return r.ends[len(r.ends)-1]
}

// At returns a copy of the i-th row.
func (r Rows) At(i int) *Trial {
	k := sort.SearchInts(r.ends, i+1)
	return r.blocks[k].at(i - r.ends[k] + len(r.blocks[k].trials))
}

// All yields the rows. It reuses one Trial, so a caller must neither keep nor change it.
func (r Rows) All() iter.Seq[*Trial] { return r.each(nil) }

// With is a faster All for a caller that reads only some columns, and their states. The others can be those of another row.
func (r Rows) With(columns ...string) iter.Seq[*Trial] { return r.each(fieldsOf(columns...)) }

func fieldsOf(columns ...string) []int {
	fields := []int{trialFields["states"]}
	for _, name := range columns {
		fields = append(fields, trialFields[name], trialFields[sumOf(name)]) // an unknown name gives the scenario
	}
	return fields
}

func (r Rows) each(fields []int) iter.Seq[*Trial] {
	return func(yield func(*Trial) bool) {
		reader := reader{row: new(Trial)}
		for _, b := range r.blocks {
			reader.open(b, fields)
			for i := range b.trials {
				reader.read(i)
				if !yield(reader.row) {
					return
				}
			}
		}
	}
}

// List returns a copy of all rows.
func (r Rows) List() []Trial {
	list := slices.Grow([]Trial(nil), r.Len())
	for t := range r.All() {
		list = append(list, *t)
	}
	return list
}

// Has reports whether a row meets a condition.
func (r Rows) Has(match func(*Trial) bool) bool {
	for t := range r.All() {
		if match(t) {
			return true
		}
	}
	return false
}

// Count returns the number of rows that meet a condition.
func (r Rows) Count(match func(*Trial) bool) (n int) {
	for t := range r.All() {
		if match(t) {
			n++
		}
	}
	return n
}

// Groups yields runs of adjacent rows, each with its first row. The rows of a group agree in their cell, seed and probes, in
// whether they have failed, and in why they are left out. The first row therefore answers these for all.
func (r Rows) Groups() iter.Seq2[*Trial, Rows] {
	return func(yield func(*Trial, Rows) bool) {
		for i, b := range r.blocks {
			if !yield(&b.first, Rows{blocks: r.blocks[i : i+1 : i+1], ends: []int{len(b.trials)}}) {
				return
			}
		}
	}
}

// InGroups returns the rows of the groups whose first row meets a condition.
func (r Rows) InGroups(match func(first *Trial) bool) (kept Rows) {
	for _, b := range r.blocks {
		if match(&b.first) {
			kept.addBlock(b)
		}
	}
	return kept
}

// A Known is the state of a column in a row that has a value or a bound.
type Known struct {
	Position, Trial int
	State
}

// Known yields what is known of one numeric column, and reads no others.
func (r Rows) Known(column string) iter.Seq[Known] {
	needed := fieldsOf(column)
	return func(yield func(Known) bool) {
		reader := reader{row: new(Trial)}
		for k, b := range r.blocks {
			reader.open(b, needed)
			state, varies := b.first.State(column), reader.varies()
			for i := 0; i < len(b.trials) && (varies || !math.IsNaN(state.Low)); i++ {
				if varies {
					reader.read(i)
					state = reader.row.State(column)
				}
				if !math.IsNaN(state.Low) && !yield(Known{r.ends[k] - len(b.trials) + i, b.trials[i], state}) {
					return
				}
			}
		}
	}
}
