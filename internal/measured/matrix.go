package measured

import (
	"cmp"
	"slices"
	"strings"
)

// parseMatrices returns the cells of one or more matrices. A row starts with the source region. The
// destinations are in the nearest header above the row.
func (t *table) parseMatrices(regions []string) ([]link, error) {
	wanted := func(name string) bool {
		return slices.ContainsFunc(regions, func(r string) bool { return strings.EqualFold(r, name) })
	}
	sources := map[string]bool{}
	for _, r := range t.rows {
		if !r.comment && slices.ContainsFunc(r.cells[1:], startsLikeTime) {
			sources[r.cells[0]] = true
		}
	}
	var (
		links          []link
		header         row
		titles, corner meaning
		numbers        tally
	)
	isUnused := func() bool { return len(links) == 0 || links[len(links)-1].line < header.line }
	for i, r := range t.rows {
		values := r.cells[1:]
		hasNames := slices.ContainsFunc(values, func(s string) bool { return !isMissing(s) })
		switch {
		case r.comment && !(len(links) == 0 && slices.ContainsFunc(values, wanted)):
			titles = titles.withTitle(r.words())
		case r.header, slices.ContainsFunc(values, wanted) && !wanted(r.cells[0]),
			hasNames && !slices.ContainsFunc(values, startsLikeTime) && (!wanted(r.cells[0]) || slices.ContainsFunc(values, wanted)):
			if header.cells != nil && isUnused() { // that header was a title
				titles = titles.withTitle(header.words())
			}
			header = r
			if (sources[r.cells[0]] || wanted(r.cells[0])) && !slices.Contains(values, r.cells[0]) && t.hasWiderRow(i) { // the corner is missing
				header.cells = append([]string{""}, r.cells...)
			}
			name := header.cells[0]
			if !hasNames || strings.ContainsAny(name, "/\\") && unitsIn(name, true) == nil { // "us\eu"
				name = ""
			}
			var err error
			corner, err = t.withHeader(titles, cell{name, r.line})
			if err != nil {
				return nil, err
			}
		case len(values) == 0 && !wanted(r.cells[0]), header.cells == nil:
			titles = titles.withTitle(r.words())
			if slices.ContainsFunc(values, startsLikeTime) {
				numbers.add(r.line, r.text)
			}
		default:
			if len(r.cells) > len(header.cells) || t.separator == ' ' && len(r.cells) < len(header.cells) {
				err := t.ambiguity(r.line, "has %d columns, but the header in line %d has %d; write one cell for each region, and put a number with a comma into quotes", len(r.cells), header.line, len(header.cells))
				if err != nil {
					return nil, err
				}
			}
			width := min(len(header.cells), max(2, len(r.cells)))
			if isUnused() { // each region of the header gets a link, even if it has no time
				width = len(header.cells)
			}
			for j, to := range header.cells[1:width] {
				l := link{r.cells[0], to, cell{r.at(j + 1), r.line}, corner}
				if strings.HasSuffix(to, ")") || strings.HasSuffix(to, "]") {
					if units := unitsIn(to[max(0, strings.LastIndexAny(to, "([")):], false); units != nil && !strings.HasSuffix(to, "(us)") {
						l.unit = units[0]
					}
				}
				links = append(links, l)
			}
		}
	}
	if numbers.n > 0 && links != nil {
		t.warn("has numbers above its header, which are not used: %v", numbers)
	}
	t.applyFooter(links)
	return links, nil
}

// startsLikeTime reports whether a cell is a time, perhaps with a remark or a mistake.
func startsLikeTime(s string) bool {
	s = cellRemark.ReplaceAllString(s, "")
	return isValue(s) || damagedNumber.MatchString(s)
}

// hasWiderRow reports whether a row of the matrix below the i-th row has more cells than that row.
func (t *table) hasWiderRow(i int) bool {
	for _, r := range t.rows[i+1:] {
		if r.comment || r.header || len(r.cells) > 1 && !slices.ContainsFunc(r.cells[1:], startsLikeTime) && !isMissing(r.cells[1]) {
			break
		}
		if len(r.cells) > len(t.rows[i].cells) {
			return true
		}
	}
	return false
}

// applyFooter applies a note below the last time, such as "All times in seconds", to the links that lack this
// information.
func (t *table) applyFooter(links []link) {
	var footer meaning
	for _, r := range t.rows {
		if len(links) > 0 && r.line > links[len(links)-1].line && (len(r.cells) == 1 || !slices.ContainsFunc(r.cells, startsLikeTime)) {
			footer = footer.withTitle(r.words())
		}
	}
	for i, l := range links {
		links[i].meaning = meaning{cmp.Or(l.unit, footer.unit), cmp.Or(l.path, footer.path)}
	}
}
