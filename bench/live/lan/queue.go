package lan

// mtu is the maximum packet size, the same as in Ethernet.
const mtu = 1500

// A packet is an IP packet in flight, or a free buffer.
type packet struct {
	link *link
	to   NodeID
	size int
	data [mtu]byte
}

func (p *packet) bytes() []byte { return p.data[:p.size] }

// A packetQueue is a min-heap of the packets in flight, ordered by arrival time. It also keeps the free
// buffers. In the steady state it does not allocate, so traffic causes no garbage collection.
type packetQueue struct {
	heap []arrival
	next uint64
	free []*packet
}

type arrival struct {
	at  int64
	seq uint64 // breaks ties: the packet that was sent first arrives first
	p   *packet
}

func (a *arrival) before(b *arrival) bool { return a.at < b.at || a.at == b.at && a.seq < b.seq }

// firstArrival returns the arrival time of the first packet, or false if the queue is empty.
func (f *packetQueue) firstArrival() (int64, bool) {
	if len(f.heap) == 0 {
		return 0, false
	}
	return f.heap[0].at, true
}

func (f *packetQueue) push(at int64, p *packet) {
	a := arrival{at, f.next, p}
	f.next++
	f.heap = append(f.heap, a)
	i := len(f.heap) - 1
	for i > 0 {
		up := (i - 1) / 2
		if !a.before(&f.heap[up]) {
			break
		}
		f.heap[i] = f.heap[up]
		i = up
	}
	f.heap[i] = a
}

func (f *packetQueue) pop() *packet {
	p := f.heap[0].p
	last := len(f.heap) - 1
	a := f.heap[last]
	f.heap[last] = arrival{}
	f.heap = f.heap[:last]
	if last == 0 {
		return p
	}
	i := 0
	for {
		down := 2*i + 1
		if down >= last {
			break
		}
		if right := down + 1; right < last && f.heap[right].before(&f.heap[down]) {
			down = right
		}
		if !f.heap[down].before(&a) {
			break
		}
		f.heap[i] = f.heap[down]
		i = down
	}
	f.heap[i] = a
	return p
}

// slabSize is the number of buffers allocated at a time.
const slabSize = 64

// alloc returns a free buffer.
func (f *packetQueue) alloc() *packet {
	if len(f.free) == 0 {
		made := make([]packet, slabSize)
		for i := range made {
			f.free = append(f.free, &made[i])
		}
	}
	last := len(f.free) - 1
	p := f.free[last]
	f.free = f.free[:last]
	return p
}

func (f *packetQueue) release(p *packet) { f.free = append(f.free, p) }
