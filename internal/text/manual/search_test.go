package manual

import (
	"strings"
	"testing"
)

func TestTheGlossaryFindsEachTermOfACell(t *testing.T) {
	glossary := parse("glossary.md", []byte("# Glossary\n\n| term | meaning |\n|---|---|\n| stale read | a |\n| read | b |\n"+
		"| term, `epoch` | c |\n| crash | d |\n| latency | e |\n| it | f |\n| [delay](scenarios.md) | g |\n"))
	for query, want := range map[string]string{
		"read": "b", "Stale Reads": "a", "stale": "a", "epochs": "c", "term": "c", "crashes": "d", "latencies": "e",
		"delays": "g", "its": "", "meaning": "", "scenarios": "",
	} {
		got := ""
		for _, e := range findTerms(glossary, phraseOf(query)) {
			got += e.Meaning
		}
		if got != want {
			t.Errorf("%q finds the meanings %q, want %q", query, got, want)
		}
	}
}

const samplePage = "# Page\n\nNothing is here. Live jobs go out of order.\n\n" +
	"## `[network]`\n\nSee network.loss below.\n\n| key | meaning |\n|---|---|\n| `loss` | share of lost packets |\n\n" +
	"## run\n\nUse `--out` often.\n\n- `--out folder`: for the results\n\n" +
	"```\nrun --live-jobs 2\nrun --force\n{\"data\":1}\n```\n\n![A diagram](a.png)\n"

func TestASectionShowsItsBestPassage(t *testing.T) {
	for query, want := range map[string]string{
		"ORDER":        "Page: Live jobs go out of order.",
		"order job":    "Page: Live jobs go out of order.",
		"network.loss": "[network]: loss | share of lost packets",
		"--out":        "run: `--out folder`: for the results",
		"--live-jobs":  "run: run --live-jobs 2",
		"--results":    "",
		"nothing live": "",
		"diagram":      "",
		"data":         "",
	} {
		got := ""
		for _, hit := range findSections("page", parse("page.md", []byte(samplePage)), phraseOf(query)) {
			got += hit.Heading + ": " + hit.Text
		}
		if got != want {
			t.Errorf("%q finds %q, want %q", query, got, want)
		}
	}
}

func TestADescriptionRanksAboveAMention(t *testing.T) {
	hits := Search("network.rto_min").Hits
	if len(hits) == 0 || hits[0].Page != "keys" || !strings.HasPrefix(hits[0].Text, "rto_min | ") {
		t.Errorf("the first hit is not the key's row in the reference: %+v", hits)
	}
}

func TestAQueryWithoutWordsFindsNothing(t *testing.T) {
	for _, query := range []string{"", " ", "--", "(*"} {
		if found := Search(query); found.Terms != nil || found.Hits != nil {
			t.Errorf("%q finds %d terms and %d sections, want none", query, len(found.Terms), len(found.Hits))
		}
	}
}

func TestAnExcerptKeepsTheQuery(t *testing.T) {
	filler := strings.Repeat("other words ", 40)
	for _, text := range []string{"needle " + filler, filler + "needle " + filler, filler + "needle"} {
		got := excerpt(text, phrase{"needle"})
		if !strings.Contains(got, "needle") || !strings.Contains(got, "...") || len(got) > 180 {
			t.Errorf("the excerpt is %q, want a short one with the needle and dots", got)
		}
	}
}

func TestTheQuickFilterKeepsAllFormsOfAWord(t *testing.T) {
	for _, forms := range [][2]string{{"entry", "Entries"}, {"key", "keys"}, {"loss", "losses"}, {"vote", "votes"}} {
		if !phraseOf(forms[0]).mayBeIn(forms[1]) || !phraseOf(forms[1]).mayBeIn(forms[0]) {
			t.Errorf("a search for one of %q misses the other", forms)
		}
	}
}
