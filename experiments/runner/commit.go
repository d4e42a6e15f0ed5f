package runner

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/experiments/store"
	"raftzab/internal/machine/limit"
	"raftzab/internal/results"
	"raftzab/plots/marks"
)

// commit writes the manifest, the summary and the figures. The new results then replace the old ones, unless whyOldResultsStay
// has a reason.
func (sr *scenarioRun) commit(dest *store.Run) error {
	manifest := sr.manifest
	manifest.Interrupted = manifest.Interrupted || sr.runInfo.Deferred > 0
	if err := sr.folder.Place(manifest, sr.runInfo); err != nil {
		sr.folder.Abandon()
		return writeFailure(err)
	}
	written, drawErr := sr.draw(dest.Staged())
	if errors.Is(drawErr, run.ErrInterrupted) {
		fmt.Fprintf(sr.Log, "%s: the finished trials are kept without figures, which raftzab plot can draw\n", sr.s.Name)
	} else if drawErr != nil {
		drawErr = exit.Errorf(exit.Environment,
			"%s: cannot draw the figures: %w\nthe trials are kept: %s, then run the same command again",
			sr.s.Name, drawErr, limit.FileRemedy(drawErr))
	}
	if err := errors.Join(sr.keepConfirmation(dest), sr.folder.Close()); err != nil {
		return errors.Join(drawErr, writeFailure(err))
	}
	old := readStored(dest.Dir)
	end := sr.ending(old, drawErr)
	dir, why := dest.Staged(), sr.whyOldResultsStay(old, dest, end)
	if why == "" {
		var err error
		dir, err = dest.Install(end == complete)
		if err != nil {
			return errors.Join(drawErr, writeFailure(err))
		}
	}
	sr.written[sr.s.Name] = dir
	if sr.Listener != nil && drawErr == nil {
		sr.Listener.Written(dir, len(written) > 1) // the first file is the summary
	}
	if why != "" { // after the numbers, where the reader looks last
		fmt.Fprintf(sr.Log, "%s: this run is incomplete, so the results in %s stay in place: %s\n", sr.s.Name, dest.Dir, why)
		fmt.Fprintf(sr.Log, "%s: plot and report show those older results; this run, and any numbers printed here, are in %s\n",
			sr.s.Name, dir)
	}
	return drawErr
}

// draw writes the summary and the figures of the results in dir, if all rows fit into memory.
func (sr *scenarioRun) draw(dir string) (written []string, err error) {
	if limit.CheckMemory(sr.rowBytes) != nil {
		return nil, fmt.Errorf("%w: cannot load %s of result rows at once; %s", limit.ErrMemory, limit.FormatBytes(sr.rowBytes), fewerRows)
	}
	r := marks.Request{Dir: dir, Scenario: scenario.Effective(sr.s), Beside: sr.scenarioFS}
	r.Warn, r.Mentioned = sr.warnAbout(sr.s), sr.isMentioned
	if !sr.Terse {
		r.Note = func(text string) { fmt.Fprintf(sr.Log, "%s: %s\n", sr.s.Name, text) }
		r.IsNoted = analysis.IsOneStatistic // The table of the run has these.
	}
	var write func() ([]string, error)
	err = exit.WithinGrace(sr.ctx, func() (err error) {
		write, err = marks.Render(r)
		return err
	})
	if err != nil {
		return nil, err
	}
	return write()
}

// isMentioned reports whether the log can omit a warning of the figures. A list of built-in scenarios leaves them to the captions.
func (sr *scenarioRun) isMentioned(name string) bool {
	isListed := (sr.several || sr.Terse) && sr.Options.Set == nil && scenario.IsBuiltIn(sr.s)
	return isListed || slices.ContainsFunc(sr.mentioned, func(w warning.Warning) bool { return w.Name == name })
}

// writeFailure wraps an error from writing results with advice on how to continue.
func writeFailure(err error) error {
	return exit.Errorf(exit.Environment,
		"%w\nthe run has stopped, and finished trials are kept: %s, then run the same command again", err, limit.FileRemedy(err))
}

// refreshOutputs brings the figures and texts of finished results up to date with their scenario.
func (j *job) refreshOutputs(s *scenario.Scenario) error {
	dir := j.dirOf(s)
	j.written[s.Name] = dir
	reword := func(d *results.Data) error {
		if slices.Equal(wordingFlags(d.Manifest.Flags), wordingFlags(j.flags)) {
			return outline.Reword(d, s.Text, d.Manifest.Flags)
		}
		return outline.Reword(d, s.Text, append(trialFlags(d.Manifest.Flags), wordingFlags(j.flags)...))
	}
	r := drawRequest(s, dir)
	redraws := !r.Drawn()
	if redraws {
		r.Warn, r.Reword = j.warnAbout(s), reword
		r.Mentioned = func(string) bool { return j.Listener != nil } // its table has the numbers of the figures
		err := exit.WithinGrace(j.ctx, func() error {
			_, err := Draw(context.WithoutCancel(j.ctx), r)
			return err
		})
		switch {
		case errors.Is(err, run.ErrInterrupted):
			return err
		case errors.Is(err, fs.ErrNotExist) && !HasManifest(dir): // the folder has only a journal
			return nil
		case err != nil:
			return exit.Errorf(exit.Environment, "%s: the figures have changed, but cannot be drawn: %w", s.Name, err)
		}
		fmt.Fprintf(j.Log, "%s: the figures have changed and were redrawn\n", s.Name)
	}
	err := updateTexts(dir, reword)
	if err == nil && redraws { // only now does the manifest declare the new figures
		err = marks.MarkCurrent(dir)
	}
	if err != nil {
		return exit.Errorf(exit.Environment, "%s: the scenario's wording has changed, but cannot be saved: %w", s.Name, err)
	}
	return nil
}

// updateTexts stores the current wording of a scenario with its results. After kill -9 the folder may have only a journal. The
// function then does nothing.
func updateTexts(dir string, reword func(*results.Data) error) error {
	d, err := results.Describe(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	was := d.Manifest
	if err := reword(d); err != nil || d.Manifest.Text == was.Text && slices.Equal(d.Manifest.Flags, was.Flags) {
		return err
	}
	return d.Rewrite(dir)
}
