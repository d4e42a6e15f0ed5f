package tests

import (
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Each top-level directory is a layer, and imports only itself and the directories after it. The last two embed files.
var layers = strings.Fields(`examples tests tools cmd systems experiments results plots analysis bench internal
	raft zab protocols docs .`)

func topOf(pkg string) string {
	top, _, _ := strings.Cut(pkg, "/")
	return top
}

func TestNoImportPointsUpwards(t *testing.T) {
	eachImport(t, func(file, to string) {
		i, k := slices.Index(layers, topOf(path.Dir(file))), slices.Index(layers, topOf(to))
		if i < 0 || k < i {
			t.Errorf("%s must not import %s: the layers are %v", file, to, layers)
		}
	})
}

func TestArchitectureListsTheSameLayers(t *testing.T) {
	t.Chdir(root)
	var listed []string
	for _, line := range regexp.MustCompile(`(?m)^(\w+)/ `).FindAllSubmatch(read(t, "ARCHITECTURE.md"), -1) {
		listed = append(listed, string(line[1]))
	}
	if want := layers[:len(layers)-1]; !slices.Equal(listed, want) {
		t.Errorf("ARCHITECTURE.md lists the directories %q, want %q", listed, want)
	}
}

func TestFiguresAndVerdictsSeeOnlyResultFiles(t *testing.T) {
	eachImport(t, func(file, to string) {
		if top := topOf(file); (top == "analysis" || top == "plots") && topOf(to) == "bench" {
			t.Errorf("%s must not import %s, which runs trials", file, to)
		}
	})
}

// These packages construct replicas, or read their messages. All others depend only on the interfaces of package protocols.
var knowProtocols = strings.Fields(`bench/run bench/swarm bench/conversation bench/baseline/zookeepermember
	bench/internal/meter bench/internal/zkmodel internal/catalog/registry systems examples/adaptive examples/priorities
	tools/timing/bare`)

func TestDriversKnowNoProtocol(t *testing.T) {
	eachImport(t, func(file, to string) {
		if (to == "raft" || to == "zab") && !slices.Contains(knowProtocols, path.Dir(file)) {
			t.Errorf("%s must not import %s, because it must work with any protocol", file, to)
		}
	})
}

func TestKeysDoNotDependOnLabels(t *testing.T) {
	eachImport(t, func(file, to string) {
		if path.Dir(file) == "analysis/naming" && to != "internal/text/number" && to != "analysis/expression" {
			t.Errorf("%s must not import %s, or a reworded label could rename a macro", file, to)
		}
	})
}

// eachImport visits the imports within the repository, except those of tests. It parses the files itself, because
// "go list" omits the files for other operating systems.
func eachImport(t *testing.T, visit func(file, to string)) {
	t.Helper()
	t.Chdir(root)
	for _, name := range goFiles(t) {
		if strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range file.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			if dir, ok := strings.CutPrefix(imported+"/", "raftzab/"); ok {
				visit(name, path.Clean(dir))
			}
		}
	}
}
