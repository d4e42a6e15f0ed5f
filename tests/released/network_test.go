package released_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// Without its network and back-off cap, a live cell would still load, but its trials would be attributed to other
// conditions. Commands that rewrite the manifest and run.json must keep both.
func TestReleasedCellsKeepTheirNetworkAndBackoffCap(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.relayCap > 0 }, func(t *testing.T, r release) {
		dir := r.path(t, "results")
		r.checkRelay(t, "as stored", filepath.Join(dir, "live"))

		r.mustStillRun(t, "run", r.path(t, "scenarios/live.toml"), "--network", "relay", "--keep-live", "--force", "--out", dir)
		r.checkRelay(t, "after run --keep-live", filepath.Join(dir, "live"))

		r.mustStillRun(t, "merge", r.path(t, "shards/1"), r.path(t, "shards/2"), "--out", dir)
		r.checkRelay(t, "after merge", filepath.Join(dir, "shards"))
	})
}

// Trials on hosts would otherwise pass for trials on one machine, without the real delay and the clock error.
func TestReleasedRunOnHostsKeepsItsHosts(t *testing.T) {
	need.Slow(t)
	eachReleaseWith(t, func(r release) bool { return r.hosts != nil }, func(t *testing.T, r release) {
		dir := r.path(t, "results/hosts")
		caption := filepath.Join(dir, "figures", "medians.txt")
		delays := regexp.MustCompile(`[\d.-]+ ms`).FindAllString(string(clitest.Read(t, caption)), -1)
		r.mustStillRun(t, "plot", dir)
		redrawn := string(clitest.Read(t, caption))
		for _, text := range append(delays, fmt.Sprint(len(r.hosts), " hosts")) {
			if !strings.Contains(redrawn, text) {
				r.reportBreak(t, "the caption lacks %q: %s", text, redrawn)
			}
		}
		d := clitest.Load(t, dir)
		for i := range d.Run.Cells {
			var names []string
			for _, host := range d.OriginOf(&d.Run.Cells[i]).Hosts {
				names = append(names, host.Name)
			}
			if !slices.Equal(names, r.hosts) {
				r.reportBreak(t, "%s ran on the hosts %q, want %q", d.Run.Cells[i].System, names, r.hosts)
			}
		}
	})
}

// checkRelay checks that the live cell in dir ran on the relay with the release's back-off cap.
func (r release) checkRelay(t *testing.T, when, dir string) {
	t.Helper()
	d := clitest.Load(t, dir)
	i := slices.IndexFunc(d.Manifest.Cells, func(c results.Cell) bool { return c.Mode == "live" })
	j := slices.IndexFunc(d.Run.Cells, func(c results.CellRun) bool { return c.Mode == "live" })
	if i < 0 || j < 0 {
		r.reportBreak(t, "%s, the live cell is missing", when)
		return
	}
	cell, origin := &d.Manifest.Cells[i], d.OriginOf(&d.Run.Cells[j])
	if !cell.Relay || cell.OnLoopback() || origin.Network != results.OnRelay {
		r.reportBreak(t, "%s, the cell has relay = %t and the network %q, want the relay", when, cell.Relay, origin.Network)
	}
	if origin.RTOMaxMS != float64(r.relayCap.Milliseconds()) {
		r.reportBreak(t, "%s, the cell has rto_max_ms = %v, want %v", when, origin.RTOMaxMS, r.relayCap)
	}
	if requested, effective := warning.In(d.Data).BackoffCap(warning.IDOf(cell)); requested != r.relayCap || effective != r.relayCap {
		r.reportBreak(t, "%s, the cell requested the cap %v and ran with %v, want %v for both", when, requested, effective, r.relayCap)
	}
}
