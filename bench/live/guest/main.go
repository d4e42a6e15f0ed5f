package guest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"

	"raftzab/bench/live/wire"
	"raftzab/protocols"
)

// A Process holds the settings that every server needs. Each server program embeds Process in its own
// settings type.
type Process struct {
	ID      protocols.NodeID
	Peers   map[protocols.NodeID]netip.AddrPort
	Clients netip.AddrPort
	Dir     string // data directory
	Start   int64  // start of the run, on CLOCK_MONOTONIC
}

func (p *Process) common() *Process { return p }

// Settings is a pointer to a struct that embeds Process.
type Settings interface{ common() *Process }

// Main is the main function of a server program. The program's only argument is the node's settings as JSON.
// Main decodes the settings into p, and calls the function start to boot the server. The server then runs
// until it fails or the parent process exits.
func Main(p Settings, start func(v *Voice) (Begin, *Life, error)) {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "raftzab starts this program")
		os.Exit(2)
	}
	if err := serve(os.Args[1], p, start); err != ErrParent {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func serve(settings string, p Settings, start func(v *Voice) (Begin, *Life, error)) error {
	if err := json.Unmarshal([]byte(settings), p); err != nil {
		return fmt.Errorf("guest: settings of the node: %w", err)
	}
	// The parent process passes both pipes as inherited files.
	commands, events := os.NewFile(3, "commands"), os.NewFile(4, "happenings")
	v := NewVoice(p.common().Start)
	begin, l, err := start(v)
	if err == nil {
		l.Commands, l.Happenings = commands, events
		l.Clients, err = Listen(p.common().Clients, begin)
	}
	if err == nil {
		err = v.Live(context.Background(), l)
	}
	if err != ErrParent {
		v.Say(wire.TypeFailed, err.Error())
		_ = v.Flush(events) // err is more informative than an error of Flush
	}
	return err
}
