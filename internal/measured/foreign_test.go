package measured

import (
	"slices"
	"strings"
	"testing"

	"raftzab/internal/lists"
)

const (
	quietZooKeeper = `2026-01-05 10:00:00,120 INFO  [main:QuorumPeerMain] - Starting quorum peer, myid=1
2026-01-05 10:00:01,120 INFO  [QuorumPeer[myid=1](plain=192.0.2.1:2181):RequestThrottler] - shutdownTimeout = 10000 ms
`
	quietEtcd = `{"level":"info","ts":"2026-01-05T10:00:00.1Z","caller":"etcdserver/server.go:7","msg":"192.0.2.2 wait=5ms"}
{"level":"warn","ts":"2026-01-05T10:00:01.1Z","caller":"etcdserver/util.go:9","msg":"apply request took too long","took":"9s"}
`
	chattyLog = "INFO server is starting\nINFO request took 5 ms\nINFO request took 7 ms\n"
	history   = "client,server,start (ms),end (ms),operation,key,value,reply\nc1,1,10,20,write,1,7,ok\nc2,2,15,30,read,1,7,ok\n"
)

// outputs has each kind of file that the manual mentions, and some that resemble them, with the readers that it is meant for.
var outputs = []struct{ name, text, readers string }{
	{"ping of Linux", linuxPing + linuxSummary, "delay"},
	{"ping of macOS", macPing, "delay"},
	{"ping of BusyBox", busyBoxPing, "delay"},
	{"ping of Windows", windowsPing + windowsSummary, "delay"},
	{"translated ping", germanPing, "delay"},
	{"summary of ping", linuxSummary, "delay"},
	{"mtr", mtrReport, "delay"},
	{"fio", fioWrites + fioSyncs + fioEnd, "fsync"},
	{"JSON of fio", fioJSON, "fsync"},
	{"log of fio", fioLog, "fsync"},
	{"metrics of a disk", walText, "fsync"},
	{"metrics of a collector", gcSummary, "down"},
	{"metrics of peers", histogramText(peer, "", 0.001), "delay"},
	{"metrics of requests", histogramText("http_request_duration_seconds", "", 0.001), ""},
	{"-Xlog:gc", jvmLog, "down"},
	{"-Xlog:safepoint", safepoints, "down"},
	{"log of Java 8", java8Log, "down"},
	{"-Xlog:gc of ZGC", "[2.000s][info][gc] GC(0) Garbage Collection (Warmup) 90M(90%)->50M(50%)\n", ""},
	{"slow etcd", etcdLog, "fsync"},
	{"slow ZooKeeper", zooKeeperLog, "fsync"},
	{"healthy ZooKeeper with its JVM", quietZooKeeper + safepoints, "down"},
	{"healthy ZooKeeper", quietZooKeeper, ""},
	{"healthy etcd", quietEtcd, ""},
	{"healthy etcd 3.3", "2026-01-05 10:00:00.000000 I | etcdserver: peer 192.0.2.2 has election = 1000ms\n", ""},
	{"column of times", "delay_ms\n10\n30\n", "delay fsync down"},
	{"record of stalls", "0.012 s\n0.031 s\n", "delay fsync down"},
	{"column of round trips", "rtt_ms\n10\n30\n", "delay"},
	{"histogram", "le_ms,count\n1,20\n2,80\n", "delay fsync down"},
	{"percentiles", "percentile,latency_ms\n0,1\n50,2\n100,4\n", "delay fsync down"},
	{"matrix", "ms,eu,us\neu,1,80\nus,80,1\n", "rtt"},
	{"list of pairs", "from,to,rtt_ms\neu,us,80\neu,ap,150\nus,ap,120\n", "rtt"},
	{"published values", "series,x,y\nraft,3,180\nraft,5,170\n", "published"},

	{"Consul", "2026-01-05T10:00:00.120Z [WARN]  agent.server.raft: failed to contact: server=192.0.2.2:8300 time=501ms\n", ""},
	{"a log with IPv6", "Connected to 2001:db8::2: timeout=4000ms\n", ""},
	{"a log with leases", "INFO granted lease=7 ttl=30 took=5ms\n", ""},
	{"a log with three times", "INFO load is 5% with min=1ms max=9ms mean=2ms\n", ""},
	{"a log with counts", "100 requests sent, 98 succeeded, 2% errors\nlatency min/avg/max = 1/2/9 ms\n", ""},
	{"a log with equal lines", chattyLog, ""},
	{"traceroute", "traceroute to db2 (192.0.2.2), 30 hops max, 60 byte packets\n 1  192.0.2.2  0.5 ms  0.4 ms  0.4 ms\n", ""},
	{"wrk", "  Latency Distribution\n     50%    2.00ms\n     90%    4.00ms\n     99%    8.00ms\n", ""},
	{"k6", "http_req_duration....: avg=3ms min=1ms med=2ms max=9ms p(90)=5ms p(95)=6ms\n", ""},
	{"srvr", "Latency min/avg/max: 0/1.5/9\nReceived: 12\nSent: 11\nMode: leader\nNode count: 5\n", ""},
	{"zoo.cfg", "tickTime=2000\nsyncLimit=5\nserver.1=192.0.2.1:2888:3888\n", ""},
	{"flags of etcd", "etcd --listen-peer-urls=http://192.0.2.1:2380 --grpc-keepalive-timeout=500ms\n", ""},
	{"scenario", "[network] # like 192.0.2.2, where ping says time=10 ms\ndelay = \"5ms\"\n", ""},
	{"history.csv", history, ""},
	{"faults.txt", "  6094.372 ms  crash 1\n 26123.197 ms  restart 1\n", ""},
}

func TestOnlyTheReadersThatAFileIsMeantForAcceptIt(t *testing.T) {
	for _, o := range outputs {
		errs := map[string]error{}
		for _, key := range []string{"delay", "fsync", "down"} {
			_, errs[key] = Read(Reference{File: "x"}, o.text, PurposeOf(key))
		}
		_, errs["rtt"] = ReadRoundTrips("x", o.text, []string{"eu", "us"})
		_, errs["published"] = ReadPoints("x", o.text, nil)
		for reader, err := range errs {
			if isMeant := slices.Contains(strings.Fields(o.readers), reader); isMeant != (err == nil) {
				t.Errorf("%s as %s: the error is %v, but its readers are %q", o.name, reader, err, o.readers)
			}
		}
	}
}

// The order of the formats must not hide a sign that fits the output of another program.
func TestAFileHasTheSignsOfOnlyOneProgram(t *testing.T) {
	for _, o := range outputs {
		matching := filter(formats, func(x format) bool { return x.matches(Clean(o.text)) })
		if programs := lists.Distinct(matching, func(x format) string { return x.program }); len(programs) > 1 {
			t.Errorf("%s has the signs of %v", o.name, programs)
		}
	}
}

func TestAFileForAnotherKeyIsRefusedWithItsKindAndARemedy(t *testing.T) {
	checkExamples(t, []example{
		{name: "ZooKeeper", text: quietZooKeeper, purpose: Fsync, want: "is a log of ZooKeeper in which no sync exceeded the " +
			"threshold (fsync.warningthresholdms, 1 s by default), so it has no times; measure all syncs with fio --name"},
		{name: "etcd", text: quietEtcd, purpose: Fsync,
			want: "is a log of etcd in which no sync exceeded the threshold (1 s), so it has no times; use etcd's /metrics"},
		{name: "pauses", text: quietZooKeeper, purpose: Pause, want: "is a log of ZooKeeper, and has no pauses; use a table"},
		{name: "fio", text: fioSyncs, purpose: Delay,
			want: "is the output of fio, and has disk latencies instead of round trips; measure with ping"},
		{name: "an exported log", text: "level,class,took_ms\nWARN,QuorumPeer,10\nWARN,QuorumPeer,30\n", purpose: Fsync,
			reference: "samples(x, took_ms)", want: "table, took_ms, " + twoPauses},
		{name: "a table with addresses", text: "host,delay\n192.0.2.1,<1ms\n", reference: "samples(x, delay)", purpose: Delay,
			want: "table, delay, 1 time in ms, median 0.5 ms, 99th percentile 0.99 ms"},
	})
}
