package pool

// A tuner finds out whether fewer clusters have fewer disturbed trials. They do not if the cause is outside, for instance if the
// host of a virtual machine stalls all processes. So the tuner halves the number of clusters as an experiment, and keeps the lower
// number only if it has helped.
type tuner struct {
	limit, highest int     // present and greatest limit of the running clusters
	tolerated      float64 // share of disturbed attempts that starts no experiment

	current window
	before  *window // the window that has started the present experiment, or nil
}

// A window counts some consecutive attempts.
type window struct{ attempts, disturbed, mostClusters int }

func (w window) share() float64 { return float64(w.disturbed) / float64(w.attempts) }

const (
	windowSize = 20

	// With this share of disturbed attempts, one trial in 64 is disturbed in all its three attempts.
	toleratedShare = 0.25
)

func newTuner(limit int) tuner { return tuner{limit: limit, highest: limit, tolerated: toleratedShare} }

// add counts an attempt that has ended while some clusters were running.
func (t *tuner) add(clusters int, disturbed bool) {
	if clusters > t.limit { // the attempt began before the limit was lowered
		return
	}
	w := &t.current
	w.attempts++
	w.mostClusters = max(w.mostClusters, clusters)
	if disturbed {
		w.disturbed++
	}
	if w.attempts == windowSize {
		t.decide(*w)
		t.current = window{}
	}
}

// decide sets the limit after a full window.
func (t *tuner) decide(w window) {
	before := t.before
	t.before = nil
	switch {
	case before != nil && w.share() > before.share()*2/3: // the experiment has not helped
		t.limit = t.highest
		t.tolerated = before.share() + toleratedShare
	case w.share() > t.tolerated && w.mostClusters > 1:
		t.limit = w.mostClusters / 2
		t.before = &w
	case w.share() <= t.tolerated: // the cause may be over, or the experiment was lucky
		t.limit = min(t.highest, t.limit+(t.limit+1)/2)
	}
}
