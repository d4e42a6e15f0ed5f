package describe

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"raftzab/experiments/scenario"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

func setupOf(t *testing.T, text string) *Setup {
	t.Helper()
	if !strings.Contains(text, "run =") {
		text = "run = [{mode = 'sim', systems = ['raft', 'hashicorp', 'zab'], trials = 6}]\n" + text
	}
	text = "cluster.voters = 5\nobserve = '20s'\nworkload.clients = 1\n" + text
	s, err := scenario.Expand(&results.Manifest{Scenario: "x", Text: text,
		Tables: map[string]string{"rtt.csv": ",eu,us\neu,2,80\nus,80,4\n"}})
	if err != nil {
		t.Fatal(err)
	}
	m := &results.Manifest{Text: text}
	for _, c := range s.Cells {
		stored, _ := json.Marshal(c.Settings)
		m.Cells = append(m.Cells,
			results.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Trials: c.Trials,
				Settings: stored, Switch: true})
	}
	return Of(m, m.Cells)
}

func TestRowsAndNotesSayWhichCellsHaveAValue(t *testing.T) {
	for text, parts := range map[string][]string{ // A part that begins with ! must be absent.
		"": {"{number of voting servers 5}", "{setting all cluster.voters = 5}", "!{warm-up", "!{Raft: window", "!heartbeat = 0s"},

		"warmup = '1s'\nconditions = 'equal'": {"{warm-up 1 s}", "{conditions equal}", "{timeouts given}"},

		"raft.election_timeout = '2s-4s'": {"matched (our Zab)}", "{Zab: tick 600 ms}"},

		"raft.prevote = true\nhashicorp.prevote = false": {"on (our Raft); off (hashicorp/raft)", "hashicorp raft.prevote = false"},

		"zab = {finalize_wait = '0s', observer_election_delay = '0s'}": {
			"finalizeWait 0 ms", "observer election delay 0 ms", "finalize_wait = 0s", "observer_election_delay = 0s"},

		"case = [{name = 'a'}, {name = 'b', network.loss = 0.1}]": {"0% (case a); 10% (case b)", "{setting b network.loss = 0.1}"},

		"timeouts = 'matched'\nsweep.'raft.election_timeout' = ['1s-2s', '2s-4s']": {
			"election timeout 1-2 or 2-4 s", "divided by syncLimit", "raft.election_timeout=2s-4s zab.tick = 600ms"},

		`fault = [{at = '4s', kind = 'isolate', target = [1, 2, 3]},
			{at = 'uniform(2s, 3s)', kind = 'link', from = 'leader', loss = 0.3}]`: {
			"at 2-3 s, the links from the leader have 30% packet loss [fault 1]; at 4 s, servers 1-3 are isolated [fault 0]"},

		`sweep.'network.delay' = ['1ms', '2ms']
		run = [{mode = 'sim', systems = ['raft'], trials = 9},
			{mode = 'live', systems = ['zab'], trials = 4, boots = 2, sweep.'network.delay' = ['2ms']}]`: {
			"9 simulated per combination: our Raft}", "4 live per combination: our Zab, network.delay = 2 ms}", "boots per cell 2"},

		`cluster.regions = ['eu', 'eu', 'us', 'us', 'us']
		network.rtt = 'rtt.csv'
		link = [{from = 'eu', to = [5], delay = '1ms'}]
		sweep.'link[0].delay' = ['7ms', '9ms']`: {"within eu 2 ms, eu–us 80 ms, within us 4 ms",
			"{links the links from servers 1 and 2 (in eu) to server 5 have a one-way delay of 7 or 9 ms}"},
	} {
		s := setupOf(t, text)
		got := fmt.Sprint(s.Rows(), s.Notes())
		for _, part := range parts {
			if want, isAbsent := strings.CutPrefix(part, "!"); strings.Contains(got, want) == isAbsent {
				t.Errorf("the description of %q does not meet %q:\n%s", text, part, got)
			}
		}
	}
}

func TestCaptionsSummarizeTheFaultsOfAllCells(t *testing.T) {
	const crash, pause = `{"At":"5s","Kind":"crash","Target":"leader"}`, `{"At":"2s","Kind":"pause","Target":"follower","For":"2s"}`
	const slow = `{"At":"%ds","Kind":"link","From":"nodes:1,2,3","To":"nodes:1,2,3","Delay":"%[1]d0ms"}`
	crashAt := func(at string) string { return strings.ReplaceAll(crash, "5s", at) }
	const isolate = `{"At":"uniform(0s, 20s)","Kind":"isolate","Target":"follower"}`
	for want, faults := range map[string][]string{
		"a follower is paused for 2 s; then the leader crashes":                     {pause + "," + crashAt("uniform(4s, 6s)")},
		"a follower is paused for 2 s; after that fault begins, the leader crashes": {pause + "," + crashAt("uniform(3s, 6s)")},
		"a follower is paused for 2 s; before or after that, the leader crashes":    {pause + "," + crashAt("uniform(1s, 6s)")},
		"a follower is paused for 2 s; also, the leader crashes; before or after that, a follower is isolated": {
			pause + "," + crashAt("uniform(4s, 6s)") + "," + isolate},
		"a follower is paused for 2 s; then the leader crashes (twice)": {
			pause + strings.Repeat(`,{"At":"3s","Ready":true,"Kind":"crash","Target":"leader"}`, 2)},
		"a follower is paused for 2 s; also, the leader crashes": {
			pause + "," + crashAt("uniform(4s, 6s)"), pause + "," + crashAt("uniform(1s, 6s)")},

		"the leader crashes or is isolated":                                             {crash, `{"Kind":"isolate","Target":"leader"}`},
		"the leader or a follower crashes":                                              {crash, `{"Kind":"crash","Target":"follower"}`},
		"the leader crashes, or a follower is paused for 2 s":                           {crash, pause},
		"a follower is paused for 2 s; 3 s after that fault begins, the leader crashes": {crash + "," + pause},
		"a follower is paused for 2 or 3 s":                                             {strings.ReplaceAll(pause, "2s", "3s"), pause},
		"in the cases with a fault, the leader crashes":                                 {"", crash},
		"the leader crashes; the other faults (pauses) vary by case":                    {crash, crash + "," + pause},
		"the leader crashes (twice, 2 s apart)":                                         {crash + "," + strings.ReplaceAll(crash, "5s", "7s")},
		"the network is partially partitioned into {1, 2} and {2, 3}":                   {`{"Kind":"partition","Groups":[[1,2],[2,3]]}`},
		"all links have 5% packet loss":                                                 {`{"Kind":"link","Loss":0.05}`},

		"all links have a one-way delay of 20, 40 and then 60 ms (one step every 2 s)": {
			fmt.Sprintf(slow, 2) + "," + fmt.Sprintf(slow, 4) + "," + fmt.Sprintf(slow, 6)},
	} {
		var cells []results.Cell
		for _, text := range faults {
			cells = append(cells, results.Cell{Settings: []byte(`{"Cluster":{"Voters":3},"Faults":[` + text + `]}`)})
		}
		if got := Of(&results.Manifest{}, cells).Faults().Text; got != want {
			t.Errorf("the faults are %q, want %q", got, want)
		}
	}
}

func TestASummaryKnowsWhichFaultsItDescribes(t *testing.T) {
	const crash, cut = `{"Kind":"crash","Target":"leader"}`, `{"Kind":"cut","From":"leader"}`
	for _, c := range []struct {
		faults                      []string
		isLeaderCrash, describesCut bool
	}{
		{[]string{crash}, true, false},
		{[]string{crash, ""}, false, false},
		{[]string{crash, cut}, false, true},
		{[]string{crash + "," + cut}, false, true},
		{[]string{crash, crash + "," + cut}, false, false}, // it names only the kind of the cut
	} {
		var cells []results.Cell
		for _, text := range c.faults {
			cells = append(cells, results.Cell{Settings: []byte(`{"Faults":[` + text + `]}`)})
		}
		got := Of(&results.Manifest{}, cells).Faults()
		if got.IsLeaderCrash() != c.isLeaderCrash || got.Describes(fault.Cut) != c.describesCut {
			t.Errorf("%q: leader crash %t, cut %t", got.Text, got.IsLeaderCrash(), got.Describes(fault.Cut))
		}
	}
}

func TestEachKindOfFaultHasWords(t *testing.T) {
	for kind := range fault.AllKinds {
		e := event{FaultSpec: &settings.FaultSpec{Kind: kind}}
		if kind.Words().Noun == "" || e.clause().predicate == "" {
			t.Errorf("%v lacks a noun or a verb; add them to its Words in internal/fault/kind.go", kind)
		}
	}
}

func TestDifferentLinkFaultsReadDifferently(t *testing.T) {
	const flap = "kind = 'flap', down = '1s', up = '1s', "
	for keys, want := range map[string]string{
		flap + "target = 'follower'":                   "a follower is repeatedly isolated",
		flap + "from = 'follower'":                     "the links from a follower are repeatedly cut",
		flap + "from = 'follower', both = true":        "the links to and from a follower are repeatedly cut",
		"kind = 'isolate', target = 'follower'":        "a follower is isolated",
		"kind = 'cut', target = 'follower'":            "the links from a follower are cut",
		"kind = 'cut', from = 'follower', both = true": "the links to and from a follower are cut",
	} {
		if got := setupOf(t, "fault = [{at = '2s', for = '5s', "+keys+"}]").Faults().Text; !strings.HasPrefix(got, want) {
			t.Errorf("%s is described as %q, want %q", keys, got, want)
		}
	}
}

func TestAPartitionAroundTheLeaderNamesItsSmallerSide(t *testing.T) {
	for keys, want := range map[string]string{
		"target = 'leader', groups = [[1, 2], [3, 4, 5]]":    "the leader and 1 follower are cut off for 5 s",
		"target = 'leader', groups = [[2, 3, 4, 5], [1]]":    "the leader is cut off for 5 s",
		"target = 'leader', groups = [[1, 4, 5], [2, 3]]":    "2 followers are cut off for 5 s",
		"target = 'leader', groups = [[1, 2], [2, 3, 4, 5]]": "the network is partially partitioned into {1, 2} and {2-5}",
		"groups = [[1, 2], [3, 4, 5]]":                       "the network is partitioned into {1, 2} and {3-5} for 5 s",
	} {
		if got := setupOf(t, "fault = [{kind = 'partition', for = '5s', "+keys+"}]").Faults().Text; !strings.HasPrefix(got, want) {
			t.Errorf("%s is described as %q, want %q", keys, got, want)
		}
	}
}
