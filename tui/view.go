package tui

import (
	"cmp"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/background"
	"kdrill/internal/plain"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// lastFrame is the frame on the terminal.
type lastFrame struct {
	view      tea.View
	at        time.Time // of the console's clock
	isCurrent bool      // the last message has changed nothing in it
}

// View implements tea.Model.
func (m *Model) View() tea.View {
	if !m.last.isCurrent {
		m.last = lastFrame{view: m.newView(), at: m.feed.now}
	}
	return m.last.view
}

// changesNothing reports whether a message needs no frame. Without a fault, a tick only changes ages, which are whole seconds.
func (m *Model) changesNothing(msg tea.Msg) bool {
	at, isTick := msg.(tickMsg)
	isCalm := m.feed.data.Story == nil && m.notice.Text == ""
	return isTick && isCalm && time.Time(at).Sub(m.last.at) < slowTick
}

func (m *Model) newView() tea.View {
	v := tea.NewView(m.terminal.finish(m.drawContained()))
	v.Cursor = m.cursor()
	v.AltScreen = true
	v.WindowTitle = ui.Clean("kdrill " + m.cfg.Cluster)
	if m.terminal.ascii {
		v.WindowTitle = plain.ASCII(v.WindowTitle)
	}
	if m.cfg.Mouse {
		v.MouseMode = tea.MouseModeCellMotion
	}
	return v
}

// cursor returns the terminal's cursor in the focused field, where input methods compose their text. It returns nil without one.
func (m *Model) cursor() *tea.Cursor {
	if m.dialogs.top() == nil || m.terminal.tooSmall() {
		return nil
	}
	var cursor *tea.Cursor
	_ = background.Contain("the cursor", func() { // drawing has reported the same panic
		if x, y, exists := cursorOf(m.dialogs.top(), m.frame().Area().Sized(m.terminal.width, m.terminal.height)); exists {
			cursor = tea.NewCursor(x, y)
			cursor.Shape = tea.CursorBar // a block would invert the drawn cursor again
		}
	})
	return cursor
}

func cursorOf(o ui.Overlay, a ui.Area) (x, y int, exists bool) {
	box := o.Box(a)
	if open, isForm := o.(*form.Form); isForm {
		left, top := centre(box.Drawn, a.Width, a.Height)
		x, y, exists = open.Cursor(a)
		return left + x, top + y, exists
	}
	for i, line := range box.Lines {
		if x, exists := line.Cursor(); exists && box.Bottom {
			return x, max(a.Height-len(box.Lines), 0) + i, true
		}
	}
	return 0, 0, false
}

// draw returns the whole screen with its dialogs.
func (m *Model) draw() string {
	if m.terminal.tooSmall() {
		return m.terminal.drawTooSmall()
	}
	f := m.frame()
	screen := m.drawScreen(f)
	f.Height = m.terminal.height
	return m.dialogs.cover(m.withoutCoveredNotice(screen, f), f)
}

// withoutCoveredNotice erases a notice if a form reaches into it, because the rest would be the fragment of a sentence.
func (m *Model) withoutCoveredNotice(screen string, f contract.Frame) string {
	open, isForm := m.dialogs.top().(*form.Form)
	if !isForm || len(m.noticeLines()) == 0 {
		return screen
	}
	lines := strings.Split(screen, "\n")
	first := len(lines) - 1 - len(m.statusLines()) // the footer follows
	box := open.Box(f.Area()).Drawn
	if _, top := centre(box, f.Width, len(lines)); first < 0 || top+len(box) <= first {
		return screen
	}

	for i := range m.noticeLines() {
		lines[first+i] = ui.Line{}.Render(f.Theme, f.Width)
	}
	return strings.Join(lines, "\n")
}

// drawScreen draws the header, the tabs, the open screen, the status line and the hints. A long notice takes lines from the screen.
func (m *Model) drawScreen(f contract.Frame) string {
	status := m.drawLines(m.statusLines)
	f.Height -= len(status) - 1
	body := m.drawBody(f)
	top := header{cfg: m.cfg, feed: m.feed, width: f.Width, predicted: f.Predicted}
	heading := m.drawLines(func() []ui.Line { return []ui.Line{top.line()} })[0]
	return strings.Join([]string{
		heading.Render(f.Theme, f.Width), drawTabs(f.Snapshot, f.Area(), m.router.here().tab()), body,
		ui.Lines(f.Theme, f.Width, len(status), status...), m.footer(),
	}, "\n")
}

func (m *Model) drawBody(f contract.Frame) string {
	why := cmp.Or(m.router.unrecorded(), m.whyStopped())
	if _, isPaned := m.router.screen().(contract.Paned); isPaned && why == "" {
		return m.router.drawPanes(f)
	}
	inside := f.In(f.Area().Inside())
	if why != "" {
		return panes.Notice(f, m.router.screen(), themes.Dim, why)
	}
	return panes.MainPane(f, m.router.screen()).Around(f.Area(), m.router.screen().View(inside))
}

func (m *Model) frame() contract.Frame {
	f := contract.Frame{Data: m.feed.data, Theme: m.terminal.theme, Width: m.terminal.width, Height: m.terminal.bodyHeight()}
	if question, isOpen := m.dialogs.top().(*faultQuestion); isOpen {
		f.Predicted = question.current().predicted
	}
	return f
}
