package runner

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/internal/progress"
	"raftzab/internal/scenario"
	"raftzab/results"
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
	Corrected []string // a message for each intact folder that an earlier simulation model produced
	Explained int      // number of differences in those folders
}

// A Check is one comparison of stored with new results.
type Check struct {
	What       string
	Difference string // empty if both are the same
}

// A verifying compares stored results with those of a new run.
type verifying struct {
	*job
	Verification
}

// Verify runs a sample of the reproducible cells of some results again, and compares them with the stored
// ones. It changes no file. After an error, it returns the checks that were finished.
func Verify(ctx context.Context, dirs []string, s Sample, c Config) (*Verification, error) {
	v := &verifying{job: newJob(ctx, c)}
	return &v.Verification, v.all(dirs, s)
}

func (v *verifying) all(dirs []string, s Sample) error {
	var list []*repeatable
	for _, dir := range dirs {
		r, err := v.look(dir)
		if err != nil {
			return err
		}
		if r != nil && len(r.cells) > 0 {
			list = append(list, r)
		}
	}
	if len(list) == 0 && v.Different == 0 {
		return exit.Errorf(exit.Usage, "verify: these folders have no reproducible results; simulated trials of raft, zab and etcd and conversations are reproducible")
	}
	choose(list, s.Budget, rand.New(rand.NewPCG(s.Seed, 0)))
	var n, of int
	var took, whole time.Duration
	for _, r := range list {
		for _, i := range r.cells {
			of, whole = of+1, whole+r.cost[i]
			if r.chosen[i] {
				n, took = n+1, took+r.cost[i]
			}
		}
	}
	fmt.Fprintf(v.Log, "%s: %d of %d cells, about %s; --all takes about %s\n", s.Name, n, of, progress.Rough(took), progress.Rough(whole))
	tmp, err := os.MkdirTemp("", "raftzab-verify-")
	if err != nil {
		return fmt.Errorf("cannot create a temporary folder: %w", err)
	}
	defer os.RemoveAll(tmp)
	v.Out = tmp
	for _, r := range list {
		if len(r.chosen) > 0 {
			if err := v.folder(r); err != nil {
				return err
			}
		}
	}
	return nil
}

// look reads a folder, and tells what of it does not fit together as it is; nil where
// there is nothing to compare.
func (v *verifying) look(dir string) (*repeatable, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	m := &d.Manifest
	if m.Interrupted {
		fmt.Fprintf(v.Log, "%s: skipped, because the run was interrupted\n", dir)
		return nil, nil
	}
	r := &repeatable{dir: dir, was: d, cost: map[int]time.Duration{}, chosen: map[int]bool{}}
	if r.s, r.shard, err = ScenarioFromManifest(dir, m); err != nil {
		v.addDifference(dir, "this program rejects the scenario: "+err.Error())
		return nil, nil
	}
	before := v.Different
	manifest := filepath.Join(dir, "manifest.json")
	sum := sha256.Sum256([]byte(m.Text))
	v.differs(manifest+", the scenario's text", m, "SHA-256 "+short(m.SHA256), "SHA-256 "+short(hex.EncodeToString(sum[:])))
	v.differs(manifest+", the seed", m, fmt.Sprint(m.Seed), fmt.Sprint(r.s.Seed))
	for _, warning := range d.Changed(dir) {
		resampled := func(f results.File) bool { // Restore makes a new sample of such a file
			return f.Repeat == results.Distribution && strings.HasPrefix(warning, f.Name) && (strings.HasPrefix(f.Name, "trials-") || strings.HasPrefix(f.Name, "histograms-"))
		}
		if !slices.ContainsFunc(m.Files, resampled) {
			v.addDifference(dir, warning)
		}
	}
	there := map[string]bool{}
	share := run.Options{Shard: r.shard}
	for i := range r.s.Cells {
		c := &r.s.Cells[i]
		there[keyOf(c)] = true
		if reproducible(c) {
			r.cells, r.cost[i] = append(r.cells, i), progress.Cost(c, share.Trials(c), d.Run.Cells)
		}
	}
	for _, c := range m.Cells {
		if !there[cellKey(c.Mode, c.Case, c.System, c.Swept)] {
			v.differs(manifest+", "+nameOf(m, &c), m, "a cell", "not in the scenario")
		}
	}
	r.damaged = v.Different > before
	return r, nil
}

// folder runs what is chosen of a folder again and compares.
func (v *verifying) folder(r *repeatable) error {
	folder, err := results.Open(filepath.Join(v.Out, r.s.Name))
	if err != nil {
		return err
	}
	v.shard, v.Shard, v.flags = r.shard, r.was.Manifest.Shard, r.was.Manifest.Flags
	m := v.measure(r.s, folder)
	chosen := map[string]bool{}
	for i := range r.chosen {
		chosen[keyOf(&r.s.Cells[i])] = true
	}
	m.only = func(cell *run.Cell) bool { return chosen[keyOf(cell)] }
	v.startProgress(filepath.Dir(r.dir), []*scenario.Scenario{r.s})
	v.progress.Skip(func(cell *run.Cell) bool { return !m.only(cell) })
	if err := m.cells(); err != nil {
		folder.Abandon()
		return err
	}
	if m.manifest.Interrupted {
		folder.Abandon()
		return run.ErrInterrupted
	}
	if err := folder.Finish(m.manifest, m.world); err != nil {
		return err
	}
	is, err := results.Describe(filepath.Join(v.Out, r.s.Name))
	if err != nil {
		return err
	}
	before := v.Different
	v.compare(r, &is.Manifest)
	r.differs = v.Different > before
	if len(r.chosen) == len(r.cells) {
		v.verdicts(r, Judge(r.s.Rules, &m.data, r.s.Seed))
	}
	if r.differs && !r.damaged && r.ofAnotherProgram() {
		v.Corrected, v.Explained = append(v.Corrected, r.modelCorrected()), v.Explained+v.Different-before
	}
	return nil
}

// compare tells of files that came again whole, and of the events of other cells, whether
// they are the same.
func (v *verifying) compare(r *repeatable, is *results.Manifest) {
	was := &r.was.Manifest
	sums := func(m *results.Manifest) map[string]string {
		sums := map[string]string{}
		for _, f := range m.Files {
			sums[f.Name] = short(f.SHA256)
		}
		return sums
	}
	before, now := sums(was), sums(is)
	var names []string // of the files that came again whole
	for i := range r.chosen {
		c := &r.s.Cells[i]
		for _, f := range slices.Concat(was.Files, is.Files) {
			if strings.HasSuffix(f.Name, fileSuffix(c)) && r.whole(i) && !slices.Contains(names, f.Name) {
				names = append(names, f.Name)
			}
		}
	}
	slices.Sort(names)
	for _, name := range names {
		v.tell(filepath.Join(r.dir, name), was, before[name], now[name])
	}
	events := map[string]string{}
	told := func(c *results.Cell) string {
		rows := 0
		if c.Rows != nil {
			rows = *c.Rows
		}
		return fmt.Sprintf("%s of %d rows", c.Checksum, rows)
	}
	for _, c := range was.Cells {
		events[cellKey(c.Mode, c.Case, c.System, c.Swept)] = told(&c)
	}
	for _, c := range is.Cells {
		a, b := events[cellKey(c.Mode, c.Case, c.System, c.Swept)], told(&c)
		if a != b || !slices.Contains(names, results.TrialsName(c.Mode, c.System)) {
			v.tell("events of "+nameOf(is, &c), was, a, b)
		}
	}
}

// verdicts tells of what the run said of claims by data that come again whether the data
// say the same now.
func (v *verifying) verdicts(r *repeatable, now []results.Verdict) {
	for _, was := range r.was.Manifest.Verdicts {
		what := fmt.Sprintf("verdict on %s in %s: %s", was.Claim, r.dir, was.Says)
		i := slices.IndexFunc(now, func(is results.Verdict) bool { return is.Claim == was.Claim && is.Says == was.Says })
		if i < 0 {
			v.tell(what, &r.was.Manifest, was.Verdict, "no such rule in the scenario")
			continue
		}
		a, b := was.Verdict, now[i].Verdict
		for j := range max(len(was.Numbers), len(now[i].Numbers)) {
			if x, y := number(was.Numbers, j), number(now[i].Numbers, j); a == b && x != y {
				a, b = x, y
			}
		}
		v.tell(what, &r.was.Manifest, a, b)
	}
}

// number is the i-th number that decided, as the manifest has it.
func number(all []results.Evidence, i int) string {
	if i >= len(all) {
		return ""
	}
	text, err := json.Marshal(all[i])
	if err != nil {
		panic(err) // it came from the same JSON
	}
	return string(text)
}

// tell says whether something is as its manifest has it.
func (v *verifying) tell(what string, m *results.Manifest, a, b string) {
	if a == b {
		v.Checks = append(v.Checks, Check{What: what})
	}
	v.differs(what, m, a, b)
}

// differs tells it only if it is not.
func (v *verifying) differs(what string, m *results.Manifest, a, b string) {
	if a == b {
		return
	}
	v.addDifference(what, fmt.Sprintf("%s in the manifest, of commit %.12s; now %s", cmp.Or(a, "missing"), m.Commit, cmp.Or(b, "missing")))
}

func (v *verifying) addDifference(what, difference string) {
	v.Checks = append(v.Checks, Check{what, difference})
	v.Different++
}

func nameOf(m *results.Manifest, c *results.Cell) string {
	return (&run.Cell{Scenario: m.Scenario, Mode: run.Mode(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept}).String()
}

func short(sum string) string { return sum[:min(len(sum), 16)] }
