package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"raftzab/bench/run"
	"raftzab/bench/swarm"
	"raftzab/internal/escape"
	"raftzab/internal/exit"
	"raftzab/internal/owned"
	"raftzab/internal/registry"
)

func swarmCommand() *cobra.Command {
	var n, seed uint64
	var systems []string
	var jobs int
	var keepGoing, shrink bool
	var out string
	var options swarm.Options
	cmd := &cobra.Command{
		Use:   "swarm",
		Short: "Test the protocols with random faults until an invariant is violated",
		Long: `Run random simulations, one per seed. Number of servers, delays and timeouts are random. Clients write, and faults of
all kinds occur. All invariants are checked during the run. While a majority of the servers is connected, it must keep a
leader and acknowledge writes. Then all faults end, and a new write must reach every node within 10 s of simulated time
(30 s if Raft repairs logs slowly, or Zab has long ticks).

The command stops at the first violation and prints how to replay it. It also shrinks this run: it removes faults, servers
and requests as long as the same invariant is still violated. The result is written to swarm-SYSTEM-SEED.toml, which
raftzab replay can show.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if n == 0 {
				return tooSmallError("number", 0)
			}
			if err := checkJobs(cmd, jobs); err != nil {
				return err
			}
			for _, s := range systems {
				if !slices.Contains(swarm.Systems, s) {
					return exit.Errorf(exit.Usage, "swarm: unknown system %q; write one of %v", s, swarm.Systems)
				}
			}
			for _, s := range systems {
				total, err := runSwarm(cmd, options, s, seed, n, jobs, keepGoing)
				if total.Broken > 0 && shrink {
					shrinkFirst(cmd, total, out)
				}
				if err != nil {
					return err
				}
			}
			return nil
		},
	}
	f := cmd.Flags()
	f.Uint64VarP(&n, "number", "n", 1000, "number of seeds")
	f.Uint64Var(&seed, "seed", 1, "first seed")
	f.StringSliceVar(&systems, "system", defaultSwarmSystems(), "protocols to test")
	f.IntVar(&jobs, "jobs", 0, "number of runs in parallel (default: the number of cores)")
	f.BoolVar(&options.Early, "early", false, "switch on raft.disconnect_timeout and zab.finalize_early, and also reset connections")
	f.BoolVar(&keepGoing, "keep-going", false, "do not stop at the first violation, but count them")
	f.BoolVar(&shrink, "shrink", true, "shrink the first violation to a small run")
	f.StringVar(&out, "out", ".", "`folder` for the file with the small run")
	registerCompletion(cmd, "system", completeSystems(swarm.Systems))
	return cmd
}

// defaultSwarmSystems returns the systems that the program has registered, or else raft and zab.
func defaultSwarmSystems() []string {
	if names := registeredNames(); names != nil {
		return names
	}
	return swarm.Systems
}

func runSwarm(cmd *cobra.Command, options swarm.Options, system string, first, n uint64, jobs int, keepGoing bool) (*swarm.Tally, error) {
	if jobs < 1 {
		jobs = runtime.GOMAXPROCS(0)
	}
	start := time.Now()
	var next atomic.Uint64
	var mu sync.Mutex
	var total swarm.Tally
	var wg sync.WaitGroup
	for range jobs {
		wg.Go(func() {
			for cmd.Context().Err() == nil {
				i := next.Add(1) - 1
				if i >= n {
					return
				}
				r := options.Run(system, first+i, nil)
				mu.Lock()
				total.Add(r)
				if r.Violation != "" && !keepGoing {
					next.Store(n)
				}
				if total.Runs%5000 == 0 {
					fmt.Fprintf(cmd.ErrOrStderr(), "%s: %d of %d seeds in %v\n", system, total.Runs, n, time.Since(start).Round(time.Second))
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	fmt.Fprintf(cmd.OutOrStdout(), "%s, seeds %d to %d, in %v: %v\n", system, first, first+n-1, time.Since(start).Round(100*time.Millisecond), &total)
	for _, r := range total.Violations {
		fmt.Fprintf(cmd.OutOrStdout(), "seed %d: %s\nto replay it: %s\n", r.Seed, r.Violation, r.Replay())
	}
	switch {
	case total.Broken > 0:
		return &total, exit.Errorf(exit.Violated, "swarm: %d of %d runs violated an invariant", total.Broken, total.Runs)
	case cmd.Context().Err() != nil:
		return &total, run.ErrInterrupted
	}
	return &total, nil
}

// shrinkFirst takes the violating run with the lowest seed and shrinks it. It writes the shrunk run to a file
// in dir.
func shrinkFirst(cmd *cobra.Command, total *swarm.Tally, dir string) {
	first := slices.MinFunc(total.Violations, func(a, b *swarm.Report) int { return cmp.Compare(a.Seed, b.Seed) })
	story, _ := first.Options.Record(first.System, first.Seed)
	x := swarm.Shrink(story, swarm.DefaultWork, func(done string, size swarm.Size, runs int) {
		fmt.Fprintf(cmd.ErrOrStderr(), "shrinking, %s: %v, after %d runs\n", done, size, runs)
	})
	if x == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "seed %d does not repeat its violation, so %s is not deterministic; its code must not share variables between servers, read a clock, iterate over a map, or use other random numbers than the server's\n", first.Seed, first.System)
		return
	}
	replay, err := writeStory(dir, fmt.Sprintf("swarm-%s-%d", first.System, first.Seed), func(replay string) []byte {
		return x.Story.Encode(x.Comment(first.Seed, replay))
	})
	if err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "cannot write the small run: %v\n", err)
		return
	}
	fmt.Fprintf(cmd.OutOrStdout(), "shrunk %v\nto replay the small run: %s\n", x, replay)
}

// writeStory writes a swarm run to NAME.toml. If that file exists, it tries NAME-2.toml and so on. It returns
// the command that replays the run.
func writeStory(dir, name string, encode func(replay string) []byte) (replay string, err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	file := filepath.Join(dir, name+".toml")
	for n := 2; ; n++ {
		replay = registry.Command() + " replay " + escape.ShellPath(file)
		err = owned.WriteFile(file, encode(replay), func([]byte) bool { return false })
		if _, taken := errors.AsType[*owned.ConflictError](err); !taken {
			return replay, err
		}
		file = filepath.Join(dir, fmt.Sprintf("%s-%d.toml", name, n))
	}
}
