// Package manual reads the pages that are embedded in the program. It converts their Markdown to blocks of plain
// text, searches them, and finds keys, columns and faults in their tables.
package manual

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	texts "raftzab"
	"raftzab/docs"
)

// A Page is one file of the manual.
type Page struct {
	Name string // the argument of "raftzab manual"
	File string // the path from docs
}

// inRoot begins the path of a page that lies outside docs.
const inRoot = "../"

// Pages returns all pages, sorted by folder and name. Callers share the list, because every link looks up its page in it.
var Pages = sync.OnceValue(func() (pages []Page) {
	for _, file := range markdownFiles(docs.Pages) {
		name := strings.TrimSuffix(path.Base(file), ".md")
		if file == indexFile {
			name = "index"
		}
		pages = append(pages, Page{Name: name, File: file})
	}
	for _, file := range markdownFiles(texts.Pages) {
		name, _, _ := strings.Cut(strings.TrimSuffix(file, ".md"), "/") // a README is named after its directory
		pages = append(pages, Page{Name: strings.ToLower(name), File: inRoot + file})
	}
	return pages
})

func markdownFiles(root fs.FS) []string {
	top, _ := fs.Glob(root, "*.md") // the patterns are valid
	nested, _ := fs.Glob(root, "*/*.md")
	return append(top, nested...)
}

// Find returns the page with the given name. It also accepts the path of the page's file.
func Find(name string) (Page, bool) {
	pages := Pages()
	file := strings.TrimSuffix(strings.TrimPrefix(name, "docs/"), ".md") + ".md"
	i := slices.IndexFunc(pages, func(p Page) bool { return p.Name+".md" == file || p.File == file })
	if i < 0 {
		return Page{}, false
	}
	return pages[i], true
}

// source returns the Markdown of the page's whole file.
func (p Page) source() ([]byte, error) {
	if file, ok := strings.CutPrefix(p.File, inRoot); ok {
		return texts.Pages.ReadFile(file)
	}
	return docs.Pages.ReadFile(p.File)
}

// blocksOf returns the blocks of a page that must exist.
func blocksOf(name string) []Block {
	p, _ := Find(name)
	return p.Blocks()
}
