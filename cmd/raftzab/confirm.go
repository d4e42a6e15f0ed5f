package main

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftzab/bench/run"
	"raftzab/bench/verdict"
	"raftzab/experiments"
	"raftzab/internal/store"
	"raftzab/results"
)

func confirmCommand() *cobra.Command {
	var jobs int
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "confirm [SCENARIO...]",
		Short: "Test the claims with new simulated data, whose seed follows from the rules (default: of all results)",
		Long: `Run the simulated trials of results again with another seed, and judge the new data by the same rules. Nobody can choose
this seed, because it is computed from the SHA-256 of the rules. docs/reference/manifest.md explains how.

SCENARIO is a results folder, or a scenario as for run. Then your own results of it are used, or the reference results if
there are none. Scenario, rules and flags are those of the results. Without SCENARIO it uses your own results, results/*,
or the reference results if there are none.

The verdicts are written to confirmation.json in the results folder. No other file is changed. The exit code does not
depend on the verdicts. If you press Ctrl-C, the scenarios that were finished keep their verdicts.

  raftzab confirm hops
  raftzab confirm results/reference`,
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, args []string) error {
			folders := slices.Clone(args)
			for i := range folders {
				folders[i] = resultsOf(folders[i])
			}
			dirs, err := resultsFolders("confirm", folders, cmd.ErrOrStderr())
			if err := errors.Join(err, validJobs(cmd, jobs)); err != nil {
				return err
			}
			j := &job{ctx: cmd.Context(), jobs: jobs, stdout: cmd.OutOrStdout(), stderr: cmd.ErrOrStderr()}
			all, err := j.confirm(dirs)
			switch {
			case len(all) == 0 && err != nil:
				return err
			case *asJSON:
				return errors.Join(err, printJSON(j.stdout, map[string]any{"scenarios": all}))
			}
			return errors.Join(err, printConfirmed(j.stdout, all))
		},
	}
	asJSON = jsonFlag(cmd)
	cmd.Flags().IntVar(&jobs, "jobs", 0, "number of trials that run in parallel (default: the number of cores)")
	return cmd
}

// resultsOf returns the folder with the results of a scenario that is named as for run. Any other
// argument is a folder already.
func resultsOf(argument string) string {
	name := strings.TrimSuffix(filepath.Base(argument), ".toml")
	if hasManifest(argument) || name != argument && name+".toml" != filepath.Base(argument) {
		return argument
	}
	for _, dir := range []string{ownResults, referenceResults} {
		if of := filepath.Join(dir, name); hasManifest(of) {
			return of
		}
	}
	return argument
}

// confirmed is the confirmation of the results in a folder.
type confirmed struct {
	Folder string `json:"folder"`
	results.Confirmation

	was   []results.Verdict
	s     *experiments.Scenario // with the new seed, and only the cells that this decides
	shard [2]int
}

// confirm runs the simulated cells of results with other seeds, and writes the verdicts into the folders.
func (j *job) confirm(dirs []string) (done []*confirmed, err error) {
	var all []*confirmed
	var scenarios []*experiments.Scenario
	for _, dir := range dirs {
		c, err := j.confirmable(dir)
		if err != nil {
			return nil, err
		}
		if c == nil {
			continue
		}
		lock, err := results.LockDir(dir)
		if err != nil {
			return nil, err
		}
		defer lock.Release()
		if err := store.Files(dir, nil).Check(store.Confirmation); err != nil {
			return nil, err
		}
		all, scenarios = append(all, c), append(scenarios, c.s)
	}
	if len(all) == 0 {
		return nil, fail(exitUsage, "confirm: these results have no rules to confirm; docs/verdicts.md explains rules")
	}
	if err := reserve(scenarios, j.jobs); err != nil {
		return nil, err
	}
	if j.out, err = os.MkdirTemp("", "raftzab-confirm-"); err != nil {
		return nil, fmt.Errorf("cannot create a temporary folder: %w", err)
	}
	defer os.RemoveAll(j.out)
	j.progress = newProgress(j.stderr, filepath.Dir(all[0].Folder), scenarios, [2]int{})
	j.progress.announce()
	for _, c := range all {
		j.progress.scenario(c.s)
		one := j.again(c)
		if err = errors.Join(err, one); errors.Is(one, run.ErrInterrupted) {
			break
		}
		if one == nil {
			done = append(done, c)
		}
	}
	return done, err
}

// confirmable reads the results in a folder; nil if there is nothing to confirm.
func (j *job) confirmable(dir string) (*confirmed, error) {
	d, err := results.Describe(dir)
	if err != nil {
		return nil, err
	}
	m := d.Manifest
	rules, err := experiments.Rules(filepath.Join(dir, "manifest.json"), []byte(m.Text))
	switch {
	case err != nil:
		return nil, err
	case m.Interrupted:
		fmt.Fprintf(j.stderr, "%s: skipped, because the run was interrupted\n", dir)
		return nil, nil
	case len(rules) == 0:
		fmt.Fprintf(j.stderr, "%s: skipped, because the scenario has no rules\n", dir)
		return nil, nil
	}
	from := built()
	c := &confirmed{Folder: dir, was: slices.Concat(m.Verdicts, d.Run.Verdicts), Confirmation: results.Confirmation{Commit: from.commit, Dirty: from.changed, Rules: verdict.Canonical(rules)}}
	sum := sha256.Sum256([]byte(c.Rules))
	c.SHA256, c.Seed = hex.EncodeToString(sum[:]), binary.BigEndian.Uint64(sum[:])>>16
	m.Flags = append(slices.Clone(m.Flags), fmt.Sprintf("--seed %d", c.Seed)) // the last one counts
	if c.s, c.shard, err = again(dir, &m); err != nil {
		return nil, err
	}
	c.s.Cells = slices.DeleteFunc(c.s.Cells, func(cell run.Cell) bool { return cell.Mode != run.Sim })
	return c, nil
}

// again runs the cells of a scenario, judges their data, and writes the verdicts.
func (j *job) again(c *confirmed) error {
	folder, err := results.Open(filepath.Join(j.out, c.s.Name))
	if err != nil {
		return err
	}
	defer folder.Abandon()
	j.shard = c.shard
	m := j.measure(c.s, folder)
	if err := errors.Join(m.cells(), m.ended()); err != nil {
		return err
	}
	for _, r := range c.s.Rules {
		is := results.Confirmed{Was: results.NotMeasured, Verdict: r.Confirm(&m.data, c.Seed)}
		for _, was := range c.was {
			if was.Claim == is.Claim && was.Rule == is.Rule {
				is.Was = was.Verdict
			}
		}
		c.Verdicts = append(c.Verdicts, is)
	}
	return c.Write(c.Folder)
}

// keepConfirmation copies the confirmation of the old results to the new ones, if the reproducible data,
// the rules and the verdicts are the same.
func (m *measuring) keepConfirmation(home *store.Run) error {
	c, _ := results.ReadConfirmation(home.Dir) // one that cannot be read is not copied
	if c == nil || c.Rules != verdict.Canonical(m.s.Rules) {
		return nil
	}
	was, errWas := results.Describe(home.Dir)
	is, errIs := results.Describe(home.Staged())
	if errWas != nil || errIs != nil {
		return nil
	}
	sameVerdict := func(a, b results.Verdict) bool {
		return a.Claim == b.Claim && a.Rule == b.Rule && a.Verdict == b.Verdict
	}
	if !slices.Equal(was.Manifest.Files, is.Manifest.Files) || !slices.Equal(was.Manifest.Flags, is.Manifest.Flags) ||
		!slices.EqualFunc(slices.Concat(was.Manifest.Verdicts, was.Run.Verdicts), slices.Concat(is.Manifest.Verdicts, is.Run.Verdicts), sameVerdict) {
		return nil
	}
	return c.Write(home.Staged())
}

// printConfirmed writes both verdicts on each rule.
func printConfirmed(out io.Writer, all []*confirmed) error {
	same, different, open := 0, 0, 0
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "scenario\tclaim\tresults\tconfirmation\trule")
	for _, c := range all {
		for _, v := range c.Verdicts {
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", c.s.Name, v.Claim, v.Was, v.Verdict.Verdict, v.Says)
			switch v.Verdict.Verdict {
			case results.Unconfirmable:
				open++
			case v.Was:
				same++
			default:
				different++
			}
		}
	}
	fmt.Fprintf(w, "\n%d of %d verdicts are the same. Not confirmable by seed: %d\n", same, same+different, open)
	return w.Flush()
}
