package placement

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// summary returns the answer for the chosen loss, or else the most expensive loss.
func (s *Screen) summary() []ui.Line {
	snapshot := s.data.Snapshot
	var first ui.Line
	switch unread := snapshot.WhyUnread(admin.UnreadTopics); {
	case s.problem != "":
		first = ui.Styled(themes.Warn, s.problem)
	case len(unread) > 0:
		first = ui.Styled(themes.Warn, "The effect of a loss is unknown: "+unread[0])
	case s.isLostAlready():
		first = ui.Styled(themes.Warn, s.chosen.String()+" is already down. "+s.already.describe())
	case s.supposes():
		first = verdict(s.cost, s.already, failover.WithInternal(snapshot))
		if s.quorum != nil && !s.quorum.Holds() {
			first = append(ui.Styled(themes.Bad, "The "+snapshot.Ensemble()+" lose their quorum. "), first...)
		}
	case s.data.Health.Impaired():
		first = ui.Styled(themes.Warn, human.Sentence(s.data.Health.Why))
	default:
		first = s.worstLoss()
	}
	lines := []ui.Line{first}
	if len(s.chosen.Voters) > 0 {
		lines = append(lines, s.describeVoters())
	}
	if why := snapshot.Failover().Why; why != "" && s.supposes() {
		lines = append(lines, ui.Styled(themes.Warn, "No failover is certain: "+why+"."))
	}
	if slices.Contains(snapshot.Hidden, admin.HiddenTopics) {
		lines = append(lines, ui.Styled(themes.Dim, "Topics that you are not allowed to see are not considered."))
	}
	return lines
}

// describeVoters names the ZooKeeper nodes or controllers of the chosen loss, which have no column.
func (s *Screen) describeVoters() ui.Line {
	line := ui.Plain(human.Capital(s.chosen.String()) + " includes " + human.And(s.chosen.Names()[len(s.chosen.Brokers):]))
	if s.chosen.Host != "" { // no heading shows its brokers
		line = ui.Plain(human.Capital(s.chosen.String()) + " runs " + human.And(s.chosen.Names()))
	}
	if s.quorum == nil {
		return line.Add(themes.Warn, ": the effect on the quorum is unknown.")
	}
	return line.Text(fmt.Sprintf(": %d of %d votes remain, and the quorum needs %d.", s.quorum.Serving, s.quorum.Size, s.quorum.Needed))
}

// describe counts internal partitions apart, as the header does.
func (n troubles) describe() (text string) {
	takeNoWrites := func(count int, noun string) string {
		if count == 1 {
			return "1 " + noun + " takes no acks=all writes now"
		}
		return human.Counted(count, noun) + " take no acks=all writes now"
	}
	switch {
	case n.failing > 0 && n.failingInternal > 0:
		text = takeNoWrites(n.failing, "partition") + ", and " + human.Count(int64(n.failingInternal)) + " of internal topics. "
	case n.failing > 0:
		text = takeNoWrites(n.failing, "partition") + ". "
	case n.failingInternal > 0:
		text = takeNoWrites(n.failingInternal, "internal partition") + ". "
	}
	if n.unknown > 0 {
		text += "The state of " + human.Counted(n.unknown, "partition") + " is unknown. "
	}
	return text
}

// describeHarm names the writes that fail, because narrow rows have no room for that.
func describeHarm(c predict.Cost) string {
	if c.NoWrites == 0 {
		return c.Harm()
	}
	return c.Harm() + " with acks=all"
}

func verdict(c predict.Cost, already troubles, remark string) (line ui.Line) {
	switch {
	case c.Harms() && c.Internal > 0:
		line = line.Add(themes.Warn, describeHarm(c)+" ("+human.Count(int64(c.Internal))+" of internal topics). ")
	case c.Harms():
		line = line.Add(themes.Warn, describeHarm(c)+". ")
	case c.Unknown == 0 && already == troubles{}:
		line = line.Add(themes.Good, "After the failover, all partitions are writable. ")
	}
	line = line.Add(themes.Bad, already.describe())
	if c.Unknown > 0 {
		line = line.Add(themes.Warn, "The effect on "+human.Plural(c.Unknown, "partition")+" is unknown. ")
	}
	if remark != "" {
		remark = " (" + remark + ")"
	}
	return line.Text(human.Counted(c.Moves, "leader change") + remark + ".")
}

func (s *Screen) worstLoss() ui.Line {
	if s.data.Snapshot.Members() == 0 {
		return ui.Styled(themes.Warn, "No broker is registered.")
	}
	worst := slices.MaxFunc(s.risks, func(a, b predict.Risk) int {
		return slices.Compare(
			[]int{a.Offline, a.NoWrites, a.Unknown, -len(a.Brokers)},
			[]int{b.Offline, b.NoWrites, b.Unknown, -len(b.Brokers)},
		)
	})
	one := "broker"
	if s.risks[0].Rack != "" {
		one = "broker or rack"
	}
	switch {
	case worst.Harms():
		return ui.Line{}.Add(themes.Warn, "Without "+worst.String()+", "+describeHarm(worst.Cost)+".").Dim(" Press right for each loss.")
	case worst.Unknown > 0:
		why := cmp.Or(s.data.Snapshot.Failover().Why, "an ISR or min.insync.replicas is not reported")
		return ui.Styled(themes.Warn, "The effect of a loss is unknown: "+why+".")
	}
	return ui.Styled(themes.Text, "Any one "+one+" can fail: writes continue.")
}

// isLostAlready reports whether the chosen loss is a broker that is down.
func (s *Screen) isLostAlready() bool {
	return s.supposes() && s.chosen.Role() == "" && s.down(s.chosen.Brokers[0])
}
