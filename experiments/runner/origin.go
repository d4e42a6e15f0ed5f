package runner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/stamp"
	"raftzab/internal/text/prose"
)

// All trials of a cell come from the same versions of raftzab, Java and the product, and the cell's results.Origin records
// them. Different cells may have different versions, so an upgrade restarts an unfinished cell but leaves a finished one alone.

// differingVersions names the versions in which two origins differ, as in "ZooKeeper 3.9.6" and "ZooKeeper 3.8.0". Both
// results are empty if the trials of the two origins can share a cell.
func differingVersions(a, b results.Origin) (ofA, ofB string) {
	var inA, inB []string
	if !sameRaftzab(a, b) {
		inA, inB = []string{raftzabName(a)}, []string{raftzabName(b)}
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a.Versions)), maps.Keys(b.Versions))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if a.Versions[key] != b.Versions[key] {
			inA, inB = append(inA, versionName(key, a)), append(inB, versionName(key, b))
		}
	}
	return prose.List(inA), prose.List(inB)
}

// sameRaftzab reports whether two origins have the same code. The field Program of one commit depends on how it was built, so
// an equal commit counts too. A build can record a wrong commit, which its corrections reveal.
func sameRaftzab(a, b results.Origin) bool {
	if a.Program == b.Program {
		return a.Program != "" || a.Commit == b.Commit
	}
	return hasCommit(a) && a.Commit == b.Commit && !a.Dirty && !b.Dirty && a.Corrections == b.Corrections
}

func hasCommit(o results.Origin) bool { return o.Commit != "" && o.Commit != stamp.Unknown }

func raftzabName(o results.Origin) string {
	name := fmt.Sprintf("raftzab build %.12s", cmp.Or(strings.TrimPrefix(o.Program, "commit "), stamp.Unknown))
	if hasCommit(o) {
		name += fmt.Sprintf(" (commit %.12s)", o.Commit)
	}
	return name
}

// versionName returns an entry of the field Versions in words.
func versionName(key string, o results.Origin) string {
	name := key
	if product := catalog.ProductOf(key); product != nil {
		name = product.Title
	} else if key == "java" {
		name = "Java"
	}
	return name + " " + cmp.Or(o.Versions[key], "unknown")
}

// versionsHere returns an origin with the versions that would measure a cell now.
func versionsHere(cell *run.Cell) results.Origin {
	source := stamp.Source()
	return results.Origin{Commit: source.Commit, Dirty: source.Changed, Program: stamp.Program(),
		Corrections: results.Format, Versions: installedVersions(cell)}
}

// installedVersions returns the versions of the product and of Java that a cell would use on this machine.
func installedVersions(cell *run.Cell) map[string]string {
	versions := map[string]string{}
	if p := catalog.Of(cell.System).Product; p != nil && results.Versions()[p.Library] != "" {
		versions[p.Name] = results.Versions()[p.Library]
	}
	for _, v := range run.InstalledFor(cell) {
		versions[v.Of] = v.Is
	}
	return versions
}

// checkSameVersions returns an error if the shards of a cell differ in a version.
func checkSameVersions(shards []shard) error {
	var cells []analysis.ID
	dirs, origins := map[string][]string{}, map[string][]results.Origin{} // of the shards with trials, by cell
	for _, s := range shards {
		for _, c := range s.Run.Cells {
			if c.Rows == 0 {
				continue
			}
			id, origin := analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}, s.OriginOf(&c)
			if c.Mode != string(run.Live) { // the model of a product does not use the installed one
				origin.Versions = nil
			}
			if dirs[id.Key()] == nil {
				cells = append(cells, id)
			}
			dirs[id.Key()], origins[id.Key()] = append(dirs[id.Key()], s.dir), append(origins[id.Key()], origin)
		}
	}
	for _, id := range cells {
		if list := listByVersion(dirs[id.Key()], origins[id.Key()]); list != "" {
			return exit.Errorf(exit.Usage, "merge: the shards of %s were measured with different versions:\n%s"+
				"choose one version, remove the other shards, and run them again with it", id, list)
		}
	}
	return nil
}

// listByVersion returns a line for each version of the given shards, or "" if they all agree.
func listByVersion(dirs []string, origins []results.Origin) (list string) {
	first, dirsOf := "", map[string][]string{}
	for i, origin := range origins {
		ofFirst, own := differingVersions(origins[0], origin)
		first, dirsOf[own] = cmp.Or(first, ofFirst), append(dirsOf[own], dirs[i])
	}
	if first == "" {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(dirsOf)) {
		list += fmt.Sprintf("  %s: %s\n", cmp.Or(name, first), strings.Join(dirsOf[name], ", "))
	}
	return list
}

// recordVersions sets the versions of a whole run from those of its live cells. It omits a version on which the cells disagree.
func recordVersions(info *results.Run) {
	versions := map[string]string{}
	for _, c := range info.Cells {
		if c.Mode != string(run.Live) || c.Rows == 0 {
			continue
		}
		for key, version := range c.Origin.Versions {
			if other, ok := versions[key]; ok && other != version {
				version = ""
			}
			versions[key] = version
		}
	}
	info.Java, info.ZooKeeper = versions["java"], versions["zookeeper"]
	maps.DeleteFunc(versions, func(key, version string) bool {
		product := catalog.ProductOf(key)
		isLibrary := product != nil && product.Library != "" // the manifest has these
		return version == "" || key == "java" || key == "zookeeper" || isLibrary
	})
	info.Servers = versions
}

// logOtherVersions names the live cells in the job's results whose versions differ from the installed ones. The reference
// results are exempt, because nearly all their cells are from earlier commits.
func (j *job) logOtherVersions(scenarios []*scenario.Scenario) {
	if j.isReference() {
		return
	}
	systems := map[[2]string][]string{} // by the stored and the installed versions
	for _, s := range scenarios {
		d := readStored(cmp.Or(j.written[s.Name], j.dirOf(s)))
		for i := range s.Cells {
			cell := &s.Cells[i]
			if cell.Mode != run.Live || d.rowsOf(keyOf(cell)) == 0 || !canRun(cell) {
				continue
			}
			was, now := differingVersions(d.OriginOf(d.cellRuns[keyOf(cell)]), versionsHere(cell))
			name := cell.System
			if j.several && !j.Terse {
				name = s.Name + " " + name
			}
			if key := [2]string{was, now}; was != "" {
				systems[key] = lists.AppendNew(systems[key], name)
			}
		}
	}
	remedy := "raftzab run --force"
	if j.KeepLive {
		remedy += " without --keep-live"
	}
	for _, key := range slices.SortedFunc(maps.Keys(systems), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		fmt.Fprintf(j.Log, "warning: stored live trials of %s were measured with %s, but you now have %s; "+
			"%s measures them again\n",
			strings.Join(systems[key], ", "), key[0], key[1], remedy)
	}
}
