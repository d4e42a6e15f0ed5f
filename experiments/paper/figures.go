package paper

import (
	"bytes"
	"errors"
	"fmt"
	"image/png"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/printable"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
	"raftzab/plots/marks"
)

// These are sizes of the page, in inches.
const (
	columnWidth = 3.335
	pageWidth   = 7
	maxHeight   = 7.5 // leaves room for a caption
	textLine    = 0.14
)

// minScale is the smallest factor by which a figure is scaled to fit a page. A smaller figure would be unreadable.
const minScale = 0.4

// A figureFiles holds the files of one figure. The figure is an image or a table.
type figureFiles struct {
	name, label, caption string
	image                []byte     // nil for a table
	imageName            string     // path in the folder of the paper
	width, height        float64    // size of the image in inches
	rows                 [][]string // rows of the CSV file, with the header
	printed              [][]string // the same with labels instead of keys, for a table
}

// readFigures reads the figures in the order of their declarations, and the notes.
func (s *scenario) readFigures(dir string, d *results.Data) (err error) {
	list, drawn := contents.Files(dir, nil), sync.OnceValue(func() map[string][]byte { return marks.PGF(dir, d) })
	declared := contents.DeclaredFigures(dir, s.data)
	for _, stem := range contents.DrawnFigures(list, d, "png") {
		caption, err := list.Read(stem + ".txt")
		if err != nil {
			return err
		}
		f := &figureFiles{name: filepath.Base(stem), label: s.key + "-" + macroName(filepath.Base(stem)), caption: string(caption)}
		f.rows, err = readCSV(list, stem+".csv")
		if err == nil {
			f.printed, err = readCSV(list, contents.PrintedCSV(list, stem))
		}
		isTable := func(o figure.Figure) bool { return o.Name == f.name && o.Mark == figure.Table }
		if err == nil && !slices.ContainsFunc(declared, isTable) { // LaTeX sets a table from its numbers.
			err = f.readImage(list, stem)
		}
		if err != nil {
			return err
		}
		// A stored PGF is LaTeX code, so it only shows whether a new drawing still fits the stored caption and numbers.
		switch stored, _ := list.Read(stem + ".pgf"); {
		case len(stored) == 0 || f.image == nil || s.incomplete:
		case owned.Sum(stored) == owned.Sum(drawn()[f.name]):
			f.image, f.imageName = drawn()[f.name], "figures/"+f.label+".pgf"
		default:
			s.otherPGF = append(s.otherPGF, f.name)
		}
		s.figures = append(s.figures, f)
	}
	position := func(f *figureFiles) int {
		return slices.IndexFunc(declared, func(o figure.Figure) bool { return o.Name == f.name })
	}
	slices.SortStableFunc(s.figures, func(a, b *figureFiles) int { return position(a) - position(b) })
	s.notes, err = readCSV(list, contents.Notes)
	return err
}

// readCSV returns no rows if the file is missing.
func readCSV(list *owned.List, name string) ([][]string, error) {
	text, err := list.Read(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return escape.FromCSV(text)
}

// readImage reads the PNG of a figure, if it has one.
func (f *figureFiles) readImage(list *owned.List, stem string) error {
	picture, err := list.Read(stem + ".png")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	size, err := png.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return fmt.Errorf("%s.png: %w", stem, err)
	}
	f.width, f.height = float64(size.Width)/marks.DPI, float64(size.Height)/marks.DPI
	f.image, f.imageName = picture, "figures/"+f.label+".png"
	return nil
}

// scale returns the factor with which the image fits a page.
func (f *figureFiles) scale() float64 { return min(1, pageWidth/f.width, maxHeight/f.height) }

// bodies returns the LaTeX code of the figure without its caption. A long table has one body for each page.
func (f *figureFiles) bodies() []string {
	if f.image == nil {
		return tableOf(printable.Texts(f.printed)).pages()
	}
	width := f.width * f.scale()
	switch pgf := fmt.Sprintf(`{\figurefont\input{%s}}`, f.imageName); {
	case f.scale() < minScale:
		return []string{"This figure is too large for a page. Its file is " + asTeX(f.imageName) + "."}
	case strings.HasSuffix(f.imageName, ".png"):
		return []string{fmt.Sprintf(`\includegraphics[width=%.2fin]{%s}`, width, f.imageName)}
	case f.scale() < 1:
		return []string{fmt.Sprintf(`\resizebox{%.2fin}{!}{%s}`, width, pgf)}
	default:
		return []string{pgf}
	}
}

// floats returns the figure in the given environment, with its caption and label.
func (f *figureFiles) floats(environment, placement string) (tex string) {
	caption := fmt.Sprintf(`\caption{%s}\label{fig:%s}`, asTeX(f.caption), f.label)
	for _, body := range f.bodies() {
		tex += fmt.Sprintf("\\begin{%s}%s\n\\centering\n%s\n%s\n\\end{%[1]s}\n\n", environment, placement, body, caption)
		caption = fmt.Sprintf(`\par Figure~\ref{fig:%s}, continued.`, f.label)
	}
	return tex
}

// allFigures returns a section for each scenario, with all its figures.
func allFigures(all []*scenario) string {
	var b strings.Builder
	for _, s := range all {
		fmt.Fprintf(&b, "\\section{%s}\n", asTeX(s.title))
		if s.question != "" {
			fmt.Fprintf(&b, "%s\n\n\\nopagebreak\n\n", asTeX(s.question)) // The question stays with the first figure.
		}
		for _, f := range s.figures {
			b.WriteString(f.floats("figure", ""))
		}
	}
	return b.String()
}

// A table holds rows of text, and the widths of their columns in inches. The first row is the header.
type table struct {
	rows   [][]string
	widths []float64
	width  float64 // with the space between the columns
}

// These are sizes in a table, in inches.
const (
	characterWidth = 0.06 // a little above the average
	columnGap      = 0.11
)

// tableOf chooses the widths of the columns. Long cells and the header get several lines.
func tableOf(rows [][]string) table {
	const widestCell = 40 // characters
	t := table{rows: rows}
	if len(rows) == 0 {
		return t
	}
	for j, name := range rows[0] {
		characters := max(3, utf8.RuneCountInString(name)/3)
		for word := range strings.FieldsSeq(name) {
			characters = max(characters, utf8.RuneCountInString(word))
		}
		for _, row := range rows[1:] {
			characters = max(characters, utf8.RuneCountInString(row[j]))
		}
		t.widths = append(t.widths, float64(min(characters, widestCell)+1)*characterWidth)
		t.width += t.widths[j] + columnGap
	}
	return t
}

// height estimates the height of rows of the table.
func (t table) height(rows ...[]string) (height float64) {
	for _, row := range rows {
		lines := 1
		for j, cell := range row {
			lines = max(lines, 1+int(float64(utf8.RuneCountInString(cell))*characterWidth/t.widths[j]))
		}
		height += float64(lines) * textLine
	}
	return height
}

// pages returns the table in parts that fit a page. Each part starts with the header.
func (t table) pages() (pages []string) {
	if len(t.rows) == 0 {
		return []string{""}
	}
	columns := ""
	for _, width := range t.widths {
		columns += fmt.Sprintf(`>{\raggedright\arraybackslash}p{%.2fin}`, width)
	}
	line := func(row []string) string {
		cells := make([]string, len(row))
		for i := range row {
			cells[i] = asTeX(row[i])
		}
		return strings.Join(cells, " & ") + " \\\\\n"
	}
	for rest := t.rows[1:]; len(rest) > 0 || pages == nil; {
		tex := fmt.Sprintf("{\\footnotesize\\setlength{\\tabcolsep}{%.3fin}\\begin{tabular}{%s}\n\\hline\n%s\\hline\n", columnGap/2, columns, line(t.rows[0]))
		for height := t.height(t.rows[0]); len(rest) > 0; {
			tex, height, rest = tex+line(rest[0]), height+t.height(rest[0]), rest[1:]
			if height > maxHeight-1 {
				break
			}
		}
		tex += "\\hline\n\\end{tabular}}"
		if t.width > pageWidth {
			tex = `\resizebox{\linewidth}{!}{` + tex + "}"
		}
		pages = append(pages, tex)
	}
	return pages
}
