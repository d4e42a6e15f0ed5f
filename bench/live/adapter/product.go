package adapter

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"raftzab/bench"
	"raftzab/bench/live/guest"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/catalog/effective"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A product is a client of one server of etcd, Consul or ZooKeeper. Its methods are safe for concurrent use.
type product interface {
	// do performs a request. The error is errRefused if the request certainly had no effect.
	do(r *bench.Request) (bench.Reply, error)

	// role asks whether the server has a leader, and whether it is the leader.
	role() (hasLeader, leads bool, err error)

	// members returns the servers of the cluster. It returns none if the server does not know them yet.
	members() ([]member, error)
}

// A member is a server in a product's list of members.
type member struct {
	address string // host and port
	votes   bool
}

var errRefused = errors.New("refused")

// A wrongAnswer is an answer that the protocol does not allow. It ends the measurement.
type wrongAnswer struct{ error }

func wrongAnswerf(format string, args ...any) error { return wrongAnswer{fmt.Errorf(format, args...)} }

// maxOpen is the highest number of requests that one server has not answered. The limit is high, because
// refused requests after an outage would make the outage look longer.
const maxOpen = 1 << 15

// rolePoll is the time between two questions for the role of a server.
const rolePoll = 20 * time.Millisecond

// connectProduct prepares the client of a program that has a port.
func (s *server) connectProduct(life *guest.Life) (guest.Begin, error) {
	if err := s.checkPortIsFree(); err != nil {
		return nil, err
	}
	var p product
	switch at := s.at(s.ID, s.Port); s.Client {
	case declared.Etcd:
		p = etcd{newWebAPI(at, s.Patience)}
	case declared.Consul:
		p = consul{newWebAPI(at, s.Patience), at.Addr()}
	default:
		p = newZooKeeper(at, s.Keys)
	}
	life.Describe = func() (effective.Config, error) { return s.describe(p), nil }
	go s.pollRole(p)
	var open atomic.Int32
	return func(r bench.Request, done func(bench.Reply)) func() bench.Reply {
		go func() {
			defer open.Add(-1)
			reply, err := bench.Reply{}, errRefused
			if open.Add(1) <= maxOpen {
				reply, err = p.do(&r)
			}
			s.failIfWrong(err)
			reply.ID, reply.Node, reply.Outcome = r.ID, s.ID, outcomeOf(&r, err)
			done(reply)
		}()
		return nil
	}, nil
}

// outcomeOf returns the outcome of a request that ended with an error, or with nil.
func outcomeOf(r *bench.Request, err error) bench.Outcome {
	switch {
	case err == nil:
		return bench.OK
	case r.Op == kv.Get, errors.Is(err, errRefused):
		return bench.Refused
	}
	return bench.Unknown
}

func (s *server) failIfWrong(err error) {
	if errors.As(err, new(wrongAnswer)) {
		s.fail("the program does not answer like %s: %w", s.Client, err)
	}
}

// pollRole reports each change of the server's role. A server without an answer keeps its last role.
func (s *server) pollRole(p product) {
	var since protocols.Time
	for reported, active := false, false; ; time.Sleep(rolePoll) {
		hasLeader, leads, err := p.role()
		s.failIfWrong(err)
		if err != nil || reported && hasLeader == active && leads == (since != 0) {
			continue
		}
		reported, active, since = true, hasLeader, 0
		if leads {
			since = s.clock.Now()
		}
		s.report(active, since)
	}
}

// describe returns the members that the server reports. They are empty if the server does not answer.
func (s *server) describe(p product) (c effective.Config) {
	members, err := p.members()
	s.failIfWrong(err)
	for _, m := range members {
		at, _ := netip.ParseAddrPort(m.address) // a host name stands for a server that is not in the scenario
		c.Add(protocols.NodeID(slices.Index(s.Addresses, at.Addr())+1), m.votes)
	}
	return c
}

// payload returns the bytes that a write stores: its value, padded to its size.
func payload(r *bench.Request) []byte {
	b := make([]byte, max(8, r.Size))
	binary.BigEndian.PutUint64(b, r.Value)
	return b
}

// readReply returns the reply to a read that found the given bytes.
func readReply(stored []byte, version uint64) (bench.Reply, error) {
	if len(stored) < 8 {
		return bench.Reply{}, wrongAnswerf("a read returns %q, which no client has written", stored)
	}
	return bench.Reply{Value: binary.BigEndian.Uint64(stored), Version: version, Size: uint32(len(stored))}, nil
}

func keyName(key uint32) string { return fmt.Sprint("k", key) }

// A webAPI is the HTTP API of one server. It uses no proxy and follows no redirect.
type webAPI struct {
	url              string
	requests, status *http.Client
}

// statusTimeout is how long a server may take to answer a question about itself.
const statusTimeout = 2 * time.Second

// maxAnswer is the size of the longest answer that is read, in bytes.
const maxAnswer = 16 << 20

func newWebAPI(at netip.AddrPort, patience time.Duration) *webAPI {
	client := func(timeout time.Duration) *http.Client {
		return &http.Client{Timeout: timeout, Transport: &http.Transport{MaxIdleConnsPerHost: 128, DisableCompression: true},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	return &webAPI{"http://" + at.String(), client(patience), client(statusTimeout)}
}

// call sends one request, and returns the response with its body. The error is errRefused if the server did
// not accept the connection.
func (a *webAPI) call(client *http.Client, method, path string, body []byte) (*http.Response, []byte, error) {
	request, err := http.NewRequest(method, a.url+path, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	r, err := client.Do(request)
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return nil, nil, errRefused
	}
	if err != nil {
		return nil, nil, err
	}
	defer r.Body.Close()
	text, err := io.ReadAll(io.LimitReader(r.Body, maxAnswer))
	return r, text, err
}

// failure returns the error for a response that has no result. A server may be busy or lack a leader. All
// other responses are wrong answers.
func failure(r *http.Response, text []byte) error {
	err := fmt.Errorf("%s %s gives %s: %.200q", r.Request.Method, r.Request.URL.Path, r.Status, text)
	switch code := r.StatusCode; {
	case code >= 500 && code != http.StatusNotImplemented, code == http.StatusTooManyRequests, code == http.StatusRequestTimeout, code == statusCanceled:
		return err
	}
	return wrongAnswer{err}
}

// statusCanceled is the status with which a gateway reports a canceled gRPC call.
const statusCanceled = 499
