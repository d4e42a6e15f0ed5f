package results

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"raftzab/internal/files/owned"
	"raftzab/internal/text/escape"
)

// summaryName is the name of the file with the summaries. The file is compressed, so it can be kept even if
// the data files are too large to keep.
const summaryName = "summary.csv.gz"

// A Summary holds the statistics of one measure over all trials of a cell. Values of 100 or more are rounded
// to one decimal place, and smaller values to four digits. An interval has more digits if its ends would become equal.
type Summary struct {
	Case     string    `csv:"case" json:"case" doc:"as in the trials file, like the columns up to the swept keys"`
	Mode     string    `csv:"mode" json:"mode"`
	System   string    `csv:"system" json:"system"`
	Swept    []Setting `csv:"*" json:"swept,omitempty" doc:"one column per swept key"`
	Measure  string    `csv:"measure" json:"measure" doc:"a column of the trials files; the next columns have its unit"`
	N        int       `csv:"n" json:"n" doc:"number of trials, including censored ones"`
	Censored int       `csv:"censored" json:"censored" doc:"trials that ended before the measure did, so that only a bound is known"`
	Median   Number    `csv:"median" json:"median" doc:"empty if the censored trials can change it, like the next columns"`
	Low      Number    `csv:"median_low" json:"median_low" doc:"lower end of its 95% interval from order statistics; empty below 6 trials, or if the end is open"`
	High     Number    `csv:"median_high" json:"median_high" doc:"upper end"`
	P5       Number    `csv:"p5" json:"p5" doc:"5th percentile; empty below 20 trials"`
	P95      Number    `csv:"p95" json:"p95" doc:"95th percentile"`
	Warning  string    `csv:"warning" json:"warning,omitempty" doc:"empty, or \"between two modes\": the median can [jump in another run](../measurement.md#bimodal-distributions)"`

	AtLeast Number `csv:"median_at_least" json:"median_at_least" doc:"if the median is empty: its lowest possible value"`
	AtMost  Number `csv:"median_at_most" json:"median_at_most" doc:"its highest possible value; empty if it is unbounded"`
	LeftOut Number `csv:"left_out" json:"left_out" doc:"trials of the cell that are not in n: they have no value, their fault never came, or the machine failed"`

	Violated Number `csv:"violated" json:"violated" doc:"trials of the cell that violated a [safety invariant](invariants.md); at least 1 if only run.json has a violation. Do not use the cell's numbers unless this is 0"`
}

// Minimum numbers of trials for the confidence interval of a median, and for the 5th and 95th percentiles.
const (
	LeastForInterval = 6
	LeastForTails    = 20
)

// WriteSummaries writes the summary file into a results folder and returns its path. The same summaries give
// the same bytes.
func WriteSummaries(dir string, rows []Summary) (path string, err error) {
	w := &Writer[Summary]{name: summaryName}
	if len(rows) > 0 {
		for _, s := range rows[0].Swept {
			w.swept = append(w.swept, s.Key)
		}
	}
	w.header, w.columns = headerOf[Summary](w.swept), columnsOf(&w.row)
	var text bytes.Buffer
	z, err := gzip.NewWriterLevel(&text, gzip.BestCompression)
	if err == nil {
		_, err = z.Write(append(w.headerLine(), w.Format(rows...)...))
	}
	if err == nil {
		err = z.Close()
	}
	path = filepath.Join(dir, summaryName)
	if err == nil {
		err = owned.Dir(dir).Write(summaryName, text.Bytes())
	}
	if err != nil {
		return "", fmt.Errorf("cannot write a summary: %w", err)
	}
	return path, nil
}

// ReadSummaries reads the summary file of a results folder. If the file does not exist, the error wraps
// fs.ErrNotExist.
func ReadSummaries(dir string) ([]Summary, error) {
	path := filepath.Join(dir, summaryName)
	packed, err := owned.Dir(dir).Read(summaryName)
	if err != nil {
		return nil, fmt.Errorf("reading summaries: %w", err)
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s: %w; regenerate it: raftzab plot %s", path, err, escape.ShellPath(dir))
	}
	text, err := io.ReadAll(z)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; regenerate it: raftzab plot %s", path, err, escape.ShellPath(dir))
	}
	return read[Summary](strings.TrimSuffix(path, ".gz"), text)
}
