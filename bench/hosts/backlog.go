package hosts

import "sync"

// One ssh connection carries the pipes of all processes, and the pings that show that the host is alive. So no end may wait for a
// pipe while it reads that connection. It leaves the writes to a backlog. An agent stops reading the output of a process when the
// controller has not consumed outputWindow of it, so that the process blocks as it would on one machine.
const (
	outputWindow = 16 << 20
	messageCost  = 512 // bytes of memory beside the data
)

func costOf(data []byte) int { return len(data) + messageCost }

// A backlog runs functions in order, without blocking the caller.
type backlog struct {
	mu   sync.Mutex
	todo []func() // the first one is running
}

func (b *backlog) add(f func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.todo = append(b.todo, f)
	if len(b.todo) == 1 {
		go b.run(f)
	}
}

func (b *backlog) run(f func()) {
	for f != nil {
		f()
		b.mu.Lock()
		f, b.todo[0], b.todo = nil, nil, b.todo[1:]
		if len(b.todo) > 0 {
			f = b.todo[0]
		}
		b.mu.Unlock()
	}
}
