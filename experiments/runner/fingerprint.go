package runner

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// fingerprintTrials is the minimum number of trials in the fingerprint of a scenario with short trials. A smaller
// number of trials could miss a rare event, such as a heartbeat between writes.
const fingerprintTrials = 32

// Fingerprint quickly shows whether this program still reproduces a scenario. It is a hash of the events and rows of
// the first trials in each reproducible cell. It is empty if the scenario has no reproducible cells.
func Fingerprint(ctx context.Context, s *scenario.Scenario) (string, error) {
	cells := slices.DeleteFunc(slices.Clone(s.Cells), func(c run.Cell) bool { return results.RepeatOf(string(c.Mode), c.System) != results.Bytes })
	if len(cells) == 0 {
		return "", nil
	}
	h, asked := sha256.New(), s.Asked()
	write := func(_ int, t *run.TrialResult) {
		fmt.Fprintln(h, t.Checksum)
		dropNewStates(s, t.Rows)
		for _, rows := range []any{t.Rows, t.Reads, t.Regions, t.Windows, t.Moments, t.Visible} {
			writeRows(h, reflect.ValueOf(rows), asked)
		}
	}
	for _, cell := range cells {
		trials := min(cell.Trials, (fingerprintTrials+len(cells)-1)/len(cells))
		if cell.Settings.Observe > 0 { // trials with an observation period are long
			trials = 1
		}
		for trial := range trials {
			if _, err := run.Run(ctx, &cell, run.Options{Jobs: 1, Shard: [2]int{trial, cell.Trials}, Ended: write}); err != nil {
				return "", err
			}
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

// writeRows writes to w those fields of the rows that a data file would contain. It omits empty fields. So a
// new column changes a fingerprint only if the scenario has values in that column.
func writeRows(w io.Writer, rows reflect.Value, asked []string) {
	for _, row := range rows.Seq2() {
		for i := range row.NumField() {
			tag, value := row.Type().Field(i).Tag, row.Field(i)
			column := tag.Get("csv")
			empty := value.CanFloat() && math.IsNaN(value.Float()) || value.Kind() == reflect.String && value.Len() == 0
			if value.Type() == reflect.TypeFor[[]results.Counter]() {
				empty = value.Len() == 0
			}
			if !empty && column != "" && (tag.Get("asked") == "" || slices.Contains(asked, column)) {
				fmt.Fprintf(w, "%s=%v,", column, value)
			}
		}
		fmt.Fprintln(w)
	}
}
