package verdict

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"raftzab/internal/catalog"
	"raftzab/internal/results"
)

// This file explains the names of real columns that an expression cannot use as it does.

const (
	ofOtherSystems = " is reported only by other systems; use another column, or another system"

	setObserve    = "set observe before the first section, long enough for any faults and the recovery"
	needsWorkload = "needs clients; use workload = {clients = 10, reads = 0.5}, and " + setObserve
	needsReads    = "needs clients that read; use clients = 10 and reads = 0.5 in [workload]"
)

// groupRemedies says how a scenario gets each group of optional columns.
var groupRemedies = map[string]string{
	"observe":  "needs a trial of fixed length; " + setObserve,
	"probes":   `needs a fault and clients that write; use interval = "10ms" in [probe]`,
	"workload": needsWorkload,
	"phase":    `needs the setup of the Raft paper; use phase = "heartbeat" in the leader's fault`,
	"changes":  `needs a membership change; add a [[fault]] with kind = "add" or kind = "remove"`,
	"live":     `needs real servers; add a [[run]] with mode = "live"`,
	"declared": "needs a declared program; add a [[system]]",
}

// howToMeasure says what a scenario must add so that an expression can use a name after a section such as "zab". It
// returns "" if the name is no column. The scenario does not get the column by itself, because a column can prolong
// the trials or add clients, and a figure must never change the trials.
func (s Scope) howToMeasure(section, name string) string {
	c := results.ColumnOf(name)
	if c.PartOf != "" && !slices.Contains(s.header, c.PartOf) {
		c = results.ColumnOf(c.PartOf)
	}
	isOfReads := name == "by_role" || (c.Name == "" && slices.Contains(results.ReadsHeader(), name))
	isNamed := func(cell Cell) bool {
		return section == "" || section == systemIdentifier(catalog.NameIn(cell.System, cell.Mode))
	}
	mayHave := func(cell Cell) bool { return isNamed(cell) && c.ExistsIn(cell.System) }
	switch {
	case !slices.ContainsFunc(s.Cells, isNamed): // the section is no system, as in cluster.leader
	case name == "write_latency_ms" && !s.Latencies:
		return name + " " + needsWorkload
	case (isOfReads || name == "read_latency_ms") && !s.Reads:
		return name + " " + needsReads
	case name == "region" && !s.Regions:
		return "region needs cluster.regions, and reads in [workload]"
	case isOfReads && name != "by_role":
		return fmt.Sprintf("%s is counted for each role; use %s.by_role.%[1]s", name, section)
	case c.Name == "":
	case !slices.ContainsFunc(s.Cells, mayHave):
		return name + ofOtherSystems
	case slices.Contains(s.header, c.Name):
	case c.Group == "columns":
		return s.howToAsk(name, c)
	case groupRemedies[c.Group] != "":
		return name + " " + groupRemedies[c.Group]
	}
	return ""
}

// howToAsk returns the line with which a scenario asks for a column, and keeps the columns that it has.
func (s Scope) howToAsk(name string, c results.Column) string {
	isInCatalog := func(cell Cell) bool { return slices.Contains(catalog.All(), catalog.Of(cell.System)) }
	if !c.Outside && !slices.ContainsFunc(s.Cells, isInCatalog) {
		return name + " needs another system, because a declared program is measured as a black box"
	}
	needsNoRequest := func(name string) bool { return results.ColumnOf(name).Group != "columns" }
	asked := slices.DeleteFunc(slices.Clone(s.Columns), needsNoRequest)
	place := "before the first section"
	if len(asked) > 0 {
		place = "in place of the current list"
	}
	return fmt.Sprintf(`%s is measured only on request; use columns = ["%s"] %s`,
		name, strings.Join(append(asked, c.Name), `", "`), place)
}

// explainBareNames explains the names that stand for values in an expression, although they can only select trials. It
// returns "" if there are none.
func explainBareNames(text string, env map[string]any) string {
	corrected, first := qualify(text, env)
	c := results.ColumnOf(first)
	switch {
	case first == "":
		return ""
	case corrected == text && c.Name != "" && !c.Key:
		return first + ofOtherSystems
	case corrected == text:
		return first + ` has no statistics, and only selects trials; use it in a condition, as in where(elect_ms, mode == "sim")`
	case c.Name == "" && strings.Contains(corrected, "by_role."+first):
		return first + " is counted for each role; use " + corrected
	}
	return first + " needs a system prefix here; try " + corrected
}

// qualify puts the missing system or by_role before the names in an expression, and returns the first name that lacks
// one. The conditions of "where" stay as they are, because bare names are right there.
func qualify(text string, env map[string]any) (corrected, first string) {
	tree, err := parser.Parse(text)
	if err != nil {
		return text, ""
	}
	prefixes := []string{"by_role."}
	for _, key := range slices.Sorted(maps.Keys(env)) {
		prefixes = append(prefixes, key+".", key+".by_role.")
	}
	var names valueNames
	ast.Walk(&tree.Node, &names)
	runes := []rune(text)
	for _, node := range slices.Backward(names) { // an insertion moves only the text behind it
		x, isKnown := env[node.Value]
		_, onlySelects := x.(Field)
		i := slices.IndexFunc(prefixes, func(prefix string) bool { return hasValues(lookUp(env, prefix+node.Value)) })
		switch {
		case i >= 0 && (onlySelects || !isKnown):
			first = node.Value
			runes = slices.Insert(runes, node.Location().From, []rune(prefixes[i])...)
		case onlySelects:
			first = node.Value
		}
	}
	return string(runes), first
}

// valueNames collects the names in an expression from left to right, without functions and the conditions of "where".
type valueNames []*ast.IdentifierNode

// Visit gets each node after its children.
func (v *valueNames) Visit(node *ast.Node) {
	switch n := (*node).(type) {
	case *ast.IdentifierNode:
		*v = append(*v, n)
	case *ast.CallNode:
		var conditions valueNames
		for i := 1; i < len(n.Arguments) && n.Callee.String() == "where"; i++ {
			ast.Walk(&n.Arguments[i], &conditions)
		}
		*v = slices.DeleteFunc(*v, func(x *ast.IdentifierNode) bool { return x == n.Callee || slices.Contains(conditions, x) })
	}
}

// lookUp returns the value of a name such as "zab.rounds", or nil.
func lookUp(env map[string]any, path string) any {
	var x any = env
	for part := range strings.SplitSeq(path, ".") {
		in, _ := x.(map[string]any)
		x = in[part]
	}
	return x
}

// hasValues reports whether x is a column, or the columns of a system's reads file.
func hasValues(x any) bool {
	switch x := x.(type) {
	case Column, Words:
		return true
	case map[string]any:
		return hasValues(x["role"])
	}
	return false
}
