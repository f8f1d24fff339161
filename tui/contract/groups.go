package contract

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// FindingsOfGroup returns the shown findings of a group, and then those about other subjects that concern it.
func (d Data) FindingsOfGroup(id string) []*admin.Finding {
	lists := d.Findings()
	all := slices.Clip(lists.ByGroup[id])
	if len(lists.Shown) == 0 { // there may be no snapshot
		return all
	}

	concerned := listing.ConcernedGroups(&d.Snapshot.Judgement)
	for _, f := range lists.Shown {
		if !f.Kind.OfGroup() && slices.Contains(concerned(f), id) {
			all = append(all, f)
		}
	}
	return all
}

// describeReader returns the cell for partitions that are not being read. Their trend may be from the time in which they were.
func describeReader(g *admin.Group, byCommits ui.Cell) (cell ui.Cell, hasReader bool) {
	state := g.ReaderState()
	hasMissed := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.Trend.Missed > 0 && !p.GivenUp })
	saysMore := g.Error != "" || len(g.Partitions) == 0 || (hasMissed && state != admin.ReaderInactive)
	if state.HasReader() || saysMore {
		return byCommits, true
	}

	cell = ui.Cell{Text: state.String(), Role: themes.Dim, Order: byCommits.Order}
	switch state {
	case admin.ReaderStopped, admin.ReaderUnsubscribed:
		cell.Role = themes.Warn
		cell.Text = "unread"
		if len(g.Members) == 0 && g.History.StandaloneAt.IsZero() {
			cell.Text = "no members"
		}
	case admin.ReaderPaused:
		cell.Text = "no members"
		if len(g.Members) > 0 {
			cell.Text = "no member"
		}
	case admin.ReaderUnknown: // a consumer may commit rarely, but the lag is measured all the same
		if len(g.Members) == 0 && g.Trend.Change > 0 {
			cell.Text = "rising"
		}
	case admin.ReaderAway:
		cell.Text = "member away"
	case admin.ReaderInactive:
		cell.Role = themes.Faint
		if g.Substitute.IsCertain {
			cell.Text = "replaced"
		} else if g.Substitute.IsMirror {
			cell.Text = "mirrored"
		}
	}
	if jumped := g.History.JumpedAt; !jumped.IsZero() && g.At.Sub(jumped) < admin.UnreadAfter {
		cell.Text = "offsets jumped"
	}
	return cell, false
}
