package protocols

import (
	"errors"
	"testing"
	"testing/quick"
)

// Every field survives encoding. The test fails if a new field of Command or Entry is not encoded.
func TestEncodingKeepsEveryField(t *testing.T) {
	if err := quick.Check(func(e Entry, before, after uint8) bool {
		e.Command.Size %= 500
		b := AppendEntry([]byte{before}, &e)
		if len(b) != 1+EntrySize+int(e.Command.Size) {
			t.Logf("%+v takes %d bytes", e, len(b))
			return false
		}
		s := Scan(append(b, after))
		return s.Uint8() == before && s.Entry() == e && s.Len() == 1 && s.Uint8() == after && s.Done() == nil
	}, nil); err != nil {
		t.Error(err)
	}
}

// The payload is all zeros, even if the buffer held other data before.
func TestPayloadsAreZero(t *testing.T) {
	buffer := make([]byte, 100)
	for i := range buffer {
		buffer[i] = 7
	}
	b := AppendCommand(buffer[:0], &Command{Size: 50})
	if len(b) != CommandSize+50 {
		t.Fatalf("a command with a payload of 50 bytes takes %d bytes, want %d", len(b), CommandSize+50)
	}
	for i, x := range b[CommandSize:] {
		if x != 0 {
			t.Fatalf("byte %d of the payload is %d", i, x)
		}
	}
}

func TestScannerReportsShortAndTrailingInput(t *testing.T) {
	whole := AppendEntry(nil, &Entry{EntryID{3, 4}, Command{Size: 5, Value: 6}})
	for n := range whole {
		s := Scan(whole[:n])
		s.Entry()
		if !errors.Is(s.Done(), ErrShort) || !errors.Is(s.Err(), ErrShort) {
			t.Errorf("%d of %d bytes: %v", n, len(whole), s.Done())
		}
		if s.Uint8() != 0 || s.Uint16() != 0 || s.Uint32() != 0 || s.Uint64() != 0 || s.EntryID() != (EntryID{}) || s.Command() != (Command{}) {
			t.Errorf("%d of %d bytes: a field behind the end", n, len(whole))
		}
	}
	s := Scan(append(whole, 1))
	s.Entry()
	if !errors.Is(s.Done(), ErrTrailing) || s.Err() != nil {
		t.Errorf("one byte more: %v", s.Done())
	}
	if s := Scan(whole); s.Take(-1) != nil || s.Err() == nil {
		t.Error("took a negative number of bytes")
	}
}
