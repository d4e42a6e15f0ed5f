package cli

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"raftzab/internal/study/exit"
	"raftzab/internal/text/manual"
	"raftzab/internal/text/spelling"
)

func manualCommand() *cobra.Command {
	var manFolder string
	var names []string
	for _, p := range manual.Pages() {
		names = append(names, p.Name)
	}
	cmd := &cobra.Command{
		Use:   "manual [PAGE]",
		Short: "List the pages of the manual, or print one",
		Long: `Print a page of the manual as text. Without PAGE it lists all pages. The program contains them, so this works offline
and in any folder.

The archives have the same pages for the browser, with figures, in manual/index.html. The Debian package has them in
/usr/share/doc/raftzab/manual.

  raftzab manual
  raftzab manual scenarios | less
  raftzab manual --man ~/.local/share/man/man1`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeOne(func() []string { return names }),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case cmd.Flags().Changed("man") && (manFolder == "" || len(args) > 0):
				return exit.Errorf(exit.Usage, "--man needs a folder and no page, for instance raftzab manual --man man1")
			case manFolder != "":
				return writeManPages(manFolder)
			case len(args) == 0:
				printContents(cmd.OutOrStdout())
				return nil
			}
			page, ok := manual.Find(args[0])
			if !ok {
				return unknownNameError("manual", "page", args[0], "the nearest is "+spelling.Nearest(strings.ToLower(args[0]), names))
			}
			printBlocks(cmd.OutOrStdout(), page.Blocks())
			return nil
		},
	}
	cmd.Flags().StringVar(&manFolder, "man", "", "write the help of all commands as man pages into this `folder`")
	return cmd
}

// printContents prints the name and title of each page.
func printContents(out io.Writer) {
	folder := ""
	for _, p := range manual.Pages() {
		if in, _, ok := strings.Cut(p.File, "/"); ok && in != folder {
			folder = in
			fmt.Fprintln(out)
		}
		fmt.Fprintf(out, "%-17s %s\n", p.Name, p.Title())
	}
	fmt.Fprintln(out, "\nto read one: raftzab manual scenarios")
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
			printHanging(out, b.Marker, b.Text)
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
	if total-widths[last] > lineWidth/2 && total > lineWidth {
		printEntries(out, rowEntries(rows))
		return
	}
	for _, row := range rows {
		var start string
		for i, cell := range row[:last] {
			start += fmt.Sprintf("%-*s", widths[i], cell)
		}
		printHanging(out, start, row[last])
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
