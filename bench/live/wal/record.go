package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"

	"raftzab/protocols"
)

// A segment is a file of consecutive records, followed by zeros. A record consists of a header, a body, and
// padding up to the next multiple of 32 bytes. The header has these fields:
//
//	 0  mark: a write, or the start of a segment
//	 4  length of the body
//	 8  durable: bytes of the segment that were durable when the record was made
//	16  CRC of the body
//	20  sum of the previous record, even if that is in the previous segment
//	24  number of entries
//	28  sum: CRC of the first 28 bytes, salted with segment number and offset
//
// All numbers are little-endian. All CRCs are CRC32C, which processors compute in hardware.
//
// Recovery can distinguish a torn record from a damaged record for these reasons:
//
//  1. A sector has either its old or its new content. After a short write, a sector may have a prefix of the
//     new content followed by zeros.
//  2. A header lies within one sector.
//  3. The old content is always zeros. Segments are not reused, and nothing is written after a torn record.
//     See startNext in segment.go.
//  4. No sector of a record is all zeros, because words and payloads are XORed with mask. The padding shows
//     that the record was written to its end.
//  5. The field durable of each later record shows which earlier records were durable.
const (
	headerSize = 32
	align      = 32
	sector     = 512

	writeMark uint32 = 0x5752_4731
	startMark uint32 = 0x5347_4d31

	mask = 0x5a5a_5a5a_5a5a_5a5a

	writeBody = 10 * 8
	startBody = 12 * 8
	entrySize = 6 * 8
	maxBody   = 1 << 30 // maximum size of a body, in bytes
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	payload    = bytes.Repeat([]byte{mask & 0xff}, 4096) // masked zeros, the stored form of a command's payload
)

// A header precedes the body of a record.
type header struct {
	mark, length            uint32
	durable                 uint64
	body, previous, entries uint32
	sum                     uint32
}

// recordSize returns the size of a record with the given body size. A record has at least one byte of
// padding.
func recordSize(body int64) int64 { return (headerSize+body)/align*align + align }

// crcSalt returns a CRC seed that depends on the segment and the offset. A record is therefore valid only at
// its original position.
func crcSalt(segment uint64, offset int64) uint32 {
	return uint32(offset/align)*0x9e37_79b1 ^ uint32(segment)*0x85eb_ca77
}

// beginRecord appends space for a header, which sealRecord fills in.
func beginRecord(b []byte) []byte { return append(b, payload[:headerSize]...) }

// sealRecord pads the record that starts at b[start] and fills in its header. The arguments segment and
// offset give the record's position in the log. The results are the extended b and the header's checksum.
func sealRecord(b []byte, start int, h header, segment uint64, offset int64) ([]byte, uint32) {
	body := b[start+headerSize:]
	h.length, h.body = uint32(len(body)), checksum(body)
	b = append(b, payload[:int(recordSize(int64(len(body))))-headerSize-len(body)]...)
	r := b[start:]
	binary.LittleEndian.PutUint32(r[0:], h.mark)
	binary.LittleEndian.PutUint32(r[4:], h.length)
	binary.LittleEndian.PutUint64(r[8:], h.durable)
	binary.LittleEndian.PutUint32(r[16:], h.body)
	binary.LittleEndian.PutUint32(r[20:], h.previous)
	binary.LittleEndian.PutUint32(r[24:], h.entries)
	h.sum = crc32.Update(crcSalt(segment, offset), castagnoli, r[:28])
	binary.LittleEndian.PutUint32(r[28:], h.sum)
	return b, h.sum
}

// parseHeader decodes a header and reports whether it is valid at the given position.
func parseHeader(b []byte, segment uint64, offset int64) (h header, ok bool) {
	h = header{
		mark:     binary.LittleEndian.Uint32(b[0:]),
		length:   binary.LittleEndian.Uint32(b[4:]),
		durable:  binary.LittleEndian.Uint64(b[8:]),
		body:     binary.LittleEndian.Uint32(b[16:]),
		previous: binary.LittleEndian.Uint32(b[20:]),
		entries:  binary.LittleEndian.Uint32(b[24:]),
		sum:      binary.LittleEndian.Uint32(b[28:]),
	}
	ok = (h.mark == writeMark || h.mark == startMark) && h.sum == crc32.Update(crcSalt(segment, offset), castagnoli, b[:28])
	return h, ok
}

func appendWord(b []byte, w uint64) []byte { return binary.LittleEndian.AppendUint64(b, w^mask) }

func appendID(b []byte, id protocols.EntryID) []byte {
	return appendWord(appendWord(b, id.Epoch), id.Index)
}

// writeSize returns the size of a write's body.
func writeSize(w *protocols.Write) int64 {
	n := writeBody + entrySize*int64(len(w.Entries))
	for i := range w.Entries {
		n += int64(w.Entries[i].Command.Size)
	}
	return n
}

// appendWrite appends the body of a write.
func appendWrite(b []byte, w *protocols.Write) []byte {
	for _, r := range w.Registers {
		b = appendWord(b, r)
	}
	b = appendID(appendID(appendID(b, w.Snapshot), w.Base), w.After)
	for i := range w.Entries {
		e := &w.Entries[i]
		c := &e.Command
		b = appendID(b, e.ID)
		b = appendWord(b, uint64(c.ID.Session)<<32|uint64(c.ID.Seq))
		b = appendWord(b, uint64(c.Key)<<32|uint64(c.Size))
		b = appendWord(b, c.Value)
		b = appendWord(b, uint64(c.Op))
		for n := int(c.Size); n > 0; n -= len(payload) {
			b = append(b, payload[:min(n, len(payload))]...)
		}
	}
	return b
}

var errBody = errors.New("the content makes no sense, though its CRC is right")

// A wordReader decodes the masked words of a body in order.
type wordReader struct {
	b []byte
}

func (r *wordReader) word() uint64 {
	w := binary.LittleEndian.Uint64(r.b) ^ mask
	r.b = r.b[8:]
	return w
}

func (r *wordReader) id() protocols.EntryID {
	return protocols.EntryID{Epoch: r.word(), Index: r.word()}
}

func (r *wordReader) registers() (all protocols.Registers) {
	for i := range all {
		all[i] = r.word()
	}
	return all
}

// parseWrite decodes the body of a write with the given number of entries. The entries are stored in buf if
// they fit.
func parseWrite(b []byte, entries uint32, buf []protocols.Entry) (w protocols.Write, err error) {
	if len(b) < writeBody || uint64(len(b)-writeBody) < entrySize*uint64(entries) {
		return w, errBody
	}
	r := wordReader{b}
	w = protocols.Write{Registers: r.registers(), Snapshot: r.id(), Base: r.id(), After: r.id(), Entries: buf[:0]}
	for range entries {
		if len(r.b) < entrySize {
			return w, errBody
		}
		e := protocols.Entry{ID: r.id()}
		id, keySize, value, op := r.word(), r.word(), r.word(), r.word()
		e.Command = protocols.Command{
			ID:  protocols.RequestID{Session: uint32(id >> 32), Seq: uint32(id)},
			Key: uint32(keySize >> 32), Size: uint32(keySize), Value: value, Op: uint8(op),
		}
		if op > 0xff || uint64(e.Command.Size) > uint64(len(r.b)) {
			return w, errBody
		}
		r.b = r.b[e.Command.Size:]
		w.Entries = append(w.Entries, e)
	}
	if len(r.b) > 0 {
		return w, errBody
	}
	return w, nil
}

// A startRecord is the first record of a segment. It repeats the log's state, so earlier segments can be
// deleted once their entries are no longer needed.
type startRecord struct {
	state          // state of the log at the start of the segment
	size    int64  // size of the segment file
	prevEnd int64  // offset at which the records of the previous segment end
	sum     uint32 // header checksum of the last record of the previous segment
}

func appendStart(b []byte, s *startRecord) []byte {
	for _, r := range s.registers {
		b = appendWord(b, r)
	}
	b = appendID(appendID(appendID(b, s.snapshot), s.base), s.last)
	return appendWord(appendWord(b, uint64(s.size)), uint64(s.prevEnd))
}

func parseStart(b []byte) (s startRecord, err error) {
	if len(b) != startBody {
		return s, errBody
	}
	r := wordReader{b}
	s.state = state{r.registers(), r.id(), r.id(), r.id()}
	s.size, s.prevEnd = int64(r.word()), int64(r.word())
	return s, nil
}

func checksum(b []byte) uint32 { return crc32.Update(0, castagnoli, b) }
