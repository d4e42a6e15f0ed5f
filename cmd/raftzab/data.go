package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftzab/internal/owned"
	"raftzab/results"
)

func dataCommand() *cobra.Command {
	var jobs int
	cmd := &cobra.Command{
		Use:   "data [DIR...]",
		Short: "Create missing simulated data files again (default: of the reference results)",
		Long: `Create the simulated data files that are missing in a results folder. Large files of the reference results are not in
Git, because scenario and seed reproduce them byte for byte. A new file is accepted only if its SHA-256 is that of the
original file. Files of hashicorp/raft are an exception: they are a new sample of the same distribution. Files that exist
are not created again.

Old and new data are never mixed. If results no longer reproduce, because the simulation model was corrected after the
run, no file is added to their folder, and the exit code is 1.

  raftzab data
  raftzab data results/reference/split-votes`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = []string{referenceResults}
			}
			dirs, err := resultsFolders("data", args, cmd.ErrOrStderr())
			if err := errors.Join(err, validJobs(cmd, jobs)); err != nil {
				return err
			}
			v := &verifying{job: &job{ctx: cmd.Context(), jobs: jobs, stdout: cmd.OutOrStdout(), stderr: cmd.ErrOrStderr()}, again: "raftzab data"}
			v.table = tabwriter.NewWriter(io.Discard, 0, 0, 2, ' ', 0)
			return v.restore(dirs)
		},
	}
	cmd.Flags().IntVar(&jobs, "jobs", 0, "number of trials that run in parallel (default: the number of cores)")
	return cmd
}

// restore makes the files again that the folders lack.
func (v *verifying) restore(dirs []string) error {
	tmp, err := os.MkdirTemp("", "raftzab-data-")
	if err != nil {
		return fmt.Errorf("cannot create a temporary folder: %w", err)
	}
	defer os.RemoveAll(tmp)
	v.out = tmp
	var unrestored error
	for _, dir := range dirs {
		r, err := v.look(dir)
		if err != nil {
			return err
		}
		if r == nil {
			if d, err := results.Describe(dir); err == nil && !d.Manifest.Interrupted && len(absent(d, dir)) > 0 {
				unrestored = errors.Join(unrestored, fail(exitViolated, "%s: no file was created, because this program rejects the scenario of commit %.12s; run the scenario again", dir, d.Manifest.Commit))
			}
			continue
		}
		missing := absent(r.was, dir)
		if len(missing) == 0 {
			continue
		}
		r.chooseCellsOf(missing)
		if err := v.folder(r); err != nil {
			return err
		}
		if r.differs || r.revised() {
			unrestored = errors.Join(unrestored, r.notRestored(missing))
			continue
		}
		for _, f := range missing {
			text, err := os.ReadFile(filepath.Join(tmp, r.s.Name, f.Name))
			if err == nil {
				err = owned.WriteAtomic(filepath.Join(dir, f.Name), text)
			}
			if err != nil {
				return &results.UnwritableError{Dir: dir, Err: err}
			}
			fmt.Fprintln(v.stdout, filepath.Join(dir, f.Name))
		}
	}
	return unrestored
}

// absent returns the simulated files that are not in the folder.
func absent(d *results.Data, dir string) []results.File {
	return slices.DeleteFunc(d.Files(), func(f results.File) bool {
		_, err := os.Stat(filepath.Join(dir, f.Name))
		return f.Repeat == results.Nothing || !errors.Is(err, fs.ErrNotExist)
	})
}

// chooseCellsOf chooses the cells of some files. If none of them is reproducible, it adds the cheapest
// cell that is, which shows whether the model is still the same.
func (r *repeatable) chooseCellsOf(files []results.File) {
	for i := range r.s.Cells {
		if slices.ContainsFunc(files, func(f results.File) bool { return strings.HasSuffix(f.Name, fileSuffix(&r.s.Cells[i])) }) {
			r.chosen[i] = true
		}
	}
	if len(r.cells) > 0 && !slices.ContainsFunc(r.cells, func(i int) bool { return r.chosen[i] }) {
		r.chosen[slices.MinFunc(r.cells, func(a, b int) int { return cmp.Compare(r.cost[a], r.cost[b]) })] = true
	}
}

// revised reports whether a chosen cell that is not reproducible is of another revision or version.
func (r *repeatable) revised() bool {
	return slices.ContainsFunc(r.was.Run.Cells, func(c results.CellRun) bool {
		for i := range r.chosen {
			if cell := &r.s.Cells[i]; !reproducible(cell) && keyOf(cell) == cellKey(c.Mode, c.Case, c.System, c.Swept) {
				return superseded(cell, r.was.OriginOf(&c)) != ""
			}
		}
		return false
	})
}

// notRestored explains why files are still missing.
func (r *repeatable) notRestored(missing []results.File) error {
	var names []string
	for _, f := range missing {
		names = append(names, f.Name)
	}
	why := r.modelCorrected()
	if r.damaged || r.differs && !r.ofAnotherProgram() {
		why = fmt.Sprintf("%s: this program produces different data than the manifest describes; raftzab verify shows the differences", r.dir)
	}
	return fail(exitViolated, "%s\nold and new data are never mixed, so these files are still missing: %s", why, strings.Join(names, ", "))
}
