package results

import (
	"bufio"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"raftzab/internal/files/owned"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/spreadsheet"
)

// A Writer writes one CSV file, row by row, under a temporary name. Folder.Place renames the file when the
// run ends. Several goroutines can add rows, in any order. The rows are written in the order of their
// positions, so the content does not depend on scheduling.
type Writer[T any] struct {
	mu      sync.Mutex
	name    string // final name, without folder
	file    *os.File
	buffer  *bufio.Writer
	hash    hash.Hash
	row     T            // the row being encoded
	columns []fileColumn // columns that point to the fields of the field row
	swept   []string
	header  []string
	decoder *decoder[T]         // decoder for Parse; nil until first use
	input   bufio.Reader        // for Parse
	text    []byte              // scratch buffer
	pending map[int]encodedRows // rows that wait for earlier positions
	next    int                 // next position to write
	rows    int
	closed  bool
	err     error
}

// encodedRows holds the encoded rows of one position.
type encodedRows struct {
	text []byte
	rows int
}

func create[T any](dir owned.Dir, name string, swept []string, requested ...string) (*Writer[T], error) {
	file, err := dir.Create(name + partialSuffix)
	if err != nil {
		return nil, fmt.Errorf("cannot write results: %w", err)
	}
	w := &Writer[T]{name: name, file: file, hash: sha256.New(), swept: slices.Clone(swept), header: headerOf[T](swept, requested...), pending: map[int]encodedRows{}}
	w.columns = columnsOf(&w.row, requested...)
	w.buffer = bufio.NewWriterSize(io.MultiWriter(file, w.hash), 1<<16)
	w.write(encodedRows{text: w.headerLine()})
	return w, w.err
}

// headerLine returns the first line of the file.
func (w *Writer[T]) headerLine() (line []byte) {
	for i, name := range w.header {
		if i > 0 {
			line = append(line, ',')
		}
		line = escape.AppendField(line, name)
	}
	return append(line, '\n')
}

// Put adds the rows of a finished trial. The position numbers the trials of the file from 0, across all
// cells. Each position can be used only once. Unused positions, as in an interrupted run, are skipped when
// the file is closed.
func (w *Writer[T]) Put(position int, rows ...T) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, twice := w.pending[position]; twice || position < w.next || w.closed {
		panic(fmt.Sprintf("results: %s: position %d came twice, or after the end", w.name, position))
	}
	w.text = w.text[:0]
	for i := range rows {
		w.encode(&rows[i])
	}
	if position > w.next {
		w.pending[position] = encodedRows{slices.Clone(w.text), len(rows)}
		return w.err
	}
	w.write(encodedRows{w.text, len(rows)})
	for w.next++; ; w.next++ {
		p, ok := w.pending[w.next]
		if !ok {
			return w.err
		}
		delete(w.pending, w.next)
		w.write(p)
	}
}

func (w *Writer[T]) encode(row *T) {
	w.row = *row
	for i := range w.columns {
		if p, ok := w.columns[i].field.(*[]Setting); ok {
			if !slices.EqualFunc(*p, w.swept, func(s Setting, key string) bool { return s.Key == key }) {
				panic(fmt.Sprintf("results: %s has the swept keys %v; a row has %v", w.name, w.swept, *p))
			}
			if len(*p) == 0 {
				continue
			}
		}
		if i > 0 {
			w.text = append(w.text, ',')
		}
		w.text = w.columns[i].append(w.text)
	}
	w.text = append(w.text, '\n')
}

func (w *Writer[T]) write(p encodedRows) {
	w.rows += p.rows
	if _, err := w.buffer.Write(p.text); err != nil && w.err == nil {
		w.err = fmt.Errorf("writing %s: %w", w.name, err)
	}
}

// close writes the pending rows, closes the file and returns its description.
func (w *Writer[T]) close() (File, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range slices.Sorted(maps.Keys(w.pending)) {
		w.write(w.pending[p])
	}
	w.closed = true
	for _, step := range []func() error{w.buffer.Flush, w.file.Sync, w.file.Close} {
		if err := step(); err != nil && w.err == nil {
			w.err = fmt.Errorf("writing %s: %w", w.name, err)
		}
	}
	return File{Name: w.name, Rows: w.rows, SHA256: hex.EncodeToString(w.hash.Sum(nil))}, w.err
}

// finalName returns the name that the file gets when the run ends.
func (w *Writer[T]) finalName() string { return w.name }

// ReadTrials parses a trials file. Errors use name as the file name. The columns must be in the order of the
// schema, and each field must have its column's type. Columns that are newer than the file stay empty.
func ReadTrials(name string, text []byte) ([]Trial, error) { return read[Trial](name, text) }

func read[T any](name string, text []byte) (rows []T, err error) {
	r, comma := spreadsheet.Reader(text)
	err = appendRows(&rows, csvFile{name, r, comma})
	return rows, err
}

// A csvFile is a data file whose header comes next.
type csvFile struct {
	name string
	*csv.Reader
	comma bool // numbers may have a decimal comma
}

func appendRows[T any](rows *[]T, file csvFile) error {
	return eachRow(file, func(row *T) { *rows = append(*rows, *row) })
}

// eachRow passes the rows of a file to a function, which must not keep its argument.
func eachRow[T any](file csvFile, use func(*T)) error {
	header, err := file.Read()
	if err != nil {
		return fmt.Errorf("%s: no header: %w", file.name, err)
	}
	d := decoder[T]{row: newBlankRow[T](), comma: file.comma}
	if err := d.bind(spreadsheet.Headed(header)); err != nil {
		return fmt.Errorf("%s: %w", file.name, err)
	}
	return d.decodeAll(file.name, file.Reader, use)
}

// decodeAll decodes the remaining records of r.
func (d *decoder[T]) decodeAll(name string, r *csv.Reader, use func(*T)) error {
	for {
		fields, err := r.Read()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		line, _ := r.FieldPos(0)
		fields = spreadsheet.Filled(fields, d.width)
		if fields == nil {
			continue
		}
		if len(fields) != d.width {
			return fmt.Errorf("%s:%d: has %d fields, and the header has %d", name, line, len(fields), d.width)
		}
		if column, err := d.decode(fields); err != nil {
			return fmt.Errorf("%s:%d: %s: %w", name, line, column, err)
		}
		use(&d.row)
	}
}

// A decoder decodes CSV records, one at a time. It stores each record in the field named row.
type decoder[T any] struct {
	row      T
	columns  []fileColumn // columns that point to the fields of the field row
	swept    []string
	counters *[]Counter // the counters of the field row; nil if its type has none
	last     []string   // the previous record; most fields repeat, and need no decoding
	comma    bool       // numbers may have a decimal comma
	width    int        // number of fields in a record
}

// bind matches a header with the schema. A stored file can lack columns, which then stay
// empty. The schema marks the position of the swept keys with the column "*". Unknown names at that position
// are taken as swept keys.
func (d *decoder[T]) bind(header []string) error {
	schema := columnsOf(&d.row, "*")
	rest, identified := header, false // identified becomes true after the swept keys
	d.width = len(header)
	for _, c := range schema {
		if _, ok := c.field.(*[]Setting); ok {
			n := slices.IndexFunc(rest, func(name string) bool {
				return slices.ContainsFunc(schema, func(c fileColumn) bool { return c.name == name })
			})
			if n < 0 {
				n = len(rest)
			}
			d.swept, rest, identified = rest[:n], rest[n:], true
			d.columns = append(d.columns, c)
			continue
		}
		switch {
		case len(rest) > 0 && rest[0] == c.name:
			d.columns, rest = append(d.columns, c), rest[1:]
		case !identified || !c.mayBeEmpty():
			return fmt.Errorf("column %d is not %q: the file has another type of data, or was changed", len(header)-len(rest)+1, c.name)
		}
	}
	d.counters = countersOf(&d.row)
	if d.counters != nil {
		for _, c := range counterColumns(&d.row, rest) {
			if c.name == rest[0] {
				d.columns, rest = append(d.columns, c), rest[1:]
			}
		}
	}
	if len(rest) > 0 {
		return fmt.Errorf("column %d, %q, is unknown or in the wrong place: use the version of raftzab that wrote the file, or a later one", len(header)-len(rest)+1, rest[0])
	}
	return nil
}

// decode decodes fields into d.row. On an error it also returns the name of the column.
func (d *decoder[T]) decode(fields []string) (string, error) {
	if d.counters != nil {
		*d.counters = nil // the last row keeps its slice
	}
	record := fields
	for i := range d.columns {
		c := &d.columns[i]
		if p, ok := c.field.(*[]Setting); ok {
			if !slices.EqualFunc(*p, fields[:len(d.swept)], func(s Setting, v string) bool { return s.Value == escape.FromField(v) }) {
				*p = make([]Setting, len(d.swept)) // the rows of one cell share this slice
				for j, key := range d.swept {
					(*p)[j] = Setting{key, textOf(fields[j])}
				}
			}
			fields = fields[len(d.swept):]
			continue
		}
		s := fields[0]
		repeats := len(d.last) > 0 && d.last[len(record)-len(fields)] == s
		fields = fields[1:]
		if repeats && !c.isCounter() {
			continue
		}
		switch c.field.(type) {
		case *string, *Outcome:
			s = textOf(s)
		case *Number, *Trial:
			if d.comma {
				s = strings.Replace(s, ",", ".", 1)
			}
		}
		if err := c.parse(s); err != nil {
			d.last = nil
			return c.name, err
		}
	}
	d.last = append(d.last[:0], record...)
	return "", nil
}

// textOf returns the text of a field. It copies it, or the whole record would stay in memory.
func textOf(field string) string { return strings.Clone(escape.FromField(field)) }
