package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// draft is a plan that the user has not started yet.
type draft struct {
	operation reassign.Work           // as the user describes it
	whole     reassign.Work           // bound to all moves, so that a change of options keeps them; nil before the first plan
	all       []reassign.Reassignment // also those that are left out, the largest first
	plan      operate.Plan
	err       error // why the latest options have no plan

	isPending  bool // the plan belongs to earlier options
	isRepeated bool // the cluster changed before the start
}

func newDraft(p contract.Planned) *draft {
	d := &draft{operation: p.Of.(operate.Mover).Work, isRepeated: p.Outdated != nil}
	if d.isRepeated {
		p.Plan = p.Plan.Replacing(*p.Outdated)
	}
	d.accept(p.Plan, p.Err)
	return d
}

func (d *draft) accept(plan operate.Plan, err error) {
	d.isPending = false
	d.err = err
	if err != nil {
		return
	}
	d.plan = plan
	if plan.Move == nil {
		return
	}
	if d.whole == nil {
		d.whole = plan.Work()
		d.all = slices.Clone(plan.Move.Moves)
		slices.SortStableFunc(d.all, func(a, b reassign.Reassignment) int { return cmp.Compare(b.Bytes(), a.Bytes()) })
	}
}

func (d *draft) topics() []share {
	if d.plan.Move == nil {
		return nil
	}
	moves := make([]reassign.ReassignmentStatus, len(d.plan.Move.Moves))
	for i, m := range d.plan.Move.Moves {
		moves[i].Reassignment = m
	}
	return topicShares(moves)
}

// notReady returns why the draft cannot be started or saved, or "".
func (d *draft) notReady() string {
	switch {
	case d.isPending:
		return "the plan is being updated"
	case d.err != nil:
		return "this plan is not possible"
	case len(d.plan.Changes) == 0:
		return "nothing would change"
	}
	return ""
}

func draftColumns() []ui.Column {
	return []ui.Column{
		{Title: "partition", Kind: tabular.Name, Min: 9, Fill: true},
		{Title: "from", Priority: 1},
		{Title: "to"},
		{Title: "copy", Kind: tabular.Figure, Unit: tabular.Bytes},
	}
}

func (d *draft) rows() []ui.Row {
	except := d.operation.Options().Except
	rows := make([]ui.Row, len(d.all))
	for i, m := range d.all {
		to := ui.Cell{Text: admin.IDs(m.To) + describeDirs(m), Role: themes.Changed}
		size := ui.Cell{Text: human.Bytes(m.Bytes()), Order: float64(m.Bytes())}
		if m.Copies() == 0 {
			to.Role = themes.Text
			size = ui.Cell{Text: "no copy", Role: themes.Dim}
		}
		isLeftOut := slices.Contains(except, m.TopicPartition)
		if isLeftOut {
			size.Text = "left out"
		}
		from := ui.Cell{Text: admin.IDs(m.From), Role: themes.Dim}
		rows[i] = ui.Row{ID: m.String(), Old: isLeftOut, Cells: []ui.Cell{{Text: m.String()}, from, to, size}}
	}
	return rows
}

func describeDirs(m reassign.Reassignment) (text string) {
	const width = 16
	var dirs []string
	for _, d := range m.Dirs {
		dirs = append(dirs, d.From, d.To)
	}
	for _, d := range m.Dirs {
		text += fmt.Sprintf(" %d:%s", d.Broker, ui.NewNames().Among(dirs...).Short(d.To, width))
	}
	return text
}

func (d *draft) facts(width int) (lines []ui.Line) {
	switch {
	case d.err != nil:
		return ui.Wrap(themes.Bad, "Not possible: "+d.err.Error(), width)
	case d.isRepeated:
		lines = ui.Wrap(themes.Warn, operate.ChangedNotice, width)
	}
	p := d.plan.Move
	if p == nil {
		return append(lines, ui.Plain("Nothing would change."))
	}
	var steps []reassign.Check
	for _, text := range p.Steps {
		steps = append(steps, reassign.Check{Level: step, Text: text})
	}
	headline, details := d.summary()
	lines = slices.Concat(lines, ui.Wrap(themes.Strong, headline, width), ui.Wrap(themes.Text, details, width))
	return append(lines, checkLines(append(steps, p.Checks...), width)...)
}

func (d *draft) summary() (headline, details string) {
	p := d.plan.Move
	copies := 0
	for _, m := range p.Moves {
		copies += min(m.Copies(), 1)
	}
	options := d.operation.Options()
	if n := len(options.Except); n > 0 {
		details = "Leaves out " + human.Plural(n, "partition") + ". "
	}
	switch {
	case len(p.Moves) == 0:
		return "No replica has to move.", details
	case copies == 0:
		return "Reassigns " + human.Plural(len(p.Moves), "partition") + "; no data is copied.", details
	case copies < len(p.Moves):
		details += "Only reorders or drops replicas of " + human.More(len(p.Moves)-copies, "partition") + ". "
	}
	headline = "Copies " + human.Bytes(p.Bytes) + " in " + human.Plural(copies, "move")
	switch {
	case p.Throttle == 0:
		return headline + ", without a throttle.", details
	case p.Seconds >= 0:
		headline += ": about " + human.Age(time.Duration(max(p.Seconds, 1))*time.Second)
		if p.MayEndSooner {
			headline += ", or much less, because the first fetch is not throttled"
		}
	}
	return headline + " at " + reassign.Rate(p.Throttle) + ".", details
}
