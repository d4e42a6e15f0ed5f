package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"raftzab/internal/testenv/browser"
)

func spaceRunsAfterAClick(t *testing.T, b *browser.Page) {
	typeKeys := func(keys string) (runs bool) {
		b.Do(chromedp.KeyEvent(keys))
		drawFrame(b)
		return evaluate[bool](b, `return document.body.dataset.runs === "true"`)
	}
	openAddress(b, "at=400")
	for _, control := range []string{raft + "[data-server='5'] [role=button]", raft + "[name=write]", "footer [name=writeleader]", "footer [name=step]", "footer input"} {
		click(b, control)
		before := address(b)
		if runs, runsAgain := typeKeys(" "), typeKeys(" "); !runs || runsAgain || address(b) != before {
			t.Errorf("after a click on %s, Space runs: %t, and then: %t; %s becomes %s", control, runs, runsAgain, before, address(b))
		}
	}
	openAddress(b, "at=400")
	click(b, "footer [name=crashleader]")
	b.Do(chromedp.Focus("footer [name=stepback]"))
	if typeKeys(kb.Tab+kb.Tab+" ") || strings.HasSuffix(address(b), "at=400.1") {
		t.Errorf("Space does not press the button that Tab has reached: %s", address(b))
	}
}

// submit opens the set-up, changes a field and starts a new run.
func submit(b *browser.Page, field, value string) {
	b.Helper()
	press(b, "[name=setup]")
	choose(b, "dialog [name="+field+"]", value)
	press(b, "dialog [value=again]")
}

func anInvalidNumberIsExplained(t *testing.T, b *browser.Page) {
	const run = "system=both&raft=10_crash_1&at=20"
	for _, input := range strings.Fields("servers=2.5 servers= servers=10 observers= loss=-1 prevote=1.5 seed= seed=1e30") {
		field, value, _ := strings.Cut(input, "=")
		openAddress(b, run)
		submit(b, field, value)
		if got := shownText(b, "dialog[open] [role=alert]"); !strings.Contains(got, "must be a") || address(b) != run {
			t.Errorf("with %s, the set-up says %q, and the address is %s", input, got, address(b))
		}
		openAddress(b, input)
		if got := shownText(b, ".notice"); !strings.Contains(got, "must be a") {
			t.Errorf("at the address %s, the page says %q", input, got)
		}
	}
	for _, action := range strings.Fields("10_crash_1.5 10_write_1_2.5 10_cut_1 10-5_pause_1") {
		openAddress(b, "raft="+action)
		if got := shownText(b, ".notice"); !strings.HasSuffix(got, "#"+action) {
			t.Errorf("with the action %s, the page says %q", action, got)
		}
	}
}

func aNumberReopensAsItWasTyped(t *testing.T, b *browser.Page) {
	for _, input := range strings.Fields("loss=7 delay=0.25 timeout=150.25 wait=1e-7") {
		field, want, _ := strings.Cut(input, "=")
		openAddress(b, "at=0")
		submit(b, field, want)
		openAddress(b, address(b))
		press(b, "[name=setup]")
		if got := evaluate[string](b, fmt.Sprintf(`return document.querySelector("dialog [name=%s]").value`, field)); got != want {
			t.Errorf("%s reopens as %s", input, got)
		}
	}
}
