package lab_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	simulation "raftzab/bench/lab"
	"raftzab/experiments"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
	"raftzab/plots/lab"
)

var compiled lab.Parts // Worlds is not set

// compile returns the simulation as WebAssembly. The simulation is built only once for all tests.
func compile(t *testing.T) lab.Parts {
	t.Helper()
	need.Chromium(t) // a machine without a browser need not build the lab
	if compiled.Wasm != nil {
		return compiled
	}
	file := filepath.Join(t.TempDir(), "lab.wasm")
	build := exec.Command("go", "build", "-trimpath", "-gcflags=all=-l", "-ldflags=-s -w", "-o", file, "raftzab/bench/lab/wasm")
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	out, err := build.CombinedOutput()
	if err != nil {
		t.Fatalf("building the simulation as WebAssembly failed: %v\n%s", err, out)
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	script, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err = z.Write(program)
	if err != nil {
		t.Fatal(err)
	}
	err = z.Close()
	if err != nil {
		t.Fatal(err)
	}
	compiled = lab.Parts{Wasm: packed.Bytes(), Exec: string(script)}
	return compiled
}

// labPage returns the page that the command "raftzab lab" writes. If the function change is not nil, it is
// applied to the settings of both systems.
func labPage(t *testing.T, change func(*settings.Settings)) []byte {
	t.Helper()
	scenarios, err := experiments.Load([]string{filepath.FromSlash("../../cmd/cli/lab/lab.toml")}, experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	worlds := map[string]simulation.Setup{}
	for i := range scenarios[0].Cells {
		c := &scenarios[0].Cells[i]
		c.Basic = true
		if change != nil {
			change(&c.Settings)
		}
		worlds[c.System] = simulation.Of(c, 0)
	}
	return pageOf(t, worlds)
}

// pageOf returns a page with a trial of each given system.
func pageOf(t *testing.T, worlds map[string]simulation.Setup) []byte {
	t.Helper()
	var err error
	parts := compile(t)
	parts.Worlds, err = json.Marshal(worlds)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	err = lab.Page(&out, parts)
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// driverScript replaces the animation frames and the clock of the page's script. The page draws and plays
// only when a test calls driver.frame. So every run of a test acts and pauses at the same simulated times.
const driverScript = `
const { requestAnimationFrame, setTimeout, performance } = window.driver = {
	now: 1,
	due: [],
	requestAnimationFrame: (f) => driver.due.push(f),
	setTimeout: (f) => driver.due.push(f),
	performance: { now: () => driver.now },
	frame(ms) {
		driver.now += ms;
		for (const f of driver.due.splice(0)) f(driver.now);
	},
	press(selector) {
		const e = document.querySelector(selector);
		if (!e || e.disabled) throw new Error("cannot press " + selector);
		e.dispatchEvent(new MouseEvent("click", { bubbles: true }));
		driver.frame(0);
	},
	async open(address) {
		history.replaceState(null, "", "#other"); // the same address would cause no event
		await new Promise((done) => {
			addEventListener("hashchange", done, { once: true });
			location.hash = address;
		});
		driver.frame(0);
	},
};
`

// frameMS is the length in milliseconds of a frame that advances the time.
const frameMS = 50

// openLab opens the lab page in a browser, under the control of driverScript.
func openLab(t *testing.T, width, height int) *browser.Page {
	t.Helper()
	return openWithDriver(t, labPage(t, nil), width, height)
}

// openWithDriver opens a page in a browser, under the control of driverScript.
func openWithDriver(t *testing.T, html []byte, width, height int) *browser.Page {
	t.Helper()
	const begin = "(() => {\n\"use strict\";\n"
	if bytes.Count(html, []byte(begin)) != 1 {
		t.Fatalf("exactly one script of the page must begin with %q", begin)
	}
	b := browser.Open(t, bytes.Replace(html, []byte(begin), []byte(begin+driverScript), 1), width, height, "svg.ring")
	drawFrame(b)
	return b
}

// evaluate runs the body of an async JavaScript function and returns the result.
func evaluate[T any](b *browser.Page, body string) T {
	b.Helper()
	return browser.Await[T](b, body)
}

// drawFrame makes the page draw its latest state, without advancing the time.
func drawFrame(b *browser.Page) {
	b.Helper()
	evaluate[bool](b, `driver.frame(0); return true`)
}

// click clicks the first element that matches a selector, using the mouse.
func click(b *browser.Page, selector string) {
	b.Helper()
	b.Do(chromedp.Click(chromedp.CSS(selector)))
	drawFrame(b)
}

// press activates an element without the mouse, which is faster than a click. It does not check that a user
// can reach the element.
func press(b *browser.Page, selector string) {
	b.Helper()
	evaluate[bool](b, fmt.Sprintf(`driver.press(%q); return true`, selector))
}

// resize changes the size of the window. The page sees the change in the browser's next frame.
func resize(b *browser.Page, width, height int64) {
	b.Helper()
	b.Do(chromedp.EmulateViewport(width, height))
	browser.Evaluate[bool](b, fmt.Sprintf(`while (innerWidth !== %d) await new Promise(requestAnimationFrame); return true`, width))
	browser.Evaluate[bool](b, `driver.frame(0); return true`)
}

// play advances the time by some frames.
func play(b *browser.Page, frames int) {
	b.Helper()
	evaluate[bool](b, fmt.Sprintf(`for (let i = 0; i < %d; i++) driver.frame(%d); return true`, frames, frameMS))
}

// playUntil advances the time until each selector matches an element.
func playUntil(b *browser.Page, selectors ...string) {
	b.Helper()
	const most = 2000
	found := evaluate[bool](b, fmt.Sprintf(`for (let i = 0; i < %d; i++) {
		if (%q.split("\n").every((s) => document.querySelector(s))) return true;
		driver.frame(%d);
	}
	return false`, most, strings.Join(selectors, "\n"), frameMS))
	if !found {
		b.Fatalf("after %d frames, at %s, the page lacks one of %q", most, shownText(b, "output"), selectors)
	}
}

// playUntilPause plays until the page pauses by itself.
func playUntilPause(b *browser.Page) {
	b.Helper()
	playUntil(b, `body[data-runs="false"]`)
}

// openAddress navigates to an address and sets the speed to "real time".
func openAddress(b *browser.Page, address string) {
	b.Helper()
	evaluate[bool](b, fmt.Sprintf(`await driver.open(%q); return true`, address))
	setRealTime(b)
}

// setRealTime sets the speed to "real time". At this speed, the simulated time advances as fast as the time
// of the frames.
func setRealTime(b *browser.Page) {
	b.Helper()
	choose(b, "[name=speed]", "1")
}

// choose sets the value of a field or a list, as a user does.
func choose(b *browser.Page, selector, value string) {
	b.Helper()
	evaluate[bool](b, fmt.Sprintf(`const e = document.querySelector(%q);
		e.value = %q;
		for (const name of ["input", "change"]) e.dispatchEvent(new Event(name));
		driver.frame(0);
		return true`, selector, value))
}

// shownText returns the texts of all elements that match a selector, one per line.
func shownText(b *browser.Page, selector string) string {
	b.Helper()
	return evaluate[string](b, fmt.Sprintf(`return [...document.querySelectorAll(%q)].map(e => e.textContent).join("\n")`, selector))
}

// address returns the part of the page's address after the #.
func address(b *browser.Page) string {
	b.Helper()
	return evaluate[string](b, `return location.hash.slice(1)`)
}
