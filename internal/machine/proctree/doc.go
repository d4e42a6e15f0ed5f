// Package proctree pauses and ends a program together with all processes that it starts. It needs no
// privileges.
//
// A supervisor is the parent of the program. It leads a process group, and it adopts orphans. So each process
// of the program stays a descendant of the supervisor, even if the process leaves the group.
//
// Short commands need no supervisor. Run and its variants end them together with this process.
package proctree
