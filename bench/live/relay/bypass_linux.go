package relay

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
)

// CheckBypass returns an error if a server has a connection that does not come from the relay. Nothing forces a process to
// use its proxy, and a direct connection would escape all delays and faults.
func (r *Relay) CheckBypass() error {
	const established = "01"
	for _, table := range []string{"tcp", "tcp6"} { // a JVM uses IPv6 sockets for IPv4 too
		text, err := os.ReadFile("/proc/self/net/" + table)
		if err != nil && (table == "tcp" || !errors.Is(err, fs.ErrNotExist)) {
			return fmt.Errorf("cannot check that the servers use the relay: %w", err)
		}
		for line := range strings.Lines(string(text)) {
			fields := strings.Fields(line)
			if len(fields) < 4 || fields[3] != established {
				continue
			}
			local, remote := parseAddress(fields[1]), parseAddress(fields[2])
			if id, ok := r.cfg.Targets[local]; ok && remote.Addr() != r.cfg.Address {
				return fmt.Errorf("a connection from %v to port %d of server %d bypasses the relay; remove JVM settings "+
					"that change the SOCKS proxy, or use --network switch", remote, local.Port(), id)
			}
		}
	}
	return nil
}

// parseAddress parses an address of /proc/net/tcp, which prints each 32-bit word in the host's byte order.
func parseAddress(text string) netip.AddrPort {
	host, portText, _ := strings.Cut(text, ":")
	raw, _ := hex.DecodeString(host)
	for word := range slices.Chunk(raw[:len(raw)/4*4], 4) {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	address, _ := netip.AddrFromSlice(raw)
	port, _ := strconv.ParseUint(portText, 16, 16)
	return netip.AddrPortFrom(address.Unmap(), uint16(port))
}
