package records

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Records > ")
	if r := s.selected(); s.open && r != nil {
		return left.Strong(s.topicOf(r)).Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset)), s.lostNote(r)
	}
	left = left.Strong(cmp.Or(s.topic, s.several.scope.Title()))
	if s.readsAllTopics() && !s.several.hasStarted {
		return left, nil
	}
	if from := s.from(); from != "" {
		left = left.Gap(2).Dim(from)
	}
	if s.text != "" {
		left = left.Gap(2).Add(themes.Accent, ui.Cut("/"+ui.Clean(s.text), max(f.Width-min(left.Width(), f.Width/2)-30, 16), true))
	}
	switch {
	case s.unfinished():
		left = append(left.Gap(2), s.searched()...)
	case s.problem != "":
		left = left.Gap(2).Add(themes.Bad, "ended")
	case s.readsNewest() && !s.several.follows && !s.latest:
	case s.tracksCommit && !s.follow:
		left = left.Gap(2).Add(themes.Good, "following the commit")
	case s.follow:
		left = left.Gap(2).Add(themes.Good, "following")
	case s.latest:
		left = left.Gap(2).Add(themes.Warn, "latest of each key")
	case s.lost.isOnly:
		return left.Gap(2).Add(themes.Warn, "only lost records"), s.lostCount()
	case len(s.rows) > 0:
		left = left.Gap(2).Add(themes.Warn, "frozen")
		if n := s.newRecords(); n > 0 {
			left = left.Dim(", " + human.Count(n) + " new" + s.probesNote())
		}
	}
	right = s.lostCount()
	if len(s.marks) > 0 {
		right = right.Add(themes.Accent, fmt.Sprint(len(s.marks), " marked")).Gap(2)
	}
	if per := s.rate(f.Data); per >= 0 {
		right = right.Text(human.Rate(per)).Dim(" now").Gap(2)
	}
	if s.searchedFilter != "" && !s.unfinished() {
		return left, append(right, s.describeFound()...)
	}
	right = right.Text(human.Count(int64(len(s.rows))))
	if s.text != "" {
		return left, right.Dim(" matching")
	}
	return left, right.Dim(" listed")
}

// describeFound describes the result of a search.
func (s *Screen) describeFound() ui.Line {
	line := ui.Plain(human.Count(s.countFound())).Dim(" found")
	if s.topic == "" && s.progress.Topics > 0 {
		line = line.Dim(", " + human.Plural(s.progress.Topics, "topic") + " searched")
	}
	switch {
	case s.start.Kind != records.StartLast || s.window.begins:
	case !s.readsNewest():
		return line.Dim(", older ones above")
	case s.found > 0:
		return append(ui.Styled(themes.Dim, "newest "), line...)
	}
	return line
}

func (s *Screen) lostNote(r *records.Record) ui.Line {
	if !s.isLost(r) {
		return nil
	}
	return ui.Styled(themes.Bad, s.stateOf(r)).Dim(ui.Keyed(": press {a} to resend, {w} to save"))
}

// searched describes the progress of a search.
func (s *Screen) searched() ui.Line {
	passed, of := s.searchedBefore+s.progress.Searched, s.searchedBefore+s.progress.Of
	line := ui.Line{}.Add(themes.Warn, "searching")
	if of > 0 {
		line = ui.Line{}.Add(themes.Warn, fmt.Sprintf("searched %d %%", passed*100/of))
	}
	line = line.Gap(2).Text(human.Count(s.countFound())).Dim(" found")
	if s.stream == still && s.readsNewest() {
		return line.Dim(ui.Keyed(", stopped: {r} searches again"))
	}
	if s.stream == still {
		return line.Dim(ui.Keyed(", stopped: {G} searches the rest"))
	}
	if s.topic == "" && of > 0 {
		return line.Dim(fmt.Sprintf(" in %d of %s", s.progress.TopicsRead, human.Plural(s.progress.Topics, "topic")))
	}
	if of > 0 {
		line = line.Dim(fmt.Sprintf(" in %s of %s", human.Count(passed), human.Count(of)))
	}
	return line
}

// rate returns how many records are written per second to the topic, or to the only partition that is shown. It is
// negative if that is unknown.
func (s *Screen) rate(d contract.Data) float64 {
	if d.Snapshot == nil {
		return -1
	}
	topic, ok := d.Snapshot.Topic(s.topic)
	switch {
	case !ok:
		return -1
	case len(s.partitions) == 1 && int(s.partitions[0]) < len(topic.Partitions):
		return topic.Partitions[s.partitions[0]].PerSecond
	}
	return topic.PerSecond
}

// newRecords returns the number of records since the pause. Without a filter, that includes those which no tail has read.
func (s *Screen) newRecords() (n int64) {
	topic := s.described()
	if topic == nil || s.searchedFilter != "" {
		return int64(s.waiting)
	}
	for _, p := range topic.Partitions {
		if before, ok := s.pausedAt[p.ID]; ok {
			n += max(p.End-before, 0)
		}
	}
	return max(n, int64(s.waiting))
}

// DrawsPanes implements contract.Paned.
func (s *Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if s.open && s.selected() != nil {
		return s.drawOpen(f)
	}
	list := ui.Slot{Least: 9, Grow: 3, Draw: f.Draws(s.drawList)}
	preview := ui.Slot{Least: 7, Grow: 1, Rank: 2, Draw: f.Draws(s.drawPreview)}
	if len(s.rows) == 0 {
		preview.Draw = nil
	}
	top := s.stripSlot(f)
	if s.follow && s.focus == onList {
		top = s.lanesSlot(f)
	}
	const wideEnough, previewWidth, tallEnough = 160, 40, 28
	hasFewMatches := s.searchedFilter != "" && len(s.rows) < f.Height/2
	if s.follow && !hasFewMatches && f.Width < wideEnough && f.Page < tallEnough && !s.hasDeadLetters {
		preview.Draw = nil
	}
	if f.Width < wideEnough {
		return ui.Rows(f.Area(), top, s.valuesSlot(f), list, preview)
	}
	both := ui.Slot{Least: list.Least, Grow: 1, Draw: func(a ui.Area) string {
		return ui.Columns(a, ui.Slot{Least: wideEnough - previewWidth, Grow: 1, Draw: list.Draw},
			ui.Slot{Least: previewWidth, Grow: 1, Draw: preview.Draw})
	}}
	return ui.Rows(f.Area(), top, s.valuesSlot(f), both)
}

func (s *Screen) drawOpen(f contract.Frame) string {
	pane := ui.Pane{Focused: true}
	pane.Title, pane.Note = s.Title(f)
	groups := append(s.groupLines(s.selected(), f.Names, f.Width-ui.Margin, math.MaxInt), nil)
	lines := s.detail(f, f.Area().Inside().Height-len(groups))
	if len(groups) > 1 {
		lines = slices.Concat(lines[:s.cachedLayout.groupsAt], groups, lines[s.cachedLayout.groupsAt:])
	}
	beyond := max(len(lines)-f.Area().Inside().Height, 0)
	s.cachedLayout.hidden = beyond
	if s.scroll < beyond {
		pane.Footer = ui.Hint("j", human.More(beyond-s.scroll, "line"))
	}
	if s.cachedLayout.folded > 0 {
		pane.Footer = append(ui.Hint("enter", "unfolds").Gap(min(len(pane.Footer), 1)*columnGap), pane.Footer...)
	}
	return pane.Lines(f.Area(), lines[min(s.scroll, beyond):]...)
}

// drawPreview draws the selected record.
func (s *Screen) drawPreview(f contract.Frame) string {
	r := s.selected()
	pane := ui.Titled(fmt.Sprintf("Partition %d, offset %d", r.Partition, r.Offset))
	var groups []ui.Line
	height := f.Area().Inside().Height
	if !s.follow || s.searchedFilter != "" { // the newest record of a tail is newer than each known commit
		groups = s.groupLines(r, f.Names, f.Width-ui.Margin, height/2)
	}
	if len(groups) > 0 && height > 12 {
		groups = append(groups, nil)
	}
	lines := slices.Concat(groups, s.detail(f, max(height-len(groups), 1)))
	pane.Note = s.cachedLayout.note
	if s.topic == "" {
		pane.Title = ui.Styled(themes.Strong, r.Topic).Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset))
	}
	if s.isLost(r) {
		pane.Note = s.lostNote(r)
	}
	if more := s.cachedLayout.hidden; more > 0 {
		pane.Footer = ui.Hint("enter", human.More(more, "line"))
	} else if s.cachedLayout.folded > 0 {
		pane.Footer = ui.Hint("enter", "shows more")
	}
	return pane.Lines(f.Area(), lines...)
}

func (s *Screen) drawList(f contract.Frame) string {
	pane := ui.Pane{Focused: s.focus == onList}
	pane.Title, pane.Note = s.Title(f)
	var notes []ui.Line
	if limits := describeRange(f.Data, s.several.scope); limits != nil {
		notes = append(notes, limits)
	}
	unreadable := cmp.Or(s.progress.Problem, s.columnsProblem)
	if s.progress.Problem != "" && ui.Width(unreadable) < f.Width*3/5 { // in the border, a failover moves no row
		pane.Footer = ui.Styled(themes.Warn, ui.Clean(unreadable))
		unreadable = ""
	} else if s.offersWriter() && len(s.rows) > 0 {
		pane.Footer = ui.Hint("+", "start a writer")
	}
	for _, note := range []string{s.reminder(), s.filterError, s.startNote, s.sentNote, s.unsearchedNote(), s.problem, unreadable} {
		notes = append(notes, ui.Wrap(themes.Warn, note, f.Width-ui.Margin)...)
	}
	if len(s.rows) == 0 {
		notes = append(append(notes, nil), ui.Wrap(themes.Dim, s.empty(), f.Width-ui.Margin)...)
		for _, l := range s.visibleLines(max(f.Height-ui.Border-len(notes), 1)) {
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
	list, hidden := s.list(inside)
	if s.hiddenProbes > 0 {
		pane.Footer = pane.Footer.Gap(min(len(pane.Footer), 1) * columnGap).Dim(s.describeHiddenProbes())
	}
	if hidden > 0 {
		pane.Footer = append(pane.Footer.Gap(min(len(pane.Footer), 1)*columnGap), ui.Hint("left right", human.More(hidden, "field"))...)
	}
	if s.field > 0 && !s.rawRows { // titles are short, but filters need the path
		path := ui.Cut(ui.Clean(s.selectedPath()), f.Width/2, true)
		pane.Footer = append(ui.Line{}.Dim(path).Gap(min(len(pane.Footer), 1)*columnGap), pane.Footer...)
	}
	return pane.Around(f.Area(), above.String()+list)
}

// emptyNewest explains an empty list of several topics or of a range, or returns "" if the usual text applies.
func (s *Screen) emptyNewest() string {
	switch {
	case !s.several.hasStarted && s.readsAllTopics():
		return ui.Keyed("Press {/} and type what you are looking for, such as the id of an order. ") +
			"Enter searches all topics, the newest records first."
	case s.problem != "":
		return ui.Keyed("Reading has stopped. Press {r} to try again.")
	case s.latest || s.text != s.searchedFilter || s.hiddenProbes > 0:
		return ""
	case s.unfinished() && s.stream == still:
		return ui.Keyed("No match before the search was stopped. Press {r} to start it again.")
	case !s.progress.Live:
		return ""
	case s.stream == still || !s.several.follows || s.correction != "":
		return describeMiss(s.skipped, s.correction)
	case s.searchedFilter == "":
		return "No records yet. New ones appear here."
	}
	return describeMiss(s.skipped, "") + " New matches will appear here."
}

func (s *Screen) empty() string {
	switch {
	case s.readsNewest() && s.emptyNewest() != "":
		return s.emptyNewest()
	case s.problem != "":
		return ui.Keyed("Reading has stopped. Press {J} to start at another place.")
	case strings.HasPrefix(s.text, "partition:"):
		return ui.Keyed("A search looks for this text in records. To read one partition, leave it with esc, and press {J} and p.")
	case s.searching() && s.restored != "":
		return "No match yet."
	case s.searching():
		return "No match yet. Press esc to stop the search."
	case s.text != "" && s.text != s.searchedFilter:
		return "No listed record matches. Press enter to search the topic."
	case s.unfinished() && s.stream == still:
		return ui.Keyed("No match before the search was stopped. Press {j} to continue it, esc to show all records.")
	case s.correction != "" || s.latest && s.progress.Live:
		return describeMiss(s.skipped, s.correction)
	case s.searchedFilter != "":
		return describeMiss(s.skipped, "") + " New matches will appear here. Press esc to show all records."
	case s.latest:
		return ui.Keyed("Reading the whole topic. Press {L} to stop.")
	case !s.progress.Live && s.stream != still:
		return "Looking for records."
	case s.hiddenProbes > 0:
		return "No other records: " + s.describeHiddenProbes() + "."
	case s.offersWriter():
		return ui.Keyed("No records yet. {p} writes one, and {+} starts a writer.")
	}
	return ui.Keyed("No records yet. New ones appear here. Press {J} to start at another place.")
}
