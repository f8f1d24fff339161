package records

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	ses := s.session
	left = ui.Line{}.Dim("Records > ")
	if r := s.list.selected(); s.detail.IsOpen() && r != nil {
		return left.Strong(ses.TopicOf(r)).Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset)), lostNote(r, ses)
	}
	left = left.Strong(cmp.Or(ses.Topic, ses.Scope.Title()))
	if ses.ReadsAllTopics() && !ses.HasStarted {
		return left, nil
	}
	if from := s.list.describeStart(ses, &s.data); from != "" {
		left = left.Gap(2).Dim(from)
	}
	if text := s.filter.text; text != "" {
		left = left.Gap(2).Add(themes.Accent, ui.Cut("/"+ui.Clean(text), max(f.Width-min(left.Width(), f.Width/2)-30, 16), true))
	}

	state, hasCounts := s.list.describeState(ses, s.data.Snapshot)
	if state != nil {
		left = append(left.Gap(2), state...)
	}
	right = lostCount(ses)
	if hasCounts {
		right = append(right, s.list.describeCounts(ses, &s.filter, f.Snapshot)...)
	}
	return left, right
}

// describeState describes what the list does. It also reports whether the counts of the whole list belong beside that.
func (l *list) describeState(ses *session.Session, snapshot *admin.Snapshot) (state ui.Line, hasCounts bool) {
	switch {
	case ses.IsUnfinished():
		state = l.describeSearch(ses)
	case ses.Problem != "":
		state = ui.Styled(themes.Bad, "ended")
	case ses.ReadsNewest() && !ses.Follows && !ses.Latest: // no new record will arrive, so the list neither follows nor is frozen
	case l.tracksCommit && !l.follow:
		state = ui.Styled(themes.Good, "following the commit")
	case l.follow:
		state = ui.Styled(themes.Good, "following")
	case ses.Latest:
		state = ui.Styled(themes.Warn, "latest of each key")
	case l.onlyLost:
		return ui.Styled(themes.Warn, "only lost records"), false
	case len(l.rows) > 0:
		state = ui.Styled(themes.Warn, "frozen")
		if n := l.newRecords(ses, snapshot); n > 0 {
			state = state.Dim(", " + human.Count(n) + " new" + l.probesNote())
		}
	}
	return state, true
}

// describeCounts returns the numbers of marks and of rows, and the rate of the topic.
func (l *list) describeCounts(ses *session.Session, bar *filterBar, snapshot *admin.Snapshot) (line ui.Line) {
	if len(l.marks) > 0 {
		line = line.Add(themes.Accent, fmt.Sprint(len(l.marks), " marked")).Gap(2)
	}
	if per := ses.Rate(snapshot); per >= 0 {
		line = line.Text(human.Rate(per)).Dim(" now").Gap(2)
	}
	if ses.Filter != "" && !ses.IsUnfinished() {
		return append(line, l.describeFound(ses)...)
	}
	line = line.Text(human.Count(int64(len(l.rows))))
	if bar.text != "" {
		return line.Dim(" matching")
	}
	return line.Dim(" listed")
}

// describeStart describes the position where reading started.
func (l *list) describeStart(ses *session.Session, d *contract.Data) string {
	text := ""
	if ses.Partitions != nil {
		text = fmt.Sprintf("partition %d ", ses.Partitions[0])
	}
	if l.tracksCommit {
		return strings.TrimSpace(text)
	}
	switch ses.Start.Kind {
	case records.StartBeginning:
		return text + "from the beginning"
	case records.StartTime:
		return text + "jumped to " + d.WithZone(d.Local(ses.Start.Time).Format("2006-01-02 15:04:05"), ses.Start.Time)
	case records.StartOffset:
		return text + fmt.Sprintf("jumped to offset %d", ses.Start.Offset)
	}
	return strings.TrimSpace(text)
}

// describeFound describes the result of a search.
func (l *list) describeFound(ses *session.Session) ui.Line {
	line := ui.Plain(human.Count(l.countFound(ses))).Dim(" found")
	if ses.Topic == "" && ses.Progress.Topics > 0 {
		line = line.Dim(", " + human.Plural(ses.Progress.Topics, "topic") + " searched")
	}
	switch {
	case ses.Start.Kind != records.StartLast || ses.Window.Begins:
	case !ses.ReadsNewest():
		return line.Dim(", older ones above")
	case ses.Found > 0:
		return append(ui.Styled(themes.Dim, "newest "), line...)
	}
	return line
}

// describeSearch describes the progress of a search.
func (l *list) describeSearch(ses *session.Session) ui.Line {
	passed, of := ses.SearchedBefore+ses.Progress.Searched, ses.SearchedBefore+ses.Progress.Of
	line := ui.Line{}.Add(themes.Warn, "searching")
	if of > 0 {
		line = ui.Line{}.Add(themes.Warn, "searched "+human.Percent(passed*100/of))
	}
	line = line.Gap(2).Text(human.Count(l.countFound(ses))).Dim(" found")
	if ses.Stream == session.Still && ses.ReadsNewest() {
		return line.Dim(ui.Keyed(", stopped: {r} searches again"))
	}
	if ses.Stream == session.Still {
		return line.Dim(ui.Keyed(", stopped: {G} searches the rest"))
	}
	if ses.Topic == "" && of > 0 {
		return line.Dim(fmt.Sprintf(" in %d of %s", ses.Progress.TopicsRead, human.Plural(ses.Progress.Topics, "topic")))
	}
	if of > 0 {
		line = line.Dim(fmt.Sprintf(" in %s of %s", human.Count(passed), human.Count(of)))
	}
	return line
}
