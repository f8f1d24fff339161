package overview

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// widestText keeps paragraphs readable on a wide terminal.
const widestText = 116

// drawDrill lends places to a drill. Its question takes that of the time axis, and its step and its result that of the findings. They
// take further places only if they need them.
func (s *Screen) drawDrill(f contract.Frame, run *play.Run) string {
	brokers := s.brokersSlot(f)
	p := placesIn(f, brokers)
	brokers.Rank = 1 // a text that needs their room is more important
	if !run.Ended.IsZero() {
		return ui.Rows(f.Area(), brokers, summarySlot(f, run))
	}
	lower := places{changes: p.changes + p.attention, attention: p.attention}
	own := s.caseSlot(f, run)
	if run.Pause == play.BeforeSteps {
		if own.Least > p.axis {
			return ui.Rows(f.Area(), brokers, own)
		}
		own.Least = p.axis
		return ui.Rows(f.Area(), brokers, own, s.changesSlot(f, lower))
	}
	if own.Least <= p.attention {
		own.Least = p.attention
		return ui.Rows(f.Area(), brokers, place(f, p.axis, s.drawAxisPlace), s.changesSlot(f, p), own)
	}
	own.Least = max(own.Least, lower.changes)
	brokers.Rank = 2
	axis := ui.Slot{Least: min(p.axis, leastPane+2), Grow: 1, Rank: 1, Draw: f.Draws(s.drawAxisPlace)}
	return ui.Rows(f.Area(), brokers, axis, own)
}

// caseSlot has the question of the case, its running step, or its result.
func (s *Screen) caseSlot(f contract.Frame, run *play.Run) ui.Slot {
	c := run.Last()
	pane := ui.Pane{Title: ui.Styled(themes.Strong, run.Drill), Focused: run.IsGuided}
	if c != nil {
		pane.Title = ui.Styled(themes.Dim, run.Drill+": ").Strong(c.Title())
		pane.Note = describeProgress(run, f.Width-pane.Title.Width()-2*ui.Margin)
	}
	width := min(f.Width-ui.Margin, widestText)
	var lines []ui.Line
	var choices []string
	switch run.Pause {
	case play.BeforeSteps:
		choices = report.Choices(c)
		if len(choices) > 0 {
			pane.Footer = ui.Hint(themes.Ascending+themes.Descending, "choose your prediction")
		}
		lines = questionLines(c.Lesson, width, f.Height-ui.Border-len(choices))
	case play.AfterResult:
		lines = resultLines(c, width)
	default:
		lines = stepLines(f, run)
	}
	return ui.Slot{Least: ui.Border + len(lines) + len(choices), Draw: func(a ui.Area) string {
		return panes.Fill(f.In(a), pane, func(p *panes.Sheet) {
			for _, line := range lines {
				p.Lines(append(ui.Line{}.Gap(1), line...))
			}
			s.drawChoices(p, choices)
		})
	}}
}

func (s *Screen) drawChoices(p *panes.Sheet, choices []string) {
	for i, choice := range choices {
		drawn := ui.Plain("   "+choice).Render(p.Theme, p.Width)
		if i == s.choice {
			drawn = ui.Styled(themes.Accent, " > ").Strong(choice).Render(p.Theme.Selected(), p.Width)
		}
		p.Draw(p.Area().Clickable(drawn, s.chooseAnswer(i)))
	}
}

// describeProgress has a mark for each case, if they fit.
func describeProgress(run *play.Run, width int) ui.Line {
	count := ui.Styled(themes.Dim, fmt.Sprintf("case %d of %d", len(run.Cases), run.Planned))
	var marks ui.Line
	for i := range min(run.Planned, width) {
		mark := ui.Span{Role: themes.Faint, Text: themes.InSync}
		if i < len(run.Cases) {
			mark = markOf(&run.Cases[i])
		}
		marks = append(marks, mark).Gap(1)
	}
	return ui.FirstFitting(width, append(marks.Gap(1), count...), count)
}

func markOf(c *play.Case) ui.Span {
	glyphs := map[measure.Outcome]string{measure.Broken: themes.Out, measure.Inconclusive: "?", play.NotTested: themes.Dot}
	return ui.Span{Role: wording.VerdictRole(c.Outcome), Text: cmp.Or(glyphs[c.Outcome], themes.Leader)}
}

func questionLines(l *play.Lesson, width, height int) []ui.Line {
	question := ui.Wrap(themes.Strong, cmp.Or(l.Question, "The first step is: "+l.FirstStep), width)
	text := ui.Wrap(themes.Text, l.Text, width)
	switch room := max(height-len(question), 1); {
	case len(text) > room:
		text = append(text[:room-1], text[room-1].Dim(" ~"))
	case len(text) < room && l.Text != "":
		text = append(text, nil)
	}
	return append(text, question...)
}

// stepLines has the running step, and the user's prediction or the result of the case before.
func stepLines(f contract.Frame, run *play.Run) []ui.Line {
	c := run.Last()
	step := ui.Styled(themes.Dim, "now  ").Text("prepare the cluster")
	if c == nil {
		return []ui.Line{step}
	}
	if n := len(c.Steps); n > 0 {
		last := c.Steps[n-1]
		step = ui.Styled(themes.Dim, "now  ").Text(last.Text).Dim("  " + human.Age(max(f.Now.Sub(last.At), 0)))
	}
	switch predicted := report.AnswerOf(c).Predicted; {
	case len(c.Repeated) > 0:
		return []ui.Line{step, ui.Styled(themes.Warn, "The case is repeated, because "+c.Repeated[len(c.Repeated)-1]+".")}
	case predicted != "":
		return []ui.Line{step, ui.Styled(themes.Dim, "You predict: ").Text(predicted)}
	case !run.IsGuided && len(run.Cases) > 1:
		before := &run.Cases[len(run.Cases)-2]
		return []ui.Line{step, append(ui.Styled(themes.Dim, before.Name+": "), describeOutcome(before)...)}
	}
	return []ui.Line{step}
}

func describeOutcome(c *play.Case) ui.Line {
	line := ui.Styled(wording.VerdictRole(c.Outcome), c.Outcome.Word())
	why := c.Explanations()
	if effects := report.Effects([]play.Case{*c}); len(why) == 0 && effects != "" {
		why = []string{effects}
	}
	for _, reason := range why {
		line = line.Text("; " + reason)
	}
	return line
}

func resultLines(c *play.Case, width int) (lines []ui.Line) {
	for _, answer := range report.Answers(*c) {
		lines = append(lines, ui.Wrap(themes.Text, answer, width)...)
	}
	hasQuestion := report.Choices(c) != nil
	if hasQuestion {
		answer := report.AnswerOf(c)
		verdict, rest := answer.Words()
		lines = append(lines, ui.Styled(roleOf(answer), verdict).Strong(" "+rest).Wrap(width)...)
	}
	for _, reason := range report.Reasons(c) {
		lines = append(lines, ui.Wrap(themes.Text, reason, width)...)
	}
	if !hasQuestion || c.Outcome != measure.Held {
		lines = append(lines, append(ui.Styled(themes.Dim, "The case: "), describeOutcome(c)...).Wrap(width)...)
	}
	return lines
}

func roleOf(a report.Answer) themes.Role {
	if a.IsRight() {
		return themes.Good
	}
	return themes.Warn
}

// announceFault returns what a paused drill will do to a node, empty for nothing.
func announceFault(d contract.Data, node string) string {
	run := d.ShownDrill()
	if run == nil || run.Pause != play.BeforeSteps || !slices.Contains(run.Last().Lesson.Nodes, node) {
		return ""
	}
	return "will be " + fault.Of(run.Last().Lesson.Fault).Past
}
