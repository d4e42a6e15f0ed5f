package controls

import (
	"cmp"
	"fmt"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// checkKnowledge lets one follower lose power, or isolates it. The other servers get nothing from it in both cases, so they
// must do the same, also after a further fault.
func checkKnowledge(d *draw) error {
	const silentAt = 9 * time.Second
	f := d.newFile().with(file{"cluster.voters": 5, "warmup": silentAt, "observe": 12 * time.Second})
	if d.chance(50) {
		f["probe.interval"] = 100 * ms
	}
	system := pick(d, "raft", "zab", "zookeeper", "etcd", "etcd")
	next := table{"kind": pick(d, "stop", "stop", "crash", "power-off", "remove"), "target": "leader", "at": silentAt + pick(d, ms, 100*ms, 3*time.Second, 7*time.Second)}
	if system == "zookeeper" && next["kind"] == "remove" {
		next["kind"] = "stop"
	}
	f = f.of(system, 1).with(file{"cluster.leader_first": true})
	silent := pick(d, 2, 2, 3, 5)
	var files [2]file
	var steps [2][]string
	for i, kind := range []string{"power-off", "isolate"} {
		files[i] = f.with(file{"fault": []table{{"kind": kind, "target": node(silent), "at": silentAt}, next}})
		var err error
		steps[i], err = stepsOfOthers(files[i])
		if err != nil {
			return err
		}
	}
	for i := range max(len(steps[0]), len(steps[1])) {
		if off, isolated := stepAt(steps[0], i), stepAt(steps[1], i); off != isolated {
			return biasf([]*sample{{file: files[0]}, {file: files[1]}}, "after a power-off comes %q, but after an isolation %q", off, isolated)
		}
	}
	return nil
}

func stepAt(steps []string, i int) string {
	if i < len(steps) {
		return steps[i]
	}
	return "the end"
}

// stepsOfOthers returns what the servers send and believe after the first fault, without the target of that fault.
func stepsOfOthers(f file) (steps []string, err error) {
	cell, err := f.cell()
	if err != nil {
		return nil, err
	}
	var silent protocols.NodeID
	_, _, _, err = run.Replay(cell, 0, func(e *trace.Event) {
		switch {
		case e.Kind == trace.Fault && len(e.Fault.Nodes) > 0:
			silent = cmp.Or(silent, e.Fault.Nodes[0])
		case silent != protocols.None && e.Node != silent && (e.Kind == trace.Message || e.Kind == trace.Changed || e.Kind == trace.Stop):
			steps = append(steps, fmt.Sprintf("%v %s", time.Duration(e.At), e))
		}
	})
	if err == nil && len(steps) == 0 {
		err = fmt.Errorf("the trace has no step after the first fault\n\n%s", f)
	}
	return steps, err
}
