// Package machine groups the code about the computer that runs the trials: its memory, its cores and its processes.
//
//	limit        the limits on a simulated trial's work and memory, and the free memory and disk space
//	reuse        memory that passes from one simulated trial to the next
//	schedstat    how long processes have waited for a core
//	stopwatch    how long work takes without such waits
//	disturbance  whether other work on the machine has spoiled a live trial
//	proctree     pausing and ending all processes of a program; the times of its output
//	zkinstall    where Java and ZooKeeper are installed, and which versions lose data
package machine
