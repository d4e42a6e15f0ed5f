package report

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftzab"
	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/experiments/conclusion"
	"raftzab/experiments/store"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// markdownFor returns the text of CLAIMS.md, with links relative to the given folder.
func (r *Report) markdownFor(out string) []byte {
	w := claimsWriter{out: out, links: map[string]string{}}
	claims := r.allClaims()
	for _, c := range claims {
		for _, s := range c.By {
			if source := r.sourceOf(s); source != "" {
				w.links[s.Name] = linkTo(out, source)
			}
		}
	}
	own := ownGroups(r)
	const builtIn = "are common statements about Raft and ZooKeeper."
	source := "These claims " + builtIn
	if own != nil {
		source = "The scenarios' own claims come first. The built-in claims " + builtIn
	}
	statuses := explainStatuses(r)
	if statuses != "" {
		statuses = "\n" + statuses + "\n"
	}
	if !isReference(r) {
		statuses += "\nThis run bears on the reference verdicts as follows. " + conclusion.ListClaims(r.standings()) + "\n"
	}
	w.WriteString(`# Claims

` + source + ` Each part of a claim has a main rule, and the worst verdict counts.

- **Holds:** the deciding trials show no exception.
- **Holds with a limit:** the claim is true as stated, but part of it fails with another fault, load, option or implementation.
- **Refuted:** part of the claim is false as stated, and the verdict says which.
- **Undecided:** chance could explain the data.
- *Unconfirmed:* a rule was written after its live trials, so it may fit only these trials.
` + statuses + `
Brackets give 95% confidence intervals.` + r.productVersions() + `
[report.html](report.html) lists every rule with its numbers, and ` + r.verdictsPage(out) + " explains them. `raftzab report`" + ` writes this page.
`)
	w.ownClaims(own)
	var notMeasured []string
	for _, g := range r.Groups() {
		var rows [][]string
		for _, c := range g.Claims {
			if len(c.Parts) == 0 {
				notMeasured = append(notMeasured, c.ID)
				continue
			}
			rows = append(rows, w.claimRow(c))
		}
		introduction := ""
		if g.Title == conformanceTopic {
			introduction = "These tests check that our Raft conforms to the paper, and whether each claim agrees with the paper."
		}
		w.table(g.Title, introduction, []string{"claim", "verdict", "deciding number"}, rows)
	}
	if notMeasured != nil {
		fmt.Fprintf(&w, "\nThese results have no data on %s.\n", strings.Join(notMeasured, ", "))
	}
	w.warnings(claims)
	w.simulatedParts(r.Claims)
	w.exceptions(claims)
	w.confirmations(claims)
	w.liveRules(claims)
	return []byte(w.String())
}

// A claimsWriter builds the text of CLAIMS.md.
type claimsWriter struct {
	strings.Builder
	out   string            // the folder to which links are relative
	links map[string]string // path of each scenario's file, by the scenario's name
}

func (w *claimsWriter) link(p *Part) string {
	if w.links[p.Scenario] == "" { // Outside a clone, a scenario that has not run has no file.
		return escape.Markdown(p.Scenario)
	}
	return fmt.Sprintf("[%s](%s)", escape.Markdown(p.Scenario), w.links[p.Scenario])
}

// verdictsPage returns a link to the manual's page on verdicts. Outside a clone, it returns the command that prints
// the page.
func (r *Report) verdictsPage(out string) string {
	page := filepath.Join(filepath.Dir(r.files), "docs", "verdicts.md")
	if _, err := os.Stat(page); err != nil {
		return "`raftzab manual verdicts`"
	}
	return "[Verdicts](" + linkTo(out, page) + ")"
}

// sourceOf returns the path of a scenario's file. If the file is not found, it returns the manifest, which
// contains the text of the file, or "" if the scenario has not run.
func (r *Report) sourceOf(s *Scenario) string {
	paths := []string{filepath.Join(r.files, s.Name+".toml")}
	if s.Data != nil && (s.Data.Run.File != "" || !slices.Contains(raftzab.ScenarioNames(), s.Name)) {
		paths = slices.Insert(paths, 0, store.ScenarioFile(s.Data))
	}
	for _, path := range paths {
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	if s.Data == nil {
		return ""
	}
	return filepath.Join(s.dir, contents.Manifest)
}

// table writes a section with a table, unless there are no rows. The cells are Markdown.
func (w *claimsWriter) table(title, introduction string, header []string, rows [][]string) {
	if rows == nil {
		return
	}
	fmt.Fprintf(w, "\n## %s\n\n", title)
	if introduction != "" {
		w.WriteString(introduction + "\n\n")
	}
	fmt.Fprintf(w, "| %s |\n%s|\n", strings.Join(header, " | "), strings.Repeat("|---", len(header)))
	for _, row := range rows {
		fmt.Fprintf(w, "| %s |\n", strings.Join(row, " | "))
	}
}

func (w *claimsWriter) claimRow(c *Claim) []string {
	verdict := c.Status()
	if c.hasVerdict() {
		verdict = "**" + verdict + "**"
	}
	if c.Verdict == results.Refuted && slices.ContainsFunc(decidingParts(c.Parts), func(p Part) bool { return p.Verdict.Verdict != results.Refuted }) {
		verdict += " in one part"
	}
	if c.RestsOnUnconfirmed() {
		verdict += ", *unconfirmed*"
	}
	var evidence []string
	switch found := w.findings(c); {
	case found != nil:
		evidence = found
	case c.Main() != nil:
		evidence = append(evidence, w.evidence(c.Main()))
	default:
		for _, p := range c.Parts {
			evidence = append(evidence, w.evidence(&p))
		}
	}
	lines := []string{verdict}
	if published := publishedBeside(c); published != "" {
		lines = append(lines, "Reference: "+published+".")
	}
	for _, caveat := range c.But {
		lines = append(lines, escape.Markdown(caveat))
	}
	claim := []string{"**" + escape.Markdown(c.ID) + "** " + escape.Markdown(c.Says)}
	if c.hasFigure {
		picture := filepath.Join(c.illustrator.dir, "figures", illustrations[c.ID].figure+".png")
		claim = append(claim, "[Figure]("+linkTo(w.out, picture)+")")
	}
	if c.Story() != "" { // A clone has no page of the lab to which a link could lead.
		claim = append(claim, "Story: `raftzab lab --story "+c.Story()+"`")
	}
	return []string{tableCell(claim), tableCell(lines), tableCell(evidence)}
}

// findings returns a line for some of the rules on which the status of a claim without a verdict rests: the first rule, the
// main rules, and those that do not simply hold.
func (w *claimsWriter) findings(c *Claim) (lines []string) {
	if c.hasVerdict() {
		return nil
	}
	found, _ := c.evidence()
	for i, p := range found {
		if i == 0 || p.Main || p.Verdict.Verdict != results.Holds {
			lines = append(lines, outcomeOf(c, p)+": "+w.evidence(&p))
		}
	}
	return lines
}

// outcomeOf returns the verdict on a part. For a part without one, it returns the outcome in the smaller sample, or the reason.
func outcomeOf(c *Claim, p Part) string {
	if small := inSample(c, p); small != nil {
		return small.Verdict.Verdict + ", with fewer trials than the rule needs"
	}
	if p.Verdict.Verdict == results.NotMeasured {
		return "no verdict: " + escape.Markdown(p.Reason)
	}
	return p.Verdict.Verdict
}

// evidence returns the deciding number of a rule and the link to its scenario. The sentence of the rule
// comes first if the number has no description, or if the user wrote the rule.
func (w *claimsWriter) evidence(p *Part) string {
	if isOwnClaim(p.Claim) {
		return w.ownEvidence(p)
	}
	var words []string
	if p.Number == "" || !slices.Contains(raftzab.ScenarioNames(), p.Scenario) {
		words = append(words, escape.Markdown(p.Says))
	}
	if p.Main && len(p.Numbers) > 0 {
		words = append(words, decidingNumber(p))
	} else if text := analysis.Omissions(p.Numbers); text != "" {
		words = append(words, "("+text+")")
	}
	return strings.Join(append(words, "("+w.link(p)+")"), " ")
}

// simulatedParts lists the main rules that read our Zab in place of ZooKeeper.
func (w *claimsWriter) simulatedParts(claims []*Claim) {
	var rows [][]string
	for _, c := range claims {
		for _, p := range c.Parts {
			if p.Main && strings.Contains(p.Rule, "zab.") && !strings.Contains(p.Rule, "zookeeper.") {
				rows = append(rows, []string{escape.Markdown(c.ID), escape.Markdown(p.Says), outcomeOf(c, p), w.link(&p)})
			}
		}
	}
	w.table("Parts decided with our Zab", "Claims about ZooKeeper are normally decided on real servers, but no live trial covers these parts.", []string{"claim", "part", "verdict", "scenario"}, rows)
}

func (w *claimsWriter) exceptions(claims []*Claim) {
	var rows [][]string
	for _, c := range claims {
		for _, p := range c.Exceptions() {
			verdict := p.Verdict.Verdict
			if p.Limit != "" {
				verdict = "limit: " + escape.Markdown(p.Limit)
			}
			rows = append(rows, []string{escape.Markdown(c.ID), escape.Markdown(p.Says), verdict, w.link(&p)})
		}
	}
	w.table("Side rules that fail", "Side rules test a claim on our own implementations or under other simulated conditions. They do not affect its verdict.", []string{"claim", "rule", "verdict", "scenario"}, rows)
}

// confirmations counts the rules that ran with another seed, and lists those whose verdict changed.
func (w *claimsWriter) confirmations(claims []*Claim) {
	var rows [][]string
	confirmable := 0
	for _, c := range claims {
		for _, p := range c.Parts {
			is := c.Confirmed(p)
			if is == "" || is == results.Unconfirmable {
				continue
			}
			confirmable++
			if is != p.Verdict.Verdict {
				rows = append(rows, []string{escape.Markdown(c.ID), ruleText(&p), p.Verdict.Verdict, is, w.link(&p)})
			}
		}
	}
	summary := fmt.Sprintf("Rules on simulated trials were rerun with a different seed, and %d of %d kept their verdict.", confirmable-len(rows), confirmable)
	w.checkSection("Confirmation", summary, confirmable, []string{"claim", "rule", "verdict", "with another seed", "scenario"}, rows)
}

// checkSection is like table, but keeps the summary if rules were checked and none of them needs a row.
func (w *claimsWriter) checkSection(title, summary string, checked int, header []string, rows [][]string) {
	if rows == nil && checked > 0 {
		fmt.Fprintf(w, "\n## %s\n\n%s\n", title, summary)
	}
	w.table(title, summary, header, rows)
}

// liveRules lists the rules that rest on live trials, and says which of them are unconfirmed.
func (w *claimsWriter) liveRules(claims []*Claim) {
	var rows [][]string
	total := 0
	for _, c := range claims {
		for _, p := range c.Parts {
			if !c.restsOnLiveTrials(p) {
				continue
			}
			total++
			if c.Unconfirmed(p) {
				rows = append(rows, []string{escape.Markdown(c.ID), ruleText(&p), w.link(&p)})
			}
		}
	}
	summary := fmt.Sprintf("A rule on live trials counts as confirmed only if the results record that it was written before them. "+
		"Unconfirmed rules: %d of %d.", len(rows), total)
	w.checkSection("Rules on live trials", summary, total, []string{"claim", "unconfirmed rule", "scenario"}, rows)
}

func ruleText(p *Part) string {
	if p.Main {
		return "Main rule: " + escape.Markdown(p.Says)
	}
	return escape.Markdown(p.Says)
}

// decidingNumber formats the first number of a part. The number is labelled with its description, or with its
// expression if there is no description.
func decidingNumber(m *Part) string {
	n := m.Numbers[0]
	of := escape.Markdown(cmp.Or(m.Number, n.Of))
	if m.Number == "" && !strings.ContainsAny(n.Of, "`|") {
		of = "`" + escape.Line(n.Of) + "`"
	}
	t := estimate.OfEvidence(&n).Texts()
	text := strings.TrimSpace(fmt.Sprintf("%s: **%s** %s", of, t.Value, t.Brackets()))
	return analysis.Warned(text, analysis.Omissions(m.Numbers))
}

// linkTo returns the address of a file, for a link in a page in the given folder.
func linkTo(folder, path string) string {
	a, err1 := filepath.Abs(folder)
	b, err2 := filepath.Abs(path)
	rel, err3 := filepath.Rel(a, b)
	if errors.Join(err1, err2, err3) != nil { // For example, the folders are on different drives.
		rel = b
	}
	parts := strings.Split(filepath.ToSlash(rel), "/")
	for i := range parts {
		parts[i] = strings.ReplaceAll(url.QueryEscape(parts[i]), "+", "%20")
	}
	return strings.Join(parts, "/")
}

// tableCell joins several lines into one Markdown table cell.
func tableCell(list []string) string { return strings.Join(list, "<br>") }

// productVersions returns a sentence with the versions of all live products. It returns "" if the results have no
// live products.
func (r *Report) productVersions() string {
	var all []figure.Measured
	for _, c := range r.allClaims() {
		for _, s := range c.By {
			if s.Data != nil {
				all = append(all, figure.MeasuredIn(s.Data, nil)...)
			}
		}
	}
	names := figure.Products(all)
	if names == nil {
		return ""
	}
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) })
	return " Live results use these versions: " + escape.Markdown(strings.Join(names, ", ")) + "."
}
