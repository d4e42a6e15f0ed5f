package measured

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

// An example is a file and what reading it gives.
type example struct {
	name, text string
	reference  string // default: samples(x)
	purpose    Purpose
	want       string // the description or the error, without the name of the file
	warning    string // part of a warning; if empty, there must be no warning
}

func checkExamples(t *testing.T, examples []example) {
	t.Helper()
	for _, e := range examples {
		r := Reference{File: "x"}
		if e.reference != "" {
			r, _, _ = ParseReference(e.reference)
		}
		s, err := Read(r, e.text, e.purpose)
		if err != nil {
			if got := strings.TrimLeft(strings.TrimPrefix(err.Error(), r.File), ", "); !strings.HasPrefix(got, e.want) || e.want == "" {
				t.Errorf("%s\ngot  %s\nwant %s", e.name, got, e.want)
			}
			continue
		}
		if got := strings.TrimPrefix(s.String(), r.File+": "); got != e.want {
			t.Errorf("%s\ngot  %s\nwant %s", e.name, got, e.want)
		}
		checkWarning(t, e.name, s.Warnings, e.warning)
	}
}

func checkWarning(t *testing.T, name string, warnings []string, want string) {
	t.Helper()
	if got := strings.Join(warnings, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s\ngot the warnings %q\nwant %q", name, got, want)
	}
}

// littleEndian returns text in UTF-16 with CR LF, as PowerShell writes it.
func littleEndian(text string) string {
	var b []byte
	for _, u := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
		b = append(b, byte(u), byte(u>>8))
	}
	return string(b)
}

func TestReferencesKeepTheirNames(t *testing.T) {
	for text, want := range map[string]Reference{
		"samples(a.csv)":                     {File: "a.csv"},
		" samples( a.csv ,delay (ms),n ) /2": {File: "a.csv", Names: []string{"delay (ms)", "n"}, Half: true},
		`samples(m, x{a="1,}",b="2"}, ms)`:   {File: "m", Names: []string{`x{a="1,}",b="2"}`, "ms"}},
		`samples("a, b.txt", 'c, d')`:        {File: "a, b.txt", Names: []string{"c, d"}},
		`samples(C:\bob's\ping.txt)`:         {File: `C:\bob's\ping.txt`},
	} {
		for _, text := range []string{text, want.String()} {
			got, ok, err := ParseReference(text)
			if !ok || err != nil || got.File != want.File || !slices.Equal(got.Names, want.Names) || got.Half != want.Half {
				t.Errorf("%s: got %#v, %v", text, got, err)
			}
		}
	}
	for _, text := range []string{"samples()", "samples(a", "samples(a,)", "samples(a)/3", "samples(a, b, c, d, e)"} {
		if _, _, err := ParseReference(text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}

func TestRoundTripsAreHalvedOnceForADelay(t *testing.T) {
	const ping = "64 bytes from 192.0.2.2: icmp_seq=1 ttl=52 time=8 ms\n"
	for _, c := range []struct {
		text    string
		half    bool
		purpose Purpose
		ms      int64
		warning string
	}{
		{ping, false, Delay, 4, ""},
		{ping, true, Delay, 4, ""},
		{ping, false, Other, 8, "this key is not a delay"},
		{"rtt_ms\n8\n", false, Delay, 4, "use samples(x)/2 to confirm"},
		{"rtt_ms\n8\n", true, Delay, 4, ""},
		{"# round trips in ms\n8\n", false, Delay, 4, "has round trips"},
		{"one-way delay (half of the RTT) in ms\n8\n", false, Delay, 8, ""},
		{"delay_ms\n8\n", false, Delay, 8, ""},
		{"delay_ms\n8\n", true, Delay, 4, ""},
	} {
		s, err := Read(Reference{File: "x", Half: c.half}, c.text, c.purpose)
		if err != nil || int64(s.Distribution.Mean()) != c.ms*1e6 {
			t.Fatalf("%+v: got %v, %v", c, s, err)
		}
		checkWarning(t, c.text, s.Warnings, c.warning)
	}
}

func TestOtherFilesAreRefusedWithTheirFormat(t *testing.T) {
	checkExamples(t, []example{
		{name: "workbook", text: "PK\x03\x04\x14\x00", want: "is a workbook"},
		{name: "gzip", text: "\x1f\x8b\x08\x00", want: "is compressed"},
		{name: "binary", text: "\x7fELF\x02\x00\x00\x01", want: ":1: the file contains a zero byte"},
		{name: "JSON", text: `{"status": "success"}`, want: "is JSON, but not from fio"},
		{name: "HTML", text: "<!DOCTYPE html>\n<table>", want: "is HTML"},
		{name: "large", text: strings.Repeat("1"+strings.Repeat(" ", 1022)+"\n", MaxTableSize>>10+1),
			want: "is larger than 16 MiB, the limit for a table; keep only"},
		{name: "long", text: strings.Repeat("1\n", MaxLines+1), want: "has more than 1000000 lines"},
		{name: "one line", text: strings.Repeat("1", MaxLineSize+1), want: "line 1: is longer than 100000 bytes"},
		{name: "wide", text: strings.Repeat("1,", MaxColumns+1), want: "line 1: has more than 1000 columns"},
	})
}

func FuzzReference(f *testing.F) {
	f.Add("a, b.txt", `x{a="1"}`)
	f.Add(`"`, `"`)
	f.Fuzz(func(t *testing.T, file, name string) {
		ParseReference("samples(" + file)
		want := Reference{File: file, Names: []string{name}}
		got, _, err := ParseReference(want.String())
		got.written = ""
		if file != "" && name != "" && (err != nil || !reflect.DeepEqual(got, want)) {
			t.Errorf("%v gives %#v, %v", want, got, err)
		}
	})
}

// fuzzSamples checks that each file gives an error that names it, or a valid distribution.
func fuzzSamples(f *testing.F, examples []example) {
	for _, e := range examples {
		r, _, _ := ParseReference(e.reference)
		f.Add(e.text, strings.Join(r.Names, "\n"), uint8(e.purpose))
	}
	f.Fuzz(func(t *testing.T, text, names string, purpose uint8) {
		r := Reference{File: "x", Names: strings.FieldsFunc(names, func(r rune) bool { return r == '\n' })}
		read := Read
		if purpose >= 128 {
			read = ReadStored
		}
		s, err := read(r, text, Purpose(purpose%4))
		if err != nil {
			if !strings.HasPrefix(err.Error(), "x") || !strings.Contains(err.Error(), "; ") {
				t.Errorf("the error lacks the file or a remedy: %v", err)
			}
			return
		}
		d := s.Distribution
		most, _ := d.Most()
		if d.Least() < 0 || int64(most) > int64(maxTime) || d.Mean() < d.Least()-1 || d.Mean() > most+1 || s.Median > s.P99 || s.Count < 0 || !(s.Loss >= 0 && s.Loss <= 1) || s.Unit == "" {
			t.Errorf("%v: from %v to %v, mean %v", s, d.Least(), most, d.Mean())
		}
	})
}
