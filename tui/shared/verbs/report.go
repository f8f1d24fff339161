package verbs

import (
	"kdrill/cluster/drill/report"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// Result is a fault, an incident or a drill in its two larger sizes.
type Result interface {
	Paragraph() string
	Report(chart report.Chart, hasDetails bool) report.Report
}

// SaveReportKey saves the report of a result as a page.
func SaveReportKey(result func() Result) ui.Key {
	return ui.Key{Keys: "w", Does: "save a report with charts to a file", Hint: "save report", Act: func() []ui.Request {
		r := result().Report(failover.ReportChart, false)
		return []ui.Request{ui.Save{Name: "fault-" + r.Run.ID + ".html", Text: r.Document.HTML()}}
	}}
}

// ShowReport opens the report of a result, in which c copies its paragraph.
func ShowReport(result Result) []ui.Request {
	d := result.Report(nil, false).Document
	pager := &ui.Pager{Title: ui.Clean(d.Title), Copy: result.Paragraph(), Lines: func(width int) (lines []ui.Line) {
		for _, line := range d.Lines(width) {
			role := themes.Text
			if line.IsHeading {
				role = themes.Strong
			}
			lines = append(lines, ui.Styled(role, ui.Cut(line.Text, width, true)))
		}
		return lines
	}}
	return []ui.Request{ui.Ask{Overlay: pager}}
}
