package runner

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/progress"
	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A Sample chooses the cells that Verify runs again.
type Sample struct {
	Budget time.Duration // approximate time limit; 0 chooses all cells
	Seed   uint64
	Name   string // name of the sample in the log
}

// A Verification is the result of Verify.
type Verification struct {
	Checks    []Check
	Different int      // number of checks with a difference
	Corrected []string // messages on intact folders from an older simulation model, or with older statistics
	Explained int      // number of differences that these messages explain
}

// A Check is one comparison of stored with new results.
type Check struct {
	What       string
	Difference string // empty if the stored and new results are equal
}

// A verifier compares stored results with the results of a new run.
type verifier struct {
	*job
	Verification
}

// Verify reruns a sample of the reproducible cells in the results folders dirs, and compares the new results
// with the stored ones. It changes no file. After an error, it returns the checks that were finished.
func Verify(ctx context.Context, dirs []string, s Sample, c Config) (*Verification, error) {
	v := &verifier{job: newJob(ctx, c)}
	return &v.Verification, v.verifyAll(dirs, s)
}

func (v *verifier) verifyAll(dirs []string, s Sample) error {
	var targets []*verifyTarget
	for _, dir := range dirs {
		t, err := v.inspect(dir)
		if err != nil {
			return err
		}
		if t != nil && len(t.cells) > 0 {
			targets = append(targets, t)
		}
	}
	if len(targets) == 0 && v.Different == 0 {
		return exit.Errorf(exit.Usage, "verify: these directories have no reproducible results; simulated trials (raft, zab, etcd) and conversations are reproducible")
	}
	chooseSample(targets, s.Budget, rand.New(rand.NewPCG(s.Seed, 0)))
	var chosenCells, allCells int
	var chosenTime, allTime time.Duration
	for _, t := range targets {
		for _, i := range t.cells {
			allCells, allTime = allCells+1, allTime+t.cost[i]
			if t.chosen[i] {
				chosenCells, chosenTime = chosenCells+1, chosenTime+t.cost[i]
			}
		}
	}
	plan := fmt.Sprintf("%s: %d of %d cells, about %s", s.Name, chosenCells, allCells, progress.FormatEstimate(chosenTime))
	if chosenCells < allCells {
		plan += "; --all takes about " + progress.FormatEstimate(allTime)
	}
	fmt.Fprintln(v.Log, plan)
	tmp, err := os.MkdirTemp("", "raftzab-verify-")
	if err != nil {
		return fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	defer os.RemoveAll(tmp)
	v.Out = tmp
	for _, t := range targets {
		if len(t.chosen) > 0 {
			if err := v.rerun(t); err != nil {
				return err
			}
		}
	}
	return nil
}

// inspect reads a results folder and records every inconsistency between its manifest, scenario and files. It
// returns nil if the run was interrupted or this program rejects the scenario.
func (v *verifier) inspect(dir string) (*verifyTarget, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	m := &d.Manifest
	if analysis.WasStopped(d) {
		fmt.Fprintf(v.Log, "%s: skipped, because the run was interrupted\n", dir)
		return nil, nil
	}
	t := &verifyTarget{dir: dir, stored: d, cost: map[int]time.Duration{}, chosen: map[int]bool{}, changed: map[string]bool{}}
	t.s, t.shard, err = storedScenario(dir, d)
	if err != nil {
		v.addDifference(dir, "this program rejects the scenario: "+err.Error())
		return nil, nil
	}
	before := v.Different
	manifest := filepath.Join(dir, "manifest.json")
	sum := sha256.Sum256([]byte(m.Text))
	v.addIfDifferent(manifest+", the scenario's text", m, "SHA-256 "+shortHash(m.SHA256), "SHA-256 "+shortHash(hex.EncodeToString(sum[:])))
	if !t.fromOtherProgram() {
		v.compareWithText(t, manifest)
	}
	for _, warning := range d.Changed(dir) {
		resampled := func(f results.File) bool { // Restore replaces such a file with a new sample
			return f.Repeat == results.Distribution && strings.HasPrefix(warning, f.Name) && (strings.HasPrefix(f.Name, "trials-") || strings.HasPrefix(f.Name, "histograms-"))
		}
		if !slices.ContainsFunc(m.Files, resampled) {
			v.addDifference(dir, warning)
		}
	}
	took := map[string]time.Duration{}
	for _, c := range d.Run.Cells {
		took[cellKey(c.Mode, c.Case, c.System, c.Swept)] = time.Duration(c.Seconds * float64(time.Second))
	}
	for i := range t.s.Cells {
		c := &t.s.Cells[i]
		if isReproducible(c) {
			t.cells, t.cost[i] = append(t.cells, i), took[keyOf(c)]
		}
	}
	t.damaged = v.Different > before
	return t, nil
}

// compareWithText checks that the simulated cells follow from the stored scenario. Only the program that ran them can tell,
// because another one may have other defaults.
func (v *verifier) compareWithText(t *verifyTarget, manifest string) {
	m := &t.stored.Manifest
	s, err := scenario.Expand(m)
	if err != nil {
		v.addDifference(t.dir, "this program rejects the scenario: "+err.Error())
		return
	}
	v.addIfDifferent(manifest+", the seed", m, fmt.Sprint(m.Seed), fmt.Sprint(s.Seed))
	inText := map[string]*run.Cell{}
	for i := range s.Cells {
		inText[keyOf(&s.Cells[i])] = &s.Cells[i]
	}
	for _, c := range t.s.Cells {
		switch now := inText[keyOf(&c)]; {
		case c.Mode == run.Live:
		case now == nil:
			v.addIfDifferent(manifest+", "+c.String(), m, "a cell", "not in the scenario")
		case now.Trials != c.Trials || !haveSameSettings(now, &c):
			v.addDifference(manifest+", "+c.String(), "its settings or its number of trials are not those of the scenario")
		}
	}
}

// rerun runs the chosen cells of a folder again and compares their results with the stored ones.
func (v *verifier) rerun(t *verifyTarget) error {
	folder, err := results.Open(filepath.Join(v.Out, t.s.Name))
	if err != nil {
		return err
	}
	v.shard, v.Shard, v.flags = t.shard, t.stored.Manifest.Shard, t.stored.Manifest.Flags
	sr := v.newScenarioRun(t.s, folder)
	chosen := map[string]bool{}
	for i := range t.chosen {
		chosen[keyOf(&t.s.Cells[i])] = true
	}
	sr.selected = func(cell *run.Cell) bool { return chosen[keyOf(cell)] }
	v.startProgress(filepath.Dir(t.dir), []*scenario.Scenario{t.s}, sr.selected)
	if err := sr.runCells(); err != nil {
		folder.Abandon()
		return err
	}
	if sr.manifest.Interrupted {
		folder.Abandon()
		return run.ErrInterrupted
	}
	if err := folder.Finish(sr.manifest, sr.runInfo); err != nil {
		return err
	}
	fresh, err := results.Describe(filepath.Join(v.Out, t.s.Name))
	if err != nil {
		return err
	}
	before := v.Different
	v.compareData(t, &fresh.Manifest)
	t.differs = v.Different > before
	if len(t.chosen) == len(t.cells) {
		v.compareVerdicts(t, Judge(t.s.Rules, &sr.data, t.s.Seed))
	}
	if t.differs && !t.damaged && t.fromOtherProgram() {
		v.Corrected, v.Explained = append(v.Corrected, t.modelCorrectedMessage()), v.Explained+v.Different-before
	}
	return nil
}

// compareData compares the stored data with the new data. It compares the hash of a data file if all cells of
// the file ran again. It also compares the event checksum of each cell. It does not list an equal checksum if
// the hash of the cell's file is already listed.
func (v *verifier) compareData(t *verifyTarget, fresh *results.Manifest) {
	stored := &t.stored.Manifest
	sums := func(m *results.Manifest) map[string]string {
		sums := map[string]string{}
		for _, f := range m.Files {
			sums[f.Name] = shortHash(f.SHA256)
		}
		return sums
	}
	before, now := sums(stored), sums(fresh)
	var names []string // files whose cells all ran again
	for i := range t.chosen {
		c := &t.s.Cells[i]
		for _, f := range slices.Concat(stored.Files, fresh.Files) {
			if strings.HasSuffix(f.Name, fileSuffix(c)) && t.filesComplete(i) {
				names = lists.AppendNew(names, f.Name)
			}
		}
	}
	slices.Sort(names)
	for _, name := range names {
		v.addCheck(filepath.Join(t.dir, name), stored, before[name], now[name])
	}
	events := map[string]string{}
	describeEvents := func(c *results.Cell) string {
		rows := 0
		if c.Rows != nil {
			rows = *c.Rows
		}
		return fmt.Sprintf("%s of %d rows", c.Checksum, rows)
	}
	for _, c := range stored.Cells {
		events[cellKey(c.Mode, c.Case, c.System, c.Swept)] = describeEvents(&c)
	}
	for _, c := range fresh.Cells {
		key := cellKey(c.Mode, c.Case, c.System, c.Swept)
		a, b := events[key], describeEvents(&c)
		t.changed[key] = a != b
		if a != b || !slices.Contains(names, results.TrialsName(c.Mode, c.System)) {
			v.addCheck("events of "+cellName(fresh, &c), stored, a, b)
		}
	}
}

// addCheck compares two values and records the result. The argument a is the value in the manifest, and b is
// the new value.
func (v *verifier) addCheck(what string, m *results.Manifest, a, b string) {
	if a == b {
		v.Checks = append(v.Checks, Check{What: what})
	}
	v.addIfDifferent(what, m, a, b)
}

// addIfDifferent is like addCheck, but records nothing if the values are equal.
func (v *verifier) addIfDifferent(what string, m *results.Manifest, a, b string) {
	if a == b {
		return
	}
	v.addDifference(what, fmt.Sprintf("%s in the manifest (commit %.12s); now %s", cmp.Or(a, "missing"), m.Commit, cmp.Or(b, "missing")))
}

func (v *verifier) addDifference(what, difference string) {
	v.Checks = append(v.Checks, Check{what, difference})
	v.Different++
}

func cellName(m *results.Manifest, c *results.Cell) string {
	return (&run.Cell{Scenario: m.Scenario, Mode: run.Mode(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept}).String()
}

func shortHash(sum string) string { return sum[:min(len(sum), 16)] }
