// Package lab writes a page on which Raft and Zab run side by side, in the browser.
//
// The page is one file, and works without a server or a network. It contains package sim, compiled to
// WebAssembly. A user stops servers, cuts links, writes and reads, and follows stories that explain the
// protocols step by step.
//
//	run.js      the events of a run, and the state of all servers at any time
//	votes.js    the votes of a run, with their reasons
//	setup.js    the set-up and the user's actions, also as an address and as a scenario
//	places.js   the positions of servers and their labels
//	stage.js    the drawing of one system
//	key.js      the axis of a timeline, and the key
//	page.js     the clock, the buttons and the stories
//	stories.js  the actions and texts of the stories
//	texts.js    all other texts
package lab

import (
	_ "embed"
	"encoding/ascii85"
	"encoding/json"
	"html/template"
	"io"
	"regexp"
	"strings"

	"raftzab/plots/spacetime"
)

//go:embed lab.css
var style string

//go:embed texts.js
var texts string

//go:embed run.js
var run string

//go:embed votes.js
var votes string

//go:embed places.js
var places string

//go:embed stories.js
var stories string

//go:embed setup.js
var setup string

//go:embed stage.js
var stage string

//go:embed key.js
var key string

//go:embed page.js
var labPage string

// Parts holds the content of a page other than its script.
type Parts struct {
	Wasm []byte // the simulation, compressed with gzip
	Exec string // wasm_exec.js of the Go version that compiled Wasm
	// Worlds holds the initial trials as JSON for the JavaScript function raftzab.open. The object has the
	// keys "raft" and "zab".
	Worlds json.RawMessage
	// Story is the story with which the page begins if its address has no fragment. It can be empty. macOS and
	// Windows drop the fragment when they open a file.
	Story string
}

// Stories returns the names of the stories. The page's address selects a story with #story=NAME.
func Stories() (names []string) {
	for _, m := range regexp.MustCompile(`(?m)^    name: "([a-z0-9-]+)"`).FindAllStringSubmatch(stories, -1) {
		names = append(names, m[1])
	}
	return names
}

// The first script of the skeleton reports why the page cannot start. It uses only syntax that old browsers know.
var skeleton = template.Must(template.New("").Parse(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Raft and Zab, step by step</title>
<link rel="icon" href="data:,">
<style>{{.Style}}</style>
</head>
<body>
<main><h1>Raft and Zab, step by step</h1><p id="loading" role="alert">Loading the simulation …</p><noscript>This page needs JavaScript. 本页面需要 JavaScript。</noscript></main>
<script>
(function () {
  var loading = document.getElementById("loading");
  function fail(e) {
    if (loading.className) return;
    loading.className = "missed";
    loading.textContent = "The simulation cannot start. It needs WebAssembly, and at least Chrome 98, Firefox 113 or Safari 16.4. " +
      "模拟无法启动。它需要 WebAssembly，以及 Chrome 98、Firefox 113、Safari 16.4 或更新的版本。 (" + (e.message || e.reason) + ")";
  }
  addEventListener("error", fail);
  addEventListener("unhandledrejection", fail);
})();
</script>
<script>{{.Exec}}</script>
<script>{{.Script}}</script>
<script type="application/json" id="data">{{.Data}}</script>
</body>
</html>
`))

// encodeBase85 encodes bytes as text for page.js. It uses base 85, which is shorter than base 64. It replaces the
// characters that JSON and HTML would escape.
func encodeBase85(b []byte) string {
	text := make([]byte, ascii85.MaxEncodedLen(len(b)))
	text = text[:ascii85.Encode(text, b)]
	return strings.NewReplacer("z", "!!!!!", `"`, "v", "&", "w", "<", "x", ">", "y", `\`, "{").Replace(string(text))
}

// Page writes the page.
func Page(w io.Writer, p Parts) error {
	data, err := json.Marshal(map[string]any{"wasm": encodeBase85(p.Wasm), "worlds": p.Worlds, "story": p.Story}) // Marshal escapes <, so the data cannot close the script element
	if err != nil {
		return err
	}
	script := "(() => {\n\"use strict\";\n" + spacetime.Looks +
		texts + run + votes + stories + setup + places + stage + key + labPage + "})();"
	return skeleton.Execute(w, map[string]any{"Style": template.CSS(style), "Exec": template.JS(p.Exec), "Script": template.JS(script), "Data": template.JS(data)})
}
