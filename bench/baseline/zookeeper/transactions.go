package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"raftzab/bench/internal/znode"
	"raftzab/protocols"
)

// This file has the transactions that the harness itself commits, outside of trials.

// withSession calls a function with a short session on the machine of a server that serves. It enforces a timeout, because the
// library would wait forever for a server that accepts no clients.
func (e *Ensemble) withSession(ctx context.Context, use func(context.Context, *zk.Conn) error) error {
	at := slices.IndexFunc(e.servers, func(s *server) bool { return s.current.isRunning() && s.current.view.status().Active })
	if at < 0 {
		at = slices.IndexFunc(e.servers, func(s *server) bool { return s.current.isRunning() })
	}
	id := e.servers[at].id
	dial := func(timeout time.Duration) (net.Conn, error) { return e.network.Inside(id, clientPort, timeout) }
	server := &pinnedProvider{open: dial, redialer: new(redialer)}
	client, err := server.connect(nil)
	if err != nil {
		return err
	}
	stop := func() {
		server.closed.Store(true)
		server.disconnect()
		client.Close()
	}
	defer stop()
	ctx, cancel := context.WithTimeoutCause(ctx, e.cfg.Boot, fmt.Errorf("server %d accepts no clients after %v", id, e.cfg.Boot))
	defer cancel()
	defer context.AfterFunc(ctx, stop)()
	if err := use(ctx, client); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	server.closed.Store(true)
	client.Close() // while it is connected, or else the session would expire during a trial
	return nil
}

// makeKeys creates the znodes, 200 per transaction.
func (e *Ensemble) makeKeys(ctx context.Context) error {
	err := e.withSession(ctx, func(ctx context.Context, client *zk.Conn) error {
		for from := 0; from < e.cfg.Keys; from += 200 {
			var creations []any
			for key := from; key < min(from+200, e.cfg.Keys); key++ {
				creations = append(creations, &zk.CreateRequest{Path: znode.Path(uint32(key)),
					Data: znode.Data(&protocols.Command{}), Acl: zk.WorldACL(zk.PermAll)})
			}
			if err := createZnodes(ctx, client.Multi, creations); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("zookeeper: create the znodes: %w", err)
	}
	return nil
}

// createZnodes creates znodes in one transaction. It retries if the server closes the connection. A server
// closes connections when it loses its leader, which can happen on a busy machine. If a retry finds that the
// znodes exist, the first attempt has succeeded.
func createZnodes(ctx context.Context, multi func(...any) ([]zk.MultiResponse, error), creations []any) error {
	for again := false; ; again = true {
		_, err := multi(creations...)
		switch {
		case again && errors.Is(err, zk.ErrNodeExists):
			return nil
		case !errors.Is(err, zk.ErrConnectionClosed) && !errors.Is(err, zk.ErrSessionExpired), ctx.Err() != nil:
			return err
		}
	}
}

// CommitOnce commits a transaction in the current epoch, by opening a session. It changes no znode. A Handler must not call it.
func (e *Ensemble) CommitOnce(ctx context.Context) error {
	return e.withSession(ctx, func(_ context.Context, client *zk.Conn) error {
		_, _, err := client.Exists("/")
		return err
	})
}
