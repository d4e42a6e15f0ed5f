package wal

import (
	"fmt"
	"testing"

	"raftzab/protocols"
)

// A writeGenerator produces an endless sequence of writes for one log. The log's base stays 1000 entries
// before the last entry.
type writeGenerator struct {
	ws      []protocols.Write
	entries []protocols.Entry
	index   uint64
}

// newWriteGenerator returns a generator whose batches have the given number of writes. Each write has one
// entry.
func newWriteGenerator(writes int, size uint32) *writeGenerator {
	f := &writeGenerator{ws: make([]protocols.Write, writes), entries: make([]protocols.Entry, writes)}
	for i := range f.entries {
		f.entries[i].Command = protocols.Command{Key: 7, Size: size, Value: 1, Op: 1}
	}
	return f
}

func (f *writeGenerator) next() []protocols.Write {
	for i := range f.ws {
		after := protocols.EntryID{Epoch: 1, Index: f.index}
		f.index++
		f.entries[i].ID = protocols.EntryID{Epoch: 1, Index: f.index}
		f.ws[i] = protocols.Write{Registers: protocols.Registers{1, 1}, After: after, Entries: f.entries[i : i+1]}
		if f.index > 1000 { // unlike in a real log, the base has no snapshot
			f.ws[i].Base = protocols.EntryID{Epoch: 1, Index: f.index - 1000}
		}
	}
	return f.ws
}

func openReal(t testing.TB, o Options) *Store {
	t.Helper()
	s, err := Open(t.TempDir(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func (f *writeGenerator) append(t testing.TB, s *Store) {
	if err := s.Append(f.next()); err != nil {
		t.Fatal(err)
	}
}

func BenchmarkAppendAndSync(b *testing.B) {
	for _, writes := range []int{1, 64} {
		b.Run(fmt.Sprint(writes), func(b *testing.B) {
			s, f := openReal(b, Options{}), newWriteGenerator(writes, 128)
			b.ReportAllocs()
			for b.Loop() {
				f.append(b, s)
				if err := s.Sync(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.N*writes)/b.Elapsed().Seconds(), "writes/s")
		})
	}
}

// BenchmarkAppend measures the CPU cost of Append, with a disk that discards all data.
func BenchmarkAppend(b *testing.B) {
	for _, writes := range []int{1, 64} {
		b.Run(fmt.Sprint(writes), func(b *testing.B) {
			s, f := openReal(b, Options{Files: discardFS{OS()}}), newWriteGenerator(writes, 128)
			b.ReportAllocs()
			for b.Loop() {
				f.append(b, s)
			}
			b.SetBytes(int64(len(s.log.buffer)))
		})
	}
}

// A discardFS discards all writes.
type discardFS struct{ FS }

func (a discardFS) Open(name string) (File, error) {
	f, err := a.FS.Open(name)
	return discardFile{f}, err
}

type discardFile struct{ File }

func (discardFile) WriteAt(b []byte, _ int64) (int, error) { return len(b), nil }
func (discardFile) Reserve(int64) error                    { return nil }
func (discardFile) Sync() error                            { return nil }

func BenchmarkOpen(b *testing.B) {
	dir := b.TempDir()
	s, err := Open(dir, Options{})
	if err != nil {
		b.Fatal(err)
	}
	f := newWriteGenerator(64, 128)
	for range 1000 {
		f.append(b, s)
	}
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(1000 * int64(len(s.log.buffer)))
	for b.Loop() {
		s, err := Open(dir, Options{})
		if err != nil {
			b.Fatal(err)
		}
		s.Close()
	}
}

// Append does not allocate once its buffer exists.
func TestAppendAllocatesNothing(t *testing.T) {
	s, f := openReal(t, Options{SegmentSize: 8 << 20}), newWriteGenerator(64, 128)
	for range 110 { // go past the middle of the second segment, where the third is created
		f.append(t, s)
	}
	s.work.wait()
	if n := testing.AllocsPerRun(30, func() {
		f.append(t, s)
		if err := s.Sync(); err != nil {
			t.Error(err)
		}
	}); n > 0 {
		t.Errorf("%.2f allocations per Append and Sync", n)
	}
}
