package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// studyShapes has the ways in which a study can grow. Each function returns a scenario with about n cells.
var studyShapes = map[string]func(n int) string{
	"line": func(n int) string {
		return study(20, `[sweep]
"network.delay" = `+delays(n/2))
	},
	"grid": func(n int) string {
		return study(20, `[sweep]
"network.delay" = `+delays(5)+`
"disk.fsync" = `+delays(n/10))
	},
	"cases": func(n int) string {
		var cases strings.Builder
		for i := range n / 2 {
			fmt.Fprintf(&cases, `[[case]]
name = "c%d"
"network.delay" = "%dus"
`, i, 1000+10*i)
		}
		return study(20, cases.String())
	},
	"trials": func(n int) string { return study(50*n, "") },
}

func delays(n int) string {
	list := "["
	for i := range n {
		list += fmt.Sprintf(`"%dus", `, 1000+10*i)
	}
	return list + "]"
}

func study(trials int, rest string) string {
	each := `[]`
	switch {
	case strings.Contains(rest, "[sweep]"):
		each = `["network.delay"]`
	case rest != "":
		each = `["case"]`
	}
	return fmt.Sprintf(`title = "A large study"
question = "How long does it take?"
seed = 1
claims = ["R1"]
warmup = "500ms"
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = %d
[cluster]
voters = 3
[[fault]]
at = "500ms"
kind = "crash"
target = "leader"
[[verdict]]
claim = "R1"
main = true
says = "Elections take time."
n = 20
each = %s
holds = "low(median(raft.elect_ms)) > 0"
%s
`, trials, each, strings.ReplaceAll(rest, `\n`, "\n"))
}

// BenchmarkStudySize measures the commands on studies of two sizes. Ten times the size should take about ten
// times the time and memory.
func BenchmarkStudySize(b *testing.B) {
	for _, shape := range []string{"line", "grid", "cases", "trials"} {
		for _, n := range []int{100, 1000} {
			b.Run(fmt.Sprint(shape, "/", n), func(b *testing.B) {
				dir := b.TempDir()
				file, results := filepath.Join(dir, "study.toml"), filepath.Join(dir, "study")
				if err := os.WriteFile(file, []byte(studyShapes[shape](n)), 0o644); err != nil {
					b.Fatal(err)
				}
				for _, args := range [][]string{{"run", file, "--out", dir, "--force"}, {"plot", results}, {"verdicts", results}, {"report", dir}, {"paper", results, "--out", filepath.Join(dir, "paper")}, {"compare", results, results}} {
					b.Run(args[0], func(b *testing.B) {
						b.ReportAllocs()
						for b.Loop() {
							if code, _, errs := raftzab(args...); code != 0 {
								b.Fatalf("raftzab %s: exit %d, want 0:\n%s", args[0], code, errs)
							}
						}
					})
				}
			})
		}
	}
}
