package measured

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// The numbers are invented. Only the layouts follow the tools.
var summaries = map[string]string{
	"wrk's distribution": "  Latency Distribution\n     50%    2.00ms\n     75%    3.00ms\n     90%    5.00ms\n     99%   20.00ms\n",
	"wrk": "Running 9s test @ http://db1/\n  2 threads and 8 connections\n  Thread Stats   Avg      Stdev     Max   +/- Stdev\n" +
		"    Latency     2.50ms    1.10ms  80.00ms   71.20%\n  Latency Distribution\n     50%    2.00ms\n     99%   20.00ms\n" +
		"  900 requests in 9.00s, 1.10MB read\nRequests/sec:    100.00\n",
	"wrk2": "  Latency Distribution (HdrHistogram - Recorded Latency)\n 50.000%    2.00ms\n 90.000%    5.00ms\n100.000%   80.00ms\n",
	"wrk2's spectrum": "  Value   Percentile   TotalCount 1/(1-Percentile)\n\n  1.0     0.000000    1     1.00\n" +
		"  2.0     0.500000    50    2.00\n  5.0     0.900000    90   10.00\n  80.0    1.000000    100     inf\n",
	"hey":   "Latency distribution:\n  10% in 0.0012 secs\n  50% in 0.0020 secs\n  99% in 0.0200 secs\n",
	"ab":    "Percentage of the requests served within a certain time (ms)\n  50%  2\n  66%  3\n 100%  80 (longest request)\n",
	"ab -e": "Percentage served,Time in ms\n0,1.0\n20,1.4\n40,1.8\n60,2.4\n80,4.0\n100,80.0\n",
	"vegeta": "Requests      [total, rate, throughput]  500, 50.10, 50.08\n" +
		"Latencies     [min, mean, 50, 90, 95, 99, max]  1ms, 2.5ms, 2ms, 5ms, 6ms, 20ms, 80ms\n",
	"k6":                "http_req_duration....: avg=2.5ms min=1ms med=2ms max=80ms p(90)=5ms p(95)=6ms\n",
	"k6's JSON":         `{"metrics": {"http_req_duration": {"med": 2, "p(95)": 6}}}`,
	"redis-benchmark":   "50.0% <= 2.0 milliseconds (cumulative count 50)\n75.0% <= 3.0 milliseconds (cumulative count 75)\n",
	"redis's summary":   "latency summary (msec):\n  avg   min   p50   p95   p99   max\n  2.5   1.0   2.0   6.0  20.0  80.0\n",
	"old redis":         "41.20% <= 1 milliseconds\n88.61% <= 2 milliseconds\n100.00% <= 9 milliseconds\n",
	"pandas":            "       latency_ms\ncount  900\nmean  2.5\nstd  1.1\nmin  1.0\n25%  1.5\n50%  2.0\n75%  3.0\nmax  80.0\n",
	"index of pandas":   "50     2.0\n90     5.0\n99    20.0\nName: latency_ms, dtype: float64\n",
	"worded":            "metric,latency_ms\n50th percentile,2\n90th percentile,5\n99th percentile,20\n",
	"among other rows":  "metric,ms\nconnections,8\nthreads,2\nduration,9\nrate,100\n99th percentile,20\n",
	"one row":           "metric,latency_ms\nlatency p99,20\n",
	"labels last":       "latency_ms,stat\n2,P50\n5,P90\n20,P99.9\n",
	"for two requests":  "op,at,latency_ms\nget,50%,2\nget,99%,20\nput,50%,4\nput,99%,30\n",
	"bare numbers":      "p,latency_ms\n50,2\n90,5\n99,20\n",
	"descending":        "q;latency_ms\n0,99;20\n0,9;5\n0,5;2\n",
	"percent":           "percent,latency_ms\n50,2\n90,5\n99,20\n",
	"deciles":           "below,latency_ms\n20%,1\n40%,2\n60%,3\n80%,5\n",
	"equal counts":      "percentile,latency_ms,samples\n50,2,900\n90,5,900\n99,20,900\n",
	"like line numbers": "50: 2ms\n90: 5ms\n99: 20ms\n",
	"like timestamps":   "[p50] 2ms\n[p90] 5ms\n[p99] 20ms\n",
	"no header":         "50,2ms\n90,5ms\n99,20ms\n",
	"columns":           "p50_ms,p90_ms,p99_ms\n2,5,20\n",
	"numbers in names":  "name,ms\nresponse_50,2\nresponse_95,6\nresponse_99,20\n",
	"no percentile":     "metric,ms\nMin latency,1\nAverage latency,2\nMax latency,80\n",
}

func TestASummaryIsNeverReadAsSingleTimes(t *testing.T) {
	for name, text := range summaries {
		if s, err := Read(Reference{File: "x"}, text, Fsync); !errors.As(err, new(summaryError)) {
			t.Errorf("%s: got %v, %v", name, s, err)
		}
	}
}

func TestStoredResultsKeepTheTimesOfASummary(t *testing.T) {
	s, err := ReadStored(Reference{File: "x"}, summaries["worded"], Fsync)
	if err != nil || s.Median != 5*time.Millisecond || !strings.Contains(s.Warnings[0], "is a summary") {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestPercentilesAndTablesThatResembleThem(t *testing.T) {
	const percentiles = "percentiles, ms, times in ms, median 2 ms, 99th percentile 20 ms"
	const threeTimes = "table, ms, 3 times in ms, median 5 ms, 99th percentile 20 ms"
	checkExamples(t, []example{
		{name: "statistics", text: "percentile,ms\ncount,\"1,000\"\nmean,2.5\nstd dev,1\nmin,1\nmed,2\np(99),20\nmax,80\n",
			want: percentiles},
		{name: "worded", text: "percentile,ms\nMinimum,1\n50th percentile,2\n99th %ile,20\np999,40\nMaximum,80\n", want: percentiles},
		{name: "names among quantiles", text: "quantile,ms\nmin,1\n0.5,2\n0.99,20\nmax,80\n", want: percentiles},
		{name: "unknown label", text: "percentile,ms\np50,2\ntop 1%,80\n", want: `line 3: "top 1%" is not a percentile`},
		{name: "series of percentiles", text: "p99_ms\n2\n5\n20\n", want: strings.Replace(threeTimes, "ms", "p99_ms", 1),
			warning: "each counts as a single time"},
		{name: "hosts", text: "host,ms\nn1,2\nn2,5\nn3,20\n", reference: "samples(x, ms)", want: threeTimes},
		{name: "load", text: "cpu,ms\n90%,2\n41%,5\n50%,20\n", reference: "samples(x, ms)", want: threeTimes},
		{name: "shares", text: "ms,percent\n2,10\n20,90\n", want: "histogram, ms, times in ms, median 20 ms, 99th percentile 20 ms"},
		{name: "named counts", text: "ms,hits\n2,50\n20,90\n", reference: "samples(x, ms, hits)",
			want: "histogram, ms, 140 times in ms, median 20 ms, 99th percentile 20 ms"},
		{name: "mistake above a footer", text: "seq,ms\n1,2\n2,5x\n3,4\np99,5\n", want: `line 3: "5x" is not a time`},
	})
}
