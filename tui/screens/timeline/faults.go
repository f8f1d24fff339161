package timeline

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin/phrases"
	"kdrill/cluster/fault/history"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

func newFaultTable() ui.Table {
	return ui.NewTable(
		ui.Column{Title: "fault", Min: 4, Priority: 5},
		ui.Column{Title: "began", Min: 8, Priority: 1},
		ui.Column{Title: "what", Kind: tabular.Text, Min: 16, Max: 29},
		ui.Column{Title: "impact", Kind: tabular.Verdict, Min: 30, Fill: true},
		ui.Column{Title: "fault lasted", Min: 8, Priority: 2},
		ui.Column{Title: "clients", Min: 9, Max: 32, Priority: 4},
		ui.Column{Title: "client's wait", Min: 6, Priority: 3},
		ui.Column{Title: "by", Max: 24, Priority: 6},
	)
}

// fillFaults lists the faults. A cursor on the first row stays on the newest one, unless the user reads its events.
func (s *Screen) fillFaults() {
	isFollowing := s.faults.First() && !s.onEvents
	rows := make([]ui.Row, len(s.all))
	for i := range s.all {
		rows[i] = s.row(&s.all[i])
	}
	if slices.ContainsFunc(s.all, func(f history.Fault) bool { return f.Inferred != nil }) {
		s.faults.Columns[1].Priority = 0 // its time is most of what is known
	}
	s.faults.SetRows(rows, s.data.Now, s.data.Page)
	if isFollowing {
		s.faults.Move(-len(rows))
	}
}

func (s *Screen) row(f *history.Fault) ui.Row {
	clients, wait := ui.Cell{Text: f.Affected()}, ui.Cell{Text: f.ClientWait(), Order: float64(f.Longest)}
	switch {
	case len(f.Clients) > 0:
	case !f.IsMeasured(): // a narrow table has only the wait
		clients, wait.Text, wait.Role = ui.Cell{}, f.Affected(), themes.Faint
	case f.Unobserved:
		clients.Role = themes.Faint
	default:
		clients = ui.Cell{Text: "no wait recorded", Role: themes.Faint}
	}
	return ui.Row{ID: f.ID, Cells: []ui.Cell{
		{Text: f.ID, Role: themes.Dim},
		{Text: s.began(f), Role: themes.Dim, Order: float64(f.At.Unix())},
		{Text: f.Name(), Role: themes.Strong},
		{Text: f.Impact()},
		{Text: f.Lasted(), Role: look(f.State), Order: float64(f.Took)},
		clients,
		wait,
		{Text: f.By, Role: themes.Dim},
	}}
}

// began shortens an inferred time for a narrow screen.
func (s *Screen) began(f *history.Fault) string {
	const narrow = 120
	now := s.data.Local(s.data.Now)
	if f.Inferred == nil || s.data.Columns >= narrow {
		return f.Began(now)
	}

	word := "after "
	if f.Inferred.Began.IsExact() {
		word = "about "
	}
	at := phrases.TimeOfDay(f.Inferred.Began.Earliest, now)
	return word + at[max(len(at)-len("01-02 15:04:05"), 0):]
}

// subject returns the fault whose events are listed, nil for all events.
func (s *Screen) subject() *history.Fault {
	i := slices.IndexFunc(s.all, func(f history.Fault) bool { return f.ID == s.faults.Selection() })
	if i < 0 || s.all[i].Inferred != nil || s.showsAll || s.Filter() != "" {
		return nil
	}
	return &s.all[i]
}

func (s *Screen) faultKeys() []ui.Key {
	f, none := s.find(s.faults.Selection())
	none = cmp.Or(none, notTheOnlyMark(&s.faults))
	report := ui.Key{Keys: "d", Does: "show the report of the fault", Not: none, Act: func() []ui.Request { return verbs.ShowReport(&f) }}
	page := ui.Key{
		Keys: "enter", Does: "open the fault, with its chart", Hint: "open", Not: none,
		Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.FaultScreen, Arg: f.ID}} },
	}
	copyKey := ui.Key{
		Keys: "c", Does: "copy the result of the fault, or of each marked one", Hint: "copy",
		Act: func() []ui.Request { return []ui.Request{ui.Copy{Text: s.Copied()}} },
	}

	all := s.faults.With(append([]ui.Key{page, report, copyKey, s.compareKey()}, keys(f, none)...))
	if i := slices.IndexFunc(all, func(k ui.Key) bool { return k.Has("space") }); i >= 0 {
		all[i].Hint = "mark"
	}
	return all
}

// ShowsAnswer implements contract.Answering.
func (s *Screen) ShowsAnswer() bool { return len(s.all) > 0 }

// wholeAnswer returns the paragraph of the selected fault. It always has the same number of lines, so that the panes stay in place.
func (s *Screen) wholeAnswer(width int) []ui.Line {
	const maxLines = 4
	wrap := func(f *history.Fault) []ui.Line {
		text, _, _ := strings.Cut(f.Paragraph(), "\n")
		return ui.Styled(look(f.State), ui.Clean(text)).WrapInto(width, maxLines)
	}

	height := 1
	for i := range s.all[:min(len(s.all), s.data.Page)] {
		height = max(height, len(wrap(&s.all[i])))
	}
	lines := make([]ui.Line, 1+height)
	if f, none := s.find(s.faults.Selection()); none == "" {
		copy(lines[1:], wrap(&f))
	}
	return lines
}

func (s *Screen) reachLines(f contract.Frame) []ui.Line {
	const maxLines = 3
	if s.reach() == "" {
		return nil
	}
	return ui.Styled(themes.Dim, s.reach()).WrapInto(f.Width-ui.Border-2*ui.Indent, maxLines)
}

func (s *Screen) drawFaults(f contract.Frame, answer []ui.Line) string {
	pane := ui.Pane{Title: s.faults.Heading("Faults"), Focused: s.isOnFaults()}
	const titles = 1
	shown, _ := s.faults.Counts()
	if hidden := shown - max(f.Height-ui.Border-len(answer)-titles, 1); hidden > 0 {
		pane.Footer = ui.Styled(themes.Faint, human.More(hidden, ""))
	}
	return panes.Fill(f, pane, func(p *panes.Sheet) {
		p.Draw(s.faults.View(p.Area().Sized(p.Width, max(p.Left()-len(answer), 2))))
		p.Indented(answer...)
	})
}

// latestAnswers returns what the console has seen itself, for a cluster without a list of faults.
func (s *Screen) latestAnswers(f contract.Frame) (lines []ui.Line) {
	if !f.Facts.HasFaults() {
		return nil
	}
	for _, a := range f.Facts.Faults {
		lines = append(lines, failover.Line(f.Names, &a, f.Width-ui.Border-2*ui.Indent))
	}
	return append(lines[:min(len(lines), f.Height/3)], nil)
}
