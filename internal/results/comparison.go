package results

import (
	"encoding/json"
	"math"
)

// A Comparison compares a live cell with the simulated cell that has the same case and swept values. Both
// cells have the same system, except that live ZooKeeper is compared with simulated Zab.
type Comparison struct {
	Case      string     `json:"case"`
	Swept     []Setting  `json:"swept,omitempty"`
	Live      string     `json:"live"`      // name of the live system
	Simulated string     `json:"simulated"` // name of the simulated system
	Measures  []Compared `json:"measures"`
}

// Compared compares one measure of a live and a simulated cell, in milliseconds. Censored trials count as
// larger than all measured values. A statistic is null if its value would come from a censored trial.
type Compared struct {
	Measure    string     `json:"measure"` // name of the column
	Live       Side       `json:"live"`
	Simulated  Side       `json:"simulated"`
	Difference Number     `json:"difference_ms"`         // live median minus simulated median
	Interval   *[2]Number `json:"interval_ms,omitempty"` // 95 % interval of Difference; a null end is unbounded
	Relative   Number     `json:"relative"`              // Difference divided by the simulated median
	KS         *KS        `json:"ks,omitempty"`          // nil unless both sides have at least 100 trials
}

// A Side describes the live or the simulated sample of a comparison.
type Side struct {
	N        int    `json:"n"` // number of trials, including censored trials
	Censored int    `json:"censored,omitempty"`
	Kept     int    `json:"kept,omitempty"` // disturbed trials that were accepted; see LiveRun.Kept
	Probed   bool   `json:"probed"`         // probes wrote from the warm-up on
	Median   Number `json:"median_ms"`
	Warning  string `json:"warning,omitempty"` // as in Summary

	Bounds  *[2]Number `json:"bounds,omitempty"`   // of the median, as in Evidence
	LeftOut int        `json:"left_out,omitempty"` // as in Summary
}

// KS is the result of a two-sample Kolmogorov-Smirnov test. Critical is the critical distance at the 5 %
// level for these sample sizes. Adjusted is the p-value of Distance, with Holm's correction for all tests of
// a run.
type KS struct {
	Distance float64 `json:"distance"`
	Critical float64 `json:"critical"`
	Adjusted float64 `json:"p_holm"`
}

// MarshalJSON encodes NaN and infinities as null.
func (n Number) MarshalJSON() ([]byte, error) {
	if x := float64(n); !math.IsNaN(x) && !math.IsInf(x, 0) {
		return json.Marshal(x)
	}
	return []byte("null"), nil
}

// UnmarshalJSON decodes a number. It decodes null as None.
func (n *Number) UnmarshalJSON(text []byte) error {
	var x *float64
	if err := json.Unmarshal(text, &x); err != nil {
		return err
	}
	*n = None
	if x != nil {
		*n = Number(*x)
	}
	return nil
}
