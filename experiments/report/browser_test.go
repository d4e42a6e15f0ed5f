package report

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
)

// awaitToggles waits until the page has handled all earlier toggle events. The handlers of these events load
// images and build tables. The browser delivers the events in order.
func awaitToggles(b *browser.Page) {
	b.Helper()
	browser.Await[bool](b, `const d = document.createElement("details"); await new Promise(done => { d.ontoggle = done; d.open = true }); return true`)
}

// followLink follows a link within the page.
func followLink(b *browser.Page, id string) {
	b.Helper()
	if top := browser.Evaluate[float64](b, `document.documentElement.style.scrollBehavior = "auto";
		document.querySelector('a[href="#`+id+`"]').click(); return document.getElementById("`+id+`").getBoundingClientRect().top`); top < -1 || top > 1000 {
		b.Errorf("after a click on a link to #%s it is %v pixels from the top", id, top)
	}
	awaitToggles(b)
	b.Screenshot(id)
}

// layoutFaults is a script that lists what a reader of the opening would miss.
const layoutFaults = `await Promise.all([...document.images].filter(i => i.src).map(i => i.decode()));
	const faults = [], root = document.documentElement, box = e => e.getBoundingClientRect();
	if (box(document.images[0]).top > innerHeight - 100) faults.push("no figure begins on the first screen");
	if (root.scrollWidth > root.clientWidth) faults.push("the page scrolls sideways");
	for (const e of document.querySelectorAll(".card, .card :is(.image, table, th, td)"))
		if (e.scrollWidth > e.clientWidth + 1 || box(e).right > root.clientWidth) faults.push("too wide: " + e.outerHTML.slice(0, 80));
	for (const i of document.querySelectorAll(".questions img"))
		if (box(i).width < i.naturalWidth) faults.push("smaller than in print: " + i.alt);
	for (const p of document.querySelectorAll(".finding"))
		if (innerWidth > 1200 && box(p).bottom > innerHeight) faults.push("below the first screen: " + p.textContent);
	return faults`

func TestTheOpeningFitsALaptopAndAPhone(t *testing.T) {
	need.Slow(t)
	dir, files := writeResults(t)
	reference, _ := committedReport(t)
	for name, r := range map[string]*Report{"reference": reference, "first-run": asFirstRun(t), "own": read(t, dir, files)} {
		t.Run(name, func(t *testing.T) {
			b := browser.Open(t, []byte(html(t, r)), 1366, 768, "img[src]")
			for _, size := range [][2]int64{{1366, 768}, {390, 844}} {
				b.Do(chromedp.EmulateViewport(size[0], size[1]))
				for _, fault := range browser.Evaluate[[]string](b, layoutFaults) {
					t.Errorf("at %d pixels: %s", size[0], fault)
				}
				b.Screenshot(fmt.Sprint(name, "-", size[0]))
			}
			browser.Evaluate[string](b, `return location.hash = "R3"`)
			if !browser.Evaluate[bool](b, `return document.getElementById("R3").checkVisibility()`) {
				t.Error("the anchor of a claim does not unfold its topic")
			}
			b.Sound()
		})
	}
}

func TestAReaderWalksThroughThePage(t *testing.T) {
	need.Slow(t)
	r, text := committedReport(t)
	page, err := packPage([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	b := browser.Open(t, page, 1400, 1000, "h1")
	b.Screenshot("top")
	if n := browser.Evaluate[int](b, `return document.querySelectorAll("*").length`); n > 250*len(r.Scenarios) {
		t.Errorf("the page has %d elements before anything is opened", n)
	}

	// Go to a claim and then to its scenario. The section of the scenario must open.
	judged := r.Claims[slices.IndexFunc(r.Claims, func(c *Claim) bool { return len(c.Parts) > 0 })]
	followLink(b, judged.ID)
	with := r.Scenarios[slices.IndexFunc(r.Scenarios, func(s *Scenario) bool { return len(s.Figures) > 0 && s.tests(judged.ID) })]
	followLink(b, with.Name)
	followLink(b, "election-latency") // This scenario has images.
	violation := browser.Evaluate[int](b, `const shown = [...document.images].filter(i => i.src);
		await Promise.allSettled(shown.map(i => { i.loading = "eager"; return i.decode() }));
		return shown.length < 2 ? -1 : shown.filter(i => !i.naturalWidth).length`)
	if violation != 0 {
		t.Errorf("%d pictures are broken; -1: that of the scenario is not loaded", violation)
	}

	browser.Evaluate[bool](b, `document.querySelectorAll(".questions details").forEach(d => d.open = true); return true`)
	awaitToggles(b)
	browser.Evaluate[bool](b, `for (let d = document.querySelector("template"); d = d.parentNode.closest("details");) d.open = true;
		return true`)
	awaitToggles(b)
	if !browser.Evaluate[bool](b, `return [...document.querySelectorAll("dt")].some(dt => dt.textContent.endsWith("voting servers"))`) {
		t.Error("an opened method section lacks its settings")
	}
	caption := browser.Evaluate[string](b, `return document.querySelector(".questions .scroll caption").textContent`)
	if caption != byName(r, "failover").timeouts {
		t.Errorf("a table has the caption %q instead of its timeouts", caption)
	}

	// Sort the cells by wall time, in both directions.
	inCells := `const details = [...document.querySelectorAll("#` + with.Name + ` details")].find(d => d.textContent.startsWith("Cells"));`
	if built := browser.Evaluate[bool](b, inCells+`details.open = details.parentNode.open = true; return !!details.querySelector("table")`); built {
		t.Error("a table is there before it is opened")
	}
	awaitToggles(b)
	for _, c := range []struct{ name, order string }{{"sorted", "ascending"}, {"sorted-again", "descending"}} {
		wrong := browser.Evaluate[string](b, inCells+`const table = details.querySelector("table"), heads = [...table.tHead.rows[0].cells];
			const column = heads.findIndex(c => c.textContent === "seconds"), head = heads[column];
			head.querySelector("button").click(); details.scrollIntoView();
			const seconds = [...table.tBodies[0].rows].map(row => parseFloat(row.cells[column].textContent));
			const sorted = seconds.toSorted((a, b) => "`+c.order+`" === "ascending" ? a - b : b - a);
			return head.getAttribute("aria-sort") !== "`+c.order+`" ? "sorted " + head.getAttribute("aria-sort") :
				seconds.length < 2 || seconds.some(isNaN) || String(seconds) !== String(sorted) ? "the order is " + seconds : ""`)
		if wrong != "" {
			t.Errorf("after a click on the heading, want the seconds in %s order, but: %s", c.order, wrong)
		}
		b.Screenshot(c.name)
	}
	left := browser.Evaluate[[]int](b, inCells+`const rows = details.querySelector("table").tBodies[0].rows, filter = details.querySelector("input");
		filter.value = rows[0].cells[0].textContent + " " + rows[0].cells[2].textContent; filter.dispatchEvent(new Event("input"));
		return [rows.length, [...rows].filter(r => !r.hidden).length]`)
	if left[1] == 0 || left[1] >= left[0] {
		t.Errorf("filtered, %d of %d rows are left", left[1], left[0])
	}

	// Step through an election until Raft and Zab each have a new leader.
	followLink(b, "elections")
	browser.Evaluate[bool](b, `return document.querySelector("section.spacetime").closest("details").open = true`)
	browser.Evaluate[bool](b, `for (let i = 0; i < 400; i++) document.querySelector("section.spacetime button[name=next]").click(); return true`)
	leaders := browser.Evaluate[[]string](b, `return [...document.querySelector("section.spacetime").querySelectorAll("svg.plot")].map(p => [...p.querySelectorAll("g.node[data-role=leader][data-active=true]")].map(g => g.dataset.epoch).join())`)
	if !slices.Equal(leaders, []string{"2", "2"}) {
		t.Errorf("at the end of the diagram leaders are of term and epoch %q; want the second", leaders)
	}
	b.Screenshot("elections-end")

	// On a phone nothing is wider than the page.
	b.Do(chromedp.EmulateViewport(390, 844))
	wide := browser.Evaluate[int](b, `document.querySelectorAll(".topic, .entry").forEach(d => d.open = true);
		return document.documentElement.scrollWidth`)
	if wide > 390 {
		t.Errorf("in a window of 390 pixels the page is %d wide", wide)
	}
	b.Screenshot("phone")

	b.Sound()
}
