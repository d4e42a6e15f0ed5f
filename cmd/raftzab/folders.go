package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"raftzab/plots/marks"
	"raftzab/results"
)

// ownResults is where runs write by default. referenceResults are committed: a command
// writes there only if it is given that folder by name. The exception is confirm, whose file belongs to the results.
var (
	ownResults       = "results"
	referenceResults = filepath.Join(ownResults, "reference")
)

// defaultResults returns the folder that a command reads when it is given none: the user's
// own results, or the reference results if there are none.
func defaultResults(errs io.Writer) string {
	if len(foldersIn(ownResults)) == 0 && len(foldersIn(referenceResults)) > 0 {
		fmt.Fprintf(errs, "%s has no results of your own; using the reference results in %s\n", ownResults, referenceResults)
		return referenceResults
	}
	return ownResults
}

// foldersIn returns the folders in dir that hold the results of a scenario.
func foldersIn(dir string) (dirs []string) {
	entries, _ := os.ReadDir(dir) // a folder that cannot be read has no results
	for _, e := range entries {
		if sub := filepath.Join(dir, e.Name()); hasManifest(sub) {
			dirs = append(dirs, sub)
		}
	}
	return dirs
}

func hasManifest(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "manifest.json"))
	return err == nil
}

// resultsFolders returns the folders of scenarios that a command reads. Each argument is such
// a folder, or a folder of them. Without arguments they are those of defaultResults.
func resultsFolders(command string, args []string, errs io.Writer) (dirs []string, err error) {
	if len(args) == 0 {
		if dirs = foldersIn(defaultResults(errs)); len(dirs) == 0 {
			return nil, fail(exitUsage, "%s: there is no results/*/manifest.json here; run a scenario first: make experiments", command)
		}
		return dirs, nil
	}
	for _, dir := range args {
		if several := foldersIn(dir); len(several) > 0 && !hasManifest(dir) {
			dirs = append(dirs, several...)
		} else {
			dirs = append(dirs, dir)
		}
	}
	return dirs, haveManifests(command, dirs)
}

// haveManifests refuses folders that do not hold the results of a scenario.
func haveManifests(command string, dirs []string) error {
	for _, dir := range dirs {
		if !hasManifest(dir) && results.HasJournal(dir) {
			return fail(exitUsage, "%s: %s has no manifest.json, because its run was stopped; to continue it, run the same raftzab run command again", command, dir)
		}
		if !hasManifest(dir) {
			return fail(exitUsage, "%s: %s has no manifest.json; name the folder of one scenario's results", command, dir)
		}
	}
	return nil
}

// draw draws the figures of a request, while nobody else writes into its folder.
func draw(r marks.Request) (written []string, err error) {
	into := cmp.Or(r.Into, r.Dir)
	if err := os.MkdirAll(into, 0o777); err != nil {
		return nil, &results.UnwritableError{Dir: into, Err: err}
	}
	lock, err := results.LockDir(into)
	if err != nil {
		return nil, err
	}
	defer lock.Release()
	return marks.Draw(r)
}
