package adapter

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftzab/bench"
	"raftzab/internal/kv"
	"raftzab/internal/machine/proctree"
)

func TestRepliesHaveHonestOutcomes(t *testing.T) {
	const wrong = bench.Outcome(99)
	for _, c := range []struct {
		body        string
		read, write bench.Outcome
		value       uint64
	}{
		{`"type":"write_ok"`, wrong, bench.OK, 0},
		{`"type":"read_ok","value":7`, bench.OK, wrong, 7},
		{`"type":"read_ok","value":7.0`, bench.OK, wrong, 7},
		{`"type":"read_ok","value":null`, bench.OK, wrong, 0},
		{`"type":"read_ok","value":"7"`, wrong, wrong, 0},
		{`"type":"read_ok"`, wrong, wrong, 0},
		{`"type":"error","code":20`, bench.OK, bench.Refused, 0},
		{`"type":"error","code":11`, bench.Refused, bench.Refused, 0},
		{`"type":"error","code":0`, bench.Refused, bench.Unknown, 0},
		{`"type":"error","code":13`, bench.Refused, bench.Unknown, 0},
		{`"type":"error","code":1011`, bench.Refused, bench.Unknown, 0},
		{`"type":"error"`, bench.Refused, bench.Unknown, 0},
		{`"type":"error","code":10`, wrong, wrong, 0},
	} {
		m, err := parseMessage([]byte(`{"dest":"c33","body":{` + c.body + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		for op, want := range map[uint8]bench.Outcome{kv.Get: c.read, kv.Put: c.write} {
			got, value, err := m.result(op)
			if err != nil {
				got = wrong
			}
			if got != want || op == kv.Get && value != c.value {
				t.Errorf("%s for operation %d: outcome %d and value %d (%v), want %d and %d", c.body, op, got, value, err, want, c.value)
			}
		}
	}
}

func TestMessagesFindTheirServer(t *testing.T) {
	for dest, want := range map[string]string{"n0": "1 false", "n2": "3 false", "c66": "2 true", "n3": "neither", "n01": "neither", "c4": "neither", "x": "neither", "lin-kv": "service"} {
		to, forClient, err := (&message{dest: dest}).route(3)
		if got := fmt.Sprint(to, forClient, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", dest, got, want)
		}
	}
}

func FuzzMessage(f *testing.F) {
	f.Add([]byte(`{"src":"n0","dest":"c33","body":{"type":"read_ok","in_reply_to":2,"value":1}}`))
	f.Add([]byte(`{"dest":"n1","body":{"type":5,"code":"x"}}`))
	f.Fuzz(func(t *testing.T, line []byte) {
		m, err := parseMessage(line)
		if err != nil {
			return
		}
		if to, forClient, err := m.route(3); err == nil && (to < 1 || to > 3 || !forClient && m.dest != nodeName(to)) {
			t.Errorf("%q goes to server %d", m.dest, to)
		}
		if outcome, _, err := m.result(kv.Put); err == nil && outcome == bench.OK && m.text("type") != "write_ok" {
			t.Errorf("%s acknowledges a write", line)
		}
	})
}

func TestHalfALineIsDropped(t *testing.T) {
	var got []string
	readLines(strings.NewReader("a\r\n\n b\n{\"half"), func(line []byte) { got = append(got, string(line)) })
	if !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %q", got)
	}
}

func TestLogKeepsOnlyItsEnd(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	file, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	w, all := &logWriter{file: file}, []byte{}
	for i := range 3000 {
		line := fmt.Appendf(nil, "%1000d\n", i)
		w.Write(line)
		all = append(all, line...)
	}
	stamped, _ := os.ReadFile(name)
	var text []byte
	for _, line := range strings.SplitAfter(string(stamped), "\n")[1:] {
		_, line = proctree.CutStamp(line)
		text = append(text, line...)
	}
	if len(stamped) > maxLog || len(stamped) < keptLog || !bytes.HasSuffix(all, text) {
		t.Errorf("the log has %d bytes, and is the end of the output: %v", len(text), bytes.HasSuffix(all, text))
	}
}
