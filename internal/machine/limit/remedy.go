package limit

import (
	"errors"
	"fmt"
	"io/fs"
	"syscall"
)

// IsOutOfFiles reports whether err says that the process or the whole system has no free file descriptor.
func IsOutOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// FileRemedy returns what to do about an error from writing a file. It does not guess if the cause is unknown.
func FileRemedy(err error) string {
	switch {
	case errors.Is(err, syscall.ENOSPC):
		return "free up disk space"
	case errors.Is(err, syscall.EDQUOT):
		return "free up space within your disk quota"
	case errors.Is(err, syscall.EFBIG):
		return FileSize.Remedy("unlimited")
	case errors.Is(err, syscall.EMFILE):
		return Descriptors.Remedy(fmt.Sprint(2 * int64(OpenFiles())))
	case errors.Is(err, syscall.ENFILE):
		return "stop other programs, or raise the system's limit on open files (fs.file-max)"
	case errors.Is(err, syscall.EROFS):
		return "make the file system writable"
	case errors.Is(err, fs.ErrPermission):
		return "correct the permissions"
	}
	return "correct this"
}
