package screens

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/manage"
	"kdrill/tui/widgets/ui"
)

// maxLeadingTabs leaves the drills and the clients to the last tab at every width, because most users need the others.
const maxLeadingTabs = 7

// countLeadingTabs returns how many tabs stand before the last place, which has room for any title.
func countLeadingTabs(width int) int {
	widths := make([]int, len(Tabs))
	for i := range Tabs {
		widths[i] = tabLabel(i, Tabs[i].Tab, false).Width()
	}

	room := width - slices.Max(widths)
	for i, w := range widths[:maxLeadingTabs] {
		if room -= w; room < 0 {
			return i
		}
	}
	return maxLeadingTabs
}

// hiddenTabs returns the tabs that the bar leaves out, for the list of the last tab.
func hiddenTabs(d *contract.Data) (hidden []manage.Tab) {
	for i := countLeadingTabs(d.Columns); i < len(Tabs)-1; i++ {
		t := &Tabs[i]
		hidden = append(hidden, manage.Tab{Screen: t.Name, Key: TabKey(i), Title: t.TabTitle(d.Snapshot), Does: t.Command.Does})
	}
	return hidden
}

// DrawTabs draws the leading tabs, the open one, and the last one if it still fits.
func DrawTabs(cluster *admin.Snapshot, a ui.Area, open ui.ScreenName) string {
	var b strings.Builder
	width := 0
	draw := func(i int, title string) {
		label := tabLabel(i, title, Tabs[i].Name == open)
		click := func() []ui.Request { return []ui.Request{ui.Open{Screen: Tabs[i].Name}} }
		b.WriteString(a.Clickable(label.Render(a.Theme, label.Width()), click))
		width += label.Width()
	}

	leading, last := countLeadingTabs(a.Width), len(Tabs)-1
	for i := range leading {
		draw(i, Tabs[i].TabTitle(cluster))
	}
	if at := slices.IndexFunc(Tabs, func(t Row) bool { return t.Name == open }); leading <= at && at < last {
		draw(at, Tabs[at].TabTitle(cluster))
	}
	if width+tabLabel(last, Tabs[last].Tab, false).Width() <= a.Width {
		draw(last, Tabs[last].Tab)
	}
	return b.String() + ui.Line{}.Render(a.Theme, a.Width-width)
}

func tabLabel(i int, title string, isOpen bool) ui.Line {
	key := " " + ui.KeyFor(TabKey(i))
	if isOpen {
		return ui.Styled(themes.Flash, key+" "+title+" ")
	}
	return ui.Styled(themes.Faint, key).Dim(" " + title + " ")
}
