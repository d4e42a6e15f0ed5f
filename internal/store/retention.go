package store

import (
	"bytes"
	"os"
	"os/exec"
	"slices"
	"strings"

	"raftzab/internal/owned"
	"raftzab/results"
)

// worthKeeping reports whether the old results contain anything that the staged results lack. Old reference
// results are worth keeping only if they have live trials that are not committed to Git.
func (r *Run) worthKeeping(old, staged *owned.List) bool {
	names := existingFiles(old)
	hasOtherTrials := func(name string) bool { return isTrials(name) && !hasAllLines(staged, old, name) }
	switch {
	case r.isReference():
		live := liveFiles(old)
		return slices.ContainsFunc(live, hasOtherTrials) && !inGit(r.Dir, live)
	case slices.ContainsFunc(names, old.Edited):
		return true
	case !Finished(r.Dir):
		return slices.ContainsFunc(names, hasOtherTrials)
	}
	return slices.ContainsFunc(names, func(name string) bool { return name != RunInfo && !sameFile(old, staged, name) })
}

func isTrials(name string) bool { return strings.HasPrefix(name, "trials-") }

// liveFiles returns the listed files with live trials.
func liveFiles(l *owned.List) []string {
	return slices.DeleteFunc(existingFiles(l), func(name string) bool { return !strings.HasPrefix(name, "trials-live-") })
}

// inGit reports whether the named files of a folder are committed and unchanged.
func inGit(dir string, names []string) bool {
	changes, err := exec.Command("git", append([]string{"-C", dir, "status", "--porcelain", "--ignored", "--untracked-files=all", "--"}, names...)...).Output()
	return err == nil && len(changes) == 0
}

// sameFile reports whether a file has the same content in two folders.
func sameFile(a, b *owned.List, name string) bool {
	x, errX := results.SumOf(a.Path(name))
	y, errY := results.SumOf(b.Path(name))
	return errX == nil && errY == nil && x == y
}

// hasAllLines compares the named file in two folders. It reports whether the file in the first folder
// contains all rows of the file in the second, in the same order.
func hasAllLines(whole, part *owned.List, name string) bool {
	text, err := os.ReadFile(part.Path(name))
	if err != nil {
		return false
	}
	_, rest, _ := bytes.Cut(text, []byte("\n")) // skip the header
	all, _ := os.ReadFile(whole.Path(name))     // the error is ignored, because a missing file has no rows
	for line := range bytes.Lines(all) {
		rest = bytes.TrimPrefix(rest, line)
	}
	return len(rest) == 0
}
