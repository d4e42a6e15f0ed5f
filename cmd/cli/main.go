// Package cli implements the flags and the output of the raftzab command. Each subcommand is in the file of
// the same name. Package internal/runner does the work.
package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"raftzab/internal/exit"
	"raftzab/internal/runner"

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
	runner.TuneGC()
	os.Exit(execute(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// execute runs one command and returns the exit code.
func execute(ctx context.Context, args []string, out, errs io.Writer) int {
	root := rootCommand()
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(errs)
	parsed := false
	root.PersistentPreRun = func(*cobra.Command, []string) { parsed = true }
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exit.OK
	}
	fmt.Fprintln(errs, err)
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
		Long: `raftzab runs Raft and Zab under the same faults and measures leader elections and client requests. It compares its
own implementations, raft and zab, with etcd/raft, hashicorp/raft and ZooKeeper.

A scenario is a TOML file. Its results are a folder with CSV files, figures, and a manifest with all settings.

  raftzab check experiments/election-latency.toml      show what would run and how long it takes
  raftzab run experiments/election-latency.toml        run it; results are in results/election-latency
  raftzab run FILE --set network.loss=0.05 --out /tmp/lossy --trials 100
  raftzab replay experiments/election-latency.toml --system raft --case crash --trial 7
  raftzab tune --for etcd --ping ping.txt              recommend an election timeout

Exit codes:
  0    success: all invariants held
  1    an invariant was violated, or results differ from earlier ones
  2    wrong usage, or an error in a scenario
  3    this machine cannot run a system named by a flag, memory runs out, or results cannot be written
  130  interrupted; finished trials are kept`,
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.AddCommand(runCommand(), checkCommand(), tuneCommand(), plotCommand(), paperCommand(), verdictsCommand(), confirmCommand(), verifyCommand(), dataCommand(), mergeCommand(), compareCommand(), reportCommand(), listCommand(), replayCommand(), labCommand(), swarmCommand(), doctorCommand(), initCommand(), versionCommand(), nodeCommand())
	return root
}
