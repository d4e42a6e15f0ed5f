package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/analysis/outline"
	"raftzab/analysis/published"
	"raftzab/experiments/exit"
	"raftzab/internal/files/owned"
	"raftzab/internal/text/terminal"
)

func claimsCommand() *cobra.Command {
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "claims [WORD...]",
		Short: "List common claims about Raft and ZooKeeper, with their verdicts",
		Example: `  raftzab claims
  raftzab claims split vote
  raftzab claims R7`,
		Long: `List the built-in claims, which textbooks and blogs often make. Each has its verdict in the reference results, and
the commands for the scenarios that test it, the shortest first. raftzab run ID runs that one. A WORD is the ID of a
claim, or text that the claim must contain.

The times cover all trials on two cores. Real servers take most of that time, and --mode sim omits them.
raftzab report compares your own results with these verdicts.`,
		RunE: func(cmd *cobra.Command, words []string) error {
			claims := claimsWith(words)
			switch {
			case claims == nil:
				return exit.Errorf(exit.Usage, "claims: no claim matches %q; raftzab claims lists them all", strings.Join(words, " "))
			case *asJSON:
				return printJSON(cmd.OutOrStdout(), map[string]any{"claims": claims})
			}
			printClaims(cmd.OutOrStdout(), claims)
			return nil
		},
	}
	asJSON = jsonFlag(cmd)
	return cmd
}

type listedClaim struct {
	ID    string `json:"claim"`
	Topic string `json:"topic"`
	Says  string `json:"says"`
	published.Claim
}

// claimsWith returns the claims whose ID is among the words, and those that contain all the words.
func claimsWith(words []string) (all []listedClaim) {
	for _, c := range outline.Claims {
		x := listedClaim{c.ID, c.Group(), c.Says, published.ClaimOf(c.ID)}
		text := strings.ToLower(fmt.Sprint(x.Says, " ", x.Verdict, x.Caveats))
		isID := func(word string) bool { return strings.EqualFold(word, c.ID) }
		isAbsent := func(word string) bool { return !strings.Contains(text, strings.ToLower(word)) }
		if slices.ContainsFunc(words, isID) || !slices.ContainsFunc(words, isAbsent) {
			all = append(all, x)
		}
	}
	return all
}

func printClaims(out io.Writer, claims []listedClaim) {
	const indent = "     "
	for i, c := range claims {
		if i == 0 || c.Topic != claims[i-1].Topic {
			fmt.Fprintf(out, "%s\n\n", strings.ToUpper(c.Topic))
		}
		terminal.PrintHanging(out, terminal.Pad(c.ID, len(indent)), c.Says)
		fmt.Fprintf(out, "%sVerdict: %s.\n", indent, c.Verdict)
		for _, caveat := range c.Caveats {
			terminal.PrintIndented(out, indent, indent+"  ", caveat)
		}
		for _, s := range c.Scenarios {
			role := ""
			if !s.Main {
				role = "; it supports the verdict"
			}
			fmt.Fprintf(out, "%sraftzab run %-22s  # about %g min%s\n", indent, s.Name, s.Minutes, role)
		}
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, "The verdicts are those of the reference results. To skip the real servers of a run, add --mode sim.")
}

// withClaimsResolved replaces the ID of a claim by its shortest scenario, unless a file has that name.
func withClaimsResolved(files []string, log io.Writer) (resolved []string) {
	for _, name := range files {
		all := published.ClaimOf(strings.ToUpper(name)).Scenarios
		if all != nil && !owned.Dir(".").Exists(name) {
			fmt.Fprintf(log, "%s: the shortest test is %s; raftzab claims %[1]s lists the others\n", name, all[0].Name)
			name = all[0].Name
			if slices.Contains(resolved, name) {
				continue
			}
		}
		resolved = append(resolved, name)
	}
	return resolved
}
