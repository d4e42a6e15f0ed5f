package cli

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/internal/measured"
)

// printInputs prints what was read from the files that a scenario names.
func printInputs(w io.Writer, inputs []scenario.Input) {
	for _, in := range inputs {
		if s := in.Samples; s != nil {
			fmt.Fprintf(w, "  %s: %v\n", in.Key, s)
			if s.Halved {
				fmt.Fprintf(w, "    the values are halved: median %s, 99th percentile %s\n", measured.Milliseconds(s.Median/2), measured.Milliseconds(s.P99/2))
			}
		} else {
			fmt.Fprintf(w, "  %s: %v\n", in.Key, in.RoundTrips)
			printDelays(w, in)
		}
		for _, note := range notesOf(in) {
			fmt.Fprintf(w, "    %s\n", note)
		}
	}
}

func notesOf(in scenario.Input) []string {
	notes := nonNilCopy(in.Description().Notes)
	if in.Note != "" {
		notes = append(notes, in.Note)
	}
	return notes
}

// serversByRegion returns the regions in the order of their first servers, and the servers of each region.
func serversByRegion(regionOf []string) (regions []string, servers map[string][]string) {
	servers = map[string][]string{}
	for i, r := range regionOf {
		regions = lists.AppendNew(regions, r)
		servers[r] = append(servers[r], fmt.Sprint(i+1))
	}
	return regions, servers
}

// printDelays prints a matrix of the one-way delays between the regions of the servers.
func printDelays(out io.Writer, in scenario.Input) {
	regions, servers := serversByRegion(in.Regions)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "    one-way delay from\tservers\tto %s\n", strings.Join(regions, "\tto "))
	for _, from := range regions {
		fmt.Fprintf(w, "    %s\t%s", from, strings.Join(servers[from], ", "))
		for _, to := range regions {
			switch rtt, ok := in.RoundTrips.Between(from, to); {
			case from == to && len(servers[from]) == 1:
				fmt.Fprint(w, "\t-")
			case ok:
				fmt.Fprint(w, "\t", measured.Milliseconds(rtt/2))
			default:
				fmt.Fprint(w, "\tnetwork.delay")
			}
		}
		fmt.Fprintln(w)
	}
	w.Flush()
}

// A describedInput is a file with measurements in the output of --json.
type describedInput struct {
	Key    string           `json:"key"`
	File   string           `json:"file"`
	Format string           `json:"format"`
	Name   string           `json:"name"`
	Unit   string           `json:"unit"`
	Count  *int64           `json:"count"`
	Median *float64         `json:"median_ms"`
	P99    *float64         `json:"p99_ms"`
	Halved bool             `json:"halved"`
	Loss   *float64         `json:"loss"`
	Delays []describedDelay `json:"delays"`
	Notes  []string         `json:"notes"`
}

// A describedDelay is the one-way delay between two regions.
type describedDelay struct {
	From  string  `json:"from"`
	To    string  `json:"to"`
	Delay float64 `json:"delay_ms"`
}

func describeInputs(inputs []scenario.Input) []describedInput {
	ms := func(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
	all := []describedInput{}
	for _, in := range inputs {
		d := in.Description()
		x := describedInput{Key: in.Key, File: d.File, Format: d.Format, Unit: d.Unit, Delays: []describedDelay{}, Notes: notesOf(in)}
		if s := in.Samples; s != nil {
			x.Name, x.Median, x.P99, x.Halved, x.Loss = s.Name, new(ms(s.Median)), new(ms(s.P99)), s.Halved, &s.Loss
			if s.Count > 0 {
				x.Count = &s.Count
			}
		} else {
			x.Count, x.Halved = new(int64(in.RoundTrips.Count)), true
		}
		regions, _ := serversByRegion(in.Regions)
		for _, from := range regions {
			for _, to := range regions {
				if rtt, ok := in.RoundTrips.Between(from, to); ok {
					x.Delays = append(x.Delays, describedDelay{from, to, ms(rtt / 2)})
				}
			}
		}
		all = append(all, x)
	}
	return all
}
