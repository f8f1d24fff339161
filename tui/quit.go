package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// quit goes back, or asks whether to stop the cluster.
func (m *Model) quit() []ui.Request {
	if !m.hasTab() {
		return []ui.Request{ui.Back{}}
	}
	if m.cfg.Replay { // nothing runs that could be affected
		return []ui.Request{quit{}}
	}
	if !m.cfg.MayStop {
		return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
			Title: "Leave the console", Cancel: "Leave", First: quit{},
			Body: append(m.onLeave(), ui.Plain("The cluster "+m.cfg.Cluster+" is not affected.")),
		}}}
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
		Title: "Leave the console",
		Body: append(m.onLeave(),
			ui.Plain("The cluster "+m.cfg.Cluster+" can keep running without the console."),
			ui.Styled(themes.Dim, m.opens()+" opens the console again, "+m.commandLine("kdrill down")+" stops the cluster."),
		),
		Cancel:  "Leave it running",
		First:   quit{},
		Choices: []ui.Choice{{Name: "Stop it", Act: quit{Outcome{Stop: true}}}},
	}}}
}

// opens returns the command line that opens this console again.
func (m *Model) opens() string {
	return shell.Command("kdrill").Add(m.cfg.Flags, m.cfg.Services.Registry, m.cfg.Services.Connect).String()
}

// commandLine adds the flags that select this cluster to a command line.
func (m *Model) commandLine(line string) string {
	return strings.TrimSpace(line + " " + m.cfg.Flags)
}

// interrupted is the question after ctrl+c.
type interrupted struct{ ui.Confirm }

// interrupt quits immediately. During a fault, a task or a drill it asks first, and quits when the user presses ctrl+c again.
func (m *Model) interrupt() tea.Cmd {
	asked := slices.ContainsFunc(m.dialogs.stack, func(d dialog) bool { _, ok := d.Overlay.(*interrupted); return ok })
	title, body := m.tasks.title(), m.onLeave()
	switch {
	case asked:
		return tea.Quit
	case m.stopwatch.running() && m.data.Status != nil:
		title = "A fault is open: " + m.stopwatch.what()
		body = append(body, ui.Plain("The recovery is still recorded: "+m.commandLine("kdrill events")+" shows it."))
	case title == "" && m.playing():
		title = "A drill is running"
	case title == "":
		return tea.Quit
	}
	return m.dialogs.push(&interrupted{ui.Confirm{
		Title:   title,
		Body:    append(body, ui.Styled(themes.Dim, "Press ctrl+c again to leave.")),
		Cancel:  "Stay",
		Choices: []ui.Choice{{Name: "Leave", Act: quit{}}},
	}})
}

// onLeave says what happens to tasks and drills when the user leaves the console.
func (m *Model) onLeave() (lines []ui.Line) {
	const frame = 8 // cells around the text of a dialog
	sentences := m.tasks.onLeave(m.commandLine("kdrill topic move --verify"))
	if m.playing() {
		sentences = slices.Insert(sentences, 0, "Leaving stops the drill and heals the cluster.")
	}
	for _, s := range sentences {
		lines = append(lines, ui.Wrap(themes.Warn, s, m.width-frame)...)
	}
	return lines
}
