// Package system groups what is known about the measured systems. Its packages import neither the parser of scenarios nor a study.
//
//	catalog    the table of built-in systems: modes, read modes, faults, missing features, default timeouts and look
//	registry   the systems that a Go program has registered
//	declared   a program in [[system]]: the names of its clients, its templates, and the permission to start it
//	proctree   pausing and ending all processes of a program; the times of its output
//	effective  the voters and timeouts that a product really has
package system
