package results

import (
	"maps"
	"math"
	"reflect"

	"raftzab/internal/column"
	"raftzab/internal/column/states"
)

// A State says what is known of one value of a trial. The value lies between Low and High.
//
//   - An exact value has two equal ends. Both are +Inf for a latency that falls on a failed request.
//   - An unfinished measurement has a lower bound, and High is usually +Inf.
//   - If the trial has no value, both ends are NaN.
type State struct {
	Low, High float64
	Reason    string // why the value is not an exact number, or ""; docs/data.md lists the reasons
}

// State returns the state of a column. For a column of texts, only the reason has a meaning.
func (t *Trial) State(column string) State {
	if field, ok := numberFields[column]; ok && t.States == states.Complete { // statistics ask this millions of times
		if x := reflect.ValueOf(t).Elem().Field(field).Float(); !math.IsNaN(x) {
			return State{Low: x, High: x}
		}
		return State{math.NaN(), math.NaN(), states.NotMeasured}
	}
	if sum := sumOf(column); sum != "" {
		return t.stateOfPart(column, sum)
	}
	nan, inf := math.NaN(), math.Inf(1)
	list := t.States
	if _, reason := states.Find(list, states.Trial); reason != "" {
		return State{nan, nan, reason}
	}
	switch least, reason := states.Find(list, column); {
	case !math.IsNaN(least):
		_, high := ColumnOf(column).Range()
		return State{least, high, reason}
	case reason == states.FailedRequests:
		return State{inf, inf, reason}
	case reason == states.Unfinished, reason == states.FewRequests:
		low, high := ColumnOf(column).Range()
		return State{low, high, reason}
	case reason != "":
		return State{nan, nan, reason}
	}
	switch x := t.Value(column).(type) {
	case Number:
		if !x.isNone() {
			return State{Low: float64(x), High: float64(x)}
		}
	case string:
		if x != "" {
			return State{Low: nan, High: nan}
		}
	}
	if _, reason := states.Find(list, states.Election); reason != "" && isOfElection(column) {
		return State{nan, nan, reason}
	}
	return State{nan, nan, states.NotMeasured}
}

// numberFields is like trialFields, but has only the columns of type Number.
var numberFields = func() map[string]int {
	fields := maps.Clone(trialFields)
	maps.DeleteFunc(fields, func(name string, _ int) bool { return !columnsByName[name].Numeric })
	return fields
}()

// LeftOut returns why statistics leave the trial out: "no_leader" or "no_fault". It returns "" if the trial counts.
func (t *Trial) LeftOut() string {
	_, reason := states.Find(t.States, states.Trial)
	return reason
}

func isOfElection(name string) bool { return ColumnOf(name).Family == column.Election }

func (n Number) isNone() bool { return math.IsNaN(float64(n)) }
