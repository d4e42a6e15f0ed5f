package results

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"raftzab/internal/files/owned"
)

// journalName is the file in which a long run records its finished trials.
const journalName = "journal.jsonl"

// A Journal records finished trials, so that a run can resume after an interruption, even after kill -9. Each
// line is a JSON value, and the first line identifies the run. Folder.Close removes the journal unless the
// run was interrupted.
type Journal struct {
	file    *os.File
	buffer  *bufio.Writer
	flushed time.Time
	written time.Time // time at which the last line was written
}

// A JournalTrial is the journal's record of a finished trial.
type JournalTrial struct {
	Index    int      `json:"index"`                    // index among the trials of this process
	Checksum uint64   `json:"checksum,string,omitzero"` // checksum of the trial's events
	Rows     []string `json:"rows"`                     // encoded rows, one string for each data file
	Episodes string   `json:"episodes,omitempty"`       // encoded like Rows
	Breaches []Breach `json:"breaches,omitempty"`

	Saturated   bool `json:"saturated,omitempty"`   // a simulated core was always busy
	Provisional bool `json:"provisional,omitempty"` // a disturbed attempt, which a later record of the same index replaces
}

// A Breach is a violation of an invariant.
type Breach struct {
	Trial  int    `json:"trial"`
	Probed bool   `json:"probed"`
	What   string `json:"what"`
}

// A Session describes one execution of a cell, until the cell ended or was interrupted.
type Session struct {
	Seconds  float64     `json:"seconds"`
	Live     *LiveRun    `json:"live,omitempty"`
	Versions [][2]string `json:"versions,omitempty"` // pairs of product name and version; versions after 1.7 use only Origin
	Observed []string    `json:"observed,omitempty"`
	Origin   *Origin     `json:"origin,omitempty"`
}

// A JournalCell holds the journal's records of one cell: its finished trials and its sessions.
type JournalCell struct {
	Kept     []JournalTrial
	Sessions []Session
}

// A journalEntry is one line of a journal.
type journalEntry struct {
	Cell    int           `json:"cell"`
	Kept    *JournalTrial `json:"kept,omitempty"`
	Session *Session      `json:"session,omitempty"`
}

// Journal opens the folder's journal and returns the records of an interrupted run, by cell. The argument id
// identifies the run. If the journal belongs to a different run, Journal starts a new journal, and the second
// result is true. If discard is true, Journal always starts a new journal. Reading stops at the first
// incomplete line.
func (f *Folder) Journal(id any, discard bool) (earlier map[int]*JournalCell, other bool, err error) {
	head, err := json.Marshal(id)
	if err != nil {
		return nil, false, fmt.Errorf("cannot create the journal: %w", err)
	}
	head = append(head, '\n')
	text, err := f.files().Read(journalName)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, false, &UnwritableError{f.dir, err}
	}
	if discard {
		text = nil
	}
	earlier, size := parseJournal(text, head)
	other = size == 0 && len(text) > 0
	file, err := f.files().OpenFile(journalName, os.O_RDWR|os.O_CREATE)
	if err != nil {
		return nil, false, &UnwritableError{f.dir, err}
	}
	j := &Journal{file: file, buffer: bufio.NewWriterSize(file, 1<<16), flushed: time.Now()}
	err = file.Truncate(int64(size))
	if err == nil {
		_, err = file.Seek(int64(size), io.SeekStart)
	}
	if err == nil && size == 0 {
		_, err = file.Write(head)
	}
	if err != nil {
		return nil, false, errors.Join(&UnwritableError{f.dir, err}, file.Close())
	}
	f.journal = j
	return earlier, other, nil
}

// HasJournal reports whether a folder has a journal, which means that its run is unfinished.
func HasJournal(dir string) bool {
	return owned.Dir(dir).Exists(journalName)
}

// ReadJournal returns the first line of a folder's journal, and its records by cell. Both are empty if the folder has no
// readable journal.
func ReadJournal(dir string) (id []byte, cells map[int]*JournalCell) {
	text, _ := owned.Dir(dir).Read(journalName)
	id = text[:bytes.IndexByte(text, '\n')+1]
	cells, _ = parseJournal(text, id)
	return id, cells
}

// parseJournal returns the complete entries of a journal, and the offset at which they end. The argument head
// is the expected first line. A journal with another first line belongs to a different run, and the offset is
// then 0.
func parseJournal(text, head []byte) (earlier map[int]*JournalCell, size int) {
	earlier = map[int]*JournalCell{}
	rest, ok := bytes.CutPrefix(text, head)
	if !ok {
		return earlier, 0
	}
	size = len(head)
	for {
		end := bytes.IndexByte(rest, '\n')
		var l journalEntry
		if end < 0 || json.Unmarshal(rest[:end], &l) != nil {
			return earlier, size
		}
		cell := earlier[l.Cell]
		if cell == nil {
			cell = &JournalCell{}
			earlier[l.Cell] = cell
		}
		switch {
		case l.Kept != nil:
			cell.Kept = append(cell.Kept, *l.Kept)
		case l.Session != nil:
			cell.Sessions = append(cell.Sessions, *l.Session)
		}
		rest, size = rest[end+1:], size+end+1
	}
}

// Keep records a finished trial of a cell in the journal.
func (f *Folder) Keep(cell int, k JournalTrial) error {
	return f.journal.write(journalEntry{Cell: cell, Kept: &k})
}

// Note records the end of a cell's session, and syncs the journal.
func (f *Folder) Note(cell int, s Session) error {
	return errors.Join(f.journal.write(journalEntry{Cell: cell, Session: &s}), f.journal.sync())
}

// syncInterval is how often a journal is synced. It limits the work that kill -9 or a power failure can lose.
const syncInterval = time.Second

func (j *Journal) write(l journalEntry) error {
	text, err := json.Marshal(l)
	if err == nil {
		_, err = j.buffer.Write(append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("cannot write the journal: %w", err)
	}
	slow := time.Since(j.written) > syncInterval/20 // sync at once if trials are slow, because the next write comes late
	j.written = time.Now()
	switch {
	case slow || time.Since(j.flushed) > syncInterval:
		return j.sync()
	case l.Kept != nil && l.Kept.Checksum == 0: // the trial is not reproducible, so it must survive kill -9
		return j.buffer.Flush()
	}
	return nil
}

func (j *Journal) sync() error {
	j.flushed = time.Now()
	if err := errors.Join(j.buffer.Flush(), j.file.Sync()); err != nil {
		return fmt.Errorf("cannot write the journal: %w", err)
	}
	return nil
}

// closeJournal closes the journal. If remove is true, it also removes the file.
func (f *Folder) closeJournal(remove bool) (err error) {
	if j := f.journal; j != nil {
		f.journal = nil
		err = errors.Join(j.sync(), j.file.Close())
	}
	if remove {
		if removeErr := f.files().Remove(journalName); !errors.Is(removeErr, fs.ErrNotExist) {
			err = errors.Join(err, removeErr)
		}
	}
	return err
}

// Format returns rows in the encoding of the file.
func (w *Writer[T]) Format(rows ...T) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.text = w.text[:0]
	for i := range rows {
		w.encode(&rows[i])
	}
	return string(w.text)
}

// Parse decodes rows that Format has encoded.
func (w *Writer[T]) Parse(text string) (rows []T, err error) {
	if w.decoder == nil {
		d := &decoder[T]{row: newBlankRow[T]()}
		if err := d.bind(slices.Clone(w.header)); err != nil {
			return nil, fmt.Errorf("%s: %w", w.name, err)
		}
		w.decoder = d
	}
	if text == "" {
		return nil, nil
	}
	w.input.Reset(strings.NewReader(text)) // the reader would otherwise allocate a buffer for each trial
	r := csv.NewReader(&w.input)
	r.ReuseRecord = true
	err = w.decoder.decodeAll(w.name, r, func(row *T) { rows = append(rows, *row) })
	return rows, err
}
