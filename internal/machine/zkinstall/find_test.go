package zkinstall

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func touch(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestClassPathIsTheLibFolderOfZookeeperHome(t *testing.T) {
	home, debian := t.TempDir(), t.TempDir()
	touch(t, filepath.Join(home, "lib", "zookeeper-3.9.3.jar"), filepath.Join(home, "lib", "logback-core-1.2.13.jar"),
		filepath.Join(home, "lib", "README"), filepath.Join(debian, "zookeeper.jar"))
	got, err := findJars(home, debian)
	want := []string{filepath.Join(home, "lib", "logback-core-1.2.13.jar"), filepath.Join(home, "lib", "zookeeper-3.9.3.jar")}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

// The manifest of Debian's jar names /usr/share/java/zookeeper-jute.jar. That file must not hide the
// release's own jute jar.
func TestTheJarOfTheServerComesLast(t *testing.T) {
	home := t.TempDir()
	want := []string{filepath.Join(home, "lib", "zookeeper-jute-3.9.3.jar"), filepath.Join(home, "lib", "zookeeper-3.9.3.jar")}
	touch(t, want...)
	if got, err := findJars(home, ""); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestClassPathOfDebianHasTheLogBinding(t *testing.T) {
	debian := t.TempDir()
	touch(t, filepath.Join(debian, "zookeeper.jar"), filepath.Join(debian, "slf4j-log4j12.jar"), filepath.Join(debian, "log4j-1.2.jar"))
	got, err := findJars("", debian)
	if err != nil || len(got) != 3 || filepath.Base(got[1]) != "slf4j-log4j12.jar" {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestMissingJarsAreNamed(t *testing.T) {
	empty := t.TempDir()
	if _, err := findJars("", empty); err == nil || !strings.Contains(err.Error(), filepath.Join(empty, "zookeeper.jar")) {
		t.Errorf("Debian: %v", err)
	}
	if _, err := findJars(empty, empty); err == nil || !strings.Contains(err.Error(), "ZOOKEEPER_HOME is "+empty) {
		t.Errorf("ZOOKEEPER_HOME: %v", err)
	}
}

func TestVersionsAreReadFromWhatTheProgramsPrint(t *testing.T) {
	const java = "openjdk version \"17.0.15\" 2025-04-15\nOpenJDK Runtime Environment (build 17.0.15+6-Debian-1deb12u1)\n"
	const zk = "Apache ZooKeeper, version 3.8.0- 2024-06-16 10:20 UTC\n"
	if v, err := javaVersion(java); v != "17.0.15" || err != nil {
		t.Errorf("java: %q, %v", v, err)
	}
	if v, err := zookeeperVersion(zk); v != "3.8.0" || err != nil {
		t.Errorf("zookeeper: %q, %v", v, err)
	}
	for version, ok := range map[string]bool{"3.4.13": false, "3.5.9": false, "3.6.0": true, "3.10.1": true, "4.0.0": true} {
		if _, err := zookeeperVersion("Apache ZooKeeper, version " + version + "-1, built on 2018"); (err == nil) != ok {
			t.Errorf("version %s: error = %v, want accepted = %t", version, err, ok)
		}
	}
	if _, err := zookeeperVersion("Error: Could not find or load main class\n"); err == nil {
		t.Error("an error message has a version")
	}
}

func TestLossBugsEndWithTheFixOfEachBranch(t *testing.T) {
	for version, want := range map[string]string{
		"3.6.2": "3911 4409 4785", "3.6.3": "4409 4785", "3.8.4": "4409 4785", "3.8.5": "4409", "3.9.0": "4409 4785",
		"3.9.2": "4409", "3.9.3": "4925", "3.9.4": "", "3.10.0": "", Recommended: "",
	} {
		want = strings.TrimSpace(want + " 2846") // it has no fix
		if got := strings.Join(regexp.MustCompile(`\d{4}`).FindAllString(DescribeBugs(version), -1), " "); got != want {
			t.Errorf("bugs of version %q = %q, want %q", version, got, want)
		}
	}
}
