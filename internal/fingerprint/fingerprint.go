// Package fingerprint finds out in a short time whether this program still reproduces simulated results.
package fingerprint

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
	"raftzab/experiments"
	"raftzab/results"
)

// Of returns a hash of the events and rows of trial 0 of every reproducible cell of a scenario. It is
// empty if there are no such cells.
func Of(ctx context.Context, s *experiments.Scenario) (string, error) {
	h, asked, cells := sha256.New(), s.Asked(), 0
	for _, cell := range s.Cells {
		if results.RepeatOf(string(cell.Mode), cell.System) != results.Bytes {
			continue
		}
		cells++
		onlyFirst := [2]int{0, cell.Trials}
		_, err := run.Run(ctx, &cell, run.Options{Jobs: 1, Shard: onlyFirst, Ended: func(_ int, t *run.Told) {
			fmt.Fprintln(h, t.Checksum)
			for _, rows := range []any{t.Rows, t.Reads, t.Windows, t.Moments, t.Visible} {
				writeRows(h, reflect.ValueOf(rows), asked)
			}
		}})
		if err != nil {
			return "", err
		}
	}
	if cells == 0 {
		return "", nil
	}
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

// writeRows writes the fields that a data file has of some rows. It leaves out empty ones, so that a new
// column changes only the fingerprints of scenarios that fill it.
func writeRows(w io.Writer, rows reflect.Value, asked []string) {
	for _, row := range rows.Seq2() {
		for i := range row.NumField() {
			tag, value := row.Type().Field(i).Tag, row.Field(i)
			column := tag.Get("csv")
			empty := value.CanFloat() && math.IsNaN(value.Float()) || value.Kind() == reflect.String && value.Len() == 0
			if !empty && (tag.Get("asked") == "" || slices.Contains(asked, column)) {
				fmt.Fprintf(w, "%s=%v,", column, value)
			}
		}
		fmt.Fprintln(w)
	}
}
