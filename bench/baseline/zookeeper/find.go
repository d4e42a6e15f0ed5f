package zookeeper

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"raftzab/bench/live/lan"
	"raftzab/internal/files/glob"
	"raftzab/internal/machine/proctree"
)

// aptCommand installs Java and ZooKeeper. The packages of Debian 11 and Ubuntu 22.04 are too old (3.4.13).
const aptCommand = "apt-get install -y zookeeper default-jre-headless"

const remedy = "on Debian 12, Ubuntu 24.04 or later: " + aptCommand + "\n" +
	"elsewhere: install Java, unpack https://archive.apache.org/dist/zookeeper/zookeeper-3.9.3/apache-zookeeper-3.9.3-bin.tar.gz, and set ZOOKEEPER_HOME to its folder"

// minVersion is the oldest ZooKeeper version whose log and settings this package understands.
var minVersion = [2]int{3, 6}

// debianJars is the directory in which Debian's packages install their jars.
const debianJars = "/usr/share/java"

// An Installation describes a Java runtime and a ZooKeeper release that work together.
type Installation struct {
	Java      string   // path of the java command
	ClassPath []string // paths of the jars; the logging configuration is added later

	ZooKeeperVersion string // version that VersionInfoMain prints, such as "3.8.0"
	JavaVersion      string // version that java -version prints, such as "17.0.15"
}

// Version returns both versions in one string, for a manifest.
func (i Installation) Version() string {
	return "zookeeper " + i.ZooKeeperVersion + ", java " + i.JavaVersion
}

// Find locates Java and ZooKeeper. It looks for Java in JAVA_HOME, or else on the PATH. It looks for
// ZooKeeper in ZOOKEEPER_HOME, or else in Debian's directory. It runs both programs once to get their
// versions, which takes half a second. If a program is missing, the error explains how to install it.
func Find() (Installation, error) {
	i, noJava, noZooKeeper := locate()
	for _, err := range []error{noJava, noZooKeeper} {
		if err != nil {
			return Installation{}, fmt.Errorf("%w; to get it on Debian or Ubuntu: %s (elsewhere see raftzab doctor)", err, aptCommand)
		}
	}
	return i, nil
}

// Facts reports whether Java and ZooKeeper are installed. For a missing program it also explains the
// installation.
func Facts() []lan.Fact {
	i, noJava, noZooKeeper := locate()
	java := lan.Fact{Name: "Java", State: i.JavaVersion, Meaning: "needed only for ZooKeeper"}
	if noJava != nil {
		java.State, java.Remedy = noJava.Error(), remedy
	}
	zookeeper := lan.Fact{Name: "ZooKeeper", State: i.ZooKeeperVersion, Meaning: "the real ZooKeeper, which zab is compared with"}
	switch {
	case noZooKeeper != nil:
		zookeeper.State, zookeeper.Remedy = noZooKeeper.Error(), remedy
	case noJava != nil:
		zookeeper.State, zookeeper.Remedy = "cannot be started without Java", remedy
	}
	return []lan.Fact{java, zookeeper}
}

// locate finds Java and ZooKeeper, and returns a separate error for each. If Java is missing, locate cannot
// run ZooKeeper and only checks that its files exist.
func locate() (i Installation, noJava, noZooKeeper error) {
	if !isSupported {
		err := fmt.Errorf("the servers can be run on Linux only, not on %s", runtime.GOOS)
		return i, err, err
	}
	var err error
	i.Java, err = findJava(os.Getenv("JAVA_HOME"))
	if err != nil {
		noJava = fmt.Errorf("no Java: %w", err)
	} else if out, err := proctree.CombinedOutput(exec.Command(i.Java, "-version")); err != nil {
		noJava = fmt.Errorf("%s -version: %w", i.Java, err)
	} else {
		i.JavaVersion, noJava = javaVersion(string(out))
	}
	i.ClassPath, noZooKeeper = findJars(os.Getenv("ZOOKEEPER_HOME"), debianJars)
	if noJava != nil || noZooKeeper != nil {
		return i, noJava, noZooKeeper
	}
	out, err := proctree.CombinedOutput(exec.Command(i.Java, "-cp", i.classPath(""), "org.apache.zookeeper.version.VersionInfoMain"))
	if err != nil {
		return i, nil, fmt.Errorf("it does not start: %w: %s", err, firstLine(string(out)))
	}
	i.ZooKeeperVersion, noZooKeeper = zookeeperVersion(string(out))
	return i, nil, noZooKeeper
}

func findJava(home string) (string, error) {
	if home != "" {
		return exec.LookPath(filepath.Join(home, "bin", "java"))
	}
	return exec.LookPath("java")
}

var serverJar = regexp.MustCompile(`^zookeeper(-\d.*)?\.jar$`)

// findJars returns the jars of the ZooKeeper release in the directory home. If that argument is empty,
// findJars returns Debian's jars.
func findJars(home, debian string) ([]string, error) {
	if home != "" {
		jars := glob.In(home, "lib/*.jar")
		if main := slices.IndexFunc(jars, func(jar string) bool { return serverJar.MatchString(filepath.Base(jar)) }); main >= 0 {
			// Put the server's jar last. If Debian built this jar, its manifest adds jars from
			// /usr/share/java to the class path. Those jars may have another version, and must not hide the
			// release's own jars.
			return slices.Concat(jars[:main], jars[main+1:], jars[main:main+1]), nil
		}
		return nil, fmt.Errorf("ZOOKEEPER_HOME is %s, but there is no lib/zookeeper-*.jar in it", home)
	}
	// The manifest of zookeeper.jar names all dependencies except an slf4j binding. So the binding is added
	// here. Without it a server writes no log, and this package sees no events.
	jars := []string{"zookeeper.jar", "slf4j-log4j12.jar", "log4j-1.2.jar"}
	for k, jar := range jars {
		jars[k] = filepath.Join(debian, jar)
		if _, err := os.Stat(jars[k]); err != nil {
			return nil, fmt.Errorf("ZOOKEEPER_HOME is not set and there is no %s", jars[k])
		}
	}
	return jars, nil
}

// classPath returns the Java class path. It consists of the directory conf, followed by the jars. The
// directory holds the logging configuration.
func (i Installation) classPath(conf string) string {
	parts := i.ClassPath
	if conf != "" {
		parts = append([]string{conf}, parts...)
	}
	return strings.Join(parts, string(os.PathListSeparator))
}

var (
	javaVersionText      = regexp.MustCompile(`version "([^"]+)"`)
	zookeeperVersionText = regexp.MustCompile(`version ([0-9][0-9.]*[0-9])`)
)

func javaVersion(out string) (string, error) {
	if m := javaVersionText.FindStringSubmatch(out); m != nil {
		return m[1], nil
	}
	return "", errors.New("java -version says no version: " + firstLine(out))
}

func zookeeperVersion(out string) (string, error) {
	if m := zookeeperVersionText.FindStringSubmatch(out); m != nil {
		var v [2]int
		fmt.Sscanf(m[1], "%d.%d", &v[0], &v[1])
		if slices.Compare(v[:], minVersion[:]) < 0 {
			return m[1], fmt.Errorf("ZooKeeper %s is too old; %d.%d or later is needed", m[1], minVersion[0], minVersion[1])
		}
		return m[1], nil
	}
	return "", errors.New("VersionInfoMain says no version: " + firstLine(out))
}

func firstLine(s string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(s), "\n")
	return line
}
