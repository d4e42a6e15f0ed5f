package main

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftzab/internal/files/glob"
	"raftzab/internal/lists"
	"raftzab/internal/machine/proctree"
	"raftzab/internal/machine/zkinstall"
)

// javaFromApt unpacks the distribution's headless JRE without its dependencies. They serve fonts, sound and the like;
// a server loads only libc, libstdc++ and zlib, which apt itself requires.
func (s *setup) javaFromApt(ctx context.Context, home string) error {
	packages, err := s.resolve(ctx, "default-jre-headless", "-jre-headless")
	if err != nil {
		return err
	}
	fmt.Fprintln(s.log, "unpacking Java from apt's sources into", s.cache.dir)
	root, err := s.unpack(ctx, packages)
	if err != nil {
		return err
	}
	jre, err := filepath.EvalSymlinks(filepath.Join(root, "usr/lib/jvm/default-java"))
	if err != nil {
		return err
	}
	// The JRE's configuration files are links into /etc. Copies make its directory self-contained.
	err = eachLink(jre, func(link string) error {
		target, err := filepath.EvalSymlinks(link)
		if err != nil || !strings.HasPrefix(target, root+"/etc/") {
			return nil
		}
		return errors.Join(os.Remove(link), copyFile(link, target))
	})
	if err != nil {
		return err
	}
	return os.Rename(jre, home)
}

// zookeeperFromApt arranges the distribution's jars like an Apache release. Their manifests point into /usr/share/java,
// so every jar that they name must be on the class path itself.
func (s *setup) zookeeperFromApt(ctx context.Context, home string) error {
	const server = "libzookeeper-java"
	packages, err := s.resolve(ctx, server, "-java")
	if err != nil {
		return err
	}
	if err := zkinstall.CheckVersion(packages[server]); err != nil {
		return err
	}
	fmt.Fprintln(s.log, "unpacking ZooKeeper from apt's sources into", s.cache.dir)
	root, err := s.unpack(ctx, packages)
	if err != nil {
		return err
	}
	jars := slices.Clone(zkinstall.DebianClassPath)
	for i := 0; i < len(jars); i++ {
		jar := filepath.Join(home, "lib", jars[i])
		err := copyFile(jar, filepath.Join(root, zkinstall.DebianJars, jars[i]))
		if errors.Is(err, fs.ErrNotExist) && i >= len(zkinstall.DebianClassPath) {
			continue // manifests also name optional jars
		}
		if err != nil {
			return err
		}
		for _, needed := range manifestClassPath(jar) {
			jars = lists.AppendNew(jars, filepath.Base(needed))
		}
	}
	// The template of raftzab init logs with this binding. In lib it would compete with log4j.
	const binding = "slf4j-simple.jar"
	return copyFile(filepath.Join(home, binding), filepath.Join(root, zkinstall.DebianJars, binding))
}

// manifestClassPath returns the jars that a jar's manifest adds to the class path.
func manifestClassPath(jar string) []string {
	archive, err := zip.OpenReader(jar)
	if err != nil {
		return nil
	}
	defer archive.Close()
	manifest, _ := fs.ReadFile(archive, "META-INF/MANIFEST.MF") // a jar need not have one
	unfolded := strings.NewReplacer("\r\n ", "", "\n ", "").Replace(string(manifest))
	for line := range strings.Lines(unfolded) {
		if list, ok := strings.CutPrefix(line, "Class-Path:"); ok {
			return strings.Fields(list)
		}
	}
	return nil
}

// resolve returns the versions of a package and its dependencies, limited to the names that end in suffix.
func (s *setup) resolve(ctx context.Context, name, suffix string) (map[string]string, error) {
	if !s.aptUpdated {
		s.aptUpdated, s.aptErr = true, s.updateApt(ctx)
	}
	plan, err := s.apt(ctx, s.cache.work, "install", "--simulate", "--no-install-recommends", name)
	if err != nil {
		// An error of the update matters only now, because an unrelated source may have caused it.
		return nil, cmp.Or(s.aptErr, err)
	}
	versions := map[string]string{}
	for line := range strings.Lines(plan) { // Inst NAME ([EPOCH:]VERSION ...
		if f := strings.Fields(line); len(f) > 2 && f[0] == "Inst" && strings.HasSuffix(f[1], suffix) {
			versions[f[1]] = f[2][strings.LastIndexAny(f[2], "(:")+1:]
		}
	}
	return versions, nil
}

// aptConfig drops the system's update hooks, which act on the system's own state. The empty status makes apt resolve
// installed dependencies too, so the cache survives their removal.
const aptConfig = `#clear APT::Update;
APT::Update::Error-Mode "any";
Dir::State::status "/dev/null";
Acquire::Languages "none";
Acquire::Retries "1";
`

// updateApt fetches private package lists, because the system's lists may be empty or outdated.
func (s *setup) updateApt(ctx context.Context) error {
	err := errors.Join(save(filepath.Join(s.cache.work, "apt.conf"), strings.NewReader(aptConfig)),
		os.MkdirAll(filepath.Join(s.cache.work, "lists", "partial"), 0o755),
		os.MkdirAll(filepath.Join(s.cache.work, "archives", "partial"), 0o755))
	if err == nil {
		_, err = s.apt(ctx, s.cache.work, "update")
	}
	return err
}

// apt runs apt-get with the machine's sources, keys and proxies, but keeps all state in the work directory.
func (s *setup) apt(ctx context.Context, dir string, args ...string) (string, error) {
	work := s.cache.work
	return output(ctx, dir, "apt-get", append(args, "-q", "-c", filepath.Join(work, "apt.conf"),
		"-o", "Dir::State::lists="+filepath.Join(work, "lists"), "-o", "Dir::Cache="+work, "-o", "Dir::Log="+work)...)
}

// unpack extracts packages into a new directory, and redirects their absolute links into it.
func (s *setup) unpack(ctx context.Context, packages map[string]string) (root string, err error) {
	root, err = os.MkdirTemp(s.cache.work, "root-")
	if err == nil {
		root, err = filepath.EvalSymlinks(root)
	}
	if err != nil {
		return "", err
	}
	if _, err := s.apt(ctx, root, append([]string{"download"}, slices.Sorted(maps.Keys(packages))...)...); err != nil {
		return "", err
	}
	for _, deb := range glob.In(root, "*.deb") {
		if _, err := output(ctx, root, "dpkg-deb", "--extract", deb, "."); err != nil {
			return "", err
		}
	}
	return root, eachLink(root, func(link string) error {
		target, err := os.Readlink(link)
		if err != nil || !filepath.IsAbs(target) {
			return err
		}
		return errors.Join(os.Remove(link), os.Symlink(filepath.Join(root, target), link))
	})
}

func eachLink(dir string, visit func(link string) error) error {
	return filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.Type() != fs.ModeSymlink {
			return err
		}
		return visit(name)
	})
}

// output runs a command whose processes cannot outlive this one. An error quotes the command's first complaint.
func output(ctx context.Context, dir, program string, args ...string) (string, error) {
	var out, errs strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = dir, &out, &errs, time.Second
	cmd.Env = append(cmd.Environ(), "LC_ALL=C")
	err := proctree.RunGroup(cmd)
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return out.String(), nil
	}
	for line := range strings.Lines(errs.String()) {
		if !strings.HasPrefix(line, "W: ") {
			return "", fmt.Errorf("%s %s: %s", program, args[0], strings.TrimSpace(line))
		}
	}
	return "", fmt.Errorf("%s %s: %w", program, args[0], err)
}
