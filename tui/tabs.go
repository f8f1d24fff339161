package tui

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/manage"
	"kdrill/tui/widgets/ui"
)

// countLeadingTabs returns how many tabs fit before the last one. If they do not all fit, the last place has room for any title.
func countLeadingTabs(width int) int {
	widths, total := make([]int, len(tabs)), 0
	for i := range tabs {
		widths[i] = tabLabel(i, tabs[i].tab, false).Width()
		total += widths[i]
	}
	if total <= width {
		return len(tabs) - 1
	}

	room := width - slices.Max(widths)
	for i, w := range widths {
		if room -= w; room < 0 {
			return i
		}
	}
	return len(tabs) - 1
}

// hiddenTabs returns the tabs without room, for the list of the last tab.
func hiddenTabs(d *contract.Data) (hidden []manage.Tab) {
	for i := countLeadingTabs(d.Columns); i < len(tabs)-1; i++ {
		t := &tabs[i]
		hidden = append(hidden, manage.Tab{Screen: t.name, Key: tabKey(i), Title: t.tabTitle(d.Snapshot), Does: t.command.does})
	}
	return hidden
}

// drawTabs draws the tabs that fit. The last place leads to the others, or shows the one of them that is open.
func drawTabs(cluster *admin.Snapshot, a ui.Area, open ui.ScreenName) string {
	var b strings.Builder
	width := 0
	draw := func(i int, title string) {
		label := tabLabel(i, title, tabs[i].name == open)
		click := func() []ui.Request { return []ui.Request{ui.Open{Screen: tabs[i].name}} }
		b.WriteString(a.Clickable(label.Render(a.Theme, label.Width()), click))
		width += label.Width()
	}

	leading, last := countLeadingTabs(a.Width), len(tabs)-1
	for i := range leading {
		draw(i, tabs[i].tabTitle(cluster))
	}
	switch at := slices.IndexFunc(tabs, func(t screenRow) bool { return t.name == open }); {
	case leading == last:
		draw(last, tabs[last].tab)
	case leading <= at && at < last:
		draw(at, tabs[at].tabTitle(cluster))
	default:
		draw(last, manage.MoreTitle)
	}
	return b.String() + ui.Line{}.Render(a.Theme, a.Width-width)
}

func tabLabel(i int, title string, isOpen bool) ui.Line {
	key := " " + ui.KeyFor(tabKey(i))
	if isOpen {
		return ui.Styled(themes.Flash, key+" "+title+" ")
	}
	return ui.Styled(themes.Faint, key).Dim(" " + title + " ")
}
