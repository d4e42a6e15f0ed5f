package zookeepermember

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"raftzab/protocols"
)

func zxid(epoch, index uint64) Zxid { return Zxid{Epoch: epoch, Index: index} }

func transaction(z Zxid) []byte {
	h := header{session: 5, cxid: int32(z.Index), zxid: packZxid(z), op: opSetData}
	return append(h.bytes(), setData("/a", int32(z.Index))...)
}

// newFilledDisk creates a disk and performs some writes. It returns the directory and the state that recovery
// should find.
func newFilledDisk(t *testing.T) (dir string, want protocols.Recovered, transactions map[Zxid][]byte) {
	t.Helper()
	dir = t.TempDir()
	d, _, err := openDisk(dir)
	if err != nil {
		t.Fatal(err)
	}
	durable := make(chan uint64)
	go d.writeLoop(func(seq uint64) { durable <- seq }, func(err error) { t.Errorf("write to the disk failed: %v", err) })
	transactions = map[Zxid][]byte{}
	seq := uint64(0)
	write := func(w protocols.Write, entries ...Zxid) {
		for _, z := range entries {
			transactions[z] = transaction(z)
			w.Entries = append(w.Entries, protocols.Entry{ID: z, Command: placeholderCommand})
		}
		seq++
		want.Apply(w)
		d.jobs.put(job{record: appendRecord(nil, &w, transactions), seq: seq})
		for <-durable < seq {
		}
	}
	epochs := protocols.Registers{2, 1}
	write(protocols.Write{Registers: epochs}, zxid(1, 1), zxid(1, 2), zxid(1, 3))
	write(protocols.Write{Registers: epochs, After: zxid(1, 2)}, zxid(2, 1))
	at := zxid(2, 9)
	d.jobs.put(job{at: at, snapshot: emptySnapshot()})
	write(protocols.Write{Registers: epochs, Snapshot: at, Base: at, After: at}, zxid(2, 10))
	want.Snapshot.Size = uint64(len(emptySnapshot()))
	return dir, want, transactions
}

func TestDiskRecoversAllWrites(t *testing.T) {
	dir, want, transactions := newFilledDisk(t)
	_, got, err := openDisk(dir)
	if err != nil || !reflect.DeepEqual(got.Recovered, want) {
		t.Errorf("%+v, %v; want %+v", got, err, want)
	}
	if !reflect.DeepEqual(got.transactions, transactions) {
		t.Errorf("%x; want %x", got.transactions, transactions)
	}
}

func TestALogEndsWithItsLastCompleteRecord(t *testing.T) {
	dir, want, _ := newFilledDisk(t)
	name := filepath.Join(dir, logName)
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	w := protocols.Write{Registers: protocols.Registers{3, 3}, After: zxid(2, 10)}
	next := appendRecord(nil, &w, nil)
	for n := range next {
		if err := os.WriteFile(name, append(bytes.Clone(whole), next[:n]...), 0o644); err != nil {
			t.Fatal(err)
		}
		_, got, err := openDisk(dir)
		if err != nil || !reflect.DeepEqual(got.Recovered, want) {
			t.Fatalf("with %d bytes of the next record: %+v, %v", n, got, err)
		}
		if left, _ := os.ReadFile(name); !bytes.Equal(left, whole) {
			t.Fatalf("%d bytes of an incomplete record are left", len(left)-len(whole))
		}
	}
	whole[len(whole)-1]++
	if err := os.WriteFile(name, whole, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, _, err := openDisk(dir); err == nil {
		t.Error("a changed byte is accepted")
	}
}
