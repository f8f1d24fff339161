package failover

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// Line returns the headline of a fault in a width. A narrow one loses words of its name, then the number of the partitions, and last
// the outage. It never loses a loss.
func Line(known *ui.Names, i *impact.Impact, width int) ui.Line {
	return lineWith(known, i, i.Names, width)
}

func lineWith(known *ui.Names, i *impact.Impact, names []string, width int) ui.Line {
	role, costs := themes.Text, i.Costs()
	if i.IsSevere() {
		role = themes.Bad
	}

	var all []ui.Line
	for _, cost := range costs {
		for _, name := range names {
			all = append(all, ui.Styled(themes.Strong, ui.Clean(name)+": ").Add(role, ui.Clean(cost)))
		}
	}
	if line := known.FirstFitting(width, all...); line.Width() <= width {
		return line
	}

	cost := ui.Styled(role, ui.Clean(costs[len(costs)-1]))
	name := ui.Cut(ui.Clean(impact.Subject(i.Fault)), max(width-cost.Width()-len(": "), width/5), true)
	line := known.Fit(append(ui.Styled(themes.Strong, name+": "), cost...), width)
	last := &line[len(line)-1]
	last.Text = ui.Cut(last.Text, max(ui.Width(last.Text)+width-line.Width(), 0), true)
	return line
}

// Headline is [Line] for a screen on which nothing else shows that a fault is over. Its name says that, except at a step of the past.
func Headline(known *ui.Names, i *impact.Impact, isAtStep bool, width int) ui.Line {
	earlier := "Earlier, " + i.Names[len(i.Names)-1]
	if i.Fault.IsOpen() || isAtStep || ui.Width(earlier+": "+i.Cost()) > width {
		return Line(known, i, width)
	}
	return lineWith(known, i, []string{earlier}, width)
}

// answerLines returns the headlines of the latest faults. With fewer rows than faults, the first row counts the earlier ones.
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
		if id := c.Answers[i].Fault.ID(); id != "" && id == c.Selected {
			line[0].Role = themes.Flash
		}
		lines = append(lines, line)
	}
	return lines
}

// clientsLine returns the second line of the latest fault that has one, or nil. The reasons for a loss, and for groups without a
// coordinator, come before its clients.
func (c *Chart) clientsLine() ui.Line {
	for i := range slices.Backward(c.Answers) {
		answer := &c.Answers[i]
		sentence := ui.Clean(cmp.Or(answer.WhyLost(), answer.WhyNoCoordinator(), answer.Clients()))
		switch {
		case sentence == "":
		case len(c.Answers) > 1:
			return ui.Styled(themes.Dim, themes.Mark+letterOf(i)+" ").Text(sentence)
		default:
			return ui.Plain(sentence)
		}
	}
	return nil
}

// ClientsCanHang is the label for [impact.Impact.Hang].
const ClientsCanHang = "clients can hang"

// Footer returns the lower border of a pane: a timeout that is shorter than Apache's before one of some texts, or else the first text.
func Footer(timeout impact.Timeout, width int, texts ...ui.Line) ui.Line {
	const gap, corners = 3, 5
	if !timeout.IsShortened() {
		return texts[0]
	}

	var all []ui.Line
	for _, form := range []string{timeout.Label(), strings.TrimPrefix(timeout.Label(), "consumer's "), "short timeouts"} {
		for _, text := range texts {
			all = append(all, slices.Concat(ui.Styled(themes.Dim, form).Gap(gap*min(len(text), 1)), text))
		}
	}
	return ui.FirstFitting(width-corners, append(all, texts[0])...)
}
