package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha512"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/testenv/need"
)

// fakeJava reports the content of zookeeper-jute.jar as ZooKeeper's version.
const fakeJava = `#!/bin/sh
[ "$1" = -version ] && echo 'version "17"' && exit
last=${2##*:}
read -r version <"${last%/*}/zookeeper-jute.jar"
echo "version $version"
`

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// writeFiles creates executable files. A content of "-> TARGET" creates a link.
func writeFiles(t *testing.T, dir string, files map[string]string) string {
	t.Helper()
	for name, content := range files {
		name = filepath.Join(dir, name)
		if target, ok := strings.CutPrefix(content, "-> "); ok {
			must(t, os.MkdirAll(filepath.Dir(name), 0o755), os.Symlink(target, name))
		} else {
			must(t, save(name, strings.NewReader(content)), os.Chmod(name, 0o755))
		}
	}
	return dir
}

func release(t *testing.T) []byte {
	var b bytes.Buffer
	zipped := gzip.NewWriter(&b)
	files := tar.NewWriter(zipped)
	for _, name := range []string{"apache/lib/zookeeper-3.9.7.jar", "apache/lib/zookeeper-jute.jar"} {
		must(t, files.WriteHeader(&tar.Header{Name: name, Size: 5}))
		fmt.Fprint(files, "3.9.7")
	}
	must(t, files.Close(), zipped.Close())
	return b.Bytes()
}

// newSetup describes a machine with Java, but without ZooKeeper or apt packages. Its only mirror is the handler.
func newSetup(t *testing.T, mirror http.HandlerFunc) setup {
	server := httptest.NewServer(mirror)
	t.Cleanup(server.Close)
	useRepository(t, t.TempDir())
	dir := filepath.Join(t.TempDir(), `it's a "cache" [1]`)
	java := writeFiles(t, t.TempDir(), map[string]string{"bin/java": fakeJava})
	return setup{places: zkinstall.Places{JavaHome: java, SystemJars: t.TempDir(), Caches: []string{dir}},
		cache: cache{dir: dir}, mirrors: []string{server.URL}, sha512: fmt.Sprintf("%x", sha512.Sum512(release(t)))}
}

func serving(archive []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.Write(archive) }
}

// useRepository makes a directory apt's only source.
func useRepository(t *testing.T, dir string) {
	writeFiles(t, dir, map[string]string{"sources.list": "deb [trusted=yes] copy:" + dir + " ./\n",
		"config": fmt.Sprintf("Dir::Etc %q;\nAPT::Sandbox::User \"root\";\n", dir)})
	t.Setenv("APT_CONFIG", filepath.Join(dir, "config"))
}

func debianJars(t *testing.T, prefix, version string) map[string]string {
	var jar strings.Builder
	archive := zip.NewWriter(&jar)
	manifest, err := archive.Create("META-INF/MANIFEST.MF")
	fmt.Fprint(manifest, "Class-Path: /usr/share/java/optional.jar /usr/share/java/zookeeper-j\r\n ute.jar\r\n")
	must(t, err, archive.Close())
	return map[string]string{prefix + "zookeeper.jar": jar.String(), prefix + "zookeeper-jute.jar": version,
		prefix + "slf4j-log4j12.jar": "", prefix + "slf4j-simple.jar": "", prefix + "log4j-1.2.jar": ""}
}

// offerPackages gives the real apt a repository with miniature packages of Java and ZooKeeper.
func offerPackages(t *testing.T, version string) {
	_, err := exec.LookPath("apt-get")
	need.Feature(t, "apt", err)
	repository, index := t.TempDir(), ""
	for name, files := range map[string]map[string]string{
		"libzookeeper-java": debianJars(t, "usr/share/java/", version),
		"default-jre-headless": {"usr/lib/jvm/default-java": "-> 17", "usr/lib/jvm/17/bin/java": fakeJava,
			"usr/lib/jvm/17/jvm.cfg": "-> /etc/miniature/jvm.cfg", "etc/miniature/jvm.cfg": ""},
	} {
		control := fmt.Sprintf("Package: %s\nVersion: 1:%s-1\nArchitecture: all\n", name, version)
		files["DEBIAN/control"] = control
		_, err := output(t.Context(), repository, "dpkg-deb", "--nocheck", "--build", writeFiles(t, t.TempDir(), files), name+".deb")
		deb, unreadable := os.ReadFile(filepath.Join(repository, name+".deb"))
		must(t, err, unreadable)
		index += fmt.Sprintf("%sFilename: ./%s.deb\nSize: %d\nSHA512: %x\n\n", control, name, len(deb), sha512.Sum512(deb))
	}
	useRepository(t, writeFiles(t, repository, map[string]string{"Packages": index}))
}

// wantRun runs a set-up, and checks the names in its cache and some texts of its log.
func wantRun(ctx context.Context, t *testing.T, s setup, entries string, texts ...string) {
	t.Helper()
	var log strings.Builder
	s.log = &log
	s.run(ctx)
	var names []string
	found, _ := os.ReadDir(s.cache.dir)
	for _, entry := range found {
		names = append(names, entry.Name())
	}
	if got := strings.Join(names, " "); got != entries {
		t.Errorf("the cache contains %q, want %q; log:\n%s", got, entries, &log)
	}
	if strings.Contains(log.String(), "data-loss") {
		t.Errorf("the set-up lists ZooKeeper's bugs, which the first run then repeats:\n%s", &log)
	}
	for _, text := range texts {
		if !strings.Contains(log.String(), text) {
			t.Errorf("the log lacks %q:\n%s", text, &log)
		}
	}
}

func TestAnExistingZooKeeperIsUsedUntilApacheIsRequested(t *testing.T) {
	s := newSetup(t, serving(release(t)))
	writeFiles(t, s.places.SystemJars, debianJars(t, "", "3.9.3"))
	wantRun(t.Context(), t, s, "", "ZooKeeper 3.9.3 (Java 17)")
	for _, s.wantApache = range []bool{true, false} {
		wantRun(t.Context(), t, s, "lock zookeeper-3.9.7", "ZooKeeper 3.9.7 (Java 17) is ready\n")
	}
}

func TestAptReplacesAJavaStubAndAnOldZooKeeper(t *testing.T) {
	s := newSetup(t, http.NotFound)
	s.places.JavaHome = ""
	t.Setenv("PATH", writeFiles(t, t.TempDir(), map[string]string{"java": "#!/bin/sh\nexit 1"})+":"+os.Getenv("PATH"))
	writeFiles(t, s.places.SystemJars, debianJars(t, "", "3.4.13"))
	wantRun(t.Context(), t, s, "lock", zkinstall.JavaRemedy(), "continuing without ZooKeeper")
	offerPackages(t, "3.8.0")
	wantRun(t.Context(), t, s, "java lock zookeeper", "ZooKeeper 3.8.0 (Java 17)")
	if _, err := os.Stat(filepath.Join(s.cache.dir, "java", "jvm.cfg")); err != nil {
		t.Errorf("the JRE's link into /etc is broken: %v", err)
	}
}

func TestApacheReplacesAnOldPackage(t *testing.T) {
	s := newSetup(t, serving(release(t)))
	offerPackages(t, "3.4.13")
	wantRun(t.Context(), t, s, "lock zookeeper-3.9.7", "3.4.13-1 is too old", "ZooKeeper 3.9.7 (Java 17)")
}

func TestAFailedDownloadInstallsNothing(t *testing.T) {
	defer func(old time.Duration) { stallTimeout = old }(stallTimeout)
	good, corrupt := release(t), release(t)
	corrupt[5]++ // gzip's timestamp, so only the checksum can notice
	cutOff := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", fmt.Sprint(len(good)))
		w.Write(good[:50])
	}
	for _, c := range []struct {
		mirror http.HandlerFunc
		stall  time.Duration
		reason string
	}{
		{serving(corrupt), time.Minute, "checksum"},
		{serving(good[:50]), time.Minute, "checksum"},
		{cutOff, time.Minute, "unexpected EOF"},
		{http.NotFound, time.Minute, "404 Not Found"},
		{func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, 50 * time.Millisecond, "stalled"},
	} {
		s := newSetup(t, c.mirror)
		s.wantApache, stallTimeout = true, c.stall
		wantRun(t.Context(), t, s, "lock", c.reason, "continuing without ZooKeeper")
	}
}

func TestASlowDownloadShowsItsProgressAndEnds(t *testing.T) {
	defer func(a, b time.Duration) { timeLimit, progressEvery = a, b }(timeLimit, progressEvery)
	timeLimit, progressEvery = time.Second, 0
	s := newSetup(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "20000000")
		w.Write(make([]byte, 1e6))
		<-r.Context().Done()
	})
	s.wantApache = true
	wantRun(t.Context(), t, s, "lock", "0.5 of 20.0 MB", "not finished after 1s", "continuing without ZooKeeper")
}

func TestAnInterruptedSetupInstallsNothing(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	wantRun(ctx, t, newSetup(t, func(http.ResponseWriter, *http.Request) { interrupt() }), "lock", "was interrupted")
}

func TestConcurrentSetupsRepairTheCacheWithOneDownload(t *testing.T) {
	var downloads atomic.Int32
	archive := release(t)
	s := newSetup(t, func(w http.ResponseWriter, _ *http.Request) {
		downloads.Add(1)
		w.Write(archive)
	})
	s.wantApache = true
	writeFiles(t, s.cache.dir, map[string]string{"partial-killed/x": "", "zookeeper-3.9.7/lib/damaged": ""})
	var all sync.WaitGroup
	for _, other := range []setup{s, s, s} {
		other.log = t.Output()
		all.Go(func() { other.run(t.Context()) })
	}
	all.Wait()
	wantRun(t.Context(), t, s, "lock zookeeper-3.9.7", "ZooKeeper 3.9.7 (Java 17)")
	if n := downloads.Load(); n != 1 {
		t.Errorf("the archive was downloaded %d times, want once", n)
	}
}

func TestAnUnusableCacheHasARemedy(t *testing.T) {
	s := newSetup(t, http.NotFound)
	s.cache.dir = filepath.Join(os.DevNull, "cache")
	wantRun(t.Context(), t, s, "", "set XDG_CACHE_HOME", "continuing without ZooKeeper")
}
