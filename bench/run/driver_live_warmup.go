//go:build !js

package run

// warmUp runs the clients without faults for the warm-up time of the workload. Half of the operations are
// reads, so that a JVM compiles the code for both reads and writes.
func (w *liveWorker) warmUp() error {
	d := w.cell.Settings.Workload.Warmup + w.cell.Settings.Zab.JVMWarmup
	if d == 0 {
		return nil
	}
	warmup := *w.cell
	s := &warmup.Settings
	s.Faults = nil
	s.Observe, s.Limit = d, s.Limit+d
	s.Workload.Reads = 0.5
	return w.runUnmeasured(&warmup, -2)
}

// runUnmeasured runs a trial of a variant of the worker's cell.
func (w *liveWorker) runUnmeasured(variant *Cell, trial int) error {
	defer w.switchCell(w.cell)
	w.switchCell(variant)
	_, err := w.runOnce(trial)
	return err
}
