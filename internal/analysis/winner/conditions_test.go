package winner_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/analysis/winner"
	"raftzab/internal/scenario"
	"raftzab/internal/settings"
)

// scenarioKeys returns the fields of all keys, with the index 0 in lists.
func scenarioKeys() map[string]reflect.StructField {
	all := map[string]reflect.StructField{}
	for top := range reflect.TypeFor[settings.Settings]().Fields() {
		name, section := top.Tag.Get("toml"), top.Type
		if name == "" {
			continue
		}
		if section.Kind() == reflect.Slice && section.Elem().Kind() == reflect.Struct {
			name, section = name+"[0]", section.Elem()
		}
		if section.Kind() != reflect.Struct {
			all[name] = top
			continue
		}
		for f := range section.Fields() {
			all[name+"."+f.Tag.Get("toml")] = f
		}
	}
	return all
}

// twoValues has two values in TOML for each type, and for the keys that need others.
var twoValues = map[string]string{
	"bool": "false|true", "int": "2|3", "float64": "0.01|0.02", "Duration": "'20ms'|'30ms'", "Distribution": "'2s'|'3s'",
	"Range": "'200ms-400ms'|'300ms-600ms'", "Target": "'node:1'|'node:2'", "[]NodeID": "[1]|[2]", "string": "'a'|'b'",

	"timeouts": "'given'|'matched'", "warmup": "'1s'|'1.5s'", "limit": "'50s'|'60s'", "columns": "['read_hops']|['write_hops']",
	"voters": "3|5", "behind": "0|1", "regions": "['a', 'a', 'b']|['a', 'b', 'b']", "rtt": "'near.csv'|'far.csv'",
	"bandwidth": "1e7|2e7", "rto_max": "'1s'|'2s'", "rate": "10.0|20.0", "value_size": "16|32", "visibility_batches": "10|20",
	"session_timeout": "'10s'|'20s'", "keepalive": "'10s'|'20s'", "max_notification_interval": "'1s'|'2s'", "ours": "1|2",
	"jvm": "['-Xmx1g']|['-Xmx2g']", "kind": "'crash'|'power-off'", "groups": "[[1], [2, 3]]|[[2], [1, 3]]", "quota": "0.2|0.4",
	"at": "'2s'|'3s'", "disconnect_timeout": "'1ms-9ms'|'1ms-50ms'", "phase": "'heartbeat'",
}

func valuesFor(f reflect.StructField) []string {
	kind := strings.NewReplacer("*", "", "settings.", "", "random.", "", "fault.", "", "protocols.", "").Replace(f.Type.String())
	if words := f.Tag.Get("oneof"); words != "" && twoValues[f.Tag.Get("toml")] == "" {
		return strings.Split("'"+strings.ReplaceAll(words, ",", "'|'")+"'", "|")[:2]
	}
	return strings.Split(cmp.Or(twoValues[f.Tag.Get("toml")], twoValues[kind]), "|")
}

// A setup is a scenario in which some keys are valid. Each key takes the first setup that accepts it.
type setup struct{ mode, system, keys string }

const (
	loaded  = "observe = '5s'; workload = {clients = 2, rate = 10, reads = 0.5}; "
	faulty  = "observe = '5s'; [[fault]]; at = '2s'; "
	regions = "cluster.regions = ['a', 'b', 'b']; "
)

var setups = []setup{
	{"sim", "raft", loaded + regions + "probe.interval = '50ms'; raft.check_quorum = true; raft.prevote = true; cpu.entry = '1us'"},
	{"sim", "zab", loaded}, {"sim", "etcd", loaded}, {"sim", "hashicorp", loaded}, {"sim", "zookeeper", ""},
	{"live", "zookeeper", loaded}, {"live", "mixed", loaded},
	{"live", "zookeeper", loaded + "clients.library = 'stock'"}, {"live", "etcd-server", loaded + "clients.library = 'stock'"},
	{"sim", "raft", "network.channel = 'datagram'; link = [{from = [3], to = [1, 2], delay = '1ms'}]; node = [{id = [3], term = 9}]"},
	{"sim", "raft", "raft.disconnect_timeout = '1ms-5ms'; node = [{id = [3], term = 9}]"},
	{"sim", "raft", "observe = '5s'; request = [{at = '2s', to = 'leader', write = 1}]"},
	{"sim", "raft", "observe = '5s'; request = [{at = '2s', to = 'leader', read = 'local'}]"},
	{"sim", "raft", "fault = [{at = '2s', kind = 'crash', target = 'leader'}]"},
	{"sim", "raft", faulty + "kind = 'crash'; target = 'node:1'; for = '1s'"},
	{"sim", "raft", faulty + "kind = 'rolling-restart'"},
	{"sim", "raft", faulty + "kind = 'chaos'; for = '4s'"},
	{"sim", "raft", faulty + "kind = 'partition'; groups = [[1], [2, 3]]"},
	{"sim", "raft", faulty + "kind = 'disk'; target = 'leader'; fsync = '1s'"},
	{"sim", "raft", faulty + "kind = 'clock'; target = 'leader'; drift = 0.1"},
	{"sim", "raft", "cluster.spare = 1; " + faulty + "kind = 'add'; target = 'node:4'"},
	{"sim", "raft", "network.channel = 'datagram'; " + faulty + "kind = 'link'; from = 'node:3'; delay = '1ms'"},
}

// cellsThatDiffer returns two cells in which a key has two values, or one value and none. It returns nil if they are invalid.
func (s setup) cellsThatDiffer(key string, values []string, through string) []run.Cell {
	var cases, runs []string
	sweep := ""
	for i, name := range []string{"a", "b"} {
		assignment := "limit = '60s'"
		if i < len(values) {
			assignment = fmt.Sprintf("%q = %s", key, values[i])
		}
		plain := fmt.Sprintf("mode = %q, systems = [%q], trials = 40", s.mode, s.system)
		switch through {
		case "case":
			cases, runs = append(cases, fmt.Sprintf("{name = %q, %s}", name, assignment)), []string{"{" + plain + "}"}
		case "set":
			cases = append(cases, fmt.Sprintf("{name = %q}", name))
			runs = append(runs, fmt.Sprintf("{%s, cases = [%q], set = {%s}}", plain, name, assignment))
		case "sweep":
			cases, runs = []string{"{name = 'a'}"}, []string{"{" + plain + "}"}
			sweep = fmt.Sprintf("sweep = {%q = [%s]}", key, strings.Join(values, ", "))
		}
	}
	text := fmt.Sprintf("run = [%s]\ncase = [%s]\n%s\ncluster.voters = 3\n%s",
		strings.Join(runs, ", "), strings.Join(cases, ", "), sweep, strings.ReplaceAll(s.keys, "; ", "\n"))
	tables := map[string]string{"near.csv": ",a,b\na,1,10\nb,10,1\n", "far.csv": ",a,b\na,1,90\nb,90,1\n"}
	sc, err := scenario.LoadText("x.toml", []byte(text), scenario.Options{Tables: tables})
	if err != nil || len(sc.Cells) != 2 || reflect.DeepEqual(sc.Cells[0].Settings, sc.Cells[1].Settings) {
		return nil
	}
	return sc.Cells
}

func TestOnlyListedKeysMayDifferBetweenAWinnerAndALoser(t *testing.T) {
	unseen := slices.Concat(winner.FreeKeys, winner.OwnConditions)
	for key, field := range scenarioKeys() {
		name, values, want := strings.Replace(key, "[0]", "", 1), valuesFor(field), winner.Lower
		unseen = slices.DeleteFunc(unseen, func(listed string) bool { return listed == name })
		if slices.Contains(winner.FreeKeys, name) {
			want = winner.Better
		}
		if name == "fault.fail" { // it cannot change alone, because it replaces fsync
			continue
		}
		i := slices.IndexFunc(setups, func(s setup) bool { return s.cellsThatDiffer(key, values, "case") != nil })
		if i < 0 {
			t.Errorf("no setup accepts %s = %s; extend setups or twoValues", key, values)
			continue
		}
		for _, through := range []string{"case", "set", "sweep"}[:1+len(values)] { // one value makes no sweep
			cells := setups[i].cellsThatDiffer(key, values, through)
			if cells == nil {
				t.Errorf("%s cannot be changed through a %s", key, through)
				continue
			}
			a, b := winner.Sides()
			for k, s := range []*winner.Side{&a, &b} {
				c := &cells[k]
				s.Cell, s.Settings = analysis.ID{Mode: string(c.Mode), System: c.System, Swept: c.Swept}, &c.Settings
			}
			if r := winner.Compare(expression.Parse("mean(elect_ms)"), a, b); r.Finding != want {
				t.Errorf("%s, through a %s: %s (%s), want %s", key, through, r.Finding, r.Reason, want)
			}
		}
	}
	if !slices.Equal(unseen, []string{"params", "system"}) {
		t.Errorf("these listed keys do not exist: %s", unseen)
	}
}
