package main

import (
	"cmp"
	"fmt"
	"time"
)

// timeFailovers compares whole runs of many failovers with the cores in a bare loop.
func (t *timer) timeFailovers(trials int) {
	if !t.only.MatchString("failovers") {
		return
	}
	dir := t.directory("failovers", map[string]string{"crash.toml": crash, "etcd.toml": crash + `systems = ["etcd"]`,
		"lossy.toml": crash + "cluster.voters = 5\nnetwork.loss = 0.001"})
	fmt.Printf("\n%-34s %s   CPU µs each   of etcd/raft's bare loop\n", "failovers", costHeading)
	var limit time.Duration
	row := func(name, args string, trials int) {
		c := t.run(dir, step{args: fmt.Sprintf(args, trials)}, 0)
		each := c.cpu / time.Duration(trials)
		limit = cmp.Or(limit, each)
		fmt.Printf("%-34s %s %13.1f %10.2f\n", name, c, each.Seconds()*1e6, float64(each)/float64(limit))
	}
	row("bare loop, etcd/raft", "-bare etcd -failovers %d", trials/20)
	row("bare loop, our Raft", "-bare raft -failovers %d", trials/4)
	row("bare loop, our Zab", "-bare zab -failovers %d", trials/4)
	const run = "run --jobs 1 --trials %d "
	row("run, our Raft", run+"crash.toml --systems raft", trials)
	row("run, our Zab", run+"crash.toml --systems zab --out new", trials)
	row("run, etcd/raft", run+"etcd.toml --out new", trials/50)
	row("run, our Raft, 5 voters with loss", run+"lossy.toml --systems raft --out new", trials/10)
	row("run, our Zab, 5 voters with loss", run+"lossy.toml --systems zab --out new", trials/10)

	const shards = 8
	merge := step{name: "merge of 8 shards", args: "merge --out new"}
	for i := 1; i <= shards; i++ {
		args := fmt.Sprintf("run crash.toml --systems raft --trials %d --shard %d/%d --out part%[2]d", trials, i, shards)
		t.run(dir, step{args: args}, 0)
		merge.args += fmt.Sprintf(" part%d/crash", i)
	}
	for _, s := range []step{command("plot", "results/crash"), command("explain", "results/crash"), merge} {
		c := t.run(dir, s, 0)
		fmt.Printf("%-34s %s%s\n", s.name+", our Raft", c, t.interrupt(dir, s, c))
	}
}
