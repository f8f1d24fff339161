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

// countLeadingTabs returns how many tabs fit before the last one. If they do not all fit, the last place has room for any title.
func countLeadingTabs(width int) int {
	widths, total := make([]int, len(Tabs)), 0
	for i := range Tabs {
		widths[i] = tabLabel(i, Tabs[i].Tab, false).Width()
		total += widths[i]
	}
	if total <= width {
		return len(Tabs) - 1
	}

	room := width - slices.Max(widths)
	for i, w := range widths {
		if room -= w; room < 0 {
			return i
		}
	}
	return len(Tabs) - 1
}

// hiddenTabs returns the tabs without room, for the list of the last tab.
func hiddenTabs(d *contract.Data) (hidden []manage.Tab) {
	for i := countLeadingTabs(d.Columns); i < len(Tabs)-1; i++ {
		t := &Tabs[i]
		hidden = append(hidden, manage.Tab{Screen: t.Name, Key: TabKey(i), Title: t.TabTitle(d.Snapshot), Does: t.Command.Does})
	}
	return hidden
}

// DrawTabs draws the tabs that fit. The last place leads to the others, or shows the one of them that is open.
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
	switch at := slices.IndexFunc(Tabs, func(t Row) bool { return t.Name == open }); {
	case leading == last:
		draw(last, Tabs[last].Tab)
	case leading <= at && at < last:
		draw(at, Tabs[at].TabTitle(cluster))
	default:
		draw(last, manage.MoreTitle)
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
