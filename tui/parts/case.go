package parts

import (
	"kdrill/cluster/drill/play"
	"kdrill/tui/ui"
)

// CaseLines draws the events of a case side by side, after a line with a title and what the strokes mean.
func CaseLines(f Frame, c play.Case, title ui.Line, height int) []ui.Line {
	from, to := c.Span(f.Now)
	chart := Lanes{Lanes: c.Lanes(f.Now), From: from, To: to}
	head := append(ui.Line{}.Gap(1), title...)
	if last := len(c.Steps) - 1; c.Ended.IsZero() && last >= 0 {
		head = head.Dim("   " + c.Steps[last].Text)
	} else {
		head = append(head, chart.Legend(f.Theme)...)
	}
	if len(chart.Lanes) == 0 {
		head = head.Dim("   nothing happened to nodes, partitions or groups")
	}
	return append([]ui.Line{head}, chart.Lines(f.Theme, f.Width, height-1)...)
}
