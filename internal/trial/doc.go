// Package trial groups the parts of one trial that the drivers and bench/run share. Its packages import neither the parser of scenarios nor
// a study.
//
//	faultstate       which faults are in force, when several overlap
//	tcp, clientconn  simulated connections between servers, and to clients
//	ballot           the votes of one election round
//	limit            the limits on a simulated trial's work and memory
//	reuse            memory that passes from one simulated trial to the next
//	safety           linearizability and lost writes of live systems; bench/check has the invariants of simulated ones
//	evidence         the files of a failed live trial
//	disturbance      whether other work on the machine has spoiled a live trial
package trial
