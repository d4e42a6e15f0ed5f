package tests

import (
	"bytes"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/experiments"
	"raftzab/internal/tests/need"
)

// floors lists the layers of packages, lowest layer first. A package may import only packages of lower
// layers.
var floors = [][]string{
	{"bench/internal", "internal/files", "internal/study", "internal/tests", "internal/text", "internal/tools", "internal/machine", "internal/model"}, // only comments
	{"internal/text/terminal", "internal/text/number", "internal/machine/stopwatch"},
	{"internal/machine/sysctl", "bench/internal/socks", "internal/safety/loss"},
	{"protocols", ".", "docs", "internal/text/escape", "internal/files/glob", "internal/scenario/headline",
		"internal/files/owned", "internal/scenario/partition", "internal/machine/proctree", "internal/tools/sourcesum", "internal/text/spelling",
		"internal/tests/need", "internal/tests/alone", "internal/tests/released", "bench/internal/theory", "internal/machine/reuse", "internal/column/states"},
	{"internal/analysis/published", "internal/machine/zkinstall"},
	{"internal/text/formula", "internal/text/printable", "internal/column/latency", "bench/internal/cpu", "internal/tools/instructions", "internal/tools/testrun",
		"bench/random", "internal/text/typeset", "internal/machine/limit", "bench/internal/ballot", "internal/text/manual", "internal/tools/distdocs",
		"bench/internal/admission", "internal/machine/schedstat", "internal/catalog/effective", "bench/live/clock", "plots/browser", "bench/spreadsheet",
		"internal/scenario/editor", "internal/tools/setup"},
	{"raft", "zab", "bench/kv", "bench/fault", "bench/network", "bench/metric", "internal/measured"},
	{"internal/catalog", "internal/model/faultstate", "bench/internal/zkmodel", "internal/model/tcp", "bench/internal/traffic", "bench/internal/startup",
		"internal/analysis/confidence"},
	{"internal/catalog/declared", "bench/internal/schedule", "bench/internal/slowdisk", "bench/internal/relay"},
	{"internal/settings"},
	{"internal/column"},
	{"results"},
	{"internal/analysis/expression"},
	{"internal/analysis/naming"},
	{"internal/scenario/outline", "internal/catalog/registry", "internal/tests/clitest", "internal/machine/disturbance", "bench/internal/pool"},
	{"internal/analysis", "internal/study/stamp", "bench/internal/panics", "plots/internal/canvas"},
	{"internal/analysis/warning"},
	{"bench", "bench/verdict", "bench/trace"},
	{"internal/analysis/estimate"},
	{"internal/analysis/winner"},
	{"plots/figure", "plots/summary", "bench/internal/clientconn", "internal/safety", "bench/node", "bench/workload", "bench/live/lan",
		"bench/live/wal", "bench/live/wire"},
	{"bench/internal/znode", "plots/internal/describe"},
	{"bench/internal/stock", "internal/study/store", "internal/safety/evidence", "bench/sim", "bench/check", "bench/protocoltest",
		"bench/live", "bench/live/host",
		"bench/live/guest", "bench/load", "bench/baseline/hashicorp"},
	{"plots/internal/caption", "internal/analysis/answer", "internal/study/citations", "internal/analysis/conclusion"},
	{"plots/marks", "bench/internal/adapter", "bench/conversation", "bench/baseline/etcdraft", "bench/baseline/hashicorpnode",
		"bench/baseline/zookeeper", "bench/baseline/zookeepermember", "bench/internal/meter"},
	{"bench/run", "bench/swarm"},
	{"internal/scenario", "plots", "plots/spacetime", "bench/swarm/bugs", "bench/load/compare", "bench/lab"},
	{"internal/study/exit", "internal/study/progress", "plots/report", "plots/lab", "bench/lab/wasm"},
	{"internal/study/runner", "plots/paper"},
	{"internal/study/slurm", "internal/study/nemesis", "internal/study/tune", "cmd/internal/table"},
	{"experiments", "systems", "cmd/cli"},
	{"cmd/raftzab", "examples/adaptive", "internal/tools/agreement", "internal/tools/inventory"},
}

// allowedImports restricts some packages further. Such a package may import only the listed packages of this
// module.
var allowedImports = map[string][]string{
	"protocols": {},
	"raft":      {"protocols"},
	"zab":       {"protocols"},
	"plots":     {".", "results", "bench/metric", "plots/marks"},
	"plots/marks": {"bench/random", "internal/analysis/confidence", "internal/text/printable", "internal/column", "internal/column/latency",
		"internal/analysis/warning", "internal/text/formula", "internal/settings", "results", "bench/metric", "bench/verdict",
		"plots/figure", "plots/summary", "internal/analysis/expression", "internal/analysis/naming", "bench/fault",
		"internal/analysis", "internal/catalog", "internal/text/escape", "internal/files/owned", "internal/study/store",
		"internal/text/typeset", "plots/internal/canvas", "plots/internal/caption", "internal/text/number", "internal/analysis/answer", "internal/analysis/estimate"},
	"plots/internal/caption": {"bench/fault", "results", "bench/verdict", "plots/figure", "internal/settings", "internal/analysis",
		"internal/analysis/warning", "internal/catalog", "internal/column", "internal/text/escape", "internal/text/number",
		"internal/analysis/estimate", "internal/analysis/expression", "plots/internal/describe"},
	"plots/internal/canvas": {"internal/text/formula", "internal/text/typeset"},
	"plots/summary":         {"results", "bench/metric", "internal/analysis", "internal/text/number", "internal/analysis/estimate"},
	"plots/figure": {"bench/fault", "protocols", "internal/column", "internal/column/latency", "internal/column/states", "internal/analysis/warning",
		".", "internal/analysis/naming", "internal/analysis/winner",
		"internal/text/formula", "internal/settings", "internal/scenario/outline", "internal/analysis",
		"internal/text/spelling", "internal/catalog", "internal/scenario/partition", "results", "bench/metric", "bench/verdict",
		"internal/text/number", "internal/analysis/estimate", "internal/analysis/expression"},

	"internal/analysis/naming": {"internal/text/number", "internal/analysis/expression"}, // keys must not depend on labels

	"plots/browser":   {"internal/tests/need"},
	"plots/spacetime": {"bench/trace"},
	"plots/lab":       {"plots/spacetime"},
	"plots/paper": {"internal/analysis/warning", "internal/text/number", "internal/text/printable", "internal/settings", ".",
		"plots", "plots/marks", "plots/figure", "plots/report", "plots/internal/describe", "results", "bench/metric",
		"internal/analysis", "internal/catalog", "internal/text/escape", "internal/scenario/headline", "internal/files/owned",
		"internal/study/store", "internal/text/typeset", "internal/analysis/estimate"},
}

// forbiddenImports lists the packages that a package must not import. Code that drives a replica must use the
// interfaces of package protocols, and must not depend on a specific protocol.
var forbiddenImports = map[string][]string{
	"bench/protocoltest": {"raft", "zab"},
	"bench/node":         {"raft", "zab"},
	"bench/sim":          {"raft", "zab"},
	"bench/check":        {"raft", "zab"},
	"bench/workload":     {"raft", "zab"},
	"bench/live":         {"raft", "zab"},
	"bench/live/clock":   {"raft", "zab"},
	"bench/live/host":    {"raft", "zab"},
	"bench/live/lan":     {"raft", "zab"},
	"bench/live/wire":    {"raft", "zab"},
	"bench/live/wal":     {"raft", "zab"},
	"internal/scenario":  {"raft", "zab"},
}

func TestPackagesImportLowerFloorsOnly(t *testing.T) {
	t.Chdir(root)
	imports := map[string][]string{}
	for _, name := range goFiles(t) {
		if strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
			continue // tests and the programs that they run may import anything
		}
		// Parse the file directly, because "go list" would omit the files for other operating systems.
		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		pkg := path.Dir(name)
		if _, err := os.Stat(path.Join(pkg, "go.mod")); err == nil && pkg != "." {
			continue // the file belongs to a separate module
		}
		if imports[pkg] == nil {
			imports[pkg] = []string{}
		}
		for _, spec := range file.Imports {
			p, _ := strconv.Unquote(spec.Path.Value)
			ours, ok := strings.CutPrefix(p, "raftzab/")
			if p == "raftzab" {
				ours, ok = ".", true
			}
			if ok && !slices.Contains(imports[pkg], ours) {
				imports[pkg] = append(imports[pkg], ours)
			}
		}
	}
	for _, wrong := range importViolations(imports) {
		t.Errorf("the rules for imports are broken: %s", wrong)
	}
	for pkg := range floorOf() {
		if imports[pkg] == nil {
			t.Errorf("%s is on a floor, but there is no such package", pkg)
		}
	}
}

func TestImportViolationIsDetected(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"bench", "bench/sim", "imports bench/sim"},
		{"bench/run", "bench/swarm", "imports bench/swarm"},
		{"bench/other", "bench", "stands on no floor"},
		{"internal/safety", "internal/analysis", "against the comment"},
		{"raft", "bench/random", "imports bench/random"},
		{"plots", "bench/run", "imports bench/run"},
		{"bench/protocoltest", "zab", "imports zab"},
	} {
		got := importViolations(map[string][]string{c.from: {c.to}})
		if len(got) != 1 || !strings.Contains(got[0], c.want) {
			t.Errorf("%s -> %s: got %q, want one that says %q", c.from, c.to, got, c.want)
		}
	}
}

// crossesGroups reports whether an import breaks the rule in the package comment of a folder of internal.
func crossesGroups(from, to string) bool {
	in := func(pkg string, groups ...string) bool {
		return slices.ContainsFunc(groups, func(g string) bool { return strings.HasPrefix(pkg+"/", "internal/"+g+"/") })
	}
	switch {
	case in(from, "files"):
		return true
	case in(from, "text"):
		return strings.HasPrefix(to, "internal/") && !in(to, "text")
	case strings.HasPrefix(from, "bench/internal/"), in(from, "catalog", "column", "machine", "measured", "model", "safety", "settings"):
		return to == "internal/scenario" || in(to, "analysis", "study")
	case in(from, "scenario"):
		return in(to, "analysis", "study")
	}
	return false
}

// The report simulates two elections, and compiles the rules that lack trials. All other code of plots works from result files.
func TestOnlyTwoFilesOfPlotsImportTheDrivers(t *testing.T) {
	t.Chdir(root)
	drivers := regexp.MustCompile(`"raftzab/(bench/run|internal/scenario)"`)
	exceptions := []string{"plots/report/elections.go", "plots/report/sample.go"}
	for _, name := range goFiles(t) {
		isOfPlots := strings.HasPrefix(name, "plots/") && !strings.HasSuffix(name, "_test.go")
		if isOfPlots && drivers.Match(read(t, name)) != slices.Contains(exceptions, name) {
			t.Errorf("%s: in plots, %v and no other file must import bench/run or internal/scenario", name, exceptions)
		}
	}
}

func floorOf() map[string]int {
	floor := map[string]int{}
	for i, pkgs := range floors {
		for _, p := range pkgs {
			floor[p] = i
		}
	}
	return floor
}

// importViolations returns one message for each import that violates the rules.
func importViolations(imports map[string][]string) (wrong []string) {
	floor := floorOf()
	for _, from := range slices.Sorted(maps.Keys(imports)) {
		here, ok := floor[from]
		if !ok {
			wrong = append(wrong, from+" stands on no floor: add it to floors")
			continue
		}
		allowed, narrow := allowedImports[from]
		for _, to := range imports[from] {
			switch {
			case floor[to] >= here:
				wrong = append(wrong, fmt.Sprintf("%s (floor %d) imports %s (floor %d)", from, here, to, floor[to]))
			case crossesGroups(from, to):
				wrong = append(wrong, fmt.Sprintf("%s imports %s, against the comment of its directory", from, to))
			case narrow && !slices.Contains(allowed, to):
				wrong = append(wrong, fmt.Sprintf("%s imports %s; of ours it imports %q only", from, to, allowed))
			case slices.Contains(forbiddenImports[from], to):
				wrong = append(wrong, fmt.Sprintf("%s imports %s: it would know the protocol", from, to))
			}
		}
	}
	return wrong
}

// maxLines is the maximum number of lines in a Go file. A longer file usually does two jobs.
const maxLines = 500

func TestFilesAreShort(t *testing.T) {
	t.Chdir(root)
	for _, name := range goFiles(t) {
		if n := bytes.Count(read(t, name), []byte("\n")); n > maxLines {
			t.Errorf("%s has %d lines; %d is the most: split it", name, n, maxLines)
		}
	}
}

// The pattern is built from pieces, so that it does not match this file.
var unfinishedMarker = regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|TB` + `D|HA` + `CK)\b|\bX` + `XX:|not ` + `implemented|un` + `implemented`)

func TestNothingIsLeftUnfinished(t *testing.T) {
	t.Chdir(root)
	eachLine(t, func(where, line string) {
		if m := unfinishedMarker.FindString(line); m != "" {
			t.Errorf("%s: %q marks unfinished work; finish it or remove the mark", where, m)
		}
	})
}

func TestForbiddenWordsAreDetected(t *testing.T) {
	for _, line := range []string{"// TO" + "DO: later", "FIX" + "ME", `panic("not ` + `implemented")`, "// X" + "XX: no"} {
		if !unfinishedMarker.MatchString(line) {
			t.Errorf("%q passes", line)
		}
	}
}

// The code must not call filepath.Glob. That function treats the whole path as a pattern, so it finds nothing
// in a folder such as "a [1]".
func TestPathsAreNeverUsedAsPatterns(t *testing.T) {
	t.Chdir(root)
	for _, name := range goFiles(t) {
		if !strings.HasSuffix(name, "_test.go") && bytes.Contains(read(t, name), []byte("filepath.Glob(")) {
			t.Errorf("%s calls filepath.Glob; use internal/files/glob", name)
		}
	}
}

func TestEveryScenarioLoads(t *testing.T) {
	need.Slow(t)
	t.Chdir(root)
	files, err := filepath.Glob("experiments/*.toml")
	if err != nil || len(files) == 0 {
		t.Fatalf("experiments holds no scenario (%v)", err)
	}
	if _, err := experiments.Load(files, experiments.Options{}); err != nil {
		t.Error(err)
	}
}

var (
	shownTarget = regexp.MustCompile("(?m)(?:^(?:\\$ )?|`|&& )make ([a-z][a-z-]*)")
	madeTarget  = regexp.MustCompile(`(?m)^([a-z][a-z-]*):`)
)

// Pages show make commands in code fences and between backquotes.
func TestEveryTargetThatAPageShowsIsInTheMakefile(t *testing.T) {
	t.Chdir(root)
	made := map[string]bool{}
	for _, m := range madeTarget.FindAllStringSubmatch(string(read(t, "Makefile")), -1) {
		made[m[1]] = true
	}
	shown := 0
	for _, name := range textFiles(t) {
		if path.Ext(name) != ".md" && name != ".ci/run" {
			continue
		}
		for _, m := range shownTarget.FindAllStringSubmatch(string(read(t, name)), -1) {
			shown++
			if !made[m[1]] {
				t.Errorf("%s shows make %s; the Makefile has no such target", name, m[1])
			}
		}
	}
	if shown == 0 {
		t.Error("no page shows a target, not even .ci/run: the pattern is wrong")
	}
	if made["no-such-target"] || !made["test"] {
		t.Errorf("read the targets %v from the Makefile", made)
	}
}

// textFiles lists the handwritten files of the repository, as paths with slashes. It omits build output, and
// the data and figures of experiments.
func textFiles(t *testing.T) (names []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		name = filepath.ToSlash(name)
		switch {
		case err != nil:
			return err
		case d.IsDir() && (name == ".git" || name == "bin" || path.Dir(name) == "results" && name != "results/reference" || path.Dir(name) == "results/reference" || d.Name() == "golden"):
			return fs.SkipDir
		case d.IsDir():
			return nil
		case slices.Contains([]string{".go", ".md", ".toml", ".txt", ".cff", ".yml", ".mod"}, path.Ext(name)), name == "Makefile", name == "Dockerfile", name == ".ci/run":
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func goFiles(t *testing.T) (names []string) {
	t.Helper()
	for _, name := range textFiles(t) {
		if path.Ext(name) == ".go" {
			names = append(names, name)
		}
	}
	if len(names) < 50 {
		t.Fatalf("found %d Go files only; tests of a package run in its folder", len(names))
	}
	return names
}

func eachLine(t *testing.T, visit func(where, line string)) {
	t.Helper()
	for _, name := range textFiles(t) {
		n := 0
		for line := range strings.Lines(string(read(t, name))) {
			n++
			visit(fmt.Sprintf("%s:%d", name, n), line)
		}
	}
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.FromSlash(name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestGitIgnoresOwnResultsAndKeepsTheReference(t *testing.T) {
	t.Chdir(root)
	need.Feature(t, "a git checkout", exec.Command(need.Program(t, "git"), "rev-parse").Run())
	read(t, ".gitignore") // makes "go test" run this test again when the file changes
	for name, want := range map[string]bool{
		"results/hops/manifest.json": true, "results/hops/figures/hops.svg": true, "results/report.html": true, "results/CLAIMS.md": true, "results/paper/raftzab.tex": true,
		"results/reference/hops/earlier/hops-1/run.json": true, "results/reference/hops/histograms-sim-hashicorp.csv": false,
		"results/reference/raftzab-lab.html": true, "results/README.md": false, "results/folder.go": false,
		"results/reference/report.html": false, "results/reference/CLAIMS.md": false, "results/reference/hops/manifest.json": false,
		"results/reference/hops/figures/hops.svg": false, "results/reference/hops/trials-live-zab.csv": false, "results/reference/hops/trials-sim-zab.csv": true,
	} {
		err := exec.Command("git", "check-ignore", "--quiet", "--no-index", name).Run()
		if got := err == nil; got != want {
			t.Errorf("%s: ignored is %v", name, got)
		}
	}
}
