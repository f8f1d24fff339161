package failover

import (
	"slices"
	"strconv"
	"time"

	"kdrill/cluster/fault/recovery"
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
	extraRows int           // for taller columns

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

// The looks of a lane's cells.
var (
	works    = ui.Span{Role: themes.Good, Text: themes.Works}
	down     = ui.Span{Role: themes.Bad, Text: themes.Dot}
	noLeader = ui.Span{Role: themes.Bad, Text: themes.Stopped}
	waiting  = ui.Span{Role: themes.Warn, Text: themes.Waits}
	catching = ui.Span{Role: themes.Warn, Text: themes.Rule}
	stopped  = ui.Span{Role: themes.Bad, Text: themes.Waits}
	mark     = ui.Span{Role: themes.Bad, Text: themes.Mark}
	zero     = ui.Span{Role: themes.Dim, Text: themes.Zero}
	nothing  = ui.Span{Text: " "}
	unknown  = ui.Span{Role: themes.Faint, Text: "?"}
)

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
func (s *Story) nodesLane(now time.Duration) lane {
	l := lane{name: "faults", usual: works, isOfNodes: true}
	if len(s.Together) == 1 {
		l.name = s.Fault.Subject
	}
	l.add(longAgo, 0, nothing)
	var returns lane
	for i := range s.All {
		c := &s.All[i]
		at := c.Fault.At.Sub(s.Begin)
		end := now
		if !c.Open() && (c.Broker >= 0 || c.IsReplaced) {
			end = c.OverAt.Sub(s.Begin)
		}
		switch back := c.BackAfter(); {
		case at < 0:
		case back == 0:
			l.add(at, end, down)
		case c.Broker < 0:
			l.add(at, at+back, down)
		default:
			l.add(at, at+back, down)
			returns.add(at+back, end, catching)
		}
	}
	l.parts = append(l.parts, returns.parts...)
	return l
}

// writeMarks adds the mark of each fault to the cells of [Story.nodesLane], with its number if there are several.
func (s *Story) writeMarks(cells ui.Lane, a axis) {
	for i := range s.All {
		if c := &s.All[i]; c.Fault.Turn > 0 { // the nodes of a rolling restart fail at different times
			cells[a.cellOf(c.Fault.At.Sub(s.Begin))] = mark
		}
	}
	for i := range s.Together {
		x := a.cellOf(s.Together[i].Fault.At.Sub(s.Begin))
		cells[x] = mark
		if len(s.Together) > 1 {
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

// addUnseen marks the beginning of a fault that nothing has observed, so that the lane does not claim that all worked.
func (s *Story) addUnseen(l *lane, observedFrom time.Time) {
	const moment = time.Second
	unseen := observedFrom.Sub(s.Begin)
	mayHideOutage := func(a recovery.Record) bool {
		return a.Answer.HasOutage() || a.Answer.IsPartial || a.Answer.Unknown > 0
	}
	if s.Late || unseen >= moment && slices.ContainsFunc(s.Together, mayHideOutage) { // the supervisor has seen a calm fault whole
		l.add(longAgo, max(unseen, 0), unknown)
	}
}
