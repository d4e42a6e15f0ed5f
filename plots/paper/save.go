package paper

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"raftzab/internal/glob"
	"raftzab/internal/owned"
)

const bibliography = "references.bib"

// included are the files that every document includes.
var included = []string{"numbers.tex", "figures.tex", "claims.tex", "medians.tex", "notes.tex"}

// typeset are the files that pdflatex and bibtex make of the document.
var typeset = []string{"raftzab.pdf", "raftzab.aux", "raftzab.log", "raftzab.bbl", "raftzab.blg"}

// Sums of the files that releases without a list of their own files wrote.
var (
	releasedDocuments = []string{
		"3d34fd7218fb1f98cfcc27dbb86c75874630ed9947006f6de0996a06a7df0e34", // 506c419
		"c49fa33a8ec36b3de6fee0ad54fc156717aae60d95569989a0784da12611def6", // 34056ce
	}
	releasedBibliography = "4d38e47a18c5bf00ff63c64e00150da9f7839303b284dfdd4eb2dfeb4ccc2b1e"
)

// save writes the files of the document into a folder, and lists the files of LaTeX as raftzab's too.
// In a folder without a list, it recognizes a whole document by its main file.
func save(dir string, files map[string][]byte) error {
	list := owned.Read(dir)
	sum := func(name string) string {
		text, _ := os.ReadFile(list.Path(name)) // a missing file matches no sum
		return owned.Sum(text)
	}
	s := sum(Document)
	lacks := func(name string) bool { return !list.Exists(name) }
	if !list.Has(Document) && (slices.Contains(releasedDocuments, s) || s == owned.Sum(document)) && !slices.ContainsFunc(included, lacks) {
		list.Adopt(slices.Concat([]string{Document, bibliography}, included, typeset)...)
		list.Adopt(releasedParts(dir)...)
		if sum(bibliography) != releasedBibliography {
			list.Forget(bibliography)
		}
	}
	if err := list.Check(typeset...); err != nil {
		return err
	}
	list.Adopt(typeset...)
	return list.Write(files)
}

// releasedParts returns the figures and numbers that the document in a folder includes.
func releasedParts(dir string) (names []string) {
	for _, tex := range glob.In(dir, "figures.tex") {
		text, _ := os.ReadFile(tex) // what cannot be read includes nothing
		for _, m := range picturePath.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
	}
	for _, tex := range glob.In(dir, "numbers/*.tex") {
		if text, _ := os.ReadFile(tex); bytes.Contains(text, []byte(`\raftzabset{`)) {
			names = append(names, "numbers/"+filepath.Base(tex))
		}
	}
	return names
}

var picturePath = regexp.MustCompile(`\{(figures/[^{}]+)\}`)
