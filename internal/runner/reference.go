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

// Reference results do not become outdated when the checksum of the program changes. A simulated result is
// current as long as the code reproduces it. A live result is a measurement with a date. It stays valid until
// supersededReason finds a reason to repeat it.

func (j *job) isReference() bool { return owned.IsReference(j.Out) }

// referenceOutdatedReason returns why the reference results of a scenario need a new run, or "" if they are
// current.
func (j *job) referenceOutdatedReason(s *scenario.Scenario, old *storedResults) (why string) {
	if why := j.changedSinceRun(s, old); why != "" {
		return why
	}
	for i := range s.Cells {
		cell := &s.Cells[i]
		if ran := old.cellRuns[keyOf(cell)]; ran != nil && !isReproducible(cell) && !j.keepsCell(old, s, cell) && unavailableReason(cell) == "" {
			return cmp.Or(supersededReason(cell, old.OriginOf(ran)), "trials are missing or changed")
		}
	}
	if r := drawRequest(s, old.dir); !r.Drawn() && !old.Intact(old.dir) {
		return "figures have changed, and git does not keep their data"
	}
	return ""
}

// changedSinceRun describes a change of the scenario or the simulation that affects the stored results. It
// returns "" if no change affects them.
func (j *job) changedSinceRun(s *scenario.Scenario, old *storedResults) (why string) {
	oldScenario := old.scenario()
	sameCell := func(a, b run.Cell) bool {
		return keyOf(&a) == keyOf(&b) && a.Trials == b.Trials && old.sameSettings(s, &b)
	}
	sameRule := func(a, b *verdict.Rule) bool {
		return verdict.Canonical([]*verdict.Rule{a}) == verdict.Canonical([]*verdict.Rule{b})
	}
	if oldScenario == nil || !slices.Equal(old.Manifest.Flags, j.flags) || old.Manifest.Shard != j.Shard ||
		!slices.EqualFunc(oldScenario.Cells, s.Cells, sameCell) || !slices.EqualFunc(oldScenario.Rules, s.Rules, sameRule) {
		return "other settings, rules or flags"
	}
	switch now, err := fingerprint.Of(j.ctx, oldScenario); { // oldScenario has the columns of the stored files
	case err != nil:
		return "the fingerprint cannot be computed"
	case now != old.Manifest.Fingerprint:
		return "the simulation gives other results"
	}
	return ""
}

// supersededReason returns why a stored measurement of a cell is no longer valid, or "" if it is valid. A new
// version of the product invalidates the measurement, but a new version of Java does not.
func supersededReason(cell *run.Cell, origin results.Origin) (why string) {
	if codeChanged(cell.System, origin) {
		return "another build of the program with " + cell.System
	}
	if origin.Revision != revisionOf(cell) {
		return "the measurement of " + cell.System + " was corrected"
	}
	for product, version := range installedVersions(cell) {
		if was := origin.Versions[product]; product != "java" && was != "" && was != version {
			if cell.Settings.Declared != nil {
				return "the program or its files have changed"
			}
			return "another version of " + product
		}
	}
	return ""
}

func revisionOf(cell *run.Cell) int {
	return catalog.Of(cell.System).Revision(cell.Mode == run.Live, len(cell.Settings.Faults) > 0)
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
