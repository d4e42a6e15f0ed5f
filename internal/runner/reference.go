package runner

import (
	"cmp"
	"slices"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/internal/catalog"
	"raftzab/internal/fingerprint"
	"raftzab/internal/owned"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// The reference results do not depend on the sum of the program. A simulated result is current while
// the code reproduces it. A live result is a dated measurement.

func (j *job) isReference() bool { return owned.IsReference(j.Out) }

// outdatedReference says why the reference results of a scenario must be made again; "" if they are current.
func (j *job) outdatedReference(s *scenario.Scenario, old *stored) (why string) {
	if why := j.changedSinceRun(s, old); why != "" {
		return why
	}
	for i := range s.Cells {
		cell := &s.Cells[i]
		if ran := old.ran[keyOf(cell)]; ran != nil && !reproducible(cell) && !j.keeps(old, s, cell) && unavailable(cell) == "" {
			return cmp.Or(superseded(cell, old.OriginOf(ran)), "trials are missing or changed")
		}
	}
	if r := figuresFor(s, old.dir); !r.Drawn() && !old.Intact(old.dir) {
		return "figures have changed, and git does not keep their data"
	}
	return ""
}

// changedSinceRun says whether scenario or simulation have changed in a way that affects stored results.
func (j *job) changedSinceRun(s *scenario.Scenario, old *stored) (why string) {
	was := old.scenario()
	sameCell := func(a, b run.Cell) bool {
		return keyOf(&a) == keyOf(&b) && a.Trials == b.Trials && old.sameSettings(s, &b)
	}
	sameRule := func(a, b *verdict.Rule) bool {
		return verdict.Canonical([]*verdict.Rule{a}) == verdict.Canonical([]*verdict.Rule{b})
	}
	if was == nil || !slices.Equal(old.Manifest.Flags, j.flags) || old.Manifest.Shard != j.Shard ||
		!slices.EqualFunc(was.Cells, s.Cells, sameCell) || !slices.EqualFunc(was.Rules, s.Rules, sameRule) {
		return "other settings, rules or flags"
	}
	switch now, err := fingerprint.Of(j.ctx, was); { // was has the columns of the stored files
	case err != nil:
		return "the fingerprint cannot be computed"
	case now != old.Manifest.Fingerprint:
		return "the simulation gives other results"
	}
	return ""
}

// superseded says why a dated measurement of a cell is no longer valid; "" if it is. The version of Java
// is recorded, but it is not that of the product.
func superseded(cell *run.Cell, origin results.Origin) (why string) {
	if origin.Revision != revisionOf(cell) {
		return "the measurement of " + cell.System + " was corrected"
	}
	for product, version := range installed(cell) {
		if was := origin.Versions[product]; product != "java" && was != "" && was != version {
			return "another version of " + product
		}
	}
	return ""
}

func revisionOf(cell *run.Cell) int {
	return catalog.Of(cell.System).Revision(cell.Mode == run.Live, len(cell.Settings.Faults) > 0)
}

// installed returns the versions that a cell would run here, of its product and of Java.
func installed(cell *run.Cell) map[string]string {
	versions := map[string]string{}
	if p := catalog.Of(cell.System).Product; p != nil && results.Versions()[p.Library] != "" {
		versions[p.Name] = results.Versions()[p.Library]
	}
	for _, v := range run.Installed(cell.System) {
		versions[v.Of] = v.Is
	}
	return versions
}
