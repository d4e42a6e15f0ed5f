package results

import (
	"math"
	"reflect"
	"slices"
)

// blockRows is the most rows that a block has, so that one byte can name a value.
const blockRows = 256

// A block stores a few rows of one group by column; see Rows.Groups.
type block struct {
	first    Trial // it also has the value of each column that does not vary
	trials   []int // the number of each trial
	numbers  []varying[Number]
	texts    []varying[string]
	counters [][]Counter // by row; nil if no row has any
}

// A varying is a column whose values differ within a block.
type varying[T any] struct {
	field  int     // in Trial; the numbers of a block are sorted by it
	values []T     // the first value is that of the first row
	codes  []uint8 // by row, the index of its value
}

// A builder adds rows to a block. Its pointers are found only once, so a row needs no reflection.
type builder struct {
	*block
	base, row Trial // the first row of the block, and the one that is being added
	numbers   []source[Number]
	texts     []source[string]
}

// A source points to one field in both rows of a builder.
type source[T any] struct {
	field     int
	base, row *T
}

func newBuilder() *builder {
	b := new(builder)
	b.numbers, b.texts = sourcesOf[Number](b), sourcesOf[string](b)
	return b
}

func sourcesOf[T any](b *builder) (all []source[T]) {
	base, row := reflect.ValueOf(&b.base).Elem(), reflect.ValueOf(&b.row).Elem()
	for field := range tagsOf(row.Type()) {
		if p := fieldOf[T](row, field); p != nil {
			all = append(all, source[T]{field, fieldOf[T](base, field), p})
		}
	}
	return all
}

// fieldOf returns a pointer to a field of a row, or nil if it has another type. An Outcome counts as a string.
func fieldOf[T any](row reflect.Value, field int) *T {
	p := row.Field(field).Addr().Interface()
	if outcome, ok := p.(*Outcome); ok {
		p = (*string)(outcome)
	}
	typed, _ := p.(*T)
	return typed
}

func (b *block) accepts(t *Trial) bool {
	first := &b.first
	return len(b.trials) < blockRows && inSameCell(first, t) && first.Seed == t.Seed && first.Probed == t.Probed &&
		first.runs == t.runs && (first.Outcome == Failed) == (t.Outcome == Failed) && first.LeftOut() == t.LeftOut()
}

// begin starts a block for a row, which add must get next.
func (b *builder) begin(t *Trial) {
	b.base = *t
	b.block = &block{first: *t}
}

func (b *builder) add(t *Trial) {
	b.row = *t
	n := len(b.trials)
	next := 0 // of the columns that vary
	for _, s := range b.numbers {
		isKnown := next < len(b.block.numbers) && b.block.numbers[next].field == s.field
		if !isKnown && isSameNumber(*s.row, *s.base) {
			continue
		}
		if !isKnown {
			b.block.numbers = slices.Insert(b.block.numbers, next, newVarying(s, n))
		}
		b.block.numbers[next].add(*s.row, isSameNumber)
		next++
	}
	for _, s := range b.texts {
		i := slices.IndexFunc(b.block.texts, func(c varying[string]) bool { return c.field == s.field })
		if i < 0 && *s.row != *s.base {
			i, b.block.texts = len(b.block.texts), append(b.block.texts, newVarying(s, n))
		}
		if i >= 0 {
			b.block.texts[i].add(*s.row, func(a, b string) bool { return a == b })
		}
	}
	if t.Counters != nil || b.counters != nil {
		b.counters = append(append(b.counters, make([][]Counter, n-len(b.counters))...), t.Counters)
	}
	b.trials = append(b.trials, t.Trial)
}

// isSameNumber is like ==, but finds None equal to itself.
func isSameNumber(a, b Number) bool {
	return math.Float64bits(float64(a)) == math.Float64bits(float64(b))
}

// newVarying returns a column whose first n rows have the value of the first one.
func newVarying[T any](s source[T], n int) varying[T] {
	return varying[T]{s.field, []T{*s.base}, make([]uint8, n)}
}

// add looks only among the first values, because a column with many seldom repeats one.
func (c *varying[T]) add(x T, isSame func(a, b T) bool) {
	const searched = 8
	code := slices.IndexFunc(c.values[:min(searched, len(c.values))], func(y T) bool { return isSame(x, y) })
	if code < 0 {
		code, c.values = len(c.values), append(c.values, x)
	}
	c.codes = append(c.codes, uint8(code))
}

// at returns a copy of one row. For many rows, a reader is faster.
func (b *block) at(i int) *Trial {
	row := new(b.first)
	row.Trial = b.trials[i]
	fields := reflect.ValueOf(row).Elem()
	for _, c := range b.numbers {
		fields.Field(c.field).SetFloat(float64(c.values[c.codes[i]]))
	}
	for _, c := range b.texts {
		fields.Field(c.field).SetString(c.values[c.codes[i]])
	}
	if b.counters != nil {
		row.Counters = b.counters[i]
	}
	return row
}

// A reader turns a Trial into any row of a block.
type reader struct {
	*block
	row     *Trial
	numbers []target[Number]
	texts   []target[string]
}

// A target is a column, and its field in the row of a reader.
type target[T any] struct {
	varying[T]
	into *T
}

// open prepares the reader for a block. Unless the list of fields is nil, the others keep the values of the first row.
func (r *reader) open(b *block, fields []int) {
	r.block, *r.row = b, b.first
	r.numbers = appendTargets(r.numbers[:0], b.numbers, r.row, fields)
	r.texts = appendTargets(r.texts[:0], b.texts, r.row, fields)
}

func appendTargets[T any](targets []target[T], columns []varying[T], row *Trial, fields []int) []target[T] {
	targets = slices.Grow(targets, len(columns))
	for _, c := range columns {
		if fields == nil || slices.Contains(fields, c.field) {
			targets = append(targets, target[T]{c, fieldOf[T](reflect.ValueOf(row).Elem(), c.field)})
		}
	}
	return targets
}

// varies reports whether read changes more than the number of the trial.
func (r *reader) varies() bool { return len(r.numbers)+len(r.texts)+len(r.counters) > 0 }

func (r *reader) read(i int) {
	r.row.Trial = r.trials[i]
	for k := range r.numbers {
		c := &r.numbers[k]
		*c.into = c.values[c.codes[i]]
	}
	for k := range r.texts {
		c := &r.texts[k]
		*c.into = c.values[c.codes[i]]
	}
	if r.counters != nil {
		r.row.Counters = r.counters[i]
	}
}
