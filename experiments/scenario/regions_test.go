package scenario

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"raftzab/protocols"
)

const flaky = `title = "t"
question = "q?"
seed = 1
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 3
[cluster]
voters = 5
regions = ["us", "us", "eu", "eu", "asia"]
[network]
delay = "1ms"
[clients]
region = "asia"
[raft]
election_timeout = "1s-2s"
[probe]
interval = "20ms"
[[link]]
from = "us"
to = ["eu", 5]
both = true
delay = "40ms"
[[link]]
from = "eu"
to = 5
both = true
delay = "80ms"
[[fault]]
at = "3s"
kind = "flap"
from = "us"
to = "eu"
both = true
for = "20s"
down = "1s"
up = "4s"
[[fault]]
at = "3s"
kind = "flap"
from = [1, 2]
to = "asia"
for = "20s"
down = "1s"
up = "4s"
`

func TestKeysNameServersByTheirRegions(t *testing.T) {
	s := load(t, flaky, Options{}).Cells[0].Settings
	if l := s.Links[0]; !slices.Equal(l.From, []protocols.NodeID{1, 2}) || !slices.Equal(l.To, []protocols.NodeID{3, 4, 5}) {
		t.Errorf("link from %v to %v", l.From, l.To)
	}
	for i, want := range []string{"nodes:1,2 nodes:3,4", "nodes:1,2 node:5"} {
		if f := s.Faults[i]; f.From.String()+" "+f.To.String() != want {
			t.Errorf("fault[%d] from %v to %v", i, f.From, f.To)
		}
	}
}

func TestInvalidRegionsAreReported(t *testing.T) {
	for _, c := range []struct{ name, old, put, want string }{
		{"too few", `"us", "us", "eu"`, `"us", "eu"`, "cluster.regions: names the regions of 4 servers, but there are 5; use one for each server"},
		{"no region of clients", `region = "asia"`, `region = "asi"`, `clients.region: no server is in "asi"; the closest match is asia`},
		{"clients in two places", `region = "asia"`, "region = \"asia\"\ndelay = \"1ms\"", "clients.region: cannot be combined with delay, because both set the client delay; remove one of them"},
		{"an unknown region", `to = "asia"`, `to = "asio"`, `fault[1].to: "asio" is not a target`},
	} {
		_, err := Load([]string{writeScenario(t, strings.Replace(flaky, c.old, c.put, 1))}, Options{})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngot  %v\nwant %s", c.name, err, c.want)
		}
	}
}

func TestAMissingDistanceIsAnErrorWhoseHintRemovesIt(t *testing.T) {
	const regions = "cluster.regions = ['a', 'b', 'c']; "
	_, err := loadLines(regions, Options{})
	_, hint, ok := strings.Cut(fmt.Sprint(err), `the delay from "a" to "b" is missing; add a table in network.rtt, or write `)
	if !ok {
		t.Fatalf("error = %v, want one with a hint", err)
	}
	cellsOf(t, regions+hint, Options{})

	const five = "cluster.regions = ['a', 'a', 'b', 'b', 'c']; "
	checkRefusals(t, []border{
		{five + "fault = [{kind = 'crash', target = §}]", "'a'", "1", "is missing"},
		{five + "fault = [{kind = 'crash', target = 'a'}]§",
			"", "; link = [{from = 'a', to = 'b', delay = '9ms'}]", "to the links"},
		{five + "§", "network.delay = '5ms'", "", "is missing"},
	})
}

func TestALinkWithoutADelayKeepsTheDistanceOfTheTable(t *testing.T) {
	path := writeScenario(t, "cluster.regions = ['a', 'a', 'b']\nnetwork.rtt = 'x.csv'\nlink = [{from = 1, to = 3, loss = 0.1}]")
	if err := os.WriteFile("x.csv", []byte("from,to,rtt\na,b,80ms\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	all, err := Load([]string{path}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	links := all[0].Cells[0].Settings.Links // the last one for a direction applies
	if l := links[len(links)-1]; fmt.Sprint(l.From, l.To, l.Delay) != "[1] [3] constant(40ms)" || l.Loss == nil {
		t.Errorf("the last link is %+v, want the delay of the table and the loss", l)
	}
}

func TestTooShortTimeoutsAreReported(t *testing.T) {
	const short = "raft = {election_timeout = '150ms-300ms', heartbeat = '75ms'}\n"
	for _, c := range []struct{ name, add, want string }{
		{"a fast network", "", ""},
		{"far apart", "[network]\ndelay = \"100ms\"\n", "Raft can time out after 150ms, but a round trip to a majority takes 200ms"},
		{"two of five far away", "[[link]]\nfrom = [4, 5]\nto = [1, 2, 3]\nboth = true\ndelay = \"1ms\"\n", ""},
		{"late heartbeats", "[network]\ndelay = \"uniform(1ms, 90ms)\"\n", "Raft can time out after 150ms, but heartbeats come every 75ms and can be late by 8"},
		{"loss", "[network]\nloss = 0.01\n", "Raft can time out after 150ms, but heartbeats come every 75ms and a lost packet delays one by 85ms"},
		{"loss of datagrams", "[network]\nloss = 0.01\nchannel = \"datagram\"\n", ""},
		{"a long timeout", "[network]\ndelay = \"100ms\"\nloss = 0.01\n[[case]]\nname = 'a'\nraft.election_timeout = '1s-2s'\n", ""},
	} {
		if got := load(t, short+minimalScenario+c.add, Options{}).Advice().Error(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestValuesThatNeedSlowStartAreReported(t *testing.T) {
	for size, want := range map[string]string{"14000": "", "15000": "sending a value in TCP slow start takes over half"} {
		text := "observe = '1s'\nraft.election_timeout = '150ms-300ms'\n" + minimalScenario + "[network]\ndelay = \"30ms\"\n[workload]\nclients = 1\nvalue_size = " + size
		if got := CompleteAdvice(load(t, text, Options{})).Error(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s bytes: %s", size, got)
		}
	}
}

// A case that reads its delays from a file is valid regardless of which cells the flags select.
func TestFlagsDoNotHideATable(t *testing.T) {
	path := writeScenario(t, minimalScenario+"[[case]]\nname = \"a\"\n\"disk.fsync\" = \"samples(x.csv)\"\n[[case]]\nname = \"b\"\n[[figure]]\nname = \"f\"\nmark = \"cdf\"\ny = \"elect_ms\"\n")
	if err := os.WriteFile("x.csv", []byte("5ms\n6ms\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Load([]string{path}, Options{Mode: "sim"}); err != nil {
		t.Error(err)
	}
	if err := os.WriteFile("x.csv", []byte("5\n6\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	want := `x.toml:12: case[0]."disk.fsync": x.csv, line 1: "5" has no unit; add one to the header, for example delay_ms, or use samples(x.csv, ms)`
	if _, err := Load([]string{path}, Options{Mode: "sim"}); err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}
