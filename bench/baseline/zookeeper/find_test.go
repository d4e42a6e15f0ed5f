package zookeeper

import (
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/protocols"
)

func TestClassPathBeginsWithTheConfiguration(t *testing.T) {
	want := []string{"a.jar", "b.jar"}
	inst := Installation{ClassPath: slices.Clone(want)}
	got := inst.classPath("/conf", filepath.Clean)
	if want := strings.Join(append([]string{"/conf"}, want...), string(os.PathListSeparator)); got != want {
		t.Errorf("class path %s, want %s", got, want)
	}
	if len(inst.ClassPath) != 2 || inst.ClassPath[0] != want[0] {
		t.Errorf("the installation has become %v", inst.ClassPath)
	}
}

func TestFindErrorExplainsTheInstallation(t *testing.T) {
	if !isSupported {
		t.Skip("on Linux only")
	}
	t.Setenv("JAVA_HOME", t.TempDir())
	_, err := Find()
	if err == nil {
		t.Fatal("found Java in an empty JAVA_HOME")
	}
	if text := err.Error(); strings.Contains(text, "\n") || !strings.Contains(text, "make setup") || !strings.Contains(text, "raftzab doctor") {
		t.Errorf("error of Find = %q, want one line that names make setup and raftzab doctor", text)
	}
}

func TestConfigurationHasTimeoutsAndForceSync(t *testing.T) {
	c := Default()
	c.Tick, c.InitLimit, c.SyncLimit = 45*time.Millisecond, 20, 5
	text := c.formatZooCfg(2, addresses(3))
	for _, want := range []string{"tickTime=45\n", "initLimit=20\n", "syncLimit=5\n", "forceSync=yes\n", "clientPort=2181\n", "clientPortAddress=127.9.8.2\n",
		"minSessionTimeout=1000\n", "maxSessionTimeout=20000\n", "server.1=127.9.8.1:2888:3888\n", "server.3=127.9.8.3:2888:3888\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestBadConfigurationsAreRefused(t *testing.T) {
	if err := Default().Validate(); err != nil {
		t.Errorf("the default: %v", err)
	}
	for name, modify := range map[string]func(*Config){
		"one voter":            func(c *Config) { c.Voters = 1 },
		"a tick of 1.5 ms":     func(c *Config) { c.Tick = 1500 * time.Microsecond },
		"no tick":              func(c *Config) { c.Tick = 0 },
		"no initLimit":         func(c *Config) { c.InitLimit = 0 },
		"a negative syncLimit": func(c *Config) { c.SyncLimit = -1 },
		"no keys":              func(c *Config) { c.Keys = 0 },
		"too many servers":     func(c *Config) { c.Voters, c.Observers = lan.Most, 1 },
		"minus one observer":   func(c *Config) { c.Observers = -1 },
		"a property with a =":  func(c *Config) { c.Properties = map[string]string{"x=y": "1"} },
	} {
		c := Default()
		modify(&c)
		if c.Validate() == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func addresses(n int) (all []netip.Addr) {
	for id := 1; id <= n; id++ {
		all = append(all, netip.AddrFrom4([4]byte{127, 9, 8, byte(id)}))
	}
	return all
}

func TestConfigurationMarksObservers(t *testing.T) {
	c := Default()
	c.Observers = 1
	for id := protocols.NodeID(1); id <= 4; id++ {
		text := c.formatZooCfg(id, addresses(4))
		if !strings.Contains(text, "server.3=127.9.8.3:2888:3888\n") || !strings.Contains(text, "server.4=127.9.8.4:2888:3888:observer\n") ||
			strings.Contains(text, "peerType=observer\n") != (id == 4) {
			t.Errorf("server %d has\n%s", id, text)
		}
	}
}

func TestPropertiesBecomeSortedJVMFlags(t *testing.T) {
	c := Default()
	c.Properties = map[string]string{"zookeeper.snapCount": "10", "zookeeper.fastleader.maxNotificationInterval": "500"}
	flags := c.JVMFlags()
	want := []string{"-Dzookeeper.fastleader.maxNotificationInterval=500", "-Dzookeeper.snapCount=10"}
	if got := flags[len(jvmFlags):]; !slices.Equal(got, want) || !slices.Equal(flags[:len(jvmFlags)], jvmFlags) {
		t.Errorf("JVM flags = %q, want %q followed by %q", flags, jvmFlags, want)
	}
}

func TestFactsNameMissingProgramsAndTheRemedy(t *testing.T) {
	if !isSupported {
		t.Skip("on Linux only")
	}
	t.Setenv("JAVA_HOME", t.TempDir())
	t.Setenv("ZOOKEEPER_HOME", t.TempDir())
	facts := Facts()
	for i, want := range []string{"no Java: ", "ZOOKEEPER_HOME is "} {
		if f := facts[i]; !strings.HasPrefix(f.State, want) || f.Meaning == "" || !strings.HasPrefix(f.Remedy, "correct or unset ") {
			t.Errorf("%+v, want %q and the remedy", f, want)
		}
	}
	os.Unsetenv("ZOOKEEPER_HOME")
	if f := Facts()[1]; f.Remedy == "" { // Java is missing, so the remedy appears even if ZooKeeper's files exist
		t.Errorf("ZooKeeper without Java: %+v", f)
	}
}

func TestWithoutAptNoAdviceReliesOnTheSetUpForJava(t *testing.T) {
	if !isSupported {
		t.Skip("on Linux only")
	}
	fedora := t.TempDir()
	if err := os.WriteFile(fedora+"/dnf", nil, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", fedora)
	t.Setenv("JAVA_HOME", "")
	_, err := Find()
	if err == nil {
		t.Skip("the cache of make setup has Java")
	}
	remedy := Facts()[0].Remedy
	for _, advice := range []string{err.Error(), remedy} {
		if strings.Contains(advice, "make setup") || !strings.Contains(advice, "JAVA_HOME") {
			t.Errorf("the advice is %q, want JAVA_HOME instead of make setup", advice)
		}
	}
	if !strings.Contains(remedy, "dnf install") || !strings.Contains(remedy, "conda-forge") {
		t.Errorf("the remedy is %q, want one with root and one without", remedy)
	}
}
