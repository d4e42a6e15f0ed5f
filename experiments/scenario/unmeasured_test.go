package scenario

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckNamesWhatARunCannotMeasure(t *testing.T) {
	const (
		crash   = "fault = [{at = '2s', kind = 'crash', target = 'leader'}]\n"
		clients = "observe = '1s'\nworkload.clients = 1\n"
		request = "observe = '1s'\nrequest = [{at = '1s', to = 'leader', write = 1}]\n"
	)
	figure := func(measure, where string) string {
		return fmt.Sprintf("figure = [{name = 'f', mark = 'bar', measures = ['%s'], where = '%s'}]", measure, where)
	}
	rule := func(holds string) string {
		return fmt.Sprintf("claims = ['H1']\nverdict = [{claim = 'H1', main = true, says = 's', n = 1, holds = '%s'}]", holds)
	}
	const all, onlyRaft = `system == "raft" || system == "hashicorp"`, `system == "raft"`
	for _, c := range []struct{ mode, keys, want string }{
		{"live", crash + figure("mean(messages)", all), "figure f lacks messages for live hashicorp: its live servers"},
		{"live", crash + figure("share(bytes > 1)", all), "lacks bytes for live hashicorp"},
		{"live", crash + figure("mean(messages)", onlyRaft), ""},
		{"live", crash + figure("mean(raft.messages)", all), ""},
		{"sim", crash + figure("mean(messages)", all), ""},
		{"sim", clients + figure("mean(apply_lag_p50_ms)", all), "lacks apply_lag_p50_ms for sim hashicorp"},
		{"live", clients + figure("mean(apply_lag_p50_ms)", all),
			"rejected: no cell measures apply_lag_p50_ms: this metric is measured only in simulated"},
		{"live", crash + rule("mean(raft.bytes) > 1 || mean(hashicorp.bytes) > 1"), "the rule lacks bytes for live hashicorp"},
		{"live", crash + rule("mean(raft.bytes) > 1"), ""},
		{"sim", crash + "columns = ['wire_bytes']\n" + figure("mean(wire_bytes)", all), "rejected: only in live trials"},
		{"live", crash + "columns = ['wire_vote_bytes']\n" + figure("mean(wire_vote_bytes)", all),
			"rejected: only ZooKeeper has a port"},
		{"live", crash + "columns = ['bytes_by_type']\n" + figure("mean(bytes_pre_vote)", all), "lacks bytes_pre_vote for live hashicorp"},
		{"sim", crash + "columns = ['write_bytes']", "rejected: write_bytes stays empty for sim raft, sim hashicorp: it needs a"},
		{"live", "observe = '0s'", "they measure nothing"},
		{"sim", "observe = '0s'", ""},
		{"live", "probe.interval = '50ms'", ""},
		{"sim", request, ""},
	} {
		text := fmt.Sprintf("run = [{mode = %q, systems = ['raft', 'hashicorp'], trials = 1}]\ncluster.voters = 3\n%s", c.mode, c.keys)
		s, err := LoadText("x.toml", []byte(text), Options{})
		got := fmt.Sprint("rejected: ", err)
		if err == nil {
			got = s.Warnings().Error() + s.Advice().Error()
		}
		isAsWanted := (got == "") == (c.want == "") && (err != nil) == strings.HasPrefix(c.want, "rejected: ")
		if !strings.Contains(got, strings.TrimPrefix(c.want, "rejected: ")) || !isAsWanted {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, c.want)
		}
	}
}
