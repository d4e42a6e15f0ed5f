package report

import (
	"strings"

	"raftzab/analysis/outline"
	"raftzab/internal/lists"
	"raftzab/internal/text/escape"
)

// This file has the claims that users name in their scenarios. Such a claim belongs to one scenario, because two
// unrelated scenarios can both have an "H1".

func isOwnClaim(id string) bool { return outline.ClaimOf(id) == nil }

// ownGroups returns one group for each scenario that has claims of its own.
func ownGroups(r *Report) (all []Group) {
	for _, s := range r.Scenarios {
		g := Group{Title: "Own claims of " + s.Name}
		for _, id := range s.Claims {
			if isOwnClaim(id) {
				c := judgeClaim(outline.Claim{ID: id}, []*Scenario{s})
				c.Says = c.statement()
				g.Claims = append(g.Claims, c)
			}
		}
		if g.Claims != nil {
			all = append(all, g)
		}
	}
	return all
}

// allClaims returns the own claims, and then the built-in ones.
func (r *Report) allClaims() (all []*Claim) {
	for _, g := range ownGroups(r) {
		all = append(all, g.Claims...)
	}
	return append(all, r.Claims...)
}

// statement returns the text of an own claim: the sentences of its deciding rules.
func (c *Claim) statement() string {
	parts := c.Parts
	if len(parts) == 0 { // The scenario has not run.
		parts = c.By[0].partsNotRun(c.ID)
	}
	var sentences []string
	for _, p := range decidingParts(parts) {
		sentences = lists.AppendNew(sentences, p.Says)
	}
	return strings.Join(sentences, " ")
}

// anchorOf returns the element ID of a scenario's claim in report.html. The name of a scenario has no slash, so
// the ID of an own claim differs from all other IDs.
func anchorOf(s *Scenario, id string) string {
	if isOwnClaim(id) {
		return s.Name + "/" + id
	}
	return id
}

// claimAnchor returns the element ID of a claim in report.html.
func claimAnchor(c *Claim) string {
	if len(c.By) == 0 {
		return c.ID
	}
	return anchorOf(c.By[0], c.ID)
}

// ownClaims writes a table for each group of own claims.
func (w *claimsWriter) ownClaims(groups []Group) {
	for _, g := range groups {
		var rows [][]string
		for _, c := range g.Claims {
			rows = append(rows, w.claimRow(c))
		}
		w.table(escape.Markdown(g.Title), "", []string{"claim", "verdict", "deciding number"}, rows)
	}
}

// ownEvidence returns the first number of a rule on an own claim, and the link to its scenario. It omits the
// rule's sentence, which is a part of the claim's text.
func (w *claimsWriter) ownEvidence(p *Part) string {
	link := "(" + w.link(p) + ")"
	if len(p.Numbers) == 0 {
		return link
	}
	return decidingNumber(p) + " " + link
}
