package cli

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/internal/escape"
	"raftzab/internal/exit"
	"raftzab/internal/registry"
	"raftzab/internal/scenario"
)

//go:embed start.toml
var starterScenario []byte

func initCommand() *cobra.Command {
	var from string
	cmd := &cobra.Command{
		Use:   "init FILE",
		Short: "Write a scenario to start from",
		Long: `Write a small scenario with comments to start from. It runs in seconds and draws a figure. With --from it is a copy
of a built-in scenario, with the tables that it uses. An existing file is not overwritten.

  raftzab init my.toml
  raftzab init my-timeout.toml --from choose-timeout`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			files, err := starterFiles(from)
			if err != nil {
				return err
			}
			for file, text := range files {
				path := name
				if file != "" {
					path = filepath.Join(filepath.Dir(name), file)
				}
				if err := createFile(path, text); err != nil {
					return err
				}
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s is written; to run it: %s run %s\n", name, registry.Command(), escape.ShellPath(name))
			return err
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "copy this built-in `scenario`; raftzab list shows all")
	registerCompletion(cmd, "from", cobra.FixedCompletions(texts.ScenarioNames(), cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// starterFiles returns the files that the init command writes, by file name. The scenario itself has the key
// "". The other files are the scenario's measurements and published values.
func starterFiles(name string) (map[string]string, error) {
	if name == "" {
		return map[string]string{"": string(starterScenario)}, nil
	}
	if texts.BuiltIn(name) == "" {
		return nil, exit.Errorf(exit.Usage, "--from: there is no built-in scenario %q; raftzab list shows all", name)
	}
	all, err := scenario.Load([]string{name}, scenario.Options{})
	if err != nil {
		return nil, err
	}
	files := map[string]string{"": string(all[0].Text)}
	maps.Copy(files, all[0].Tables)
	for _, f := range all[0].Figures() {
		if f.Published != "" {
			text, err := fs.ReadFile(texts.Scenarios, f.Published)
			if err != nil {
				return nil, err
			}
			files[f.Published] = string(text)
		}
	}
	return files, nil
}

// createFile writes a new file. It fails if the file exists.
func createFile(name, text string) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return exit.Errorf(exit.Usage, "init: %s exists already; name another file", name)
	}
	if err == nil {
		_, err = file.WriteString(text)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return exit.Errorf(exit.Environment, "init: %w", err)
	}
	return nil
}
