package failover

import (
	"strconv"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// lane is one row on the time axis. Its parts cover its usual look, or else the columns of a rate.
type lane struct {
	name    string
	parts   []lanePart
	usual   ui.Span
	columns []column
	full    float64   // the value of a column that fills the lane
	result  []ui.Line // the longest variant first
	hasDip  bool      // the latest rate is far below the usual one

	aftermath time.Duration // the axis also shows this time after each part

	isOfNodes  bool // it has the marks of the faults, and does not decide which times the axis shows
	isSelected bool
}

// column is a height for a time.
type column struct {
	period
	value float64
}

type lanePart struct {
	period
	look ui.Span
}

// returnOfTraffic is the aftermath of an outage.
const returnOfTraffic = 2 * time.Second

// Times before and after every axis.
const (
	longAgo = -2 * time.Hour
	forever = 1000 * time.Hour
)

func (l *lane) add(from, to time.Duration, look ui.Span) {
	if to > from {
		l.parts = append(l.parts, lanePart{period{from, to}, look})
	}
}

func timed(role themes.Role, text string, d time.Duration) []ui.Line {
	return []ui.Line{ui.Styled(role, text+" ").Strong(human.Seconds(d))}
}

func plain(role themes.Role, text string) []ui.Line { return []ui.Line{ui.Styled(role, text)} }

// nodesLane shows when any node was away, or was catching up.
func (s *Story) nodesLane() lane {
	l := lane{name: "faults", usual: works, isOfNodes: true}
	if len(s.Faults) == 1 {
		l.name = impact.Subject(&s.Faults[0])
	}
	l.add(longAgo, 0, nothing)
	for _, t := range failure.TargetsOf(s.Faults) {
		absence := s.Absence(t)
		if absence == nil { // a process that shuts down has not exited yet
			absence = &failure.Span{State: failure.Dead, To: failure.At(t.End.At)}
		}
		absence.From = failure.At(t.Event.At)
		l.addSpans(failure.Spans{*absence}, s.Begin())
	}
	l.addSpans(s.Spans.In(failure.CatchingUp), s.Begin())
	return l
}

// writeMarks adds the mark of each fault to the cells of [Story.nodesLane], with its letter if there are several.
func (s *Story) writeMarks(cells ui.Lane, a axis) {
	for _, t := range failure.TargetsOf(s.Faults) {
		if t.Event.Faulted().Turn > 0 { // the nodes of a rolling restart fail at different times
			cells[a.cellOf(s.since(t.Event.At))] = mark
		}
	}
	for i := range s.Faults {
		x := a.cellOf(s.since(s.Faults[i].Begin()))
		cells[x] = mark
		if len(s.Faults) > 1 {
			cells.Write(x+1, themes.Bad, letterOf(i))
		}
	}
}

// letterOf names one of several faults. A low number would look like the id of a broker.
func letterOf(index int) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	if index < len(letters) {
		return letters[index : index+1]
	}
	return strconv.Itoa(index + 1)
}

// addUnseen marks the times that nothing has observed, so that the lane does not claim that all worked.
func (s *Story) addUnseen(l *lane) {
	const moment = time.Second
	if s.Faults[0].Main().IsLate {
		l.add(longAgo, 0, unknown)
	}
	l.addSpans(s.Spans.In(failure.NotWatching).During(s.Begin().Add(moment), time.Time{}), s.Begin())
}
