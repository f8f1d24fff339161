package phrases

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
)

// PartitionBehind formats the lag. As in Apache's tools, it is negative if the committed offset is beyond the end, because
// records were lost or the topic was created again.
func PartitionBehind(p admin.GroupLag) string {
	if p.IsBeyondEnd() {
		return "-" + human.Count(-p.Lag)
	}
	if p.Uncommitted+p.MaybeUnread > 0 {
		return lagRange(p.Uncommitted, p.MaybeUnread)
	}
	return human.Count(p.Lag)
}

// Behind formats the lag. It is a range, such as 9 to 379, if it depends on where members begin without a committed offset.
func Behind(g *admin.Group) string { return lagRange(g.Lag, g.MaybeUnread) }

// TotalBehind formats the lag of all groups, as [Behind] does for one.
func TotalBehind(s *admin.Snapshot) string {
	unread, maybeUnread, isWhole := s.LagRange()
	if !isWhole {
		return human.AtLeast(unread, false)
	}
	return lagRange(unread, maybeUnread)
}

func lagRange(unread, maybeUnread int64) string {
	if unread < 0 || maybeUnread == 0 {
		return human.Count(unread)
	}
	return human.Count(unread) + " to " + human.Count(unread+maybeUnread)
}

// Epochs returns the version of a group's assignment, or "" for classic groups, which have none.
func Epochs(g *admin.Group) string {
	switch g.Epoch {
	case 0:
		return ""
	case g.AssignmentEpoch:
		return fmt.Sprintf("epoch %d", g.Epoch)
	}
	return fmt.Sprintf("epoch %d, assigned %d", g.Epoch, g.AssignmentEpoch)
}

// MemberReads lists the partitions that a member reads, and the target while it is still changing: orders 0,2  payments 1.
func MemberReads(m *admin.Member) string {
	text := assignment(m.Assigned)
	if target := assignment(m.Target); m.Target != nil && target != text {
		text += " -> " + target
	}
	if len(m.Standby) > 0 {
		text += "  standby " + strings.Join(m.Standby, ",")
	}
	return text
}

func assignment(topics map[string][]int32) string {
	var parts []string
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		if len(topics[topic]) > 0 {
			parts = append(parts, topic+" "+admin.IDs(slices.Sorted(slices.Values(topics[topic]))))
		}
	}
	if len(parts) == 0 {
		return "nothing"
	}
	return strings.Join(parts, "  ")
}

// ExplainIdleMembers returns a clause if members are idle while another one has several partitions, and otherwise "".
func ExplainIdleMembers(g *admin.Group) string {
	most, isUneven := g.IsAssignedUnevenly()
	if !isUneven {
		return ""
	}
	return fmt.Sprintf("%d of %d members idle, while another has %d partitions", g.IdleMembers(), len(g.Members), most)
}

// DescribeMembers counts the members, and those that read nothing: 3 members, 1 idle.
func DescribeMembers(g *admin.Group) string {
	if g.MemberCount() < 0 {
		return "members unknown"
	}
	text := human.Plural(len(g.Members), "member")
	if idle := g.IdleMembers(); idle > 0 {
		text += fmt.Sprintf(", %d idle", idle)
	}
	if away := len(g.AwayMembers()); away > 0 {
		text += fmt.Sprintf(", %d away", away)
	}
	return text
}

// Note explains a figure.
type Note struct{ Label, Text string }

// ExplainFigures returns a note for each figure of a group that would mislead without one. The group must be from
// [admin.Snapshot.WithAllPartitions].
func ExplainFigures(s *admin.Snapshot, g *admin.Group, zone Zone) (notes []Note) {
	caveats := s.LagCaveatsOf(g)
	if caveats.WithoutCommit > 0 {
		const text = "%s unread, up to %s more in %s without a commit"
		partitions := human.Plural(caveats.WithoutCommit, "partition")
		notes = append(notes, Note{"lag", fmt.Sprintf(text, human.Count(g.Lag), human.Count(g.MaybeUnread), partitions)})
	}
	if topics := caveats.Compacted; len(topics) > 0 {
		notes = append(notes, Note{"lag", "counts offsets, not records; compaction may have left far fewer in " + human.Some(topics, 3)})
	}
	if len(caveats.BeyondEnd) > 0 {
		notes = append(notes, Note{"lag", "negative, because the commit is beyond the end of " + somePartitions(caveats.BeyondEnd)})
	}
	if oldest := caveats.OldestBlock; oldest != nil {
		text := "read_committed consumers wait in " + somePartitions(caveats.Blocking) + " for " + describeBlock(s, oldest)
		notes = append(notes, Note{"lag", text})
	}
	if g.TrailsByOne() {
		const note = "1 in each partition; the consumer may commit the offset of its last record instead of the next"
		notes = append(notes, Note{"lag", note})
	}
	if g.CommitsWithoutMembers() {
		notes = append(notes, Note{"reader", "commits without members, as with assign()"})
	}
	if caveats.HasJumped {
		at := zone.clock(g.History.JumpedAt)
		notes = append(notes, Note{"offsets", "jumped at about " + at + ", as in a reset; no consumer has committed since"})
	}
	return notes
}

func somePartitions[T fmt.Stringer](all []T) string {
	names := make([]string, len(all))
	for i, p := range all {
		names[i] = p.String()
	}
	return human.Some(names, 3)
}

func describeBlock(s *admin.Snapshot, t *admin.OpenTransaction) string {
	o := &t.Owner
	if o.ID == "" {
		return "a transaction, open for at least " + human.Age(t.Age())
	}
	return fmt.Sprintf("the transaction of %s, open for %s, timeout %s", o.ID, human.Age(s.At.Sub(o.Started)), human.Age(o.Timeout))
}
