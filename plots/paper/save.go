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

// includedFiles lists the files that every document includes.
var includedFiles = []string{"numbers.tex", "figures.tex", "claims.tex", "medians.tex", "notes.tex"}

// latexOutputs lists the files that pdflatex and bibtex produce from the document.
var latexOutputs = []string{"raftzab.pdf", "raftzab.aux", "raftzab.log", "raftzab.bbl", "raftzab.blg"}

// These are checksums of files from releases that kept no list of the files they wrote.
var (
	releasedDocuments = []string{
		"3d34fd7218fb1f98cfcc27dbb86c75874630ed9947006f6de0996a06a7df0e34", // 506c419
		"c49fa33a8ec36b3de6fee0ad54fc156717aae60d95569989a0784da12611def6", // 34056ce
	}
	releasedBibliography = "4d38e47a18c5bf00ff63c64e00150da9f7839303b284dfdd4eb2dfeb4ccc2b1e"
)

// save writes the files of the document into dir. It also records the output files of LaTeX as owned by
// raftzab. If dir has no list of owned files, save recognizes a complete document by the checksum of its main
// file.
func save(dir string, files map[string][]byte) error {
	list := owned.Read(dir)
	sum := func(name string) string {
		text, _ := os.ReadFile(list.Path(name)) // A missing file matches no checksum.
		return owned.Sum(text)
	}
	s := sum(Document)
	lacks := func(name string) bool { return !list.Exists(name) }
	if !list.Has(Document) && (slices.Contains(releasedDocuments, s) || s == owned.Sum(document)) && !slices.ContainsFunc(includedFiles, lacks) {
		list.Adopt(slices.Concat([]string{Document, bibliography}, includedFiles, latexOutputs)...)
		list.Adopt(releasedParts(dir)...)
		if sum(bibliography) != releasedBibliography {
			list.Forget(bibliography)
		}
	}
	if err := list.Check(latexOutputs...); err != nil {
		return err
	}
	list.Adopt(latexOutputs...)
	return list.Write(files)
}

// releasedParts returns the figure and number files that the document in dir includes.
func releasedParts(dir string) (names []string) {
	for _, tex := range glob.In(dir, "figures.tex") {
		text, _ := os.ReadFile(tex) // An unreadable file includes nothing.
		for _, m := range imagePath.FindAllSubmatch(text, -1) {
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

var imagePath = regexp.MustCompile(`\{(figures/[^{}]+)\}`)
