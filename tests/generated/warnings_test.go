package generated

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// generateComparison is like generateMixed, but adds other systems, live runs, cases and sweeps, as far as check accepts them.
func generateComparison(seed uint64) *generator {
	g := generateMixed(seed)
	top, first := g.find(""), g.find("[[run]]")
	try := func(percent int, s *section, key string, value any) {
		if before := slices.Clone(s.keys); g.IntN(100) < percent {
			s.set(key, value)
			if _, err := parse(g.sections); err != nil {
				s.keys = before
			}
		}
	}
	first.set("trials", 1)
	systems := []string{"raft", "zab", "etcd", "hashicorp", "zookeeper", "etcd-server"}
	for range 3 {
		try(70, first, "systems", listOf([]string{g.system, pick(g, systems...)}))
	}
	live := g.add("[[run]]")
	live.keys = [][2]string{{"mode", `"live"`}, {"trials", "1"}}
	try(40, live, "systems", listOf([]string{pick(g, systems...)}))
	if live.get("systems") == "" {
		live.keys = nil
	}
	try(25, top, "conditions", "equal")
	try(15, top, "timeouts", "defaults")
	try(20, g.add("[sweep]"), `"raft.election_timeout"`, listOf([]string{"150ms-300ms", "400ms-500ms"}))
	try(10, g.find("[sweep]"), `"zab.tick"`, listOf([]string{"50ms", "200ms"}))
	try(30, top, "case", literal(`[{name = "as-is"}, {name = "other", `+
		pick(g, `fault = []`, `observe = "3s", workload.clients = 1, workload.rate = 20`, `network.delay = "100us"`)+`}]`))
	return g
}

func parse(sections []*section) (*scenario.Scenario, error) {
	return scenario.Expand(&results.Manifest{Scenario: "x", Text: format(sections), Tables: tables})
}

// warningsOf returns the warnings of the columns that all cells have measured, before and after the deterministic trials of a scenario.
func warningsOf(t *testing.T, s *scenario.Scenario) (planned, measured []warning.Warning) {
	d := &results.Data{Manifest: results.Manifest{Scenario: s.Name, Text: string(s.Text), Tables: s.Tables, Added: s.Added},
		Run: results.Run{Corrections: results.Format}}
	var trials []*analysis.Cell
	for i := range s.Cells {
		c := &s.Cells[i]
		settings, _ := json.Marshal(c.Settings)
		stored := results.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Trials: c.Trials,
			Settings: settings, Switch: c.Mode == run.Live, DefaultColumns: c.DefaultColumns}
		rows := &analysis.Cell{ID: warning.IDOf(&stored)}
		d.Manifest.Cells, trials = append(d.Manifest.Cells, stored), append(trials, rows)
		if c.Mode == run.Live || c.System == "hashicorp" {
			continue
		}
		keep := func(_ int, r *run.TrialResult) {
			for _, row := range r.Rows {
				rows.Add(&row)
			}
		}
		if _, err := run.Run(t.Context(), c, run.Options{Jobs: 1, Ended: keep}); err != nil {
			t.Log(err)
		}
	}
	before, after := warning.In(d).Sheet(), warning.WithTrials(d, trials).Sheet()
	for _, column := range results.Columns {
		isEmpty := func(c *analysis.Cell) bool { return c.Rows.Len() > 0 && !analysis.Measures(c.Rows, column.Name) }
		if !slices.ContainsFunc(trials, isEmpty) {
			for _, c := range trials {
				before.Add(before.Finder().Of(c.ID, "", column.Name))
				after.Add(after.Finder().Of(c.ID, "", column.Name))
			}
		}
	}
	return before.Warnings(), after.Warnings()
}

var advisedKey = regexp.MustCompile(`(?:set\.)?([\w.\[\]]+) = ("[^"]*"|[\w.]*\w)`)

// following returns a scenario as a user would edit it to follow the remedy of a warning.
func following(w warning.Warning, s *scenario.Scenario, original []*section) (sections []*section) {
	for _, x := range original {
		if len(x.keys) > 0 {
			sections = append(sections, &section{x.header, slices.Clone(x.keys)})
		}
	}
	all := func(header string) []*section {
		return slices.DeleteFunc(slices.Clone(sections), func(x *section) bool { return x.header != header })
	}
	if _, replaced, ok := strings.Cut(w.Remedy, " instead of "); ok {
		replaced, _, _ = strings.Cut(replaced, ",")
		for _, x := range sections {
			for key := range strings.SplitSeq(replaced, " and ") {
				x.remove(key)
			}
		}
	}
	for _, m := range advisedKey.FindAllStringSubmatch(w.Remedy, -1) {
		key, value := m[1], literal(m[2])
		for _, sweep := range all("[sweep]") {
			sweep.remove(strconv.Quote(key))
		}
		var fault int
		switch table, name, isNested := strings.Cut(key, "."); {
		case key == "mode":
			sections = slices.DeleteFunc(sections, func(x *section) bool { return x.header == "[[run]]" })
			sections = append(sections, liveRunOf(w, s))
		case !isNested:
			sections[0].set(key, value)
		case strings.HasPrefix(key, "fault["):
			fmt.Sscanf(table, "fault[%d]", &fault)
			all("[[fault]]")[fault].set(name, value)
		default:
			if len(all("["+table+"]")) == 0 {
				sections = append(sections, &section{header: "[" + table + "]"})
			}
			all("[" + table + "]")[0].set(name, value)
		}
	}
	return sections
}

// liveRunOf returns a live run of the cells that a warning concerns, without the systems that its remedy excepts.
func liveRunOf(w warning.Warning, s *scenario.Scenario) *section {
	var systems, cases []string
	_, excepted, _ := strings.Cut(w.Remedy, "except for")
	for _, c := range s.Cells {
		id := analysis.ID{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept}
		if slices.Contains(w.Cells, id.String()) && (excepted == "" || catalog.Of(c.System).Live != nil) {
			systems, cases = lists.AppendNew(systems, c.System), lists.AppendNew(cases, c.Case)
		}
	}
	live := &section{"[[run]]", [][2]string{{"mode", `"live"`}, {"trials", "1"}}}
	live.set("systems", listOf(systems))
	if cases[0] != "" {
		live.set("cases", listOf(cases))
	}
	return live
}

// checkWarnings calls check with the warnings of each scenario in the sample.
func checkWarnings(t *testing.T, check func(g *generator, s *scenario.Scenario, planned, measured []warning.Warning) error) {
	findings := 0
	for seed, accepted := *firstSeed, 0; accepted < *scenarioCount && findings < *maxFindings; seed++ {
		g := generateComparison(seed)
		s, err := parse(g.sections)
		if err != nil {
			continue
		}
		accepted++
		planned, measured := warningsOf(t, s)
		if err := check(g, s, planned, measured); err != nil {
			findings++
			t.Errorf("seed %d: %v\n\n%s", seed, err, s.Text)
		}
	}
}

func TestCheckAcceptsTheKeysThatAWarningAdvises(t *testing.T) {
	var remedies, followed int
	checkWarnings(t, func(g *generator, s *scenario.Scenario, planned, measured []warning.Warning) error {
		for _, w := range slices.Concat(planned, measured) {
			remedies++
			if !advisedKey.MatchString(w.Remedy) {
				continue
			}
			followed++
			if _, err := parse(following(w, s, g.sections)); err != nil {
				return fmt.Errorf("check rejects the remedy of %s: %s\n%w", w.Name, w.Remedy, err)
			}
		}
		return nil
	})
	t.Logf("%d of %d remedies set a key", followed, remedies)
}

func TestTrialsWithdrawNoWarningOfCheck(t *testing.T) {
	checkWarnings(t, func(_ *generator, _ *scenario.Scenario, planned, measured []warning.Warning) error {
		for _, w := range planned {
			isKept := func(m warning.Warning) bool {
				lacksCell := slices.ContainsFunc(w.Cells, func(c string) bool { return !slices.Contains(m.Cells, c) })
				return m.Name == w.Name && !lacksCell
			}
			if !slices.ContainsFunc(measured, isKept) {
				return fmt.Errorf("only check has the warning %s", w)
			}
		}
		return nil
	})
}
