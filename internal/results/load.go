package results

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/internal/files/owned"
	"raftzab/internal/settings"
	"raftzab/internal/text/spreadsheet"
)

// Data holds the contents of a results folder.
type Data struct {
	Manifest  Manifest
	Run       Run
	Trials    Rows         // rows of the files in the manifest, then of the files in run.json
	Replaced  []Trial      // disturbed attempts of live trials, which no statistic counts
	Reads     []Reads      // ordered like Trials
	Regions   []Region     // ordered like Trials
	Latencies []Latencies  // ordered like Trials
	Windows   []Window     // ordered like Trials
	Timeline  []Moment     // ordered like Trials
	Visible   []Visibility // ordered like Trials
	Episodes  []Episode    // of a few trials that cannot be replayed
	Missing   []string     // data files that are listed but do not exist, or are stale
	Warnings  []string     // inconsistencies, such as changed files
}

// Describe reads manifest.json and run.json of a results folder, but no data files. Like Read, it returns today's form.
func Describe(dir string) (*Data, error) {
	d := &Data{}
	if err := readJSON(dir, manifestName, &d.Manifest); err != nil {
		return nil, err
	}
	if m := &d.Manifest; m.Schema != Schema {
		return nil, fmt.Errorf("%s has schema %d, but this version of raftzab can read only schema %d: use the version that wrote it (commit %s), or run the scenario again",
			filepath.Join(dir, manifestName), m.Schema, Schema, cmp.Or(m.Commit, "unknown"))
	}
	// Readers would take an unreadable setting for zero, and then draw or warn wrongly.
	for _, c := range d.Manifest.Cells {
		if _, err := settings.Shared(c.Settings); err != nil {
			cell := strings.TrimSpace(c.System + " " + c.Mode + " " + c.Case)
			return nil, fmt.Errorf("%s, cell %s: %w. If the file is unchanged, use the version that wrote it (commit %s)",
				filepath.Join(dir, manifestName), cell, err, cmp.Or(d.Manifest.Commit, "unknown"))
		}
	}
	// The file run.json may be missing in results from other people. That is no error, because the numbers do
	// not depend on the file.
	if err := readJSON(dir, runName, &d.Run); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	names := []string{cmp.Or(d.Manifest.Scenario, "unnamed")}
	for _, file := range d.Files() {
		names = append(names, file.Name)
	}
	if i := slices.IndexFunc(names, func(name string) bool { return !owned.IsName(name) }); i >= 0 {
		return nil, fmt.Errorf("%s: %s or %s has the path %q instead of a name, which raftzab never writes; ask for the original files",
			dir, manifestName, runName, names[i])
	}
	d.upgrade()
	return d, nil
}

// Intact reports whether all data files of the run exist and are unchanged.
func (d *Data) Intact(dir string) bool {
	for _, file := range d.Files() {
		if sum, err := owned.Dir(dir).SHA256(file.Name); err != nil || sum != file.SHA256 {
			return false
		}
	}
	return true
}

// Lacks reports whether a data file of the run is missing in dir, or stale.
func Lacks(dir string, file File) bool {
	sum, err := owned.Dir(dir).SHA256(file.Name)
	return errors.Is(err, fs.ErrNotExist) || err == nil && isStale(dir, file, sum)
}

// isStale reports whether a file with this checksum is left over from other reference results. Git omits their reproducible
// files, so a pull changes the manifest and not these files. In a user's folder, a changed file is the user's work.
func isStale(dir string, file File, sum string) bool {
	return file.Repeat == Bytes && sum != file.SHA256 && owned.IsReference(filepath.Join(dir, ".."))
}

// Changed returns a warning for each data file that was changed after the run. It ignores missing and stale files.
func (d *Data) Changed(dir string) (warnings []string) {
	for _, file := range d.Files() {
		if sum, err := owned.Dir(dir).SHA256(file.Name); err == nil && !isStale(dir, file, sum) {
			warnings = append(warnings, changeWarning(file, sum)...)
		}
	}
	return warnings
}

func changeWarning(file File, sum string) (warnings []string) {
	if file.SHA256 != "" && file.SHA256 != sum {
		warnings = append(warnings, fmt.Sprintf("%s was changed after the run: its SHA-256 is now %s", file.Name, sum))
	}
	return warnings
}

// SumOf returns the SHA-256 of a file, in hexadecimal.
func SumOf(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	h := sha256.New()
	_, err = io.Copy(h, file)
	return hex.EncodeToString(h.Sum(nil)), err
}

// Load reads a results folder. If data files are missing, it returns the remaining data and an error that
// wraps fs.ErrNotExist.
func Load(dir string) (*Data, error) {
	d, err := Describe(dir)
	if err != nil {
		return nil, err
	}
	err = d.Read(dir, d.Files())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return d, err
}

// Read adds the rows of the given data files to d. Call Describe to get d. If files are missing, Read reads
// the others and returns an error that wraps fs.ErrNotExist.
func (d *Data) Read(dir string, files []File) error {
	var missing error // error of the first missing file
	for _, file := range files {
		sum, err := owned.Dir(dir).SHA256(file.Name)
		if err == nil && isStale(dir, file, sum) {
			err = fmt.Errorf("%s is from other reference results, so the current %w", filepath.Join(dir, file.Name), fs.ErrNotExist)
		}
		if errors.Is(err, fs.ErrNotExist) {
			d.Missing = append(d.Missing, file.Name)
			missing = cmp.Or(missing, fmt.Errorf("reading results: %w", err))
			continue
		}
		if err != nil {
			return fmt.Errorf("reading results: %w", err)
		}
		if err := d.readFile(dir, file.Name, sum == file.SHA256); err != nil {
			return err
		}
		d.Warnings = append(d.Warnings, changeWarning(file, sum)...)
	}
	d.upgradeRows(d.Replaced)
	d.joinRuns()
	d.warnUnknownCells()
	return missing
}

// readFile adds the rows of a file. Only one that a spreadsheet may have saved must fit into memory as a whole.
func (d *Data) readFile(dir, name string, isIntact bool) error {
	f, err := owned.Dir(dir).Open(name)
	if err != nil {
		return fmt.Errorf("reading results: %w", err)
	}
	defer f.Close()
	file := csvFile{name: filepath.Join(dir, name), Reader: csv.NewReader(bufio.NewReaderSize(f, 1<<16))}
	file.ReuseRecord = true
	if !isIntact {
		text, err := io.ReadAll(f)
		if err != nil {
			return fmt.Errorf("reading results: %w", err)
		}
		file.Reader, file.comma = spreadsheet.Reader(text)
	}
	switch {
	case strings.HasPrefix(name, replacedPrefix):
		return appendRows(&d.Replaced, file)
	case strings.HasPrefix(name, readsPrefix):
		return appendRows(&d.Reads, file)
	case strings.HasPrefix(name, regionsPrefix):
		return appendRows(&d.Regions, file)
	case strings.HasPrefix(name, latenciesPrefix):
		return appendRows(&d.Latencies, file)
	case strings.HasPrefix(name, windowsPrefix):
		return appendRows(&d.Windows, file)
	case strings.HasPrefix(name, timelinePrefix):
		return appendRows(&d.Timeline, file)
	case strings.HasPrefix(name, histogramsPrefix):
		return appendRows(&d.Visible, file)
	case strings.HasPrefix(name, episodesPrefix):
		return appendRows(&d.Episodes, file)
	}
	return d.readTrials(file)
}

// readTrials upgrades the rows in batches, because all of them at once could take gigabytes.
func (d *Data) readTrials(file csvFile) error {
	var batch []Trial
	store := func() {
		d.upgradeRows(batch)
		for i := range batch {
			d.Trials.Add(&batch[i])
		}
		batch = batch[:0]
	}
	err := eachRow(file, func(t *Trial) {
		batch = append(batch, *t)
		if len(batch) == blockRows {
			store()
		}
	})
	store()
	return err
}

func cellID(mode, system, name string, swept []Setting) string {
	return fmt.Sprint(strings.TrimSpace(system+" "+mode+" "+name), swept)
}

func (m *Manifest) cellsByID() map[string]*Cell {
	cells := map[string]*Cell{}
	for i := range m.Cells {
		c := &m.Cells[i]
		cells[cellID(c.Mode, c.System, c.Case, c.Swept)] = c
	}
	return cells
}

func inSameCell(a, b *Trial) bool {
	return a.Mode == b.Mode && a.System == b.System && a.Case == b.Case && slices.Equal(a.Swept, b.Swept)
}

// warnUnknownCells warns about trials that belong to no cell of the run, for example after a spreadsheet
// changed the mode to "SIM". Figures and verdicts ignore such trials.
func (d *Data) warnUnknownCells() {
	known := d.Manifest.cellsByID()
	n, first := 0, ""
	for t, group := range d.Trials.Groups() {
		if known[cellID(t.Mode, t.System, t.Case, t.Swept)] == nil && t.Mode != "conversation" {
			n, first = n+group.Len(), cmp.Or(first, strings.TrimSpace(t.System+" "+t.Mode+" "+t.Case))
		}
	}
	if n > 0 {
		d.Warnings = append(d.Warnings, fmt.Sprintf("%d rows are of cells that the run did not have, so they are left out; the first is of %s", n, first))
	}
}

// Files returns the files that manifest.json and run.json list, without duplicates. A file has a checksum if
// one of the two lists records it.
func (d *Data) Files() []File {
	files := slices.Clone(d.Manifest.Files)
	for _, f := range slices.Concat(d.Run.Files, d.Run.Replaced) {
		i := slices.IndexFunc(files, func(g File) bool { return g.Name == f.Name })
		if i < 0 {
			files = append(files, f)
		} else {
			files[i] = f
		}
	}
	return files
}

func readJSON(dir, name string, v any) error {
	path := filepath.Join(dir, name)
	text, err := owned.Dir(dir).Read(name)
	if err != nil {
		return fmt.Errorf("reading results: %w", err)
	}
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
