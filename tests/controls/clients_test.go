package controls

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

func TestClientsAreEvenAndStopConnecting(t *testing.T) {
	for seed := range uint64(8) {
		if err := errors.Join(checkEvenClients(newDraw(seed, 1)), checkDialTimeout(newDraw(seed, 1))); err != nil {
			t.Error(err)
		}
	}
}

// checkEvenClients counts the readers of each server at the end of a trial, in which up to two servers have failed or left.
func checkEvenClients(d *draw) error {
	const voters, observers, start = 5, 4, 9 * time.Second
	attach := pick(d, "any", "followers", "observers")
	suitable := map[string]int{"any": voters + observers, "followers": voters - 1, "observers": observers}[attach]
	clients := 20 + d.IntN(20)
	f := d.newFile().with(file{"cluster.voters": voters, "cluster.observers": observers, "cluster.leader": node(1),
		"warmup": start, "observe": 5 * time.Second, "workload.attach": attach, "workload.reads": 1.0,
		"workload.clients": clients, "workload.rate": 5 * clients, "workload.arrivals": "constant"})
	targets := pick(d, []int{2, 3}, []int{5, 3})
	if attach == "observers" {
		targets = pick(d, []int{6, 7}, []int{9, 7})
	}
	var faults []table
	for i, id := range targets[:d.IntN(3)] {
		at := start + time.Duration(i)*500*ms
		faults = append(faults, table{"kind": pick(d, "crash", "power-off", "remove"), "target": node(id), "at": at})
		f["fault"] = faults
	}
	f = f.of(pick(d, "raft", "zab", "etcd"), 1)
	requests, err := f.events(trace.Request)
	if err != nil {
		return err
	}
	serverOf := map[uint32]protocols.NodeID{}
	for _, e := range requests {
		if strings.HasPrefix(e.Text, "get") && time.Duration(e.At) > start+4*time.Second {
			serverOf[e.Client] = e.Node
		}
	}
	readers := map[protocols.NodeID]int{}
	for _, id := range serverOf {
		readers[id]++
	}
	counts := slices.Collect(maps.Values(readers))
	if len(counts) != suitable-len(faults) || slices.Max(counts) > slices.Min(counts)+1 {
		return biasf([]*sample{{file: f}}, "the readers by server are %v", readers)
	}
	return nil
}

// checkDialTimeout sends the first request of a client to a machine without power.
func checkDialTimeout(d *draw) error {
	const start = 9 * time.Second
	delay := pick(d, ms, 100*ms, 200*ms)
	f := d.newFile().with(file{"cluster.leader": node(1), "warmup": start, "observe": time.Second, "clients.delay": delay,
		"fault":   []table{{"kind": "power-off", "target": node(2), "at": start}},
		"request": []table{{"at": start + ms, "to": node(2), "write": 1}}})
	f = f.of(pick(d, "raft", "zab", "etcd", "zookeeper"), 1)
	replies, err := f.events(trace.Reply)
	if err != nil {
		return err
	}
	timeout := max(250*ms, 2*delay+50*ms)
	for _, e := range replies {
		if e.Node == 2 && strings.Contains(e.Text, "refused") && time.Duration(e.At) == start+ms+timeout {
			return nil
		}
	}
	return biasf([]*sample{{file: f}}, "the request is not refused after %v", timeout)
}

// events returns the events of one kind in the first trial.
func (f file) events(kind trace.Kind) (all []trace.Event, err error) {
	cell, err := f.cell()
	if err != nil {
		return nil, err
	}
	_, _, _, err = run.Replay(cell, 0, func(e *trace.Event) {
		if e.Kind == kind {
			all = append(all, *e)
		}
	})
	return all, err
}
