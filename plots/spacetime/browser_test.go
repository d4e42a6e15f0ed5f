package spacetime_test

import (
	"bytes"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
	"raftzab/internal/trace"
	"raftzab/plots/spacetime"
)

// electionTraces returns a Raft and a Zab trace with the same seed, cut to their elections.
func electionTraces(t *testing.T) (titles []string, traces []*trace.Trace) {
	t.Helper()
	for _, system := range []string{"raft", "zab"} {
		scenarios, err := experiments.Load([]string{filepath.FromSlash("../../experiments/election-latency.toml")},
			experiments.Options{Systems: []string{system}, Mode: "sim", Case: "crash", Set: []string{"probe.interval=0s"}})
		if err != nil {
			t.Fatal(err)
		}
		x, broken, err := run.Record(&scenarios[0].Cells[0], 12)
		if err != nil || broken != nil {
			t.Fatalf("recording a trial of %s gave the error %v and the violation %v, want neither", system, err, broken)
		}
		titles, traces = append(titles, system), append(traces, x)
	}
	return titles, trace.CutElections(300_000_000, 300_000_000, traces...)
}

// press clicks the diagram's button with the given name.
func press(b *browser.Page, name string) {
	b.Helper()
	b.Do(chromedp.Click(`section.spacetime button[name="` + name + `"]`))
}

// evaluate evaluates an expression in which s is the diagram.
func evaluate[T any](b *browser.Page, expression string) T {
	b.Helper()
	return browser.Evaluate[T](b, `return (s => `+expression+`)(document.querySelector("section.spacetime"))`)
}

// numericAttribute returns a numeric attribute of the diagram.
func numericAttribute(b *browser.Page, name string) float64 {
	b.Helper()
	x, err := strconv.ParseFloat(evaluate[string](b, "s.dataset."+name), 64)
	if err != nil {
		b.Fatal(err)
	}
	return x
}

// activeLeaders returns the active leaders of a panel, as node:epoch.
func activeLeaders(b *browser.Page, panel int) []string {
	b.Helper()
	return evaluate[[]string](b, `[...s.querySelectorAll("svg.plot")[`+strconv.Itoa(panel)+`].querySelectorAll("g.node[data-role=leader][data-active=true]")].map(g => g.dataset.node + ":" + g.dataset.epoch)`)
}

// stepUntilLeader clicks a button until a panel has a leader of term or epoch 2. The argument most limits the
// number of clicks. The results are the number of clicks, and whether the panel had no leader at some point.
// The loop runs in the page, because a query after each click would take a hundred times as long.
func stepUntilLeader(b *browser.Page, button string, panel, most int) (clicks int, leaderless bool) {
	b.Helper()
	result := evaluate[[]int](b, `{
		const leaders = () => [...s.querySelectorAll("svg.plot")[`+strconv.Itoa(panel)+`].querySelectorAll("g.node[data-role=leader][data-active=true]")];
		const go = async clicks => {
			let gone = 0;
			for (; !leaders().some(g => g.dataset.epoch === "2"); clicks++) {
				if (clicks === `+strconv.Itoa(most)+`) return [-1, gone];
				if (!leaders().length) gone = 1;
				s.querySelector("button[name=`+button+`]").click();
				await new Promise(requestAnimationFrame); // it is drawn then
			}
			return [clicks, gone];
		};
		return go(0) }`)
	if result[0] < 0 {
		b.Fatalf("%d times %s, and there is no new leader", most, button)
	}
	return result[0], result[1] == 1
}

// A student steps through an election of Raft and an election of Zab.
func TestAnElectionCanBeWalkedThrough(t *testing.T) {
	need.Slow(t)
	titles, traces := electionTraces(t)
	var page bytes.Buffer
	if err := spacetime.Page(&page, "Two elections", titles, traces); err != nil {
		t.Fatal(err)
	}
	if page.Len() > 500_000 {
		t.Errorf("the page has %d bytes", page.Len())
	}
	b := browser.Open(t, page.Bytes(), 1500, 1150, "section.spacetime svg.plot g.node")
	b.Screenshot("whole")

	for panel := range titles {
		old := activeLeaders(b, panel)
		if len(old) != 1 || !strings.HasSuffix(old[0], ":1") {
			t.Fatalf("%s: before the first step %v lead", titles[panel], old)
		}
	}
	steps, leaderless := stepUntilLeader(b, "forward", 0, 300)
	if !leaderless {
		t.Error("Raft had a leader all the time")
	}
	if at := numericAttribute(b, "step"); at != float64(steps) {
		t.Errorf("%d times forward, and the diagram is at step %v", steps, at)
	}
	if result := evaluate[string](b, `s.querySelector(".now").textContent`); !strings.Contains(result, "is now the active leader of term 2") {
		t.Errorf("told: %s", result)
	}
	b.Screenshot("raft-leads")

	// Hovering shows a tooltip. A click on a phase and the mouse wheel both zoom in.
	middle := evaluate[[]float64](b, `{ const r = s.querySelector("path.current").getBoundingClientRect(); return [r.x + r.width / 2, r.y + r.height / 2] }`)
	b.Do(chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, middle[0], middle[1]))
	if tip := evaluate[string](b, `s.querySelector(".tip").hidden ? "" : s.querySelector(".tip").textContent`); !strings.Contains(tip, "AppendEntriesResponse term=2") || !strings.Contains(tip, "received +219.758 ms") {
		t.Errorf("the tooltip says %q", tip)
	}
	b.Do(chromedp.Click("svg.plot rect.phase"))
	closer := numericAttribute(b, "to") - numericAttribute(b, "from")
	evaluate[bool](b, `s.querySelector("svg.plot").dispatchEvent(new WheelEvent("wheel", { deltaY: -200, cancelable: true, clientX: 700 }))`)
	if nearer := numericAttribute(b, "to") - numericAttribute(b, "from"); closer > 300 || nearer > .8*closer {
		t.Errorf("a phase is shown in %v ms, and with the wheel in %v", closer, nearer)
	}
	press(b, "fit")

	press(b, "back")
	if len(activeLeaders(b, 0)) > 0 {
		t.Errorf("a step back %v lead", activeLeaders(b, 0))
	}
	b.Do(chromedp.Focus("section.spacetime"), chromedp.KeyEvent(kb.ArrowRight))
	if len(activeLeaders(b, 0)) != 1 {
		t.Errorf("the right arrow leads to %v", activeLeaders(b, 0))
	}

	// Step through the Zab election at a high zoom.
	b.Do(chromedp.SetValue("select[name=only]", "1"))
	evaluate[bool](b, `s.querySelector("select[name=only]").dispatchEvent(new Event("change"))`)
	press(b, "election")
	if wide := numericAttribute(b, "to") - numericAttribute(b, "from"); wide > 320 {
		t.Errorf("the election is shown in %v ms", wide)
	}
	stepUntilLeader(b, "next", 1, 60)
	b.Screenshot("zab-leads")
	for range 5 {
		press(b, "in")
	}
	if wide := numericAttribute(b, "to") - numericAttribute(b, "from"); wide > 40 {
		t.Errorf("zoomed in five times, and %v ms are shown", wide)
	}
	b.Screenshot("zab-close")

	arrows := func() int { return evaluate[int](b, `s.querySelectorAll("path.messages[data-type=PING]").length`) }
	press(b, "fit")
	all := numericAttribute(b, "steps")
	if arrows() == 0 {
		t.Error("there are no PINGs to hide")
	}
	b.Do(chromedp.Click(`input[data-type="PING"]`))
	if arrows() != 0 || numericAttribute(b, "steps") >= all {
		t.Errorf("without PINGs there are %d paths of them, and %v of %v steps", arrows(), numericAttribute(b, "steps"), all)
	}
	b.Screenshot("filtered")

	b.Sound()
}
