package terminal

import (
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestContinuedConsoleSetsUpItsTerminalOnce(t *testing.T) {
	term := New(Config{})
	if term.Suspend() == nil || term.Update(continuedMsg{}) != nil {
		t.Error("after ctrl+z and fg, the terminal must be set up once")
	}
	term.Resize(tea.WindowSizeMsg{Width: 80, Height: 24})
	if term.Update(continuedMsg{}) == nil {
		t.Error("after another program's SIGSTOP, the terminal was not set up again")
	}
}

func TestOnlyTheLastResizeRepaints(t *testing.T) {
	term := New(Config{})
	for width := range 3 {
		term.Resize(tea.WindowSizeMsg{Width: 80 + width, Height: 24})
	}
	if term.onResized(2) != nil || term.onResized(3) == nil {
		t.Error("want one repaint, after the third size")
	}
}
