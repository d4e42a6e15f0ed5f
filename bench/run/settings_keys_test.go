package run_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
)

// A sample is a value for a key. The value differs from the key's default. The field needs lists the other
// settings that the key requires, each as "section.key = value".
type sample struct {
	value string
	needs []string
}

var (
	clients            = []string{`observe = "5s"`, "workload.clients = 5"}
	stockClients       = append([]string{`clients.library = "stock"`}, clients...)
	readers            = append([]string{"workload.reads = 0.5"}, clients...)
	fault              = []string{`fault.at = "2s"`, `fault.kind = "crash"`, `fault.target = "leader"`}
	link               = []string{"link.from = [1]", "link.to = [2]"}
	linkBad            = []string{`fault.at = "2s"`, `fault.kind = "link"`, `fault.from = "node:1"`, `fault.delay = "9ms"`}
	clock              = []string{`fault.at = "2s"`, `fault.kind = "clock"`, `fault.target = "leader"`, `fault.skew = "1ms"`}
	distantServersCell = `cluster.regions = ["a", "a", "b", "b", "c"]`
	datagram           = `network.channel = "datagram"`
	request            = []string{`observe = "5s"`, `request.at = "2s"`, `request.to = "leader"`, "request.write = 1"}
	partition          = []string{`fault.at = "2s"`, `fault.kind = "partition"`, "fault.groups = [[1], [2, 3, 4, 5]]"}
	rolling            = []string{`observe = "15s"`, `fault.at = "2s"`, `fault.kind = "rolling-restart"`}
	addition           = []string{`cluster.spare = 1`, `fault.at = "2s"`, `fault.kind = "add"`, `fault.target = "spare"`}
	flapSource         = []string{`fault.at = "2s"`, `fault.kind = "flap"`, `fault.target = "leader"`, `fault.for = "2s"`, `fault.down = "300ms"`, `fault.up = "300ms"`}
)

// samples holds the values that cannot be guessed from a key's type.
var samples = map[string]sample{
	"timeouts":                      {`"defaults"`, []string{`raft.election_timeout = "200ms-400ms"`, `zab.tick = "1s"`}},
	"await_recovery":                {"false", append([]string{`fault.for = "2s"`}, fault...)},
	"clients.near":                  {"false", clients},
	"cpu.costs":                     {value: `"fitted"`},
	"zab.warm_jvm":                  {"false", clients},
	"probe.from":                    {`"warmup"`, fault},
	"probe.leader_only":             {"false", []string{`probe.interval = "20ms"`}},
	"workload.return":               {"false", slices.Concat(readers, fault)},
	"workload.leave_dead":           {"false", slices.Concat(clients, fault)},
	"workload.rebalance":            {"false", slices.Concat(readers, addition)},
	"workload.read_rate":            {"20.0", append([]string{"workload.rate = 10"}, readers...)},
	"workload.write_rate":           {"20.0", append([]string{"workload.rate = 10"}, readers...)},
	"limit":                         {value: `"30s"`},
	"observe":                       {`"6s"`, clients},
	"columns":                       {`["follow_ms"]`, append([]string{`fault.for = "2s"`}, fault...)},
	"cluster.leader_first":          {"true", partition},
	"cluster.voters":                {value: "3"},
	"cluster.observers":             {value: "1"},
	"cluster.absent":                {value: "[5]"},
	"cluster.regions":               {`["a", "a", "b", "b", "c"]`, []string{`network.delay = "5ms"`}},
	"network.channel":               {value: `"datagram"`},
	"network.rtt":                   {`"rtt.csv"`, []string{distantServersCell}},
	"network.duplicate":             {"0.1", []string{datagram}},
	"network.reorder":               {"0.1", []string{datagram}},
	"network.bandwidth":             {value: "1e7"},
	"network.rto_max":               {value: `"3s"`},
	"link.from":                     {"[2]", append([]string{`link.delay = "9ms"`}, "link.from = [1]", "link.to = [3]")},
	"link.to":                       {"[3]", append([]string{`link.delay = "9ms"`}, link...)},
	"link.delay":                    {`"9ms"`, link},
	"link.loss":                     {"0.1", link},
	"link.duplicate":                {"0.1", append([]string{datagram}, link...)},
	"link.reorder":                  {"0.1", append([]string{datagram}, link...)},
	"link.bandwidth":                {"1e7", link},
	"node.id":                       {"[2]", []string{"node.id = [1]", `node.clock_skew = "1ms"`}},
	"node.clock_skew":               {`"1ms"`, []string{"node.id = [1]"}},
	"node.clock_drift":              {"0.01", []string{"node.id = [1]"}},
	"node.election_timeout":         {`"100ms-200ms"`, []string{"node.id = [1]"}},
	"node.disconnect_timeout":       {`"1ms-5ms"`, []string{"node.id = [1]", `raft.disconnect_timeout = "1ms-50ms"`}},
	"node.term":                     {"7", []string{"node.id = [1]"}},
	"clients.delay":                 {`"1ms"`, clients},
	"clients.region":                {`"b"`, append([]string{distantServersCell, `network.rtt = "rtt.csv"`}, clients...)},
	"clients.library":               {`"stock"`, clients},
	"clients.deadline":              {`"2s"`, stockClients},
	"clients.session_timeout":       {`"6s"`, stockClients},
	"clients.keepalive":             {`"11s"`, stockClients},
	"clients.keepalive_timeout":     {`"2s"`, stockClients},
	"fault.caught_up":               {"true", rolling},
	"writers.attach":                {`"followers"`, clients},
	"writers.delay":                 {`"1ms"`, clients},
	"writers.region":                {`"b"`, append([]string{distantServersCell, `network.rtt = "rtt.csv"`}, clients...)},
	"readers.attach":                {`"followers"`, readers},
	"readers.delay":                 {`"1ms"`, readers},
	"readers.region":                {`"b"`, append([]string{distantServersCell, `network.rtt = "rtt.csv"`}, readers...)},
	"link.both":                     {"true", append([]string{`link.delay = "9ms"`}, link...)},
	"cpu.quota":                     {value: "0.5"},
	"raft.election_timeout":         {value: `"200ms-400ms"`},
	"raft.candidate_timeout":        {value: `"300ms-600ms"`},
	"cluster.spare":                 {value: "1"},
	"raft.forward":                  {value: "true"},
	"raft.disconnect_timeout":       {value: `"1ms-50ms"`},
	"raft.heartbeat":                {value: `"30ms"`},
	"raft.clock_drift":              {"0.01", []string{"raft.check_quorum = true"}},
	"raft.commit_notice":            {value: `"eager"`},
	"raft.window":                   {value: "3"},
	"raft.max_stale":                {value: `"200ms"`},
	"raft.caught_up":                {"true", []string{`raft.max_stale = "200ms"`}},
	"raft.require_leader":           {value: "true"},
	"raft.backtrack":                {value: `"one"`},
	"zab.max_notification_interval": {value: `"30s"`},
	"zab.max_epoch_wait":            {value: `"1s"`},
	"zab.sync":                      {value: `"quorum"`},
	"zab.jvm":                       {value: `["-Xmx64m"]`},
	"zab.jvm_warmup":                {`"1s"`, clients},
	"probe.timeline":                {`"50ms"`, []string{`probe.interval = "20ms"`, `fault.at = "2s"`, `fault.kind = "crash"`, `fault.target = "leader"`}},
	"workload.read_mode":            {`"leader"`, clients},
	"workload.attach":               {`"leader"`, clients},
	"workload.from":                 {`"fault"`, clients},
	"workload.find_leader":          {`"asked"`, clients},
	"workload.arrivals":             {`"constant"`, append([]string{"workload.rate = 10"}, clients...)},
	"workload.visibility_batches":   {"20", append([]string{"workload.reads = 0.5"}, clients...)},
	"workload.value_size":           {"1000", clients},
	"fault.at":                      {`"3s"`, fault},
	"fault.phase":                   {`"heartbeat"`, fault},
	"fault.measure":                 {"true", fault},
	"fault.ready":                   {"true", fault},
	"fault.kind":                    {`"crash"`, []string{`fault.at = "2s"`, `fault.kind = "pause"`, `fault.target = "leader"`}},
	"fault.target":                  {`"follower"`, fault},
	"fault.for":                     {`"2s"`, fault},
	"fault.every":                   {`"100ms"`, []string{`fault.at = "2s"`, `fault.kind = "chaos"`, `fault.for = "5s"`}},
	"fault.order":                   {`"leader-first"`, rolling},
	"fault.handover":                {"true", rolling},
	"fault.role":                    {`"observer"`, addition},
	"fault.down":                    {`"400ms"`, flapSource},
	"fault.up":                      {`"400ms"`, flapSource},
	"fault.groups":                  {"[[1, 2], [3, 4, 5]]", partition},
	"fault.one_way":                 {"true", partition},
	"fault.spread":                  {`"70ms"`, partition},
	"cluster.leader":                {value: `"node:2"`},
	"zab.first_leader":              {value: `"node:2"`},
	"fault.from":                    {`"node:2"`, linkBad},
	"fault.to":                      {`"node:2"`, linkBad},
	"fault.delay":                   {`"8ms"`, linkBad},
	"fault.loss":                    {"0.1", linkBad},
	"fault.duplicate":               {"0.1", append([]string{datagram}, linkBad...)},
	"fault.reorder":                 {"0.1", append([]string{datagram}, linkBad...)},
	"fault.bandwidth":               {"1e7", linkBad},
	"fault.fsync":                   {`"9ms"`, []string{`fault.at = "2s"`, `fault.kind = "disk"`, `fault.target = "leader"`, `fault.fsync = "8ms"`}},
	"fault.fail":                    {"true", []string{`fault.at = "2s"`, `fault.kind = "disk"`, `fault.target = "leader"`}},
	"fault.skew":                    {`"2ms"`, clock},
	"fault.drift":                   {"0.01", clock},
	"fault.back":                    {`"2ms"`, []string{`fault.at = "2s"`, `fault.kind = "clock"`, `fault.target = "leader"`, "fault.drift = 0.01"}},
	"fault.both":                    {"true", append([]string{`fault.to = "node:2"`}, linkBad...)},
	"request.at":                    {`"3s"`, request},
	"request.to":                    {`"node:2"`, request},
	"request.write":                 {"2", []string{`observe = "5s"`, `request.at = "2s"`, `request.to = "leader"`, "request.write = 1"}},
	"request.read":                  {`"leader"`, []string{`observe = "5s"`, `request.at = "2s"`, `request.to = "leader"`, `request.read = "local"`}},
	"request.key":                   {"2", request},
	"fault.empty_disk":              {"true", append([]string{`fault.for = "2s"`}, fault...)},
}

// hasSubject reports whether a system has what a key adjusts. These keys make the systems of a file alike or choose the default
// of another key, so one value must suit all systems.
func hasSubject(key string, s *run.System, w run.World) bool {
	switch key {
	case "cluster.shuffle":
		return s.Protocol == "zab" && w.Mode == run.Sim
	case "raft.heartbeats":
		return catalog.Of(s.Name).Heartbeat != catalog.HeartbeatDerived
	case "zab.warm_jvm":
		return catalog.RunsZooKeeper(s.Name) && w.Mode == run.Live
	}
	return true
}

// sampleOf returns the sample of a key, or guesses one.
func sampleOf(key string, t reflect.Type) sample {
	if x, ok := samples[key]; ok {
		return x
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	x := sample{value: `"70ms"`}
	switch t.Kind() {
	case reflect.Bool:
		x.value = "true, or false"
	case reflect.Int:
		x.value = "2"
	case reflect.Float64:
		x.value = "0.1"
	}
	if strings.HasPrefix(key, "workload.") {
		x.needs = clients
	}
	return x
}

// scenario returns the text of a scenario file for one system. Each setting has the form "section.key =
// value". If a key appears twice, the last value is used.
func scenario(system string, w run.World, settings ...string) string {
	of := map[string]string{}
	var keys []string
	for _, s := range append([]string{`warmup = "1s"`, `limit = "20s"`, "cluster.voters = 5"}, settings...) {
		key, value, _ := strings.Cut(s, " = ")
		if _, ok := of[key]; !ok {
			keys = append(keys, key)
		}
		of[key] = value
	}
	text := "title = \"t\"\nquestion = \"q\"\nseed = 1\n"
	sections := []string{""}
	for _, key := range keys {
		if section, _, ok := strings.Cut(key, "."); ok && !slices.Contains(sections, section) {
			sections = append(sections, section)
		}
	}
	for _, section := range sections {
		switch section {
		case "":
		case "link", "node", "fault", "request":
			text += "[[" + section + "]]\n"
		default:
			text += "[" + section + "]\n"
		}
		for _, key := range keys {
			before, name, ok := strings.Cut(key, ".")
			if !ok {
				before, name = "", key
			}
			if before == section {
				text += name + " = " + of[key] + "\n"
			}
		}
	}
	return text + fmt.Sprintf("[[run]]\nmode = %q\nsystems = [%q]\ntrials = 1\nloopback = %t\n", w.Mode, system, w.Loopback)
}

// keys returns the names and types of all settings, in the order in which the documentation lists them.
func keys(t reflect.Type, section string) (names []string, types []reflect.Type) {
	for _, f := range reflect.VisibleFields(t) {
		name := f.Tag.Get("toml")
		if name == "" {
			continue
		}
		inner := f.Type
		if inner.Kind() == reflect.Slice {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct && inner.Field(0).Tag.Get("toml") != "" {
			n, t := keys(inner, name+".")
			names, types = append(names, n...), append(types, t...)
		} else {
			names, types = append(names, section+name), append(types, f.Type)
		}
	}
	return names, types
}

// Each key must have an effect on each system. Otherwise loading the scenario must give an error or a
// warning.
func TestNoSettingIsIgnored(t *testing.T) {
	names, types := keys(reflect.TypeFor[settings.Settings](), "")
	counts, file := map[string]int{}, filepath.Join(t.TempDir(), "x.toml")
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), "rtt.csv"), []byte(",a,b,c\na,,30,50\nb,,,40\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, s := range run.Systems {
		for _, w := range s.Worlds() {
			if w.Mode == run.Conversation {
				continue
			}
			for i, key := range names {
				section, name, _ := strings.Cut(key, ".")
				if (section == "raft" || section == "zab") && section != s.Protocol || !hasSubject(key, s, w) {
					continue // the key is for other systems
				}
				x, whole := sampleOf(key, types[i]), []string{key}
				if section == s.Protocol && s.Product != "" {
					whole = append(whole, s.Product+"."+name)
				}
				for _, key := range whole { // test the key in the protocol's section and in the product's section
					found := judge(t, file, s, w, key, x)
					if found == "ignored" {
						t.Errorf("%s, %v: %s has no effect, and neither check nor run reports this", s.Name, w, key)
					}
					counts[found]++
				}
			}
		}
	}
	t.Logf("pairs of a key and a system in a world: %v", counts)
	if counts["applied"] < 500 || counts["rejected"] == 0 || counts["noted"] == 0 {
		t.Error("this test has lost its subject")
	}
}

// judge returns how a system treats a key. The result is "applied", "rejected", "noted" (with a warning) or
// "ignored".
func judge(t *testing.T, file string, s *run.System, w run.World, key string, x sample) string {
	t.Helper()
	if first, second, ok := strings.Cut(x.value, ", or "); ok {
		one, other := judge(t, file, s, w, key, sample{first, x.needs}), judge(t, file, s, w, key, sample{second, x.needs})
		if one == "applied" || other == "applied" {
			return "applied"
		}
		return max(one, other) // one of the two values is the default, which may have no effect
	}
	load := func(settings ...string) (*run.Cell, experiments.Problems, error) {
		if err := os.WriteFile(file, []byte(scenario(s.Name, w, settings...)), 0o644); err != nil {
			t.Fatal(err)
		}
		found, err := experiments.Load([]string{file}, experiments.Options{})
		if err != nil {
			return nil, nil, err
		}
		return &found[0].Cells[0], found[0].Warnings(), nil
	}
	cell, warnings, err := load(append(slices.Clone(x.needs), key+" = "+x.value)...)
	if err != nil {
		if !strings.Contains(err.Error(), "not supported by "+s.Name) {
			t.Errorf("%s, %v: error for %s = %v, want none or \"not supported by\" this system", s.Name, w, key, err)
		}
		return "rejected"
	}
	before, _, err := load(x.needs...)
	if err == nil && run.Effective(cell) == run.Effective(before) {
		section, _, _ := strings.Cut(key, ".")
		if slices.ContainsFunc(warnings, func(p experiments.Problem) bool { return p.Key == key || p.Key == section }) {
			return "noted"
		}
		return "ignored"
	}
	return "applied"
}
