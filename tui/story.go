package tui

import (
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// followFault puts the shown fault into the data of the screens.
func (f *feed) followFault() {
	d := &f.data
	analyse("the story of a fault", func() {
		if d.Status == nil {
			f.stopwatch.observe(failover.Observed(d.Events, d.Snapshot), d.Now)
		}
		d.Story = d.Story.Next(f.stopwatch.visible(f.followDrill()), d.Events, d.Outages)
	}, func() { d.Story = nil })
}

// predict returns the result of an order, or nil if it does not take running nodes away at once.
func predict(o cluster.Order, d *contract.Data) *contract.Prediction {
	if d.Snapshot == nil || !slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Pause}, o.Verb) {
		return nil
	}
	lost := cluster.Status{Mode: d.Status.Mode}
	for _, name := range o.Nodes {
		n, _ := d.Node(name)
		n.State = cluster.Exited
		n.PID = 0
		lost.Nodes = append(lost.Nodes, n)
	}
	return &contract.Prediction{Nodes: o.Nodes, Became: fault.Of(o.Verb).Past, Loss: d.Snapshot.Lose(fault.Missing(&lost)...)}
}

// faultStatus describes a fault that lasts or has lost records, with the key that undoes one. Beside an answer, it has only the key.
func (f *feed) faultStatus(width int, offersUndo, hasAxis bool) ui.Line {
	var line, undo ui.Line
	if story := f.data.Story; story != nil && !hasAxis && (story.Open() || f.lasts(&story.Clock) || !story.Loss().IsZero()) {
		line = append(line.Gap(1), f.data.FaultLine()...)
	}
	if offersUndo && f.undoKey().Not == "" {
		undo = ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" restores " + f.nextRepair().name + " ")
	}
	for i := len(line) - 1; i > 0 && line.Width()+undo.Width()+2 > width; i-- {
		if isGap := strings.TrimSpace(line[i].Text) == ""; isGap { // a fact is left out whole
			line = line[:i]
		}
	}
	if line.Width()+undo.Width()+2 > width {
		line = nil
	}
	if len(undo) == 0 {
		return line
	}
	return ui.Justify(line, undo, width)
}
