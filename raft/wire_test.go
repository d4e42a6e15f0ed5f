package raft

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"testing/quick"

	"raftzab/protocols"
)

// normalize brings the random fields of m into their valid ranges. It sets about half of them to zero, as in
// real messages.
func (m *Message) normalize(rng *rand.Rand) {
	m.Entries = m.Entries[:min(len(m.Entries), 3)]
	for i := range m.Entries {
		m.Entries[i].Command.Size %= 200
	}

	v := reflect.ValueOf(m).Elem()
	for i := range v.NumField() {
		if rng.IntN(2) == 0 {
			v.Field(i).SetZero()
		}
	}
	m.Type %= messageTypes
	if fixedSizes[m.Type] == 0 {
		m.Type = AppendEntries
	}
	if len(m.Entries) == 0 {
		m.Entries = nil
	}
}

// Every field survives encoding. The test fails if a new field of Message is not encoded.
func TestEncodingKeepsEveryField(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	whole := 0
	if err := quick.Check(func(m Message, all bool) bool {
		if !all {
			m.normalize(rng)
		} else {
			m.normalize(rand.New(maxSource{}))
			whole++
		}
		b, err := m.AppendBinary([]byte("before"))
		if err != nil || string(b[:6]) != "before" {
			t.Logf("%+v: %v", m, err)
			return false
		}
		got, err := ParseMessage(b[6:])
		if err != nil || !reflect.DeepEqual(got, m) {
			t.Logf("%+v\ncomes back as %+v, %v", m, got, err)
			return false
		}
		return true
	}, &quick.Config{MaxCount: 2000}); err != nil {
		t.Error(err)
	}
	if whole < 100 {
		t.Errorf("%d messages only had every field", whole)
	}
}

// A maxSource is a random source that always returns the greatest value.
type maxSource struct{}

func (maxSource) Uint64() uint64 { return ^uint64(0) }

// Truncated input, trailing bytes and encoded zero fields are errors. ParseMessage never returns a partial
// message.
func TestInvalidEncodingsAreRejected(t *testing.T) {
	m := Message{Type: AppendEntries, Data: true, Term: 2, Round: 3, PrevLog: protocols.EntryID{Epoch: 1, Index: 7}, LeaderCommit: 7,
		Entries: []protocols.Entry{{ID: protocols.EntryID{Epoch: 2, Index: 8}, Command: protocols.Command{Size: 5, Op: 1}}}}
	whole, _ := m.AppendBinary(nil)
	for n := range whole {
		if got, err := ParseMessage(whole[:n]); !errors.Is(err, protocols.ErrShort) || !reflect.DeepEqual(got, Message{}) {
			t.Errorf("%d of %d bytes: %v, %v", n, len(whole), got, err)
		}
	}
	if _, err := ParseMessage(append(slices.Clone(whole), 0)); !errors.Is(err, protocols.ErrTrailing) {
		t.Errorf("a byte behind the end: %v", err)
	}
	for name, b := range map[string][]byte{
		"a type between the types":          {4, 0, 0, 0},
		"a type behind the last":            {uint8(messageTypes), 0, 0, 0},
		"a flag behind the last":            {0, flagsEnd, 0, 0},
		"a field behind the last":           {0, 0, fieldsEnd >> 8, 0},
		"a term of 0":                       {0, 0, 0, hasTerm, 0, 0, 0, 0, 0, 0, 0, 0},
		"no entries":                        {0, 0, hasEntries >> 8, 0, 0, 0, 0, 0},
		"more entries than there are bytes": {0, 0, hasEntries >> 8, 0, 255, 255, 255, 255, 1, 2, 3},
	} {
		if got, err := ParseMessage(b); err == nil {
			t.Errorf("%s: parsed as %+v, want an error", name, got)
		}
	}
}

func FuzzParseMessage(f *testing.F) {
	rng := rand.New(rand.NewPCG(3, 4))
	for t := MessageType(0); t < messageTypes; t++ {
		m := Message{Type: AppendEntries, Data: true, Term: 2, Round: 3, PrevLog: protocols.EntryID{Epoch: 1, Index: 7}, LeaderCommit: 7,
			Entries: []protocols.Entry{{ID: protocols.EntryID{Epoch: 2, Index: 8}, Command: protocols.Command{Size: 5, Op: 1}}}}
		m.normalize(rng)
		b, _ := m.AppendBinary(nil)
		f.Add(b)
	}
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := ParseMessage(b)
		if err != nil {
			return
		}
		_, _, _ = m.String(), m.Kind(), m.Size() // these methods must not panic on a parsed message
		again, _ := m.AppendBinary(nil)
		if len(again) != len(b) {
			t.Fatalf("%d bytes make %v, which takes %d", len(b), m, len(again))
		}
		if got, err := ParseMessage(again); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("%+v comes back as %+v, %v", m, got, err)
		}
	})
}
