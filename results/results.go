// Package results reads the directory that a run writes. README.md describes its files.
//
// The types are defined in raftzab/internal/results, whose documentation lists their fields:
//
//	go doc raftzab/internal/results Trial
package results

import "raftzab/internal/results"

// Data holds the contents of a results directory.
type Data struct {
	*results.Data
	Trials []Trial // the rows of all cells
}

type (
	// A Trial is one row of a trials file. The command raftzab columns describes its fields.
	Trial = results.Trial

	// A Summary holds the statistics of one column in one cell.
	Summary = results.Summary

	// A Column describes a field of Trial. Its Label is the text that figures show.
	Column = results.Column
)

// Load reads a results directory. If data files are missing, it returns the remaining data and an error that wraps
// fs.ErrNotExist.
func Load(dir string) (*Data, error) {
	d, err := results.Load(dir)
	if d == nil {
		return nil, err
	}
	return &Data{d, d.Trials.List()}, err
}

// ColumnOf returns the column with a name, such as "elect_ms". For an unknown name, the column's Name is empty.
func ColumnOf(name string) Column { return results.ColumnOf(name) }
