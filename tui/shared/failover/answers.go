package failover

import (
	"slices"

	"kdrill/admin/statement"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Line returns the line of a fault in a width. A narrow one loses its reasons, then words of its name, and last its figures.
// A truncation stays as long as possible, because nothing else shows it if kdrill knows no writer with acks=1.
func Line(known *ui.Names, f *recovery.Fault, width int) ui.Line {
	impact := f.Impact()
	texts := slices.Concat([]string{impact.Words()}, impact.Main.Forms())
	if i := slices.IndexFunc(f.Answer.Notes, func(s statement.Statement) bool { return s.Condition == statement.Truncated }); i >= 0 {
		var withLoss []string
		for _, loss := range append(f.Answer.Notes[i].Forms(), statement.Statement{Condition: statement.WeakLoss}.Long()) {
			for _, text := range texts {
				withLoss = append(withLoss, text+"; "+loss)
			}
		}
		texts = append(withLoss, texts...)
	}
	return fitLine(known, f.Names, Role(impact.Main.Severity(), themes.Text), texts, width)
}

func fitLine(known *ui.Names, names []string, role themes.Role, texts []string, width int) ui.Line {
	var all []ui.Line
	for _, text := range texts {
		for _, name := range names {
			all = append(all, ui.Styled(themes.Strong, ui.Clean(name)+": ").Add(role, ui.Clean(text)))
		}
	}
	if line := known.FirstFitting(width, all...); line.Width() <= width {
		return line
	}

	text := ui.Styled(role, ui.Clean(texts[len(texts)-1]))
	name := ui.Cut(ui.Clean(names[len(names)-1]), max(width-text.Width()-len(": "), width/5), true)
	return known.Shorten(append(ui.Styled(themes.Strong, name+": "), text...), width)
}

// Headline is the [Line] of a fault for some partitions. Nothing else on such a screen shows that a fault is over, so its name says that,
// except at a step of the past.
func Headline(known *ui.Names, f recovery.Fault, isAtStep bool, width int) ui.Line {
	if last := f.Names[len(f.Names)-1]; !f.IsOpen() && !isAtStep {
		f.Names = []string{"Earlier, " + last}
		if ui.Width(f.Names[0]+": "+f.Impact().Main.Short()) > width {
			f.Names = []string{last}
		}
	}
	return Line(known, &f, width)
}

// answerLines returns the lines of the latest faults. With fewer rows than faults, the first row counts the earlier ones.
func (c *Chart) answerLines(rows, width int) (lines []ui.Line) {
	hidden := 0
	if len(c.Answers) > rows {
		hidden = len(c.Answers) - max(rows-1, 1)
	}
	if hidden > 0 && rows > 1 {
		earlier := ui.Styled(themes.Dim, human.Plural(hidden, "earlier fault")+": ")
		lines = append(lines, earlier.Add(themes.Key, ui.KeyFor("!")).Dim(" lists all"))
	}

	for i := hidden; i < len(c.Answers); i++ {
		var line ui.Line
		if len(c.Answers) > 1 {
			line = ui.Styled(themes.Strong, themes.Mark+letterOf(i)+" ")
		}
		line = append(line, Line(c.Names, &c.Answers[i], width-line.Width())...)
		if id := c.Answers[i].ID; id != "" && id == c.Selected {
			line[0].Role = themes.Flash
		}
		lines = append(lines, line)
	}
	return lines
}

// Role returns the colour of a severity, or a given one if it is neutral.
func Role(s statement.Severity, neutral themes.Role) themes.Role {
	return [...]themes.Role{
		statement.Neutral: neutral, statement.Good: themes.Good, statement.Risk: themes.Warn, statement.Harm: themes.Bad,
	}[s]
}

// MeaningLine returns the sentences of a meaning. Its verdict has the colour of the worst one.
func MeaningLine(m statement.Meaning) ui.Line { return meaningAs(m, m.Verdict().Long()) }

// NowLine is [MeaningLine] beside the results of faults, which may be over.
func NowLine(m statement.Meaning, now string) ui.Line {
	return meaningAs(m, now+": "+m.Verdict().Clause())
}

func meaningAs(m statement.Meaning, verdict string) ui.Line {
	if len(m) == 0 {
		return nil
	}

	worst := statement.Neutral
	for _, s := range m {
		worst = max(worst, s.Severity())
	}
	line := ui.Styled(Role(worst, themes.Dim), ui.Clean(verdict))
	if explanation := m.Explanation(); explanation != "" {
		line = line.Text(" " + ui.Clean(explanation))
	}
	return line
}

// Footer returns the lower border of a pane: a timeout that is shorter than Apache's before one of some texts, or else the first text.
func Footer(c recovery.Caveats, width int, texts ...ui.Line) ui.Line {
	const gap, corners = 3, 5
	if !c.IsShortened() {
		return texts[0]
	}

	var all []ui.Line
	for _, form := range append(c.Timeout.Forms(), "short timeouts") {
		for _, text := range texts {
			all = append(all, slices.Concat(ui.Styled(themes.Dim, form).Gap(gap*min(len(text), 1)), text))
		}
	}
	return ui.FirstFitting(width-corners, append(all, texts[0])...)
}
