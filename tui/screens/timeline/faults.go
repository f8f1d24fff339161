package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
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

func (s *Screen) faultFields() tabular.Fields[history.Entry] {
	return tabular.Fields[history.Entry]{
		history.IDField.In(ui.Column{Min: 4, Priority: 5}),
		history.BeganField(s.data.Local(s.data.Now)).In(ui.Column{Min: 8, Priority: 1}).Edited(func(f *history.Entry, c *ui.Cell) {
			if f.Inferred != nil {
				c.Text = s.shortTime(f.Inferred.Began)
			}
		}),
		history.WhatField.In(ui.Column{Min: 16, Max: 29}),
		history.ImpactField.In(ui.Column{Kind: tabular.Verdict, Min: 30, Fill: true}),
		tabular.NewField(ui.Column{Title: "fault lasted", Min: 8, Priority: 2}, func(f *history.Entry) ui.Cell {
			return ui.Cell{Text: f.Lasted(), Role: look(f.State), Order: float64(f.Took)}
		}),
		history.ClientsField.In(ui.Column{Min: 9, Max: 32, Priority: 4}).Edited(explainNoClients),
		tabular.NewField(ui.Column{Title: "client's wait", Min: 6, Priority: 3}, waitCell),
		history.ByField.In(ui.Column{Max: 24, Priority: 6}),
	}
}

// newAbsenceTable has only the columns that Kafka's logs can fill.
func newAbsenceTable() ui.Table {
	return ui.NewTable(
		ui.Column{Title: "fault", Min: 12, Priority: 2},
		ui.Column{Title: "lost its leaders", Min: 14},
		ui.Column{Title: "broker", Kind: tabular.Text, Min: 8, Max: 32},
		ui.Column{Title: "led again", Min: 14},
		ui.Column{Title: "meanwhile", Kind: tabular.Verdict, Min: 24, Fill: true},
	)
}

// fillFaults lists the faults. A cursor on the first row stays on the newest one, unless the user reads its events.
func (s *Screen) fillFaults() {
	fields := s.faultFields()
	isFollowing := s.faults.First() && !s.onEvents
	isObserved := func(f history.Entry) bool { return f.Inferred == nil }
	if onlyAbsences := len(s.all) > 0 && !slices.ContainsFunc(s.all, isObserved); onlyAbsences != s.listsAbsences {
		s.listsAbsences, s.faults.Columns = onlyAbsences, fields.Columns()
		if onlyAbsences {
			s.faults.Columns = newAbsenceTable().Columns
		}
	}

	rows := make([]ui.Row, len(s.all))
	began := &s.faults.Columns[1]
	began.Min = len(time.TimeOnly)
	for i := range s.all {
		if s.listsAbsences {
			rows[i] = s.absenceRow(&s.all[i])
		} else {
			rows[i] = ui.Row{ID: s.all[i].ID, Cells: fields.Cells(&s.all[i])}
		}
		if s.all[i].Inferred != nil { // its time is most of what is known
			began.Priority, began.Min = 0, max(began.Min, ui.Width(rows[i].Cells[1].Text))
		}
	}
	s.faults.SetRows(rows, s.data.Now, s.data.Page)
	if isFollowing {
		s.faults.Move(-len(rows))
	}
}

// lacksMeasurement reports whether no test client has used the partitions of a fault that kdrill has observed.
func lacksMeasurement(f *history.Entry) bool {
	return len(f.Clients) == 0 && f.Inferred == nil && !f.IsMeasured()
}

func explainNoClients(f *history.Entry, c *ui.Cell) {
	switch {
	case len(f.Clients) > 0, f.Inferred != nil:
	case lacksMeasurement(f): // the next column says so, because a narrow table has only that one
		*c = ui.Cell{}
	case f.Unobserved:
		c.Role = themes.Faint
	default:
		*c = ui.Cell{Text: "no wait recorded", Role: themes.Faint}
	}
}

func waitCell(f *history.Entry) ui.Cell {
	if lacksMeasurement(f) {
		return ui.Cell{Text: f.Affected(), Role: themes.Faint, Order: float64(f.Longest)}
	}
	return ui.Cell{Text: f.ClientWait(), Order: float64(f.Longest)}
}

func (s *Screen) absenceRow(f *history.Entry) ui.Row {
	a := &f.Inferred.Absence
	end, meanwhile := ui.Cell{Text: f.Lasted(), Order: float64(a.Ended.Latest.Unix())}, ui.Cell{Text: f.Answer}
	switch a.End {
	case admin.LedAgain:
		end.Text = s.shortTime(a.Ended)
	case admin.FailedAgain:
		end.Text = "failed again"
	case admin.LeadsNothing:
		end.Text = "not yet"
	case admin.StillDown:
		end.Role = themes.Bad
	}
	switch {
	case len(a.Failed) > 0:
		meanwhile.Role = themes.Bad
	case len(a.InTurnWith) > 0 && len(a.Pauses) == 0:
		meanwhile = ui.Cell{Text: "in turn with " + human.Plural(len(a.InTurnWith), "other"), Role: themes.Dim}
	case len(a.Pauses) == 0:
		meanwhile.Role = themes.Dim
	}

	return ui.Row{ID: f.ID, Cells: []ui.Cell{
		{Text: f.ID, Role: themes.Dim},
		{Text: s.shortTime(f.Inferred.Began), Order: float64(f.At.Unix())},
		{Text: f.Absent(), Role: themes.Strong},
		end,
		meanwhile,
	}}
}

// shortTime words a time for a cell. It has no date within the last day, and a narrow screen has only the beginning of a range.
func (s *Screen) shortTime(b admin.Beginning) string {
	const narrow = 120
	clock := func(at time.Time) string {
		if s.data.Now.Sub(at) < 24*time.Hour {
			return s.data.Local(at).Format(time.TimeOnly)
		}
		return s.data.Local(at).Format("01-02 15:04")
	}

	switch {
	case b.Kind == admin.Observed:
		return clock(b.At())
	case b.Kind == admin.Before:
		return "before " + clock(b.Latest)
	case b.IsExact():
		return "about " + clock(b.At())
	case s.data.Columns < narrow:
		return "after " + clock(b.Earliest)
	}
	return clock(b.Earliest) + " to " + clock(b.Latest.Add(time.Second-1))
}

// subject returns the fault whose events are listed, nil for all events.
func (s *Screen) subject() *history.Entry {
	i := slices.IndexFunc(s.all, func(f history.Entry) bool { return f.ID == s.faults.Selection() })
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
		Keys: "c", Does: "copy the impact of the fault, or of each marked one", Hint: "copy",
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
	wrap := func(f *history.Entry) []ui.Line {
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
	if s.listsAbsences {
		pane.Title = s.faults.Heading("Before this console opened")
	}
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
