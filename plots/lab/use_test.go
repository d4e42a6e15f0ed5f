package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
	"raftzab/plots/lab"
)

// The cases share a page, because starting a browser takes longer than any of them.
func TestUsingThePage(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 1440, 900)
	for _, c := range []struct {
		name string
		test func(*testing.T, *browser.Page)
	}{
		{"choosing a system keeps the run", choosingASystemKeepsTheRun},
		{"a story goes on in a hidden system", aStoryGoesOnInAHiddenSystem},
		{"the browser restores a discarded run", theBrowserRestoresADiscardedRun},
		{"only faults in force are listed", onlyFaultsInForceAreListed},
		{"a repeated fault ends with one click", aRepeatedFaultEndsWithOneClick},
		{"space runs after a click", spaceRunsAfterAClick},
		{"an invalid number is explained", anInvalidNumberIsExplained},
		{"a number reopens as it was typed", aNumberReopensAsItWasTyped},
		{"the reason for a vote is shown in full", theReasonForAVoteIsShownInFull},
		{"the address has the system of a phone", theAddressHasTheSystemOfAPhone},
	} {
		t.Run(c.name, func(t *testing.T) {
			b.T = t
			resize(b, 1440, 900)
			c.test(t, b)
		})
	}
	b.T = t
	b.Sound()
}

// shownSystems returns the names of the systems that the page shows.
func shownSystems(b *browser.Page) string {
	b.Helper()
	return evaluate[string](b, `return [...document.querySelectorAll(".stage h2")].filter((e) => e.offsetWidth).map((e) => e.textContent).join(" ")`)
}

// stageOf returns the time, and what the page shows of one system.
func stageOf(b *browser.Page, system string) string {
	b.Helper()
	return shownText(b, fmt.Sprintf("output, .stage[aria-label=%s] :is(.told li, .server text, .logs, .faults)", system))
}

func choosingASystemKeepsTheRun(t *testing.T, b *browser.Page) {
	openAddress(b, "at=400")
	press(b, "footer [name=crashleader]")
	press(b, "footer [name=step]")
	want := map[string]string{"Raft": stageOf(b, "Raft"), "Zab": stageOf(b, "Zab")}
	for _, systems := range []string{"Raft", "Zab", "Raft Zab"} {
		press(b, fmt.Sprintf(".choice [name=%s]", map[string]string{"Raft": "raft", "Zab": "zab", "Raft Zab": "both"}[systems]))
		for _, when := range []string{"after the choice", "at its address"} {
			if got := shownSystems(b); got != systems {
				t.Fatalf("%s the page shows %q, want %q", when, got, systems)
			}
			for system := range strings.FieldsSeq(systems) {
				if got := stageOf(b, system); got != want[system] {
					t.Fatalf("%s of %s the page shows\n%s\nwant\n%s", when, systems, got, want[system])
				}
			}
			openAddress(b, address(b))
		}
	}
}

func aStoryGoesOnInAHiddenSystem(t *testing.T, b *browser.Page) {
	openAddress(b, "story=old-leader&steps=0&at=300")
	press(b, ".choice [name=raft]")
	press(b, ".story [name=next]") // both leaders crash
	press(b, ".choice [name=zab]")
	if down := shownText(b, ".down .number"); down != "5" {
		t.Errorf("the servers %q are down in Zab, want its leader", down)
	}
	for _, story := range lab.Stories() {
		openAddress(b, "system=both&closed=1&story="+story)
		if got := shownText(b, ".notice"); got != "" {
			t.Errorf("with both systems, the story %s says %q", story, got)
		}
	}
}

func theBrowserRestoresADiscardedRun(t *testing.T, b *browser.Page) {
	const crashed = "raft=400_crash_5&at=450"
	for _, c := range []struct{ from, rewind, buttons string }{
		{crashed, "450", ".story [name=observer]"},
		{crashed, "450", "[name=setup], dialog [value=again]"},
		{crashed, "350", "footer [name=writeleader]"},
		{"story=old-leader&steps=0_399.9&" + crashed, "450", ".story [name=back]"},
	} {
		openAddress(b, c.from)
		choose(b, "footer input", c.rewind)
		for button := range strings.SplitSeq(c.buttons, ", ") {
			click(b, button)
		}
		evaluate[bool](b, `await new Promise((done) => { addEventListener("hashchange", done, { once: true }); history.back(); }); driver.frame(0); return true`)
		if got := address(b); !strings.Contains(got, "raft=400_crash_") || !strings.HasSuffix(got, "at="+c.rewind) {
			t.Errorf("after %s, Back leads to %s", c.buttons, got)
		}
	}
}

func theAddressHasTheSystemOfAPhone(t *testing.T, b *browser.Page) {
	resize(b, 390, 844)
	const story = "story=finalize-wait&steps=0_5&at=10"
	for _, c := range []struct{ from, buttons, want string }{
		{"at=400", "footer [name=crashleader], .choice [name=zab]", "Zab"},
		{"system=zab&zab=400_crash_5&at=450", ".choice [name=raft]", "Raft"},
		{story, ".choice [name=raft]", "Raft"},
		{story, ".choice [name=raft], .story [name=back]", "Raft Zab"},
		{story, ".story [name=close]", "Zab"},
	} {
		openAddress(b, c.from)
		for button := range strings.SplitSeq(c.buttons, ", ") {
			press(b, button)
		}
		shown, address := shownSystems(b), address(b)
		press(b, ".choice [name=raft]") // the page must not remember the system
		openAddress(b, address)
		if reopened := shownSystems(b); shown != c.want || reopened != c.want {
			t.Errorf("after %s, the page shows %q, and %s shows %q; want %q", c.buttons, shown, address, reopened, c.want)
		}
		if strings.Contains(address, "crash_5") != strings.Contains(c.from+c.buttons, "crash") {
			t.Errorf("after %s, %s has become %s", c.buttons, c.from, address)
		}
	}
}
