package zookeeper

import (
	"net"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/fault"
	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/protocols"
)

// A recordingNetwork records each call of its methods. It also records whether the affected server had been
// killed.
type recordingNetwork struct {
	lan.Network
	e     *Ensemble
	calls []string
}

func (l *recordingNetwork) note(what string, id protocols.NodeID) error {
	if l.e.servers[id-1].current.killed {
		what += " the dead"
	}
	l.calls = append(l.calls, what)
	return nil
}

func (l *recordingNetwork) Supports(fault.Kind) bool           { return true }
func (l *recordingNetwork) PowerOff(id protocols.NodeID) error { return l.note("off", id) }
func (l *recordingNetwork) PowerOn(id protocols.NodeID) error  { return l.note("on", id) }
func (l *recordingNetwork) Start(id protocols.NodeID, cmd *exec.Cmd) error {
	l.note("start", id)
	return cmd.Start()
}

// The machine must lose power before its server is killed. Otherwise the kernel could still notify the peers.
func TestMachineIsPoweredOffBeforeItsServerIsKilled(t *testing.T) {
	e := newFakeEnsemble(0)
	net := &recordingNetwork{e: e}
	e.network, e.in = net, newInbox()
	e.inst.Java = "true" // the command true accepts any flags and exits
	s := e.servers[0]
	s.log = t.TempDir() + "/log"
	live := func() {
		t.Helper()
		if err := e.boot(s); err != nil {
			t.Fatal(err)
		}
	}
	live()
	for _, k := range []fault.Kind{fault.PowerOff, fault.Restart, fault.Crash, fault.Restart} {
		if err := e.Inject(fault.Fault{Kind: k, Nodes: []protocols.NodeID{1}}); err != nil {
			t.Fatal(err)
		}
	}
	// The restart after the crash needs no PowerOn, because the machine is still on.
	if want := []string{"start", "off", "on the dead", "start the dead", "start the dead"}; !slices.Equal(net.calls, want) {
		t.Errorf("the network was asked for %s", strings.Join(net.calls, ", "))
	}
	<-s.current.exited
}

// A client notices that the server's machine was off only when the client sends something. Ready must close
// the dead connection, so that no request of the next trial fails because of it.
func TestReadyDisconnectsClientsAfterAPowerFailure(t *testing.T) {
	e := newFakeEnsemble(0)
	var err error
	e.alarm, err = clock.NewAlarm()
	if err != nil {
		t.Fatal(err)
	}
	defer e.alarm.Close()
	e.in = newInbox()
	for _, s := range e.servers {
		s.current.view.phase = protocols.Broadcast
	}
	e.servers[2].current.view.role = protocols.Leader
	e.sessions = map[sessionKey]*session{}
	var ends [3]net.Conn
	for k := range ends {
		near, far := net.Pipe()
		defer far.Close()
		ends[k] = near
		e.sessions[sessionKey{1, protocols.NodeID(k + 1)}] = &session{server: &pinnedProvider{conn: near}}
	}
	disconnected := func(k int) bool {
		ends[k].SetReadDeadline(time.Now())
		_, err := ends[k].Read(make([]byte, 1))
		timeout, ok := err.(net.Error)
		return !ok || !timeout.Timeout()
	}
	e.servers[0].wasPoweredOff = true
	e.servers[1].wasPoweredOff, e.servers[1].poweredOff, e.servers[1].current.killed = true, true, true
	for range 2 { // the second call has nothing to do
		if err := e.Ready(t.Context(), time.Second); err != nil {
			t.Fatal(err)
		}
		if !disconnected(0) || disconnected(1) || disconnected(2) || e.servers[0].wasPoweredOff || !e.servers[1].wasPoweredOff {
			t.Errorf("back: hung up %v, still to do %v; off: %v, %v; on all the time: %v",
				disconnected(0), e.servers[0].wasPoweredOff, disconnected(1), e.servers[1].wasPoweredOff, disconnected(2))
		}
	}
}
