// Package slowdisk makes the disk of an unmodified program slow. It works only on Linux, and needs no rights.
//
// A seccomp filter makes the kernel hold each fsync and fdatasync of the program, until this process answers; see
// seccomp_unotify(2). The file filter_linux.go talks to the kernel, and disk_linux.go decides when to answer.
//
// The kernel itself ends a waiting call if its process is killed. If this process ends, all calls fail. So no call
// can wait forever.
package slowdisk
