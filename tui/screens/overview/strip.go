package overview

import (
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// stripSlot has the lines below the cards: the ZooKeeper nodes or controllers with the legend, and the clients that kdrill runs.
func (s *Screen) stripSlot(f contract.Frame, hiddenTopics int) ui.Slot {
	height := 1
	if f.Height >= twoRowsHeight && f.Status != nil {
		height = 2
	}
	return ui.Slot{Least: height, Draw: func(a ui.Area) string {
		spare := describeSpare(f.Data)
		if isGoodNews := len(spare) > 0 && spare[0].Role == themes.Dim; isGoodNews && len(s.voters) > 0 { // their signs show it
			spare = nil
		}
		quorum := s.drawChips(f, quorumName(f.Snapshot), s.voters, spare, s.legends(&f.Data, hiddenTopics))
		isOnClient := slices.ContainsFunc(s.clients, func(n contract.Node) bool { return s.isSelected(n.Name) })
		p := &panes.Sheet{Frame: f.In(a)}
		switch {
		case height > 1 && len(s.clients) > 0:
			p.Draw(quorum)
			fallthrough
		case isOnClient:
			p.Draw(s.drawChips(f, "Clients", s.clients, nil, []ui.Line{nil}))
		default:
			p.Draw(quorum)
		}
		return p.String()
	}}
}

func quorumName(s *admin.Snapshot) string {
	if s != nil && s.Mode == admin.ModeKRaft {
		return "KRaft"
	}
	return "ZooKeeper"
}

// legends returns the explanations of the glyphs on the cards, the longest first.
func (s *Screen) legends(d *contract.Data, hiddenTopics int) []ui.Line {
	signs := wording.Signs{}
	for _, t := range s.cardTopics[:max(len(s.cardTopics)-max(hiddenTopics, 0), 0)] {
		for i := range t.Partitions {
			for _, n := range s.brokers {
				signs.Add(d.Replica(t, &t.Partitions[i], n.ID))
			}
		}
	}

	whole, short := signs.Legend(), signs.Legend(contract.InSync)
	shortest := signs.Legend(contract.InSync, contract.CatchingUp, contract.Leads)
	all := []ui.Line{whole, short, shortest, nil}
	if absent := contract.NoReplica.Glyph(); signs[absent.Text] {
		all = slices.Insert(all, 0, slices.Concat(whole, ui.Line{}.Gap(2), ui.Line{absent}.Dim(" no replica")))
	}
	if internal := describeInternal(d.Snapshot); internal != "" && len(signs) > 0 {
		all = slices.Insert(all, 0, slices.Concat(ui.Styled(themes.Faint, internal+"   "), all[0]))
	}
	if hiddenTopics > 0 {
		more := ui.Styled(themes.Faint, human.Plural(hiddenTopics, "more topic")+"   ")
		return append([]ui.Line{slices.Concat(more, whole), slices.Concat(more, short), slices.Concat(more, shortest)}, all...)
	}
	return all
}

// describeInternal counts the partitions that the brokers' figures leave out, or is empty.
func describeInternal(s *admin.Snapshot) string {
	if s == nil {
		return ""
	}
	if n := failover.InternalTotals(s).Partitions; n > 0 {
		return human.Counted(n, "internal partition") + " hidden"
	}
	return ""
}

// describeSpare returns the state of the quorum.
func describeSpare(d contract.Data) ui.Line {
	if d.Snapshot == nil {
		return nil
	}
	loss := predict.Lose(d.Snapshot)
	if d.Predicted != nil {
		loss = d.Predicted.Loss
	}
	switch q := loss.Quorum; {
	case loss.Failover.State == admin.FailoverLost, q != nil && !q.Holds():
		return ui.Styled(themes.Bad, "no quorum")
	case loss.Failover.State != admin.FailoverWorks:
		return ui.Styled(themes.Faint, "state unknown")
	case q == nil: // its nodes are unknown
		return ui.Styled(themes.Dim, "works")
	case q.Serving == q.Needed && q.Serving < q.Size:
		return ui.Styled(themes.Warn, "next failure stops it")
	default:
		return ui.Styled(themes.Dim, fmt.Sprintf("%d of %d up", q.Serving, q.Size))
	}
}

// drawChips draws a line with a word for each node. At its right end is the first of some notes that fits.
func (s *Screen) drawChips(f contract.Frame, label string, nodes []contract.Node, after ui.Line, notes []ui.Line) string {
	var b strings.Builder
	left := f.Width
	draw := func(l ui.Line) string {
		width := min(l.Width(), left)
		left -= width
		return l.Render(f.Theme, width)
	}
	b.WriteString(draw(ui.Styled(themes.Dim, "  "+label)))
	chips := make([]ui.Line, len(nodes))
	first, width := 0, 0
	for i, n := range nodes {
		chips[i] = s.chip(f, n)
		for width += chips[i].Width(); s.isSelected(n.Name) && width > left && first < i; first++ {
			width -= chips[first].Width()
		}
	}
	for i := first; i < len(nodes); i++ {
		b.WriteString(f.Area().Clickable(draw(chips[i]), s.selectNode(nodes[i].Name)))
	}
	b.WriteString(draw(append(ui.Line{}.Gap(2), after...)))
	b.WriteString(draw(ui.Justify(nil, slices.Clone(ui.FirstFitting(left-3, notes...)).Gap(1), left)))
	return b.String()
}

func (s *Screen) chip(f contract.Frame, n contract.Node) ui.Line {
	glyph := contract.InSync.Glyph()
	name := strings.TrimPrefix(strings.TrimPrefix(n.Name, "coordinator-"), "controller-")
	isClient := name == n.Name
	state, _ := describeNode(f.Data, n)
	status, _ := f.Node(n.Name)
	switch {
	case status.Traffic.IsComplete, status.Finished() && status.Exit == "status 0": // at its count, or its time limit
		glyph = ui.Span{Role: themes.Faint, Text: themes.Dot}
		state.Role = themes.Faint
	case n.State == "unknown":
		glyph = contract.UnknownState.Glyph()
	case announceFault(f.Data, n.Name) != "":
		glyph = ui.Span{Role: state.Role, Text: themes.Node}
	case state.Role != themes.Dim:
		glyph = ui.Span{Role: state.Role, Text: themes.Out}
	case isClient && isWaiting(&f.Data, n.Name):
		glyph = ui.Span{Role: themes.Bad, Text: themes.Node}
	case isClient:
		glyph = ui.Span{Role: themes.Good, Text: themes.Node}
	case n.Role == "leader" || n.Role == "standalone":
		glyph = contract.Leads.Glyph()
	}
	chip := ui.Line{glyph}
	if f.Wide() || isClient || s.isSelected(n.Name) {
		chip = chip.Text(" " + name)
	}
	if status.Group != "" && !status.Demo && f.Wide() { // the lag and the waits have only its group
		chip = chip.Dim(" (group " + ui.Clean(status.Group) + ")")
	}
	if state.Role != themes.Dim && f.Wide() {
		chip = chip.Add(state.Role, " "+state.Text)
	}
	if s.isSelected(n.Name) {
		return ui.Plain(" ").Add(themes.Flash, "["+chip.String()+"]")
	}
	if f.Wide() {
		return append(ui.Plain("  "), chip...).Gap(1)
	}
	return append(ui.Plain(" "), chip...)
}

// isWaiting reports whether a client cannot write, or its group cannot read. The partitions of a failed member stop no other one.
func isWaiting(d *contract.Data, client string) bool {
	n, _ := d.Node(client)
	return slices.ContainsFunc(d.Facts.Waiting, func(w failover.Waiting) bool {
		isOfWholeGroup := n.Group != "" && w.Client == n.Group && w.Unread == 0
		return w.Client == client || isOfWholeGroup
	})
}
