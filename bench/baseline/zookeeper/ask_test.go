package zookeeper

import (
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/protocols"
)

// A pipeNetwork has one server, which is reachable only from inside its machine.
type pipeNetwork struct {
	lan.Network
	server net.Conn
}

func (w *pipeNetwork) Dial(protocols.NodeID, int, time.Duration) (net.Conn, error) {
	return nil, errors.New("over the faulty network")
}

func (w *pipeNetwork) Inside(id protocols.NodeID, port int, _ time.Duration) (c net.Conn, err error) {
	if id != 2 || port != 2181 {
		return nil, errors.New("nobody listens")
	}
	c, w.server = net.Pipe()
	go func() {
		var word [4]byte
		if _, err := io.ReadFull(w.server, word[:]); err == nil {
			io.WriteString(w.server, "said "+string(word[:])) // net.Pipe has no buffer, so this blocks until the response is read
		}
		w.server.Close()
	}()
	return c, nil
}

func TestServersAreAskedFromInsideTheirMachines(t *testing.T) {
	e := &Ensemble{network: &pipeNetwork{}}
	if response, err := e.Ask(2, "srvr"); response != "said srvr" || err != nil {
		t.Errorf("server 2 says %q, %v", response, err)
	}
	if response, err := e.Ask(1, "srvr"); response != "" || err == nil {
		t.Errorf("a server that is not there says %q, %v", response, err)
	}
}
