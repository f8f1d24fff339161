package records

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// commitOf returns the group from which the tail was opened, and its row for the partition. The row is nil without a commit.
func commitOf(source *session.Source, snapshot *admin.Snapshot) (g *admin.Group, p *admin.GroupLag) {
	if source.Group == "" || len(source.Partitions) != 1 || snapshot == nil {
		return nil, nil
	}
	if g, _ = snapshot.Group(source.Group); g != nil {
		p = positionOf(g, source.Topic, source.Partitions[0])
	}
	if p == nil || p.Committed < 0 {
		return g, nil
	}
	return g, p
}

// startAtCommit reads from the group's first waiting record, or else the last records.
func (s *Screen) startAtCommit(source session.Source) []ui.Request {
	start := session.LastOnes(100)
	if _, p := commitOf(&source, s.data.Snapshot); p != nil && p.Lag > 0 && p.Next.State != admin.NextNone {
		start = records.Start{Kind: records.StartOffset, Offset: p.FirstKept()}
	}
	requests := s.restartOn(source, start)
	s.list.tracksCommit = true
	return requests
}

// trackCommit keeps the cursor on the group's next record until the user moves it.
func (s *Screen) trackCommit() []ui.Request {
	_, p := commitOf(&s.session.Source, s.data.Snapshot)
	if !s.list.tracksCommit || p == nil || len(s.list.rows) == 0 || s.hidden || p.IsBeyondEnd() {
		return nil
	}
	window := &s.session.Window
	if p.Lag > 0 && (p.Committed > window.To[p.Partition]+session.Pageful || p.FirstKept()+session.Pageful < window.From[p.Partition]) {
		return s.startAtCommit(s.session.Source) // the offset was reset, or the group is faster than paging
	}
	at := min(s.list.rowsBefore(p.Committed, s.session), len(s.list.rows)-1)
	if at == s.list.cursor() {
		return nil
	}
	requests := s.choose(at)
	s.list.tracksCommit = true
	return requests
}

// rowsBefore returns the number of rows before the first one with at least an offset.
func (l *list) rowsBefore(offset int64, ses *session.Session) int {
	if i := slices.IndexFunc(l.rows, func(r *records.Record) bool { return r.Offset >= offset && !ses.Lost.Has(r) }); i >= 0 {
		return i
	}
	return len(l.rows)
}

// withCommit inserts the line of the group's commit. Outside of the visible rows, it stays at the nearer edge.
func (l *list) withCommit(lines []listLine, ses *session.Session, d *contract.Data) []listLine {
	at, isInPlace := 0, false
	if _, p := commitOf(&ses.Source, d.Snapshot); p != nil {
		next := l.rowsBefore(p.Committed, ses)
		if at = slices.IndexFunc(lines, func(line listLine) bool { return line.row >= next }); at < 0 {
			at = len(lines)
		}
		isVisible := func(row int) bool {
			return slices.ContainsFunc(lines, func(line listLine) bool { return line.row == row && row >= 0 })
		}

		// At an end of the rows, unread records may lie between the commit and its neighbour. "Up to here" would then be wrong.
		isAboveNext := isVisible(next) && (next > 0 || ses.Window.From[p.Partition] <= p.Committed)
		isBelowLast := isVisible(next-1) && (next < len(l.rows) || ses.Window.To[p.Partition] >= p.Committed)
		isInPlace = isAboveNext || isBelowLast
	}
	return slices.Insert(lines, at, listLine{row: -1, commit: describeCommit(isInPlace, ses, d)})
}

// describeCommit returns the text of that line.
func describeCommit(isInPlace bool, ses *session.Session, d *contract.Data) ui.Line {
	line := ui.Line{}.Strong(ses.Group)
	g, p := commitOf(&ses.Source, d.Snapshot)
	switch {
	case g == nil:
		return line.Dim(": no offsets known")
	case g.Error != "":
		return line.Dim(": unknown: " + g.Error)
	case p == nil:
		return line.Text(" has no offset in this partition")
	case p.IsBeyondEnd():
		return line.Add(themes.Warn, fmt.Sprintf(" has committed offset %d, beyond the end", p.Committed))
	}
	verb, place := " has committed up to ", "here"
	if g.Type == admin.Share {
		verb = ", a share group, starts at "
	}
	if !isInPlace || g.Type == admin.Share {
		place = fmt.Sprint("offset ", p.Committed)
	}
	lag := human.Unknown
	if p.Lag >= 0 {
		lag = human.Count(p.Lag)
	}
	return line.Text(verb + place).Dim("; lag " + lag + ageNote(g, d))
}
