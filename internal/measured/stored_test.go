package measured

import (
	"testing"
	"time"
)

// Version 1.0 accepted these tables. The means are those that it used.
func TestRefusedTablesOfStoredResultsAreReadLiterally(t *testing.T) {
	for _, c := range []struct {
		reference, text string
		mean            time.Duration
	}{
		{"samples(x)", "le_ms,count\n2,1\n4,2\n2,1\n", 3 * time.Millisecond},
		{"samples(x)/2", "upper_ms;count\n2,5;1\n2,5;3\n", 1250 * time.Microsecond},
		{"samples(x)", "2ms,1\n4ms,9\n", 3 * time.Millisecond},
		{"samples(x)", "delay (US)\n20\n40\n", 30 * time.Microsecond},
		{"samples(x, t_µs, percentile)", "t_µs,percentile\n10,150\n30,150\n", 20 * time.Microsecond},
		{"samples(x, t_s)", "name,t_s\nmin,1\nmax,3\n", 2 * time.Second},
	} {
		r, _, _ := ParseReference(c.reference)
		if _, err := Read(r, c.text, Other); err == nil {
			t.Errorf("%q is not refused", c.text)
		}
		s, err := ReadStored(r, c.text, Other)
		if err != nil || time.Duration(s.Distribution.Mean()) != c.mean || len(s.Warnings) != 1 {
			t.Errorf("ReadStored(%q) = %v (error %v), want the mean %v and one warning", c.text, s, err, c.mean)
		}
	}
	if _, err := ReadStored(Reference{File: "x"}, "delay_ms\nfast\n", Other); err == nil {
		t.Error("a table without times is accepted")
	}
}

// Version 1.8 accepted these files. The means are those that it used.
func TestMisreadFilesOfStoredResultsKeepTheirTimes(t *testing.T) {
	for _, c := range []struct {
		text    string
		purpose Purpose
		mean    time.Duration
	}{
		{quietZooKeeper, Fsync, 10 * time.Second},
		{quietZooKeeper, Delay, 5 * time.Second},
		{onePing + "INFO peer 2001:db8::2 has timeout = 30 ms\n", Delay, 10 * time.Millisecond},
		{onePing, Fsync, 10 * time.Millisecond},
		{jvmLog, Delay, 20 * time.Millisecond},
		{etcdLog, Pause, 2 * time.Second},
		{"a_ms{quantile=\"0\"} 2\na_ms{quantile=\"1\"} 2\n", Fsync, 2 * time.Millisecond},
		{history, Delay, 25 * time.Millisecond},
		{"from,to,rtt_ms\neu,us,80\neu,ap,120\n", Fsync, 100 * time.Millisecond},
		{chattyLog, Fsync, 6 * time.Millisecond},
	} {
		if s, err := Read(Reference{File: "x"}, c.text, c.purpose); err == nil {
			t.Errorf("%q is read as %v", c.text, s)
		}
		s, err := ReadStored(Reference{File: "x"}, c.text, c.purpose)
		if err != nil || time.Duration(s.Distribution.Mean()) != c.mean {
			t.Errorf("ReadStored(%q) = %v (error %v), want the mean %v", c.text, s, err, c.mean)
		}
	}
}
