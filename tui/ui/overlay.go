package ui

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/themes"
)

// Overlay is a dialog, a menu or a prompt. While it is on top, it gets all keys.
type Overlay interface {
	// Press handles a key. The overlay closes if done is true.
	Press(k tea.KeyPressMsg) (done bool, requests []Request)
	// Box draws the overlay for at most f.Width by f.Height cells; the root model places it.
	Box(f Area) Box
	// Keys returns the keys for hints.
	Keys() []Key
}

// Updater is an overlay that needs other messages, such as pasted text.
type Updater interface{ Update(msg tea.Msg) }

// Box is a drawn overlay.
type Box struct {
	Title  Line
	Lines  []Line
	Bottom bool // it is at the bottom of the screen instead of in the middle
}

// Armed is sent to an overlay when it has been visible long enough for a key to be meant for it.
type Armed struct{ ID int }

// Render draws the box with a margin and returns its lines.
func (b Box) Render(t themes.Theme, width, height int) []string {
	t = t.Panel()
	inner := b.Title.Width()
	for _, l := range b.Lines {
		inner = max(inner, l.Width())
	}
	inner = max(1, min(inner, width-2*boxMargin))
	rows := make([]string, 0, len(b.Lines)+4)
	add := func(l Line) {
		rows = append(rows, append(Line{}.Gap(boxMargin), l...).Render(t, inner+2*boxMargin))
	}
	edge := Line(nil)
	if !t.Solid() {
		edge = Styled(themes.Faint, dashes(inner))
	}
	add(edge)
	if len(b.Title) > 0 {
		for _, l := range b.Title.Wrap(inner) {
			add(l)
		}
		add(nil)
	}
	room := height - len(rows) - 1
	for i, l := range b.Lines {
		if i >= room {
			break
		}
		add(l)
	}
	add(edge)
	return rows
}

const boxMargin = 3

// room returns the number of lines below the title.
func (b Box) room(width, height int) int { return height - len(b.Title.Wrap(width)) - 3 }

func dashes(n int) string {
	line := make([]byte, n)
	for i := range line {
		line[i] = '-'
	}
	return string(line)
}
