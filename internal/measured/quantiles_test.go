package measured

import (
	"strings"
	"testing"
	"time"
)

const fioHead = "sync (usec): min=500, max=16000, avg=1300.00, stdev=1100.00\nsync percentiles (usec):\n"

func TestSparsePercentilesKeepTheStatedMean(t *testing.T) {
	for _, text := range []string{
		fioHead + "| 99.00th=[ 6400], 99.50th=[ 9600]\n",
		fioHead + "| 50.00th=[ 900], 99.00th=[ 6400]\n",
		fioHead + "| 1.00th=[ 550], 20.00th=[ 700]\n",
		`{"jobs": [{"jobname": "a", "sync": {"lat_ns": {"min": 5e5, "max": 16e6, "mean": 13e5, "percentile": {"99": 64e5}}}}]}`,
	} {
		s, err := Read(Reference{File: "x"}, text, Fsync)
		if err != nil {
			t.Fatal(err)
		}
		movedTail := strings.Contains(text, "99") && s.P99.Round(time.Microsecond) != 6400*time.Microsecond
		if got := mean(s.ranges).Round(time.Microsecond); got != 1300*time.Microsecond || s.Median > got || movedTail {
			t.Errorf("%q has the mean %v, the median %v and the 99th percentile %v", text, got, s.Median, s.P99)
		}
	}
}

func TestPercentilesWithoutAMiddleAreRejectedUnlessStored(t *testing.T) {
	for _, text := range []string{
		"sync percentiles (usec):\n| 99.00th=[ 6400], 99.50th=[ 9600]\n",
		"percentile,delay_ms\nmin,1\np95,4\np99,6\nmax,9\n",
		"percentile,delay_ms\np1,1\np10,2\n",
		"fsynctime{quantile=\"0.9\"} 2\nfsynctime{quantile=\"0.99\"} 8\n",
	} {
		if _, err := Read(Reference{File: "x"}, text, Fsync); err == nil || !strings.Contains(err.Error(), "add the 50th") {
			t.Errorf("Read(%q) has the error %v", text, err)
		}
		if s, err := ReadStored(Reference{File: "x"}, text, Fsync); err != nil || !s.Sparse {
			t.Errorf("ReadStored(%q) = %v (error %v)", text, s, err)
		}
	}
}
