package zookeepermember

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// Jute is ZooKeeper's encoding. Numbers are big-endian. Strings, buffers and vectors begin
// with their length, in 4 bytes; a length of -1 means null.

func appendInt(b []byte, v int32) []byte  { return binary.BigEndian.AppendUint32(b, uint32(v)) }
func appendLong(b []byte, v int64) []byte { return binary.BigEndian.AppendUint64(b, uint64(v)) }

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

func appendString(b []byte, s string) []byte { return append(appendInt(b, int32(len(s))), s...) }

// appendBuffer appends data with its length. It encodes nil as null.
func appendBuffer(b, data []byte) []byte {
	if data == nil {
		return appendInt(b, -1)
	}
	return append(appendInt(b, int32(len(data))), data...)
}

// maxBuffer is the longest buffer that ZooKeeper accepts by default. The value is twice ZooKeeper's setting
// jute.maxbuffer. This leaves room for the fields that a server adds to a client's data.
const maxBuffer = 2 * 0xfffff

var (
	errLength    = errors.New("a length that ZooKeeper would not accept")
	errSignature = errors.New("a snapshot without ZooKeeper's signature at its end")
)

// A reader decodes jute records. After an error all reads return zero, so the caller needs to check err only
// once.
type reader struct {
	from io.Reader
	err  error
	word [8]byte
}

func newReader(b []byte) *reader { return &reader{from: bytes.NewReader(b)} }

func (r *reader) fill(b []byte) {
	if r.err == nil {
		_, r.err = io.ReadFull(r.from, b)
	}
	if r.err != nil {
		clear(b)
	}
}

func (r *reader) readInt() int32 {
	r.fill(r.word[:4])
	return int32(binary.BigEndian.Uint32(r.word[:]))
}

func (r *reader) readLong() int64 {
	r.fill(r.word[:])
	return int64(binary.BigEndian.Uint64(r.word[:]))
}

func (r *reader) readBool() bool {
	r.fill(r.word[:1])
	return r.word[0] != 0
}

// readBuffer reads a jute buffer. It returns nil if the buffer is null.
func (r *reader) readBuffer() []byte {
	n := r.readInt()
	if n < -1 || n > maxBuffer {
		r.err = errLength
	}
	if r.err != nil || n == -1 {
		return nil
	}
	b := make([]byte, n)
	r.fill(b)
	return b
}

func (r *reader) readString() string { return string(r.readBuffer()) }

// readVector reads the length of a vector, and then calls readElement once for each element.
func (r *reader) readVector(readElement func()) {
	for n := r.readInt(); n > 0 && r.err == nil; n-- {
		readElement()
	}
}
