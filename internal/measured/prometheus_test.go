package measured

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// histogramText returns a histogram with 100 values. Its median is 1.5 units, and its 99th percentile 4 units.
func histogramText(metric, labels string, unit float64) string {
	text := "# TYPE " + metric + " histogram\n"
	for i, bound := range []any{unit, 2 * unit, 4 * unit, 8 * unit, "+Inf"} {
		text += fmt.Sprintf("%s_bucket{%sle=\"%v\"} %d\n", metric, labels, bound, []int{20, 80, 99, 100, 100}[i])
	}
	return text + fmt.Sprintf("%s_sum{%s} %v\n%[1]s_count{%[2]s} 100\n", metric, labels, 160*unit)
}

const (
	wal       = "etcd_disk_wal_fsync_duration_seconds"
	peer      = "etcd_network_peer_round_trip_time_seconds"
	usePing   = "measure with ping"
	hundred   = ", 100 times in s, median 1.5 ms, 99th percentile 4 ms"
	gcSummary = `# TYPE go_gc_duration_seconds summary
go_gc_duration_seconds{quantile="0"} 1e-03
go_gc_duration_seconds{quantile="0.5"} 0.002
go_gc_duration_seconds{quantile="1"} 0.004
go_gc_duration_seconds_sum 0.022
go_gc_duration_seconds_count 10
`
)

var (
	walText  = histogramText(wal, "", 0.001)
	etcdPage = "# HELP up Whether it runs.\nup 1\n" + histogramText("etcd_snap_db_fsync_duration_seconds", "", 1) + walText + histogramText("etcd_request_bytes", "", 1) +
		histogramText(peer, `To="a",`, 0.001) + histogramText(peer, `To="b",`, 0.01) + gcSummary
)

var prometheusExamples = []example{
	{name: "fsync", text: etcdPage, purpose: Fsync, want: "Prometheus histogram, " + wal + hundred},
	{name: "pauses", text: etcdPage, purpose: Pause, warning: "is a guess",
		want: "Prometheus summary, go_gc_duration_seconds, 10 times in s, median 2 ms, 99th percentile 3.96 ms"},
	{name: "two peers", text: etcdPage, purpose: Delay, want: `has several series; specify one, for example samples(x, ` + peer + `{To="a"}), or use *`},
	{name: "one peer", text: etcdPage, reference: `samples(x, {To="a"})/2`, purpose: Delay,
		want: "Prometheus histogram, " + peer + `{To="a"}` + hundred, warning: usePing},
	{name: "exported probes", text: "time," + peer + "\n10:00:00,0.01\n10:00:30,0.03\n",
		reference: "samples(x)/2", purpose: Delay,
		want: "table, " + peer + ", 2 times in s, median 20 ms, 99th percentile 30 ms", warning: usePing},
	{name: "other round trips", text: histogramText("rtt_seconds", "", 0.001), reference: "samples(x)/2", purpose: Delay,
		want: "Prometheus histogram, rtt_seconds" + hundred},
	{name: "all peers", text: etcdPage, reference: `samples(x, *)`, purpose: Delay, want: "Prometheus histogram, " + peer + ", 200 times in s, median 3.391 ms, 99th percentile 38.95 ms", warning: "has round trips"},
	{name: "no obvious metric", text: etcdPage, want: "has several metrics; specify one, for example samples(x, etcd_snap_db_fsync_duration_seconds). It has etcd_snap_db_fsync_duration_seconds, " + wal + ", " + peer + ", go_gc"},
	{name: "no fsync", text: histogramText("commit_seconds", "", 1) + gcSummary, purpose: Fsync, want: "lacks the metric " + wal},
	{name: "no delay", text: walText + gcSummary, purpose: Delay, want: "has no metric of round trips; " + usePing},
	{name: "fsync of snapshots", text: histogramText("etcd_snap_fsync_seconds", "", 0.001) + gcSummary, purpose: Fsync,
		want: "lacks the metric " + wal},
	{name: "named", text: etcdPage, reference: "samples(x, " + wal + "_bucket)", want: "Prometheus histogram, " + wal + hundred},
	{name: "misspelled", text: etcdPage, reference: "samples(x, etcd_disk_wal_fsync_seconds)", want: "has no buckets or quantiles of etcd_disk_wal_fsync_seconds; the closest match is " + wal},
	{name: "another purpose", text: walText, purpose: Delay, want: "has no metric of round trips; " + usePing},
	{name: "another purpose, named", text: walText, reference: "samples(x, " + wal + ")", purpose: Delay,
		want: "Prometheus histogram, " + wal + hundred},
	{name: "servers", text: histogramText(wal, `instance="a",`, 0.001) + histogramText(wal, `instance="b",`, 0.001), want: "Prometheus histogram, " + wal + ", 200 times in s, median 1.5 ms, 99th percentile 4 ms"},
	{name: "two scrapes", text: walText + walText, want: "line 10: repeats the bucket of line 2"},
	{name: "OpenMetrics", text: "# UNIT w seconds\n" + strings.ReplaceAll(histogramText("w", "", 0.001), "0\n", `0 1767225600.5 # {id="7"} 0.3`+"\n") + "w_created 1767225000\n# EOF\n", want: "Prometheus histogram, w" + hundred},
	{name: "no unit", text: histogramText("w", "", 1), want: "names no unit of time for w; add the unit, for example samples(x, ms)"},
	{name: "unit in the scenario", text: histogramText("w", "", 1), reference: "samples(x, ms)", want: "Prometheus histogram, w, 100 times in ms, median 1.5 ms, 99th percentile 4 ms"},
	{name: "two units", text: walText, reference: "samples(x, ms)", want: "has " + wal + " in s, not in ms"},
	{name: "+Inf", text: "a_ms_bucket{le=\"2\"} 90\na_ms_bucket{le=\"+Inf\"} 100\n", want: "Prometheus histogram, a_ms, 100 times in ms, median 1.111 ms, 99th percentile 2 ms", warning: "has 10 of 100 times above its last bound"},
	{name: "only +Inf", text: "a_ms_bucket{le=\"2\"} 0\na_ms_bucket{le=\"+Inf\"} 100\n", want: "line 2: all times are above the last bound"},
	{name: "falling counts", text: strings.Replace(walText, " 99\n", " 9\n", 1), want: "line 4: the cumulative count 9 is below the 80 of line 3"},
	{name: "coarse", text: strings.Replace(walText, "0.16", "0.11", 1), want: "Prometheus histogram, " + wal + hundred, warning: "has a mean of 1.1 ms by its _sum"},
	{name: "cut off", text: walText[:strings.Index(walText, "} 99")], want: "line 4: " + wal + " lacks a valid value"},
	{name: "another metric is cut off", text: walText + `a_bucket{le="1`, want: "Prometheus histogram, " + wal + hundred, warning: "not a sample, and is not used: line 9"},
	{name: "only names", text: `a_bucket{le="1"}`, want: "names Prometheus metrics, but lacks their values"},
	{name: "ZooKeeper", text: "fsynctime{quantile=\"0.5\",} 2.0\nfsynctime_count 7.0\nfsynctime_sum 14.0\n", purpose: Fsync, want: "Prometheus summary, fsynctime, 7 times in ms, median 2 ms, 99th percentile 2 ms", warning: "lacks the longest 50%"},
	{name: "idle", text: "fsynctime{quantile=\"0.5\",} NaN\n", want: "has no measurement in fsynctime"},
	{name: "only a mean", text: "# TYPE a_seconds summary\na_seconds_sum 1\na_seconds_count 2\n", want: "has Prometheus metrics, but no bucket"},
}

func TestPrometheus(t *testing.T) { checkExamples(t, prometheusExamples) }

func TestTheChoiceOfAPeerRecommendsPing(t *testing.T) {
	_, err := Read(Reference{File: "x"}, etcdPage, Delay)
	if !errors.As(err, new(*AmbiguousError)) || !strings.Contains(err.Error(), usePing) {
		t.Errorf("got the error %v, want a choice of series that recommends ping", err)
	}
}

func FuzzPrometheus(f *testing.F) { fuzzSamples(f, prometheusExamples) }
