package describe_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/caption"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
)

var seeds = flag.Uint64("seeds", 4, "number of random scenarios whose keys are changed")

// A choice is a key with a value, in the syntax of a scenario.
type choice struct{ key, value string }

var valuesByType = map[string][]string{
	"bool": {"true", "false"}, "int": {"2", "7"}, "float64": {"0.25", "0.2501"},
	"settings.Duration": {`"70ms"`, `"17s"`}, "settings.Range": {`"700ms-1400ms"`, `"1.1s-1.2s"`},
	"random.Distribution": {`"0s"`, `"7ms"`, `"lognormal(7ms, 0.3)"`, `"lognormal(7ms, 0.4)"`, `"uniform(3s, 4s)"`},
	"fault.Target":        {`"follower"`, `"node:2"`}, "fault.Kind": {`"pause"`, `"power-off"`},
	"[]protocols.NodeID": {"[2]", "[2, 3]"},
}

// choicesOf returns some values for each key of a section, also for a key that is added later. Not all of them are valid.
func choicesOf(section reflect.Type, prefix string) (all []choice) {
	for f := range section.Fields() {
		key, values := prefix+f.Tag.Get("toml"), slices.Clone(valuesByType[strings.TrimPrefix(f.Type.String(), "*")])
		for name := range strings.FieldsFuncSeq(f.Tag.Get("oneof"), func(r rune) bool { return r == ',' }) {
			if !strings.HasSuffix(f.Tag.Get("doc"), "Default: "+name+".") { // a manifest can store a default in two ways
				values = append(values, `"`+name+`"`)
			}
		}
		if example := f.Tag.Get("example"); example != "" {
			values = append(values, example)
		}
		switch {
		case key == prefix:
		case values == nil && f.Type.Kind() == reflect.Struct:
			all = append(all, choicesOf(f.Type, key+".")...)
		case values == nil && f.Type.Kind() == reflect.Slice:
			all = append(all, choicesOf(f.Type.Elem(), key+"[0].")...)
		default:
			for _, value := range values {
				all = append(all, choice{key, value})
			}
		}
	}
	return all
}

var choices = choicesOf(reflect.TypeFor[settings.Settings](), "")

// manifestOf returns the cells of a scenario with one more key, or nil if the scenario rejects it.
func manifestOf(text string, x choice) *results.Manifest {
	m := &results.Manifest{Scenario: "x", Text: text}
	if x.key != "" {
		m.Flags = []string{"--set " + x.key + "=" + x.value}
	}
	s, err := scenario.LoadText("x.toml", []byte(text), scenario.Options{Set: m.Sets()})
	if err != nil || len(s.Cells) == 0 {
		return nil
	}
	for i := range s.Cells {
		c, _ := scenario.StoredCell(&s.Cells[i])
		m.Cells = append(m.Cells, c)
	}
	return m
}

func headingOf(m *results.Manifest) string {
	return strings.Join(describe.Of(m, m.Cells).Heading(nil), "; ")
}

func captionOf(m *results.Manifest) string {
	d := &results.Data{Manifest: *m}
	s := caption.Subject{Data: d, Source: figure.NewSource(d, figure.File{}),
		Figure: &figure.Figure{Mark: figure.Table, Measures: []string{"mean(outage_ms)", "mean(commit_p50_ms)", "mean(stale)"}}}
	for i := range m.Cells {
		s.Placed = append(s.Placed, figure.Placed{Cell: &m.Cells[i]})
	}
	return caption.Of(s).Text
}

// inSentences lists the keys whose values an output has in a sentence that names no key, such as "7 ms apart".
var inSentences = map[string][]string{
	"heading": {"network.delay", "clients.delay", "probe.from", "workload.reads"},
	"caption": {"observe", "probe.from", "workload.from", "workload.attach", "readers.attach", "writers.attach"},
}

func TestAllOutputsWordAKeyAlike(t *testing.T) {
	const text = "systems = ['raft', 'zab']\nworkload = {rate = 100, reads = 0.5}\nfault = [{kind = 'crash', target = 'leader'}]"
	usual := manifestOf(text, choice{})
	usualRows := fmt.Sprint(describe.Of(usual, usual.Cells).Rows())
	usualTexts := map[string]string{"heading": headingOf(usual), "caption": captionOf(usual)}
	source := figure.NewSource(&results.Data{Manifest: *usual}, figure.File{})
	for _, x := range choices {
		w, value := settings.WordsOf(x.key), strings.Trim(x.value, `"`)
		if got := figure.KeyName(x.key); got != w.Axis() {
			t.Errorf("an axis calls %s %q, want %q", x.key, got, w.Axis())
		}
		if got := source.LabelOf(&figure.Figure{}, x.key, value); got != w.Setting(value) {
			t.Errorf("a legend calls %s = %s %q, want %q", x.key, x.value, got, w.Setting(value))
		}
		m := manifestOf(text, x)
		if m == nil || strings.Contains(x.key, "[") { // the keys of a fault or a link form a sentence
			continue
		}
		var stored string
		for _, c := range m.Cells {
			if v := settings.Values(c.Settings)[x.key]; v != nil && c.Uses(x.key) {
				stored = w.Value(v)
			}
		}
		if stored != w.Value(value) { // it is a shorthand
			continue
		}
		rows := describe.Of(m, m.Cells).Rows()
		isItsRow := func(r describe.Row) bool { return strings.HasSuffix(r.What, w.Name) && strings.Contains(r.Is, stored) }
		if fmt.Sprint(rows) != usualRows && !slices.ContainsFunc(rows, isItsRow) && stored != w.Value(settings.DefaultOf(x.key)) {
			t.Errorf("the report and the paper have no row %q with %q for %s: %q", w.Name, stored, x.key, rows)
		}
		for name, got := range map[string]string{"heading": headingOf(m), "caption": captionOf(m)} {
			hasValue := strings.Count(got, stored) > strings.Count(usualTexts[name], stored) && len(stored) > len("off")
			has := func(words string) bool { return strings.Contains(strings.ToLower(got), strings.ToLower(words)) }
			if hasValue && !has(w.With(stored)) && !has(w.Name) && !slices.Contains(inSentences[name], x.key) {
				t.Errorf("the %s words %s = %s otherwise than %q: %s", name, x.key, x.value, w.With(stored), got)
			}
		}
	}
}

func randomScenario(random *rand.Rand) string {
	oneOf := func(texts ...string) string { return texts[random.IntN(len(texts))] + "\n" }
	return oneOf("systems = ['raft', 'zab']", "systems = ['raft']", "systems = ['zookeeper', 'etcd', 'hashicorp']") +
		oneOf("", "workload.reads = 0.9", "workload.clients = 3", "workload = {rate = 50, read_mode = 'leader'}") +
		oneOf("", "fault = [{kind = 'crash', target = 'leader'}]", "fault = [{kind = 'link', from = 'leader', loss = 0.1, for = '1s'}]",
			"fault = [{kind = 'partition', target = 'leader', groups = [[1], [2, 3]], for = '5s'}, {kind = 'crash', target = 'random'}]") +
		oneOf("", "", "link = [{from = [1], to = [3], delay = '30ms'}]", "node = [{id = [3], clock_skew = '1ms'}]",
			"request = [{at = '2s', to = 'leader', write = 1}]") +
		oneOf("", "", "sweep.'network.delay' = ['1ms', '2ms', '3ms']", "sweep.'cluster.voters' = [3, 5]",
			"case = [{name = 'a'}, {name = 'b', disk.fsync = '3ms'}]")
}

// effectOf returns the settings that can affect the cells.
func effectOf(m *results.Manifest) (text string) {
	for _, c := range m.Cells {
		s := settings.InEffect(settings.Of(c.Settings), c.Protocol())
		s.Readers.Attach = settings.ReadersAttach(s) // two keys can store it
		own, _ := json.Marshal(s)
		text += c.System + string(own)
	}
	return text
}

func TestEachSettingChangesTheHeadingOrIsADimension(t *testing.T) {
	for seed := range *seeds {
		text := randomScenario(rand.New(rand.NewPCG(seed, 0)))
		base := manifestOf(text, choice{})
		if base == nil {
			continue
		}
		type variant struct {
			choice
			effect string
		}
		seen := map[string]variant{headingOf(base): {effect: effectOf(base)}}
		for _, x := range choices {
			m := manifestOf(text, x)
			if m == nil || len(m.Cells) != len(base.Cells) || strings.Contains(text, "sweep.'"+x.key) {
				continue
			}
			heading, effect := headingOf(m), effectOf(m)
			if other, ok := seen[heading]; ok && other.effect != effect {
				t.Errorf("seed %d: %v and %v have the same heading %q in\n%s", seed, x, other.choice, heading, text)
			} else if !ok {
				seen[heading] = variant{x, effect}
			}
		}
	}
}
