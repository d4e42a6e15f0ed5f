package cli

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftzab/bench/lab"
	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/internal/owned"
	"raftzab/internal/scenario"
	page "raftzab/plots/lab"
)

// The folder lab has the scenario with which the page begins. packaging/build.sh adds the
// simulation as WebAssembly, and what Go needs to run it in a browser.
//
//go:embed lab
var laboratory embed.FS

func labCommand() *cobra.Command {
	var out, story string
	cmd := &cobra.Command{
		Use:   "lab",
		Short: "Run Raft and Zab step by step in the browser",
		Long: `Write a page on which Raft and Zab run side by side, and open it in the browser. You can stop servers, cut links, write
and read, and go back in time. Eight stories explain the protocols step by step, in English and Chinese. The page is a single
file and works offline. It runs the same code as the experiments.

  raftzab lab
  raftzab lab --story split-vote
  raftzab lab --out lab.html                write the page to this file, and do not open it

raftzab replay FILE --trace lab shows a trial of a scenario on this page.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if story != "" && !slices.Contains(page.Stories(), story) {
				return exit.Errorf(exit.Usage, "--story: there is no story %q; write one of %s", story, strings.Join(page.Stories(), ", "))
			}
			var text bytes.Buffer
			if err := writeLab(&text, nil); err != nil {
				return err
			}
			file := out
			if file == "" {
				dir, err := os.MkdirTemp("", "raftzab-lab-")
				if err != nil {
					return err
				}
				file = filepath.Join(dir, "lab.html")
			}
			if err := owned.WriteFile(file, text.Bytes(), isTrace); err != nil {
				return err
			}
			address, err := labAddress(file, story)
			if err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), address)
			if out == "" {
				if err := browse(address); err != nil {
					fmt.Fprintf(cmd.ErrOrStderr(), "no browser could be opened (%v): open the file in one\n", err)
				}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&out, "out", "", "write the page to this `file`, and do not open it")
	cmd.Flags().StringVar(&story, "story", "", "begin with this `story`: "+fmt.Sprint(page.Stories()))
	complete(cmd, "story", cobra.FixedCompletions(page.Stories(), cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// labAddress returns what a browser must open to begin with a story, which may be empty.
func labAddress(file, story string) (string, error) {
	if story == "" {
		return file, nil
	}
	file, err := filepath.Abs(file)
	address := url.URL{Scheme: "file", Path: path.Join("/", filepath.ToSlash(file)), Fragment: "story=" + story}
	return address.String(), err
}

// writeLab writes the page of the lab. It begins with these trials by system, or with what
// lab.toml says.
func writeLab(w io.Writer, worlds map[string]lab.Setup) error {
	p := page.Parts{}
	var exec []byte
	var err error
	if p.Wasm, err = laboratory.ReadFile("lab/lab.wasm.gz"); err == nil {
		exec, err = laboratory.ReadFile("lab/wasm_exec.js")
	}
	if err != nil {
		return exit.Errorf(exit.Environment, "lab: this program was built without the simulation for the browser; run make install in the source folder, or use a release")
	}
	p.Exec = string(exec)
	if worlds == nil {
		if worlds, err = begin(); err != nil {
			return err
		}
	}
	if p.Worlds, err = json.Marshal(worlds); err != nil {
		return err
	}
	return page.Page(w, p)
}

// begin returns the trials of lab.toml.
func begin() (map[string]lab.Setup, error) {
	text, err := laboratory.ReadFile("lab/lab.toml")
	if err != nil {
		return nil, err
	}
	s, err := scenario.LoadText("lab.toml", text, scenario.Options{})
	if err != nil {
		return nil, err
	}
	worlds := map[string]lab.Setup{}
	for i := range s.Cells {
		worlds[s.Cells[i].System] = lab.Of(&s.Cells[i], 0, false)
	}
	return worlds, nil
}

// browse opens a file or an address in the user's browser.
func browse(address string) error {
	commands := map[string][]string{"darwin": {"open"}, "windows": {"rundll32", "url.dll,FileProtocolHandler"}}
	command, ok := commands[runtime.GOOS]
	if !ok {
		if os.Getenv("DISPLAY") == "" && os.Getenv("WAYLAND_DISPLAY") == "" {
			return errors.New("there is no screen")
		}
		command = []string{"xdg-open"}
	}
	return exec.Command(command[0], append(command[1:], address)...).Start()
}

// inLab writes a page that shows a trial of each cell.
func inLab(w io.Writer, cells []run.Cell, trial int, probed bool) error {
	worlds := map[string]lab.Setup{}
	for i := range cells {
		if name := cells[i].System; name != "raft" && name != "zab" {
			return exit.Errorf(exit.Usage, "--system: the lab has raft and zab, and not %s", name)
		}
		worlds[cells[i].System] = lab.Of(&cells[i], trial, probed)
	}
	return writeLab(w, worlds)
}
