package measured

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	mtrReport = `Start: 2026-01-05T10:00:00+0000
HOST: db1             Loss%   Snt   Last   Avg  Best  Wrst StDev
  1.|-- 192.0.2.1      0.0%   200    0.4   0.5   0.3   1.9   0.2
  2.|-- ???           100.0   200    0.0   0.0   0.0   0.0   0.0
  3.|-- 203.0.113.9    1.5%   200   40.0  40.0  40.0  40.0   0.0
`
	jvmLog = `[0.010s][info][gc] Using G1
[9.000s][info][gc,start] GC(0) Pause Young (Normal) (G1 Evacuation Pause)
[9.010s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(256M) 10.000ms
[50.000s][info][gc] GC(1) Concurrent Mark Cycle 900.000ms
[60.010s][info][gc] GC(1) Pause Remark 24M->4M(256M) 30,000ms
`
	java8Log = `1.000: [GC (Allocation Failure) [ParNew: 9K->1K(9K), 0.0090000 secs] 9K->2K(99K), 0.0100000 secs] [Times: user=0.02 sys=0.00, real=0.01 secs]
2.000: [GC concurrent-mark-end, 0.9000000 secs]
61.000: [Full GC (Ergonomics)  9K->2K(99K), 0.0300000 secs]
`
	etcdLog = `{"level":"warn","ts":"2026-01-05T10:00:00.1Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.5s","expected-duration":"1s"}
{"level":"warn","ts":"2026-01-05T10:00:01.1Z","msg":"apply request took too long","took":"9s"}
2026-01-05 10:01:00.000000 W | wal: sync duration of 2.5s, expected less than 1s
`
	zooKeeperLog = `2026-01-05 10:00:00,120 [myid:1] - INFO  [main:QuorumPeer@12] - peer /192.0.2.2:3888 has timeout=4000ms
2026-01-05 10:00:10,120 - WARN  [SyncThread:1:FileTxnLog@321] - ` + slowWrite + `1500ms which will adversely effect
java.io.EOFException: null
[2026-01-05 10:01:00,120] WARN ` + slowWrite + `2500ms which will adversely effect operation latency.File size is 67108880 bytes.
`
	slowWrite  = "fsync-ing the write ahead log in SyncThread:1 took "
	twoSyncs   = "log of ZooKeeper, slow syncs, 2 times in ms, median 2000 ms, 99th percentile 2500 ms"
	safepoints = `[1000000000ns] Safepoint "ZMarkStart", Time since last: 9 ns, At safepoint: 8 ns, Total: 10000000 ns
[61000000000ns] Safepoint "ZMarkEnd", Time since last: 9 ns, At safepoint: 8 ns, Total: 30000000 ns, Threads: 1 runnable, 9 total
`
	noPauses  = "is the log of a JVM, but has no pause, as with ZGC's -Xlog:gc; start the JVM with -Xlog:safepoint"
	twoPauses = "2 times in ms, median 20 ms, 99th percentile 30 ms"
	unknown   = "has an unknown format; the known ones are"
)

var formatExamples = []example{
	{name: "mtr", text: mtrReport, purpose: Delay, warning: "only the summary of mtr",
		want: "mtr, 203.0.113.9, 197 times in ms, median 40 ms, 99th percentile 40 ms, 3 lost (1.5%)"},
	{name: "mtr without an answer", text: mtrReport[:strings.Index(mtrReport, "  3.")], want: "line 4: the last hop did not answer"},
	{name: "mtr of two hosts", text: mtrReport + strings.ReplaceAll(mtrReport, "113.9", "113.8"), want: "has several hosts"},
	{name: "JVM", text: jvmLog, want: "log of a JVM, collector, " + twoPauses},
	{name: "Java 8", text: java8Log, want: "log of a JVM, collector, " + twoPauses},
	{name: "safepoints", text: jvmLog + `[61.000s][info][safepoint] Safepoint "Cleanup", At safepoint: 9 ns, Total: 5000000 ns`,
		want: "log of a JVM, safepoints, 1 time in ms, median 5 ms, 99th percentile 5 ms"},
	{name: "etcd", text: etcdLog, want: "log of etcd, slow syncs, 2 times in s, median 2000 ms, 99th percentile 2500 ms", warning: "lacks all syncs below 1 s"},
	{name: "ZooKeeper", text: zooKeeperLog, purpose: Fsync, want: twoSyncs,
		warning: "lacks all syncs below fsync.warningthresholdms"},
	{name: "ZooKeeper, cut off", text: zooKeeperLog + slowWrite + "31", want: twoSyncs,
		warning: "without a time, which are not used: line 5"},
	{name: "two ZooKeepers", text: strings.Replace(zooKeeperLog, "in SyncThread:1", "in SyncThread:2", 1), want: twoSyncs,
		warning: "several servers"},
	{name: "syncs beside safepoints", text: zooKeeperLog + safepoints, purpose: Fsync,
		want: twoSyncs, warning: "lacks all syncs"},
	{name: "safepoints beside syncs", text: zooKeeperLog + safepoints, purpose: Pause,
		want: "log of a JVM, safepoints, " + twoPauses},
	{name: "safepoints of Java 11", want: "log of a JVM, safepoints, 1 time in ms, median 5 ms, 99th percentile 5 ms",
		text: "Total time for which application threads were stopped: 0.0050000 seconds, Stopping threads took: 0.1 s"},
	{name: "ZGC", text: "[2.000s][info][gc] GC(0) Garbage Collection (Warmup) 90M(90%)->50M(50%)\n", want: noPauses},
	{name: "generational ZGC", text: "GC(4) Minor Collection (Allocation Rate) 90M(90%)->50M(50%) 0.120s\n", want: noPauses},
	{name: "no collection yet", text: "[0.010s][info][gc] Using G1\n", want: noPauses},
	{name: "phases of ZGC", want: "log of a JVM, collector, " + twoPauses,
		text: "GC(4) y: Pause Mark Start 10.000ms\nGC(4) O: Pause Mark End 30.000ms\n" +
			"GC(4) Major Collection (Timer) 9M(9%)->5M(5%) 0.9s\n"},
	{name: "Shenandoah", want: "log of a JVM, collector, " + twoPauses,
		text: "GC(0) Pause Init Mark (unload classes) 10.000ms\nGC(0) Concurrent marking 900.000ms\n" +
			"GC(0) Pause Final Mark 30.000ms\n"},
	{name: "a collector as a title", text: "Using G1\npause_ms\n10\n30\n", want: "table, pause_ms, " + twoPauses},
	{name: "DataFrame", text: "   pause_ms\n0      10.0\n1      30.0\n\n[2 rows x 1 columns]\n", want: "table, pause_ms, " + twoPauses},
	{name: "wide DataFrame", text: "   seq  pause_ms\n0    1      10.0\n1    2      30.0\n", want: "table, pause_ms, " + twoPauses},
	{name: "Series", text: "0    10.0\n1    30.0\nName: pause_ms, dtype: float64\n", want: "table, " + twoPauses},
	{name: "shortened DataFrame", text: "    pause_ms\n0       10.0\n..       ...\n99      30.0\n\n[100 rows x 1 columns]\n",
		want: "table, pause_ms, " + twoPauses, warning: "lacks the rows that pandas left out in line 3"},
	{name: "count of rows", text: " pause_ms\n----------\n  10\n  30\n(2 rows)\n", want: "table, pause_ms, " + twoPauses,
		warning: "text below the table"},
	{name: "column of hosts", text: "host_name,pause_ms\ndb_a,10\ndb_b,30\n", want: "table, pause_ms, " + twoPauses,
		warning: "not used: host_name"},
	{name: "column of timestamps", text: "timestamp pause_ms\n2026-01-05T10:00:00Z 10\n2026-01-05T10:00:01Z 30\n", want: "table, pause_ms, " + twoPauses},

	{name: "prose", text: "Dear colleague,\nthe cluster was slow on 3 days.\nWhat can we do?\n", want: unknown},
	{name: "ioping", text: strings.Repeat("4 KiB <<< . (ext4 /dev/sda1): request=1 time=1.2 ms\n", 3), want: unknown},
	{name: "another log", text: strings.Repeat("2026-01-05 10:00:00,123 [main] - WARN the disk of server 2 took 1200 ms\n", 3),
		want: unknown},
	{name: "mntr", want: unknown,
		text: "zk_version\t3.6.1, built on 04/21/2020\nzk_server_state\tleader\nzk_avg_latency\t0.39\nzk_uptime\t5676\nzk_max_fsynctime\t15\n"},
	{name: "srvr", text: "Mode: leader\nReceived: 12\nSent: 11\nConnections: 1\nOutstanding: 0\n", want: unknown},
	{name: "a configuration", text: "tickTime=2000\nsyncLimit=5\n", want: unknown},

	{name: "fio, cut off", text: fioSyncs[:strings.Index(fioSyncs, "| 99.00")], want: "fio, sync, times in µs, median 2 ms, 99th percentile 21.55 ms",
		warning: "no percentile between 50% and the maximum"},
	{name: "fio with fdatasync", text: fioWrites + fioSyncs + " issued rwts: total=0,1000,0,0 short=999,0,0,0\n",
		want: "fio, wal sync, 999 times in µs, median 2 ms, 99th percentile 8 ms"},
	{name: "a country", text: "eu_to_us\n10\n30\n", want: "table, eu_to_us, 2 times in µs, median 0.02 ms, 99th percentile 0.03 ms", warning: `"us" counts as`},
	{name: "a country and a unit", text: "eu_to_us\n10\n30\n", reference: "samples(x, ms)", want: "table, eu_to_us, " + twoPauses},
	{name: "a country and a title", text: "# in ms\ndelay eu-us\n10\n30\n", want: "table, delay eu-us, " + twoPauses},
	{name: "Chinese ping", text: strings.ReplaceAll(linuxPing+linuxSummary, " ms", " 毫秒"), purpose: Delay, want: "ping, db2.example" + threeOfFour},
	{name: "Korean ping", text: strings.ReplaceAll(linuxPing+linuxSummary, " ms", " 밀리초"), purpose: Delay, want: "ping, db2.example" + threeOfFour,
		warning: "counts as ms"},
}

func TestFormatsAndGuesses(t *testing.T) { checkExamples(t, formatExamples) }

func FuzzFormats(f *testing.F) { fuzzSamples(f, formatExamples) }

func TestALogHasItsPeriod(t *testing.T) {
	newYear := "Dec 31 23:59:30 db1 etcd[7]: sync duration of 2s\nJan  1 00:00:30 db1 etcd[7]: sync duration of 2s\n"
	for _, text := range []string{jvmLog, java8Log, etcdLog, zooKeeperLog, safepoints, newYear} {
		if s, err := Read(Reference{File: "x"}, text, Other); err != nil || s.Period != time.Minute {
			t.Errorf("Read(%q) = %+v (error %v), want a period of one minute", text, s, err)
		}
	}
}

func TestEachFormatIsReadWithEachDecoration(t *testing.T) {
	decorations := []string{"> %s", "> > %s", ">%s", "\x1b[01;31m\x1b[K%s\x1b[m", "2026-12-01T10:00:22.123456789Z %s", "2026-12-01T10:00:22Z stdout F %s",
		"Dec 01 10:00:22 db1 sh[812]: %s", "[pod/etcd-0/etcd] 2026-12-01T10:00:22Z %s", "etcd-1  | %s", "db1: %s", "out/a.txt:%s", "    12\t%s", "> db1: %s"}
	for _, e := range slices.Concat(formatExamples, columnExamples, fioExamples, pingExamples, prometheusExamples) {
		want, err := Read(Reference{File: "x"}, e.text, e.purpose)
		lines := strings.Split(strings.TrimRight(e.text, "\n"), "\n")
		if err != nil || len(lines) < 2 || Clean(e.text) != e.text {
			continue
		}
		for _, decoration := range decorations {
			text := ""
			for _, line := range lines {
				text += fmt.Sprintf(decoration+"\n", line)
			}
			if got, err := Read(Reference{File: "x"}, text, e.purpose); err != nil || got.String() != want.String() {
				t.Errorf("%s with %q: got %v, %v; want %v", e.name, decoration, got, err, want)
			}
		}
	}
}
