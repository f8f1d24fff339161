package verbs

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// MeasuredPager draws the result of a measurement: the verdict, the records, the answers to its faults with their chart, and the
// longest wait.
func MeasuredPager(v *measure.Verdict, d *contract.Data) *ui.Pager {
	chart := chartOf(v, d)
	copied := v.String()
	if chart != nil && len(chart.Answers) > 0 {
		copied = d.ParagraphOf(chart.Answers, Conclude(v).String())
	}
	return &ui.Pager{Title: "Result of the test clients", Copy: copied, Lines: func(width int) []ui.Line {
		lines := slices.Concat(Conclude(v).Wrap(width), countRecords(v).Wrap(width))
		if chart != nil {
			const maxLines = 10
			lines = slices.Concat(lines, []ui.Line{nil}, chart.Lines(width, maxLines))
			for _, timeout := range impact.Timeouts(chart.Answers) {
				lines = append(lines, ui.Wrap(themes.Dim, timeout, width)...)
			}
			lines = append(lines, nil)
		}
		lines = append(lines, describeLongestWait(v, width)...)
		for _, group := range v.KeptGroups {
			lines = append(lines, ui.Wrap(themes.Warn, ui.Clean(human.Sentence(measure.DescribeKept(group))), width)...)
		}
		for _, p := range v.Programs {
			lines = append(lines, ui.Wrap(themes.Dim, p.String(), width)...)
		}
		return lines
	}}
}

// Conclude returns the verdict of a measurement in plain words. It begins with whether records were lost.
func Conclude(v *measure.Verdict) ui.Line {
	var line ui.Line
	switch {
	case v.Lost > 0:
		line = ui.Styled(themes.Bad, "Acknowledged records were lost.")
	case v.NoWriter:
		role := map[measure.Outcome]themes.Role{measure.Broken: themes.Bad, measure.Inconclusive: themes.Warn}[v.Verdict]
		line = ui.Styled(role, "No writer ran, so it is unknown whether records were lost.")
	case v.Verdict == measure.Broken:
		line = ui.Styled(themes.Bad, "No loss was found, but a promise was broken.")
	case v.Verdict != measure.Held:
		line = ui.Styled(themes.Warn, "No loss was found, but not everything could be checked.")
	default:
		line = ui.Styled(themes.Good, "No acknowledged record was lost.")
	}
	for _, why := range slices.Concat(v.Reasons, v.Doubts) {
		line = line.Text(" " + human.Sentence(why))
	}
	return line
}

func countRecords(v *measure.Verdict) (line ui.Line) {
	add := func(name string, n *int64, ifAny themes.Role) {
		value := ui.Span{Role: themes.Strong, Text: human.Unknown}
		if n != nil {
			value.Text = human.Count(*n)
		}
		if n != nil && *n > 0 {
			value.Role = ifAny
		}
		line = append(line.Gap(3*min(len(line), 1)).Dim(name+" "), value)
	}
	costs := v.Costs()
	line = ui.Styled(themes.Dim, "test records:")
	add("acknowledged", &v.Acknowledged, themes.Strong)
	if costs.Unread != nil { // a reader has run
		add("consumed", &v.Read, themes.Strong)
	}
	add("lost", costs.Lost, themes.Bad)
	add("duplicated", costs.Duplicated, themes.Warn)
	if v.Refused > 0 {
		add("refused", &v.Refused, themes.Warn)
	}
	if v.Unknown > 0 {
		add("not answered", &v.Unknown, themes.Warn)
	}
	return line
}

func describeLongestWait(v *measure.Verdict, width int) []ui.Line {
	ofClients := slices.DeleteFunc(slices.Clone(v.Stalls), func(w waits.Wait) bool { return w.Cluster })
	if v.Costs().ClientStall == nil && len(ofClients) == 0 || v.ProxyFailed {
		return []ui.Line{ui.Styled(themes.Dim, "longest wait unknown")}
	}
	if len(ofClients) == 0 {
		return []ui.Line{ui.Styled(themes.Dim, "no waits reported")}
	}
	w := slices.MaxFunc(ofClients, func(a, b waits.Wait) int { return cmp.Compare(a.Seconds, b.Seconds) })
	first := ui.Styled(themes.Dim, "slowest "+w.Does+" ").Strong(human.Seconds(w.Took()))
	lines := first.Text(": " + w.Client + " on " + w.Partition.String()).Wrap(width)
	for _, part := range w.Parts {
		lines = append(lines, ui.Plain(ui.Fit(human.Seconds(part.Took()), 9, true)).Dim("  "+part.Why))
	}
	return lines
}

// chartOf returns the chart of the faults that began while records were written, or nil.
func chartOf(v *measure.Verdict, d *contract.Data) *failover.Chart {
	if len(v.Writes) < 2 {
		return nil
	}
	chart := d.ChartBetween(v.Writes[0].At, time.Time{})
	if chart != nil {
		chart.Traffic = d.Traffic
	}
	return chart
}
