//go:build !js

package run

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"raftzab/bench/live/adapter"
	"raftzab/bench/safety"
	"raftzab/internal/machine/limit"
)

// names returns the names for proofs and evidence.
func (w *liveWorker) names() safety.Names {
	names := safety.Numbers()
	if c, ok := w.servers.(*adapter.Cluster); ok {
		names = c.Names()
	}
	names.Client = func(session uint32) string { return clientName(&w.cell.Settings, session) }
	return names
}

// reportRecord completes the record of a trial that has ended with the given error, and passes it to Options.Recorded.
func (w *liveWorker) reportRecord(err error) {
	h, receive := &w.handler, w.cell.recorded
	r := h.record
	h.record, w.lastRecord = nil, r
	if receive == nil || w.ctx.Err() != nil {
		return
	}
	if limit.IsOutOfFiles(err) && r.Violation == nil { // the trial is no evidence against the servers
		return
	}
	r.End = w.servers.Now()
	if c, ok := w.servers.(*adapter.Cluster); ok {
		r.Startup = c.Startup
	}
	if err != nil && r.Violation == nil {
		r.Failure = err.Error()
	}
	if r.Failure != "" {
		r.Names = w.names()
		if r.Ops == nil {
			r.Ops = h.safety.Operations()
		}
		for id := 1; id <= w.cell.Settings.Cluster.Servers(); id++ {
			r.Output = append(r.Output, w.outputOf(id))
		}
	}
	receive(r)
}

// outputOf returns the end of a server's log.
func (w *liveWorker) outputOf(id int) []byte {
	file, err := os.Open(filepath.Join(w.dir, fmt.Sprintf("node%d.log", id)))
	if err != nil {
		file, err = os.Open(filepath.Join(w.dir, fmt.Sprintf("server%d.log", id))) // of ZooKeeper
	}
	if err != nil { // the server has never started
		return nil
	}
	defer file.Close()
	file.Seek(-safety.MaxOutput, io.SeekEnd) // fails if the file is shorter
	text, _ := io.ReadAll(io.LimitReader(file, safety.MaxOutput))
	return text
}
