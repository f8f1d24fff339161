package records

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/admin/records"
	"kdrill/admin/values/logs"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// reach is the state of a group relative to a record. A greater one is listed first.
type reach int

const (
	hasRead reach = iota
	reachUnknown
	notReading // it has no offset in the partition, or is inactive
	notReached
	inTrouble // not reached, and the group does not read the partition
)

var reachRoles = [...]themes.Role{hasRead: themes.Dim, reachUnknown: themes.Dim, notReading: themes.Dim, inTrouble: themes.Warn}

// groupPosition is the place of a group in one partition.
type groupPosition struct {
	group *admin.Group
	row   *admin.GroupLag   // nil if the group has none
	state admin.ReaderState // of the row
}

// groupReach says how far one group is from a record.
type groupReach struct {
	*groupPosition
	reach  reach
	reason string // empty if the group has read the record, or is simply behind
}

// usualGroupAge allows for the readings of groups in the background, which are all that a list of records uses.
const usualGroupAge = 10 * time.Second

// positionOf returns the row of a group for a partition, or nil.
func positionOf(g *admin.Group, topic string, partition int32) *admin.GroupLag {
	rows := g.Of(topic)
	for i := range rows {
		if rows[i].Partition == partition {
			return &rows[i]
		}
	}
	return nil
}

// firstWaiting returns the offset of a group's next record. Markers of transactions and compaction leave gaps after a commit.
func firstWaiting(p *admin.GroupLag) int64 { return max(p.FirstKept(), p.Next.Offset) }

// reachOf compares a group's commit with a record. A commit does not prove that the group has processed it.
//
// It formats no text, because a list calls it for each group in each row.
func (at *groupPosition) reachOf(r *records.Record, now time.Time) (reach, string) {
	g, p, offset := at.group, at.row, r.Offset
	switch {
	case g.Error != "":
		return reachUnknown, g.Error
	case p == nil || p.Committed < 0:
		return notReading, "no offset in this partition"
	case p.IsBeyondEnd():
		return reachUnknown, "its commit is beyond the end"
	case g.Type == admin.Share && p.Committed > offset:
		return hasRead, ""
	case g.Type == admin.Share && p.Committed < offset && g.ProcessedAhead(*p) != 0:
		return reachUnknown, "share group, may have acknowledged it"
	case p.Committed > offset:
		return reachBeforeCommit(g, p, r)
	}

	switch activity := at.state.Activity(); {
	case activity == admin.GroupInTrouble:
		return inTrouble, ""
	case activity == admin.GroupInactive:
		return notReading, ""
	case r.Time.After(g.At) && !r.Time.After(now):
		return reachUnknown, "offset not read since this record"
	}
	return notReached, ""
}

// describeDistance returns how far the commit is behind an offset.
func (at *groupPosition) describeDistance(offset int64) string {
	g, p, state := at.group, at.row, at.state
	text := human.Counted(int(offset-p.Committed), "offset") + " behind"
	if offset <= firstWaiting(p) {
		if text = "waits here"; state == admin.ReaderStalled {
			text = "stuck here"
		}
		if p.Delay() >= time.Second {
			text += ", " + human.Age(p.Delay())
		}
	}
	switch {
	case g.Type == admin.Share:
		text = "share group, " + text
	case p.GivenUp:
		text += ", not subscribed"
	case state == admin.ReaderStalled && offset > firstWaiting(p):
		text += fmt.Sprintf(", stuck at offset %d", firstWaiting(p))
	case len(g.Members) == 0 && !state.HasReader():
		text += ", no members"
	}
	return text
}

// reachBeforeCommit returns the reach for a record at a lower offset than the commit. If a later leader has written it, the group has read
// another record at that offset, which an unclean election has dropped.
func reachBeforeCommit(g *admin.Group, p *admin.GroupLag, r *records.Record) (reach, string) {
	read := logs.UpTo(logs.Position{Epoch: p.LeaderEpoch, Offset: p.Committed})
	switch {
	case read.Has(logs.Position{Epoch: r.LeaderEpoch, Offset: r.Offset + 1}) != logs.No:
		return hasRead, ""
	case g.MayRepeatEpochs():
		return reachUnknown, "its commit is from an earlier epoch"
	}
	return inTrouble, "its commit is from a lost log"
}

// topicGroups has the known groups of a topic, and the reason why there may be more.
type topicGroups struct {
	known []*admin.Group
	lack  string
}

// groups finds out which groups have read a record. It caches the groups of each topic, so new data need a new one.
type groups struct {
	byTopic     map[string]topicGroups
	byPartition map[admin.TopicPartition][]groupPosition
}

func (gs *groups) of(topic string, d *contract.Data) topicGroups {
	found, isCached := gs.byTopic[topic]
	if isCached {
		return found
	}
	found.lack = whyGroupsMayLack(d.Snapshot)
	for i := 0; d.Snapshot != nil && i < len(d.Snapshot.Groups); i++ {
		if g := &d.Snapshot.Groups[i]; len(g.Of(topic)) > 0 {
			found.known = append(found.known, g)
		}
	}
	if gs.byTopic == nil {
		gs.byTopic, gs.byPartition = map[string]topicGroups{}, map[admin.TopicPartition][]groupPosition{}
	}
	gs.byTopic[topic] = found
	return found
}

// positions returns the places of the groups of a record's topic. A lost record has none, because another record has its offset.
func (gs *groups) positions(r *records.Record, ses *session.Session, d *contract.Data) []groupPosition {
	if ses.Lost.Has(r) {
		return nil
	}
	at := admin.TopicPartition{Topic: ses.TopicOf(r), Partition: r.Partition}
	if all, isCached := gs.byPartition[at]; isCached {
		return all
	}
	known := gs.of(at.Topic, d).known
	all := make([]groupPosition, len(known))
	for i, g := range known {
		all[i] = groupPosition{group: g, row: positionOf(g, at.Topic, at.Partition)}
		if all[i].row != nil {
			all[i].state = g.ReaderStateOf(all[i].row)
		}
	}
	gs.byPartition[at] = all
	return all
}

// reaches returns the groups of a record's topic, the greatest reach first.
func (gs *groups) reaches(r *records.Record, ses *session.Session, d *contract.Data) []groupReach {
	positions := gs.positions(r, ses, d)
	var byReach [inTrouble + 1][]groupReach
	for i := range positions {
		state, reason := positions[i].reachOf(r, d.Now)
		byReach[state] = append(byReach[state], groupReach{&positions[i], state, reason})
	}
	slices.Reverse(byReach[:])
	return slices.Concat(byReach[:]...)
}

func ageNote(g *admin.Group, d *contract.Data) string {
	if age := d.StaleGroup(g); age > usualGroupAge {
		return " (" + human.Old(age) + ")"
	}
	return ""
}

// whyGroupsMayLack returns why a topic may have more groups than are known, or "".
func whyGroupsMayLack(snapshot *admin.Snapshot) string {
	isUnread := func(g admin.Group) bool { return g.Error != "" && len(g.Partitions) == 0 }
	switch {
	case snapshot == nil || snapshot.GroupsAt.IsZero():
		return "groups not read yet"
	case slices.ContainsFunc(listing.OmittedGroups(snapshot), func(o listing.Omission) bool { return !o.IsMinor }),
		slices.ContainsFunc(snapshot.Groups, isUnread):
		return "some groups could not be read"
	case snapshot.MayHide(admin.HiddenGroups):
		return "your login may not see all groups"
	}
	return ""
}

// describe returns the lines about one group. The reason gets a line of its own if it has no room beside the name.
func (g groupReach) describe(offset int64, d *contract.Data, names *ui.Names, width int) []ui.Line {
	text := g.reason
	if text == "" && g.reach != hasRead {
		text = g.describeDistance(offset)
	}
	text += ageNote(g.group, d)

	label, role := "not read by ", reachRoles[g.reach]
	switch g.reach {
	case hasRead:
		label = "read by "
	case reachUnknown:
		label = "maybe read by "
	}
	line := ui.Styled(role, label+ui.Clean(names.Short(wording.GroupName(g.group.ID), width-len(label)-1)))
	switch {
	case g.reach == hasRead:
		return []ui.Line{line.Add(role, text)}
	case line.Width()+len(": ")+ui.Width(text) <= width:
		return []ui.Line{line.Add(role, ": "+text)}
	}
	return []ui.Line{line.Add(role, ":"), ui.Line{}.Gap(columnGap).Add(role, text)}
}

// describeReaders returns a line that counts the groups that have read a record, or names the only one.
func describeReaders(readers []groupReach, hasOthers bool, offset int64, d *contract.Data, names *ui.Names, width int) []ui.Line {
	switch {
	case len(readers) == 0:
		return nil
	case len(readers) == 1:
		return readers[0].describe(offset, d, names, width)
	case hasOthers:
		return []ui.Line{ui.Styled(themes.Dim, "read by "+human.Counted(len(readers), "other group"))}
	}
	return []ui.Line{ui.Styled(themes.Dim, "read by "+human.Counted(len(readers), "group"))}
}

// lines returns about maxLines lines: the groups that have not read a record by name, and the others as a count.
func (gs *groups) lines(r *records.Record, ses *session.Session, d *contract.Data, f *contract.Frame, maxLines int) (lines []ui.Line) {
	all, width := gs.reaches(r, ses, d), f.Width-ui.Margin
	named := all[:sort.Search(len(all), func(i int) bool { return all[i].reach == hasRead })]
	readers := describeReaders(all[len(named):], len(named) > 0, r.Offset, d, f.Names, width)
	for i, g := range named {
		part := g.describe(r.Offset, d, f.Names, width)
		if i > 0 && len(lines)+len(part)+min(len(named)-1-i, 1)+len(readers) > maxLines {
			lines = append(lines, ui.Hint("enter", human.More(len(named)-i, "group")))
			break
		}
		lines = append(lines, part...)
	}

	lack := gs.of(ses.TopicOf(r), d).lack
	if len(all) == 0 && !ses.Lost.Has(r) {
		lack = cmp.Or(lack, "no group has offsets in this topic")
	}
	return slices.Concat(lines, readers, ui.Wrap(themes.Dim, lack, width))
}

// pending returns the first group that has not reached a record, and the number of the others.
func (gs *groups) pending(r *records.Record, ses *session.Session, d *contract.Data) table.Pending {
	all := gs.positions(r, ses, d)
	var first groupReach
	pending := 0
	for i := range all {
		state, _ := all[i].reachOf(r, d.Now)
		if state > first.reach {
			first = groupReach{groupPosition: &all[i], reach: state}
		}
		if state > reachUnknown {
			pending++
		}
	}

	others := ""
	switch {
	case pending > 1:
		others = fmt.Sprintf(" +%d", pending-1)
	case pending == 1:
	case first.reach == reachUnknown, gs.of(ses.TopicOf(r), d).lack != "":
		return table.Pending{Role: themes.Dim, Others: human.Unknown}
	case len(all) == 0:
		return table.Pending{Role: themes.Faint, Others: "no group"}
	default:
		return table.Pending{Role: themes.Faint, Others: "-"}
	}
	return table.Pending{Role: reachRoles[first.reach], Group: wording.GroupName(first.group.ID), Others: others}
}
