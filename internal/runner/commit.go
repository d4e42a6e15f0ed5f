package runner

import (
	"errors"
	"fmt"
	"io/fs"

	"raftzab/internal/exit"
	"raftzab/internal/scenario"
	"raftzab/internal/store"
	"raftzab/plots/marks"
	"raftzab/results"
)

// commit writes manifest, summary and figures, and then replaces the results of the folder. It returns
// where the new results are.
func (m *measuring) commit(home *store.Run) (dir string, hasFigures bool, err error) {
	if err := m.folder.Place(m.manifest, m.world); err != nil {
		m.folder.Abandon()
		return "", false, writeFailure(err)
	}
	written, undrawn := marks.Draw(marks.Request{Dir: home.Staged(), Scenario: m.s.Text, Beside: m.beside})
	if undrawn != nil {
		undrawn = exit.Errorf(exit.Environment, "%s: cannot draw the figures: %w\nthe trials are kept: correct this, then run the same command again", m.s.Name, undrawn)
	}
	if err := errors.Join(m.keepConfirmation(home), m.folder.Close()); err != nil {
		return "", false, errors.Join(undrawn, writeFailure(err))
	}
	nothingRan := len(m.world.Cells) == 0 && store.Finished(home.Dir)
	complete := undrawn == nil && m.failed == nil && !m.stranded && !nothingRan
	if dir, err = home.Commit(complete); err != nil {
		return "", false, errors.Join(undrawn, writeFailure(err))
	}
	m.written[m.s.Name] = dir
	if dir != home.Dir {
		fmt.Fprintf(m.Log, "%s: this run is not complete, so the results in %s stay; its finished trials are in %s\n", m.s.Name, home.Dir, dir)
	}
	return dir, len(written) > 1, undrawn // the first file is the summary
}

// writeFailure adds the remedy to an error in writing results.
func writeFailure(err error) error {
	return exit.Errorf(exit.Environment, "%w\nthe run has stopped, and finished trials are kept: make room on the disk or correct the error, then run the same command again", err)
}

// refreshOutputs brings the figures and texts of finished results up to date with their scenario.
func (j *job) refreshOutputs(s *scenario.Scenario) error {
	dir := j.dirOf(s)
	j.written[s.Name] = dir
	if r := figuresFor(s, dir); !r.Drawn() {
		switch _, err := Draw(r); {
		case errors.Is(err, fs.ErrNotExist) && !HasManifest(dir): // only a journal is there
			return nil
		case err != nil:
			return exit.Errorf(exit.Environment, "%s: the figures have changed, but cannot be drawn: %w", s.Name, err)
		}
		fmt.Fprintf(j.Log, "%s: the figures have changed and were drawn again\n", s.Name)
	}
	if err := reword(dir, s.Text); err != nil {
		return exit.Errorf(exit.Environment, "%s: the texts have changed, but cannot be written: %w", s.Name, err)
	}
	return nil
}

// reword writes the present text of a scenario into its results. After kill -9 there may be only a
// journal, which has no texts.
func reword(dir string, text []byte) error {
	d, err := results.Describe(dir)
	if errors.Is(err, fs.ErrNotExist) || err == nil && d.Manifest.Text == string(text) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := scenario.Reword(d, text); err != nil {
		return err
	}
	return d.Rewrite(dir)
}
