package topic

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// DrawsPanes implements contract.Paned.
func (s *Screen) DrawsPanes() {}

// DrawsPrediction implements contract.Predicting.
func (s *Screen) DrawsPrediction() bool { return s.tab == onPartitions }

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Topics > ").Strong(s.name)
	if s.Filter() != "" {
		left = append(ui.Line{}.Dim("Topics > "), s.table().Heading(s.name)...)
	}
	if f.Predicted != nil {
		verb := " is "
		if len(f.Predicted.Nodes) > 1 {
			verb = " are "
		}
		return left, ui.Styled(themes.Bad, "if "+human.And(f.Predicted.Nodes)+verb+f.Predicted.Became)
	}
	right = panes.Views(s.tab, tabNames[:]...)
	return left, ui.FirstFitting(f.Width-left.Width()-2*ui.Margin, right, panes.Views(0, tabNames[s.tab]))
}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	t := s.topic()
	if t == nil || s.tab != onPartitions {
		return s.drawTab(f)
	}
	const titles, minEvents = 1, ui.Border + 1
	table := ui.Border + titles + len(t.Partitions)
	middle := ui.Border + t.Totals().Replicas + linesBesideReplicas // with and without a fault, so that no frame moves
	return ui.Rows(f.Area(),
		ui.Slot{Least: min(table, max(f.Height*9/20, 6)), Wanted: table, Rank: 1, Draw: f.Draws(s.drawTab)},
		ui.Slot{Least: min(middle, f.Height*11/20), Wanted: middle, Draw: f.Draws(s.drawPartition)},
		ui.Slot{Least: minEvents, Grow: 1, Rank: 2, Draw: f.Draws(s.drawEvents)},
	)
}

// linesBesideReplicas has room for the scale and the pointers, or for the sentences and the lanes of a fault.
const linesBesideReplicas = 6

// ShowsAnswer implements contract.Answering.
func (s *Screen) ShowsAnswer() bool {
	p := s.selected()
	return p != nil && s.tab == onPartitions && s.data.Facts.Hitting(s.name, *p) != nil
}

func (s *Screen) drawTab(f contract.Frame) string {
	pane := ui.Pane{Focused: true}
	pane.Title, pane.Note = s.Title(f)
	if t := s.topic(); t != nil {
		more := s.describeHidden(f.Height - ui.Border - 1)
		pane.Footer = append(more, s.sums(&f.Data, t, f.Width-ui.Margin-1-more.Width())...)
		if s.tab == onConfigs && s.err == nil {
			return panes.List{Pane: pane, Table: &s.configs, Detail: s.meaning, Reserved: 6}.Draw(f)
		}
		if partial := wording.PartialList(f.Snapshot, admin.HiddenGroups); s.tab == onGroups && len(s.readers) > 0 && partial != nil {
			return panes.List{Pane: pane, Table: &s.groups, Above: partial}.Draw(f)
		}
	}
	return pane.Around(f.Area(), s.drawTable(f.In(f.Area().Inside())))
}

func (s *Screen) drawTable(f contract.Frame) string {
	switch {
	case f.Snapshot == nil:
		return ui.Note(f.Area(), themes.Dim, "Asking the brokers for the topic.")
	case s.topic() == nil:
		why := cmp.Or(wording.MayBeHidden(f.Snapshot, admin.HiddenTopics, s.name), "There is no topic "+s.name+" in the cluster.")
		return ui.Note(f.Area(), themes.Warn, why+" Press esc to go back.")
	case s.tab == onConfigs && s.err != nil:
		return ui.Note(f.Area(), themes.Bad, human.Sentence("Could not read the configs: "+s.err.Error()))
	case s.tab == onPartitions && f.Predicted != nil:
		return s.partitions.ViewAs(f.Area(), s.rowsOf(s.fields(&f.Data, s.topic()), &f.Data, s.topic()))
	}
	return s.table().View(f.Area())
}

// describeHidden counts the partitions that find no room in some rows.
func (s *Screen) describeHidden(rows int) ui.Line {
	if shown, _ := s.partitions.Counts(); s.tab == onPartitions && shown > rows {
		return ui.Styled(themes.Faint, human.More(shown-rows, "")).Gap(3)
	}
	return nil
}

// signs returns the glyphs in the rows around the cursor.
func (s *Screen) signs(d *contract.Data, t *admin.Topic) wording.Signs {
	signs := wording.Signs{}
	for _, id := range s.partitions.InView() {
		if p := s.partition(id); p != nil {
			for _, broker := range p.Replicas {
				signs.Add(d.Replica(t, p, broker))
			}
		}
	}
	return signs
}

func (s *Screen) sums(d *contract.Data, t *admin.Topic, width int) ui.Line {
	sum := t.Totals()
	minimum := human.Unknown
	if t.MinISR > 0 {
		minimum = strconv.Itoa(t.MinISR)
	}
	shape := ui.Styled(themes.Dim, human.Plural(sum.Replicas, "replica")+", min ISR "+minimum)
	var rate ui.Line
	if t.PerSecond >= 0 {
		rate = ui.Plain("  " + human.Rate(t.PerSecond))
	}
	count := ui.Styled(themes.Dim, human.Plural(len(t.Partitions), "partition")+", ")
	all := slices.Concat(ui.Plain(t.Holds()), rate.Gap(3), count, shape)
	sized := slices.Concat(ui.Plain(t.Holds()+describeSize(sum.Size)), rate.Gap(3), count, shape)
	uncounted := slices.Concat(ui.Plain(t.Holds()+describeSize(sum.Size)), rate.Gap(3), shape)
	help := ui.Hint("left right", "select a replica")
	switch {
	case s.tab != onPartitions:
		return ui.FirstFitting(width, sized, uncounted, all, shape)
	case !s.grid.hasWords:
		help = s.signs(d, t).Legend()
		help = help.Dim("  [ ] selected")
		return ui.FirstFitting(width, slices.Concat(help.Gap(3), all), slices.Concat(help.Gap(3), shape), help, shape)
	}
	return ui.FirstFitting(width, slices.Concat(help.Gap(3), sized), slices.Concat(help.Gap(3), all), sized, uncounted, all, shape)
}

// describeSize returns a size after a gap. Sizes are read seldom, so an unknown or empty one is left out.
func describeSize(bytes int64) string {
	if bytes <= 0 {
		return ""
	}
	return "  " + human.Bytes(bytes) + " per replica"
}

// drawPartition draws the logs of the selected partition, or the fault that has hit it.
func (s *Screen) drawPartition(f contract.Frame) string {
	p := s.selected()
	if p == nil {
		return ui.Titled("Partition").Lines(f.Area(), ui.Styled(themes.Faint, "No partition is selected."))
	}
	if fault := f.Facts.Hitting(s.name, *p); fault != nil {
		return s.drawStory(&f, fault, p)
	}

	width, room := f.Width-ui.Margin, f.Height-ui.Border
	pane := ui.Titled(f.Names.Short(s.at(p).String(), width*2/3))
	epoch := "leader epoch " + human.Count(int64(p.LeaderEpoch))
	if eligible := p.EligibleReplicas(); len(eligible) > 0 {
		epoch = "eligible " + admin.IDs(eligible) + "  " + epoch
	}
	facts := fmt.Sprintf("replicas %s  first offset %s%s  %s", admin.IDs(p.Replicas), human.Count(p.Start), describeSize(p.Size), epoch)
	pane.Note = ui.FirstFitting(width-pane.Title.Width()-ui.Margin, ui.Styled(themes.Dim, facts), ui.Styled(themes.Dim, epoch))

	lines := s.endLines(&f.Data, p, width)
	if succession := s.successionLines(p); succession != nil {
		lines = append([]ui.Line{nil}, succession...)
	}
	warning := s.warning(p)
	if len(lines)+min(len(warning), 1) > room {
		lines = lines[1:] // the labels of the scale
	}
	if len(lines) < room {
		lines = append(lines, warning)
	} else {
		pane.Footer = warning.Cut(width - 1)
	}
	return pane.Lines(f.Area(), lines...)
}
