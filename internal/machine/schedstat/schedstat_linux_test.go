package schedstat

import (
	"os/exec"
	"strconv"
	"testing"
	"time"
)

func TestTheTimeOfAKilledServerIsNotLost(t *testing.T) {
	server := exec.CommandContext(t.Context(), "sh", "-c", "while :; do :; done")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	var g Group
	g.Add(server.Process.Pid)
	before := g.Read()
	for ran := time.Duration(0); ran < 200*time.Millisecond; time.Sleep(10 * time.Millisecond) {
		ran, _ = processorTime(strconv.Itoa(server.Process.Pid))
	}
	_ = server.Process.Kill()
	_ = server.Wait() // it reports the signal
	if got := g.Read().family - before.family; got < 100*time.Millisecond {
		t.Errorf("the group ran for %v, want about 200 ms", got)
	}
}
