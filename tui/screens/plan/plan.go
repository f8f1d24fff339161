// Package plan is the screen for moving replicas: first the plan of a balance, a move or a retirement, and then its progress.
//
// A draft arrives as [contract.Planned], and the screen asks for it again after each change of its options. The progress is part of
// [contract.Data], because the console runs a plan whichever screen is open.
//
// Like all screens, it runs on the root model's goroutine.
package plan

import (
	"slices"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// Screen shows a draft if it has one, and otherwise the progress of the last plan.
type Screen struct {
	data    contract.Data
	draft   *draft
	version int // of the draft's options; answers about earlier ones are ignored
	moves   ui.Table
	topics  []share
	outcome []reassign.Check // of the last run of this console

	onBrokers   bool // the keys scroll the brokers instead of the moves
	firstBroker int
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Selector
} = (*Screen)(nil)

// New returns the screen without a draft.
func New() *Screen {
	s := &Screen{}
	s.show(nil)
	return s
}

// show replaces the draft. nil shows the progress.
func (s *Screen) show(d *draft) {
	*s = Screen{data: s.data, draft: d, version: s.version + 1, moves: ui.NewTable(progressColumns()...)}
	if d != nil {
		s.moves = ui.NewTable(draftColumns()...)
	}
	s.moves.Empty = "No replica has to move."
	s.fill()
}

func (s *Screen) fill() {
	switch {
	case s.draft != nil:
		s.moves.SetRows(s.draft.rows(), s.data.Now, s.data.Page/2)
		s.topics = s.draft.topics()
	case s.data.Move != nil:
		s.moves.SetRows(progressRows(s.data.Move, max(leastBar, (s.data.Columns-60)/5)), s.data.Now, s.data.Page/2)
		s.topics = topicShares(s.data.Move.Moves)
	}
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.onData(msg)
	case contract.ShowMoves:
		if s.draft != nil {
			s.show(nil)
		}
	case contract.Planned:
		s.show(newDraft(msg))
	case contract.Replanned:
		if msg.Version == s.version {
			s.draft.accept(msg.Plan, msg.Err)
			s.fill()
		}
	case contract.Done:
		if _, isMover := msg.Action.(operate.Mover); isMover {
			s.onDone(msg)
		}
	}
	return nil
}

// onDone keeps the result, because the user may be away when a long run ends. A draft stays if its start has failed.
func (s *Screen) onDone(done contract.Done) {
	if done.Err != nil {
		s.outcome = []reassign.Check{{Level: reassign.CheckRisk, Text: done.Err.Error()}}
		return
	}
	s.show(nil)
	s.outcome = []reassign.Check{{Level: ended, Text: done.Result}}
}

func (s *Screen) onData(d contract.Data) {
	before := s.data.Move
	s.data = d
	if d.Move == before || d.Move == nil {
		return
	}
	hasBegun := d.Move.HasRunner && (before == nil || !before.HasRunner)
	if hasBegun {
		s.show(nil)
	} else if s.draft == nil {
		s.fill()
	}
}

// Draft returns the operation of the plan that is not started yet, bound to its moves if it has some. It returns nil without a draft.
func (s *Screen) Draft() reassign.Work {
	switch d := s.draft; {
	case d == nil:
		return nil
	case d.whole == nil:
		return d.operation
	default:
		return d.whole.With(d.operation.Options())
	}
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.moves.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.moves.SetFilter(text) }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.moves.Selection() }

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// hasPlan reports whether there is a stored plan to show. Moves of other tools hide one that has ended.
func hasPlan(m *contract.Move) bool { return m != nil && m.State != "" && m.IsActive() == m.IsBusy() }

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	switch m := s.data.Move; {
	case s.draft != nil:
		return ui.Styled(themes.Strong, s.draft.operation.Title()), ui.Styled(themes.Dim, "a plan: nothing is changed yet")
	case hasPlan(m):
		return ui.Styled(themes.Strong, m.Title), ui.Styled(themes.Dim, "begun "+f.Local(m.Began).Format("Jan 2 15:04"))
	}
	return ui.Styled(themes.Strong, "Moves"), nil
}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch m := s.data.Move; {
	case s.draft != nil && len(s.brokers()) == 0:
		return panes.MainPane(f, s).Lines(f.Area(), s.facts(f.Width-ui.Margin)...)
	case s.draft != nil || hasPlan(m):
		return s.drawPanes(f)
	case m.IsBusy():
		return s.drawMoves(f)
	case m != nil && m.Hold != "":
		return panes.Notice(f, s, themes.Warn, human.Sentence(m.Hold))
	}
	const text = "{b} plans a balance of all brokers. :plan FILE opens a file of kafka-reassign-partitions."
	return panes.Notice(f, s, themes.Dim, ui.Keyed(text))
}

// drawPanes puts many brokers beside the other panes if there is room, and otherwise above them.
func (s *Screen) drawPanes(f contract.Frame) string {
	const (
		sideWidth  = 60
		leastWide  = 150
		leastMoves = 36 // cells
	)
	height := ui.Border + 1 + len(s.brokers())
	most := f.Height * 11 / 20
	if spaced := height + len(s.brokers()); spaced <= f.Height*2/5 {
		height = spaced
	}
	if height > most && f.Width >= leastWide {
		facts := ui.Slot{Least: min(ui.Border+len(s.facts(sideWidth-ui.Margin)), f.Height/2), Draw: f.Draws(s.drawFacts)}
		side := func(a ui.Area) string { return ui.Rows(a, facts, ui.Slot{Draw: f.Draws(s.drawMoves)}) }
		return ui.Columns(f.Area(), ui.Slot{Least: f.Width - sideWidth, Draw: f.Draws(s.drawBrokers)}, ui.Slot{Draw: side})
	}
	facts := ui.Slot{Least: min(f.Width*9/20, f.Width-leastMoves), Draw: f.Draws(s.drawFactsAndChart)}
	below := func(a ui.Area) string { return ui.Columns(a, facts, ui.Slot{Draw: f.Draws(s.drawMoves)}) }
	return ui.Rows(f.Area(), ui.Slot{Least: min(height, most), Draw: f.Draws(s.drawBrokers)}, ui.Slot{Draw: below})
}

func (s *Screen) drawFactsAndChart(f contract.Frame) string {
	facts := ui.Slot{Least: ui.Border + len(s.facts(f.Width-ui.Margin)), Draw: f.Draws(s.drawFacts)}
	topics := sharesSlot("Copies by topic", s.topics)
	if s.draft != nil {
		return ui.Rows(f.Area(), facts, topics, sharesSlot("Leaders if another broker fails", lossShares(s.brokers())))
	}
	return ui.Rows(f.Area(), facts, rateSlot(f, s.data.Move), topics)
}

func (s *Screen) facts(width int) []ui.Line {
	if s.draft != nil {
		return s.draft.facts(width)
	}
	return checkLines(slices.Concat(s.outcome, meanwhile(s.data)), width)
}

func (s *Screen) drawFacts(f contract.Frame) string {
	pane := ui.Titled("Meanwhile")
	if s.draft != nil {
		pane = ui.Titled("Plan")
	} else if !s.data.Move.IsActive() {
		pane = ui.Titled("Result")
	}
	lines := s.facts(f.Width - ui.Margin)
	if len(lines) > f.Height-ui.Border {
		pane.Footer = ui.Hint("d", "shows all")
	}
	return pane.Lines(f.Area(), lines...)
}

func (s *Screen) drawMoves(f contract.Frame) string {
	pane := ui.Pane{Title: s.moves.Heading("Moves"), Focused: !s.onBrokers}
	shown, _ := s.moves.Counts()
	if more := shown - (f.Height - ui.Border - 1); more > 0 {
		pane.Footer = ui.Styled(themes.Faint, human.More(more, ""))
	}
	if s.draft != nil && !s.moves.Sorted() {
		pane.Note = ui.Styled(themes.Dim, "largest first")
	}
	return pane.Around(f.Area(), s.moves.View(f.Area().Inside()))
}

// Further labels of facts.
const (
	step  reassign.CheckLevel = "step" // work beside the moves
	waits reassign.CheckLevel = "wait" // why a plan does not advance
	ended reassign.CheckLevel = "end"
)

var checkRoles = map[reassign.CheckLevel]themes.Role{
	reassign.CheckRisk: themes.Bad, reassign.CheckNote: themes.Warn, reassign.CheckOK: themes.Good,
	waits: themes.Warn, step: themes.Changed,
	ended: themes.Accent,
}

func checkLines(checks []reassign.Check, width int) (lines []ui.Line) {
	const indent = 5
	for _, c := range checks {
		label := string(c.Level)
		for _, l := range ui.Wrap(themes.Text, c.Text, max(width-indent, 1)) {
			lines = append(lines, append(ui.Styled(checkRoles[c.Level], ui.Fit(label, indent, false)), l...))
			label = ""
		}
	}
	return lines
}
