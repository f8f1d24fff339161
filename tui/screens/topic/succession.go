package topic

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/values/logs"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// successionLines returns a line for each replica of an offline partition, the most helpful first: how it has ended, and what its return
// does. It returns nil if the partition has one replica, or needs no broker.
func (s *Screen) successionLines(p *admin.Partition) (lines []ui.Line) {
	snapshot := s.data.Snapshot
	if !p.Offline() || len(p.Replicas) < 2 || snapshot.Problem != "" {
		return nil
	}
	u := snapshot.SuccessionOf(s.topic(), p)
	if u.Best < 0 && !u.IsStranded {
		return nil
	}

	const endingWidth = len("stopped cleanly   ")
	nameWidth := len(admin.NodeName(slices.Max(p.Replicas))) + ui.Margin
	rank := func(id int32) int {
		if snapshot.Serves(id) {
			return int(admin.LeadsWithLoss) + 1
		}
		return int(u.ProspectOf(id))
	}
	for _, id := range slices.SortedStableFunc(slices.Values(p.Replicas), func(a, b int32) int { return cmp.Compare(rank(a), rank(b)) }) {
		ending, role, effect := "running", themes.Text, describeRunning(u, p, id)
		if !snapshot.Serves(id) {
			ending = cmp.Or(endings[snapshot.EndingOf(id)], "down")
			role, effect = describeProspect(u.ProspectOf(id))
		}
		name := ui.Plain(ui.Fit(admin.NodeName(id), nameWidth, false))
		lines = append(lines, name.Dim(ui.Fit(ending, endingWidth, false)).Add(role, effect))
	}
	return lines
}

var endings = map[admin.Ending]string{
	admin.StillRuns: "paused or cut", admin.StoppedCleanly: "stopped cleanly", admin.Killed: "killed", admin.RanOutOfSpace: "disk full",
	admin.Crashed: "crashed",
}

func describeProspect(p admin.Prospect) (themes.Role, string) {
	switch p {
	case admin.LeadsAtOnce:
		return themes.Strong, "its return ends the outage without a loss"
	case admin.LeadsIfClean:
		return themes.Text, "eligible: leads if it has stopped cleanly"
	case admin.NeedsOthers:
		return themes.Text, "its start alone does not help"
	case admin.LeadsWithLoss:
		return themes.Bad, "its return would lose records"
	}
	return themes.Text, "not in sync: its return does not help"
}

// describeRunning returns what an unclean election of a running replica costs.
func describeRunning(u admin.Succession, p *admin.Partition, broker int32) string {
	end := u.EndOf(broker)
	switch lacks := max(p.End, u.EndOf(u.Newest())) - end; {
	case slices.Contains(u.Emptied, broker):
		return "last leader, but it has lost its records"
	case slices.Contains(u.Complete, broker):
		return "last leader: leads once none is eligible"
	case end >= 0 && lacks > 0:
		return "behind: lacks at least " + human.Counted(int(lacks), "record")
	case u.LogOf(u.Newest()).IsAhead(u.LogOf(broker)) == logs.Yes:
		return "behind: lacks the records of a later leader"
	case u.IsNewestOf(broker, p.Replicas):
		return "no replica has newer records"
	}
	return "an unclean election may lose records"
}
