package paper

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/plots/caption"
)

// examples has different JSON values for each type of key.
var examples = map[string][]string{
	"bool": {"false", "true"}, "int": {"0", "2", "3"}, "float64": {"0", "0.25", "0.2500001"}, "string": {`"a"`, `"b"`},
	"[]string":             {`["a b", "c"]`, `["a", "c"]`},
	"settings.Duration":    {`"0s"`, `"7s"`, `"7.000001s"`},
	"settings.Range":       {`"1ms-2s"`, `"1s-2s"`},
	"random.Distribution":  {`"0s"`, `"7ms"`, `"exponential(7ms)"`, `"uniform(1ms, 2ms)"`, `"normal(1ms, 2ms)"`},
	"fault.Target":         {`"leader"`, `"follower"`, `"nodes:1,2,4"`, `"nodes:1,2,3,4"`},
	"[]protocols.NodeID":   {"[1, 3]", "[1, 2, 3]"},
	"[][]protocols.NodeID": {"[[1], [2, 3]]", "[[1, 2], [3]]"},
}

// eachKey visits the fields that a scenario can set, and gives each list one section.
func eachKey(v reflect.Value, prefix string, visit func(key string, field reflect.Value, values []string)) {
	for f, field := range v.Fields() {
		key, values := prefix+f.Tag.Get("toml"), examples[strings.TrimPrefix(f.Type.String(), "*")]
		switch {
		case key == prefix || f.Type == reflect.TypeFor[fault.Kind]():
		case f.Tag.Get("json") == "-": // it only chooses the defaults of other keys
		case values == nil && f.Type.Kind() == reflect.Struct:
			eachKey(field, key+".", visit)
		case values == nil && f.Type.Kind() == reflect.Slice:
			field.Set(reflect.MakeSlice(f.Type, 1, 1))
			eachKey(field.Index(0), key+"[0].", visit)
		default:
			visit(key, field, values)
		}
	}
}

// described returns the method section and the notes of a run in which the last cell has the settings s.
func described(key, place string, isOff bool, s *settings.Settings) [2]string {
	text, _ := json.Marshal(s)
	changed := results.Cell{Mode: "sim", System: "raft", Settings: text}
	if strings.HasPrefix(key, "zab.") {
		changed.System = "zab"
	}
	other := changed
	switch place {
	case "one case":
		other.Case = "a"
		changed.Case = "b"
		other.Settings = []byte(`{"Limit": "1s"}`)
	case "one point of a sweep":
		other.Settings = []byte(`{"Limit": "1s"}`)
		other.Swept, changed.Swept = []results.Setting{{Key: "x", Value: "1"}}, []results.Setting{{Key: "x", Value: "2"}}
	}
	written := fmt.Sprintf("%q = %t", key, !isOff) // stored settings omit false, so only the text has it
	d := &results.Data{Manifest: results.Manifest{Text: written, Cells: []results.Cell{other, changed}}}
	return [2]string{methodOf([]*scenario{{data: d}}, 1), string(caption.Notes(d, nil))}
}

func wantChanges(t *testing.T, s *settings.Settings, key, place string, field reflect.Value, values []string) {
	t.Helper()
	if values == nil {
		t.Errorf("the type of %s has no examples", key)
	}
	seen := map[string]string{}
	for _, value := range values {
		if err := json.Unmarshal([]byte(value), field.Addr().Interface()); err != nil {
			t.Fatal(err)
		}
		for _, text := range described(key, place, value == "false", s) {
			if seen[text] != "" {
				t.Errorf("%s = %s and %s in %s have the same description:\n%s", key, seen[text], value, place, text)
			}
			seen[text] = value
		}
		field.SetZero()
	}
}

func TestEveryKeyChangesTheMethodSectionAndTheNotes(t *testing.T) {
	for _, place := range []string{"all cells", "one case", "one point of a sweep"} {
		var s settings.Settings
		eachKey(reflect.ValueOf(&s).Elem(), "", func(key string, field reflect.Value, values []string) {
			if key == "link[0].both" {
				s.Links[0].From = append(s.Links[0].From, 1)
			}
			wantChanges(t, &s, key, place, field, values)
		})
	}
}

func TestEveryKeyOfEveryKindOfFaultIsDescribed(t *testing.T) {
	need.Slow(t)
	seen := map[string]bool{}
	for kind := range fault.AllKinds {
		base := settings.FaultSpec{Kind: kind, Target: fault.Servers(5)}
		s := settings.Settings{Faults: []settings.FaultSpec{base}}
		seen[described("", "", false, &s)[0]] = true
		eachKey(reflect.ValueOf(&s.Faults[0]).Elem(), "fault[0].", func(key string, field reflect.Value, values []string) {
			s.Faults[0] = base
			wantChanges(t, &s, key, "a fault of kind "+kind.String(), field, values)
		})
	}
	if len(seen) != int(fault.AllKinds) {
		t.Errorf("%d kinds of fault have only %d descriptions", fault.AllKinds, len(seen))
	}
}

func TestTheMethodSectionSaysThatMOVERIsModified(t *testing.T) {
	if text := methodOf(nil, 0); !strings.Contains(text, "variant of the method of variance estimates recovery") {
		t.Errorf("the method section does not call the intervals of differences a variant:\n%s", text)
	}
}
