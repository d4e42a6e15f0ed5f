package results

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// lockOwnerName is the name of a file that records which process holds the lock. The file exists only while
// the folder is locked.
const lockOwnerName = "process" + partialSuffix

// A Lock keeps other processes from writing into a folder. The operating system releases the lock when the
// process ends, even after a crash.
type Lock struct{ folder *os.File }

// LockDir locks a folder for this process. A non-nil error is an *UnwritableError. If another process holds
// the lock, the error names that process. On systems without flock, locking has no effect.
func LockDir(dir string) (*Lock, error) {
	folder, err := os.Open(dir)
	if err != nil {
		return nil, &UnwritableError{dir, err}
	}
	if lockedByOther(folder) {
		folder.Close()
		owner, _ := os.ReadFile(filepath.Join(dir, lockOwnerName)) // the file is briefly missing during locking and unlocking
		return nil, &UnwritableError{dir, fmt.Errorf("%s is writing into it; wait until it ends, or choose another folder with --out", cmp.Or(strings.TrimSpace(string(owner)), "another process"))}
	}
	l := &Lock{folder}
	owner := fmt.Sprintf("process %d (%s), since %s,\n", os.Getpid(), strings.Join(os.Args, " "), time.Now().Format(time.DateTime))
	if err := os.WriteFile(filepath.Join(dir, lockOwnerName), []byte(owner), 0o666); err != nil {
		l.Release()
		return nil, &UnwritableError{dir, err}
	}
	return l, nil
}

// Release unlocks the folder.
func (l *Lock) Release() {
	os.Remove(filepath.Join(l.folder.Name(), lockOwnerName))
	l.folder.Close()
}
