package ui

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
)

// Menu is a list of choices. If they have keys of their own, a key chooses. Otherwise, and in the menu of a screen, typing filters them.
type Menu struct {
	Title string
	Items []Key
	// OnDigit takes a digit that no item has, as the beginning of a number. It may be nil.
	OnDigit func(digit string) []Request

	at         int // -1 if enter would choose nothing
	typed      string
	all        []Key // the items without the filter, also the actions of a screen that cannot act now
	isOfScreen bool
}

// NewMenu returns a menu of choices. It also lists those that are not possible, with the reason.
func NewMenu(title string, choices []Key) *Menu { return &Menu{Title: title, Items: choices} }

// byNeed has the keys in the order of how often their actions are needed. noKey stands for the actions that only the menu has.
var byNeed = strings.Fields("= O o enter t p n a N e c f + l v d A * J L w space F K P X R " + noKey + " I m E W")

const noKey = "(menu)"

func (k Key) destroys() bool { return k.Destroys || k.Has("D") }

// need returns the place of an action in its group. What destroys comes last.
func need(k Key) int {
	switch at := slices.Index(byNeed, cmp.Or(k.first(), noKey)); {
	case k.destroys():
		return len(byNeed) + 1
	case at < 0:
		return len(byNeed)
	default:
		return at
	}
}

// menuGroups are the headings in the menu of a screen.
var menuGroups = []string{"Look", "Change", "Break"}

// groupOf returns an index of menuGroups. Traffic, elections and lessons belong to a rehearsal, but break nothing.
func groupOf(k Key) int {
	switch {
	case k.Task == Looking:
		return 0
	case k.Task == Rehearsing && !slices.Contains(strings.Fields("+ - W E B e n M"), k.first()):
		return 2
	}
	return 1
}

// ScreenMenu returns the menu of the actions of a screen that are possible now. A filter also finds the others, with their reasons.
func ScreenMenu(title string, keys []Key) *Menu {
	m := &Menu{Title: title, isOfScreen: true}
	m.all = slices.DeleteFunc(slices.Clone(keys), func(k Key) bool { return k.Task == Navigating || k.Does == "" })
	slices.SortStableFunc(m.all, func(a, b Key) int { return cmp.Or(groupOf(a)-groupOf(b), need(a)-need(b)) })
	m.setFilter("")
	return m
}

// Press implements Overlay.
func (m *Menu) Press(k tea.KeyPressMsg) (bool, []Request) {
	switch {
	case !m.filters():
	case k.Code == tea.KeyBackspace:
		_, size := utf8.DecodeLastRuneInString(m.typed)
		m.setFilter(m.typed[:len(m.typed)-size])
		return false, nil
	case k.Text != "":
		if m.isOfScreen { // its words are English, whatever the layout
			k.Text = latin(k.Text)
		}
		m.setFilter(strings.TrimLeft(m.typed+k.Text, "/ "))
		return false, nil
	}
	return m.choose(k)
}

func (m *Menu) filters() bool {
	return m.isOfScreen || !slices.ContainsFunc(m.Items, func(k Key) bool { return k.Keys != "" })
}

// setFilter lists the items that match, and selects the best one. Without a filter, it never selects one that destroys.
func (m *Menu) setFilter(typed string) {
	if m.all == nil {
		m.all = m.Items
	}
	m.typed, m.Items, m.at = typed, m.matches(typed), -1
	for i, item := range m.Items {
		if (typed != "" || !item.destroys()) && (m.at < 0 || m.fit(item, typed) > m.fit(m.Items[m.at], typed)) {
			m.at = i
		}
	}
}

func (m *Menu) matches(typed string) []Key {
	return slices.DeleteFunc(slices.Clone(m.all), func(item Key) bool { return m.fit(item, typed) == 0 })
}

// fit returns 0 for an item that a filter hides, and a greater number for a better match.
func (m *Menu) fit(item Key, typed string) int {
	words := strings.Fields(strings.ToLower(typed))
	hasWords := func(text string) bool {
		text = " " + strings.ToLower(text)
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, " "+word) })
	}
	ascending := []bool{strings.Contains(strings.ToLower(item.Brief()+" "+item.Does), strings.ToLower(typed))}
	switch {
	case m.isOfScreen && typed == "":
		ascending[0] = item.Not == ""
	case m.isOfScreen:
		inLabel := hasWords(item.Brief())
		ascending = []bool{
			hasWords(item.Brief() + " " + item.Does + " " + item.Hint + " " + menuGroups[groupOf(item)]),
			inLabel,
			inLabel && item.Not == "",
			item.Not == "" && strings.HasPrefix(item.Brief(), strings.ToLower(typed)),
			typed == item.Shown(),
		}
	}
	for i, holds := range slices.Backward(ascending) {
		if holds {
			return i + 1
		}
	}
	return 0
}

func (m *Menu) choose(k tea.KeyPressMsg) (bool, []Request) {
	if item, ok := Find(m.Items, KeyName(k)); ok && !m.isOfScreen {
		return true, m.own(item).Press()
	}
	if m.OnDigit != nil && len(k.Text) == 1 && unicode.IsDigit(rune(k.Text[0])) {
		return true, m.OnDigit(k.Text)
	}

	last := len(m.Items) - 1
	switch Meant(k) {
	case "esc", "q", "x":
		return true, nil
	case "j", "down":
		m.at = min(m.at+1, last)
	case "k", "up":
		m.at = min(max(m.at-1, 0), last)
	case "g", "home", "pgup":
		m.at = min(0, last)
	case "G", "end", "pgdown":
		m.at = last
	case "right":
		m.stepGroup(1)
	case "left":
		m.stepGroup(-1)
	case "enter":
		if m.at < 0 || last < 0 { // the next letters must not reach the screen
			return false, nil
		}
		return true, m.own(m.Items[m.at]).Press()
	}
	return false, nil
}

// stepGroup selects the first item of the next or the previous group.
func (m *Menu) stepGroup(by int) {
	for i := m.at; m.isOfScreen && 0 <= i && i < len(m.Items); i += by {
		if group := groupOf(m.Items[i]); group != groupOf(m.Items[m.at]) {
			m.at = slices.IndexFunc(m.Items, func(k Key) bool { return groupOf(k) == group })
			return
		}
	}
}

func (m *Menu) own(item Key) Key {
	item.Own = !m.isOfScreen
	return item
}

// Keys implements Overlay.
func (m *Menu) Keys() []Key {
	keys := []Key{{Keys: "enter", Hint: "select"}, m.moveHint("j", "down"), m.moveHint("k", "up"), {Keys: "esc", Hint: "close"}}
	if m.filters() {
		keys = slices.Replace(keys, 1, 3, Key{Keys: "arrows", Hint: "move", Own: true}, Key{Keys: "a-z", Hint: "filter", Own: true})
	}
	return keys
}

// moveHint names the arrow if the user's key for it chooses an item here.
func (m *Menu) moveHint(key, arrow string) Key {
	if _, isTaken := Find(m.Items, KeyFor(key)); isTaken {
		key = arrow
	}
	return Key{Keys: key, Hint: arrow}
}
