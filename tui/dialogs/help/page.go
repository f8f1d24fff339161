package help

import (
	"slices"
	"strings"

	"kdrill/themes"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

const (
	pageKeyWidth = 8
	pageColumn   = pageKeyWidth + 29
)

// page returns the first page of help: the keys for the screen's job, and those that work everywhere.
func (h *help) page(width int) (lines []ui.Line) {
	if len(h.sections) == 0 {
		lines = h.fewKeys(width)
	}
	columns := min(max(width/pageColumn, 1), 2)
	for band := range slices.Chunk(h.sections, columns) {
		lines = append(append(lines, h.sideBySide(band)...), nil)
	}

	common := []screens.Section{screens.Everywhere}
	if half := len(screens.Everywhere.Entries) / 2; columns > 1 {
		all := screens.Everywhere
		common = []screens.Section{{Title: all.Title, Entries: all.Entries[:half]}, {Entries: all.Entries[half:]}}
	}
	lines = append(lines, h.sideBySide(common)...)
	lines[0] = lines[0].Gap(width - lines[0].Width()) // every page has the same width
	return lines
}

// fewKeys describes all actions of a screen without a guide.
func (h *help) fewKeys(width int) (lines []ui.Line) {
	for _, k := range h.keys[:h.ofScreen] {
		if k.Keys == "" {
			k.Keys = "x"
		}
		lines = append(lines, describe(k, width)...)
	}
	if filter, _ := ui.Find(h.keys, "/"); filter.Not == "" {
		lines = append(lines, describe(ui.Key{Keys: "/", Does: "filter"}, width)...)
	}
	if len(lines) == 0 {
		return nil
	}
	return slices.Concat([]ui.Line{ui.Styled(themes.Strong, "Here")}, lines, []ui.Line{nil})
}

func (h *help) sideBySide(band []screens.Section) (lines []ui.Line) {
	for column, s := range band {
		side := []ui.Line{ui.Styled(themes.Strong, s.Title)}
		for _, e := range s.Entries {
			side = append(side, h.entryLine(e))
		}
		for y, line := range side {
			if y == len(lines) {
				lines = append(lines, nil)
			}
			lines[y] = append(lines[y].Gap(column*pageColumn-lines[y].Width()), line...)
		}
	}
	return lines
}

var arrows = strings.NewReplacer("left", "←", "right", "→")

// entryLine draws an entry. It is faint if none of its keys can act now.
func (h *help) entryLine(e screens.Entry) ui.Line {
	keys := arrows.Replace(ui.KeyFor(e.Keys))
	if e.Keys == screens.TabKey(0) {
		keys += " to " + ui.KeyFor(screens.TabKey(len(screens.Tabs)-1))
	}

	keyRole, role := themes.Key, themes.Text
	if !slices.ContainsFunc(strings.Fields(e.Keys), h.canAct) {
		keyRole, role = themes.Faint, themes.Faint
	}
	return ui.Styled(keyRole, keys).Gap(max(pageKeyWidth-ui.Width(keys), 1)).Add(role, e.Text)
}

func (h *help) canAct(name string) bool {
	k, exists := ui.Find(h.keys, name)
	return exists && k.Not == ""
}
