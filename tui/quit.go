package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kdrill/internal/shell"
	"kdrill/themes"
	"kdrill/tui/dialogs"
	"kdrill/tui/feed"
	"kdrill/tui/tasks"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/ui"
)

// exit has the questions before the console ends.
type exit struct {
	cfg      *Config
	terminal *terminal.Terminal
	dialogs  *dialogs.Stack
	feed     *feed.Feed
	tasks    *tasks.Tasks
}

// ask asks whether to leave, and whether to stop the cluster.
func (e *exit) ask() []ui.Request {
	if e.cfg.Replay { // nothing runs that could be affected
		return []ui.Request{quit{}}
	}
	if !e.cfg.MayStop {
		return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
			Title: "Leave the console", Cancel: "Leave", First: quit{},
			Body: append(e.onLeave(), ui.Plain("The cluster "+e.cfg.Cluster+" is not affected.")),
		}}}
	}
	return []ui.Request{ui.Ask{Overlay: &ui.Confirm{
		Title: "Leave the console",
		Body: append(e.onLeave(),
			ui.Plain(`Cluster "`+e.cfg.Cluster+`" can keep running without the console.`),
			ui.Styled(themes.Dim, "To return:  "+e.opens()),
			ui.Styled(themes.Dim, "To stop it: "+e.commandLine("kdrill down")),
		),
		Cancel:  "Leave it running",
		First:   quit{},
		Choices: []ui.Choice{{Name: "Stop it", Act: quit{Outcome{Stop: true}}}},
	}}}
}

// confirmSwitch asks first if a request switches to another cluster, and that would end a task.
func (e *exit) confirmSwitch(request ui.Request) ui.Request {
	to, leaves := request.(quit)
	if !leaves || e.tasks.Title() == "" {
		return request
	}
	choices := []ui.Choice{{Name: "Switch to " + to.Context, Act: request}}
	return ui.Ask{Overlay: &ui.Confirm{Title: e.tasks.Title(), Body: e.onLeave(), Cancel: "Stay", Choices: choices}}
}

// opens returns the command line that opens this console again.
func (e *exit) opens() string {
	return shell.Command("kdrill").Add(e.cfg.Flags, e.cfg.Services.Registry, e.cfg.Services.Connect).String()
}

// commandLine adds the flags that select this cluster to a command line.
func (e *exit) commandLine(line string) string {
	return strings.TrimSpace(line + " " + e.cfg.Flags)
}

// interrupted is the question after ctrl+c.
type interrupted struct{ ui.Confirm }

// interrupt quits immediately. During a fault, a task or a drill it asks first, and quits when the user presses ctrl+c again.
func (e *exit) interrupt() tea.Cmd {
	asked := slices.ContainsFunc(e.dialogs.All(), func(o ui.Overlay) bool { _, ok := o.(*interrupted); return ok })
	title, body := e.tasks.Title(), e.onLeave()
	switch {
	case asked:
		return tea.Quit
	case e.feed.OpenFaults() != "" && e.feed.Shown().Status != nil:
		title = "A fault is open: " + e.feed.OpenFaults()
		body = append(body, ui.Plain("The recovery is still recorded: "+e.commandLine("kdrill events")+" shows it."))
	case title == "" && e.feed.Playing():
		title = "A drill is running"
	case title == "":
		return tea.Quit
	}
	return e.dialogs.Push(&interrupted{ui.Confirm{
		Title:   title,
		Body:    append(body, ui.Styled(themes.Dim, "Press ctrl+c again to leave.")),
		Cancel:  "Stay",
		Choices: []ui.Choice{{Name: "Leave", Act: quit{}}},
	}})
}

// onLeave says what happens to tasks and drills when the user leaves the console.
func (e *exit) onLeave() (lines []ui.Line) {
	const frame = 8 // cells around the text of a dialog
	sentences := e.tasks.OnLeave(e.commandLine("kdrill topic move --continue"))
	if e.feed.Playing() {
		sentences = slices.Insert(sentences, 0, "Leaving stops the drill and heals the cluster.")
	}
	for _, s := range sentences {
		lines = append(lines, ui.Wrap(themes.Warn, s, e.terminal.Width()-frame)...)
	}
	return lines
}
