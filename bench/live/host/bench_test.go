//go:build linux

package host

import (
	"fmt"
	"net"
	"testing"
	"time"

	"raftzab/bench/load"
)

// BenchmarkWrites measures clients that write to the leader, with fsync enabled. Either all clients share one
// connection, or each client has its own. One benchmark iteration is one second of load.
func BenchmarkWrites(b *testing.B) {
	for _, protocol := range []string{"raft", "zab"} {
		for _, c := range []struct{ clients, connections int }{{1, 1}, {64, 1}, {64, 64}, {1024, 1}} {
			b.Run(fmt.Sprintf("%s/%d-over-%d", protocol, c.clients, c.connections), func(b *testing.B) {
				benchmarkWrites(b, protocol, c.clients, c.connections)
			})
		}
	}
}

func benchmarkWrites(b *testing.B, protocol string, clients, connections int) {
	e := newEnsemble(b, protocol, func(s *server) { s.Images = 100_000 })
	e.processes = true
	e.start(e.all()...)
	leader, session := e.waitForLeader(), uint32(0)
	crowd := load.Crowd{Clients: clients, Dial: func() (conns []net.Conn, err error) {
		for range connections {
			conn, err := e.net.Dial(leader, clientPort, testTimeout)
			if err != nil {
				return nil, err
			}
			conns = append(conns, conn)
		}
		return conns, nil
	}, Speak: func(conn net.Conn) (load.Dialect, error) {
		session++
		return load.Own(conn, session), nil
	}}
	for _, l := range e.instances[1:] {
		crowd.Servers = append(crowd.Servers, l.pid)
	}
	var all load.Round
	for b.Loop() {
		r, err := crowd.Run(200*time.Millisecond, time.Second)
		if err != nil {
			b.Fatal(err)
		}
		all = r
	}
	n := float64(len(all.Took))
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(all.Rate(), "writes/s")
	b.ReportMetric(float64(all.Servers.Nanoseconds())/1e3/n, "nodes-µs/write")
	b.ReportMetric(float64(all.Clients.Nanoseconds())/1e3/n, "clients-µs/write")
	b.ReportMetric(float64(all.Quantile(0.5))/1e6, "p50-ms")
	b.ReportMetric(float64(all.Quantile(0.99))/1e6, "p99-ms")
}
