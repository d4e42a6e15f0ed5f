package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftzab/experiments/exit"
	"raftzab/internal/lists"
	"raftzab/internal/text/manual"
	"raftzab/internal/text/spelling"
	"raftzab/internal/text/terminal"
)

func manualCommand() *cobra.Command {
	var manFolder string
	var names []string
	for _, p := range manual.Pages() {
		names = append(names, p.Name)
	}
	cmd := &cobra.Command{
		Use:   "manual [PAGE | WORD...]",
		Short: "List, print or search the manual's pages",
		Example: `  raftzab manual                    list all pages
  raftzab manual scenarios | less   print a page
  raftzab manual "stale read"       search for a term
  raftzab manual -- --live-jobs     search for a flag
  raftzab manual --man ~/.local/share/man/man1`,
		Long: `The manual is built in, so this command works offline and in any
directory. If the argument is not the name of a page, the command searches the
manual. It prints any glossary entry, followed by the best matches.

The release archives include an HTML version with figures in
manual/index.html. The Debian package installs it in
/usr/share/doc/raftzab/manual.`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: completeOne(func() []string { return names }),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case cmd.Flags().Changed("man") && (manFolder == "" || len(args) > 0):
				return exit.Errorf(exit.Usage, "--man takes a directory, not a page name, for example raftzab manual --man man1")
			case manFolder != "":
				return writeManPages(manFolder)
			case len(args) == 0:
				printContents(cmd.OutOrStdout())
				return nil
			}
			query := strings.Join(args, " ")
			if page, ok := manual.Find(query); ok {
				printBlocks(cmd.OutOrStdout(), page.Blocks())
				return nil
			}
			found := manual.Search(query)
			found.Hits = append(flagHits(cmd.Root(), query), found.Hits...)
			if len(found.Terms)+len(found.Hits) == 0 {
				advice := "the closest match is " + spelling.Nearest(strings.ToLower(query), names) + "\nno section contains these words"
				return unknownNameError("manual", "page", query, advice)
			}
			printFound(cmd.OutOrStdout(), found)
			return nil
		},
	}
	cmd.Flags().StringVar(&manFolder, "man", "", "write the man pages of all commands into `directory`")
	return cmd
}

// commandsPage stands for the help of the commands in the result of a search.
const commandsPage = "commands"

// flagHits describes a flag, once for each command that has it. No page lists the flags, because the help of each command does.
func flagHits(root *cobra.Command, query string) (hits []manual.Hit) {
	name, isFlag := strings.CutPrefix(query, "--")
	for _, c := range root.Commands() {
		if f := c.Flags().Lookup(name); isFlag && f != nil && !c.Hidden && !f.Hidden {
			_, usage := pflag.UnquoteUsage(f)
			hits = append(hits, manual.Hit{Page: commandsPage, Heading: c.Name(), Text: "`" + query + "`: " + usage})
		}
	}
	return hits
}

// printContents prints the index of the manual.
func printContents(out io.Writer) {
	for _, part := range manual.Index() {
		fmt.Fprintln(out, strings.ToUpper(part.Title))
		for _, p := range part.Pages {
			terminal.PrintHanging(out, fmt.Sprintf("%-17s ", p.Name), p.Description)
		}
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, "to read one: raftzab manual tutorial\nto search:   raftzab manual WORD")
}

// screenHeight is the maximum number of lines in the result of a search. A small terminal has one more, for the prompt.
const screenHeight = 23

// printFound prints as much of the result of a search as fits on a screen, and says how to read more.
func printFound(out io.Writer, found manual.Found) {
	const footerLines = 2
	var text, first string // first is the page of the first result
	add := func(page, title, body string) (fits bool) {
		lines := slices.Concat(terminal.Wrap("", "  ", page+": "+title, terminal.Width), terminal.Wrap("  ", "  ", body, terminal.Width))
		if text != "" && strings.Count(text, "\n")+len(lines)+1+footerLines > screenHeight {
			return false
		}
		first = cmp.Or(first, page)
		text += strings.Join(lines, "\n") + "\n\n"
		return true
	}
	for _, term := range found.Terms {
		add(manual.Glossary, term.Name, term.Meaning)
	}
	rest := found.Hits
	for len(rest) > 0 && add(rest[0].Page, rest[0].Heading, rest[0].Text) {
		rest = rest[1:]
	}
	fmt.Fprint(out, text)
	if len(rest) > 0 {
		fmt.Fprintln(out, "more in these pages:", pagesOf(rest))
	}
	if first == commandsPage {
		fmt.Fprintf(out, "to read a command's help: raftzab help %s\n", found.Hits[0].Heading)
		return
	}
	fmt.Fprintf(out, "to read a whole page: raftzab manual %s\n", first)
}

// pagesOf names the pages of the best hits, in less than a line.
func pagesOf(hits []manual.Hit) string {
	const most = 4
	var names []string
	for _, hit := range hits {
		names = lists.AppendNew(names, hit.Page)
	}
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// printBlocks prints a page for the terminal.
func printBlocks(out io.Writer, blocks []manual.Block) {
	for i, b := range blocks {
		if i > 0 && (b.Kind != manual.Item || blocks[i-1].Kind != manual.Item) {
			fmt.Fprintln(out)
		}
		switch b.Kind {
		case manual.Heading:
			fmt.Fprintf(out, "%s\n%s\n", b.Text, strings.Repeat("-", utf8.RuneCountInString(b.Text)))
		case manual.Code:
			for line := range strings.Lines(b.Text) {
				fmt.Fprintln(out, strings.TrimRight("    "+line, " \r\n"))
			}
		case manual.Table:
			printRows(out, b.Rows)
		default:
			terminal.PrintHanging(out, b.Marker, b.Text)
		}
	}
}

// printRows prints a table of the manual, and wraps its last column. If the other columns are too wide for this,
// it prints each row as a list of its cells.
func printRows(out io.Writer, rows [][]string) {
	last := len(rows[0]) - 1
	widths, total := make([]int, last+1), 0
	for i := range widths {
		for _, row := range rows {
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i])+2)
		}
		total += widths[i]
	}
	if total-widths[last] > terminal.Width/2 && total > terminal.Width {
		printEntries(out, rowEntries(rows))
		return
	}
	for _, row := range rows {
		var start string
		for i, cell := range row[:last] {
			start += fmt.Sprintf("%-*s", widths[i], cell)
		}
		terminal.PrintHanging(out, start, row[last])
	}
}

// rowEntries returns an entry for each row of a table. The header gives the labels of the fields.
func rowEntries(rows [][]string) (entries []manual.Entry) {
	for _, row := range rows[1:] {
		e := manual.Entry{Name: strings.TrimPrefix(rows[0][0]+": "+row[0], ": ")}
		for i, cell := range row[1:] {
			e.Fields = append(e.Fields, manual.Field{Label: rows[0][i+1], Text: cell})
		}
		entries = append(entries, e)
	}
	return entries
}
