package slurm

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/machine/proctree"
	"raftzab/internal/study/exit"
)

// call runs a command of Slurm and returns its output.
func call(ctx context.Context, input, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "SQUEUE_") && !strings.HasPrefix(v, "SCANCEL_") { // these would hide jobs
			cmd.Env = append(cmd.Env, v)
		}
	}
	var out, errs bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &out, &errs
	switch err := proctree.Run(cmd); {
	case err == nil:
		return strings.TrimSpace(out.String()), nil
	case ctx.Err() != nil:
		return "", run.ErrInterrupted
	case errors.Is(err, exec.ErrNotFound):
		return "", exit.Errorf(exit.Environment, "--slurm: %s is not installed; run this command on a login node of the cluster, or add --print-script", name)
	default:
		return "", exit.Errorf(exit.Environment, "%s failed (%w): %s", name, err, strings.TrimSpace(errs.String()))
	}
}

// submit submits a job and returns its id. It also returns the job's cluster, unless that is the default one.
func submit(ctx context.Context, j job) (id, cluster string, err error) {
	out, err := call(ctx, j.script, "sbatch", j.options...)
	id, cluster, _ = strings.Cut(out[strings.LastIndex(out, "\n")+1:], ";")
	if _, notNumber := strconv.Atoi(id); err == nil && notNumber != nil {
		return "", "", exit.Errorf(exit.Usage, "sbatch printed %q instead of the id of a job; check the options after --", out)
	}
	return id, cluster, err
}

// on returns the arguments of a command for the given cluster.
func on(cluster string, args ...string) []string {
	if cluster == "" {
		return args
	}
	return append([]string{"--clusters=" + cluster}, args...)
}

// A task is a shard or a merge that waits or runs.
type task struct {
	id      string // of the job or of the job array
	shard   int    // 0 for a merge
	pending bool
	reason  string // why the task is pending
}

// queue returns the user's tasks, by the name of their job.
func queue(ctx context.Context, cluster string) (map[string][]task, error) {
	out, err := call(ctx, "", "squeue", on(cluster, "--user="+strconv.Itoa(os.Getuid()), "--all", "--array", "--noheader", "--format=%F|%K|%T|%r|%j")...)
	tasks := map[string][]task{}
	for line := range strings.Lines(out) {
		if fields := strings.SplitN(strings.TrimSpace(line), "|", 5); len(fields) == 5 {
			shard, _ := strconv.Atoi(fields[1]) // a job outside an array has N/A
			tasks[fields[4]] = append(tasks[fields[4]], task{fields[0], shard, fields[2] == "PENDING", fields[3]})
		}
	}
	return tasks, err
}
