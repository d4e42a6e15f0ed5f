//go:build !js

package run

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"time"

	"raftzab/bench/hosts"
	"raftzab/bench/internal/pool"
	"raftzab/bench/live"
	"raftzab/bench/live/lan"
	"raftzab/internal/machine/schedstat"
	"raftzab/internal/results"
)

// A Latency summarizes N timings of an operation on this machine. Most is the maximum.
type Latency struct {
	Median, P95, Most time.Duration
	N                 int
}

func latencyOf(took []time.Duration) Latency {
	slices.Sort(took)
	n := len(took)
	return Latency{took[n/2].Round(100), took[n*95/100].Round(100), took[n-1].Round(100), n}
}

func (l Latency) String() string {
	return fmt.Sprintf("median %v, p95 %v, max %v (n = %d)", l.Median, l.P95, l.Most, l.N)
}

// Fsyncs is the number of writes that FsyncLatency measures.
const Fsyncs = 200

// FsyncLatency measures how long it takes to write and sync a small record in dir.
func FsyncLatency(dir string) (l Latency, err error) { return measureFsyncs(dir, Fsyncs) }

func measureFsyncs(dir string, n int) (l Latency, err error) {
	f, err := os.CreateTemp(dir, "fsync-*")
	if err != nil {
		return l, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	var took []time.Duration
	for range n {
		start := time.Now()
		if _, err := f.Write(make([]byte, 512)); err != nil {
			return l, err
		}
		if err := f.Sync(); err != nil {
			return l, err
		}
		took = append(took, time.Since(start))
	}
	return latencyOf(took), nil
}

// RoundTrips is the number of round trips that LoopbackDelay measures.
const RoundTrips = 2000

// LoopbackDelay measures the one-way delay of small TCP messages on the loopback interface. The result is
// half a round trip, and includes the time to wake the receiver.
func LoopbackDelay() (l Latency, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("measuring loopback: %w", err)
		}
	}()
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return l, err
	}
	defer listener.Close()
	echoed := make(chan error, 1)
	go func() {
		c, err := listener.Accept()
		if err == nil {
			_, err = io.Copy(c, struct{ io.Reader }{c}) // the wrapper keeps io.Copy from using splice(2), which would bypass this process
			err = errors.Join(err, c.Close())
		}
		echoed <- err
	}()
	c, err := net.Dial("tcp4", listener.Addr().String())
	if err != nil {
		listener.Close()
		return l, errors.Join(err, <-echoed)
	}
	took, err := roundTrips(c)
	err = errors.Join(err, c.Close(), <-echoed)
	if err != nil {
		return l, err
	}
	for i := range took {
		took[i] /= 2
	}
	return latencyOf(took), nil
}

func roundTrips(c io.ReadWriter) (took []time.Duration, err error) {
	message := make([]byte, 64)
	for range RoundTrips {
		start := time.Now()
		if _, err := c.Write(message); err != nil {
			return took, err
		}
		if _, err := io.ReadFull(c, message); err != nil {
			return took, err
		}
		took = append(took, time.Since(start))
	}
	return took, nil
}

// A watchedNetwork adds the servers that it starts to a group.
type watchedNetwork struct {
	lan.Network
	processes *schedstat.Group
}

func (n watchedNetwork) Unwrap() lan.Network { return n.Network }

func (n watchedNetwork) Start(id NodeID, cmd *exec.Cmd) error {
	err := n.Network.Start(id, cmd)
	if err == nil && id != lan.Clients {
		n.processes.Add(cmd.Process.Pid)
	}
	return err
}

// A machineLoad describes what else the machine did during a trial.
type machineLoad struct {
	pressure, coreWait results.Number
	late               lan.Lateness
	clusters           int

	timing *hosts.Timing // nil unless the servers run on other hosts
	hosts  hosts.Report
}

// watchMachine begins to measure the load of the machine. The returned function ends the measurement.
func (w *liveWorker) watchMachine() (stop func() machineLoad) {
	clusters := func() int { return 1 }
	if w.placement.CountClusters != nil {
		clusters = w.placement.CountClusters()
	}
	if w.remote != nil {
		return w.watchHosts(clusters)
	}
	threads := w.processes.Read()
	before, hasPressure := live.ReadPressure()
	w.network.Reset()
	return func() machineLoad {
		m := machineLoad{pressure: results.None, late: w.network.Lateness(), clusters: clusters()}
		if after, _ := live.ReadPressure(); hasPressure {
			m.pressure = results.Number(after.Since(before))
		}
		atWork := m.clusters
		if w.placement.Phases != nil && w.cell.trialPhase() == pool.MeasuringAlone {
			atWork = 1
		}
		m.coreWait = results.Number(w.processes.Read().WaitSince(threads, atWork))
		if w.cell.Settings.CPU.Quota > 0 { // the servers mostly wait for their quota
			m.coreWait = results.None
		}
		return m
	}
}

func (m *machineLoad) report(row *results.Trial) {
	row.Pressure, row.CoreWait, row.Clusters = m.pressure, m.coreWait, results.Number(m.clusters)
	if m.late.Count > 0 {
		row.LateMS = results.Number(float64(m.late.P99) / 1e6)
	}
	if m.timing != nil {
		m.reportHosts(row)
	}
}

// A diskWatch notices when the fsyncs of many clusters slow each other.
type diskWatch struct {
	idle   time.Duration // median on the idle disk
	recent []time.Duration
}

// isSlow measures one more fsync. It reports whether most of the recent ones were clearly slower than on the idle disk.
func (d *diskWatch) isSlow() bool {
	const window, margin = 8, 500 * time.Microsecond
	l, err := measureFsyncs(os.TempDir(), 3)
	if err != nil { // the servers report a broken disk
		return false
	}
	d.recent = append(d.recent[max(0, len(d.recent)-window+1):], l.Median)
	return len(d.recent) == window && latencyOf(slices.Clone(d.recent)).Median > d.idle+d.idle/2+margin
}
