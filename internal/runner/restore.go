package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/internal/exit"
	"raftzab/internal/owned"
	"raftzab/results"
)

// Restore recreates the simulated data files that some results lack. It calls created for each new file.
func Restore(ctx context.Context, dirs []string, created func(path string), c Config) error {
	v := &verifying{job: newJob(ctx, c)}
	tmp, err := os.MkdirTemp("", "raftzab-data-")
	if err != nil {
		return fmt.Errorf("cannot create a temporary folder: %w", err)
	}
	defer os.RemoveAll(tmp)
	v.Out = tmp
	var unrestored error
	for _, dir := range dirs {
		r, err := v.look(dir)
		if err != nil {
			return err
		}
		if r == nil {
			if d, err := results.Describe(dir); err == nil && !d.Manifest.Interrupted && len(absent(d, dir)) > 0 {
				unrestored = errors.Join(unrestored, exit.Errorf(exit.Violated, "%s: no file was created, because this program rejects the scenario of commit %.12s; run the scenario again", dir, d.Manifest.Commit))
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
			created(filepath.Join(dir, f.Name))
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
	return exit.Errorf(exit.Violated, "%s\nold and new data are never mixed, so these files are still missing: %s", why, strings.Join(names, ", "))
}
