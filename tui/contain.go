package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens"
	"kdrill/tui/widgets/ui"
)

// This file limits the cost of a bug: a screen that panics is replaced by its message, and the rest of the console keeps working.

// retryScreenAfter is how long the message of a broken screen stays before the screen is created again.
const retryScreenAfter = 5 * time.Second

// brokenScreen takes the place of a screen that has panicked.
type brokenScreen struct {
	was     contract.Screen
	title   string
	err     error
	retryAt time.Time
}

var _ interface {
	contract.Screen
	contract.Visited
} = (*brokenScreen)(nil)

func (*brokenScreen) Update(any) []ui.Request { return nil }

func (*brokenScreen) Keys() []ui.Key { return nil }

func (*brokenScreen) Enter() []ui.Request { return nil }

func (b *brokenScreen) Title(contract.Frame) (left, right ui.Line) { return ui.Plain(b.title), nil }

func (b *brokenScreen) View(f contract.Frame) string {
	lines := ui.Wrap(themes.Bad, human.Capital(b.err.Error()), f.Width)
	lines = append(lines, ui.Wrap(themes.Dim, ui.Keyed("kdrill tries this screen again. The other screens and {U} work."), f.Width)...)
	return ui.Lines(f.Theme, f.Width, f.Height, lines...)
}

// Leave ends the streams of the former screen, if that still can.
func (b *brokenScreen) Leave() (requests []ui.Request) {
	if v, ok := b.was.(contract.Visited); ok {
		_ = background.Contain("a screen", func() { requests = v.Leave() }) // its first panic is already shown
	}
	return requests
}

// call runs code of the screen at a place, and replaces the screen if that panics.
func (r *router) call(p screens.Place, use func(contract.Screen) []ui.Request) (requests []ui.Request) {
	if err := background.Contain("a screen", func() { requests = use(r.kept[p]) }); err != nil {
		r.markBroken(p, err)
	}
	return requests
}

func (r *router) markBroken(p screens.Place, err error) {
	if !r.isBroken(p) {
		r.kept[p] = &brokenScreen{
			was: r.kept[p], title: human.Capital(string(p.Screen)), err: err,
			retryAt: r.feed.Now().Add(retryScreenAfter),
		}
	}
}

func (r *router) isBroken(p screens.Place) bool {
	_, isBroken := r.kept[p].(*brokenScreen)
	return isBroken
}

// retryBroken creates the open screen again, some time after it has panicked.
func (r *router) retryBroken() ui.Request {
	b, isBroken := r.screen().(*brokenScreen)
	if !isBroken || r.feed.Now().Before(b.retryAt) {
		return nil
	}
	left := b.Leave()
	r.load(r.here())
	return ui.InOrder(left, r.Enter())
}

// contained returns a command whose panic becomes a notice. Bubble Tea would end the console.
func contained(cmd tea.Cmd) tea.Cmd {
	if cmd == nil {
		return nil
	}
	return func() (msg tea.Msg) {
		if err := background.Contain("a task of the console", func() { msg = cmd() }); err != nil {
			return ui.Failure(err)
		}
		if batch, isBatch := msg.(tea.BatchMsg); isBatch { // Bubble Tea runs each member in a goroutine of its own
			for i, member := range batch {
				batch[i] = contained(member)
			}
		}
		return msg
	}
}

// onPanic removes the likely cause of a panic during a key or a click, so that the next key works.
func (m *Model) onPanic(msg tea.Msg, err error) {
	m.showBug(err)
	switch msg.(type) {
	case tea.KeyPressMsg, tea.PasteMsg, tea.MouseClickMsg, tea.MouseWheelMsg:
		if !m.dialogs.CloseTop() {
			m.router.markBroken(m.router.here(), err)
		}
	}
}

// showBug shows the line about a bug until the next key.
func (m *Model) showBug(err error) {
	m.notice.greet(ui.Warning(human.Capital(err.Error())), m.feed.Now())
}

// drawContained draws the frame. After a panic, it tries without the dialogs, and then without the open screen.
func (m *Model) drawContained() (frame string) {
	draw := func() error { return background.Contain("the display", func() { frame = m.Draw() }) }
	err := draw()
	for err != nil && m.dialogs.CloseTop() {
		m.showBug(err)
		err = draw()
	}
	if err != nil {
		m.router.markBroken(m.router.here(), err)
		err = draw()
	}
	if err != nil {
		return m.drawBare(err)
	}
	return frame
}

// drawBare draws only an error.
func (m *Model) drawBare(err error) string {
	t := m.terminal
	return ui.Lines(t.Theme(), t.Width(), t.Height(), ui.Wrap(themes.Bad, human.Capital(err.Error()), t.Width())...)
}

// drawLines returns what draw draws above or below the screen, or else one line about its panic.
func (m *Model) drawLines(draw func() []ui.Line) (lines []ui.Line) {
	if err := background.Contain("a line of the display", func() { lines = draw() }); err != nil {
		return []ui.Line{ui.Styled(themes.Bad, " "+human.Capital(err.Error())).Cut(m.terminal.Width())}
	}
	return lines
}
