package limit

import (
	"errors"
	"io/fs"
	"syscall"
)

// IsOutOfFiles reports whether err says that the process or the whole system has no free file descriptor.
func IsOutOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

var remedies = []struct {
	cause error
	text  string
}{
	{syscall.ENOSPC, "free up disk space"},
	{syscall.EDQUOT, "free up space within your disk quota"},
	{syscall.EFBIG, "raise the limit on file size (ulimit -f)"},
	{syscall.EMFILE, "raise the limit on open files (ulimit -n)"},
	{syscall.ENFILE, "stop other programs, or raise the system's limit on open files (fs.file-max)"},
	{syscall.EROFS, "make the file system writable"},
	{fs.ErrPermission, "correct the permissions"},
}

// FileRemedy returns what to do about an error from writing a file. It does not guess if the cause is unknown.
func FileRemedy(err error) string {
	for _, r := range remedies {
		if errors.Is(err, r.cause) {
			return r.text
		}
	}
	return "correct this"
}
