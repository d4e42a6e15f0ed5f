// Package paper answers how results look in print: it makes a LaTeX document of
// all figures with their captions, of what the data say of each claim, and of the
// medians; and the numbers as macros, so that a text need not repeat them by hand.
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

// Document is the name of the file that LaTeX is to be given.
const Document = "raftzab.tex"

//go:embed paper.tex
var document []byte

//go:embed references.bib
var references []byte

// Write writes the document of some folders of results into out, and says what
// it had to go without. The same folders give the same bytes. If a file of the user is in the
// way, nothing is written.
func Write(dirs []string, out string) (without []string, err error) {
	w := writer{files: map[string][]byte{}}
	w.medians.WriteString(explained)
	w.claims.WriteString("\\begin{longtable}{@{}ll>{\\raggedright\\arraybackslash}p{5.1in}@{}}\nclaim & scenario & what the data say \\\\ \\hline\n\\endhead\n")
	for _, dir := range dirs {
		if err := w.scenario(dir); err != nil {
			return nil, err
		}
	}
	w.claims.WriteString("\\end{longtable}\n")
	maps.Copy(w.files, map[string][]byte{Document: document, bibliography: references, "numbers.tex": []byte(access), "figures.tex": w.figures.Bytes(),
		"claims.tex": w.claims.Bytes(), "medians.tex": w.medians.Bytes(), "notes.tex": w.notes.Bytes()})
	if err := save(out, w.files); err != nil {
		return nil, fmt.Errorf("cannot write the paper: %w", err)
	}
	return w.without, nil
}

// A writer gathers the parts of the document.
type writer struct {
	files                           map[string][]byte // by name
	figures, claims, medians, notes bytes.Buffer
	without                         []string
}

// scenario adds what a folder has: its figures as they lie there, drawn before,
// and its numbers, if the data they are made of are there.
func (w *writer) scenario(dir string) error {
	d, err := results.Load(dir)
	missing := errors.Is(err, fs.ErrNotExist) && d != nil
	if err != nil && !missing {
		return err
	}
	name := filepath.Base(dir)
	var said struct{ Title, Question string }
	if _, err := toml.Decode(d.Manifest.Text, &said); err != nil || said.Title == "" {
		said.Title = name
	}
	fmt.Fprintf(&w.figures, "\\section{%s}\n%s\n\n", plots.EscapeTeX(said.Title), plots.EscapeTeX(said.Question))
	if err := w.pictures(name, dir); err != nil {
		return err
	}
	for _, v := range append(slices.Clone(d.Manifest.Verdicts), d.Run.Verdicts...) {
		w.verdict(name, &v)
	}
	if missing {
		w.without = append(w.without, fmt.Sprintf("the numbers of %s, and its figures as PGF unless they were drawn before: %v", name, err))
		return nil
	}
	return w.measures(name, d)
}

// pictures takes in the figures of a folder, each with its caption: as PGF, or as PNG where
// that is all there is, and those that are tables as such. Notes go to the appendix.
func (w *writer) pictures(scenario, dir string) error {
	captions := store.Captions(dir, "png")
	if len(captions) > 0 {
		w.figures.WriteString("\\nopagebreak\n\n") // what was asked stands above the first answer
	}
	for _, path := range captions {
		base := strings.TrimSuffix(path, ".txt")
		name := scenario + "-" + filepath.Base(base)
		caption, err := os.ReadFile(path)
		if err != nil {
			return fmt.Errorf("reading figures: %w", err)
		}
		show, err := w.picture(name, base)
		if errors.Is(err, fs.ErrNotExist) {
			show, err = table(base + ".csv")
		}
		if err != nil {
			return fmt.Errorf("reading figures: %w", err)
		}
		text := plots.EscapeTeX(strings.TrimSpace(string(caption)))
		fmt.Fprintf(&w.figures, "\\begin{figure}\n\\centering\n%s\n\\caption{%s}\\label{fig:%s}\n\\end{figure}\n\n", show, text, name)
	}
	return w.remarks(scenario, filepath.Join(dir, "figures", "notes.csv"))
}

// picture takes in the picture of a figure, and returns what shows it.
func (w *writer) picture(name, base string) (show string, err error) {
	picture, err := os.ReadFile(base + ".png")
	if err != nil {
		return "", err
	}
	size, err := png.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return "", fmt.Errorf("%s.png: %w", base, err)
	}
	ending := ".png"
	show = fmt.Sprintf(`\includegraphics[width=%.2fin]{figures/%s.png}`, float64(size.Width)/plots.DPI, name)
	if pgf, err := os.ReadFile(base + ".pgf"); err == nil {
		picture, ending, show = pgf, ".pgf", fmt.Sprintf(`{\figurefont\input{figures/%s.pgf}}`, name)
	}
	w.files["figures/"+name+ending] = picture
	return show, nil
}

// table sets a CSV file, whose first column are names.
func table(path string) (string, error) {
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

// remarks adds what the notes of a scenario say beyond its settings.
func (w *writer) remarks(scenario, path string) error {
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

// verdict adds a row to the table of claims.
func (w *writer) verdict(scenario string, v *results.Verdict) {
	fmt.Fprintf(&w.claims, `%s & %s & %s \textbf{%s}`, plots.EscapeTeX(v.Claim), plots.EscapeTeX(scenario), plots.EscapeTeX(v.Says), plots.EscapeTeX(v.Verdict))
	for _, s := range []string{v.Limit, v.Reason} {
		if s != "" {
			w.claims.WriteString(": " + plots.EscapeTeX(s))
		}
	}
	fmt.Fprintf(&w.claims, `.\newline\footnotesize Rule: \texttt{%s}.`, code(v.Rule))
	for _, n := range v.Numbers { // each in a row, between which a page may end
		fmt.Fprintf(&w.claims, " \\\\\n& & \\footnotesize \\texttt{%s} = %s", code(n.Of), number(float64(n.Value), "censored"))
		if n.Interval != nil {
			fmt.Fprintf(&w.claims, " [%s, %s]", number(float64(n.Interval[0]), "no bound"), number(float64(n.Interval[1]), "no bound"))
		}
		fmt.Fprintf(&w.claims, " (n = %d)", n.N)
	}
	w.claims.WriteString(" \\\\[3pt]\n")
}

// code is an expression that may break at its operators and commas.
func code(s string) string {
	s = plots.EscapeTeX(strings.Join(strings.Fields(s), " "))
	return strings.NewReplacer(`\_`, `\_\allowbreak{}`, "(", `(\allowbreak{}`, ",", `,\allowbreak{}`, "/", `/\allowbreak{}`).Replace(s)
}
