package manage

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/inspect"
	"kdrill/admin/kclient/connect"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// connectorDetail shows the tasks, the configuration and the offsets.
func connectorDetail(d *panes.Detail, s Selection) {
	c, _ := rowOf[inspect.Connector](s)
	addTasks(d, &c)
	addConfig(d, &c)
	addOffsets(d, s)
}

func addTasks(d *panes.Detail, c *inspect.Connector) {
	table := ui.NewTable(
		ui.Column{
			Title: "#",
			Kind:  tabular.Figure,
		},
		ui.Column{Title: "state", Kind: tabular.Verdict},
		ui.Column{Title: "worker", Min: 8, Kind: tabular.Name},
		ui.Column{Title: "reads", Min: 8, Priority: 2},
		ui.Column{Title: "lag", Kind: tabular.Figure, Priority: 1},
	)
	if c.Type != "sink" {
		table.Columns = table.Columns[:3]
	}
	table.Still = true

	var rows []ui.Row
	for _, t := range c.Verdict.Tasks {
		id, state := strconv.Itoa(t.ID), inspect.VerdictCell(t.State)
		reads, lag := ui.Cell{Text: "-", Role: themes.Faint}, ui.Cell{Text: "-", Role: themes.Faint}
		if len(t.Partitions) > 0 {
			reads, lag = ui.Cell{Text: inspect.DescribePartitions(t)}, ui.Cell{Text: human.Count(t.Lag)}
		}
		cells := []ui.Cell{{Text: id}, {Text: state.Text, Role: state.Role}, {Text: t.Worker}, reads, lag}
		rows = append(rows, ui.Row{ID: id, Cells: cells[:len(table.Columns)]})
	}
	table.SetRows(rows, time.Time{}, 0)

	var problem string // if the list cuts it
	if i := slices.IndexFunc(d.Cut, func(cell [2]string) bool { return cell[0] == "problem" }); i >= 0 {
		problem = d.Cut[i][1]
	}
	d.Own(panes.NarrowPane, max(len(rows)+1, minTaskLines), func(f contract.Frame) string {
		pane := ui.Titled("Tasks")
		if c.Group != "" {
			pane.Footer = ui.Styled(themes.Dim, "group "+ui.Clean(c.Group))
		}
		return panes.Fill(f, withRest(pane, f, len(rows)+1), func(p *panes.Sheet) {
			if len(rows) == 0 {
				p.Note(themes.Dim, "No tasks.")
			} else {
				p.Draw(table.View(p.Area().Sized(p.Width, min(len(rows)+1, p.Height))))
			}
			if problem != "" {
				p.Note(themes.Text, problem)
			}
		})
	})
}

// withRest returns a pane whose footer counts the lines that do not fit, if there are any.
func withRest(pane ui.Pane, f contract.Frame, lines int) ui.Pane {
	if hidden := lines - f.Area().Inside().Height; hidden > 0 {
		pane.Footer = ui.Styled(themes.Faint, human.More(hidden, ""))
	}
	return pane
}

const (
	minTaskLines   = 6  // so that a problem fits below a task
	maxConfigLines = 12 // so that the offsets fit below a long configuration
)

func addConfig(d *panes.Detail, c *inspect.Connector) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.Config)), func(name string) bool { return name == "name" })
	widest := 0
	for _, name := range names {
		widest = max(widest, ui.Width(name))
	}

	d.Own(panes.NarrowPane, min(len(names), maxConfigLines), func(f contract.Frame) string {
		room := f.Width - ui.Margin
		nameWidth := min(widest, room*3/5)
		var lines []ui.Line
		for _, name := range names {
			value, look := ui.Clean(c.Config[name]), themes.Text
			switch {
			case value == connect.Hidden:
				look = themes.Faint
			case name == "connector.class":
				value = value[strings.LastIndexByte(value, '.')+1:]
			}
			label := ui.Line{}.Dim(ui.Fit(ui.Clean(name), nameWidth, false)).Gap(2)
			lines = append(lines, label.Add(look, ui.Cut(value, room-label.Width(), true)))
		}
		return withRest(ui.Titled("Config"), f, len(lines)).Lines(f.Area(), lines...)
	})
}

func progressOf(s Selection) (_ inspect.Progress, isRead bool) {
	if s.More.Err != nil {
		return inspect.Progress{Unread: s.More.Err}, true
	}
	if all := listed[inspect.Progress](s.More.List); len(all) > 0 {
		return all[0], true
	}
	return inspect.Progress{}, false
}

// offsetsOf returns the offsets of the selected connector, or a sentence if there are none to show.
func offsetsOf(s Selection) (offsets []connect.Offset, sentence string) {
	switch progress, isRead := progressOf(s); {
	case !isRead:
		return nil, "Reading."
	case progress.Unread != nil:
		return nil, human.Sentence(progress.Unread.Error())
	case len(progress.Offsets) == 0:
		return nil, "None committed."
	default:
		return progress.Offsets, ""
	}
}

func addOffsets(d *panes.Detail, s Selection) {
	offsets, sentence := offsetsOf(s)
	if sentence != "" {
		d.Text(ui.Titled("Offsets"), panes.WidePane, func(p *panes.Sheet) { p.Note(themes.Dim, sentence) })
		return
	}
	shown := offsets[:min(len(offsets), d.Height)]
	rows := make([]ui.Row, len(shown))
	for i, o := range shown {
		rows[i] = ui.Row{ID: o.Partition, Cells: []ui.Cell{{Text: o.Partition}, {Text: o.Offset}}}
	}
	table := ui.NewTable(ui.Column{Title: "partition"}, ui.Column{Title: "offset"})
	table.Still = true
	table.SetRows(rows, time.Time{}, 0)
	d.Own(panes.WidePane, len(rows)+1, func(f contract.Frame) string {
		return withRest(ui.Titled("Offsets"), f, len(offsets)+1).Around(f.Area(), table.View(f.Area().Inside()))
	})
}

// offsetsText returns the last part of the document about a connector.
func offsetsText(s Selection) string {
	offsets, sentence := offsetsOf(s)
	lines := make([]string, len(offsets))
	for i, o := range offsets {
		lines[i] = o.Partition + "  " + o.Offset
	}
	return "\n\nOffsets:\n" + cmp.Or(sentence, strings.Join(lines, "\n"))
}
