package run

import "raftzab/internal/settings"

// addIdleRun completes a stored trial that ran twice, so that raftzab data can restore its file and raftzab verify can check it.
func (r *runner) addIdleRun(result *TrialResult, trial int) error {
	idle := *r.cell
	idle.RanTwice, idle.Settings.Probe = false, settings.Probe{}
	_, err := Run(r.ctx, &idle, Options{Jobs: 1, Shard: [2]int{trial, idle.Trials}, Ended: func(_ int, first *TrialResult) {
		result.Rows, result.Breaches = append(first.Rows, result.Rows...), append(first.Breaches, result.Breaches...)
		result.Checksum += first.Checksum
	}})
	return err
}
