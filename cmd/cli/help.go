package cli

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/internal/text/escape"
	"raftzab/internal/text/terminal"
)

// helpWidth is the width of a small terminal. Examples and other indented lines are not wrapped, so they must fit as written.
const helpWidth = 80

// helpTemplate puts the examples first, because most readers need nothing else. Cobra's commands for completion have no
// examples, so their names take that place.
const helpTemplate = `{{.Short}}

Examples:
{{with .Example}}{{.}}
{{else}}{{range .Commands}}  {{.CommandPath}}
{{else}}  {{.CommandPath}}
{{end}}{{end}}
{{wrapProse .Long}}

{{commandsInPipe .}}{{.UsageString}}`

// usageTemplate differs from cobra's in two ways: it wraps the flags, and it lists no commands.
const usageTemplate = `Usage:
  {{if .HasSubCommands}}{{.CommandPath}} COMMAND{{else}}{{.UseLine}}{{end}}
{{with wrapFlags .}}
Flags:
{{.}}{{end}}{{if not .HasParent}}
to list all commands: raftzab help --all
to read about one:    raftzab COMMAND --help
{{end}}`

func init() {
	cobra.AddTemplateFunc("commandsInPipe", commandsInPipe)
	cobra.AddTemplateFunc("wrapProse", wrapProse)
	cobra.AddTemplateFunc("wrapFlags", func(c *cobra.Command) string { return c.Flags().FlagUsagesWrapped(helpWidth) })
}

// addHelp sets the layout of all help texts, and adds cobra's help command with the flag --all.
func addHelp(root *cobra.Command) {
	root.SetHelpTemplate(helpTemplate)
	root.SetUsageTemplate(usageTemplate)
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.Short = "Show help for a command, or list all commands"
	help.Example = "  raftzab help run\n  raftzab help --all"
	help.Long = "Print a command's examples, description and flags, like raftzab COMMAND --help."
	all := help.Flags().Bool("all", false, "list all commands")
	describe := help.Run
	help.Run = func(cmd *cobra.Command, args []string) {
		if *all && len(args) == 0 {
			fmt.Fprintf(cmd.OutOrStdout(), "%sto read about one: raftzab COMMAND --help\n", commandGroups(root))
			return
		}
		describe(cmd, args)
	}
}

// commandsInPipe completes the main help for scripts that search it for a command.
func commandsInPipe(c *cobra.Command) string {
	if escape.IsTerminal(c.OutOrStdout()) {
		return ""
	}
	return commandGroups(c)
}

// commandGroups lists all commands under the titles of their groups.
func commandGroups(root *cobra.Command) string {
	var b strings.Builder
	for _, g := range root.Groups() {
		fmt.Fprintln(&b, g.Title)
		for _, c := range root.Commands() {
			if c.GroupID == g.ID {
				fmt.Fprintf(&b, "  %-12s %s\n", c.Name(), c.Short)
			}
		}
		fmt.Fprintln(&b)
	}
	return b.String()
}

// plainText matches consecutive lines that are not indented.
var plainText = regexp.MustCompile(`(?m)^\S.*(\n\S.*)*`)

// wrapProse wraps the paragraphs of a help text at helpWidth.
func wrapProse(help string) string {
	help = strings.ReplaceAll(strings.TrimSpace(help), "\t", "  ") // cobra's own texts indent with tabs
	return plainText.ReplaceAllStringFunc(help, func(paragraph string) string {
		return strings.Join(terminal.Wrap("", "", paragraph, helpWidth), "\n")
	})
}
