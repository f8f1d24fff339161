package records

import (
	"cmp"
	"fmt"
	"slices"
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

// groupReach says how far one group is from a record.
type groupReach struct {
	group string
	reach reach
	text  string // the reason; a group that has read the record needs none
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
func reachOf(g *admin.Group, p *admin.GroupLag, r *records.Record) (reach, string) {
	offset := r.Offset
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

	state := g.ReaderStateOf(p)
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
	switch state.Activity() {
	case admin.GroupInTrouble:
		return inTrouble, text
	case admin.GroupInactive:
		return notReading, text
	}
	return notReached, text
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
	byTopic map[string]topicGroups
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
		gs.byTopic = map[string]topicGroups{}
	}
	gs.byTopic[topic] = found
	return found
}

// reaches returns the groups of a record's topic. A lost record has none, because another record has its offset.
func (gs *groups) reaches(r *records.Record, ses *session.Session, d *contract.Data) (all []groupReach) {
	if ses.Lost.Has(r) {
		return nil
	}
	for _, g := range gs.of(ses.TopicOf(r), d).known {
		state, text := reachOf(g, positionOf(g, ses.TopicOf(r), r.Partition), r)
		if isNewer := r.Time.After(g.At) && !r.Time.After(d.Now); isNewer && state == notReached {
			state, text = reachUnknown, "offset not read since this record"
		}
		all = append(all, groupReach{g.ID, state, text + ageNote(g, d)})
	}
	slices.SortStableFunc(all, func(a, b groupReach) int { return cmp.Compare(b.reach, a.reach) })
	return all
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
func (g groupReach) describe(names *ui.Names, width int) []ui.Line {
	label, role := "not read by ", reachRoles[g.reach]
	switch g.reach {
	case hasRead:
		label = "read by "
	case reachUnknown:
		label = "maybe read by "
	}
	line := ui.Styled(role, label+ui.Clean(names.Short(wording.GroupName(g.group), width-len(label)-1)))
	switch {
	case g.reach == hasRead:
		return []ui.Line{line.Add(role, g.text)}
	case line.Width()+len(": ")+ui.Width(g.text) <= width:
		return []ui.Line{line.Add(role, ": "+g.text)}
	}
	return []ui.Line{line.Add(role, ":"), ui.Line{}.Gap(columnGap).Add(role, g.text)}
}

// describeReaders returns a line that counts the groups that have read a record, or names the only one.
func describeReaders(readers []groupReach, hasOthers bool, names *ui.Names, width int) []ui.Line {
	switch {
	case len(readers) == 0:
		return nil
	case len(readers) == 1:
		return readers[0].describe(names, width)
	case hasOthers:
		return []ui.Line{ui.Styled(themes.Dim, "read by "+human.Counted(len(readers), "other group"))}
	}
	return []ui.Line{ui.Styled(themes.Dim, "read by "+human.Counted(len(readers), "group"))}
}

// lines returns about maxLines lines: the groups that have not read a record by name, and the others as a count.
func (gs *groups) lines(r *records.Record, ses *session.Session, d *contract.Data, f *contract.Frame, maxLines int) (lines []ui.Line) {
	all, width := gs.reaches(r, ses, d), f.Width-ui.Margin
	named := slices.DeleteFunc(slices.Clone(all), func(g groupReach) bool { return g.reach == hasRead })
	readers := describeReaders(all[len(named):], len(named) > 0, f.Names, width)
	for i, g := range named {
		part := g.describe(f.Names, width)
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
	all := gs.reaches(r, ses, d)
	pending := slices.DeleteFunc(slices.Clone(all), func(g groupReach) bool { return g.reach <= reachUnknown })
	others := ""
	switch {
	case len(pending) > 1:
		others = fmt.Sprintf(" +%d", len(pending)-1)
	case len(pending) == 1:
	case len(all) > 0 && all[0].reach == reachUnknown, gs.of(ses.TopicOf(r), d).lack != "":
		return table.Pending{Role: themes.Dim, Others: human.Unknown}
	case len(all) == 0:
		return table.Pending{Role: themes.Faint, Others: "no group"}
	default:
		return table.Pending{Role: themes.Faint, Others: "-"}
	}
	return table.Pending{Role: reachRoles[pending[0].reach], Group: wording.GroupName(pending[0].group), Others: others}
}
