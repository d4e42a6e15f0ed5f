package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
)

func TestEachVoteHasItsReason(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 1440, 900)
	choose(b, "[name=speed]", "-1") // vote by vote
	click(b, "footer [name=run]")
	playUntil(b, ".voting")
	waited := shownText(b, zab+".told li:first-child")
	playUntil(b, zab+".ballots button:nth-of-type(2)")
	click(b, zab+".ballots button")
	if first := shownText(b, zab+".told li:first-child"); waited != first || !strings.Contains(first, "the greater number wins") {
		t.Errorf("the first vote is %q, and the page first waited at %q", first, waited)
	}
	for _, c := range []struct{ address, reason string }{
		{"system=raft&at=400", "it has not voted in term 1 yet"},
		{"system=raft&story=split-vote&closed=1&at=200", "Server 3: refuses to vote for 2: it has already voted for 1"},
		{"system=raft&story=figure-8&closed=1&raft=200_isolate_3,200_cut_1-5,201_write_1_1,230_crash_1&at=540", "Server 2: refuses to vote for 5: its own log is more up to date"},
		{"system=zab&zab=400_cut_4-5,401_write_5_1,430_off_5&at=900", "the newer log wins"},
		{"system=zab&zab=400-440_crash_4,430_crash_5&at=500", "Server 4: hears of round 2 from 3"},
		{"system=zab&servers=3&zab=0.1-450_crash_1,400-450_crash_2,400_crash_3&at=500", "The later epoch wins: 1 > 0"},
	} {
		openAddress(b, c.address)
		got := evaluate[string](b, `return [...document.querySelectorAll(".ballots button")].map(e => e.title).join("\n")`)
		if !strings.Contains(got, c.reason) {
			t.Errorf("%s lacks %q:\n%s", c.address, c.reason, got)
		}
	}
	b.Sound()
}

func TestTheTimelineStaysInItsPlace(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 1440, 900)
	const place = `return document.querySelector(".lanes").offsetTop`
	for _, width := range []int64{1440, 1000, 390} {
		resize(b, width, 900)
		for _, system := range []string{"both", "zab"} {
			openAddress(b, "system="+system)
			before := evaluate[int](b, place)
			openAddress(b, "at=400&system="+system)
			click(b, raft+"[data-server='1'] [role=button]")
			click(b, raft+"[name=write]")
			after := evaluate[int](b, place)
			if after != before {
				t.Errorf("%s at %d px: the timeline moves from %d to %d", system, width, before, after)
			}
		}
	}
	b.Sound()
}

func TestNoLinkCrossesALabel(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 1440, 900)
	for servers := 2; servers <= 9; servers++ {
		openAddress(b, fmt.Sprintf("system=zab&servers=%d&at=30", servers)) // the labels are longest during finalizeWait
		for _, selector := range []string{".links line", ".server text:not(.number, :empty)"} {
			if !evaluate[bool](b, fmt.Sprintf(`return !!document.querySelector(%q)`, selector)) {
				t.Fatalf("with %d servers, no element matches %s", servers, selector)
			}
		}
		crossed := evaluate[[]string](b, `const points = [...document.querySelectorAll(".links line")].flatMap(l =>
				Array.from({ length: 50 }, (_, i) => l.getPointAtLength(l.getTotalLength() * i / 50).matrixTransform(l.getScreenCTM())));
			return [...document.querySelectorAll(".server text:not(.number, :empty)")].filter(e => {
				const r = e.getBoundingClientRect(), room = 8; // for a message on the link
				return points.some(p => p.x > r.left - room && p.x < r.right + room && p.y > r.top - room && p.y < r.bottom + room);
			}).map(e => e.closest(".server").dataset.server + ": " + e.textContent)`)
		if len(crossed) > 0 {
			t.Errorf("with %d servers, messages travel over %q", servers, crossed)
		}
	}
	b.Sound()
}

func TestBothSystemsFitOnALaptop(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 1366, 768)
	resize(b, 1366, 768)
	openAddress(b, "story=epochs&steps=0&at=30")
	b.Screenshot("laptop")
	hidden := evaluate[float64](b, `const edge = (selector) => document.querySelector(selector).getBoundingClientRect();
		return edge(".stage:last-child .lanes").bottom - edge("footer").top`)
	size := evaluate[float64](b, `const e = document.querySelector(".label text"); return parseFloat(getComputedStyle(e).fontSize) * e.getScreenCTM().a`)
	if hidden > 0 || size < 10.5 {
		t.Errorf("%.0f px of the timeline are hidden, and labels have %.1f px", hidden, size)
	}
}

func TestAPhoneShowsTheSystemsOfTheText(t *testing.T) {
	need.Slow(t)
	b := openLab(t, 390, 844)
	for steps, want := range map[string]string{"0": "Raft Zab", "0_5": "Zab", "0_5_12_170": "Raft"} {
		openAddress(b, "story=finalize-wait&at=200&steps="+steps)
		if got := strings.Join(strings.Fields(shownText(b, ".stage:not([hidden]) h2")), " "); got != want {
			t.Errorf("after the steps %s, the page shows %q and not %q", steps, got, want)
		}
	}
}

func theReasonForAVoteIsShownInFull(t *testing.T, b *browser.Page) {
	for _, width := range []int64{320, 390, 901} {
		resize(b, width, 768)
		for _, address := range []string{"story=split-vote&steps=0&at=200", "story=finalize-wait&steps=0_5&at=10"} {
			openAddress(b, address)
			cut := evaluate[[]string](b, `const buttons = [...document.querySelectorAll(".ballots button")].filter((e) => e.offsetWidth);
				return !buttons.length ? ["no votes"] : buttons.flatMap((button) => {
					const told = button.closest(".stage").querySelector(".told");
					button.click();
					driver.frame(0);
					const line = told.firstChild, isWhole = line.offsetHeight && line.scrollHeight <= Math.min(line.clientHeight, told.clientHeight);
					return isWhole ? [] : [line.textContent];
				})`)
			if len(cut) > 0 {
				t.Errorf("at %d px, %s hides or cuts off %q", width, address, cut[0])
			}
		}
	}
}
