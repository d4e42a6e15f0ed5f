package tune

import (
	"math"
	"slices"
	"strings"

	"raftzab/internal/text/number"
)

// A Report is the result of Run. docs/reference/formats.md describes its JSON form.
type Report struct {
	For       string     `json:"for"`
	System    string     `json:"system"` // what was simulated, in words
	Inputs    []Input    `json:"inputs"`
	Premises  Premises   `json:"premises"`
	Settings  []Outcome  `json:"settings"` // by rising timeout
	Latency   []Latency  `json:"latency"`
	Warnings  []string   `json:"warnings"` // about the files, the flags and the dangers of the change
	Diagnosis Diagnosis  `json:"diagnosis"`
	Questions []Question `json:"questions"`
	Rule      string     `json:"rule"` // how the table leads to the choice
	Steps     []Step     `json:"steps"`
	Notes     []string   `json:"notes"`  // begin with the warnings
	Reason    string     `json:"reason"` // why the setting is recommended
	Syntax    string     `json:"syntax"` // where the lines belong
	Lines     []string   `json:"lines"`

	UnknownTool bool     `json:"unknown_tool,omitempty"` // the steps have only values, because the tool that applies them is unknown
	Live        *Check   `json:"live"`
	Scenarios   []string `json:"scenarios"`
	Figure      string   `json:"figure"`
	Details     string   `json:"details"` // path of the file with the whole report
}

// An Input describes a measurement or an assumption.
type Input struct {
	Flag    string `json:"flag"`
	Text    string `json:"text"`
	Assumed bool   `json:"assumed"`
}

// An Outcome holds the predictions for one setting.
type Outcome struct {
	setting    setting
	unmeasured bool // as in response

	TimeoutMS   float64 `json:"timeout_ms"`
	HeartbeatMS float64 `json:"heartbeat_ms"`
	Present     bool    `json:"present"`
	Recommended bool    `json:"recommended"`
	Unstable    bool    `json:"unstable"` // some elections did not end, so all numbers are lower limits

	FailoverMS Estimate `json:"failover_ms"` // mean time from a silent failure until a write succeeds
	Elections  Estimate `json:"elections_per_day"`

	FailoverTrials    Trials   `json:"failover_trials"`
	FailoverP95MS     float64  `json:"failover_p95_ms"`
	Goal              string   `json:"goal"`                       // for --max-failover: met, missed or undecided, by the interval
	SafePauseMS       float64  `json:"safe_pause_ms"`              // a longer pause of the leader can cause an election
	MeasuredElections *float64 `json:"measured_elections_per_day"` // without assumed stalls; nil if no cause is measured

	// These are seconds per year. The last three add up to the first.
	Downtime      Estimate `json:"downtime_s"`
	FromFailures  float64  `json:"failures_s"`
	FromElections float64  `json:"elections_s"`
	FromWaiting   float64  `json:"waiting_s"`

	// These are the worst cases over the ranges of all assumptions, with the noise of the simulation.
	MostElections float64 `json:"most_elections_per_day"`
	WorstRatio    float64 `json:"worst_ratio"` // downtime, divided by that of the present setting

	Excluded string `json:"excluded"` // why the setting is not considered, or ""
}

// Trials counts the trials behind a number.
type Trials struct {
	Exact      int `json:"exact"`
	Unfinished int `json:"unfinished"`
	LeftOut    int `json:"left_out"`
}

// FormatFailover formats one of the outcome's failover times. With unfinished trials, it is a lower bound.
func (o *Outcome) FormatFailover(ms float64) string {
	switch {
	case o.unmeasured:
		return number.Unknown
	case o.FailoverTrials.Unfinished > 0:
		return number.Bounded(ms/1000, math.Inf(1), 3) + " s"
	}
	return FormatMilliseconds(ms)
}

// A Question names an unknown input that can change the advice.
type Question struct {
	Flag    string `json:"flag"`
	Text    string `json:"text"`
	Command string `json:"command"` // measures the input; "" if the user knows it

	why string // beginning of Text
}

// because puts a reason before the text of a question.
func (q Question) because(why string) Question {
	q.why = why + " "
	q.Text = q.why + q.Text
	return q
}

// Action returns what the user can do, without the reason. The reason can have assumed numbers.
func (q Question) Action() string { return strings.TrimPrefix(q.Text, q.why) }

// Present returns the outcome of the present setting.
func (r *Report) Present() *Outcome {
	return &r.Settings[slices.IndexFunc(r.Settings, func(o Outcome) bool { return o.Present })]
}

// Recommended returns the outcome of the recommended setting.
func (r *Report) Recommended() *Outcome {
	return &r.Settings[slices.IndexFunc(r.Settings, func(o Outcome) bool { return o.Recommended })]
}
