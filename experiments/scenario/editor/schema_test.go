package editor_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"raftzab/experiments/scenario"
	"raftzab/experiments/scenario/editor"
	"raftzab/internal/files/glob"
	"raftzab/internal/text/tomltree"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
	"raftzab/tests/released"
)

// The tests of scenario.JSONSchema are in this folder because they register a system, which other tests would see.

// priorities has the parameters of the system in examples/priorities.
type priorities struct {
	Step  time.Duration
	First []protocols.NodeID
}

func init() {
	systems.Register(systems.Raft[priorities]{Name: "priorities", Configure: func(*raft.Config, priorities) {}})
	systems.Register(systems.Raft[struct{ Factor float64 }]{Name: "adaptive"}) // as in examples/adaptive
}

var compiledSchema = sync.OnceValues(func() (*jsonschema.Schema, error) {
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(scenario.JSONSchema()))
	if err != nil {
		return nil, err
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource(editor.SchemaFile, document); err != nil {
		return nil, err
	}
	return compiler.Compile(editor.SchemaFile)
})

// validate returns the error that the schema finds in a scenario.
func validate(t *testing.T, text string) error {
	t.Helper()
	schema, err := compiledSchema()
	if err != nil {
		t.Fatalf("the schema is invalid: %v", err)
	}
	tree, _, err := tomltree.Parse(text)
	if err != nil {
		t.Fatalf("invalid TOML: %v\n%s", err, text)
	}
	asJSON, err := json.Marshal(tree)
	if err != nil {
		t.Fatal(err)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(asJSON))
	if err != nil {
		t.Fatal(err)
	}
	return schema.Validate(value)
}

func TestTheSchemaAcceptsTheScenariosOfTheRepository(t *testing.T) {
	groups := map[string][]string{}
	for _, pattern := range []string{"experiments/*.toml", "examples/*/*.toml", "cmd/cli/start.toml"} {
		groups[pattern] = glob.In("../../..", pattern)
	}
	for _, commit := range released.Commits(t) {
		groups[commit+"/scenarios/*.toml"] = glob.In(released.Copy(t, commit, "scenarios"), "*.toml")
	}
	for pattern, files := range groups {
		if len(files) == 0 {
			t.Errorf("no file matches %s, want some", pattern)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if err := validate(t, string(text)); err != nil {
				t.Errorf("the schema rejects %s, want no error: %v", file, err)
			}
		}
	}
}

// head is a valid scenario that ends within a [[run]].
const head = `cluster = { voters = 3, regions = ["us", "us", "eu"] }
link = [{ from = "us", to = ["eu"], both = true, delay = "9ms" }]
fault = [
	{ at = "2s", kind = "crash", target = "leader" },
	{ at = "3s", kind = "partition", target = "leader", groups = [[1], [2, 3]] },
]
[[run]]
mode = "sim"
systems = ["raft", "etcd", "priorities"]
trials = 1
`

// Each row is a valid end of a scenario, and a replacement that makes it invalid.
func TestTheSchemaAgreesWithCheck(t *testing.T) {
	const (
		inCase   = "[[case]]\nname = \"a\"\n"
		inFigure = "[[figure]]\nname = \"a\"\nmark = \"cdf\"\ny = \"elect_ms\"\n"
		swept    = "\n[sweep]\n\"cluster.behind\" = [0, 1]\n"
	)
	for _, c := range []struct{ end, right, wrong string }{
		{"", "cluster =", "sed = 1\ncluster ="},
		{"quick = 1", "quick", "quik"},
		{"[network]\nloss = 0.1", "network", "netwrk"},
		{"[network]\nloss = 0.1", "loss", "los"},
		{"[network]\nloss = 0.5", "0.5", "1.5"},
		{"[network]\ndelay = \"5ms\"", `"5ms"`, "5"},
		{"", "voters = 3", "voters = 32"},
		{"", `"crash"`, `"crsh"`},
		{"", "target", "traget"},
		{"[etcd]\nprevote = true", "prevote", "prevot"},
		{"[priorities]\nstep = \"1ms\"", "step", "stp"},
		{"", `["eu"]`, "true"},
		{inCase + `"link[0].to" = 3`, `" = 3`, `" = 1.5`},
		{inCase + `cluster.leader = 1`, "leader = 1", "leader = true"},
		{inCase + `"network.loss" = 0.1`, "loss", "los"},
		{inCase + `network.loss = 0.1`, "loss", "los"},
		{inCase + `"network . loss" = 0.1`, " . ", " "},
		{inCase + `label = "A"`, "label", "lable"},
		{inCase + `"etcd.prevote" = true`, "true", "1"},
		{inCase + `"fault[0].target" = [1, "eu"]`, "target", "traget"},
		{inCase + `"fault[1].at" = "4s"`, "].at", "].att"},
		{inCase + `"fault[01]".at = "4s"`, `".at`, `".att`},
		{inCase + "[[case.fault]]\nat = \"1s\"\nkind = \"crash\"\ntarget = 'leader'", "'leader'", "true"},
		{inCase + "limit = \"9s\"", "limit", "seed"},
		{"[sweep]\n\"network.delay\" = [\"1ms\"]", "delay", "dely"},
		{"[sweep]\nnetwork.delay = [\"1ms\"]", "delay", "dely"},
		{"[sweep.network]\ndelay = [\"1ms\"]", `["1ms"]`, `"1ms"`},
		{"[sweep]\n\"priorities.step\" = [\"1ms\"]", "step", "stp"},
		{"[sweep]\n\"fault[1].groups\" = \"all\"", `"all"`, `"any"`},
		{"set = { \"network.loss\" = 0.1 }", "loss", "los"},
		{"sweep = { cluster.behind = [\"1\"] }" + swept, "{ cluster", "{ clustr"},
		{"quick_sweep = { \"cluster.behind\" = [1] }" + swept, `{ "cluster`, `{ "clustr`},
		{inCase + "[quick]\ncases = [\"a\"]", "cases", "case"},
		{inFigure + `by = "system"`, "by", "bye"},
		{inFigure + `by = ["system"]`, `"cdf"`, `"cfd"`},
		{inFigure + `rename = { raft = "Ours" }`, `"Ours"`, "1"},
		{"[style]\nfont_size = 9", "font_size", "fontsize"},
	} {
		valid := head + c.end
		expectAgreement(t, valid, true)
		expectAgreement(t, strings.Replace(valid, c.right, c.wrong, 1), false)
	}
}

// expectAgreement checks that raftzab and the schema both accept a scenario, or both reject it.
func expectAgreement(t *testing.T, text string, valid bool) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "x.toml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := scenario.Load([]string{file}, scenario.Options{}); (err == nil) != valid {
		t.Errorf("error of Load = %v, want valid = %v for\n%s", err, valid, text)
	}
	if err := validate(t, text); (err == nil) != valid {
		t.Errorf("error of the schema = %v, want valid = %v for\n%s", err, valid, text)
	}
}

func TestTheSchemaDescribesKeys(t *testing.T) {
	var schema struct{ Definitions map[string]json.RawMessage }
	if err := json.Unmarshal(scenario.JSONSchema(), &schema); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{
		"seed":             `"default":1`,
		"zab.tick":         `matched to raft.election_timeout`,
		"clients.deadline": `"examples"`,
		"figure.mark":      `plot type (raftzab manual figures)`,
		"system":           `server program (raftzab manual programs)`,
	} {
		if got := string(schema.Definitions[key]); !strings.Contains(got, want) {
			t.Errorf("definition of %s = %s, want one with %s", key, got, want)
		}
	}
}
