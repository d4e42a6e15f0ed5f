// Package slurm runs scenarios on a Slurm cluster: a job array of shards, and a job that merges them.
//
// The package stores only the name of the cluster. The results folders say which shards are finished, and Slurm's queue says which
// ones wait or run. So the submitting process can end at any time.
package slurm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/owned"
	"raftzab/internal/lists"
)

// MaxShards is the largest job array that Slurm accepts by default.
const MaxShards = 1000

// A Config says how scenarios run on the cluster.
type Config struct {
	Run     runner.Config // its Log must not be nil
	Shards  int
	Options []string // for sbatch
}

func newStudies(ctx context.Context, scenarios []*scenario.Scenario, c *Config) (studies []*study, err error) {
	splits, err := runner.NewSplits(ctx, scenarios, c.Shards, c.Run)
	for i := 0; err == nil && i < len(splits); i++ {
		var s *study
		s, err = newStudy(splits[i], c)
		studies = append(studies, s)
	}
	return studies, err
}

// PrintScript writes a shell script that submits the jobs. It needs no Slurm, and changes nothing.
func PrintScript(ctx context.Context, w io.Writer, scenarios []*scenario.Scenario, c Config) error {
	studies, err := newStudies(ctx, scenarios, &c)
	if err != nil {
		return err
	}
	text := scriptHeader
	for _, s := range studies {
		text += s.script()
	}
	_, err = io.WriteString(w, text)
	return err
}

// Run submits the shards that are neither finished nor in the queue, and waits for the merged results. Like
// runner.Run, it returns the results folder of each scenario.
func Run(ctx context.Context, scenarios []*scenario.Scenario, c Config) (dirs map[string]string, err error) {
	studies, err := newStudies(ctx, scenarios, &c)
	if err != nil {
		return nil, err
	}
	var open []*study
	for _, s := range studies {
		if s.Complete() {
			s.logf("the directory already has the results of this scenario, flags and program")
			continue
		}
		if err := s.submit(ctx); err != nil {
			logHowToStop(open)
			return nil, err
		}
		open = append(open, s)
	}
	if err := wait(ctx, open); err != nil {
		logHowToStop(open)
		return nil, err
	}
	dirs = map[string]string{}
	var splits []*runner.Split
	for _, s := range studies {
		splits = append(splits, s.Split)
		isOpen := slices.Contains(open, s)
		if isOpen {
			if failure := s.failure(); failure != nil {
				err = errors.Join(err, failure)
				continue
			}
		}
		dir, showErr := s.Show()
		if isOpen && !s.Complete() {
			s.logf("some trials were skipped or have failed; after you fix the cause, run the same command again to add them")
		}
		dirs[s.Scenario.Name], err = dir, errors.Join(err, showErr)
	}
	return dirs, errors.Join(err, runner.CheckAnyTrial(splits))
}

// logHowToStop tells the user about jobs that outlive this process.
func logHowToStop(studies []*study) {
	for i, s := range studies {
		if i == 0 {
			fmt.Fprintln(s.config.Run.Log, "the jobs continue; to see their progress, run the same command again")
		}
		s.logf("to stop its jobs: scancel %s", quoteAll(on(s.cluster, "--name", s.name)))
	}
}

func (s *study) logf(format string, args ...any) {
	fmt.Fprintf(s.config.Run.Log, "%s: %s\n", s.Scenario.Name, fmt.Sprintf(format, args...))
}

// submit submits the missing shards that are not in the queue, and a merge that waits for all shards.
func (s *study) submit(ctx context.Context) error {
	tasks, err := queue(ctx, s.cluster) // before Missing, so that a shard that ends meanwhile is not submitted again
	if err != nil {
		return err
	}
	active, missing := s.active(tasks[s.name]), s.Missing()
	var arrays, merges []string
	for _, t := range active {
		missing = slices.DeleteFunc(missing, func(shard int) bool { return shard == t.shard })
		if t.shard == 0 {
			merges = append(merges, t.id)
		} else {
			arrays = lists.AppendNew(arrays, t.id)
		}
	}
	if len(missing) == 0 && merges != nil {
		s.logf("all jobs are already submitted")
		return nil
	}
	if active == nil { // the options can choose another cluster now
		s.cluster = ""
	}
	if err := owned.Dir(s.dir).Make(); err != nil {
		return err
	}
	s.logEarlierStop(missing)
	ctx = context.WithoutCancel(ctx) // Ctrl-C must not leave shards without a merge
	if err := s.submitJobs(ctx, missing, arrays); err != nil {
		return errors.Join(err, s.cancelNewJobs(ctx, slices.Concat(arrays, merges)))
	}
	return cancel(ctx, s.cluster, merges) // these would not wait for the new shards
}

// active returns the tasks that wait or run. It also notes how the latest task of each shard has ended.
func (s *study) active(tasks []task) (active []task) {
	for _, t := range tasks {
		if !t.hasEnded() {
			active = append(active, t)
		}
		if known := s.latest[t.shard].id; t.id == known || known == "" && !t.hasEnded() {
			s.latest[t.shard] = t
		}
	}
	return active
}

// submitJobs submits the given shards, and a merge that waits for them and for the given job arrays.
func (s *study) submitJobs(ctx context.Context, shards []int, arrays []string) error {
	if len(shards) > 0 {
		id, err := s.submitJob(ctx, s.shardJob(shards))
		if err != nil {
			return err
		}
		for _, shard := range shards {
			s.latest[shard] = task{id: id, shard: shard}
		}
		arrays = append(arrays, id)
		s.logf("job %s runs shard %s of %d; the logs are in %s", id, formatRanges(shards), s.Shards, s.Dir)
	}
	id, err := s.submitJob(ctx, s.mergeJob(arrays))
	if err == nil {
		s.latest[0] = task{id: id}
		s.logf("job %s merges the shards. You can close the terminal; the same command continues", id)
	}
	return err
}

// submitJob submits a job, and remembers its cluster.
func (s *study) submitJob(ctx context.Context, j job) (string, error) {
	id, cluster, err := submit(ctx, j)
	if err != nil {
		return "", err
	}
	s.cluster = cluster
	if dir := owned.Dir(s.dir); cluster != "" || dir.Exists(clusterFile) {
		err = dir.Write(clusterFile, []byte(cluster))
	}
	return id, err
}

// cancelNewJobs undoes a submission that has failed halfway, so that no shards run without their merge. It asks the queue,
// because sbatch can submit a job without reporting it.
func (s *study) cancelNewJobs(ctx context.Context, old []string) error {
	tasks, err := queue(ctx, s.cluster)
	var ids []string
	for _, t := range s.active(tasks[s.name]) {
		if !slices.Contains(old, t.id) {
			ids = lists.AppendNew(ids, t.id)
		}
	}
	if err := errors.Join(err, cancel(ctx, s.cluster, ids)); err != nil {
		return fmt.Errorf("%w\nshards may be running without a merge; run the same command again, or stop them: scancel %s",
			err, quoteAll(on(s.cluster, "--name", s.name)))
	}
	for _, id := range ids {
		s.logf("job %s was cancelled, because no merge follows it", id)
	}
	return nil
}

// queues returns the tasks of studies by the name of their jobs. It asks each cluster once.
func queues(ctx context.Context, studies []*study) (tasks map[string][]task, err error) {
	tasks, byCluster := map[string][]task{}, map[string]map[string][]task{}
	for _, s := range studies {
		if err == nil && byCluster[s.cluster] == nil {
			byCluster[s.cluster], err = queue(ctx, s.cluster)
		}
		tasks[s.name] = byCluster[s.cluster][s.name]
	}
	return tasks, err
}

// maxPause limits the time between two calls of squeue. Each call loads the cluster's controller.
const maxPause = 30 * time.Second

// wait logs each change of the studies' progress, until the queue has none of their jobs.
func wait(ctx context.Context, studies []*study) error {
	logged := map[*study]string{}
	for start := time.Now(); len(studies) > 0; {
		select {
		case <-ctx.Done():
			return run.ErrInterrupted
		case <-time.After(min(time.Second+time.Since(start)/20, maxPause)):
		}
		tasks, err := queues(ctx, studies)
		if err != nil {
			return err
		}
		studies = slices.DeleteFunc(slices.Clone(studies), func(s *study) bool { return s.active(tasks[s.name]) == nil })
		for _, s := range studies {
			if line := s.progress(s.active(tasks[s.name])); line != logged[s] {
				logged[s] = line
				s.logf("%s", line)
			}
		}
	}
	return nil
}

// progress describes the state of the shards.
func (s *study) progress(tasks []task) string {
	running, pending, reason, merge := 0, 0, "", ""
	var queued []int // these can have results of an earlier attempt
	for _, t := range tasks {
		queued = append(queued, t.shard)
		switch {
		case t.shard == 0 && !t.isPending():
			merge = "; merging"
		case t.shard == 0:
		case t.isPending():
			pending, reason = pending+1, t.reason
		default:
			running++
		}
	}
	line := fmt.Sprintf("%d of %d shards finished, %d running, %d waiting", s.Finished(queued...), s.Shards, running, pending)
	if reason != "" && reason != "None" {
		line += " (" + reason + ")"
	}
	return line + merge
}
