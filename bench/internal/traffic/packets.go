package traffic

import (
	"encoding/binary"
	"sync"

	"raftzab/protocols"
)

// HostDrops begins the note about packets that the host has dropped. No scenario asks for such losses, so a run keeps this note
// from every boot.
const HostDrops = "network: packets dropped by the host: "

// An Amount is a number of messages or packets, and their size.
type Amount struct{ Count, Bytes int }

// Add counts one message or packet.
func (a *Amount) Add(size int) {
	a.Count++
	a.Bytes += size
}

// A Log records the packets with data of one live trial. Running totals would not do, because a server reports the end of
// an election only afterwards. A Log is safe for concurrent use.
type Log struct {
	mu     sync.Mutex
	blocks [][]packet // one growing slice would stop the switch while it is copied
}

const blockLength = 4096

type packet struct {
	at    protocols.Time
	size  uint16    // without the headers of IP, TCP and UDP
	ports [2]uint16 // of the sender and the receiver
}

// Add records an IPv4 packet, if it has data.
func (l *Log) Add(at protocols.Time, ip []byte) {
	p := parse(ip)
	if p.size == 0 {
		return
	}
	p.at = at
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.blocks); n == 0 || len(l.blocks[n-1]) == blockLength {
		l.blocks = append(l.blocks, make([]packet, 0, blockLength))
	}
	last := &l.blocks[len(l.blocks)-1]
	*last = append(*last, p)
}

// AnyPort selects all packets in Log.Between.
const AnyPort = 0

// Between returns what was sent from or to a port between two times, both included.
func (l *Log) Between(from, to protocols.Time, port uint16) (sum Amount) {
	l.mu.Lock()
	blocks := append([][]packet(nil), l.blocks...)
	l.mu.Unlock()
	for _, block := range blocks {
		for _, p := range block {
			if from <= p.at && p.at <= to && (port == AnyPort || port == p.ports[0] || port == p.ports[1]) {
				sum.Add(int(p.size))
			}
		}
	}
	return sum
}

// parse reads the headers of a packet. The size is 0 unless the packet has data of TCP or UDP.
func parse(ip []byte) packet {
	const (
		tcp, udp                       = 6, 17
		ipHeader, tcpHeader, udpHeader = 20, 20, 8 // without options
	)
	if len(ip) < ipHeader || ip[9] != tcp && ip[9] != udp {
		return packet{}
	}
	segment := ip[min(len(ip), 4*int(ip[0]&0x0f)):]
	if offset := binary.BigEndian.Uint16(ip[6:]) & 0x1fff; offset > 0 { // only the first fragment has a further header
		return packet{size: uint16(len(segment))}
	}
	header := udpHeader
	if ip[9] == tcp {
		if len(segment) < tcpHeader {
			return packet{}
		}
		header = 4 * int(segment[12]>>4)
	}
	if len(segment) <= header {
		return packet{}
	}
	ports := [2]uint16{binary.BigEndian.Uint16(segment), binary.BigEndian.Uint16(segment[2:])}
	return packet{size: uint16(len(segment) - header), ports: ports}
}
