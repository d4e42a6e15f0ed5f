//go:build !js

package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"raftzab/bench"
	"raftzab/bench/internal/meter"
	"raftzab/internal/catalog"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// Zab cannot transfer its leadership. So to place the first leader, the worker gives the wanted server the
// longest log, and then forces an election. This happens between two trials, and is not measured.

// maxHandovers limits the forced elections before one trial.
const maxHandovers = 5

// placeZabLeader gives a Zab ensemble the first leader of a trial. A warm-up gets that of the boot's first trial, because an
// election would replace the connections that it has warmed up.
func (w *liveWorker) placeZabLeader(trial int) error {
	if trial < 0 {
		trial = w.placement.FirstTrial
	}
	want := w.cell.firstLeader(trial)
	if !slices.Contains(w.waiter.Late, w.firstLeader) { // a server that cannot join would not win in the simulator either
		want = cmp.Or(want, w.firstLeader)
	}
	if want == protocols.None || w.protocol != "zab" {
		return nil
	}
	return w.installLeader(want)
}

// installLeader makes a server the leader of a Zab ensemble that is ready.
func (w *liveWorker) installLeader(want NodeID) error {
	if w.handler.sys == nil { // no trial has run on these servers
		w.handler.prepare(w.servers, -1, w.servers.Now())
	}
	for try := 0; w.ctx.Err() == nil; try++ {
		var leader NodeID
		if err := w.between(0, func(Time) { leader = w.handler.currentLeader() }); err != nil || leader == want {
			return err
		}
		if try == maxHandovers {
			return fmt.Errorf("server %d is not the leader after %d forced elections, as the scenario requires", want, try)
		}
		if leader != protocols.None {
			if err := w.handOver(leader, want); err != nil {
				return err
			}
		}
		if err := w.waitVerified(); err != nil {
			return err
		}
	}
	return nil
}

// handOver forces an election that the successor wins.
func (w *liveWorker) handOver(leader, successor NodeID) error {
	h, s := &w.handler, &w.cell.Settings
	w.waiter.Used(true)
	voters, observers := memberIDs(s)
	others := slices.DeleteFunc(slices.Concat(voters, observers), func(id NodeID) bool { return id == leader })
	var star [][]NodeID // the links of the successor, except to the leader
	for _, id := range others {
		star = append(star, []NodeID{successor, id})
	}
	timeout := Time(settings.ZabTimeout(&s.Zab))
	write := func(now Time) {
		id := h.meters.Probes.NextID(leader)
		h.submit(now, leader, bench.Request{Command: protocols.Command{ID: id, Op: kv.Put, Key: fenceKey(s), Size: 8,
			Value: meter.ValueOf(id)}})
	}
	serves := func(id NodeID) bool {
		status, ok := w.servers.Status(id)
		return ok && status.Active
	}
	began := w.servers.Now()
	for _, step := range []struct {
		groups [][]NodeID
		until  func() bool
		then   func(now Time)
		wait   Time
	}{
		// Only the successor receives a write.
		{append([][]NodeID{{leader, successor}}, star...), func() bool { return true }, write, timeout / 2},
		// The other servers can elect no leader, and all get the successor's vote.
		{star, func() bool { return !slices.ContainsFunc(others, serves) }, func(Time) {}, timeout / 4},
		// They complete the election.
		{[][]NodeID{others}, func() bool { return slices.ContainsFunc(others, serves) }, func(Time) {}, 0},
	} {
		if err := w.inject([]fault.Fault{{Kind: fault.Partition, Groups: step.groups}}); err != nil {
			return err
		}
		deadline := w.servers.Now() + timeout + Time(readyTimeout)
		for done := false; !done && w.ctx.Err() == nil && w.servers.Now() < deadline; {
			if err := w.between(runStep, func(Time) { done = step.until() }); err != nil {
				return err
			}
		}
		if err := w.between(step.wait, step.then); err != nil {
			return err
		}
	}
	repairs := []fault.Fault{{Kind: fault.Heal}}
	if w.cell.runtime() == catalog.JVM { // a JVM that has led would take over about 100 ms sooner in the trial
		repairs = w.restartFaults(leader, repairs)
	}
	if err := w.inject(repairs); err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	if len(voters) <= 3 {
		return nil
	}
	// Votes still wait in TCP's back-off, and would hold up those of the trial. With three voters, the old leader cannot
	// join before they have all arrived.
	return w.between(min(w.servers.Now()-began, s.Network.RTOMax.Time()), func(Time) {})
}
