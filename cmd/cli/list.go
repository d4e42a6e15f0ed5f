package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	texts "raftzab"
	"raftzab/analysis/headline"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/files/glob"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/terminal"
)

func listCommand() *cobra.Command {
	var asJSON *bool
	var complete bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the scenarios and systems",
		Example: `  raftzab list
  raftzab list --all`,
		Long: `In a terminal, list ten built-in scenarios for newcomers. The first three answer the main questions.
They are followed by your own scenarios from the experiments directory, and by the system names.

--all lists all scenarios by topic. It also shows each system's scenario sections, its modes, and whether it runs on
this machine. Piped, redirected and --json output always contains the full list.
raftzab manual systems shows what each system is, and what it supports.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := loadInventory()
			switch {
			case err != nil:
				return err
			case *asJSON:
				all.Systems = listSystems()
				return printJSON(cmd.OutOrStdout(), all)
			}
			return all.print(cmd.OutOrStdout(), complete || !escape.IsTerminal(cmd.OutOrStdout()))
		},
	}
	asJSON = jsonFlag(cmd)
	cmd.Flags().BoolVar(&complete, "all", false, "list all scenarios, and the details of the systems")
	return cmd
}

// An inventory lists the available systems and scenarios.
type inventory struct {
	Systems   []listedSystem   `json:"systems"`
	Scenarios []listedScenario `json:"scenarios"`

	topics []scenario.Group // the same scenarios, as the text shows them
}

type listedSystem struct {
	System   string            `json:"system"`
	Settings []string          `json:"settings"` // scenario sections that configure the system
	Modes    []run.Mode        `json:"modes"`
	Missing  []unavailableMode `json:"missing"` // empty if the system runs here in all modes
}

// An unavailableMode is a mode in which a system cannot run on this machine, with the reason.
type unavailableMode struct {
	Mode     run.Mode `json:"mode"`
	Loopback bool     `json:"loopback"`
	Reason   string   `json:"reason"`
}

type listedScenario struct {
	Name     string `json:"name"`
	File     string `json:"file"` // path, or name of a built-in scenario
	Title    string `json:"title"`
	Question string `json:"question"`
}

// listSystems is slow, because only starting Java shows whether ZooKeeper runs here.
func listSystems() (all []listedSystem) {
	for _, s := range run.Systems {
		x := listedSystem{System: s.Name, Settings: settingSections(s), Modes: s.Modes, Missing: []unavailableMode{}}
		for _, w := range s.Worlds() {
			if why := s.Missing(w); why != "" {
				x.Missing = append(x.Missing, unavailableMode{w.Mode, w.Loopback, why})
			}
		}
		all = append(all, x)
	}
	return all
}

// loadInventory returns an inventory without the systems.
func loadInventory() (*inventory, error) {
	all := &inventory{Scenarios: []listedScenario{}}
	names := texts.ScenarioNames()
	for _, file := range glob.In("experiments", "*.toml") {
		if i := slices.Index(names, strings.TrimSuffix(filepath.Base(file), ".toml")); i >= 0 {
			names[i] = file // a local file overrides the built-in scenario
		} else {
			names = append(names, file)
		}
	}
	scenarios, err := scenario.LoadTitles(names)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(scenarios, func(a, b *scenario.Scenario) int { return headline.Compare(a.Name, b.Name) })
	for _, s := range scenarios {
		all.Scenarios = append(all.Scenarios, listedScenario{s.Name, s.Path, s.Title, s.Question})
	}
	all.topics = scenario.ByTopic(scenarios)
	return all, nil
}

// settingSections returns the sections of a scenario that configure a system.
func settingSections(s *run.System) []string {
	sections := []string{s.Protocol}
	if s.Product != "" {
		sections = append(sections, s.Product)
	}
	if r := registry.Lookup(s.Name); r != nil && r.Params != nil {
		sections = append(sections, s.Name)
	}
	return sections
}

func (c *inventory) print(out io.Writer, complete bool) error {
	c.printScenarios(out, complete)
	if !complete {
		fmt.Fprintf(out, "SYSTEMS\n%s\n", wrapProse(strings.Join(systemNames(), ", ")))
	} else if err := printSystems(out); err != nil {
		return err
	}
	fmt.Fprintln(out, "\nto run one in seconds:   raftzab run failover --mode sim --tier quick")
	fmt.Fprintln(out, "to estimate run time:    raftzab check NAME")
	if !complete {
		fmt.Fprintln(out, "to list all scenarios:   raftzab list --all")
	}
	return nil
}

// printScenarios prints all topics, or only the first topic and the user's own scenarios.
func (c *inventory) printScenarios(out io.Writer, complete bool) {
	var files []string
	for _, s := range c.Scenarios {
		files = append(files, s.File)
	}
	width := terminal.Widest(files)
	for i, topic := range c.topics {
		builtIn := slices.Contains(texts.ScenarioNames(), topic.Scenarios[0].Name)
		if i > 0 && builtIn && !complete {
			continue
		}
		fmt.Fprintf(out, "%s\n", strings.ToUpper(topic.Title))
		for _, s := range topic.Scenarios {
			fmt.Fprintf(out, "%-*s  %s\n", width, s.Path, s.Title)
		}
		fmt.Fprintln(out)
	}
}

func printSystems(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "SYSTEM\tSETTINGS IN\tMODES\tRUNS HERE")
	for _, s := range listSystems() {
		here := "yes"
		for _, m := range s.Missing {
			why, _, _ := strings.Cut(m.Reason, "\n") // omit the remedy; the doctor command prints it
			here = fmt.Sprintf("not %v: %s", run.World{Mode: m.Mode, Loopback: m.Loopback}, why)
		}
		fmt.Fprintf(w, "%s\t[%s]\t%v\t%s\n", s.System, strings.Join(s.Settings, "] ["), s.Modes, here)
	}
	return w.Flush()
}
