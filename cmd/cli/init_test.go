package cli

import (
	"strings"
	"testing"
)

func TestInitPointsToTheBuiltInScenarioThatAnExampleHides(t *testing.T) {
	t.Chdir(t.TempDir())
	_, from, _ := strings.Cut(mustRun(t, "init", "a.toml", "--from", "who-wins"), "built-in scenario: --from ")
	mustRun(t, "init", "b.toml", "--from", strings.TrimSpace(from))
	if text := string(read(t, "b.toml")); !strings.Contains(text, `"zookeeper"`) {
		t.Errorf("--from %q does not copy the built-in scenario:\n%s", from, text)
	}
}
