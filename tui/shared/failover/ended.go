package failover

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/widgets/ui"
)

// ChartOf returns the chart of a story until a time, or nil if it has no records.
func ChartOf(told recovery.Story, events []admin.Event, until time.Time) *Chart {
	s := (*Story)(nil).Next(told, events)
	if s == nil {
		return nil
	}

	c := new(NewChart(s, &States{}, new(recovery.Conclude(s.View(until))), until))
	c.States.Fill(told.Outages, s.Begin)
	return c
}

// ReportChart is a [report.Chart]. It leaves out the answers, with which a report begins.
func ReportChart(c play.Case, now time.Time) (lines [][]report.Cells) {
	const maxLines = 24
	_, until := c.Span(now)
	chart := ChartOf(c.Faults(), c.Timeline, until)
	if chart == nil {
		return nil
	}
	chart.Answers = nil
	for _, line := range chart.Lines(report.ChartWidth, maxLines) {
		var cells []report.Cells
		for _, span := range line {
			cells = append(cells, report.Cells{Text: span.Text, Width: ui.Width(span.Text), Role: span.Role})
		}
		lines = append(lines, cells)
	}
	return lines
}
