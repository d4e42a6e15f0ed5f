package hosts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/internal/machine/launch"
	"raftzab/internal/machine/proctree"
)

// A machine is a host in one cluster. It implements launch.Machine.
type machine struct {
	*host
	network    *Network
	initial    int64 // the offset of its clock when the cluster began
	hasHome    bool  // the host has the server's directory
	hasDelayed atomic.Bool
}

func (m *machine) Path(local string) string { return m.path(local) }
func (m *machine) Files(local string) fs.FS { return remoteDir{m.host, m.path(local)} }

func (m *machine) Offset() (initial, drift int64) { return m.initial, m.currentOffset() - m.initial }

func (m *machine) currentOffset() int64 {
	offset, _ := m.offset()
	return offset
}

func (m *machine) Lag() time.Duration {
	_, roundTrip := m.sshTimes()
	return roundTrip
}

func (m *machine) Start(c launch.Command) (launch.Process, error) {
	p := &process{machine: m, id: m.set.lastID.Add(1), command: c, ended: make(chan struct{})}
	op := startProcess{Process: p.id, Args: c.Args, Home: m.path(c.Home), Pipes: len(c.ExtraFiles) > 0, Supervisor: c.Supervisor}
	err := c.Err
	if err == nil && !m.hasHome {
		m.hasHome = true
		op.Files, err = readTree(c.Home)
	}
	p.forget = context.AfterFunc(m.set.ctx, func() { p.end(launch.Exit{Code: -1, Text: context.Cause(m.set.ctx).Error()}) })
	m.waiting.Store(p.id, p)
	if err == nil {
		err = m.network.apply(op, m)
	}
	if err != nil {
		p.end(launch.Exit{})
		return nil, err
	}
	if op.Pipes {
		go func() {
			io.Copy(writerFunc(func(b []byte) { m.network.apply(writeToProcess{p.id, bytes.Clone(b)}, m) }), c.ExtraFiles[0])
			m.network.apply(writeToProcess{Process: p.id}, m)
		}()
	}
	return p, nil
}

// A process is a server on a host. It implements launch.Process.
type process struct {
	*machine
	id      uint64
	command launch.Command

	inLine  bool  // the last line of output is not complete
	written int64 // bytes of output

	once   sync.Once
	forget func() bool
	exit   launch.Exit
	ended  chan struct{}
}

// A log file starts again after maxLog bytes. A process may write maxOutput bytes to a pipe, whose reader may store them.
const (
	maxLog    = 16 << 20
	maxOutput = 1 << 30
)

// receive may block. It ignores errors of writes, which mean that the reader has lost interest.
func (p *process) receive(r *reply) error {
	switch out := p.command.Stdout.(*os.File); {
	case r.Kind == exited:
		p.end(launch.Exit{Code: r.Exit.Code, Text: fmt.Sprintf("%s, on host %s", r.Exit.Text, p.Name())})
		p.forget()
	case r.Kind == events && len(p.command.ExtraFiles) > 0:
		p.command.ExtraFiles[1].Write(r.Data)
	case r.Kind == output:
		p.written += int64(len(r.Data))
		if p.written > maxLog && out.Truncate(0) == nil {
			p.written = 0
		}
		if p.written > maxOutput {
			return errors.New("a server has written more than 1 GiB of output")
		}
		out.Write(p.stamped(r))
	}
	return nil
}

func (p *process) stamped(r *reply) (text []byte) {
	if !p.command.Stamp {
		return r.Data
	}
	at := min(r.At-p.currentOffset(), clock.Monotonic())
	for line := range bytes.Lines(r.Data) {
		if !p.inLine {
			text = proctree.AppendStamp(text, at)
		}
		text, p.inLine = append(text, line...), !bytes.HasSuffix(line, []byte("\n"))
	}
	return text
}

func (p *process) end(exit launch.Exit) {
	p.once.Do(func() {
		p.waiting.Delete(p.id)
		p.exit = exit
		p.command.CloseFiles()
		close(p.ended)
	})
}

func (p *process) Signal(s launch.Signal) error {
	return p.network.apply(signalProcess{p.id, s}, p.machine)
}

func (p *process) Wait() launch.Exit {
	<-p.ended
	return p.exit
}
