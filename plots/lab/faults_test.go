package lab_test

import (
	"regexp"
	"strings"
	"testing"

	simulation "raftzab/bench/lab"
	"raftzab/internal/testenv/browser"
	"raftzab/internal/testenv/need"
)

// listedFaults returns the buttons that end faults.
func listedFaults(b *browser.Page) string {
	b.Helper()
	return strings.ReplaceAll(shownText(b, ".faults [name=end]:enabled"), "\n", ", ")
}

func onlyFaultsInForceAreListed(t *testing.T, b *browser.Page) {
	for actions, want := range map[string]string{
		"10_partition_1.2-3.4.5,20_partition_1-2.3.4.5":              "End: Partition 1 | 2 3 4 5",
		"10_partition_1.2-3.4.5,20-30_partition_1-2.3.4.5":           "",
		"10_partition_1.2-3.4.5,60_partition_1-2.3.4.5":              "End: Partition 1 2 | 3 4 5",
		"5_isolate_1,10_partition_1-2.3.4.5,20_partition_1.2.3-4.5":  "End: Isolate 1, End: Partition 1 2 3 | 4 5",
		"5_mute_1-2,6_cut_3-4,7_slow_1-3_50,10-20_partition_1.3-2.4": "End: Cut one way 1–2, End: Cut 3–4, End: Slow down 1–3",
		"10_pause_1,20-30_crash_1":                                   "",
		"10_pause_1,15_pause_2,20_off_1":                             "Resume 2, Restart 1",
		"10_pause_1,20-30_crash_1,40_pause_1":                        "Resume 1",
		"10-30_crash_1,20_pause_1":                                   "",
		"0_isolate_1,20-30_crash_1":                                  "End: Isolate 1",
	} {
		openAddress(b, "system=raft&at=50&raft="+actions)
		if got := listedFaults(b); got != want {
			t.Errorf("after %s the page lists %q, want %q", actions, got, want)
		}
		if both := shownText(b, ".down.paused .number"); both != "" {
			t.Errorf("after %s, server %s is down and paused", actions, both)
		}
	}
}

func aRepeatedFaultEndsWithOneClick(t *testing.T, b *browser.Page) {
	openAddress(b, "system=raft&at=50")
	for _, fault := range []string{"pause", "isolate", "cut", "mute", "slow"} {
		pressServerButton(b, raft, "1", fault)
		pressServerButton(b, raft, "1", fault)
		press(b, ".faults [name=end]:enabled")
		if got := listedFaults(b); got != "" {
			t.Fatalf("after %s has ended, the page lists %q", fault, got)
		}
	}
}

// Each kind of fault that the simulator reports, and the events that only some settings cause.
const allFaults = `warmup = "400ms"
	run = [{mode = "sim", systems = ["raft"], trials = 1}]
	cluster = {voters = 5, spare = 1}
	raft = {election_timeout = "50ms-100ms", prevote = true}
	probe.interval = "0s"
	await_recovery = false
	fault = [
		{at = "500ms", kind = "partition", groups = [[1, 2], [3], [4, 5, 6]]},
		{at = "520ms", kind = "heal"},
		{at = "535ms", kind = "crash", target = "node:1"},
		{at = "540ms", kind = "restart", target = "node:1"},
		{at = "560ms", kind = "pause", target = "node:2", for = "10ms"},
		{at = "580ms", kind = "power-off", target = "node:2", for = "10ms", empty_disk = true},
		{at = "600ms", kind = "cut", from = "node:1", to = "node:2", for = "10ms"},
		{at = "620ms", kind = "reset", target = "node:3"},
		{at = "640ms", kind = "link", delay = "normal(5ms, 1ms)", loss = 0.01, for = "10ms"},
		{at = "660ms", kind = "disk", target = "node:3", fsync = "2ms", for = "10ms"},
		{at = "680ms", kind = "clock", target = "node:3", skew = "1ms", drift = 0.01, for = "10ms"},
		{at = "700ms", kind = "transfer", target = "follower"},
		{at = "800ms", kind = "disk", target = "follower", fail = true},
		{at = "820ms", kind = "add", target = "spare"},
		{at = "900ms", kind = "remove", target = "node:6"},
		{at = "1000ms", kind = "isolate", target = "follower", for = "200ms"},
		{at = "1250ms", kind = "crash", target = "leader"},
	]`

func TestTheFaultsOfAScenario(t *testing.T) {
	need.Slow(t)
	b := openWithDriver(t, pageOf(t, map[string]simulation.Setup{"raft": simulation.Of(loadCell(t, allFaults), 0)}), 1440, 900)
	t.Run("end those of the user", func(t *testing.T) {
		for at, want := range map[string]string{"490": "Restart 1, End: Isolate 4, End: Partition 1 3 4 5 6 | 2", "510": "Restart 1, End: Isolate 4", "530": "Restart 1", "550": ""} {
			openAddress(b, "raft=450_crash_1,460_isolate_4,470_partition_1.3.4.5.6-2&at="+at)
			if got := listedFaults(b); got != want {
				t.Errorf("at %s ms the page lists %q, want %q", at, got, want)
			}
		}
	})
	t.Run("are told in Chinese", func(t *testing.T) {
		openAddress(b, "at=490")
		press(b, "[name=language]")
		// The names of messages begin with a capital, and these words are units or terms of the protocols.
		english := regexp.MustCompile(`\b[a-z]{2,}\b`)
		terms := strings.NewReplacer("no-op", "", "ms", "", "fsync", "", "sync", "", "zxid", "")
		texts := evaluate[[]string](b, `const texts = new Set();
			while (parseFloat(document.querySelector("output").textContent) < 1400) {
				driver.press("footer [name=step]");
				for (const e of document.querySelectorAll(".told li")) texts.add(e.lastChild.textContent);
			}
			for (const e of document.querySelectorAll("[name=mode] option, button, p, dd, .label text")) texts.add(e.textContent);
			return [...texts]`)
		for _, text := range texts {
			if english.MatchString(terms.Replace(text)) {
				t.Errorf("the Chinese page says %q", text)
			}
		}
		if !strings.Contains(strings.Join(texts, ""), "被隔离") {
			t.Errorf("the page tells no isolation in %q", texts)
		}
	})
	b.Sound()
}
