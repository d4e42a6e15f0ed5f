// Package trial groups the parts of one trial that are also used outside of bench. Its packages import neither the parser
// of scenarios nor a study.
//
//	faultstate   which faults are in force, when several overlap
//	tcp          simulated connections between servers
//	states       the column that says why a value is missing
//	latency      the histogram of a trial's requests
//	limit        the limits on a simulated trial's work and memory
//	reuse        memory that passes from one simulated trial to the next
//	safety       linearizability and lost writes of live systems; bench/check has the invariants of simulated ones
//	evidence     the files of a failed live trial
//	schedstat    how long processes have waited for a core
//	cputime      how long work takes without such waits
//	disturbance  whether other work on the machine has spoiled a live trial
package trial
