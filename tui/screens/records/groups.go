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

func (s *Screen) groupsOf(r *records.Record) topicGroups {
	topic := s.topicOf(r)
	found, isCached := s.groups[topic]
	if isCached {
		return found
	}
	found.lack = s.whyGroupsMayLack()
	for i := 0; s.data.Snapshot != nil && i < len(s.data.Snapshot.Groups); i++ {
		if g := &s.data.Snapshot.Groups[i]; len(g.Of(topic)) > 0 {
			found.known = append(found.known, g)
		}
	}
	if s.groups == nil {
		s.groups = map[string]topicGroups{}
	}
	s.groups[topic] = found
	return found
}

// reaches returns the groups of a record's topic. A lost record has none, because another record has its offset.
func (s *Screen) reaches(r *records.Record) (all []groupReach) {
	if s.isLost(r) {
		return nil
	}
	for _, g := range s.groupsOf(r).known {
		state, text := reachOf(g, positionOf(g, s.topicOf(r), r.Partition), r)
		if isNewer := r.Time.After(g.At) && !r.Time.After(s.data.Now); isNewer && state == notReached {
			state, text = reachUnknown, "offset not read since this record"
		}
		all = append(all, groupReach{g.ID, state, text + s.ageNote(g)})
	}
	slices.SortStableFunc(all, func(a, b groupReach) int { return cmp.Compare(b.reach, a.reach) })
	return all
}

func (s *Screen) ageNote(g *admin.Group) string {
	if age := s.data.StaleGroup(g); age > usualGroupAge {
		return " (" + human.Old(age) + ")"
	}
	return ""
}

// whyGroupsMayLack returns why a topic may have more groups than are known, or "".
func (s *Screen) whyGroupsMayLack() string {
	snapshot := s.data.Snapshot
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

// groupLines returns at most maxLines lines about the groups of a record. A text without room gets a line below its group.
func (s *Screen) groupLines(r *records.Record, names *ui.Names, width, maxLines int) (lines []ui.Line) {
	all := s.reaches(r)
	nameWidth, textWidth := 0, 0
	for _, g := range all {
		nameWidth, textWidth = max(nameWidth, ui.Width(g.group)), max(textWidth, ui.Width(g.text))
	}
	const minName = 24
	room := width - columnGap - textWidth
	lack := s.groupsOf(r).lack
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
	if len(all) == 0 && !s.isLost(r) {
		lack = cmp.Or(lack, "no group has offsets in this topic")
	}
	return append(lines, ui.Wrap(themes.Dim, lack, width)...)
}

// pendingTitle names the column of a search with the groups that have not reached a match.
const pendingTitle = "not committed by"

// pendingCell returns the first group that has not reached a record, and the number of the others.
func (s *Screen) pendingCell(r *records.Record) (role themes.Role, group, others string) {
	all := s.reaches(r)
	pending := slices.DeleteFunc(slices.Clone(all), func(g groupReach) bool { return g.reach <= reachUnknown })
	switch {
	case len(pending) > 1:
		others = fmt.Sprintf(" +%d", len(pending)-1)
	case len(pending) == 1:
	case len(all) > 0 && all[0].reach == reachUnknown, s.groupsOf(r).lack != "":
		return themes.Dim, "", human.Unknown
	case len(all) == 0:
		return themes.Faint, "", "no group"
	default:
		return themes.Faint, "", "-"
	}
	return reachRoles[pending[0].reach], pending[0].group, others
}

// commit returns the group from which the tail was opened, and its row for the partition. The row is nil without a commit.
func (s *Screen) commit() (g *admin.Group, p *admin.GroupLag) {
	if s.group == "" || len(s.partitions) != 1 || s.data.Snapshot == nil {
		return nil, nil
	}
	if g, _ = s.data.Snapshot.Group(s.group); g != nil {
		p = positionOf(g, s.topic, s.partitions[0])
	}
	if p == nil || p.Committed < 0 {
		return g, nil
	}
	return g, p
}

// startAtCommit reads from the group's first waiting record, or else the last records.
func (s *Screen) startAtCommit() []ui.Request {
	start := lastOnes(100)
	if _, p := s.commit(); p != nil && p.Lag > 0 && p.Next.State != admin.NextNone {
		start = records.Start{Kind: records.StartOffset, Offset: p.FirstKept()}
	}
	requests := s.restart(start)
	s.tracksCommit = true
	return requests
}

// trackCommit keeps the cursor on the group's next record until the user moves it.
func (s *Screen) trackCommit() []ui.Request {
	_, p := s.commit()
	if !s.tracksCommit || p == nil || len(s.rows) == 0 || s.hidden || p.IsBeyondEnd() {
		return nil
	}
	if p.Lag > 0 && (p.Committed > s.window.to[p.Partition]+pageful || p.FirstKept()+pageful < s.window.from[p.Partition]) {
		return s.startAtCommit() // the offset was reset, or the group is faster than paging
	}
	at := min(s.rowsBefore(p.Committed), len(s.rows)-1)
	if at == s.cursor() {
		return nil
	}
	requests := s.choose(at)
	s.tracksCommit = true
	return requests
}

// rowsBefore returns the number of rows before the first one with at least an offset.
func (s *Screen) rowsBefore(offset int64) int {
	if i := slices.IndexFunc(s.rows, func(r *records.Record) bool { return r.Offset >= offset && !s.isLost(r) }); i >= 0 {
		return i
	}
	return len(s.rows)
}

// withCommit inserts the line of the group's commit. Outside of the visible rows, it stays at the nearer edge.
func (s *Screen) withCommit(lines []listLine) []listLine {
	at, isInPlace := 0, false
	if _, p := s.commit(); p != nil {
		next := s.rowsBefore(p.Committed)
		if at = slices.IndexFunc(lines, func(l listLine) bool { return l.row >= next }); at < 0 {
			at = len(lines)
		}
		isVisible := func(row int) bool {
			return slices.ContainsFunc(lines, func(l listLine) bool { return l.row == row && row >= 0 })
		}
		isInPlace = isVisible(next) && (next > 0 || s.window.from[p.Partition] <= p.Committed) ||
			isVisible(next-1) && (next < len(s.rows) || s.window.to[p.Partition] >= p.Committed)
	}
	return slices.Insert(lines, at, listLine{row: -1, commit: s.describeCommit(isInPlace)})
}

// describeCommit returns the text of that line.
func (s *Screen) describeCommit(isInPlace bool) ui.Line {
	line := ui.Line{}.Strong(s.group)
	g, p := s.commit()
	switch {
	case g == nil:
		return line.Dim(": no offsets known")
	case g.Error != "":
		return line.Dim(": unknown: " + g.Error)
	case p == nil:
		return line.Text(" has no offset in this partition")
	case p.IsBeyondEnd():
		return line.Add(themes.Warn, fmt.Sprintf(" has committed offset %d, beyond the end", p.Committed))
	}
	verb, place := " has committed up to ", "here"
	if g.Type == admin.Share {
		verb = ", a share group, starts at "
	}
	if !isInPlace || g.Type == admin.Share {
		place = fmt.Sprint("offset ", p.Committed)
	}
	lag := human.Unknown
	if p.Lag >= 0 {
		lag = human.Count(p.Lag)
	}
	return line.Text(verb + place).Dim("; lag " + lag + s.ageNote(g))
}
