package ui

import (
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
