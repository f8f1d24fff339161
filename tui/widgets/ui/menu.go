package ui

import (
	"cmp"
	"slices"
	"unicode"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/human"
	"kdrill/themes"
)

// Menu is a list of choices. Their keys are its own, unless it is the menu of a screen.
type Menu struct {
	Title string
	Items []Key
	// OnDigit takes a digit that no item has, as the beginning of a number. It may be nil.
	OnDigit func(digit string) []Request

	at         int
	isOfScreen bool
	hidden     []Key // the actions of the screen that cannot act now, and its filter
}

// NewMenu returns a menu of choices. It also lists those that are not possible, with the reason.
func NewMenu(title string, choices []Key) *Menu { return &Menu{Title: title, Items: choices} }

// ScreenMenu returns the menu of the actions of a screen that are possible now, grouped by task. In each group, those without a key
// come first, since the others need no menu.
func ScreenMenu(title string, keys []Key) *Menu {
	m := &Menu{Title: title, isOfScreen: true}
	for _, k := range keys {
		switch {
		case k.Has("/"): // otherwise the letters of a search would run actions
			m.hidden = append(m.hidden, k)
		case k.Task == Navigating || k.Does == "":
		case k.Not != "":
			m.hidden = append(m.hidden, k)
		default:
			m.Items = append(m.Items, k)
		}
	}
	order := []Task{Looking, Changing, Rehearsing, Handling}
	if slices.ContainsFunc(m.Items, func(k Key) bool { return k.Has("R") }) { // the selection is a node
		order = []Task{Rehearsing, Looking, Changing, Handling}
	}
	slices.SortStableFunc(m.Items, func(a, b Key) int {
		return cmp.Or(slices.Index(order, a.Task)-slices.Index(order, b.Task), min(len(a.Keys), 1)-min(len(b.Keys), 1))
	})
	m.at = slices.IndexFunc(m.Items, func(k Key) bool { return !k.Destroys && !k.Has("D") })
	return m
}

// Press implements Overlay. The key of an item chooses it, too.
func (m *Menu) Press(k tea.KeyPressMsg) (bool, []Request) {
	if item, ok := Find(m.Items, KeyName(k)); ok && !m.isOfScreen {
		return true, m.own(item).Press()
	}
	if m.OnDigit != nil && len(k.Text) == 1 && unicode.IsDigit(rune(k.Text[0])) {
		return true, m.OnDigit(k.Text)
	}

	name := Meant(k)
	if _, isTaken := Find(m.Items, name); !isTaken { // as in a table
		name = cmp.Or(map[string]string{"g": "home", "G": "end"}[name], name)
	}
	switch name {
	case "esc", "q", "x":
		return true, nil
	case "j", "down":
		m.at = max(0, min(m.at+1, len(m.Items)-1))
		return false, nil
	case "k", "up":
		m.at = max(m.at-1, 0)
		return false, nil
	case "home", "pgup":
		m.at = 0
		return false, nil
	case "end", "pgdown":
		m.at = max(0, len(m.Items)-1)
		return false, nil
	case "enter":
		if len(m.Items) == 0 || m.at < 0 {
			return true, nil
		}
		return true, m.own(m.Items[m.at]).Press()
	}
	if item, ok := Find(slices.Concat(m.Items, m.hidden), name); ok && m.isOfScreen {
		return true, item.Press()
	}
	return false, nil
}

func (m *Menu) own(item Key) Key {
	item.Own = !m.isOfScreen
	return item
}

// Box implements Overlay.
func (m *Menu) Box(f Area) Box {
	const minRows = 16
	const around = Border + 1 // with the footer
	notes := m.reason(f)
	lines, selected := m.lines()
	room := max(1, min(f.Height-around-len(notes), max(f.Height*3/5, minRows)))
	from := max(0, min(selected-room+1, len(lines)-room))

	title := Styled(themes.Strong, m.Title)
	if below := len(lines) - from - room; below > 0 {
		title = title.Dim("  " + human.More(below, "") + " below")
	}
	shown := lines[from:min(from+room, len(lines))]
	widest := slices.MaxFunc(lines, func(a, b Line) int { return a.Width() - b.Width() }).Width()
	shown[0] = shown[0].Gap(min(widest, f.Width-BoxMargins) - shown[0].Width()) // so that scrolling moves no border
	return Box{Title: title, Lines: slices.Concat(shown, notes)}
}

// lines returns the items with the headings of their groups, and the index of the selected line.
func (m *Menu) lines() (lines []Line, selected int) {
	if len(m.Items) == 0 {
		return []Line{Styled(themes.Faint, "  No action is possible here.")}, 0
	}
	width := 7
	for _, item := range m.Items {
		width = max(width, Width(m.own(item).Shown())+1)
	}

	hasGroups := m.isOfScreen && m.Items[0].Task != m.Items[len(m.Items)-1].Task
	for i, item := range m.Items {
		if hasGroups && (i == 0 || item.Task != m.Items[i-1].Task) {
			lines = append(lines, Styled(themes.Accent, item.Task.String()))
		}
		line, role := Line{}.Text("  "), themes.Text
		if i == m.at {
			line, role, selected = Line{}.Add(themes.Accent, "> "), themes.Strong, len(lines)
		}
		if item.Not != "" {
			role = themes.Faint
		}
		lines = append(lines, line.Add(themes.Key, Fit(m.own(item).Shown(), width, false)).Add(role, item.Does))
	}
	return lines, selected
}

// reason returns why the selected item has no effect. Its size is the same for all items, so that the menu stays in place.
func (m *Menu) reason(f Area) []Line {
	const leastWidth, keyWidth = 50, 9
	width := leastWidth
	for _, item := range m.Items {
		width = max(width, keyWidth+Width(item.Does))
	}
	width = min(width, f.Width-2*boxMargin)
	var lines []Line
	for i, item := range m.Items {
		wrapped := Wrap(themes.Warn, item.Not, width)
		for len(lines) < len(wrapped) {
			lines = append(lines, Line{}.Gap(width))
		}
		for y := 0; i == m.at && y < len(wrapped); y++ {
			lines[y] = wrapped[y].Gap(width - wrapped[y].Width())
		}
	}
	return lines
}

// Keys implements Overlay.
func (m *Menu) Keys() []Key {
	return []Key{{Keys: "enter", Hint: "select"}, m.moveHint("j", "down"), m.moveHint("k", "up"), {Keys: "esc", Hint: "close"}}
}

// moveHint names the arrow if the user's key for it chooses an item here.
func (m *Menu) moveHint(key, arrow string) Key {
	if _, isTaken := Find(m.Items, KeyFor(key)); isTaken && !m.isOfScreen {
		key = arrow
	}
	return Key{Keys: key, Hint: arrow}
}
