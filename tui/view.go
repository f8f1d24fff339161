package tui

import (
	"cmp"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/background"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs"
	"kdrill/tui/screens"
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
		m.last = lastFrame{view: m.newView(), at: m.feed.Now()}
	}
	return m.last.view
}

// changesNothing reports whether a message needs no frame. Without a fault, a tick only changes ages, which are whole seconds.
func (m *Model) changesNothing(msg tea.Msg) bool {
	at, isTick := msg.(TickMsg)
	isCalm := !m.feed.Shown().Facts.HasFaults() && m.notice.Text == ""
	return isTick && isCalm && time.Time(at).Sub(m.last.at) < slowTick
}

func (m *Model) newView() tea.View {
	v := tea.NewView(m.terminal.Finish(m.drawContained()))
	v.Cursor = m.cursor()
	v.AltScreen = true
	v.KeyboardEnhancements.ReportAlternateKeys = true // with the kitty protocol, the Latin letter of a key in another layout
	v.WindowTitle = m.terminal.Title("kdrill " + m.cfg.Cluster)
	if m.cfg.Mouse {
		v.MouseMode = tea.MouseModeCellMotion
	}
	return v
}

// cursor returns the terminal's cursor in the focused field, where input methods compose their text. It returns nil without one.
func (m *Model) cursor() *tea.Cursor {
	if m.dialogs.Top() == nil || m.terminal.TooSmall() {
		return nil
	}
	var cursor *tea.Cursor
	_ = background.Contain("the cursor", func() { // drawing has reported the same panic
		if x, y, exists := dialogs.CursorOf(m.dialogs.Top(), m.frame().Area().Sized(m.terminal.Width(), m.terminal.Height())); exists {
			cursor = tea.NewCursor(x, y)
			cursor.Shape = tea.CursorBar // a block would invert the drawn cursor again
		}
	})
	return cursor
}

// Draw returns the whole screen with its dialogs.
func (m *Model) Draw() string {
	if m.terminal.TooSmall() {
		return m.terminal.DrawTooSmall()
	}
	f := m.frame()
	screen := m.drawScreen(f)
	f.Height = m.terminal.Height()
	return m.dialogs.Cover(m.withoutCoveredNotice(screen, f), f)
}

// withoutCoveredNotice erases a notice if a form reaches into it, because the rest would be the fragment of a sentence.
func (m *Model) withoutCoveredNotice(screen string, f contract.Frame) string {
	open, isForm := m.dialogs.Top().(*form.Form)
	if !isForm || len(m.noticeLines()) == 0 {
		return screen
	}
	lines := strings.Split(screen, "\n")
	first := len(lines) - 1 - len(m.statusLines()) // the footer follows
	box := open.Box(f.Area()).Drawn
	if _, top := dialogs.Centre(box, f.Width, len(lines)); first < 0 || top+len(box) <= first {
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
	body, status := m.drawWithWholeName(f, status)
	top := header{cfg: m.cfg, feed: m.feed, width: f.Width, predicted: f.Predicted}
	heading := m.drawLines(func() []ui.Line { return []ui.Line{top.line()} })[0]
	return strings.Join([]string{
		heading.Render(f.Theme, f.Width), screens.DrawTabs(f.Snapshot, f.Area(), m.router.here().Tab()), body,
		ui.Lines(f.Theme, f.Width, len(status), status...), m.footer(),
	}, "\n")
}

func (m *Model) drawBody(f contract.Frame) string {
	why := cmp.Or(m.router.Unrecorded(), m.whyStopped())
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
	f := contract.Frame{Data: *m.feed.Shown(), Theme: m.terminal.Theme(), Width: m.terminal.Width(), Height: m.terminal.BodyHeight()}
	screen, canPredict := m.router.screen().(contract.Predicting)
	if question, isOpen := m.dialogs.Top().(*faultQuestion); isOpen && canPredict && screen.DrawsPrediction() {
		f.Predicted = question.current().predicted
	}
	return f
}
