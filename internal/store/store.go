// Package store replaces the results in a folder without losing any.
//
// A run keeps its journal in the folder, and writes data and figures into the subfolder "unfinished". When
// the run is complete, the old results move to earlier/NAME-N and the new results take their place.
package store

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"raftzab/internal/owned"
	"raftzab/plots/figure"
	"raftzab/results"
)

// Subfolders of a results folder.
const (
	Unfinished = "unfinished"
	Earlier    = "earlier"
)

// A Run has the exclusive right to write into a results folder.
type Run struct {
	Dir string

	folder   *results.Folder // holds the lock and the journal
	names    []string
	figures  []figure.Figure
	notify   func(line string)
	complete bool // Commit has installed a complete run
}

// Begin locks a folder for a run that will write the given data files and figures. If the run would overwrite
// a file of the user, Begin returns an *owned.ConflictError. The function notify receives a message whenever
// results are moved.
func Begin(dir string, data []string, figures []figure.Figure, notify func(line string)) (*Run, error) {
	home, err := results.Open(dir)
	if err != nil {
		return nil, err
	}
	r := &Run{Dir: dir, folder: home, names: append([]string{Manifest, RunInfo, Summary}, data...), figures: figures, notify: notify}
	if err := r.finishMoves(); err != nil {
		return nil, errors.Join(r.unwritable(err), home.Close())
	}
	names := append(slices.Clone(r.names), Notes)
	for _, f := range figures {
		names = append(names, FigureFiles(f)...)
	}
	if err := Files(dir, figures).Check(names...); err != nil {
		return nil, errors.Join(err, home.Close())
	}
	return r, nil
}

// Close unlocks the folder. After a complete run it removes the journal.
func (r *Run) Close() error {
	if staged := owned.Read(r.Staged()); len(staged.Names()) > 0 && len(existingFiles(staged)) == 0 {
		os.Remove(staged.Path(owned.ListName))
	}
	r.removeEmpty(Unfinished)
	if r.complete {
		if os.Remove(r.path(Journal)) != nil { // Windows cannot remove an open file
			defer os.Remove(r.path(Journal))
		}
	}
	return r.folder.Close()
}

// Staged returns the path of the folder that Stage opens.
func (r *Run) Staged() string { return r.path(Unfinished) }

// Stage empties and opens the folder into which the run writes. Call Resume or SetAside first. Emptying the
// folder then loses no trials, because the journal has all of them.
func (r *Run) Stage() (*results.Folder, error) {
	l := Files(r.Staged(), nil)
	if slices.ContainsFunc(l.Names(), l.Edited) {
		to := r.nextEarlier()
		if err := r.applyMoves(movesOf(l, Unfinished, to)); err != nil {
			return nil, r.unwritable(err)
		}
		r.notifyf("the edited files of the unfinished run were moved to %s", r.path(to))
		l = Files(r.Staged(), nil)
	}
	if err := l.Remove(slices.Concat(existingFiles(l), l.Names())...); err != nil {
		return nil, r.unwritable(err)
	}
	if err := l.Check(r.names...); err != nil {
		return nil, err
	}
	l.Adopt(r.names...)
	if err := l.Save(); err != nil {
		return nil, r.unwritable(err)
	}
	return results.Open(r.Staged())
}

// Commit ends a run that has written its results into the staged folder. It returns the folder that holds the
// new results afterwards. A complete run replaces the old results. An incomplete run replaces the old results
// only if they are incomplete too.
func (r *Run) Commit(complete bool) (dir string, err error) {
	if !complete && Finished(r.Dir) {
		return r.Staged(), nil
	}
	old, staged := Files(r.Dir, r.figures), Files(r.Staged(), nil)
	for _, name := range staged.Names() {
		if !staged.Exists(name) {
			staged.Forget(name)
		} else if err := old.Check(name); err != nil {
			if !sameFile(old, staged, name) {
				return r.Staged(), err
			}
			if err := staged.Remove(name); err != nil { // the user has an identical file; keep it, and do not list it
				return r.Staged(), r.unwritable(err)
			}
		}
	}
	to := trash
	if r.worthKeeping(old, staged) {
		to = r.nextEarlier()
	}
	in := movesOf(staged, Unfinished, ".")
	if r.isReference() {
		in[len(in)-1].To = path.Join(trash, Unfinished) // discard the list, because reference results have none
	}
	slices.Reverse(in)
	moves := append(movesOf(old, ".", to), in...)
	err = staged.Save()
	if err == nil {
		err = r.applyMoves(moves)
	}
	if err != nil {
		return r.Staged(), r.unwritable(err)
	}
	if to != trash {
		r.notifyf("the earlier results were moved to %s", r.path(to))
	}
	syscall.Rmdir(r.path(Figures)) // succeeds only if the new run has no figures
	r.complete = complete
	return r.Dir, nil
}

// Finished reports whether a folder has the results of a run that was not interrupted.
func Finished(dir string) bool {
	d := readManifest(owned.Read(dir))
	return d != nil && !d.Manifest.Interrupted
}

func (r *Run) path(name string) string { return filepath.Join(r.Dir, filepath.FromSlash(name)) }

func (r *Run) isReference() bool { return owned.IsReference(filepath.Dir(r.Dir)) }

func (r *Run) notifyf(format string, args ...any) { r.notify(fmt.Sprintf(format, args...)) }

func (r *Run) unwritable(err error) error { return &results.UnwritableError{Dir: r.Dir, Err: err} }
