package hosts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
)

// A host has each file of this machine at the same path below its temporary directory, so programs find the files beside them.
// The files come from the host's cache, where they are named by their checksums. Servers use copies, because other hosts may
// share the cache.

// Provide gives all hosts some files of this machine. The map has their absolute paths. A file with a value is not copied to a
// host that has its own: a program of that name in PATH, or the same content at that absolute path.
func (s *Set) Provide(ctx context.Context, files map[string]string) error {
	var all sync.WaitGroup
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	slots := make(chan struct{}, 4) // hides the round trips of small files
	for path, own := range files {
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			sum := sync.OnceValues(func() (string, error) { return copyFile(io.Discard, path) })
			if _, err := s.each(func(h *host) (*reply, error) { return nil, h.provide(ctx, path, own, sum) }); err != nil {
				fail(err)
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

// Substitutes returns the sorted checksums of the hosts' own programs that differ from some provided files.
func (s *Set) Substitutes(files map[string]string) (sums []string) {
	for _, h := range s.usable {
		for path := range files {
			if sum, ok := h.substitutes.Load(path); ok {
				sums = append(sums, sum.(string))
			}
		}
	}
	slices.Sort(sums)
	return sums
}

func (h *host) provide(ctx context.Context, path, own string, checksum func() (string, error)) error {
	if _, has := h.paths.Load(path); has || ctx.Err() != nil {
		return nil
	}
	sum, err := checksum()
	if err != nil {
		return err
	}
	r, err := h.do(findOwn{own, sum})
	there := r.Own.Path
	if err == nil && there == "" {
		there = h.path(path)
		err = h.copy(ctx, path, there, sum)
		if plain := plainName(path); err == nil && plain != path && isJar(path) {
			there = h.path(plain)
			err = h.copy(ctx, path, there, sum)
		}
	}
	if err == nil {
		h.paths.Store(path, there)
	}
	if r.Own.Sum != "" && r.Own.Sum != sum {
		h.substitutes.Store(path, r.Own.Sum)
	}
	return err
}

func isJar(path string) bool { return filepath.Ext(path) == ".jar" }

// plainName writes a path in ASCII, which Java can open also on a host without a locale for UTF-8.
func plainName(path string) string {
	return beyondASCII.ReplaceAllStringFunc(path, func(s string) string { return fmt.Sprintf("_%x", s) })
}

var beyondASCII = regexp.MustCompile(`[^ -~]+`)

func (h *host) copy(ctx context.Context, path, there, sum string) error {
	if info, err := os.Stat(path); err == nil && info.Mode()&0o111 != 0 && !isJar(path) && h.NoExec {
		return h.named(fmt.Errorf("%s, so %s cannot start; %s", h.noExec(), filepath.Base(path), tmpRemedy))
	}
	if _, err := h.do(takeFromCache{there, sum}); err == nil {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	for n := chunkSize; n == chunkSize && err == nil; {
		chunk := make([]byte, chunkSize)
		n, _ = io.ReadFull(file, chunk) // the checksum reveals a failure
		_, err = h.do(appendToFile{there, chunk[:n]})
		if err != nil && h.set.Err() == nil {
			return fmt.Errorf("%w; %s", err, tmpRemedy)
		}
		err = cmp.Or(err, ctx.Err())
	}
	if err == nil {
		_, err = h.do(addToCache{there, sum})
	}
	return err
}

// copyFile returns the checksum of what it has copied.
func copyFile(to io.Writer, path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(io.MultiWriter(to, hash), file)
	return fmt.Sprintf("%x", hash.Sum(nil)), err
}

// copyVerified fills and closes a file. It fails unless the source has the given checksum.
func copyVerified(to *os.File, from, want string) error {
	sum, err := copyFile(to, from)
	if err == nil && sum != want {
		err = fmt.Errorf("%s has changed while it was copied", filepath.Base(from))
	}
	return errors.Join(err, to.Close())
}

// cacheDir returns the directory from which the agent runs.
func cacheDir() string {
	self, _ := os.Executable()
	return filepath.Dir(self)
}

// findOwn returns the path and the checksum of the host's own file, if it has one.
type findOwn struct{ Name, Sum string }

func (op findOwn) do(*agent, *cluster) (reply, error) {
	path := op.Name
	if !filepath.IsAbs(path) {
		path, _ = exec.LookPath(path)
	}
	sum, err := copyFile(io.Discard, path)
	if err != nil || path == op.Name && sum != op.Sum {
		return reply{}, nil
	}
	return reply{Own: ownReply{path, sum}}, nil
}

// takeFromCache leaves an empty file if the cache has no intact copy.
type takeFromCache struct{ Path, Sum string }

func (op takeFromCache) do(*agent, *cluster) (reply, error) {
	os.MkdirAll(filepath.Dir(op.Path), 0o700) // the next step reports a failure
	file, err := os.OpenFile(op.Path, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o700)
	if err == nil {
		err = copyVerified(file, filepath.Join(cacheDir(), op.Sum), op.Sum)
	}
	if err != nil {
		os.Truncate(op.Path, 0)
	}
	return reply{}, err
}

type appendToFile struct {
	Path string
	Data []byte
}

func (op appendToFile) do(*agent, *cluster) (reply, error) {
	file, err := os.OpenFile(op.Path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o700)
	if err != nil {
		return reply{}, err
	}
	_, err = file.Write(op.Data)
	return reply{}, errors.Join(err, file.Close())
}

// addToCache verifies a file, and offers it to the cache.
type addToCache struct{ Path, Sum string }

func (op addToCache) do(*agent, *cluster) (reply, error) {
	if !hasSum(op.Path, op.Sum) {
		return reply{}, fmt.Errorf("%s has changed while it was copied", filepath.Base(op.Path))
	}
	publish(op.Path, cacheDir(), op.Sum) // after a failure, as under a quota, the next run sends the file again
	return reply{}, nil
}

func hasSum(path, want string) bool {
	sum, err := copyFile(io.Discard, path)
	return err == nil && sum == want
}

// publish adds a file to a cache in one step. It replaces only a damaged file, because another host may be reading it over NFS.
func publish(path, cache, sum string) error {
	part, err := os.CreateTemp(cache, "part-")
	if err != nil {
		return err
	}
	defer os.Remove(part.Name())
	name := filepath.Join(cache, sum)
	if err := copyVerified(part, path, sum); err != nil || os.Link(part.Name(), name) == nil || hasSum(name, sum) {
		return err
	}
	return os.Rename(part.Name(), name)
}

// readTree returns the regular files below a directory, by their relative paths.
func readTree(dir string) (files map[string][]byte, err error) {
	files = map[string][]byte{}
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		return err
	})
	return files, err
}
