// Package cli implements the flags and the output of the raftzab command. Each subcommand is in the file of
// the same name, except keys, columns and faults in lookup.go. Package experiments/runner does the work,
// and package cmd/internal/table prints the tables of results.
//
// Other programs need only [Main], to run their own systems.
package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	texts "raftzab"
	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/internal/files/owned"
	"raftzab/internal/text/escape"

	"github.com/spf13/cobra"
)

// Main runs the command that os.Args names, and exits. The command also has the systems that the program has
// registered with package systems.
func Main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	go func() { // restore the default handler, so a second Ctrl-C exits at once
		<-ctx.Done()
		stop()
	}()
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		hangups := make(chan os.Signal, 1) // stays registered, because a closed terminal can send two
		signal.Notify(hangups, syscall.SIGHUP)
		go func() {
			<-hangups
			stop()
		}()
	}
	runner.TuneGC()
	code := execute(exit.WithGrace(ctx, time.Second), os.Args[1:], os.Stdout, os.Stderr)
	owned.StopWriting()
	os.Exit(code)
}

// analyzingCommands only load rows and compute statistics.
var analyzingCommands = []string{"compare", "explain", "merge", "paper", "plot", "report", "verdicts"}

// execute runs one command and returns the exit code.
func execute(ctx context.Context, args []string, out, errs io.Writer) int {
	stdout := &escape.Terminal{Raw: out}
	out, errs = stdout, &escape.Terminal{Raw: errs}
	root := rootCommand()
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(errs)
	parsed, restoreGC := false, func() {}
	defer func() { restoreGC() }()
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) {
		parsed = true
		warnOfDroppedValues(cmd, args)
		if slices.Contains(analyzingCommands, cmd.Name()) {
			restoreGC = runner.SaveMemory()
		}
	}
	cmd, err := root.ExecuteContextC(ctx)
	if failed := stdout.Failure.Load(); err == nil && failed != nil {
		err = exit.Errorf(exit.Environment, "%w", *failed)
	}
	if err == nil {
		return exit.OK
	}
	if err.Error() != "" {
		fmt.Fprintln(errs, err)
	}
	if !parsed {
		fmt.Fprintf(errs, "for help: %s --help\n", cmd.CommandPath())
		return exit.Usage
	}
	return exit.Code(err)
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "raftzab",
		Short: "Measure how Raft and Zab differ",
		Example: `  raftzab experiments                  # answer the three main questions
  raftzab lab                          # watch Raft and Zab in the browser
  raftzab claims                       # list common claims, with their verdicts
  raftzab list                         # list the scenarios to start with
  raftzab init my.toml                 # write a small scenario
  raftzab run my.toml                  # run it, and draw results/my/figures
  raftzab keys network.delay           # read about one of its keys
  raftzab report                       # write all results into one web page
  raftzab tune --for etcd --rtt 20ms   # recommend an election timeout
  raftzab manual tutorial              # read the manual`,
		Long: `raftzab is a deterministic simulator and fault-injection harness that measures election latency, split votes and read
staleness. It compares its own Raft and Zab with etcd/raft, hashicorp/raft, etcd, Consul and ZooKeeper. A scenario is a
TOML file, and its results are a directory of CSV files and figures.

Exit codes:
  0    success: all invariants held
  1    an invariant was violated, or results differ from earlier ones
  2    invalid usage, or an error in a scenario
  3    this machine can run none of the trials or lacks a system named by a
       flag, memory runs out, results cannot be written, or raftzab has a bug
  130  interrupted; finished trials are kept`,
		Version:       texts.Version,
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.SetVersionTemplate("{{raftzabVersion}}")
	addGroup(root, "First steps", initCommand(), runCommand(), experimentsCommand(), claimsCommand(),
		stoppable(listCommand()), tuneCommand(), stoppable(labCommand()))
	const reference = "Help"
	addGroup(root, reference, manualCommand(), keysCommand(), columnLookup.newCommand(), faultLookup.newCommand())
	addGroup(root, "Scenarios and trials", checkCommand(), replayCommand(), swarmCommand())
	addGroup(root, "Results", stoppable(explainCommand()), plotCommand(), stoppable(reportCommand()), paperCommand(), stoppable(compareCommand()), mergeCommand())
	addGroup(root, "Checking results", stoppable(verdictsCommand()), confirmCommand(), verifyCommand(), dataCommand())
	const installation = "This installation"
	addGroup(root, installation, doctorCommand(), versionCommand())
	root.SetHelpCommandGroupID(reference)
	root.SetCompletionCommandGroupID(installation)
	root.AddCommand(nodeCommand())
	addHelp(root)
	return root
}

func init() {
	cobra.EnableCommandSorting = false // the help lists the commands in the order of their use
	cobra.AddTemplateFunc("raftzabVersion", versionText)
}

// stoppable makes a command end at Ctrl-C. The command must not need a clean-up.
func stoppable(c *cobra.Command) *cobra.Command {
	run := c.RunE
	c.RunE = func(cmd *cobra.Command, args []string) error {
		return exit.UntilInterrupted(cmd.Context(), func() error { return run(cmd, args) })
	}
	return c
}

// addGroup adds commands that the help lists under one title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}
