package cli

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/bench/lab"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/owned"
	page "raftzab/plots/lab"
)

// The folder lab has the scenario with which the page begins. packaging/build.sh adds the
// simulation as WebAssembly, and what Go needs to run it in a browser.
//
//go:embed lab
var embeddedLab embed.FS

// labFiles is a variable because tests replace it.
var labFiles fs.ReadFileFS = embeddedLab

const noLab = "this program was built without the browser simulator; use a release, or run make install in a clone"

// hasLab reports whether this program can write the lab's page. A program from plain go install cannot.
func hasLab() bool {
	_, err := fs.Stat(labFiles, "lab/lab.wasm.gz")
	return err == nil
}

func labCommand() *cobra.Command {
	stories := page.Stories()
	var out, story string
	cmd := &cobra.Command{
		Use:   "lab",
		Short: "Run Raft and Zab step by step in the browser",
		Example: `  raftzab lab
  raftzab lab --story split-vote
  raftzab lab --out lab.html     # write the page, and do not open it`,
		Long: `Open an interactive page on which Raft and Zab run side by side, using the same code as the experiments. You
can stop servers, cut links, send reads and writes, and rewind time. Guided stories explain the protocols in English and
Chinese. The page is a single file that works offline, and is saved as raftzab-lab.html in your home directory unless
you pass --out.

To view a trial from a scenario on this page, run raftzab replay FILE --trace lab.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if story != "" && !slices.Contains(stories, story) {
				return exit.Errorf(exit.Usage, "--story: there is no story %q; use one of %s", story, strings.Join(stories, ", "))
			}
			var text bytes.Buffer
			if err := writeLab(&text, story, nil); err != nil {
				return err
			}
			file, err := saveLab(out, text.Bytes())
			if err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), file)
			if out == "" {
				if err := openBrowser(file); err != nil {
					fmt.Fprintf(cmd.ErrOrStderr(), "could not start a browser (%v); open the file yourself\n", err)
				}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "write the page to this `file`, and do not open it")
	cmd.Flags().StringVar(&story, "story", "", "begin with this `story`: "+fmt.Sprint(stories))
	registerCompletion(cmd, "story", cobra.FixedCompletions(stories, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// saveLab writes the page to the file out, and returns the file's name. If out is empty, it writes into the home
// folder. Confined browsers, such as Ubuntu's Firefox, can read neither the temporary folder nor hidden folders.
// So the temporary folder is only the second choice.
func saveLab(out string, text []byte) (file string, err error) {
	if out != "" {
		return out, owned.WriteFile(out, text, isTrace)
	}
	const name = "raftzab-lab.html"
	if home, err := os.UserHomeDir(); err == nil {
		file = filepath.Join(home, name)
		if owned.RefuseLinks(file) == nil && owned.WriteFile(file, text, isTrace) == nil {
			return file, nil
		}
	}
	dir, err := os.MkdirTemp("", "raftzab-lab-")
	if err != nil {
		return "", err
	}
	return saveLab(filepath.Join(dir, name), text)
}

// writeLab writes the lab page. The page starts with the given story, if any, and the given setup of each system.
// If setups is nil, it starts with the setups from lab.toml.
func writeLab(w io.Writer, story string, setups map[string]lab.Setup) error {
	p := page.Parts{Story: story}
	var exec []byte
	var err error
	p.Wasm, err = labFiles.ReadFile("lab/lab.wasm.gz")
	if err == nil {
		exec, err = labFiles.ReadFile("lab/wasm_exec.js")
	}
	if err != nil {
		return exit.Errorf(exit.Environment, "lab: %s", noLab)
	}
	p.Exec = string(exec)
	if setups == nil {
		setups, err = defaultLabSetups()
		if err != nil {
			return err
		}
	}
	p.Worlds, err = json.Marshal(setups)
	if err != nil {
		return err
	}
	return page.Page(w, p)
}

// defaultLabSetups returns the setups from lab.toml, by system.
func defaultLabSetups() (map[string]lab.Setup, error) {
	text, err := labFiles.ReadFile("lab/lab.toml")
	if err != nil {
		return nil, err
	}
	s, err := scenario.LoadText("lab.toml", text, scenario.Options{})
	if err != nil {
		return nil, err
	}
	setups := map[string]lab.Setup{}
	for i := range s.Cells {
		s.Cells[i].Basic = true
		setups[s.Cells[i].System] = lab.Of(&s.Cells[i], 0)
	}
	return setups, nil
}

// openBrowser opens a file in the user's browser.
func openBrowser(file string) error {
	commands := map[string][]string{"darwin": {"open"}, "windows": {"rundll32", "url.dll,FileProtocolHandler"}}
	command, ok := commands[runtime.GOOS]
	if !ok {
		if os.Getenv("DISPLAY") == "" && os.Getenv("WAYLAND_DISPLAY") == "" {
			return errors.New("no display is available")
		}
		command = []string{"xdg-open"}
	}
	return exec.Command(command[0], append(command[1:], file)...).Start()
}

// writeLabTrials writes a lab page that shows one trial of each cell.
func writeLabTrials(w io.Writer, chosen []cellTrial) error {
	setups := map[string]lab.Setup{}
	for _, p := range chosen {
		if name := p.cell.System; name != "raft" && name != "zab" {
			return exit.Errorf(exit.Usage, "--system: the lab supports only raft and zab, not %s", name)
		}
		setup := lab.Of(p.cell, p.trial)
		if text, _ := json.Marshal(setup); bytes.Contains(text, []byte(`"samples(`)) {
			return exit.Errorf(exit.Usage, "--trace lab: the page cannot read the file in samples(...); use --trace html")
		}
		setups[p.cell.System] = setup
	}
	return writeLab(w, "", setups)
}
