package report

// An illustration names the figure that shows a built-in claim best, and its story in the lab, if it has one.
type illustration struct{ scenario, figure, story string }

var illustrations = map[string]illustration{
	"R1":  {"promises", "promises", ""},
	"R2":  {"heartbeats", "heartbeats", ""},
	"R3":  {"returning-leader", "returning-leader", "old-leader"},
	"R4":  {"split-votes", "split-votes", "split-vote"},
	"R5":  {"promises", "promises", ""},
	"R6":  {"wan-commits", "wan-commits", ""},
	"R7":  {"partition", "timeline", "partition"},
	"R8":  {"log-repair", "log-repair", ""},
	"R9":  {"who-wins", "who-wins", ""},
	"R10": {"log-repair", "log-repair", "figure-8"},
	"R11": {"split-votes", "split-votes", "split-vote"},
	"D1":  {"any-server", "any-server", ""},
	"D2":  {"live-read-staleness", "live-read-staleness", "stale-read"},
	"D3":  {"sync-limits", "sync-limits", "stale-read"},
	"D4":  {"observers-live", "observers-live", "observer"},
	"D5":  {"stale-reads", "stale-reads", ""},
	"E1":  {"message-complexity", "election-message-types", "better-vote"},
	"E2":  {"message-complexity", "message-complexity", "better-vote"},
	"E3":  {"finalize-wait", "finalize-wait", "finalize-wait"},
	"E4":  {"election-rounds", "election-rounds", "standstill"},
	"E5":  {"follow-conditions", "follow-conditions", ""},
	"E6":  {"raft-figure16", "randomness", "split-vote"},
}

// Story returns the name of the story that demonstrates the claim in the command "raftzab lab". It returns ""
// if there is no story.
func (c *Claim) Story() string { return illustrations[c.ID].story }

// linkFigures gives each built-in claim the scenario of its figure.
func (r *Report) linkFigures() {
	for _, c := range r.Claims {
		wanted := illustrations[c.ID]
		c.illustrator, c.hasFigure = r.scenario(wanted.scenario), r.shows(wanted.scenario, wanted.figure)
	}
}

// figureAnchor returns the anchor of the claim's figure in report.html, or "" if the page does not show the figure.
func figureAnchor(c *Claim) string {
	if !c.hasFigure {
		return ""
	}
	return "figure." + c.illustrator.Name + "." + illustrations[c.ID].figure
}

func illustratorOf(c *Claim) *Scenario { return c.illustrator }
