package records

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/detail"
	"kdrill/tui/widgets/ui"
)

// DrawsPanes implements contract.Paned.
func (s *Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if s.detail.IsOpen() && s.list.selected() != nil {
		return s.drawOpen(f)
	}
	list := ui.Slot{Least: 9, Grow: 3, Draw: f.Draws(s.drawList)}
	preview := ui.Slot{Least: 7, Grow: 1, Rank: 2, Draw: f.Draws(s.drawPreview)}
	if len(s.list.rows) == 0 {
		preview.Draw = nil
	}
	top := s.topSlot(f)
	values := s.values.slot(f, s.focus == onValues, s.session.Window.Begins, s.openValues)
	const wideEnough, previewWidth, tallEnough = 160, 40, 28
	hasFewMatches := s.session.Filter != "" && len(s.list.rows) < f.Height/2
	if s.list.follow && !hasFewMatches && f.Width < wideEnough && f.Page < tallEnough && !s.list.table.HasDeadLetters {
		preview.Draw = nil
	}
	if f.Width < wideEnough {
		return ui.Rows(f.Area(), top, values, list, preview)
	}
	both := ui.Slot{Least: list.Least, Grow: 1, Draw: func(a ui.Area) string {
		return ui.Columns(a, ui.Slot{Least: wideEnough - previewWidth, Grow: 1, Draw: list.Draw},
			ui.Slot{Least: previewWidth, Grow: 1, Draw: preview.Draw})
	}}
	return ui.Rows(f.Area(), top, values, both)
}

// topSlot returns the lanes above a list that follows, and the strip above one that is frozen.
func (s *Screen) topSlot(f contract.Frame) ui.Slot {
	switch {
	case s.list.follow && s.focus == onList:
		return s.lanes.Slot(f, s.laneSubject(), !s.session.ReadsNewest())
	case s.session.ReadsNewest():
		return ui.Slot{}
	}
	view := stripView{data: &s.data, topic: s.session.Described(s.data.Snapshot), selected: s.list.selected(), focus: s.focus}
	return s.strip.slot(f, view, s.jumpTo)
}

func (s *Screen) drawOpen(f contract.Frame) string {
	pane := ui.Pane{Focused: true}
	pane.Title, pane.Note = s.Title(f)
	subject := detail.Subject{Record: s.list.selected(), Filter: s.filter.parsed, FilterText: s.filter.text}
	subject.Groups = s.groups.lines(subject.Record, s.session, &s.data, &f, math.MaxInt)
	return s.detail.DrawOpen(f, pane, subject)
}

// drawPreview draws the selected record.
func (s *Screen) drawPreview(f contract.Frame) string {
	r := s.list.selected()
	pane := ui.Titled(fmt.Sprintf("Partition %d, offset %d", r.Partition, r.Offset))
	if s.session.Topic == "" {
		pane.Title = ui.Styled(themes.Strong, r.Topic).Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset))
	}
	pane.Note = lostNote(r, s.session)

	subject := detail.Subject{Record: r, Filter: s.filter.parsed, FilterText: s.filter.text}
	if !s.list.follow || s.session.Filter != "" { // the newest record of a tail is newer than each known commit
		subject.Groups = s.groups.lines(r, s.session, &s.data, &f, f.Area().Inside().Height/2)
	}
	return s.detail.DrawPreview(f, pane, subject)
}

func (s *Screen) drawList(f contract.Frame) string {
	pane := ui.Pane{Focused: s.focus == onList}
	pane.Title, pane.Note = s.Title(f)
	var notes []ui.Line
	if limits := describeRange(f.Data, s.session.Scope); limits != nil {
		notes = append(notes, limits)
	}
	unreadable := cmp.Or(s.session.Progress.Problem, s.list.table.Problem)
	if s.session.Progress.Problem != "" && ui.Width(unreadable) < f.Width*3/5 { // in the border, a failover moves no row
		pane.Footer = ui.Styled(themes.Warn, ui.Clean(unreadable))
		unreadable = ""
	} else if s.offersWriter() && len(s.list.rows) > 0 {
		pane.Footer = ui.Hint("+", "start a writer")
	}
	for _, note := range []string{
		s.filter.reminder(), s.filter.problem, s.session.Note, s.deadLetters.note,
		s.list.unsearchedNote(s.session, &s.filter), s.session.Problem, unreadable,
	} {
		notes = append(notes, ui.Wrap(themes.Warn, note, f.Width-ui.Margin)...)
	}
	if len(s.list.rows) == 0 {
		empty := s.list.explainEmpty(s.session, &s.filter, s.offersWriter())
		notes = append(append(notes, nil), ui.Wrap(themes.Dim, empty, f.Width-ui.Margin)...)
		for _, l := range s.list.visibleLines(max(f.Height-ui.Border-len(notes), 1), s.session, &s.data) {
			notes = append(notes, drawEvent(&f, l, f.Width-ui.Margin))
		}
		return pane.Lines(f.Area(), notes...)
	}
	inside := f.In(f.Area().Inside())
	var above strings.Builder
	for _, note := range notes {
		above.WriteString(append(ui.Plain(" "), note...).Render(f.Theme, inside.Width) + "\n")
	}
	inside.Height -= len(notes)
	list, hidden := s.drawRows(inside)
	pane.Footer = s.list.extendFooter(pane.Footer, hidden, f.Width)
	return pane.Around(f.Area(), above.String()+list)
}

// drawRows draws the rows around the cursor. It also returns the number of fields without room.
func (s *Screen) drawRows(f contract.Frame) (drawn string, hidden int) {
	visible := s.list.visibleLines(max(f.Height-1, 1), s.session, &s.data)
	view := s.list.view(visible, s.session, s.filter.parsed)
	if s.list.table.NeedsPending(f, view) {
		for i, row := range view.Rows {
			view.Rows[i].Pending = s.groups.pending(row.Record, s.session, &s.data)
		}
	}
	return s.list.draw(f, visible, view, s.selectClicked)
}
