package measured

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	linuxPing = `PING db2.example (192.0.2.2) 56(84) bytes of data.
64 bytes from db2.example (192.0.2.2): icmp_seq=1 ttl=52 time=10.0 ms
64 bytes from db2.example (192.0.2.2): icmp_seq=2 ttl=52 time=20.0 ms
64 bytes from db2.example (192.0.2.2): icmp_seq=2 ttl=52 time=900 ms (DUP!)
From 192.0.2.1 icmp_seq=3 Destination Host Unreachable
64 bytes from db2.example (192.0.2.2): icmp_seq=4 ttl=52 time=60.0 ms
`
	linuxSummary = `
--- db2.example ping statistics ---
4 packets transmitted, 3 received, +1 duplicates, +1 errors, 25% packet loss, time 3004ms
rtt min/avg/max/mdev = 10.000/30.000/60.000/21.602 ms
`
	macPing = `PING 192.0.2.3 (192.0.2.3): 56 data bytes
Request timeout for icmp_seq 0
64 bytes from 192.0.2.3: icmp_seq=1 ttl=57 time=10.000 ms
Request timeout for icmp_seq 2
64 bytes from 192.0.2.3: icmp_seq=3 ttl=57 time=20.000 ms
64 bytes from 192.0.2.3: icmp_seq=2 ttl=57 time=60.000 ms
`
	busyBoxPing = `PING db2.example (192.0.2.2): 56 data bytes
64 bytes from 192.0.2.2: seq=0 ttl=64 time=10.000 ms
64 bytes from 192.0.2.2: seq=1 ttl=64 time=20.000 ms
64 bytes from 192.0.2.2: seq=3 ttl=64 time=60.000 ms

--- db2.example ping statistics ---
4 packets transmitted, 3 packets received, 25% packet loss
round-trip min/avg/max = 10.000/30.000/60.000 ms
`
	windowsPing = `C:\>ping db2.example

Pinging db2.example [192.0.2.2] with 32 bytes of data:
Reply from 192.0.2.2: bytes=32 time=10ms TTL=117
Reply from 192.0.2.1: Destination host unreachable.
Reply from 192.0.2.2: bytes=32 time=20ms TTL=117
Reply from 192.0.2.2: bytes=32 time=60ms TTL=117
`
	windowsSummary = `
Ping statistics for 192.0.2.2:
    Packets: Sent = 4, Received = 4, Lost = 0 (0% loss),
Approximate round trip times in milli-seconds:
    Minimum = 10ms, Maximum = 60ms, Average = 30ms
`
	germanPing = `Ping wird ausgeführt für db2.example [2001:db8::2] mit 32 Bytes Daten:
Antwort von 2001:db8::2: Zeit=10ms
Zeitüberschreitung der Anforderung.
Antwort von 2001:db8::2: Zeit=20ms
Antwort von 2001:db8::2: Zeit=60ms

Ping-Statistik für 2001:db8::2:
    Pakete: Gesendet = 4, Empfangen = 3, Verloren = 1
    (25% Verlust),
Ca. Zeitangaben in Millisek.:
    Minimum = 10ms, Maximum = 60ms, Mittelwert = 30ms
`
	onePing     = "64 bytes from 2001:db8::2: icmp_seq=1 ttl=52 time=10.0 ms\n"
	oneReply    = "ping, 2001:db8::2, 1 time in ms, median 10 ms, 99th percentile 10 ms, 0 lost (0%)"
	threeOfFour = ", 3 times in ms, median 20 ms, 99th percentile 60 ms, 1 lost (25%)"
)

func withPrefix(prefix, text string) string {
	return prefix + strings.ReplaceAll(text, "\n", "\n"+prefix)
}

var pingExamples = []example{
	{name: "Linux", text: linuxPing + linuxSummary, want: "ping, db2.example" + threeOfFour},
	{name: "no summary", text: linuxPing, want: "ping, db2.example" + threeOfFour, warning: "each missing sequence number counts"},
	{name: "ping -D", text: withPrefix("[1767225600.123456] ", linuxPing+linuxSummary), want: "ping, db2.example" + threeOfFour},
	{name: "date", text: withPrefix("Thu Jan  1 10:11:12 UTC 2026: ", linuxPing+linuxSummary), want: "ping, db2.example" + threeOfFour},
	{name: "translated", text: strings.NewReplacer("time=", "Zeit=", ".0 ms", ",0 ms", "packets transmitted", "Pakete übertragen").Replace(linuxPing + linuxSummary), want: "ping, db2.example" + threeOfFour},
	{name: "macOS", text: macPing, want: "ping, 192.0.2.3" + threeOfFour, warning: "has no summary"},
	{name: "ping6 of BSD", text: "PING6(56=40+8+8 bytes) ::2 --> 2001:db8::3\n16 bytes from 2001:db8::3, icmp_seq=0 hlim=56 time=20.0 ms\n--- db3 ping6 statistics ---\n", want: "ping, db3, 1 time in ms, median 20 ms, 99th percentile 20 ms, 0 lost (0%)"},
	{name: "BusyBox", text: busyBoxPing, want: "ping, db2.example" + threeOfFour},
	{name: "Windows", text: windowsPing + windowsSummary, want: "ping, db2.example" + threeOfFour},
	{name: "Windows without summary", text: windowsPing, want: "ping, db2.example" + threeOfFour, warning: "line 5"},
	{name: "PowerShell", text: littleEndian(withPrefix("01.02.2026 10:11:12 - ", germanPing)), want: "ping, db2.example" + threeOfFour},
	{name: "code page 850", text: strings.ReplaceAll(germanPing, "ü", "\x81"), want: ":1: the file is not UTF-8"},
	{name: "Russian", text: strings.NewReplacer("time", "время", "ms TTL", "мс TTL").Replace(windowsPing + windowsSummary), want: "ping, db2.example" + threeOfFour},
	{name: "Czech", text: strings.NewReplacer("icmp_seq=", "pořadí=", "ttl", "TTL", "time", "čas").Replace(onePing),
		want: oneReply},
	{name: "IPv6 in French", text: "Réponse de 2001:db8::2 : temps=10 ms\n", want: oneReply},
	{name: "IPv6 in Chinese", text: "来自 2001:db8::2 的回复: 时间=10ms\n", want: oneReply},
	{name: "IPv6 in Japanese", text: "2001:db8::2 からの応答: 時間 =10ms\n", want: oneReply},
	{name: "IPv6 in Dutch", want: oneReply,
		text: "Antwoord van 2001:db8::2: tijd=10 ms\n" +
			"    Pakketten: verzonden = 1, ontvangen = 1, verloren = 0\n    (0% verlies).\n"},
	{name: "a line of a log", text: onePing + "INFO peer 2001:db8::2 has timeout = 9000 ms\n",
		want: `line 2: "INFO peer 2001:db8::2 has timeout = 9000 ms" has a time, but is not a reply of ping`},
	{name: "below 1 ms", text: "Reply from 192.0.2.2: bytes=32 time<1ms TTL=128\nRespuesta desde 192.0.2.2: bytes=32 tiempo<1m TTL=128\n", want: "ping, 192.0.2.2, 2 times in ms, median 0.5 ms, 99th percentile 0.99 ms, 0 lost (0%)"},
	{name: "only the summary", text: windowsSummary, want: "ping, 192.0.2.2, 4 times in ms, median 26.67 ms, 99th percentile 59.25 ms, 0 lost (0%)", warning: "has only the summary"},
	{name: "two runs", text: linuxPing + linuxSummary + busyBoxPing, want: "ping, db2.example, 6 times in ms, median 20 ms, 99th percentile 60 ms, 2 lost (25%)"},
	{name: "two hosts", text: linuxPing + linuxSummary + macPing, want: "has several hosts; specify one, for example samples(x, db2.example), or use * for all together. It has db2.example, 192.0.2.3"},
	{name: "one of two hosts", text: macPing + linuxPing + linuxSummary, reference: "samples(x, 192.0.2.2)", want: "ping, db2.example" + threeOfFour},
	{name: "all hosts", text: macPing + busyBoxPing, reference: "samples(x, *)", want: "ping, 192.0.2.3, db2.example, 6 times in ms, median 20 ms, 99th percentile 60 ms, 2 lost (25%)", warning: "no summary"},
	{name: "unknown host", text: macPing, reference: "samples(x, db9)", want: `has no host "db9"; specify one of 192.0.2.3`},
	{name: "sequence numbers restart", text: "64 bytes from ::1: icmp_seq=65535 ttl=64 time=10 ms\n64 bytes from ::1: icmp_seq=0 ttl=64 time=20 ms\n64 bytes from ::1: icmp_seq=2 ttl=64 time=60 ms\n", want: "ping, ::1" + threeOfFour, warning: "no summary"},
	{name: "cut off", text: busyBoxPing + "64 bytes from 192.0.2.2: seq=0 ttl=64 time=1", want: "ping, db2.example, 3 times in ms, median 20 ms, 99th percentile 60 ms, 1 lost (20%)", warning: "not a complete reply of ping, and is not used: line 9"},
	{name: "shortened", text: linuxPing + strings.Replace(linuxSummary, "4 packets transmitted, 3", "100 packets transmitted, 99", 1), want: "ping, db2.example, 3 times in ms, median 20 ms, 99th percentile 60 ms, 1 lost (1%)", warning: "its summary counts 99"},
	{name: "no reply", text: "PING db2 (192.0.2.2) 56(84) bytes of data.\n\n--- db2 ping statistics ---\n4 packets transmitted, 0 received, 100% packet loss, time 3ms\n", want: "is the output of ping, but has no reply"},
}

func TestPing(t *testing.T) {
	for _, e := range pingExamples {
		e.purpose = Delay
		checkExamples(t, []example{e})
	}
}

func TestASummaryKeepsItsMeanAndDeviation(t *testing.T) {
	for _, deviation := range []time.Duration{1e6, 12e6, 21e6} {
		d := distribution("", fromSummary([]time.Duration{10e6, 30e6, 60e6, deviation}, 100), false)
		var squares, total float64
		for at, n := range d.Measured.All() {
			squares, total = squares+float64(n)*math.Pow(float64(at-30e6), 2), total+float64(n)
		}
		most, _ := d.Most()
		if got := math.Sqrt(squares / total); math.Abs(float64(d.Mean())-30e6) > 1e3 || math.Abs(got/float64(deviation)-1) > 0.001 || d.Least() < 10e6 || most > 60e6 {
			t.Errorf("deviation %v: got %v, and a mean of %v", deviation, got, d.Mean())
		}
	}
}

func FuzzPing(f *testing.F) { fuzzSamples(f, pingExamples) }

// The manual recommends ping -i 0.5 -w 86400.
func TestADayOfPingIsRead(t *testing.T) {
	const probes, reply = 2 * 86400, "[1767225600.000000] 64 bytes from %s (%s): icmp_seq=%d ttl=255 time=0.512 ms\n"
	const host, address = "ip-172-31-100-200.ap-southeast-2.compute.internal", "2001:db8:1234:5678:9abc:def0:1234:5678"
	if longest := fmt.Sprintf(reply, strings.Repeat("a", 253), address, 65535); probes*len(longest) > MaxSize {
		t.Errorf("a day with the longest host name has %d bytes, above the limit of %d", probes*len(longest), MaxSize)
	}
	var text []byte
	for i := 1; i <= probes; i++ {
		if i < 65534 || i >= 65540 { // the outage spans the wraparound of the sequence number
			text = fmt.Appendf(text, reply, host, address, i%65536)
		}
	}
	text = fmt.Appendf(text, "%d packets transmitted, %d received, 0%% packet loss, time %dms\n",
		probes, probes-6, 500*(probes-1))
	path := filepath.Join(t.TempDir(), "ping.txt")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	content, err := ReadFile(path)
	if err != nil {
		t.Fatalf("cannot read a day of ping: %v", err)
	}
	s, err := Read(Reference{File: "x"}, content, Delay)
	if err != nil || s.Period != 24*time.Hour || !slices.Equal(s.Interruptions, []time.Duration{3 * time.Second}) {
		t.Errorf("got %v (error %v), want a day with one interruption of 3 s", s, err)
	}
}
