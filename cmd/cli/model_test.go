package cli

import (
	"os"
	"strings"
	"testing"
)

func TestASimulatedZooKeeperIsCalledAModel(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "x.toml", `title = "Model"
question = "How long?"
seed = 1
warmup = "2s"
[[run]]
mode = "sim"
systems = ["zab", "zookeeper"]
trials = 5
[cluster]
voters = 3
[network]
delay = "5ms"
[[figure]]
name = "times"
title = "Times"
mark = "cdf"
y = "elect_ms"
[[fault]]
at = "2s"
kind = "crash"
target = "leader"
`)
	terminal := mustRun(t, "run", "x.toml", "--out", "o")
	caption, _ := os.ReadFile("o/x/figures/times.txt")
	table, _ := os.ReadFile("o/x/figures/times.csv")
	for _, c := range [][2]string{{terminal, "zookeeper model "}, {terminal, "AMD EPYC"}, {string(caption), "AMD EPYC"}, {string(table), ",ZooKeeper model,sim,"}} {
		if !strings.Contains(c[0], c[1]) || strings.Contains(c[0], "3.8.0") {
			t.Errorf("want %q, and no version, in:\n%s", c[1], c[0])
		}
	}
}
