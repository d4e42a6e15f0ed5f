// Package sysctl says which kernel settings the machines of a live run need, and which of them a run has obtained. The notes
// in run.json record that, so this package both writes and reads them.
package sysctl

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// A Setting is a kernel setting with the value that each machine needs.
type Setting struct{ Name, Value string }

// Caps on TCP's retransmission timeout.
const (
	LimitedRTO = time.Second     // of live cells that do not set network.rto_max
	DefaultRTO = 2 * time.Minute // of Linux
)

// RTOMax caps TCP's back-off. Linux accepts 1 s to 120 s, and a machine that lacks the setting has DefaultRTO.
func RTOMax(limit time.Duration) Setting {
	return Setting{"net.ipv4.tcp_rto_max_ms", fmt.Sprint(limit.Milliseconds())}
}

// Warnings depend on these settings.
var (
	Congestion = Setting{"net.ipv4.tcp_congestion_control", "reno"} // every kernel has reno; the default varies

	// Retries keeps silent connections open, as in the simulator. With LimitedRTO alone they break after 15 s.
	Retries = Setting{"net.ipv4.tcp_retries2", "255"}
)

// all lists the settings of every machine. With each kernel's own defaults, differences between kernels would look like
// differences between the measured systems.
var all = []Setting{
	{"net.ipv6.conf.all.disable_ipv6", "1"}, // avoid neighbor discovery traffic
	{"net.ipv6.conf.default.disable_ipv6", "1"},
	Congestion,
	Retries,
	{"net.ipv4.tcp_syn_retries", "127"},   // keep retrying connection attempts during a cut
	{"net.ipv4.tcp_no_metrics_save", "1"}, // do not carry metrics over to later connections
	{"net.ipv4.tcp_tw_reuse", "1"},        // otherwise reconnecting clients run out of ports
}

// Stored results have notes with these texts.
const (
	prefix      = "network: "
	obtained    = prefix + "set on each machine: "
	unknownNote = prefix + "this kernel has no %s, which was to be %s"
	refusedNote = prefix + "%s=%s was refused: "
)

// Apply writes the settings into the folder /proc/sys, or into a copy of it. They apply to the network namespace of the
// calling thread. The result has notes on what the namespace has obtained.
func Apply(dir string, rtoMax time.Duration) (notes []string) {
	var took []string
	for _, s := range append([]Setting{RTOMax(rtoMax)}, all...) {
		switch err := s.write(dir); {
		case err == nil:
			took = append(took, s.Name+"="+s.Value)
		case errors.Is(err, fs.ErrNotExist):
			notes = append(notes, fmt.Sprintf(unknownNote, s.Name, s.Value))
		default:
			notes = append(notes, fmt.Sprintf(refusedNote, s.Name, s.Value)+err.Error())
		}
	}
	if len(took) == 0 {
		return notes
	}
	return append([]string{obtained + strings.Join(took, ", ")}, notes...)
}

// write needs no right if the setting already has its value.
func (s Setting) write(dir string) error {
	path := filepath.Join(dir, strings.ReplaceAll(s.Name, ".", "/"))
	present, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || strings.TrimSpace(string(present)) == s.Value {
		return err
	}
	return os.WriteFile(path, []byte(s.Value), 0)
}

// In reports whether notes of Apply mention the setting, and whether one of them says that a machine lacked it. Other
// text can precede each note.
func (s Setting) In(notes []string) (isKnown, isMissing bool) {
	unknown, refused := fmt.Sprintf(unknownNote, s.Name, s.Value), fmt.Sprintf(refusedNote, s.Name, s.Value)
	for _, note := range notes {
		if strings.Contains(note, unknown) || strings.Contains(note, refused) {
			return true, true
		}
		isKnown = isKnown || strings.Contains(note, obtained) && strings.Contains(note, s.Name+"=")
	}
	return isKnown, false
}
