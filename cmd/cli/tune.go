package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftzab/internal/escape"
	"raftzab/internal/exit"
	"raftzab/internal/tune"
)

func tuneCommand() *cobra.Command {
	o := tune.Defaults()
	var asJSON *bool
	cmd := &cobra.Command{
		Use:   "tune",
		Short: "Recommend an election timeout from your measurements",
		Long: `Recommend the election timeout with the least expected downtime, and print the lines to paste into your configuration.
A short timeout replaces a failed leader sooner. But it also replaces healthy leaders after a pause, a slow fsync or
lost packets. tune simulates both, which takes up to a minute. raftzab manual tune describes the method.

Every flag is optional, and the output names each assumption. Files are read as they are: the output of ping or fio, a
Prometheus histogram, a column of times, a table of round trips. 'samples(FILE, NAME)' chooses a host, metric or column.

The output folder gets the figure, the scenarios with their results, and copies of the measurements.

  raftzab tune --for etcd --servers 3 --ping ping.txt --fsync metrics.txt
  raftzab tune --for zookeeper --config zoo.cfg --rtt table.csv --regions eu,eu,us
  raftzab tune --for etcd --config etcd.yml --pauses gc.csv --pause-every 10s --failures 4 --live`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			o.Given, o.Log = map[string]bool{}, cmd.ErrOrStderr()
			cmd.Flags().Visit(func(f *pflag.Flag) {
				o.Given[f.Name] = true
				if text := f.Value.String(); text == "" || text == "[]" {
					err = exit.Errorf(exit.Usage, "--%s is empty; write a value, or remove the flag", f.Name)
				}
			})
			if err := errors.Join(err, checkJobs(cmd, o.Jobs)); err != nil {
				return err
			}
			report, err := tune.Run(cmd.Context(), o)
			switch {
			case report == nil:
			case *asJSON:
				return errors.Join(err, printJSON(cmd.OutOrStdout(), report))
			default:
				printTuning(cmd.OutOrStdout(), report)
			}
			return err
		},
	}
	f := cmd.Flags()
	f.SortFlags = false
	f.StringVar(&o.For, "for", o.For, "`product`: "+strings.Join(tune.Products(), ", "))
	f.StringVar(&o.Config, "config", "", "`file` with the present settings: a zoo.cfg, or etcd's YAML, environment or flags")
	f.DurationVar(&o.Timeout, "timeout", 0, "present election timeout, instead of --config")
	f.DurationVar(&o.Heartbeat, "heartbeat", 0, "present heartbeat interval of etcd or raft, instead of --config")
	f.IntVar(&o.Servers, "servers", o.Servers, "`number` of servers, unless --config or --regions lists them")
	f.StringVar(&o.Ping, "ping", "", "`file` with the output of ping between two servers")
	f.StringVar(&o.RTT, "rtt", o.RTT, "round trip between servers: a `time`, or a file with a table of regions")
	f.StringSliceVar(&o.Regions, "regions", nil, "`names` from that table, one for each server in the order of their numbers")
	f.StringVar(&o.Loss, "loss", o.Loss, "`share` of lost packets in each direction, unless --ping shows a loss")
	f.StringVar(&o.Fsync, "fsync", o.Fsync, "duration of an fsync: a `file`, a time or a distribution")
	f.Float64Var(&o.Writes, "writes", o.Writes, "`number` of writes per second")
	f.StringVar(&o.Pauses, "pauses", o.Pauses, "length of a server's pauses, as in garbage collection: a `file`, a time or a distribution")
	f.DurationVar(&o.PauseEvery, "pause-every", o.PauseEvery, "mean time between two pauses of a server")
	f.Float64Var(&o.Failures, "failures", o.Failures, "`number` of real failures of the leader per year")
	f.Float64Var(&o.Silent, "silent", o.Silent, "`share` of these failures that close no connections; for zookeeper and zab")
	f.DurationVar(&o.ElectionCost, "election-cost", o.ElectionCost, "downtime of an unnecessary election beyond its outage, for lost requests and connections")
	f.DurationVar(&o.ClientTimeout, "client-timeout", o.ClientTimeout, "waiting for a stalled leader is downtime if it lasts longer than this")
	f.BoolVar(&o.Live, "live", false, "try the recommendation in 20 silent failures of real servers on this machine; takes minutes")
	f.BoolVar(&o.Quick, "quick", false, "run fewer trials; the limits are then wider")
	f.StringVar(&o.Out, "out", "", "`folder` for the figure, scenarios and results (default: results/tune-PRODUCT)")
	f.IntVar(&o.Jobs, "jobs", 0, "number of simulated trials that run in parallel (default: the number of cores)")
	asJSON = jsonFlag(cmd)
	registerCompletion(cmd, "for", cobra.FixedCompletions(tune.Products(), cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

func printTuning(out io.Writer, r *tune.Report) {
	for i, title := range []string{"Given", "Assumed; the flag changes it"} {
		inputs := slices.DeleteFunc(slices.Clone(r.Inputs), func(in tune.Input) bool { return in.Assumed != (i == 1) })
		if len(inputs) > 0 {
			fmt.Fprintf(out, "\n%s:\n", title)
		}
		for _, in := range inputs {
			printHanging(out, fmt.Sprintf("  %-17s ", in.Flag), in.Text)
		}
	}
	fmt.Fprintf(out, "\nSimulated: %s.\n", r.System)
	printSettings(out, r)
	var files []string
	for _, path := range r.Scenarios {
		files = append(files, escape.ShellPath(path))
	}
	fmt.Fprintf(out, "figure: %s\nscenarios, for raftzab run: %s\n", r.Figure, strings.Join(files, " "))
	if len(r.Notes) > 0 {
		fmt.Fprintln(out)
	}
	for _, note := range r.Notes {
		printHanging(out, "note: ", note)
	}
	chosen, present := r.Recommended(), r.Present()
	advice := fmt.Sprintf("Change the timeout: %s. Set this in %s on all servers, and restart them:", r.Reason, r.Syntax)
	if chosen.Present {
		advice = fmt.Sprintf("Keep the present setting: %s. In %s it is:", r.Reason, r.Syntax)
	}
	fmt.Fprintln(out)
	printHanging(out, "", advice)
	fmt.Fprintf(out, "\n%s\n\ndowntime  %s a year", strings.Join(r.Lines, "\n"), formatSeconds(chosen.Downtime.Value))
	if !chosen.Present {
		fmt.Fprintf(out, ", instead of %s", formatSeconds(present.Downtime.Value))
	}
	fmt.Fprintf(out, "; at most %s if the inputs and assumptions hold\n", formatSeconds(chosen.Downtime.High))
	fmt.Fprintf(out, "failover  %s after a silent failure, on average\n", formatSeconds(chosen.FailoverMS.Value/1000))
	if l := r.Live; l != nil {
		printHanging(out, "measured  ", formatCheck(l))
	}
	for _, l := range r.Latency {
		n, where := tune.FormatNumber, "at the leader"
		if l.Leader != "" {
			where = "at a leader in " + l.Leader
		}
		printHanging(out, "latency   ", fmt.Sprintf("%s: reads %s ms (99 %%: %s ms), writes %s ms (99 %%: %s ms)", where, n(l.ReadMedian), n(l.ReadP99), n(l.WriteMedian), n(l.WriteP99)))
	}
	if len(r.Latency) == 0 {
		fmt.Fprintln(out, "latency   unknown, because too many simulated operations failed")
	}
}

// printSettings prints a table of the present and the recommended setting, and the neighbours of the latter.
func printSettings(out io.Writer, r *tune.Report) {
	names := []column{{header: "timeout"}}
	data := []column{{header: "failover"}, {header: "elections/day"}, {header: "at most"}, {header: "downtime/year"}, {header: "= failures"}, {header: "+ elections"}, {header: "+ waiting"}}
	chosen := slices.IndexFunc(r.Settings, func(o tune.Outcome) bool { return o.Recommended })
	for i, o := range r.Settings {
		if !o.Present && (i < chosen-2 || i > chosen+2) {
			continue
		}
		name := formatSeconds(o.TimeoutMS / 1000)
		if o.Present {
			name += " present"
		} else if o.Recommended {
			name += " recommended"
		}
		names[0].texts = append(names[0].texts, name)
		downtime := formatSeconds(o.Downtime.Value)
		if o.Unstable {
			downtime = "unstable"
		}
		for j, text := range []string{formatSeconds(o.FailoverMS.Value / 1000), formatRate(o.Elections.Value), formatRate(o.Elections.High),
			downtime, formatSeconds(o.FromFailures), formatSeconds(o.FromElections), formatSeconds(o.FromWaiting)} {
			data[j].texts, data[j].required = append(data[j].texts, text), true
		}
	}
	printTable(out, names, data, false)
}

func formatCheck(c *tune.Check) string {
	m := c.MeasuredMS
	text := fmt.Sprintf("%s (%s to %s) in %d silent failures of %s: %+.0f %% from the prediction",
		formatSeconds(m.Value/1000), formatSeconds(m.Low/1000), formatSeconds(m.High/1000), c.Trials, c.System, 100*m.Value/c.PredictedMS-100)
	if c.Disturbed > 0 {
		text += fmt.Sprintf("; other programs disturbed %d of them", c.Disturbed)
	}
	return text
}

func formatRate(perDay float64) string {
	if perDay < 0.001 {
		return "< 0.001"
	}
	return tune.FormatNumber(perDay)
}

// formatSeconds formats a time in the unit that suits it.
func formatSeconds(s float64) string {
	switch {
	case s >= 3*3600:
		return tune.FormatNumber(s/3600) + " h"
	case s >= 180:
		return tune.FormatNumber(s/60) + " min"
	case s >= 1:
		return tune.FormatNumber(s) + " s"
	}
	return fmt.Sprintf("%.0f ms", 1000*s)
}
