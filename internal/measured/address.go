package measured

import (
	"net/netip"
	"strings"
)

// endpoint has the host and the port of a cell such as 192.0.2.1:2379, [2001:db8::1]:2379 or https://db1:2379.
var endpoint = newPattern(`^(?:[a-z]+://)?(?:\[(.+)\]|([\w.-]+))(:\d{1,5})?/?$`)

// splitAddress returns the host and the port of an IP address, or of a host name with a port. The host is empty if s is neither.
// An IP address gets its canonical form.
func splitAddress(s string) (host, port string) {
	if strings.Count(s, ".")+strings.Count(s, "-") < 3 && !strings.Contains(s, ":") { // spares plain numbers the pattern
		return "", ""
	}
	host = s
	if m := endpoint.FindStringSubmatch(s); m != nil {
		host, port = m[1]+m[2], m[3]
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.String(), port
	}
	if dashedAddress.MatchString(host) || port != "" && wordPattern.MatchString(host) && !clockHour.MatchString(host) {
		return strings.ToLower(host), port
	}
	return "", ""
}

var (
	dashedAddress = newPattern(`^\d{1,3}(-\d{1,3}){3}(\.[\w.-]+)?$`) // as Kubernetes names pods
	clockHour     = newPattern(`\dT\d\d$`)                           // of 2026-01-05T10:00
)

// isAddress reports whether a cell names a machine, although it can resemble a number or a time of day.
func isAddress(s string) bool {
	host, _ := splitAddress(s)
	return host != ""
}

// beginsWithAddress reports whether a line is like "2001:db8::1 2001:db8::2 80".
func beginsWithAddress(line string) bool {
	cells := strings.FieldsFunc(line[:min(len(line), 300)], func(r rune) bool { return strings.ContainsRune(" \t,;|>", r) })
	return len(cells) > 2 && isAddress(cells[0]) && isAddress(cells[1])
}
