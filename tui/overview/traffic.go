package overview

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// hasTraffic reports whether records were written lately.
func hasTraffic(d parts.Data) bool {
	return slices.ContainsFunc(d.Rates[""], func(rate float64) bool { return rate > 0 })
}

// drawTraffic draws the records that were written since the console opened, the latest at the right.
func (s *Screen) drawTraffic(f parts.Frame) string {
	const scaleWidth, shownRates = 7, 60
	pane := ui.Titled("Traffic")
	rates := f.Rates[""]
	if s.attention.length() == 0 {
		pane.Footer = s.attention.remarks(f.Data)
	}
	if len(rates) == 0 {
		return pane.Lines(f.Area(), ui.Styled(themes.Faint, "No rate has been measured yet."))
	}
	pane.Note = ui.Styled(themes.Dim, "written ").Text(human.Rate(rates[len(rates)-1])).Dim("   read ").Text(s.readRate)
	pane.Note = ui.FirstFitting(f.Width-16, slices.Concat(pane.Note, s.usage), pane.Note)
	if !hasTraffic(f.Data) {
		return pane.Lines(f.Area(), ui.Styled(themes.Faint, "No record has been written lately."))
	}
	columns := make([]float64, 2*max(f.Width-ui.Margin-scaleWidth-1, 1))
	for x := range columns {
		columns[x] = interpolate(rates, float64(len(rates)-1)-float64(len(columns)-1-x)*(shownRates-1)/float64(len(columns)-1))
	}
	top := slices.Max(rates) * 3 / 2
	rows := ui.Chart(columns, top, max(f.Height-ui.Border, 1))
	scale := map[int]string{len(rows) - 1: "0"}
	scale[0] = human.Rate(top)
	var lines []ui.Line
	for i, row := range rows {
		lines = append(lines, ui.Styled(themes.Faint, ui.Fit(scale[i], scaleWidth, true)).Gap(1).Add(themes.Accent, row))
	}
	return pane.Lines(f.Area(), lines...)
}

// describeReadRate returns the records per second that all groups read. An incomplete value gets a "+".
func describeReadRate(s *admin.Snapshot) string {
	sum, isWhole := s.ReadPerSecond()
	if rate := human.Rate(sum); isWhole || rate == human.Unknown {
		return rate
	}
	return human.Rate(sum) + "+"
}

// interpolate returns the value between two others, or -1 before the first one.
func interpolate(values []float64, at float64) float64 {
	if at < 0 {
		return -1
	}
	i := int(at)
	next := values[min(i+1, len(values)-1)]
	return values[i] + (next-values[i])*(at-float64(i))
}
