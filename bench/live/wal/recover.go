package wal

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"raftzab/protocols"
)

// A Damage is an error that reports corrupted durable data. A crash cannot corrupt durable data if the disk
// and the file system work correctly.
type Damage struct {
	File   string
	Offset int64
	What   string
}

func (d *Damage) Error() string {
	return fmt.Sprintf("wal: %s is damaged at offset %d: %s", d.File, d.Offset, d.What)
}

// A reader reads the records of one segment.
type reader struct {
	name   string
	number uint64
	file   File
	size   int64
	window []byte // cached part of the file; the field at holds its offset
	at     int64
	first  startRecord
}

// A record is the result of readRecord. Its body is valid until the next call to readRecord.
type record struct {
	header
	valid bool // a complete record was found; otherwise the log ends here
	torn  bool // the log ends here, but nonzero bytes follow
	body  []byte
	size  int64
}

const windowSize = syncBytes // at most len(zeros), because isZero compares a window with zeros

// readBytes returns n bytes of the file, starting at offset. The bytes are valid until the next call.
func (r *reader) readBytes(offset, n int64) ([]byte, error) {
	if offset < r.at || offset+n > r.at+int64(len(r.window)) {
		size := max(n, min(windowSize, r.size-offset))
		r.window, r.at = slices.Grow(r.window[:0], int(size))[:size], offset
		if got, err := r.file.ReadAt(r.window, offset); int64(got) < size {
			r.window = r.window[:0]
			if err == nil || err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return nil, fmt.Errorf("wal: reading %s: %w", r.name, err)
		}
	}
	return r.window[offset-r.at:][:n:n], nil
}

func (r *reader) damaged(offset int64, format string, args ...any) error {
	return &Damage{r.name, offset, fmt.Sprintf(format, args...)}
}

// readRecord reads the record at offset. The argument previous is the header checksum of the preceding
// record.
func (r *reader) readRecord(offset int64, previous uint32) (record, error) {
	if r.size-offset < headerSize {
		return record{}, nil
	}
	b, err := r.readBytes(offset, headerSize)
	if err != nil {
		return record{}, err
	}
	h, ok := parseHeader(b, r.number, offset)
	if !ok {
		return r.classify(offset, nil)
	}
	size := recordSize(int64(h.length))
	if size > r.size-offset {
		return record{}, r.damaged(offset, "a record of %d bytes, and the file ends before it does, at %d", size, r.size)
	}
	if offset > 0 && h.previous != previous {
		return record{}, r.damaged(offset, "the record follows one with the sum %08x, not %08x, which is before it", h.previous, previous)
	}
	if h.durable > uint64(offset) {
		return record{}, r.damaged(offset, "the record says that %d bytes before it were durable", h.durable)
	}
	b, err = r.readBytes(offset, size)
	if err != nil {
		return record{}, err
	}
	body := b[headerSize:][:h.length]
	if checksum(body) != h.body {
		return r.classify(offset, &h)
	}
	return record{header: h, valid: true, body: body, size: size}, nil
}

// classify determines why there is no valid record at offset. Either nothing was written there, or a crash
// interrupted the write (a torn record), or the record is damaged. The argument h is nil if the header is
// invalid too. The rules are listed in record.go.
func (r *reader) classify(offset int64, h *header) (record, error) {
	end, witness, err := r.scanTail(offset)
	switch {
	case err != nil:
		return record{}, err
	case end <= offset:
		return record{}, nil
	case witness > 0:
		return record{}, r.damaged(offset, "the record is not whole, and the one at %d says that it was durable", witness)
	}
	torn := record{torn: true}
	if h == nil {
		b, err := r.readBytes(offset, headerSize)
		switch {
		case err != nil:
			return record{}, err
		case isZero(b): // the header's sector was not written
			return torn, nil
		case end < offset+headerSize: // short write
			return torn, nil
		}
		return record{}, r.damaged(offset, "the header's CRC is wrong")
	}
	size := recordSize(int64(h.length))
	b, err := r.readBytes(offset, size)
	if err != nil {
		return record{}, err
	}
	for at := (offset/sector + 1) * sector; at < offset+size; at += sector {
		if isZero(b[at-offset : min(at-offset+sector, size)]) {
			return torn, nil
		}
	}
	if end <= offset+headerSize+int64(h.length) { // short write: the padding is missing
		return torn, nil
	}
	return record{}, r.damaged(offset, "the body's CRC is wrong")
}

// scanTail examines the rest of the file, starting at offset. The result end is the position after the last
// nonzero byte. If a later record proves that the bytes at offset were durable, the result witness is that
// record's position. Otherwise witness is 0.
func (r *reader) scanTail(offset int64) (end, witness int64, err error) {
	for at := offset; at < r.size; at += windowSize {
		b, err := r.readBytes(at, min(windowSize, r.size-at))
		if err != nil {
			return 0, 0, err
		}
		if isZero(b) {
			continue
		}
		end = at + int64(len(bytes.TrimRight(b, "\x00")))
		for i := 0; witness == 0 && i+headerSize <= len(b); i += align {
			if h, ok := parseHeader(b[i:], r.number, at+int64(i)); ok && h.durable > uint64(offset) {
				witness = at + int64(i)
			}
		}
	}
	return end, witness, nil
}

func isZero(b []byte) bool { return bytes.Equal(b, zeros[:len(b)]) }

// A recovery reads a log from its files.
type recovery struct {
	*log
	readers      []*reader // consecutive segments, oldest first
	found        protocols.Recovered
	knownDurable int64 // durable length of the last segment, according to its last record
	entryBuf     []protocols.Entry
}

// recover replays the segment files and returns the resulting state. The argument names lists all files in
// the directory.
func (l *log) recover(names []string) (protocols.Recovered, error) {
	var numbers []uint64
	for _, name := range names {
		var n uint64
		if _, err := fmt.Sscanf(name, "log-%d", &n); err == nil && name == segmentName(n) {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	v := recovery{log: l}
	defer func() {
		for _, r := range v.readers {
			if r.file != l.file {
				r.file.Close()
			}
		}
	}()
	if err := v.openSegments(numbers); err != nil {
		return protocols.Recovered{}, err
	}
	if err := v.replay(); err != nil {
		return protocols.Recovered{}, err
	}
	if err := v.makeDurable(); err != nil {
		return protocols.Recovered{}, err
	}
	for _, n := range numbers { // remove old segments, and segments without a start record
		if len(l.segments) == 0 || n < l.segments[0].number || n > l.number() {
			if err := removeIfExists(l.files, filepath.Join(l.dir, segmentName(n))); err != nil {
				return protocols.Recovered{}, err
			}
		}
	}
	return v.found, nil
}

// openSegments opens the last segment that has a start record. It also opens the preceding segments, until a
// segment number is missing. Later segments are skipped, because they were only preallocated and hold nothing
// durable.
func (v *recovery) openSegments(numbers []uint64) error {
	for _, number := range slices.Backward(numbers) {
		n := len(v.readers)
		if n > 0 && v.readers[n-1].number != number+1 {
			break
		}
		r, err := v.open(number)
		if err != nil {
			return err
		}
		v.readers = append(v.readers, r)
		begun, err := r.readStart()
		switch {
		case err != nil:
			return err
		case !begun && n > 0:
			return r.damaged(0, "the segment does not begin with a start, and the one after it does")
		case !begun:
			v.readers = v.readers[:0]
			r.file.Close()
		}
	}
	if len(v.readers) == 0 && len(numbers) > 0 && numbers[0] > 1 {
		return v.missing(numbers[0]-1, "it is gone, and those after it hold nothing")
	}
	slices.Reverse(v.readers)
	return nil
}

func (l *log) open(number uint64) (*reader, error) {
	name := filepath.Join(l.dir, segmentName(number))
	file, err := l.files.Open(name)
	if err != nil {
		return nil, err
	}
	size, err := file.Size()
	if err != nil {
		file.Close()
		return nil, err
	}
	return &reader{name: name, number: number, file: file, size: size}, nil
}

// readStart reads the start record of a segment. It returns false if the segment has none yet.
func (r *reader) readStart() (begun bool, err error) {
	rec, err := r.readRecord(0, 0)
	if err != nil || !rec.valid {
		return false, err
	}
	if rec.mark != startMark {
		return false, r.damaged(0, "the segment does not begin with a start")
	}
	r.first, err = parseStart(rec.body)
	if err != nil {
		return false, r.damaged(0, "%v", err)
	}
	r.first.sum = rec.previous
	if r.first.size != r.size {
		return false, r.damaged(0, "the file has %d bytes and was made with %d", r.size, r.first.size)
	}
	return true, nil
}

// replay applies the records of all segments in order.
func (v *recovery) replay() error {
	if len(v.readers) == 0 {
		return nil
	}
	first := v.readers[0]
	s := &first.first
	if first.number == 1 && (s.prevEnd != 0 || s.state != (state{})) {
		return first.damaged(0, "the first segment says that it follows another")
	}
	v.appended, v.deletedLast = s.state, s.last
	v.found = protocols.Recovered{Registers: s.registers, Snapshot: protocols.Snapshot{At: s.snapshot}, Base: s.base}
	for i, r := range v.readers {
		var next *startRecord
		if i+1 < len(v.readers) {
			next = &v.readers[i+1].first
		}
		if err := v.replaySegment(r, next); err != nil {
			return err
		}
	}
	// The store deletes a segment only after all its entries have been compacted. If the recovered base is
	// before the last entry of a missing segment, that segment has been lost.
	if first.number > 1 && v.found.Base.Less(v.deletedLast) {
		return v.missing(first.number-1, fmt.Sprintf("it is gone, and the log from %v on to %v was in it or before", v.found.Base, v.deletedLast))
	}
	return nil
}

func (v *recovery) missing(number uint64, what string) error {
	return &Damage{filepath.Join(v.dir, segmentName(number)), 0, what}
}

// replaySegment replays one segment. The argument next is the start record of the following segment, or nil.
// If there is a following segment, the replay stops at next.prevEnd.
func (v *recovery) replaySegment(r *reader, next *startRecord) error {
	if r.first.state != v.appended {
		return r.damaged(0, "the segment begins with %+v, and the one before ends with %+v", r.first.state, v.appended)
	}
	v.segments = append(v.segments, segment{r.number, v.appended.last})
	v.file, v.fileSize, v.end, v.knownDurable, v.torn = r.file, r.size, 0, 0, false
	for next == nil || v.end < next.prevEnd {
		rec, err := r.readRecord(v.end, v.sum)
		if err != nil {
			return err
		}
		if !rec.valid {
			if next != nil {
				return r.damaged(v.end, "the next segment says that this one ends at %d; here is no record", next.prevEnd)
			}
			v.torn = rec.torn
			return nil
		}
		if err := v.record(r, &rec); err != nil {
			return err
		}
		v.end += rec.size
		v.sum, v.knownDurable = rec.sum, int64(rec.durable)
	}
	if v.end > next.prevEnd || v.sum != next.sum {
		return r.damaged(v.end, "the next segment says that this one ends at %d with the sum %08x; it ends with %08x", next.prevEnd, next.sum, v.sum)
	}
	return nil
}

func (v *recovery) record(r *reader, rec *record) error {
	if (rec.mark == startMark) != (v.end == 0) {
		return r.damaged(v.end, "a record of the wrong kind")
	}
	if rec.mark == startMark {
		return nil
	}
	w, err := parseWrite(rec.body, rec.entries, v.entryBuf)
	if err != nil {
		return r.damaged(v.end, "%v", err)
	}
	v.entryBuf = w.Entries
	v.found.Apply(w)
	v.apply(&w)
	return nil
}

// makeDurable makes the recovered log durable, because the caller will rely on the log. The previous process
// may have died between a write and its sync. It may also have exited after a failed sync. In that case the
// kernel treats the unwritten pages as clean, and another sync would skip them.
//
// The method therefore rewrites all records that are not known to be durable. The bytes are the same, so a
// crash during the rewrite is harmless.
func (v *recovery) makeDurable() error {
	if v.file == nil {
		return nil
	}
	b := make([]byte, min(windowSize, v.end-v.knownDurable))
	for at := v.knownDurable; at < v.end; at += windowSize {
		b = b[:min(windowSize, v.end-at)]
		if _, err := v.file.ReadAt(b, at); err != nil {
			return fmt.Errorf("wal: reading %s: %w", segmentName(v.number()), err)
		}
		if _, err := v.file.WriteAt(b, at); err != nil {
			return fmt.Errorf("wal: writing %s again: %w", segmentName(v.number()), err)
		}
	}
	if err := v.file.Sync(); err != nil {
		return fmt.Errorf("wal: syncing %s: %w", segmentName(v.number()), err)
	}
	v.durable, v.synced = v.end, v.appended
	return nil
}
