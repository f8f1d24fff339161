package overview

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// summarySlot has the result of a drill: a row for each case with a bar for its longest wait, and the conclusion.
func summarySlot(f contract.Frame, run *play.Run) ui.Slot {
	width := min(f.Width-ui.Margin, widestText)
	lines := conclusionLines(run, width)
	if len(run.Cases) > 0 {
		room := f.Height - ui.Border - 1
		lines = slices.Concat(caseRows(run, width, max(room-len(lines), room/2)), []ui.Line{nil}, lines)
	}
	pane := ui.Pane{Title: ui.Styled(themes.Dim, run.Drill+": ").Strong("summary"), Focused: true}
	pane.Note = ui.Styled(themes.Dim, human.Age(run.Ended.Sub(run.Began)))
	return ui.Slot{Least: ui.Border + len(lines), Draw: func(a ui.Area) string { return pane.Lines(a, lines...) }}
}

func conclusionLines(run *play.Run, width int) (lines []ui.Line) {
	if right, decided := report.Score(run); decided > 0 {
		lines = ui.Wrap(themes.Strong, report.DescribeScore(right, decided), width)
	}
	if run.Problem != "" {
		lines = append(lines, ui.Wrap(themes.Warn, "The drill ended early: "+run.Problem, width)...)
	}
	if len(run.Cases) == 0 {
		return lines
	}
	lines = append(lines, ui.Wrap(wording.VerdictRole(run.Verdict), report.Conclusion(*run), width)...)
	for _, c := range run.Cases {
		if c.Outcome == measure.Broken {
			why := strings.Join(c.Explanations(), "; ")
			lines = append(lines, ui.Styled(themes.Strong, c.Title()+": ").Text(why).Wrap(width)...)
		}
	}
	if run.IsGuided && run.Drill == script.First {
		more := ui.Hint("Tab 8", "has the lessons acks, two-brokers, unclean-election and cut-off-leader. ")
		lines = append(lines, append(more, ui.Hint("B", "begins one there.")...).Wrap(width)...)
	}
	return lines
}

// caseRows returns a table of at most height lines. If not all cases fit, those that have passed come last.
func caseRows(run *play.Run, width, height int) []ui.Line {
	const figures, timeWidth, countWidth = 36, 7, 6
	cases := ui.Pointers(run.Cases)
	nameWidth, longest := 0, int64(1)
	for _, c := range cases {
		wait, _ := longestWait(c)
		longest = max(longest, wait)
		nameWidth = min(max(nameWidth, ui.Width(c.Title())), width-figures)
	}
	barWidth := max(width-figures-nameWidth, 0)
	head := ui.Plain("").Gap(nameWidth - 3).Dim("longest wait").Gap(barWidth + 1).Dim("  lost twice")
	var more []ui.Line
	if len(cases) >= height {
		slices.SortStableFunc(cases, func(a, b *play.Case) int { return cmp.Compare(rankOutcome(a), rankOutcome(b)) })
		cases = cases[:max(height-2, 1)]
		more = []ui.Line{ui.Styled(themes.Faint, "and "+human.Plural(len(run.Cases)-len(cases), "more case"))}
	}
	if slices.Equal(report.Columns(*run), script.PartitionMeasures) {
		return append(outageRows(cases, nameWidth), more...)
	}
	rows := []ui.Line{head}
	for _, c := range cases {
		wait, isKnown := longestWait(c)
		bar := strings.Repeat(themes.Filled, int((int64(barWidth)*wait+longest-1)/longest))
		row := ui.Line{markOf(c)}.Text(" " + ui.Fit(c.Title(), nameWidth, false))
		row = append(row, figure(script.ClientStall.Words(wait), isKnown, themes.Text, timeWidth))
		row = row.Add(themes.Warn, " "+ui.Fit(bar, barWidth, false))
		for _, m := range []script.Measure{script.Lost, script.Duplicated} {
			n, isCounted := c.Cost(m)
			row = append(row, figure(m.Words(n), isCounted, themes.Bad, countWidth))
		}
		rows = append(rows, append(row.Gap(2), describeResult(c)))
	}
	return append(rows, more...)
}

// outageRows is the table of a drill that has only observed partitions.
func outageRows(cases []*play.Case, nameWidth int) []ui.Line {
	head := ui.Plain("").Gap(nameWidth + 2)
	for _, m := range script.PartitionMeasures {
		head = head.Dim(" " + string(m) + " ")
	}
	rows := []ui.Line{head}
	for _, c := range cases {
		row := ui.Line{markOf(c)}.Text(" " + ui.Fit(c.Title(), nameWidth, false))
		for _, m := range script.PartitionMeasures {
			n, isKnown := c.Cost(m)
			row = append(row, figure(m.Words(n), isKnown, themes.Bad, len(m)+1)).Gap(1)
		}
		rows = append(rows, append(row.Gap(1), describeResult(c)))
	}
	return rows
}

func rankOutcome(c *play.Case) int {
	return slices.Index([]measure.Outcome{measure.Broken, measure.Inconclusive, play.NotTested, measure.Held}, c.Outcome)
}

func longestWait(c *play.Case) (milliseconds int64, isKnown bool) {
	write, hasWriter := c.Cost(script.ClientStall)
	read, hasReader := c.Cost(script.ReadStall)
	return max(write, read), hasWriter || hasReader
}

func figure(text string, isKnown bool, ifAny themes.Role, width int) ui.Span {
	if !isKnown {
		text = human.Unknown
	}
	if !isKnown || text == "0" {
		ifAny = themes.Faint
	}
	return ui.Span{Role: ifAny, Text: ui.Fit(text, width, true)}
}

func describeResult(c *play.Case) ui.Span {
	switch answer := report.AnswerOf(c); {
	case answer.IsRight():
		return ui.Span{Role: themes.Good, Text: "as predicted"}
	case answer.IsDecided():
		return ui.Span{Role: themes.Warn, Text: "a surprise"}
	}
	return ui.Span{Role: wording.VerdictRole(c.Outcome), Text: c.Outcome.Word()}
}
