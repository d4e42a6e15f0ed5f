package measured

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

const twoPoints = "raft 3 180.5, raft 5 170"

var pointExamples = []struct {
	text string
	rows []string
	want string // the points, or the beginning of the error
}{
	{"series,x,y\nraft,3,180.5\nraft,4,mean\nraft,5,170\n", nil, twoPoints},
	{"raft;3;180,5\nraft;5;170\n", nil, twoPoints},
	{"sep=;\nseries;x;y\nraft;3;180,5\nraft;5;170\n", nil, twoPoints},
	{littleEndian("series\tx\ty\t\nraft\t3\t180.5\t\nraft\t5\t170\t\n"), nil, twoPoints},
	{"\ufeff# a, b, c\r\nsystem;x;y\r\nraft; 3; 180.5\r\n;;\r\nraft; 5; 170", nil, twoPoints},
	{"Table 1, 2010\n\nsystem,servers,p50 (ms)\nraft,3,\"180,5\"\nraft,5,170\n", nil, twoPoints},
	{"| series | x | y |\n|---|---|---|\n| raft | 3 | 180.5 |\n| raft | 5 | 170 |\n", nil, twoPoints},
	{",Y,x,system,source\n0,180.5,3,raft,table 1\n1,170,5,raft\n", nil, twoPoints},
	{"10,50,180\n", nil, "10 50 180"},
	{"raft;0,5;87.000\n", nil, "raft 0.5 87000"},
	{"raft,150,-1.125\n", nil, "raft 150 -1.125"},
	{"\"a, b\",one,475\n", []string{"one"}, "a, b one 475"},

	{"raft,3,18O\nraft,5,170\n", nil, `x, line 1: "18O" is not a number`},
	{"raft,one,about 400\nraft,two,650\n", []string{"one", "two"}, `x, line 1: "about 400" is not a number`},
	{"raft,180\nraft,5,170\n", nil, `x, line 1: "raft,180" lacks a value`},
	{"system,x,y\n\nraft,5,NaN\n", nil, `x, line 3: "NaN" is not a number`},
	{"system,x,y\nraft,5,0.2 s\n", nil, `x, line 2: "0.2 s" is not a number`},
	{"system,x,y\nraft,5,1,900\n", nil, "x, line 2: has 4 columns"},
	{"system,x,y\nraft,5,\"1,900\"\n", nil, `x, line 2: the mark in "1,900" can separate decimals or thousands`},
	{"# none yet\n", nil, "x has no values"},
	{"system,x,y\n", nil, "x has no values"},
}

func describePoints(p *Points) string {
	var parts []string
	for _, v := range p.All {
		x := v.Row
		if v.X != 0 {
			x = fmt.Sprint(v.X)
		}
		parts = append(parts, fmt.Sprintf("%s %s %v", v.Series, x, v.Y))
	}
	return strings.Join(parts, ", ")
}

func TestPublishedValuesAreReadAsPeopleSaveThem(t *testing.T) {
	for _, e := range pointExamples {
		switch p, err := ReadPoints("x", e.text, e.rows); {
		case err != nil && !strings.HasPrefix(err.Error(), e.want):
			t.Errorf("%q gives the error %v, want %s", e.text, err, e.want)
		case err == nil && (describePoints(p) != e.want || p.Warnings != nil):
			t.Errorf("%q gives %s with the warnings %q, want %s", e.text, describePoints(p), p.Warnings, e.want)
		}
	}
	if _, err := ReadPoints("x", strings.Repeat("a,1,2\n", MaxPoints+1), nil); !strings.Contains(fmt.Sprint(err), "more than") {
		t.Errorf("too many values give the error %v", err)
	}
}

// Version 1.8 drew these points.
func TestRefusedCopiesOfPublishedValuesKeepTheirPoints(t *testing.T) {
	for _, text := range []string{
		"raft,1,18O\nraft,3,180.5\nraft,5,170\n",
		"# \"a\" b\nraft;1;n/a\nraft;3;180.5\nraft;5;170\n",
		"system,x,time (\xb5s)\nraft,3,180.5\nraft,5,170\n",
	} {
		if p := ReadStoredPoints("x", []byte(text), nil); describePoints(p) != twoPoints || len(p.Warnings) != 1 {
			t.Errorf("%q gives %s with the warnings %q, want %s and one warning", text, describePoints(p), p.Warnings, twoPoints)
		}
	}
}

func FuzzPoints(f *testing.F) {
	for _, e := range pointExamples {
		f.Add(e.text, e.rows != nil)
	}
	f.Fuzz(func(t *testing.T, text string, hasRows bool) {
		var rows []string
		if hasRows {
			rows = []string{"one"}
		}
		if _, err := ReadPoints("x", text, rows); err != nil && (err.Error()[0] != 'x' || !strings.Contains(err.Error(), "; ")) {
			t.Errorf("the error lacks the file or a remedy: %v", err)
		}
		for _, v := range ReadStoredPoints("x", []byte(text), rows).All {
			if math.IsNaN(v.X*0 + v.Y*0) {
				t.Errorf("%v is not finite", v)
			}
		}
	})
}
