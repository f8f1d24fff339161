package failover

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/internal/document"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// ChartOf returns the chart of a failure until a time, or nil if it has no faults.
func ChartOf(f failure.Failure, events []admin.Event, until time.Time) *Chart {
	s := (*Story)(nil).Next(f, events)
	if s == nil {
		return nil
	}

	c := &Chart{Story: s, States: &States{}, Answers: s.Impacts, Now: until}
	c.States.Fill(f.Spans, f.Begin())
	return c
}

// ReportChart draws the chart of a report. It leaves out the answers, with which a report begins.
func ReportChart(f failure.Failure, events []admin.Event, until time.Time) (lines document.Chart) {
	const maxLines = 24
	chart := ChartOf(f, events, until)
	if chart == nil {
		return nil
	}
	chart.Answers = nil
	for _, line := range chart.Lines(document.ChartWidth, maxLines) {
		var spans []document.Span
		for _, span := range line {
			spans = append(spans, document.Span{Text: span.Text, Width: ui.Width(span.Text), Tone: document.Tone(themes.NameOf(span.Role))})
		}
		lines = append(lines, spans)
	}
	return lines
}
