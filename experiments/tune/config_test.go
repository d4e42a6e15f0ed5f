package tune

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const members = "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,b=http://10.0.1.2:2380,c=http://10.0.0.3:2380"

// etcdConfigs has the same settings in each format.
var etcdConfigs = []struct {
	name   string
	syntax spelling
	text   string
}{
	{"YAML", asKey, "# election-timeout: 9\nname: a\nheartbeat-interval: 250 # ms\nelection-timeout: '2500'\npre-vote: false\ninitial-cluster: " + members + "\nlisten-peer-urls: http://10.0.0.1:2380\nunsafe-no-fsync: true\n"},
	{"JSON", asKey, `{"heartbeat-interval":250,"pre-vote":false,"initial-cluster":"` + members + `","unsafe-no-fsync":true,"election-timeout":2500}`},
	{"environment", asVariable, "#ETCD_ELECTION_TIMEOUT=\"1000\"\r\nexport ETCD_HEARTBEAT_INTERVAL=\"250\"\r\nETCD_ELECTION_TIMEOUT=2500\r\nETCD_PRE_VOTE=false\r\nETCD_INITIAL_CLUSTER=\"" + members + "\"\r\nETCD_DISCOVERY_PROXY=http://p\r\nETCD_UNSAFE_NO_FSYNC=true"},
	{"systemd", asFlag, "[Service]\nExecStart=/usr/bin/etcd --heartbeat-interval 250 \\\n  --election-timeout \\\n 2500 --pre-vote=false --unsafe-no-fsync \\\n --initial-cluster " + members + " --listen-peer-urls http://a:1\n"},
	{"pod", asFlag, "spec:\n  containers:\n  - command:\n    - etcd\n    - --heartbeat-interval=250\n    - \"--election-timeout\"\n    - \"2500\"\n    - --pre-vote=false\n    - --unsafe-no-fsync\n    - --initial-cluster=" + members + "\n"},
	{"pod with environment", asVariable, "env:\n- name: ETCD_HEARTBEAT_INTERVAL\n  value: \"250\"\n- {name: ETCD_ELECTION_TIMEOUT, value: \"2500\"}\n- name: ETCD_PRE_VOTE\n  value: \"false\"\n- name: ETCD_INITIAL_CLUSTER\n  value: " + members + "\n- name: ETCD_UNSAFE_NO_FSYNC\n  value: \"true\"\n"},
}

func TestEtcdIsReadInEveryFormat(t *testing.T) {
	for _, test := range etcdConfigs {
		c := config{preVote: true}
		if err := c.readEtcd("f", test.text); err != nil {
			t.Errorf("%s: cannot read the configuration: %v", test.name, err)
			continue
		}
		if c.timeout != 2500*ms || c.heartbeat != 250*ms || c.preVote || len(c.votes) != 3 || c.form.spelling != test.syntax || c.assumed != nil || fmt.Sprint(c.unused) != "[unsafe-no-fsync]" {
			t.Errorf("%s: read %+v", test.name, c)
		}
	}
}

func TestAFileThatDoesNotShowEtcdsSettingsIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"data-dir: d\nserver: https://a:9345":                                  "line 1: data-dir: tune cannot tell",
		"token: t\nelection-timeout: 900":                                      "line 2: election-timeout: tune cannot tell",
		"token: t\ndatastore-endpoint: https://a:2379":                         "line 2: datastore-endpoint: this file does not",
		"token: t\n# datastore-endpoint: https://a\ndisable-etcd: true":        "line 3: disable-etcd: this file does not",
		"k3s server \\\n --datastore-endpoint=\"mysql://a\"":                   "line 2: datastore-endpoint: this file does not",
		"K3S_DATASTORE_ENDPOINT=$DB k3s server":                                "line 1: DATASTORE_ENDPOINT: this file does not",
		"kind: ClusterConfiguration\netcd:\n  external:\n    endpoints: [a]\n": "line 3: external: this file does not",
	} {
		mustContain(t, new(config).readEtcd("f", text), want)
	}
}

const zooCfg = `# a comment that ends with a backslash \
tickTime = 500
initLimit: 40
syncLimit 4
syncLimit=\
   8
maxSessionTimeout=60000
minSessionTimeout=-1
connectToLearnerMasterLimit=4
forceSync=no
ticktime=9
server.10=d:2888:3888
server.2=b:2888:3888:observer;2181
server.1=observer:2888:3888:participant
server.3=c:2888:3888
`

func TestZooCfgIsRead(t *testing.T) {
	var c config
	if err := c.readZooCfg("zoo.cfg", zooCfg); err != nil {
		t.Fatal(err)
	}
	if c.setting != zabSetting(500*ms, 8, 40) || c.minSession != 0 || c.maxSession != time.Minute || c.assumed != nil ||
		!slices.Equal(c.votes, []bool{true, false, true, true}) || !slices.Equal(c.unused, []string{"forceSync", "ticktime"}) {
		t.Errorf("read %+v", c)
	}
}

func TestAConfigurationIsCleanedFirst(t *testing.T) {
	for _, text := range []string{"\x1b[01;31m\x1b[Ktick\x1b[m\x1b[KTime=700\nsyncLimit=4", "> tickTime=700\n> syncLimit=4", "3:tickTime=700\n9:syncLimit=4"} {
		if c := mustRead(t, "for", "zookeeper", "config", file(t, text)); c.present.timeout != 2800*ms {
			t.Errorf("%q is read as %+v", text, c.present.setting)
		}
	}
}

// A new tickTime must not change the limits that ZooKeeper counts in ticks.
func TestLinesForZooKeeperKeepOtherLimits(t *testing.T) {
	c := mustRead(t, "for", "zookeeper", "config", file(t, zooCfg))
	_, lines := c.lines(c.withTimeout(1500 * ms))
	want := "tickTime=300 syncLimit=5 initLimit=67 minSessionTimeout=1000 maxSessionTimeout=60000 connectToLearnerMasterLimit=7"
	if got := strings.Join(lines, " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// tune accepts only what the product accepts. So it must read its own lines, with the same setting.
func TestEveryCandidateIsReadBack(t *testing.T) {
	for _, start := range [][2]string{
		{"etcd", "--heartbeat-interval=70"}, {"etcd", "ETCD_HEARTBEAT_INTERVAL=1"}, {"etcd", "election-timeout: 50000\nheartbeat-interval: 10000"},
		{"zookeeper", "tickTime=2000"}, {"zookeeper", zooCfg},
	} {
		c := mustRead(t, "for", start[0], "config", file(t, start[1]))
		if n := len(c.settings()); n < 2 {
			t.Errorf("%q: %d candidates, want one besides the present setting", start, n)
		}
		for _, s := range c.settings() {
			_, lines := c.lines(s)
			back := mustRead(t, "for", start[0], "config", file(t, strings.Join(lines, "\n"))).present
			if back.setting != s || back.form.name() != c.present.form.name() {
				t.Errorf("%q is read as %+v, not as %+v", lines, back, s)
			}
			if s != c.present.setting && s.timeout%s.heartbeat != 0 {
				t.Errorf("%q: the product would round the timeout", lines)
			}
		}
	}
}

// Any text gives an error that names the file, or a setting above zero.
func FuzzConfig(f *testing.F) {
	for _, test := range etcdConfigs {
		f.Add(test.text)
	}
	for text := range formsOfEtcd {
		f.Add(text)
	}
	f.Add(zooCfg)
	f.Fuzz(func(t *testing.T, text string) {
		for i, read := range []func(*config, string, string) error{(*config).readEtcd, (*config).readZooCfg} {
			c := config{setting: products[i].defaultSetting()}
			err := read(&c, "FILE", text)
			if err != nil && !strings.HasPrefix(err.Error(), "FILE") || err == nil && (c.timeout <= 0 || c.heartbeat <= 0) {
				t.Errorf("%s: configuration = %+v (error %v), want positive times or an error that starts with the file",
					products[i].name, c, err)
			}
		}
	})
}

func TestOnlyOneSpellingOfTheEpochWaitCounts(t *testing.T) {
	for key, want := range map[string]int{epochWaitKey: 700, "maxTimeToWaitForEpoch": 0, "zookeeper." + epochWaitKey: 0} {
		var c config
		if err := c.readZooCfg("zoo.cfg", "tickTime=2000\n"+key+"=700\n"); err != nil {
			t.Fatal(err)
		}
		if c.epochWait != want || strings.Contains(c.warning, "line 2") != (want == 0) {
			t.Errorf("%s gives %d ms and the warning %q, want %d ms", key, c.epochWait, c.warning, want)
		}
	}
}
