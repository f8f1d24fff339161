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
	"kdrill/tui/widgets/ui"
)

// reach is the state of a group relative to a record. A greater one is listed first.
type reach int

const (
	committedPast reach = iota
	reachUnknown
	notReading // it has no offset in the partition, or is inactive
	notReached
	inTrouble // not reached, and the group does not read the partition
)

var reachRoles = [...]themes.Role{committedPast: themes.Dim, reachUnknown: themes.Dim, notReading: themes.Dim, inTrouble: themes.Warn}

// groupReach says how far one group is from a record.
type groupReach struct {
	group string
	reach reach
	text  string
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
		return reachUnknown, "unknown: " + g.Error
	case p == nil || p.Committed < 0:
		return notReading, "has no offset in this partition"
	case p.IsBeyondEnd():
		return reachUnknown, "has committed beyond the end"
	case g.Type == admin.Share && p.Committed > offset:
		return committedPast, "share group, start offset past it"
	case g.Type == admin.Share && p.Committed < offset && g.ProcessedAhead(*p) != 0:
		return reachUnknown, "share group, may have acknowledged it"
	case p.Committed > offset:
		return reachBeforeCommit(g, p, r)
	}

	text := "is " + human.Counted(int(offset-p.Committed), "offset") + " behind it"
	if offset <= firstWaiting(p) {
		text = "waits here"
		if p.Delay() >= time.Second {
			text += ", written " + human.Age(p.Delay()) + " ago"
		}
	}
	state := g.ReaderStateOf(p)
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
		return committedPast, "has committed past it"
	case g.MayRepeatEpochs():
		return reachUnknown, "has committed past it, in an earlier epoch"
	}
	return inTrouble, "has not read it: its commit is from a lost log"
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

// lines returns at most maxLines lines about the groups of a record. A text without room gets a line below its group.
func (gs *groups) lines(r *records.Record, ses *session.Session, d *contract.Data, f *contract.Frame, maxLines int) (lines []ui.Line) {
	all := gs.reaches(r, ses, d)
	names, width := f.Names, f.Width-ui.Margin
	nameWidth, textWidth := 0, 0
	for _, g := range all {
		nameWidth, textWidth = max(nameWidth, ui.Width(g.group)), max(textWidth, ui.Width(g.text))
	}
	const minName = 24
	room := width - columnGap - textWidth
	lack := gs.of(ses.TopicOf(r), d).lack
	for i, g := range all {
		text := ui.Styled(reachRoles[g.reach], g.text)
		var part []ui.Line
		if cells := min(nameWidth, room); cells >= min(nameWidth, minName) {
			part = []ui.Line{append(ui.Plain(ui.Fit(ui.Clean(names.Short(g.group, cells)), cells, false)).Gap(columnGap), text...)}
		} else {
			part = []ui.Line{ui.Plain(names.Short(g.group, width)), append(ui.Line{}.Gap(columnGap), text...)}
		}
		if i > 0 && len(lines)+len(part)+min(len(all)-1-i, 1) > maxLines {
			return append(lines, ui.Hint("enter", human.More(len(all)-i, "group")))
		}
		lines = append(lines, part...)
	}
	if len(all) == 0 && !ses.Lost.Has(r) {
		lack = cmp.Or(lack, "no group has offsets in this topic")
	}
	return append(lines, ui.Wrap(themes.Dim, lack, width)...)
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
	return table.Pending{Role: reachRoles[pending[0].reach], Group: pending[0].group, Others: others}
}
