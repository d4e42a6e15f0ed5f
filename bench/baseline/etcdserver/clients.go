package main

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"raftzab/bench"
	"raftzab/bench/live/guest"
	"raftzab/bench/live/stock"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// stockClients are clients of clientv3.
type stockClients struct {
	stock.EtcdSetup
	clients []*clientv3.Client

	mu      sync.Mutex
	replies *gob.Encoder
	servers map[uint64]protocols.NodeID // by etcd's member ID
}

// serveClients runs the clients until the input ends. See stock.EtcdCommand.
func serveClients(in io.Reader, out io.Writer) error {
	calls, c := gob.NewDecoder(in), &stockClients{replies: gob.NewEncoder(out), servers: map[uint64]protocols.NodeID{}}
	if err := calls.Decode(&c.EtcdSetup); err != nil {
		return err
	}
	if err := c.connect(); err != nil {
		return err
	}
	c.send(bench.Reply{})
	for {
		var call stock.EtcdCall
		if err := calls.Decode(&call); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		go func() { c.send(c.do(c.clients[call.Client], &call.Request)) }()
	}
}

// connect opens all clients at once, and waits for a reply to each.
func (c *stockClients) connect() error {
	ctx, cancel := context.WithTimeout(context.Background(), stock.ConnectTimeout)
	defer cancel()
	c.clients = make([]*clientv3.Client, c.Clients)
	errs := make([]error, c.Clients)
	var connecting sync.WaitGroup
	for i := range c.clients {
		connecting.Go(func() {
			c.clients[i], errs[i] = clientv3.New(clientv3.Config{Endpoints: c.Endpoints, Logger: zap.NewNop(),
				DialKeepAliveTime: c.Keepalive, DialKeepAliveTimeout: c.KeepaliveTimeout})
			if errs[i] == nil {
				_, errs[i] = c.clients[i].Get(ctx, keyOf(0), clientv3.WithSerializable())
			}
		})
	}
	connecting.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return fmt.Errorf("connect to %s: %w", strings.Join(c.Endpoints, ", "), errs[i])
	}
	p := process{Process: guest.Process{Peers: c.Peers}}
	for id := range c.Peers {
		c.servers[uint64(p.memberOf(id).ID)] = id
	}
	return nil
}

func (c *stockClients) send(r bench.Reply) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.replies.Encode(r) // fails only if the parent process has ended, which also ends the input
}

func (c *stockClients) do(client *clientv3.Client, r *bench.Request) bench.Reply {
	ctx, cancel := context.WithTimeout(context.Background(), c.Deadline)
	defer cancel()
	if r.Op == kv.Put {
		done, err := client.Put(ctx, keyOf(r.Key), string(valueOf(r)), clientv3.WithPrevKV())
		if err != nil {
			return stock.Failure(r)
		}
		return c.address(replyToPut(r, (*pb.PutResponse)(done)), r, done.Header.MemberId)
	}
	if c.RequireLeader {
		ctx = clientv3.WithRequireLeader(ctx)
	}
	var options []clientv3.OpOption
	if r.Mode == protocols.ReadLocal {
		options = append(options, clientv3.WithSerializable())
	}
	found, err := client.Get(ctx, keyOf(r.Key), options...)
	if err != nil {
		return stock.Failure(r)
	}
	return c.address(replyToRange((*pb.RangeResponse)(found)), r, found.Header.MemberId)
}

// address completes a reply with its request and its server.
func (c *stockClients) address(reply bench.Reply, r *bench.Request, member uint64) bench.Reply {
	reply.ID, reply.Node = r.ID, c.servers[member]
	return reply
}
