package topics

import (
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// usage is what is known about the writers and readers of all topics.
type usage struct {
	wanted  bool                 // the user has asked for it, which a large cluster needs
	asked   time.Time            // when the last writes were last requested
	written map[string]time.Time // zero for a topic without records; nil before the first answer
	offsets map[string]int64     // when the last writes were requested; compaction leaves offsets without records
	note    string               // why some last writes are unknown
	groups  []admin.Group        // from which readers was counted
	readers map[string]admin.TopicLag
	whole   bool // all groups are known
}

// use is the usage of one topic, as coarse as its row shows it. The zero value has empty cells.
type use struct {
	shown, writeKnown, whole bool
	hasRecords, isWritten    bool          // isWritten: records arrive now
	idle                     time.Duration // since the last write
	admin.TopicLag
}

// The name of the request for the last writes, and the time between two of them.
const (
	lastWrites      = "last writes"
	lastWritesEvery = time.Minute
)

// showsUsage reports whether the screen reads the usage. In a large cluster, that costs the brokers too much to do it
// unasked.
func (s *Screen) showsUsage() bool {
	isAsked := s.usage.wanted || s.table.Compares(lagColumn) || s.table.Compares(readersColumn-1) || s.table.Compares(readersColumn)
	return s.data.Snapshot != nil && !s.data.IsPast && (isAsked || !s.data.Snapshot.Large())
}

// askUsage requests the last writes if they are due.
func (s *Screen) askUsage() []ui.Request {
	if !s.showsUsage() || len(s.data.Snapshot.Topics) == 0 {
		return nil
	}
	every := lastWritesEvery
	if s.data.Snapshot.Large() {
		every *= 10
	} else if len(s.usage.written) != len(s.data.Snapshot.Topics) && s.usage.note == "" { // a topic is new, or had no leader
		every /= 12
	}
	if !s.usage.asked.IsZero() && s.data.Now.Sub(s.usage.asked) < every {
		return nil
	}
	s.usage.asked, s.usage.offsets = s.data.Now, map[string]int64{}
	for _, t := range s.data.Snapshot.Topics {
		s.usage.offsets[t.Name] = t.Totals().Records
	}
	return []ui.Request{contract.Inspect{Name: lastWrites, Page: inspect.LastWrites{}}}
}

// take stores the last writes.
func (u *usage) take(answer contract.Inspected) {
	u.written, u.note = map[string]time.Time{}, ""
	if answer.Err != nil {
		u.note = "The last writes are unknown: " + answer.Err.Error() + "."
		return
	}
	for _, r := range answer.List.Rows {
		if w, ok := r.Value.(inspect.LastWrite); ok {
			u.written[w.Topic] = w.At
		}
	}
	if len(answer.List.Notes) > 0 {
		u.note = answer.List.Notes[0]
	}
}

// count counts the readers again if the groups have changed.
func (u *usage) count(s *admin.Snapshot) {
	u.whole = !s.GroupsAt.IsZero() && len(s.WhyUnread("groups")) == 0 && !slices.Contains(s.Hidden, admin.HiddenGroups) &&
		!slices.ContainsFunc(s.Groups, func(g admin.Group) bool { return g.Error != "" })
	if len(s.Groups) == len(u.groups) && (len(s.Groups) == 0 || &s.Groups[0] == &u.groups[0]) {
		return
	}
	u.groups, u.readers = s.Groups, s.TopicLags()
}

// noteWrites keeps the writes that the rates prove, because they are newer than the last answer.
func (u *usage) noteWrites(s *admin.Snapshot, now time.Time) {
	for _, t := range s.Topics {
		if t.PerSecond > 0 && u.written != nil {
			u.written[t.Name] = now
		}
		if at, isKnown := u.written[t.Name]; isKnown && at.IsZero() && t.Totals().Records > max(u.offsets[t.Name], 0) {
			delete(u.written, t.Name) // it got its first records while another screen was shown
		}
	}
}

// of returns the usage of a topic.
func (u *usage) of(t *admin.Topic, now time.Time) use {
	at, known := u.written[t.Name]
	if t.PerSecond > 0 {
		at, known = now, true
	}
	if isStampedAhead := at.Sub(now) > time.Minute; isStampedAhead {
		known = false
	}
	one := use{shown: true, writeKnown: known, hasRecords: !at.IsZero(), whole: u.whole, TopicLag: u.readers[t.Name]}
	one.isWritten = t.PerSecond > 0
	if one.hasRecords {
		idle := max(now.Sub(at), 0)
		one.idle = idle.Truncate(unitOf(idle))
	}
	return one
}

const day = 24 * time.Hour

func unitOf(d time.Duration) time.Duration {
	switch {
	case d >= day:
		return day
	case d >= time.Hour:
		return time.Hour
	}
	return time.Minute
}

// never is longer than any time since a write.
const never = 100 * 365 * day

// cells returns the last write and the readers. Sorted by readers, topics with equal ones are in the order of their last
// write, and those with unknown readers come last.
func (u use) cells() (written, read ui.Cell) {
	if !u.shown {
		return written, read
	}
	idle := min(u.idle, never)
	written = ui.Cell{Role: themes.Dim, Order: idle.Seconds()}
	switch unit := unitOf(idle); {
	case !u.writeKnown:
		written = ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}
	case !u.hasRecords:
		idle, written.Text, written.Order = never, "none", never.Seconds()
	case u.isWritten:
		written.Text, written.Role = "now", themes.Text
	case idle == 0:
		written.Text, written.Order = "<1m ago", 1
	default:
		written.Text = strconv.Itoa(int(idle/unit)) + map[time.Duration]string{day: "d", time.Hour: "h", time.Minute: "m"}[unit] + " ago"
	}
	order := float64(u.Running)*1e4 + float64(u.Groups) + (1-idle.Seconds()/never.Seconds())/2
	read = ui.Cell{Text: human.Plural(u.Groups, "group"), Order: order, Count: int32(u.Groups), IsLowerLimit: !u.whole}
	switch {
	case u.Groups == 0 && !u.whole:
		read = ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: 1e12}
	case u.Groups == 0:
		read.Text, read.Role = "none", themes.Dim
	case u.Running == 0 && u.Unknown > 0:
		read.Role = themes.Dim
	case u.Running == 0:
		read.Text, read.Role = strconv.Itoa(u.Groups)+" stopped", themes.Dim
	}
	return written, read
}

// lagCell returns the lag of the slowest running reader. Without one, it marks the lag of the slowest group. It may be a lower limit.
func (u use) lagCell() ui.Cell {
	isExact := u.whole && !u.IsPartial
	switch {
	case !u.shown:
		return ui.Cell{}
	case u.Groups == 0 && isExact:
		return ui.Cell{Text: "-", Role: themes.Faint, Order: -1}
	case u.Lag <= 0 && !isExact:
		return ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}
	}

	cell := ui.Cell{Text: human.AtLeast(u.Lag, isExact), Order: float64(u.Lag), IsLowerLimit: !isExact}
	switch {
	case u.Running > 0, u.Lag == 0:
	case u.Unknown > 0:
		cell.Text, cell.Role = "idle? "+cell.Text, themes.Dim
	default:
		cell.Text, cell.Role = "idle "+cell.Text, themes.Dim
	}
	return cell
}

// readersColumn is the index of the readers.
const readersColumn = 9

// usagePriority leaves the usage out first on a narrow terminal, until the user asks for it.
const usagePriority = 8

func (s *Screen) unusedFirst() []ui.Request {
	if s.tree != nil {
		s.switchView()
	}
	s.usage.wanted = true
	s.table.Columns[readersColumn-1].Priority, s.table.Columns[readersColumn].Priority = 1, 1
	s.fill()
	s.table.SortBy(readersColumn, false)
	s.table.Move(-len(s.rows))
	return append(s.askUsage(), ui.Toast{Text: "Topics without readers come first, the oldest write first. Consumers without a group are not visible."})
}

func (s *Screen) unusedKey() ui.Key {
	if s.shown().Order() != s.table.Columns[readersColumn].Title || !s.showsUsage() {
		return ui.Key{Does: "list unused topics first", Act: s.unusedFirst}
	}
	return ui.Key{Does: "stop listing unused topics first", Act: func() []ui.Request {
		s.table.SortBy(-1, false)
		return nil
	}}
}
