// Package socks implements the part of SOCKS5 (RFC 1928) that the relay uses: CONNECT to an IPv4 address, without
// authentication. The parsers never block, because the relay serves all connections from one thread.
package socks

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"
)

const (
	version          = 5
	noAuthentication = 0
	connect          = 1
	ipv4             = 1
	messageSize      = 10 // of a request and of a reply
)

// Welcome is the proxy's answer to a greeting.
var Welcome = []byte{version, noAuthentication}

// A Status is the outcome of a request.
type Status byte

const (
	Connected Status = 0
	Forbidden Status = 2
	Refused   Status = 5
)

// Reply returns the proxy's answer to a request.
func (s Status) Reply() []byte { return []byte{version, byte(s), 0, ipv4, 0, 0, 0, 0, 0, 0} }

var errUnsupported = errors.New("socks: only unauthenticated SOCKS5 connections to IPv4 addresses are supported")

// Parse parses everything that a client has sent so far. It reports whether the greeting is complete, and returns a
// valid address once the request is complete too.
func Parse(b []byte) (greeted bool, to netip.AddrPort, err error) {
	if len(b) > 0 && b[0] != version {
		return false, to, errUnsupported
	}
	if len(b) < 2 || len(b) < 2+int(b[1]) {
		return false, to, nil
	}
	methods, request := b[2:2+int(b[1])], b[2+int(b[1]):]
	switch {
	case !slices.Contains(methods, noAuthentication):
		return false, to, errUnsupported
	case len(request) < messageSize:
		return true, to, nil
	case len(request) > messageSize, [4]byte(request) != [4]byte{version, connect, 0, ipv4}:
		return true, to, errUnsupported
	}
	return true, netip.AddrPortFrom(netip.AddrFrom4([4]byte(request[4:])), binary.BigEndian.Uint16(request[8:])), nil
}

// Dial connects to an IPv4 address through a proxy, or directly if the proxy is the zero value. The result is a
// *net.TCPConn in both cases, and the dialer's timeout covers the whole attempt.
func Dial(ctx context.Context, d net.Dialer, proxy, to netip.AddrPort) (net.Conn, error) {
	if !proxy.IsValid() {
		return d.DialContext(ctx, "tcp", to.String())
	}
	if d.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.Timeout)
		defer cancel()
	}
	conn, err := d.DialContext(ctx, "tcp", proxy.String())
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Now()) })
	err = handshake(conn, to)
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		conn.Close()
		return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: net.TCPAddrFromAddrPort(to), Err: err}
	}
	return conn, nil
}

// handshake sends the greeting and the request in one write, which saves a round trip that no real connection has.
func handshake(conn net.Conn, to netip.AddrPort) error {
	b := append([]byte{version, 1, noAuthentication, version, connect, 0, ipv4}, to.Addr().AsSlice()...)
	if _, err := conn.Write(binary.BigEndian.AppendUint16(b, to.Port())); err != nil {
		return err
	}
	answers := make([]byte, len(Welcome)+messageSize)
	if _, err := io.ReadFull(conn, answers); err != nil {
		return err
	}
	switch status := Status(answers[len(Welcome)+1]); status {
	case Connected:
		return nil
	case Refused:
		return syscall.ECONNREFUSED
	default:
		return fmt.Errorf("socks: the proxy rejected the destination with status %d", status)
	}
}
