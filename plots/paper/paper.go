// Package paper writes results as a LaTeX document. The document has all figures with their captions, the
// verdicts on the claims, and the medians. The numbers are also available as macros, so authors need not copy
// them by hand.
package paper

import (
	"bytes"
	_ "embed"
	"encoding/csv"
	"errors"
	"fmt"
	"image/png"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/internal/store"
	"raftzab/plots"
	"raftzab/results"
)

// Document is the name of the main LaTeX file.
const Document = "raftzab.tex"

//go:embed paper.tex
var document []byte

//go:embed references.bib
var references []byte

// Write writes the document into the folder out. The argument dirs lists the results folders. Write omits
// parts whose data are missing, and returns a description of each omitted part. The same folders give the
// same bytes. If a file of the user would be overwritten, Write writes nothing.
func Write(dirs []string, out string) (omitted []string, err error) {
	w := writer{files: map[string][]byte{}}
	w.medians.WriteString(mediansIntro)
	w.claims.WriteString("\\begin{longtable}{@{}ll>{\\raggedright\\arraybackslash}p{5.1in}@{}}\nclaim & scenario & what the data say \\\\ \\hline\n\\endhead\n")
	for _, dir := range dirs {
		if err := w.addScenario(dir); err != nil {
			return nil, err
		}
	}
	w.claims.WriteString("\\end{longtable}\n")
	maps.Copy(w.files, map[string][]byte{Document: document, bibliography: references, "numbers.tex": []byte(macroDefinitions), "figures.tex": w.figures.Bytes(),
		"claims.tex": w.claims.Bytes(), "medians.tex": w.medians.Bytes(), "notes.tex": w.notes.Bytes()})
	if err := saveFiles(out, w.files); err != nil {
		return nil, fmt.Errorf("cannot write the paper: %w", err)
	}
	return w.omitted, nil
}

// A writer collects the parts of the document.
type writer struct {
	files                           map[string][]byte // contents by file name
	figures, claims, medians, notes bytes.Buffer
	omitted                         []string
}

// addScenario adds the figures and verdicts that are stored in a results folder. It also adds the numbers if
// the trial data are present.
func (w *writer) addScenario(dir string) error {
	d, err := results.Load(dir)
	missing := errors.Is(err, fs.ErrNotExist) && d != nil
	if err != nil && !missing {
		return err
	}
	name := filepath.Base(dir)
	var header struct{ Title, Question string }
	if _, err := toml.Decode(d.Manifest.Text, &header); err != nil || header.Title == "" {
		header.Title = name
	}
	fmt.Fprintf(&w.figures, "\\section{%s}\n%s\n\n", plots.EscapeTeX(header.Title), plots.EscapeTeX(header.Question))
	if err := w.addFigures(name, dir); err != nil {
		return err
	}
	for _, v := range append(slices.Clone(d.Manifest.Verdicts), d.Run.Verdicts...) {
		w.addVerdict(name, &v)
	}
	if missing {
		w.omitted = append(w.omitted, fmt.Sprintf("the numbers of %s, and its figures as PGF unless they were drawn before: %v", name, err))
		return nil
	}
	return w.addNumbers(name, d)
}

// addFigures adds the figures of a folder with their captions. It prefers PGF to PNG, and typesets a figure
// without an image as a table. The notes go to the appendix.
func (w *writer) addFigures(scenario, dir string) error {
	captions := store.Captions(dir, "png")
	if len(captions) > 0 {
		w.figures.WriteString("\\nopagebreak\n\n") // Keep the question on the page of the first figure.
	}
	for _, path := range captions {
		base := strings.TrimSuffix(path, ".txt")
		name := scenario + "-" + filepath.Base(base)
		caption, err := os.ReadFile(path)
		if err != nil {
			return fmt.Errorf("reading figures: %w", err)
		}
		tex, err := w.addImage(name, base)
		if errors.Is(err, fs.ErrNotExist) {
			tex, err = csvTable(base + ".csv")
		}
		if err != nil {
			return fmt.Errorf("reading figures: %w", err)
		}
		text := plots.EscapeTeX(strings.TrimSpace(string(caption)))
		fmt.Fprintf(&w.figures, "\\begin{figure}\n\\centering\n%s\n\\caption{%s}\\label{fig:%s}\n\\end{figure}\n\n", tex, text, name)
	}
	return w.addNotes(scenario, filepath.Join(dir, "figures", "notes.csv"))
}

// addImage adds the image file of a figure, and returns the LaTeX code that shows the image.
func (w *writer) addImage(name, base string) (tex string, err error) {
	picture, err := os.ReadFile(base + ".png")
	if err != nil {
		return "", err
	}
	size, err := png.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return "", fmt.Errorf("%s.png: %w", base, err)
	}
	ext := ".png"
	tex = fmt.Sprintf(`\includegraphics[width=%.2fin]{figures/%s.png}`, float64(size.Width)/plots.DPI, name)
	if pgf, err := os.ReadFile(base + ".pgf"); err == nil {
		picture, ext, tex = pgf, ".pgf", fmt.Sprintf(`{\figurefont\input{figures/%s.pgf}}`, name)
	}
	w.files["figures/"+name+ext] = picture
	return tex, nil
}

// csvTable typesets a CSV file as a table. The first row is the header.
func csvTable(path string) (string, error) {
	rows, err := readCSV(path)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	var b strings.Builder
	width := 6.6 / float64(len(rows[0]))
	fmt.Fprintf(&b, "\\footnotesize\\begin{tabular}{*{%d}{>{\\raggedright\\arraybackslash}p{%.2fin}}}\n", len(rows[0]), min(width, 1.6))
	for i, row := range rows {
		for j := range row {
			row[j] = plots.EscapeTeX(row[j])
		}
		b.WriteString(strings.Join(row, " & ") + " \\\\\n")
		if i == 0 {
			b.WriteString("\\hline\n")
		}
	}
	return b.String() + "\\end{tabular}", nil
}

// addNotes adds the notes of a scenario. It omits the notes that list settings.
func (w *writer) addNotes(scenario, path string) error {
	rows, err := readCSV(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading notes: %w", err)
	}
	fmt.Fprintf(&w.notes, "\\paragraph{%s}", plots.EscapeTeX(scenario))
	for _, row := range rows[min(1, len(rows)):] {
		if len(row) == 3 && row[0] != "setting" {
			fmt.Fprintf(&w.notes, " %s (%s): %s.", plots.EscapeTeX(row[0]), plots.EscapeTeX(row[1]), plots.EscapeTeX(strings.TrimSuffix(row[2], ".")))
		}
	}
	w.notes.WriteString("\n\n")
	return nil
}

func readCSV(path string) ([][]string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return csv.NewReader(bytes.NewReader(text)).ReadAll()
}

// addVerdict adds a row to the table of claims.
func (w *writer) addVerdict(scenario string, v *results.Verdict) {
	fmt.Fprintf(&w.claims, `%s & %s & %s \textbf{%s}`, plots.EscapeTeX(v.Claim), plots.EscapeTeX(scenario), plots.EscapeTeX(v.Says), plots.EscapeTeX(v.Verdict))
	for _, s := range []string{v.Limit, v.Reason} {
		if s != "" {
			w.claims.WriteString(": " + plots.EscapeTeX(s))
		}
	}
	fmt.Fprintf(&w.claims, `.\newline\footnotesize Rule: \texttt{%s}.`, breakableCode(v.Rule))
	for _, n := range v.Numbers { // Each number has its own row, so a page can break between them.
		fmt.Fprintf(&w.claims, " \\\\\n& & \\footnotesize \\texttt{%s} = %s", breakableCode(n.Of), formatNumber(float64(n.Value), "censored"))
		if n.Interval != nil {
			fmt.Fprintf(&w.claims, " [%s, %s]", formatNumber(float64(n.Interval[0]), "no bound"), formatNumber(float64(n.Interval[1]), "no bound"))
		}
		fmt.Fprintf(&w.claims, " (n = %d)", n.N)
	}
	w.claims.WriteString(" \\\\[3pt]\n")
}

// breakableCode escapes an expression and allows line breaks after underscores, opening parentheses, commas
// and slashes.
func breakableCode(s string) string {
	s = plots.EscapeTeX(strings.Join(strings.Fields(s), " "))
	return strings.NewReplacer(`\_`, `\_\allowbreak{}`, "(", `(\allowbreak{}`, ",", `,\allowbreak{}`, "/", `/\allowbreak{}`).Replace(s)
}
