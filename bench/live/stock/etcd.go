package stock

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os/exec"
	"strings"

	"raftzab/bench"
	"raftzab/bench/live/lan"
)

// The library clientv3 is not part of this module. It runs in the program of bench/baseline/etcdserver, which gets
// EtcdCommand as its argument. That program reads an EtcdSetup from its input, and then EtcdCalls. It writes an empty
// bench.Reply when its clients are connected, and then their replies. The encoding is gob.
const EtcdCommand = "clients"

// EtcdPort is etcd's standard port for clients.
const EtcdPort = 2379

// An EtcdSetup describes the clients of clientv3.
type EtcdSetup struct {
	Options
	Endpoints []string
	Peers     map[lan.NodeID]netip.AddrPort // from which etcd computes the IDs of its members
	Clients   int
}

// An EtcdCall is a request of one client.
type EtcdCall struct {
	Client  int
	Request bench.Request
}

type etcdClients struct {
	cmd    *exec.Cmd
	calls  *gob.Encoder
	input  io.Closer
	errors strings.Builder
	ended  chan struct{} // closed after the last reply
}

// Etcd starts the given program on the clients' machine, and waits until each of its clients has reached a server.
func Etcd(cfg Config, program string, peers map[lan.NodeID]netip.AddrPort) (Clients, error) {
	c := &etcdClients{cmd: exec.Command(program, EtcdCommand), ended: make(chan struct{})}
	c.cmd.Stderr = &c.errors
	input, errIn := c.cmd.StdinPipe()
	output, errOut := c.cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return nil, err
	}
	if err := cfg.Network.Start(lan.Clients, c.cmd); err != nil {
		return nil, fmt.Errorf("start %s: %w", program, err)
	}
	c.input, c.calls = input, gob.NewEncoder(input)
	c.calls.Encode(EtcdSetup{cfg.Options, cfg.addresses(EtcdPort), peers, cfg.Clients}) // fails only if the program has ended
	replies := gob.NewDecoder(output)
	if replies.Decode(new(bench.Reply)) != nil {
		return nil, fmt.Errorf("%w; if raftzab was upgraded, run make servers in its clone", c.wait())
	}
	go c.forward(replies, cfg.Reply)
	return c, nil
}

func (c *etcdClients) forward(replies *gob.Decoder, to func(bench.Reply)) {
	defer close(c.ended)
	for {
		var r bench.Reply
		if replies.Decode(&r) != nil {
			return
		}
		to(r)
	}
}

func (c *etcdClients) Submit(client int, r bench.Request) {
	c.calls.Encode(EtcdCall{client, r}) // fails only if the program has ended, which Close reports
}

func (c *etcdClients) Close() (*Sessions, error) {
	c.input.Close()
	<-c.ended
	return nil, c.wait()
}

// wait waits for the end of the program. It returns an error if the program has failed.
func (c *etcdClients) wait() error {
	if err := c.cmd.Wait(); err != nil {
		return fmt.Errorf("the clients of clientv3 have ended: %w: %s", err, strings.TrimSpace(c.errors.String()))
	}
	return nil
}
