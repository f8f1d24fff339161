package failover

import (
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// The looks of a lane's cells.
var (
	works    = ui.Span{Role: themes.Good, Text: themes.Works}
	down     = ui.Span{Role: themes.Bad, Text: themes.Dot}
	refusing = ui.Span{Role: themes.Bad, Text: themes.Stopped}
	waiting  = ui.Span{Role: themes.Warn, Text: themes.Waits}
	catching = ui.Span{Role: themes.Warn, Text: themes.Rule}
	stopped  = ui.Span{Role: themes.Bad, Text: themes.Waits}
	delayed  = ui.Span{Role: themes.Warn, Text: themes.Delayed}
	doubtful = ui.Span{Role: themes.Bad, Text: "x"}
	mark     = ui.Span{Role: themes.Bad, Text: themes.Mark}
	zero     = ui.Span{Role: themes.Dim, Text: themes.Zero}
	nothing  = ui.Span{Text: " "}
	unknown  = ui.Span{Role: themes.Faint, Text: "?"}
)

// lookOf returns the look of a span on every time axis.
func lookOf(s *failure.Span) ui.Span {
	switch s.State {
	case failure.Offline, failure.TooFewInSync:
		return refusing
	case failure.StaleLeader:
		return doubtful
	case failure.Unknown, failure.NotWatching:
		return unknown
	case failure.CatchingUp:
		return catching
	case failure.NoReader:
		if !s.IsTransient {
			return refusing
		}
	case failure.CannotWrite, failure.CannotRead:
		if s.IsOpen() {
			return stopped
		}
	case failure.Unregistered, failure.LeadsNothing:
		return down
	}
	if slices.Contains(failure.Harmed, s.State) {
		return down
	}
	return waiting
}

// addSpans adds spans to a lane whose axis begins at a time. Earlier parts cover later ones.
func (l *lane) addSpans(spans failure.Spans, begin time.Time) {
	for i := range spans {
		s := &spans[i]
		from, to := longAgo, forever
		if !s.From.IsZero() {
			from = s.Begin().Sub(begin)
		}
		if s.Cause != "" && from.Abs() < failure.BetweenReadings { // no effect stands left of its cause
			from = max(from, 0)
		}
		if !s.IsOpen() {
			to = s.To.Moment().Sub(begin)
		}
		l.add(from, to, lookOf(s))
	}
}

// Paint draws spans into cells of equal length. The outages of partitions cover the times without a reader, which cover the waits of
// producers. It ignores other spans.
func Paint(cells ui.Lane, spans failure.Spans, from time.Time, perCell time.Duration) {
	var l lane
	for _, state := range failure.Failing {
		l.addSpans(spans.In(state).Notable(), from)
	}
	l.addSpans(spans.In(failure.NoReader), from)
	outages := len(l.parts)
	l.addSpans(spans.In(failure.CannotWrite), from)

	var a axis
	for i := range time.Duration(len(cells)) {
		a.cells = append(a.cells, period{i * perCell, (i + 1) * perCell})
	}
	for i, part := range slices.Backward(l.parts) {
		if i >= outages {
			part.look = delayed
		}
		a.paint(cells, part.period, part.look)
	}
}

// The meanings of the signs that [Paint] uses.
var (
	WritesLegend = []ui.Line{
		ui.Line{refusing}.Dim(" acks=all writes fail"), ui.Line{waiting}.Dim(" acks=all writes wait"),
		ui.Line{doubtful}.Dim(" cut-off leader"), ui.Line{delayed}.Dim(" " + ProducerWaits),
	}
	ReadsLegend = []ui.Line{ui.Line{refusing}.Dim(" not read"), ui.Line{waiting}.Dim(" rebalancing")}
)
