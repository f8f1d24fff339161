package ui

import (
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/human"
	"kdrill/themes"
)

// Menu is a list of choices. Their keys are its own, unless it is the menu of a screen.
type Menu struct {
	Title string
	Items []Key

	at         int
	isOfScreen bool
	hidden     []Key // the actions of the screen that cannot act now
}

// NewMenu returns a menu of choices. It also lists those that are not possible, with the reason.
func NewMenu(title string, choices []Key) *Menu { return &Menu{Title: title, Items: choices} }

// ScreenMenu returns the menu of the actions of a screen that are possible now. Those without a key come first, since the
// others need no menu.
func ScreenMenu(title string, keys []Key) *Menu {
	m := &Menu{Title: title, isOfScreen: true}
	var withKey []Key
	for _, k := range keys {
		switch {
		case k.Task == Navigating || k.Does == "":
		case k.Not != "":
			m.hidden = append(m.hidden, k)
		case k.Keys == "":
			m.Items = append(m.Items, k)
		default:
			withKey = append(withKey, k)
		}
	}
	m.Items = append(m.Items, withKey...)
	m.at = slices.IndexFunc(m.Items, func(k Key) bool { return !k.Destroys && !k.Has("D") })
	return m
}

// Press implements Overlay. The key of an item chooses it, too.
func (m *Menu) Press(k tea.KeyPressMsg) (bool, []Request) {
	if item, ok := Find(m.Items, KeyName(k)); ok && !m.isOfScreen {
		return true, m.own(item).Press()
	}
	name := Meant(k)
	switch name {
	case "esc", "q", "x":
		return true, nil
	case "j", "down":
		m.at = max(0, min(m.at+1, len(m.Items)-1))
		return false, nil
	case "k", "up":
		m.at = max(m.at-1, 0)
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
	room := max(1, f.Height-8)
	from := max(0, min(m.at-room+1, len(m.Items)-room))
	width := 7
	for _, item := range m.Items {
		width = max(width, Width(m.own(item).Shown())+1)
	}
	var lines []Line
	for i, item := range m.Items[from:min(from+room, len(m.Items))] {
		line := Line{}.Text("  ")
		role := themes.Text
		if from+i == m.at {
			line, role = Line{}.Add(themes.Accent, "> "), themes.Strong
		}
		if item.Not != "" {
			role = themes.Faint
		}
		line = line.Add(themes.Key, Fit(m.own(item).Shown(), width, false)).Add(role, item.Does)
		lines = append(lines, line)
	}
	title := Styled(themes.Strong, m.Title)
	if below := len(m.Items) - from - room; below > 0 {
		title = title.Dim("  " + human.More(below, "") + " below")
	}
	return Box{Title: title, Lines: slices.Concat(lines, m.reason(f), m.hiddenNote())}
}

// hiddenNote counts the hidden actions.
func (m *Menu) hiddenNote() []Line {
	switch {
	case len(m.hidden) > 0:
		text := Keyed(" more cannot act now. The command line ({:}) says why.")
		return []Line{Styled(themes.Faint, "  "+strconv.Itoa(len(m.hidden))+text)}
	case len(m.Items) == 0:
		return []Line{Styled(themes.Faint, "  This screen has no actions.")}
	}
	return nil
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
	return []Key{{Keys: "enter", Hint: "run it"}, m.moveHint("j", "down"), m.moveHint("k", "up"), {Keys: "esc", Hint: "close"}}
}

// moveHint names the arrow if the user's key for it chooses an item here.
func (m *Menu) moveHint(key, arrow string) Key {
	if _, isTaken := Find(m.Items, KeyFor(key)); isTaken && !m.isOfScreen {
		key = arrow
	}
	return Key{Keys: key, Hint: arrow}
}
