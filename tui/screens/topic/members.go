package topic

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// findReaders returns the groups of the topic: first those that the user has started, then others that are reading.
func (s *Screen) findReaders() []*admin.Group {
	var started, active, idle []*admin.Group
	clients := s.clients()
	for i := range s.data.Snapshot.Groups {
		switch g := &s.data.Snapshot.Groups[i]; {
		case len(g.Of(s.name)) == 0:
		case slices.ContainsFunc(clients, func(n cluster.NodeStatus) bool { return n.Group == g.ID && !n.Demo }):
			started = append(started, g)
		case g.HasReadersIn(g.Of(s.name)):
			active = append(active, g)
		default:
			idle = append(idle, g)
		}
	}
	return slices.Concat(started, active, idle)
}

// groupRole dims the values of a group that are old.
func (s *Screen) groupRole(g *admin.Group, usual themes.Role) themes.Role {
	if s.data.StaleGroup(g) > 0 {
		return themes.Faint
	}
	return usual
}

// member is a consumer with its partitions of the topic.
type member struct {
	label      string // for the order, which a fault must not change
	name       ui.Cell
	partitions []int32
}

func (s *Screen) membersOf(g *admin.Group) (all []member) {
	names := wording.MemberNames(g)
	for _, m := range g.Members {
		name := ui.Cell{Text: names[m.ID], Role: s.groupRole(g, themes.Text)}
		if s.data.HasFailed(g, m) {
			name = ui.Cell{Text: themes.Out + " " + name.Text, Role: themes.Bad}
		}
		all = append(all, member{names[m.ID], name, m.Assigned[s.name]})
	}
	slices.SortFunc(all, func(a, b member) int { return cmp.Compare(a.label, b.label) })
	return all
}

// membersByPartition returns the consumers of the first group, or the names of the [Screen.laggards].
func (s *Screen) membersByPartition() map[int32]ui.Cell {
	if len(s.readers) == 0 {
		return nil
	}
	cells := map[int32]ui.Cell{}
	unassigned := ui.Cell{Text: "none", Role: themes.Faint}
	if s.readers[0].Rebalancing() { // Kafka reports no assignment meanwhile
		unassigned.Text = "rebalancing"
	}
	for _, row := range s.readers[0].Of(s.name) {
		cells[row.Partition] = unassigned
	}
	counts := map[int32]int{}
	for _, m := range s.membersOf(s.readers[0]) {
		for _, id := range m.partitions {
			cells[id] = m.name
			if counts[id]++; counts[id] > 1 {
				cells[id] = ui.Cell{Text: human.Plural(counts[id], "member")}
			}
		}
	}
	s.nameLaggards(cells)
	return cells
}

// laggards returns the other groups that do not keep up. There are none while the user tests the first group, or while that changes.
func (s *Screen) laggards() []*admin.Group {
	if len(s.readers) < 2 {
		return nil
	}
	first := s.readers[0]
	isOwn := func(n cluster.NodeStatus) bool { return n.Group == first.ID && !n.Demo }
	hasFailed := func(m admin.Member) bool { return s.data.HasFailed(first, m) }
	if first.Rebalancing() || slices.ContainsFunc(s.clients(), isOwn) || slices.ContainsFunc(first.Members, hasFailed) {
		return nil
	}

	findings := s.data.Findings().ByGroup
	keepsUp := func(g *admin.Group) bool {
		return g == first || (g.HasReadersIn(g.Of(s.name)) && len(findings[g.ID]) == 0)
	}
	return slices.DeleteFunc(s.countedReaders(), keepsUp)
}

// countedReaders returns the groups whose lag is that of the topic, as in [admin.TopicLag]: the running ones, or else all.
func (s *Screen) countedReaders() []*admin.Group {
	running := slices.DeleteFunc(slices.Clone(s.readers), func(g *admin.Group) bool { return !g.HasReadersIn(g.Of(s.name)) })
	if len(running) == 0 {
		return slices.Clone(s.readers)
	}
	return running
}

// nameLaggards names a group instead of a member where the largest lag belongs to that group.
func (s *Screen) nameLaggards(cells map[int32]ui.Cell) {
	largest := map[int32]int64{}
	for _, p := range s.readers[0].Of(s.name) {
		largest[p.Partition] = max(p.Lag, 0)
	}
	for _, g := range s.laggards() {
		for _, p := range g.Of(s.name) {
			if p.Lag > largest[p.Partition] {
				largest[p.Partition] = p.Lag
				cells[p.Partition] = ui.Cell{Text: g.ID, Role: s.groupRole(g, themes.Warn)}
			}
		}
	}
}
