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

// includedFiles lists the files that the main LaTeX file loads.
var includedFiles = []string{"numbers.tex", "figures.tex", "claims.tex", "medians.tex", "notes.tex"}

// latexOutputs lists the files that pdflatex and bibtex produce from the document.
var latexOutputs = []string{"raftzab.pdf", "raftzab.aux", "raftzab.log", "raftzab.bbl", "raftzab.blg"}

// Some releases kept no list of the files that they wrote. These checksums identify the files of those
// releases.
var (
	releasedDocuments = []string{
		"3d34fd7218fb1f98cfcc27dbb86c75874630ed9947006f6de0996a06a7df0e34", // 506c419
		"c49fa33a8ec36b3de6fee0ad54fc156717aae60d95569989a0784da12611def6", // 34056ce
	}
	releasedBibliography = "4d38e47a18c5bf00ff63c64e00150da9f7839303b284dfdd4eb2dfeb4ccc2b1e"
)

// saveFiles writes the files of the document into dir. It also records that raftzab owns the output files of
// LaTeX. The folder may hold an older document that is not in the list of owned files. If that document is
// complete and its main file has a known checksum, raftzab takes ownership of the document.
func saveFiles(dir string, files map[string][]byte) error {
	list := owned.Read(dir)
	sum := func(name string) string {
		text, _ := os.ReadFile(list.Path(name)) // The error is ignored: a missing file just matches no checksum.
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

// releasedParts returns the names of the figure files and number files that belong to the document in dir.
func releasedParts(dir string) (names []string) {
	for _, tex := range glob.In(dir, "figures.tex") {
		text, _ := os.ReadFile(tex) // The error is ignored: an unreadable file just yields no names.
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
