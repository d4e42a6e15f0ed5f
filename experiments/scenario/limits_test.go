package scenario

import (
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"raftzab/bench/safety"
	"raftzab/internal/machine/limit"
	"raftzab/internal/measured"
	"raftzab/internal/model/partition"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/figure"
)

func TestTheReferenceHasAllLimits(t *testing.T) {
	var b strings.Builder
	table := func(title, text string) { fmt.Fprintf(&b, "### %s\n\n%s| what | limit |\n|---|---|\n", title, text) }
	row := func(what, format string, args ...any) {
		for i, x := range args {
			if n, ok := x.(int); ok {
				args[i] = withCommas(n)
			}
		}
		fmt.Fprintf(&b, "| %s | %s |\n", what, fmt.Sprintf(format, args...))
	}
	table("Files", "The limits on brackets, keys and values also hold for `--set`.\n\n")
	row("size of a scenario file", "%v MiB", maxFileSize>>20)
	row("a [file with measurements](reference/files.md)", "%v MiB and %v lines; in a table, %v MiB, %v columns and %v bytes per line",
		measured.MaxSize>>20, measured.MaxLines, measured.MaxTableSize>>20, measured.MaxColumns, measured.MaxLineSize)
	row("a file with [published values](reference/files.md#published-values)", "as for a table of measurements, and %v values",
		measured.MaxPoints)
	row("nested brackets", "%v", tomltree.MaxNesting)
	row("name of a key, with its section", "%v parts and %v bytes", tomltree.MaxKeyParts, tomltree.MaxKeyLength)
	row("one text or number", "%v bytes", tomltree.MaxValueLength)
	row("cells of one `[[run]]` with a sweep, and values of one swept key", "%v", maxCells)
	row("voters in a sweep over [all partitions](reference/faults.md#all-partitions)", "%v to %v, and no observers", partition.MinVoters, partition.MaxVoters)
	row("`[[system]]` sections of one scenario", "%v", maxPrograms)
	b.WriteString("\n")

	table("Values", "[Scenario keys](reference/keys.md) has the limits of whole numbers. "+
		"A system can have narrower limits, which `check` reports.\n\n")
	row("every duration", "at most %v hours", maxDuration.Hours())
	row("`workload.rate`", "at most %v per second", int(maxRate))
	row("`workload.skew`", "at most %v", maxSkew)
	row("`bandwidth`", "at least %v bits per second, or 0", minBandwidth)
	row("`width`, `height` of a figure", "%v to %v in; the width at least %v times the font size", figure.MinInches, figure.MaxInches, figure.MinWidthInLetters)
	row("`font_size`", "%v to %v points", figure.MinFontSize, figure.MaxFontSize)
	row("an end of an axis", "at most %g from 0", figure.MaxAxisEnd)
	row("`cpu.quota`", "at least %v cores", minQuota)
	var minima []string // in the order of the schema
	keysWithMinimum := map[string][]string{}
	var walk func(t reflect.Type, section string)
	walk = func(t reflect.Type, section string) {
		for _, f := range fieldsOf(t) {
			key := join(section, f.name)
			switch _, notNumber := strconv.Atoi(f.minimum); {
			case f.index == nil: // a product's section repeats the keys of its protocol
			case isSection(f.typ):
				walk(f.typ, key)
			case isList(f.typ):
				walk(f.typ.Elem(), key)
			case f.minimum != "" && notNumber != nil:
				if keysWithMinimum[f.minimum] == nil {
					minima = append(minima, f.minimum)
				}
				keysWithMinimum[f.minimum] = append(keysWithMinimum[f.minimum], "`"+key+"`")
			}
		}
	}
	walk(documentType, "")
	for _, minimum := range minima {
		row(strings.Join(keysWithMinimum[minimum], ", "), "at least %v", minimum)
	}
	b.WriteString("\n")

	table("Work of a simulated trial", "An event is a message, a timer, an fsync, a request or a reply. These limits depend only on the scenario and the seed, not on the machine.\n\n")
	row("events at one instant of simulated time, as when clients without `workload.rate` have no delay", "%v, plus %v for each server and client, plus %v for each earlier event",
		limit.InstantEvents, limit.InstantEventsPerParty, limit.InstantEventsPerEarlier)
	row("events of a trial", "%v. After every %v events, a trial stops if it would pass this limit at the pace of those events, even with its earliest possible end", limit.TrialEvents, limit.PaceEvents)
	row("steps of hashicorp", "each counts as %v events; their number varies a little from run to run", limit.EventsPerLibraryStep)
	row("term or epoch", "%v; a higher one counts as a violated invariant", constantIn(t, "bench/check/log.go", "maxEpoch"))
	b.WriteString("\n")

	table("Work of a live trial", "")
	row("writes and linearizable reads that are [checked](reference/invariants.md#live-trials); a larger trial runs with a warning", "%v", safety.MaxOps)
	b.WriteString("\n")

	table("Other commands", "")
	row("shards of `--slurm`", "%v", constantIn(t, "experiments/slurm/slurm.go", "MaxShards"))
	row("servers in `raftzab lab`", "%v", constantIn(t, "bench/lab/lab.go", "maxServers"))
	const file = "bench/swarm/file.go"
	row("a file of `raftzab swarm`", "%v servers, %v requests, %v keys, %v bytes of payload, %v s",
		constantIn(t, file, "maxNodes"), constantIn(t, file, "maxRequests"),
		constantIn(t, file, "maxKeys"), constantIn(t, file, "maxPayload"), constantIn(t, file, "maxDuration"))
	b.WriteString("\n")
	checkGenerated(t, "docs/limits.md", "limits", "the constants", b.String())
}

// constantIn reads the value of an unexported constant from a source file. The value is a number or a shift.
func constantIn(t *testing.T, file, name string) int {
	t.Helper()
	text, err := os.ReadFile(repoRoot + file)
	m := regexp.MustCompile(name + ` += (\d+)(?: << (\d+))?`).FindStringSubmatch(string(text))
	if m == nil {
		t.Fatalf("%s lacks the constant %s: %v", file, name, err)
	}
	n, _ := strconv.Atoi(m[1])
	shift, _ := strconv.Atoi(m[2])
	return n << shift
}

func withCommas(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}

func TestHugeKeysAndValuesAreRefusedBeforeParsing(t *testing.T) {
	dotted := strings.Repeat("a.", 100) + "a"
	for _, c := range []struct{ add, set, want string }{
		{add: dotted + " = 1", want: "x.toml:10: the key \"cluster.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.a.…\" has more than 16 parts"},
		{add: "[" + dotted + "]", want: "more than 16 parts"},
		{add: "x = " + strings.Repeat("{a.a = ", 10) + "1" + strings.Repeat("}", 10), want: "more than 16 parts"},
		{add: "[" + strings.Repeat("a", 1000) + "]", want: "longer than 200 bytes"},
		{add: `x = "` + strings.Repeat("(", tomltree.MaxValueLength) + `"`, want: "the value of cluster.x is longer than"},
		{add: "[sweep]\nseed = [" + strings.Repeat("1,", maxCells+1) + "]", want: "has more than 10000 values"},
		{set: "cluster.voters={" + dotted + " = 1}", want: "--set: cluster.voters: the key"},
		{set: "cluster.absent=" + strings.Repeat("[", 100), want: "nested brackets"},
	} {
		var o Options
		if c.set != "" {
			o.Set = []string{c.set}
		}
		_, err := Load([]string{writeScenario(t, minimalScenario+c.add)}, o)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got  %.300v\nwant %s", err, c.want)
		}
	}
}
