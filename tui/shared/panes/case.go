package panes

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// CaseChart adds a pane with the answers to the faults of a case, and their chart.
func (d *Detail) CaseChart(title string, c play.Case) { d.caseChart(title, c, true) }

// FaultChart is [Detail.CaseChart] for a page that already begins with the answer.
func (d *Detail) FaultChart(title string, c play.Case) { d.caseChart(title, c, false) }

func (d *Detail) caseChart(title string, c play.Case, hasAnswers bool) {
	pane := ui.Titled(title)
	if last := len(c.Steps) - 1; c.Ended.IsZero() && last >= 0 {
		pane.Note = ui.Styled(themes.Dim, c.Steps[last].Text)
	}
	began, until := c.Span(d.Now)
	var chart *failover.Chart
	if c.Failure.IsZero() && d.ShowsDrill && !c.Began.IsZero() { // it runs on this cluster
		chart = d.ChartBetween(began, c.Ended)
	}
	if chart == nil {
		f, impacts := c.Faults()
		if chart = failover.ChartOf(f, c.Timeline, until); chart != nil {
			chart.Answers = impacts
		}
	}
	if chart == nil {
		d.Chart(pane, WidePane, 1, func(p *Sheet) { p.Note(themes.Dim, "No fault has happened.") })
		return
	}
	chart.Traffic = d.Traffic
	if !hasAnswers {
		chart.Answers = nil
	}
	const maxLines = 16
	d.Chart(pane, WidePane, len(chart.Lines(d.Width-ui.Margin, maxLines)), func(p *Sheet) {
		for _, line := range chart.Lines(p.Width-2, p.Height) {
			p.Lines(append(ui.Line{}.Gap(1), line...))
		}
	})
}

// Course adds panes with the reasons for the long waits of a case, and with its events.
func (d *Detail) Course(c play.Case) {
	if groups := report.ShownWaits(c); len(groups) > 0 {
		title := "Why writes were blocked"
		if slices.ContainsFunc(groups, func(g waits.Group) bool { return !g.Cluster }) {
			title = "Why clients waited"
		}
		d.Text(ui.Titled(title), WidePane, func(p *Sheet) {
			for _, g := range groups {
				p.waitParts(g)
			}
		})
	}
	events := courseLines(c)
	if len(events) == 0 {
		return
	}
	d.Text(ui.Titled("Events"), WidePane, func(p *Sheet) {
		for _, line := range events[:min(len(events), p.Height)] {
			p.Lines(ui.Line{}.Gap(1).Dim(line).Shorten(p.Width))
		}
	})
}

// waitParts adds the headline of some waits, and a line for each part of the longest one.
func (p *Sheet) waitParts(g waits.Group) {
	headline := g.Headline()
	if len(g.Partitions()) > 1 && !g.Open && !g.Cluster { // the parts are those of one partition
		const format = "%s waited to %s in %s, longest in %s: %s"
		partitions := human.Counted(len(g.Partitions()), "partition")
		headline = fmt.Sprintf(format, g.Who(), g.Does, partitions, g.Partition, human.Seconds(g.Took()))
	}
	p.Note(themes.Text, headline)

	for _, part := range g.Parts {
		why := part.Why
		if part.Settings != "" {
			why += " (" + part.Settings + ")"
		}
		const timeWidth = len("  999 ms")
		took := human.Seconds(part.Took())
		for _, line := range ui.Wrap(themes.Dim, why, p.Width-timeWidth-3*ui.Indent) {
			p.Indented(append(ui.Styled(themes.Dim, ui.Fit(took, timeWidth, true)).Gap(ui.Indent), line...))
			took = ""
		}
	}
}

// courseLines returns the steps and the events of a case, with the time since its beginning.
func courseLines(c play.Case) (lines []string) {
	all := slices.Clone(c.Steps)
	for _, e := range c.Timeline {
		if t := wording.Describe(e); e.Kind() != admin.KindFault { // the steps include it
			all = append(all, play.Step{At: e.At, Text: ui.Fit(t.Subject, max(ui.Width(t.Subject), 14), false) + "  " + t.What})
		}
	}
	slices.SortStableFunc(all, func(a, b play.Step) int { return a.At.Compare(b.At) })

	for _, step := range all {
		since := ""
		if !c.Began.IsZero() && !step.At.Before(c.Began) {
			since = human.Since(step.At.Sub(c.Began)) + " s"
		}
		lines = append(lines, ui.Fit(since, len("+100.000 s"), true)+"  "+step.Text)
	}
	return lines
}
