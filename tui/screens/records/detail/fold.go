package detail

import (
	"slices"
	"strings"

	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// outline is indented JSON with its objects and arrays.
type outline struct {
	rows   []string
	end    []int // for a row that opens an object or an array, the row that closes it; otherwise 0
	width  int
	isOpen map[int]bool
}

func newOutline(text string, width int) outline {
	o := outline{rows: strings.Split(text, "\n"), width: width, isOpen: map[int]bool{}}
	o.end = make([]int, len(o.rows))
	var opened []int
	for i, row := range o.rows {
		row = strings.TrimSuffix(strings.TrimLeft(row, " "), ",")
		if last := len(opened) - 1; last >= 0 && (row == "}" || row == "]") {
			o.end[opened[last]], opened = i, opened[:last]
		} else if strings.HasSuffix(row, "{") || strings.HasSuffix(row, "[") {
			opened = append(opened, i)
		}
	}
	return o
}

// members returns the first rows of the values in a range of rows.
func (o outline) members(from, to int) (first []int) {
	for i := from; i < to; i = max(i, o.end[i]) + 1 {
		first = append(first, i)
	}
	return first
}

// oneLine returns the value that begins in a row, or "" if it is wider than a line.
func (o outline) oneLine(at int) string {
	line := o.rows[at]
	for i := at + 1; i <= o.end[at]; i++ {
		if strings.HasSuffix(line, ",") {
			line += " "
		}
		if line += strings.TrimLeft(o.rows[i], " "); ui.Cut(line, o.width, false) != line {
			return ""
		}
	}
	return line
}

// fold shortens indented JSON to the height of the page, and returns the number of folded objects and arrays. Small ones get a single
// line. The others open from the outside in while they have room. The outermost one is always open, and so is each one with a match.
func (p page) fold(text string) (_ string, folded int) {
	if strings.Count(text, "\n") < p.height {
		return text, 0
	}
	o := newOutline(text, p.width-2)
	matches := p.matchesBefore(o.rows)
	queue := o.members(0, len(o.rows))
	for lines := len(queue); len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if o.end[at] == 0 || (at > 0 && o.oneLine(at) != "") {
			continue
		}
		members := o.members(at+1, o.end[at])
		if at == 0 || p.unfolded || lines+len(members) < p.height || matches[o.end[at]] > matches[at+1] {
			o.isOpen[at], lines, queue = true, lines+len(members)+1, append(queue, members...)
		}
	}
	return o.join()
}

// matchesBefore returns for each row how many earlier rows have a match. So a row is searched once, and not for each object around it.
func (p page) matchesBefore(rows []string) []int {
	counts := make([]int, len(rows)+1)
	for i, row := range rows {
		counts[i+1] = counts[i]
		row = strings.TrimLeft(row, " ")
		if slices.ContainsFunc(p.filters, func(f filter.Filter) bool { return len(f.Places("value", row)) > 0 }) {
			counts[i+1]++
		}
	}
	return counts
}

func (o outline) join() (text string, folded int) {
	var shown []string
	for i := 0; i < len(o.rows); i++ {
		row := o.rows[i]
		if o.end[i] > 0 && !o.isOpen[i] {
			if row = o.oneLine(i); row == "" {
				row = o.summary(i)
				folded++
			}
			i = o.end[i]
		}
		shown = append(shown, row)
	}
	return strings.Join(shown, "\n"), folded
}

// summary returns the row of a folded object or array. Its sign takes the end of the indent.
func (o outline) summary(at int) string {
	row, member := o.rows[at], "field"
	if strings.HasSuffix(row, "[") {
		member = "item"
	}
	head := strings.TrimLeft(row, " ")
	count := human.Plural(len(o.members(at+1, o.end[at])), member)
	return ui.Spaces(len(row)-len(head)-2) + themes.Folded + " " + head + count + strings.TrimLeft(o.rows[o.end[at]], " ")
}
