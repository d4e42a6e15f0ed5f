package lan

import (
	"errors"
	"fmt"
	"os/exec"
	"sync"

	"raftzab/bench/live/slowdisk"
	"raftzab/internal/fault"
	"raftzab/internal/random"
)

// DisksPossible returns nil if WithDisks works on this machine. Otherwise the error names the missing feature and the
// remedy. The result is computed once.
func DisksPossible() error { return disksPossible() }

var disksPossible = sync.OnceValue(func() error {
	d, err := slowdisk.New(nil)
	if err == nil {
		err = errors.Join(onThread(d.Attach), d.Close())
	}
	if err != nil {
		return &unavailableError{fmt.Sprintf("the kernel cannot delay the syncs of a server (%v)", err),
			"use Linux 5.19 or later, outside of a sandbox that intercepts system calls"}
	}
	return nil
})

// A threadedNetwork starts the processes of each machine from one thread.
type threadedNetwork interface {
	Network
	threadOf(id NodeID) (*thread, error)
}

// A diskNetwork is a Network whose nodes have disks that can become slow.
type diskNetwork struct {
	threadedNetwork
	disks map[NodeID]*slowdisk.Disk

	mu       sync.Mutex
	attached map[NodeID]*thread // PowerOn replaces the thread of a machine
}

// threadsPerDisk counts the threads that block in system calls: one waits for the syncs of the node, and one performs them.
const threadsPerDisk = 2

// WithDisks wraps a result of New, NewRelay or Loopback, so that it also supports faults of the kind Disk, except failures.
// The seed is for the durations of syncs. Closing the result also closes n.
func WithDisks(n Network, nodes int, seed uint64) (DiskNetwork, error) {
	w := &diskNetwork{threadedNetwork: n.(threadedNetwork), disks: map[NodeID]*slowdisk.Disk{}, attached: map[NodeID]*thread{}}
	for id := NodeID(1); int(id) <= nodes; id++ {
		d, err := slowdisk.New(random.Stream(seed, 0, random.Disk, uint64(id)))
		if err != nil {
			return nil, errors.Join(fmt.Errorf("lan: the disk of node %d: %w", id, err), w.closeDisks())
		}
		w.disks[id] = d
		addProcs(threadsPerDisk)
	}
	return w, nil
}

func (w *diskNetwork) Start(id NodeID, cmd *exec.Cmd) error {
	if err := w.attach(id); err != nil {
		return fmt.Errorf("lan: the disk of node %d: %w", id, err)
	}
	return w.threadedNetwork.Start(id, cmd)
}

// attach gives a machine its disk, unless the machine has it already, or is for clients.
func (w *diskNetwork) attach(id NodeID) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	t, err := w.threadOf(id)
	if err != nil || w.disks[id] == nil || w.attached[id] == t {
		return err
	}
	if err := t.runWithError(w.disks[id].Attach); err != nil {
		return err
	}
	w.attached[id] = t
	return nil
}

func (w *diskNetwork) Supports(k fault.Kind) bool {
	return k == fault.Disk || w.threadedNetwork.Supports(k)
}

func (w *diskNetwork) Inject(f fault.Fault) error {
	if f.Kind != fault.Disk {
		return w.threadedNetwork.Inject(f)
	}
	if f.Fail {
		return errors.New("lan: a disk can be slow, but cannot fail")
	}
	if err := f.CheckNodes(len(w.disks)); err != nil {
		return fmt.Errorf("lan: %w", err)
	}
	for _, id := range f.Nodes {
		if f.Back {
			w.disks[id].Repair()
		} else {
			w.disks[id].Slow(f.Fsync)
		}
	}
	return nil
}

func (w *diskNetwork) HasDelayed(id NodeID) bool { return w.disks[id].HasDelayed() }

func (w *diskNetwork) Unwrap() Network { return w.threadedNetwork }

func (w *diskNetwork) Close() error { return errors.Join(w.threadedNetwork.Close(), w.closeDisks()) }

func (w *diskNetwork) closeDisks() (err error) {
	for _, d := range w.disks {
		err = errors.Join(err, d.Close())
		addProcs(-threadsPerDisk)
	}
	clear(w.disks) // Close may be called again
	return err
}
