package cli

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/bench/run"
	"raftzab/internal/glob"
	"raftzab/internal/scenario"
)

// complete tells the shell the values of a flag, if the command has it.
func complete(cmd *cobra.Command, flag string, values cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(flag, values); err != nil {
		panic(err) // the command has no such flag, or this is the second call
	}
}

// completeScenarios knows the built-in scenarios, and the files and the folders with files that begin
// like the argument.
func completeScenarios(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	dir, _ := filepath.Split(begun)
	var names []string
	for _, file := range glob.In(dir, "*.toml") {
		names = append(names, dir+filepath.Base(file))
	}
	for _, file := range glob.In(dir, "*/*.toml") {
		names = append(names, dir+filepath.Base(filepath.Dir(file))+string(filepath.Separator))
	}
	names = slices.Compact(beginning(append(names, texts.ScenarioNames()...), begun))
	switch {
	case len(names) == 0:
		return []string{"toml"}, cobra.ShellCompDirectiveFilterFileExt
	case len(names) == 1 && names[0][len(names[0])-1] == filepath.Separator:
		return names, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// completeSystems knows a list of systems with commas.
func completeSystems(systems []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, begun string) (lists []string, _ cobra.ShellCompDirective) {
		there := begun[:strings.LastIndex(begun, ",")+1]
		for _, name := range systems {
			if !slices.Contains(strings.Split(there, ","), name) {
				lists = append(lists, there+name)
			}
		}
		return beginning(lists, begun), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

func systemNames() (names []string) {
	for _, s := range run.Systems {
		names = append(names, s.Name)
	}
	return names
}

// completeCases knows the cases of the scenarios that the line already has.
func completeCases(_ *cobra.Command, files []string, begun string) (names []string, _ cobra.ShellCompDirective) {
	scenarios, _ := scenario.Load(files, scenario.Options{}) // a scenario with errors has no cases
	for _, s := range scenarios {
		for _, c := range s.Cells {
			if c.Case != "" && !slices.Contains(names, c.Case) {
				names = append(names, c.Case)
			}
		}
	}
	return beginning(names, begun), cobra.ShellCompDirectiveNoFileComp
}

// completeKeys knows the keys of a scenario. The value follows at once.
func completeKeys(_ *cobra.Command, _ []string, begun string) (keys []string, _ cobra.ShellCompDirective) {
	for _, key := range scenario.Keys() {
		keys = append(keys, key+"=")
	}
	return beginning(keys, begun), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

func beginning(names []string, begun string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasPrefix(name, begun) })
}
