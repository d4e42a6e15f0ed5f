package conclusion

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/describe"
)

// A quantity is one panel of a main question.
type quantity struct {
	Name, Unit string
	Heading    string // of its column in the report
	when       string // tells it from the other quantity of its question, before a space

	selects func(*settings.Settings) bool // recognizes its panel; nil if the question has only one
}

func hasCrash(s *settings.Settings) bool {
	return slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Kind == fault.Crash })
}

func hasSilentFailure(s *settings.Settings) bool { return len(s.Faults) > 0 && !hasCrash(s) }

// A topic has the wording of a main question.
type topic struct {
	quantities        []quantity
	verb, comparative string // of the system with the lower time, or the higher share
	condition         func(*settings.Settings) string
}

var topics = map[string]topic{
	"failover": {
		quantities: []quantity{
			{Name: "Failover after a crash", Unit: "ms", Heading: "crash", when: "after a crash ", selects: hasCrash},
			{Name: "Failover, silent failure", Unit: "ms", Heading: "silent", when: "after a silent failure ", selects: hasSilentFailure},
		},
		verb:        "recovers",
		comparative: "faster",
		condition:   func(s *settings.Settings) string { return "a " + raftTimeout(s) + " timeout" },
	},
	"election-rounds": {
		quantities:  []quantity{{Name: "Elections with split votes", Unit: "%", Heading: "more than one round"}},
		verb:        "splits votes",
		comparative: "more often",
		condition: func(s *settings.Settings) string {
			return "a " + raftTimeout(s) + " timeout and a " + delay(s) + " delay"
		},
	},
	"stale-reads": {
		quantities:  []quantity{{Name: "Read staleness window", Unit: "ms", Heading: "staleness window"}},
		verb:        "serves fresh follower reads",
		comparative: "sooner",
		condition: func(s *settings.Settings) string {
			return fmt.Sprintf("%s writes/s at the leader and a %s delay", number.Format(s.Workload.Rate*(1-s.Workload.Reads)), delay(s))
		},
	},
}

func raftTimeout(s *settings.Settings) string { return describe.Timeout(s, "raft", "raft") }

func delay(s *settings.Settings) string { return settings.TimeInWords(s.Network.Delay.String()) }

// An Answer answers a main question at the setting at which real servers run.
type Answer struct {
	First        Sentence // compares our Raft with our Zab, and hashicorp/raft with ZooKeeper
	Second       Sentence // says where the order of our implementations reverses; can be empty
	Setting      string
	Measurements []Measurement // nil if the question is unanswered
	Warnings     []warning.Warning

	topic topic
	data  *results.Data
}

// AnswerOf returns the answer of a main scenario. If the scenario lacks its numbers, the sentence says so.
func AnswerOf(s Scenario) *Answer {
	name := s.Data.Manifest.Scenario
	a := &Answer{topic: topics[name], data: s.Data}
	for _, q := range a.topic.quantities {
		p := s.Question.panelOf(q)
		if p != nil {
			a.Measurements = append(a.Measurements, measure(q, p))
		}
	}
	if a.Measurements == nil {
		why := "lacks the trials for an answer"
		if analysis.WasStopped(s.Data) {
			why = "was interrupted before it had an answer"
		}
		a.First = plain("The scenario " + name + " " + why + ".")
		return a
	}
	p := a.Measurements[0].panel
	at := p.settingsAt(p.RealPosition())
	a.Setting = fmt.Sprintf("Timeout %s (Raft) and %s (Zab), %d servers, one-way delay %s.",
		raftTimeout(at), describe.Timeout(at, "zab", "zab"), at.Cluster.Voters, delay(at))
	a.First = slices.Concat(plain("With "+a.topic.condition(at)+", "), a.compare())
	a.Second = a.secondSentence()
	a.Warnings = s.Question.Warnings
	return a
}

// panelOf returns the panel that has the points of a quantity, or nil. The question can be nil.
func (q *Question) panelOf(wanted quantity) *Panel {
	for i := 0; q != nil && i < len(q.Panels); i++ {
		p := &q.Panels[i]
		at := p.settingsAt(p.RealPosition())
		if at != nil && (wanted.selects == nil || wanted.selects(at)) {
			return p
		}
	}
	return nil
}

// settingsAt returns the settings at a position, or nil if it has no point. It prefers those of Zab, which have the matched tick.
func (p *Panel) settingsAt(x float64) *settings.Settings {
	point := cmp.Or(p.Point("zab", live, x), p.Point("zab", simulated, x))
	for _, series := range p.Series {
		point = cmp.Or(point, p.Point(series.System, series.Mode, x))
	}
	if point == nil {
		return nil
	}
	return settings.Of(point.Cell)
}
