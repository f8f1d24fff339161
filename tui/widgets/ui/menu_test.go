package ui

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestEnterInAFreshMenuDeletesNothing(t *testing.T) {
	var done string
	key := func(does string, destroys bool) Key {
		return Key{Does: does, Destroys: destroys, Task: Changing, Act: func() []Request {
			done = does
			return nil
		}}
	}
	for want, keys := range map[string][]Key{"edit": {key("delete", true), key("edit", false)}, "": {key("delete", true)}} {
		done = ""
		if ScreenMenu("topic", keys).Press(tea.KeyPressMsg{Code: tea.KeyEnter}); done != want {
			t.Errorf("enter did %q, want %q", done, want)
		}
	}
}

func TestEndAndHomeReachBothEndsOfAMenu(t *testing.T) {
	menu := NewMenu("topic", []Key{{Does: "first"}, {Does: "second"}, {Does: "last"}})
	for _, step := range []struct {
		key  rune
		want int
	}{{tea.KeyEnd, 2}, {tea.KeyHome, 0}, {'G', 2}, {'g', 0}} {
		if menu.Press(tea.KeyPressMsg{Code: step.key}); menu.at != step.want {
			t.Errorf("the cursor is on item %d, want %d", menu.at, step.want)
		}
	}
}

func TestTypingFiltersAMenuOfNames(t *testing.T) {
	chosen := ""
	m := NewMenu("Open", nil)
	for _, name := range []string{"orders", "xq.jobs", "xq.keys"} {
		m.Items = append(m.Items, Key{Does: name, Act: func() []Request { chosen = name; return nil }})
	}
	for _, letter := range "xq.k" {
		if done, _ := m.Press(tea.KeyPressMsg{Code: letter, Text: string(letter)}); done {
			t.Fatalf("%c closes the menu", letter)
		}
	}
	if m.Press(tea.KeyPressMsg{Code: tea.KeyEnter}); chosen != "xq.keys" {
		t.Errorf("enter chooses %q", chosen)
	}
}

func TestAMenuExplainsItsSelectedItem(t *testing.T) {
	short, long := Key{Does: "edit", Task: Changing}, Key{Does: "edit its configs", Label: "edit", Task: Changing}
	for name, test := range map[string]struct {
		menu *Menu
		want string
	}{
		"an action":        {ScreenMenu("topic", []Key{short}), "edit"},
		"a choice":         {NewMenu("topic", []Key{short}), ""},
		"a choice's label": {NewMenu("topic", []Key{long}), "edit its configs"},
		"a disabled item":  {NewMenu("topic", []Key{{Does: "edit", Not: "read-only"}}), "read-only"},
		"a disabled label": {NewMenu("topic", []Key{{Does: "edit its configs", Label: "edit", Not: "read-only"}}), "read-only"},
	} {
		got := ""
		if lines := test.menu.explanation(Area{Width: 80}, 0); len(lines) > 0 {
			got = strings.TrimSpace(lines[len(lines)-1].String())
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestEachGroupOfAMenuEndsWithWhatDestroys(t *testing.T) {
	keys := []Key{
		{Keys: "K", Does: "kill", Task: Rehearsing},
		{Keys: "D", Does: "delete", Task: Changing},
		{Does: "purge", Destroys: true, Task: Changing},
		{Keys: "E", Does: "elect", Task: Rehearsing},
		{Keys: "%", Does: "count"},
	}
	var order []string
	for _, item := range ScreenMenu("topic", keys).Items {
		order = append(order, item.Does)
	}
	if got, want := strings.Join(order, " "), "count elect delete purge kill"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMenuWithKeysOfItsOwnIsNotFiltered(t *testing.T) {
	names := []Key{{Does: "orders"}, {Does: "pay"}}
	for name, test := range map[string]struct {
		menu        *Menu
		keys, title string
		items       int
	}{
		"names":       {NewMenu("Open", names), "a y", "Open  /ay", 1},
		"backspace":   {NewMenu("Open", names), "a y z backspace", "Open  /ay", 1},
		"a screen":    {ScreenMenu("Open", names), "/ p", "Open  /p", 1},
		"no match":    {NewMenu("Open", names), "a y z", "Open  /ayz", 0},
		"a named key": {NewMenu("Open", []Key{{Keys: "o", Does: "orders"}, {Does: "pay"}}), "a y", "Open", 2},
	} {
		for pressed := range strings.FieldsSeq(test.keys) {
			test.menu.Press(key(pressed))
		}
		if got := test.menu.Box(Area{Width: 80, Height: 24}).Title.String(); got != test.title || len(test.menu.Items) != test.items {
			t.Errorf("%s: %q has %d items, want %q with %d", name, got, len(test.menu.Items), test.title, test.items)
		}
	}
}

func TestAMenuNamesTheArrowIfItsLetterIsTaken(t *testing.T) {
	for name, test := range map[string]struct {
		menu *Menu
		want string
	}{
		"other letters": {NewMenu("", []Key{{Keys: "y", Does: "yes"}}), "j"},
		"a choice":      {NewMenu("", []Key{{Keys: "j", Does: "as JSON"}}), "down"},
		"names":         {NewMenu("", []Key{{Does: "jobs"}}), "arrows"},
		"a screen":      {ScreenMenu("", []Key{{Keys: "j", Does: "next"}}), "arrows"},
	} {
		if got := test.menu.Keys()[1].Keys; got != test.want {
			t.Errorf("%s: the hint names %s, want %s", name, got, test.want)
		}
	}
}
