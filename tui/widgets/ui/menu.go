package ui

import (
	"cmp"
	"slices"
	"strings"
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
	typed      string // in a list of names
	all        []Key  // that list without its filter
	isOfScreen bool
	hidden     []Key // the actions of the screen that cannot act now, and its filter
}

// NewMenu returns a menu of choices. It also lists those that are not possible, with the reason.
func NewMenu(title string, choices []Key) *Menu { return &Menu{Title: title, Items: choices} }

// byNeed has the keys in the order of how often their actions are needed. noKey stands for the actions that only the menu has.
var byNeed = strings.Fields("enter t p n a e c f + l v d A * J L w space = F " + noKey + " K P X R I m E W")

const noKey = "(menu)"

// need returns the place of an action in a menu. The keys of first precede all others, and what destroys comes last.
func need(k Key, first []string) int {
	order := slices.Concat(first, byNeed)
	switch at := slices.Index(order, cmp.Or(k.first(), noKey)); {
	case k.Destroys || k.Has("D"):
		return len(order) + 1
	case at < 0:
		return len(order)
	default:
		return at
	}
}

// ScreenMenu returns the menu of the actions of a screen that are possible now, the most needed ones first. first has the keys that
// this screen needs more often than others do, separated by spaces.
func ScreenMenu(title string, keys []Key, first string) *Menu {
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
	leading := strings.Fields(first)
	slices.SortStableFunc(m.Items, func(a, b Key) int { return need(a, leading) - need(b, leading) })
	m.at = slices.IndexFunc(m.Items, func(k Key) bool { return !k.Destroys && !k.Has("D") })
	return m
}

// Press implements Overlay. The key of an item chooses it, too.
func (m *Menu) Press(k tea.KeyPressMsg) (bool, []Request) {
	if m.filter(k) {
		return false, nil
	}
	return m.choose(k)
}

// listsNames reports whether no item has a key. Typing then filters them.
func (m *Menu) listsNames() bool {
	return !m.isOfScreen && !slices.ContainsFunc(m.Items, func(k Key) bool { return k.Keys != "" })
}

// filter reports whether a key belongs to a typed name. It ignores a letter that would leave no item.
func (m *Menu) filter(k tea.KeyPressMsg) bool {
	typed := m.typed + k.Text
	if k.Code == tea.KeyBackspace {
		typed = ""
	}
	if !m.listsNames() || typed == m.typed {
		return false
	}

	if m.all == nil {
		m.all = m.Items
	}
	lacks := func(item Key) bool { return !strings.Contains(strings.ToLower(item.Does), strings.ToLower(typed)) }
	if matches := slices.DeleteFunc(slices.Clone(m.all), lacks); len(matches) > 0 {
		m.Items, m.typed, m.at = matches, typed, 0
	}
	return true
}

func (m *Menu) choose(k tea.KeyPressMsg) (bool, []Request) {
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
	const minRows = 13
	const around = Border + 1 // with the footer
	notes := m.explanation(f)
	lines, selected := m.lines(), max(m.at, 0)
	room := max(1, min(f.Height-around-len(notes), max(f.Height*3/5, minRows)))
	from := max(0, min(selected-room+1, len(lines)-room))

	title := Styled(themes.Strong, m.Title)
	if m.typed != "" {
		title = title.Add(themes.Accent, "  /"+Clean(m.typed))
	}
	if below := len(lines) - from - room; below > 0 {
		title = title.Dim("  " + human.More(below, "") + " below")
	}
	shown := lines[from:min(from+room, len(lines))]
	widest := slices.MaxFunc(lines, func(a, b Line) int { return a.Width() - b.Width() }).Width()
	shown[0] = shown[0].Gap(min(widest, f.Width-BoxMargins) - shown[0].Width()) // so that scrolling moves no border
	return Box{Title: title, Lines: slices.Concat(shown, notes)}
}

func (m *Menu) lines() (lines []Line) {
	if len(m.Items) == 0 {
		return []Line{Styled(themes.Faint, "  No action is possible here.")}
	}
	width := 7
	for _, item := range m.Items {
		width = max(width, Width(m.own(item).Shown())+1)
	}

	for i, item := range m.Items {
		line, role := Line{}.Text("  "), themes.Text
		if i == m.at {
			line, role = Line{}.Add(themes.Accent, "> "), themes.Strong
		}
		if item.Not != "" {
			role = themes.Faint
		}
		lines = append(lines, line.Add(themes.Key, Fit(m.own(item).Shown(), width, false)).Add(role, item.Brief()))
	}
	return lines
}

// explanation returns what the selected item does, or why it has no effect. Its size is the same for all items, so that the menu stays
// in place.
func (m *Menu) explanation(f Area) (lines []Line) {
	const usualWidth = 50
	width := min(usualWidth, f.Width-BoxMargins)
	for i, item := range m.Items {
		wrapped := Wrap(themes.Warn, item.Not, width)
		if item.Not == "" && (m.isOfScreen || item.Does != item.Brief()) {
			wrapped = Wrap(themes.Dim, item.Does, width)
		}
		for len(lines) < len(wrapped) {
			lines = append(lines, Line{}.Gap(width))
		}
		for y := 0; i == m.at && y < len(wrapped); y++ {
			lines[y] = wrapped[y].Gap(width - wrapped[y].Width())
		}
	}
	if lines == nil {
		return nil
	}
	return append([]Line{Styled(themes.Faint, strings.Repeat(themes.Rule, width))}, lines...)
}

// Keys implements Overlay.
func (m *Menu) Keys() []Key {
	return []Key{{Keys: "enter", Hint: "select"}, m.moveHint("j", "down"), m.moveHint("k", "up"), {Keys: "esc", Hint: "close"}}
}

// moveHint names the arrow if the user's key for it chooses an item here.
func (m *Menu) moveHint(key, arrow string) Key {
	if _, isTaken := Find(m.Items, KeyFor(key)); (isTaken && !m.isOfScreen) || m.listsNames() {
		key = arrow
	}
	return Key{Keys: key, Hint: arrow}
}
