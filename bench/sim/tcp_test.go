package sim

import (
	"testing"

	"raftzab/bench/network"
	"raftzab/bench/random"
	"raftzab/internal/model/tcp"
	"raftzab/protocols"
)

// Swapping the two directions leaves every latency unchanged, but moves the instant at which a read sees the server's state.
func TestRequestsAndRepliesTakeTheDelayOfTheirOwnDirection(t *testing.T) {
	cfg := network.Config{Nodes: 2, Beside: 1, Override: []network.Override{
		{From: 1, To: 2, Quality: network.Quality{Delay: random.Always(10)}},
		{From: 2, To: 1, Quality: network.Quality{Delay: random.Always(70)}},
	}}
	n := tcpNetwork[protocols.Message]{Net: tcp.New[*event[protocols.Message]](cfg), width: 3}
	n.reset(1, 0)
	request, _ := n.Send(0, n.clientStream(1, 2, toNode), nil, 1)
	reply, _ := n.Send(0, n.clientStream(1, 2, toClient), nil, 1)
	if request != 10 || reply != 70 {
		t.Errorf("the request took %d ns and the reply %d ns, want 10 and 70", request, reply)
	}
}
