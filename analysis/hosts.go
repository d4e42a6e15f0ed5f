package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A HostSummary says where the servers of some live cells ran.
type HostSummary struct {
	counts, delays []float64
	added          []float64                  // the real delays to clients without a delay of their own
	clients        map[string]*clientDistance // by the section that states their delay
	clockError     float64
	Others         bool // the servers of other live cells shared one machine
	Machines       []results.Machine
}

// A clientDistance has the true delays of some clients. Their stated delay includes the real one, unless that is longer.
type clientDistance struct {
	least     []float64
	isFarther bool // than stated, from some host
	varies    bool // the stated delay is a distribution
}

var clientSections = []string{"clients", "readers", "writers"}

// HostsOf summarizes the hosts of the cells that a function selects, or of all. It returns nil if none ran on hosts.
func HostsOf(d *results.Data, selects func(ID) bool) *HostSummary {
	s := &HostSummary{clients: map[string]*clientDistance{}}
	for _, c := range d.Run.Cells {
		id := ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}
		if c.Mode != "live" || c.Rows == 0 || selects != nil && !selects(id) {
			continue
		}
		hosts := d.OriginOf(&c).Hosts
		s.Others = s.Others || len(hosts) == 0
		for i, h := range hosts {
			s.clockError = max(s.clockError, h.ClockErrorMS, cmp.Or(c.Live, &results.LiveRun{}).ClockErrorMS)
			s.counts = append(s.counts, float64(len(hosts)))
			s.addClients(settingsOf(d, id), h.ClientDelayMS)
			s.delays, s.Machines = append(s.delays, h.DelaysMS[:min(i, len(h.DelaysMS))]...), append(s.Machines, h.Machine)
		}
	}
	if s.counts == nil {
		return nil
	}
	return s
}

func settingsOf(d *results.Data, id ID) *settings.Settings {
	for _, c := range d.Manifest.Cells {
		if c.Mode == id.Mode && c.Case == id.Case && c.System == id.System && slices.Equal(c.Swept, id.Swept) {
			return settings.Of(c.Settings)
		}
	}
	return &settings.Settings{}
}

func (s *HostSummary) addClients(of *settings.Settings, realMS float64) {
	if of.Clients.Delay == nil && (of.Readers.Delay == nil || of.Writers.Delay == nil) {
		s.added = append(s.added, realMS)
	}
	for i, stated := range []*random.Distribution{of.Clients.Delay, of.Readers.Delay, of.Writers.Delay} {
		if stated == nil {
			continue
		}
		c, least := cmp.Or(s.clients[clientSections[i]], &clientDistance{}), float64(stated.Least())/1e6
		c.least, c.isFarther = append(c.least, max(least, realMS)), c.isFarther || realMS >= least+0.005
		c.varies, s.clients[clientSections[i]] = c.varies || stated.Mean() != stated.Least(), c
	}
}

// ClientDistance returns the true one-way delay of the clients in a section such as "readers", as in "10.45 ms". It returns "" if
// the section's key delay is true, and for a nil summary.
func (s *HostSummary) ClientDistance(section string) string {
	if s == nil || s.clients[section] == nil || !s.clients[section].isFarther {
		return ""
	}
	text := span(s.clients[section].least, "%.2f") + " ms"
	if s.clients[section].varies {
		return "at least " + text
	}
	return text
}

// Delay returns the real one-way delay between the hosts.
func (s *HostSummary) Delay() string { return span(s.delays, "%.2f") + " ms" }

// Short returns a phrase for a footer.
func (s *HostSummary) Short() string {
	return fmt.Sprintf("%s on %s hosts, which add %s of delay", s.who(), span(s.counts, "%.0f"), s.Delay())
}

// Sentence returns all facts. The argument names the emulated delay.
func (s *HostSummary) Sentence(emulated string) string {
	delay := s.Delay()
	if s.added != nil {
		delay += fmt.Sprintf(" (%s ms to the clients)", span(s.added, "%.2f"))
	}
	text := fmt.Sprintf("%s ran on %s hosts, whose real one-way delay of %s adds to %s; ",
		s.who(), span(s.counts, "%.0f"), delay, emulated)
	for _, section := range clientSections {
		if distance := s.ClientDistance(section); distance != "" {
			text += fmt.Sprintf("the %s were %s away, and ", section, distance)
		}
	}
	return text + fmt.Sprintf("the clock error was at most %.2f ms", s.clockError+0.005)
}

func (s *HostSummary) who() string {
	if s.Others {
		return "some real servers"
	}
	return "real servers"
}

// span returns the range of some values, or one number if its ends look alike.
func span(values []float64, format string) string {
	if len(values) == 0 {
		return "0"
	}
	ends := []string{fmt.Sprintf(format, slices.Min(values)), fmt.Sprintf(format, slices.Max(values))}
	return strings.Join(slices.Compact(ends), "-")
}
