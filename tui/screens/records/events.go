package records

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/moments"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// events are the lines between the records. They are only drawn, so nothing counts, copies or saves them.
type events struct {
	moments []moments.Moment
	read    int       // the length of the console's events
	opened  time.Time // of the screen
}

// take updates the moments if the console has new events.
func (e *events) take(ses *session.Session, d *contract.Data) {
	e.opened = cmp.Or(e.opened, d.Now)
	if len(d.Events) != e.read {
		e.update(ses, d)
	}
}

// update finds the moments of the topic again.
func (e *events) update(ses *session.Session, d *contract.Data) {
	topic := ses.Described(d.Snapshot)
	if topic == nil {
		return
	}
	e.read = len(d.Events)
	e.moments = moments.Of(topic.Name, ses.ShownPartitions(d.Snapshot), d.Events, ses.Lost.Losses)
}

// date gives the records of a batch their places among the events.
//
// A record that has waited for a new leader belongs after the election, so new records count from their arrival. But batches are
// collected for a moment, and within that moment the timestamp is more exact. Existing records have nothing else.
func date(b *records.Batch, areNew bool) {
	const collected = 250 * time.Millisecond
	earliest := b.At.Add(-collected)
	losses := map[int32]records.Loss{}
	for _, l := range b.Losses {
		losses[l.Partition] = l
	}

	for _, list := range [][]records.Record{b.Older, b.Records} {
		for i := range list {
			r := &list[i]
			r.Seen = r.Time
			if r.Time.After(b.At) || (areNew && r.Time.Before(earliest)) {
				r.Seen = b.At
			}
			if l, hasLost := losses[r.Partition]; hasLost && r.Seen.Before(l.At) && r.Offset >= l.From && !l.Covers(r) {
				r.Seen = l.At // it has the offset of a lost record
			}
		}
	}
}

// listLine is a row of the list, a moment, a commit, or the number of moments without room.
type listLine struct {
	row     int // -1 for events
	moment  *moments.Moment
	omitted int
	commit  ui.Line // of the group from which the tail was opened

	isPinned bool // rows between it and the next line may be left out
}

// visibleLines returns the rows around the cursor, with the events between them.
func (l *list) visibleLines(room int, ses *session.Session, d *contract.Data) []listLine {
	if ses.Group != "" && len(ses.Partitions) == 1 && !ses.Latest && room > 1 {
		return l.withCommit(l.rowsAndEvents(room-1, ses, d.Now), ses, d)
	}
	return l.rowsAndEvents(room, ses, d.Now)
}

func (l *list) rowsAndEvents(room int, ses *session.Session, now time.Time) []listLine {
	cursor := l.cursor()
	first, end := max(cursor-room, 0), min(cursor+room, len(l.rows))
	pending := l.momentsFrom(first, ses)

	var lines []listLine
	addEvents := func(n int) {
		omitted := 0
		if limit := max(room/2, 2); n > limit {
			omitted = n - limit + 1
			lines = append(lines, listLine{row: -1, omitted: omitted})
		}
		for i := omitted; i < n; i++ {
			lines = append(lines, listLine{row: -1, moment: &pending[i]})
		}
		pending = pending[n:]
	}
	for row := first; row < end; row++ {
		addEvents(countUntil(pending, l.rows[row].Seen))
		lines = append(lines, listLine{row: row})
	}
	if end == len(l.rows) && ses.Progress.Live {
		addEvents(len(pending))
	}

	selected := slices.IndexFunc(lines, func(line listLine) bool { return line.row == cursor })
	top := max(min(selected-(room-1)/2, len(lines)-room), 0)
	lines = lines[top:min(top+room, len(lines))]
	if l.follow && len(lines) == room {
		l.pinEvents(lines, now)
	}
	return lines
}

// pinnedTime is how long an event stays in a list that follows. In a busy topic it would leave within a frame.
const pinnedTime = 10 * time.Second

// pinEvents replaces the first lines by the latest events that have scrolled out. They take at most a quarter of the lines.
func (l *list) pinEvents(lines []listLine, now time.Time) {
	all := l.events.moments
	recent := all[countUntil(all, now.Add(-pinnedTime)):]
	for n := len(lines) / 4; n > 0; n-- {
		// The first n lines can be replaced if so many events precede the next line.
		above := recent[:l.countBefore(recent, lines[n])]
		if len(above) < n {
			continue
		}
		for i := range n {
			lines[i] = listLine{row: -1, moment: &above[len(above)-n+i], isPinned: true}
		}
		return
	}
}

// countBefore returns the number of moments that belong above a line.
func (l *list) countBefore(all []moments.Moment, line listLine) int {
	if line.row >= 0 {
		return countUntil(all, l.rows[line.row].Seen)
	}
	for i := range all {
		if &all[i] == line.moment {
			return i
		}
	}
	return 0
}

// momentsFrom returns the moments after a row, and those that the user has watched before the first row.
func (l *list) momentsFrom(row int, ses *session.Session) []moments.Moment {
	if ses.Latest || ses.ReadsNewest() {
		return nil
	}
	from := l.events.opened
	if len(l.rows) > 0 && (row > 0 || !ses.Window.Begins || l.rows[0].Seen.Before(from)) {
		from = l.rows[row].Seen
	}
	return l.events.moments[countUntil(l.events.moments, from):]
}

func countUntil(all []moments.Moment, until time.Time) (n int) {
	for n < len(all) && !all[n].At.After(until) {
		n++
	}
	return n
}

// drawEvent returns a line across the list.
func drawEvent(f *contract.Frame, l listLine, width int) ui.Line {
	const lead = 2
	role := themes.Faint
	text := ui.Styled(themes.Dim, human.Plural(l.omitted, "more event")+ui.Keyed(" in the Timeline: press {6}"))
	if m := l.moment; m != nil {
		role = m.Role()
		text = ui.Line{}.Strong(f.Local(m.At).Format("15:04:05.0")).Gap(columnGap)
		text = append(text, m.Describe(width-text.Width()-lead-2)...)
	}

	if l.commit != nil {
		role, text = themes.Accent, f.Names.Fit(l.commit, width-lead-2)
	} else if label := "  (earlier)"; l.isPinned && text.Width()+len(label) <= width-lead-2 {
		text = text.Dim(label)
	}

	line := append(ui.Line{}.Gap(1).Add(role, strings.Repeat(themes.Rule, lead)).Gap(1), text...)
	if rest := width - line.Width() - 2; rest > 0 {
		line = line.Gap(1).Add(role, strings.Repeat(themes.Rule, rest))
	}
	return line
}
