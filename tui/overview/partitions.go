package overview

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// sum is a row of the pane Partitions.
type sum struct {
	id     string // the argument of the screen that lists its partitions
	count  int
	words  string
	role   themes.Role
	topics []topicShare
	why    string
}

// topicShare has the partitions of a sum in one topic.
type topicShare []admin.TopicPartition

// byTopic divides partitions that are sorted by topic.
func byTopic(all []admin.TopicPartition) (shares []topicShare) {
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].Topic == all[0].Topic {
			n++
		}
		shares = append(shares, all[:n])
		all = all[n:]
	}
	return shares
}

// String returns "orders/0,2", or "orders (40)" for more than a few partitions.
func (t topicShare) String() string {
	const mostNumbers = 4
	if len(t) > mostNumbers {
		return t[0].Topic + " (" + human.Count(int64(len(t))) + ")"
	}
	var ids []int32
	for _, p := range t {
		ids = append(ids, p.Partition)
	}
	return t[0].Topic + "/" + admin.IDs(ids)
}

// nameTopics returns the first topics that fit, and the number of the others.
func nameTopics(all []topicShare, width int) string {
	rest := func(n int) string {
		if n == len(all) {
			return ""
		}
		return "  +" + human.Plural(len(all)-n, "topic")
	}
	if len(all) == 0 {
		return ""
	}
	text := ui.CutMiddle(all[0].String(), max(width-len(rest(1)), 8))
	n := 1
	for ; n < len(all) && ui.Width(text+"  "+all[n].String()+rest(n+1)) <= width; n++ {
		text += "  " + all[n].String()
	}
	return text + rest(n)
}

// sumsOf counts all partitions by condition, the worst first.
func sumsOf(d *parts.Data) (all []sum) {
	working := d.Snapshot.PartitionCount()
	reduced := d.Health.UnderReplicated
	for _, t := range d.Troubles {
		n := len(t.Partitions)
		working -= n
		reduced -= t.UnderReplicated
		all = append(all, sum{string(t.Condition), n, t.Condition.Words(n), parts.ConditionRole(t.Condition), byTopic(t.Partitions), t.Why})
	}
	if reduced > 0 {
		words := admin.Works.Words(reduced) + ", with fewer replicas in sync"
		all = append(all, sum{id: parts.UnderReplicated, count: reduced, words: words, role: themes.Good})
	}
	if whole := working - reduced; whole > 0 {
		words := admin.Works.Words(whole) + ", with every replica in sync"
		all = append(all, sum{id: string(admin.Works), count: whole, words: words, role: themes.Good})
	}
	return all
}

// fillPartitions lists the sums. Beside cards, which show each partition, only a lasting failure needs them.
func (s *Screen) fillPartitions() {
	d := &s.data
	s.sums = nil
	isOpen := func(o outage.Outage) bool { return o.IsNotable && o.IsOpen() }
	isNeeded := !s.hasCards() || d.Troubles.Lasting() != nil || slices.ContainsFunc(d.Outages, isOpen)
	if d.Snapshot != nil && isNeeded {
		s.sums = sumsOf(d)
	}
	var rows []ui.Row
	for _, one := range s.sums {
		rows = append(rows, ui.Row{ID: one.id, Cells: make([]ui.Cell, 1)})
	}
	s.partitions.table.SetRows(rows, d.Now, d.Page)
}

// partitionsSlot has at least a line for each trouble.
func (s *Screen) partitionsSlot(f parts.Frame) ui.Slot {
	if len(s.sums) == 0 {
		return ui.Slot{}
	}
	wanted := ui.Border + len(s.sumLines(f.Width-ui.Margin, f.Height))
	if s.isCrowded(f) && s.hasCards() { // the cards show the partitions that work
		wanted -= len(s.sums) - len(f.Troubles)
	}
	least := ui.Border + max(min(len(f.Troubles), 3), 1)
	return ui.Slot{Least: least, Wanted: min(wanted, max(f.Height*7/20, least)), Rank: urgentRank, Draw: f.Draws(s.drawPartitions)}
}

func (s *Screen) drawPartitions(f parts.Frame) string {
	pane := ui.Titled("Partitions")
	pane.Focused = s.focus() == partitionsPane
	pane.Note = ui.Styled(themes.Dim, human.Count(int64(f.Snapshot.PartitionCount())))
	if internal := failover.WithInternal(f.Snapshot); internal != "" {
		pane.Note = pane.Note.Add(themes.Faint, ", "+internal)
	}
	if pane.Focused {
		pane.Footer = ui.Hint("enter", "lists them")
	}
	return s.drawPane(f, pane, partitionsPane, func(p *parts.Sheet) { p.Lines(s.sumLines(f.Width-ui.Margin, p.Left())...) })
}

// sumLines returns a line for each sum. A reason that does not fit into it gets its own lines, as far as the height allows.
func (s *Screen) sumLines(width, height int) (lines []ui.Line) {
	digits, wordsWidth, spare := 0, 0, height
	for _, one := range s.sums {
		digits = max(digits, len(human.Count(int64(one.count))))
		if one.why != "" {
			wordsWidth = max(wordsWidth, len(one.words))
			spare--
		}
	}
	const leastNames = 30
	for _, one := range s.sums {
		isSelected := s.focus() == partitionsPane && s.partitions.table.Selection() == one.id
		line := ui.Line{}.Gap(ui.Indent)
		if isSelected {
			line = ui.Styled(themes.Accent, "> ")
			lines = lines[:min(len(lines), max(height-1, 0))]
		}
		line = line.Add(one.role, ui.Fit(human.Count(int64(one.count)), digits, true)).Gap(2)
		indent := line.Width()
		if one.why == "" {
			lines = append(lines, line.Text(one.words))
			continue
		}
		line = line.Add(one.role, ui.Fit(one.words, wordsWidth+2, false))
		room := width + 1 - line.Width()
		if names := nameTopics(one.topics, max(room-ui.Width(one.why)-3, leastNames)); spare <= 0 || ui.Width(names+one.why)+3 <= room {
			lines = append(lines, line.Strong(names).Gap(3).Dim(one.why))
			continue
		}
		lines = append(lines, line.Strong(nameTopics(one.topics, room)))
		why := ui.Wrap(themes.Dim, one.why, width+1-indent)
		if len(why) > spare {
			why = []ui.Line{ui.Styled(themes.Dim, one.why)}
		}
		for _, part := range why {
			lines = append(lines, append(ui.Line{}.Gap(indent), part...))
		}
		spare -= len(why)
	}
	return lines
}
