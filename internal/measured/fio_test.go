package measured

import (
	"strings"
	"testing"
)

const (
	fioWrites = `wal: (groupid=0, jobs=1): err= 0: pid=7: Thu Jan  1 10:00:00 2026
  write: IOPS=400, BW=900KiB/s (921kB/s)(22.0MiB/25000msec)
    clat (nsec): min=4000, max=900k, avg=20000.00, stdev=900.00
     lat (usec): min=5, max=901, avg=21.00, stdev= 1.00
    clat percentiles (usec):
     |  1.00th=[    6], 50.00th=[   20],
     | 99.00th=[   70]
   bw (  KiB/s): min=  800, max= 1000, per=100.00%, avg=900.00, stdev=10.00, samples=50
  lat (usec)   : 10=5.00%, 20=45.00%, 50=45.00%
`
	fioSyncs = `  fsync/fdatasync/sync_file_range:
    sync (usec): min=900, max=30000, avg=2400.00, stdev=500.00
    sync percentiles (usec):
     |  1.00th=[ 1000], 50.00th=[ 2000],
     | 99.00th=[ 8000], 99.99th=[30100]
`
	fioEnd  = "     issued rwts: total=0,1000,0,999 short=0,0,0,0 dropped=0,0,0,0\n"
	fioJSON = `note: a message
{"fio version": "fio-3.33", "jobs": [{"jobname": "wal",
 "read": {"total_ios": 0, "clat_ns": {"min": 0, "max": 0, "N": 0}},
 "write": {"total_ios": 1000, "clat_ns": {"min": 4000, "max": 900000, "N": 1000, "percentile": {"50.000000": 20000}, "bins": {"20000": 900, "70000": 100}}},
 "sync": {"total_ios": 0, "lat_ns": {"min": 900000, "max": 30000000, "N": 999, "percentile": {"1.000000": 1000000, "50.000000": 2000000, "99.000000": 8000000}}}}]}`
	fioLog = "1, 1000000, 1, 4096, 0\n2, 500, 0, 4096, 0\n3, 3000000, 1, 4096, 0\n"
)

var fioExamples = []example{
	{name: "sync", text: fioWrites + fioSyncs + fioEnd, purpose: Fsync, want: "fio, wal sync, 999 times in µs, median 2 ms, 99th percentile 8 ms"},
	{name: "excerpt", text: fioSyncs, purpose: Fsync, want: "fio, sync, times in µs, median 2 ms, 99th percentile 8 ms"},
	{name: "no sync", text: fioWrites + fioEnd, purpose: Fsync, want: "fio, wal write, 1,000 times in µs, median 0.02 ms, 99th percentile 0.07 ms", warning: "has no latency of sync"},
	{name: "named", text: fioWrites + fioSyncs + fioEnd, reference: "samples(x, write)", purpose: Fsync, want: "fio, wal write, 1,000 times in µs, median 0.02 ms, 99th percentile 0.07 ms"},
	{name: "numjobs", text: strings.Repeat(fioWrites+fioSyncs+fioEnd, 2), want: "fio, wal sync, 1,998 times in µs, median 2 ms, 99th percentile 8 ms"},
	{name: "two runs", text: strings.Repeat(fioWrites+fioSyncs+"Run status group 0 (all jobs):\n", 2), want: "has several jobs or operations; specify one, for example samples(x, wal run 1 sync)"},
	{name: "two jobs", text: fioWrites + fioSyncs + strings.Replace(fioWrites, "wal", "db", 1) + fioSyncs, want: "has several jobs or operations; specify one, for example samples(x, wal sync)"},
	{name: "no percentiles", text: fioWrites[:strings.Index(fioWrites, "clat percentiles")], want: "is the output of fio, but has no percentiles"},
	{name: "JSON", text: fioJSON, purpose: Fsync, want: "fio JSON, wal sync, 999 times in ns, median 2 ms, 99th percentile 8 ms"},
	{name: "sorted keys", text: strings.Replace(fioJSON, "{", `{"disk_util": [], `, 1), want: "fio JSON, wal sync, 999 times in ns, median 2 ms, 99th percentile 8 ms"},
	{name: "json+", text: fioJSON, reference: "samples(x, write)", want: "fio JSON, wal write, 1,000 times in ns, median 0.02 ms, 99th percentile 0.07 ms"},
	{name: "JSON of version 2", text: strings.ReplaceAll(fioJSON, "clat_ns", "clat"), reference: "samples(x, write)",
		want: "fio JSON, wal write, 1,000 times in µs, median 20 ms, 99th percentile 882.4 ms", warning: "is a guess"},
	{name: "damaged JSON", text: fioJSON[:200], want: "line 2: the JSON of fio that begins here is damaged"},
	{name: "log", text: fioLog, reference: "samples(wal_lat.1.log)",
		want: "fio log, write, 2 times in ns, median 2 ms, 99th percentile 3 ms", warning: "in ns"},
	{name: "log of fio 2", text: fioLog, reference: "samples(x, read, us)", want: "fio log, read, 1 time in µs, median 0.5 ms, 99th percentile 0.5 ms"},
	{name: "averages", text: "500, 1000000, 1, 0, 0\n", reference: "samples(x, ns)", want: "fio log, write, 1 time in ns, median 1 ms, 99th percentile 1 ms", warning: "one value for each interval"},
	{name: "bandwidth", text: fioLog, reference: "samples(wal_bw.1.log)", want: "is by its name the bw log of fio"},
}

func TestFio(t *testing.T) { checkExamples(t, fioExamples) }

func FuzzFio(f *testing.F) { fuzzSamples(f, fioExamples) }
