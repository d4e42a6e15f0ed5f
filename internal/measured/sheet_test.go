package measured

import "testing"

const (
	twoTimes   = "2 times in ms, median 0.85 ms, 99th percentile 0.9 ms"
	twoOfThree = twoTimes + ", 1 lost (33.3%)"
	buckets    = "100 times in ms, median 1.5 ms, 99th percentile 4 ms"
)

var columnExamples = []example{
	{name: "decimal comma", text: "delay_ms\n0,9\n0,8\n", want: "table, delay_ms, " + twoTimes},
	{name: "quoted", text: "\"delay_ms\"\r\n\"0,9\"\r\n\"0,8\"\r\n", want: "table, delay_ms, " + twoTimes},
	{name: "comma in the header", text: "Delay, ms\n0,9\n0,8\n", want: "table, Delay, ms, " + twoTimes},
	{name: "units in the cells", text: "0,9 ms\n0,8 ms", want: "table, " + twoTimes},
	{name: "comment", text: "# measured on db1, 2026\ndelay_ms\n0.9\n# again\n0.8\n", want: "table, delay_ms, " + twoTimes},
	{name: "unit in a comment", text: "# unit: ms\n0.9\n0.8\n", want: "table, " + twoTimes},
	{name: "unit in a title", text: "Latency in milliseconds, every 5 s\n\nvalue\n0.9\n0.8\n", want: "table, value, " + twoTimes},
	{name: "unit in the scenario", text: "0.9\n0.8\n", reference: "samples(x, ms)", want: "table, " + twoTimes},
	{name: "row of units", text: "seq;delay\n;ms\n1;0,9\n2;0,8\n", want: "table, delay (ms), " + twoTimes},
	{name: "column of units", text: "delay,unit\n900,us\n0.8,ms\n", want: "table, delay, 2 times in µs and ms, median 0.85 ms, 99th percentile 0.9 ms"},
	{name: "full-width digits", text: "delay_ms\n０．９\n0.8\n", want: "table, delay_ms, " + twoTimes},
	{name: "seconds", text: "delay_seconds\n0.010\n", want: "table, delay_seconds, 1 time in s, median 10 ms, 99th percentile 10 ms"},
	{name: "camel case", text: "timestampMs,latencyMs\n1767225600000,0.9\n1767225601000,0.8\n", want: "table, latencyMs, " + twoTimes},
	{name: "Windows-1252", text: "Verz\xf6gerung (\xb5s)\n900\n800\n", want: ":1: the file is not UTF-8"},
	{name: "Windows-1252 opened as UTF-8", text: "delay (\ufffds)\n900\n800\n", want: "line 1: the unit \"\ufffds\" has lost a character"},
	{name: "saved as ASCII", text: "delay\n900 ?s\n800 ?s\n", want: `line 2: the unit "?s" has lost a character`},
	{name: "UTF-16", text: littleEndian("sep=;\nNr;Zeit [ms];;\n1;0,9;;\n;;;\n2;0,8;;\n"), want: "table, Zeit [ms], " + twoTimes},
	{name: "spaces", text: "# seq delay_ms\n  1   0.9\n  2   0.8\n", want: "table, delay_ms, " + twoTimes},
	{name: "Markdown", text: "# Delays\n\n| seq | delay (ms) |\n|--:|---|\n| 1 | **0.9** |\n| 2 | 0.8 |\n", want: "table, delay (ms), " + twoTimes},
	{name: "joined files", text: "delay_ms\n0.9\ndelay_ms\n0.8\n", want: "table, delay_ms, " + twoTimes},
	{name: "a total", text: "seq,delay_ms\n1,0.9\n2,0.8\nTotal,1.7\n", want: "table, delay_ms, " + twoTimes, warning: "has statistics, which are not used: line 4"},
	{name: "a preamble", text: "Packets,2\nseq,delay_ms\n1,0.9\n2,0.8\n", want: "table, delay_ms, " + twoTimes, warning: "numbers above its header"},
	{name: "first row without a time", text: "delay_ms,host\n,a\n0.9,a\n0.8,b\n", want: "table, delay_ms, " + twoOfThree, warning: "no time in line 2"},
	{name: "first row without a last cell", text: "host,delay_ms\nus,\na,0.9\nb,0.8\n", want: "table, delay_ms, " + twoOfThree, warning: "no time in line 2"},
	{name: "first row with a timeout", text: "host;value\na;timeout\na;0,9\nb;0,8\n", reference: "samples(x, value, ms)",
		want: "table, value, " + twoOfThree, warning: "no time in line 2"},
	{name: "another column", text: "host,delay_ms\na,0.9\nb,0.8\n", want: "table, delay_ms, " + twoTimes, warning: "columns that are not used: host"},
	{name: "0 for lost", text: "rtt_ms\n0\n", reference: "samples(x)/2", want: "table, rtt_ms, 1 time in ms, median 0 ms, 99th percentile 0 ms", warning: "has a round trip of 0 in line 2"},
	{name: "lost", text: "seq,delay_ms\n1,20\n2,\n3,20\n4,timeout\n", want: "table, delay_ms, 2 times in ms, median 20 ms, 99th percentile 20 ms, 2 lost (50%)", warning: "has no time in 2 lines such as line 3"},

	{name: "thousands", text: "delay_us\n1.500\n500,5\n1 500,0\n1'500\n", want: "table, delay_us, 4 times in µs, median 1.5 ms, 99th percentile 1.5 ms"},
	{name: "English thousands", text: "delay_us\n\"1,500\"\n\"1,500.0\"\n", want: "table, delay_us, 2 times in µs, median 1.5 ms, 99th percentile 1.5 ms"},
	{name: "either mark", text: "delay_us\n980\n1,500\n", want: `line 3: the mark in "1,500" can separate decimals or thousands`},
	{name: "declared mark", text: "# decimal point\ndelay_us\n1,500\n", want: "table, delay_us, 1 time in µs, median 1.5 ms, 99th percentile 1.5 ms"},
	{name: "point beside large numbers", text: "delay_ms\n980\n1.500\n1.500\n", want: "table, delay_ms, 3 times in ms, median 1.5 ms, 99th percentile 980 ms", warning: "its mark counts as a decimal mark"},

	{name: "counts", text: "delay_ms,count\n10,1000000\n200,1\n", reference: "samples(x, delay_ms)", want: "histogram, delay_ms, 1,000,001 times in ms, median 10 ms, 99th percentile 10 ms"},
	{name: "grouped counts", text: "Anzahl;Dauer in ms\n1.000;10\n1;200\n", want: "histogram, Dauer in ms, 1,001 times in ms, median 10 ms, 99th percentile 10 ms"},
	{name: "shares", text: "delay_ms,percent\n10,99.5%\n200,0.5%\n", want: "histogram, delay_ms, times in ms, median 10 ms, 99th percentile 10 ms"},
	{name: "le", text: "le_ms,count\n1,20\n2,80\n4,99\n8,100\n", want: "cumulative histogram, le_ms, " + buckets},
	{name: "le, not cumulative", text: "le_ms,count\n1,20\n2,60\n4,19\n8,1\n", want: "histogram, le_ms, " + buckets, warning: "counts that fall"},
	{name: "le without counts", text: "le_ms\n1\n2\n", want: "line 1: le_ms has the bounds of a histogram"},
	{name: "+Inf", text: "ms,count\n1,20\n2,80\n4,99\n+Inf,100\n", want: "cumulative histogram, ms, " + buckets, warning: "1 of 100 times above its last bound"},
	{name: "cumulative", text: "ms,cumulative count\n8,100\n4,99\n2,80\n1,20\n", want: "cumulative histogram, ms, " + buckets},
	{name: "ranges", text: "delay (ms),count\n<1,20\n1-2,60\n\"[2, 4)\",19\n4–8,1\n", want: "histogram, delay (ms), " + buckets},
	{name: "two bounds", text: "from_ms,to_ms,count\n0,1,20\n1,2,60\n2,4,19\n4,8,1\n", want: "histogram, to_ms, " + buckets},
	{name: "perhaps cumulative", text: "ms,count\n1,20\n2,80\n4,99\n8,100\n16,100\n", want: "line 1: the counts in count never fall"},
	{name: "rising frequencies", text: "ms,frequency\n1,1\n2,1\n3,1\n4,2\n5,9\n", want: "histogram, ms, 14 times in ms, median 5 ms, 99th percentile 5 ms"},
	{name: "unknown name of counts", text: "delay_ms,hits\n10,1000\n200,1\n", want: "line 1: the column hits can say how often each time occurred; if so write samples(x, delay_ms, hits)"},
	{name: "percentiles", text: "percentile,delay_ms\nmin,1\np50,1.5\np99,4\nmax,9\n", want: "percentiles, delay_ms, times in ms, median 1.5 ms, 99th percentile 4 ms"},

	{name: "statistics", text: "what,ms\nmin,1\navg,2\nmax,3\n", want: `line 2: "min,1" is a statistic`},
	{name: "no header", text: "2ms,5\n3ms,1\n", want: "line 1: has 2 columns, but no header"},
	{name: "long row", text: "seq,delay_ms\n1,0,9\n", want: "line 2: has 3 columns, but the header in line 1 has 2"},
	{name: "mistake in the first time", text: "delay_ms\n1O\n10\n", want: `line 2: "1O" is not a time`},
	{name: "unknown unit in the first time", text: "5 min\n7 s\n", want: `line 1: "5 min" is not a time`},
	{name: "words in the first time", text: "delay_ms\nabout 12\n10\n", want: `line 2: "about 12" is not a time`},
	{name: "error of a formula", text: "delay_ms\n#DIV/0!\n10\n", want: `line 2: "#DIV/0!" is not a time`},
	{name: "error in a second column", text: "host,delay_ms\na,#DIV/0!\nb,10\n", want: `line 2: "#DIV/0!" is not a time`},
	{name: "negative", text: "delay_ms\n-1\n", want: `line 2: "-1" is not a time between 0 and a day`},
	{name: "multiple of a unit", text: "delay (0.1 ms)\n9\n", want: `line 1: "delay (0.1 ms)" names a multiple of a unit`},
	{name: "rate", text: "MB/s\n9\n", want: `line 2: "9" has no unit`},
}

func TestColumnsAndHistograms(t *testing.T) { checkExamples(t, columnExamples) }

func FuzzColumn(f *testing.F) { fuzzSamples(f, columnExamples) }
