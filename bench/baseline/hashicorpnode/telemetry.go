package hashicorpnode

import "github.com/hashicorp/go-metrics"

// A sink receives the library's metrics. It runs in the goroutine that takes the measurement. The library
// records the metric commitTime right after it sets the commit index. It records the metric requestVote after
// it has answered a RequestVote.
type sink struct {
	metrics.BlackholeSink
	reporter *reporter
}

// installSink directs the library's metrics to r. The setting applies to the whole process.
func installSink(r *reporter) error {
	_, err := metrics.NewGlobal(&metrics.Config{FilterDefault: true}, &sink{reporter: r}) // no metric is filtered out
	return err
}

func (s *sink) AddSampleWithLabels(key []string, _ float32, _ []metrics.Label) {
	switch {
	case len(key) == 2 && key[1] == "commitTime":
		s.reporter.leaderCommitted()
	case len(key) == 3 && key[2] == "requestVote":
		s.reporter.voteAnswered()
	}
}
