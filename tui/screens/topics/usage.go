package topics

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/diff"
	"kdrill/admin/inspect"
	"kdrill/admin/operate"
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

	seen      *admin.Snapshot // the last one whose ends were compared
	growth    diff.Growth
	ofService map[string]bool // by topic, because the test of a name is slow
}

// The name of the request for the last writes, and the time between two of them.
const (
	lastWrites      = "last writes"
	lastWritesEvery = time.Minute
)

// showsUsage reports whether the screen reads the usage. In a large cluster, that costs the brokers too much to do it
// unasked.
func (s *Screen) showsUsage() bool {
	isAsked := s.usage.wanted || s.compares(columns.TopicLag) || s.compares(columns.LastWrite) || s.compares(columns.ReadBy)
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
	u.whole = columns.KnowsAllGroups(s)
	if len(s.Groups) == len(u.groups) && (len(s.Groups) == 0 || &s.Groups[0] == &u.groups[0]) {
		return
	}
	u.groups, u.readers = s.Groups, s.TopicLags()
}

// noteWrites keeps the writes that the rates and the ends prove, because they are newer than the last answer.
func (u *usage) noteWrites(s *admin.Snapshot, now time.Time) {
	if u.seen == nil {
		u.growth, u.ofService = diff.Growth{}, map[string]bool{}
	}
	u.growth.Note(u.seen, s, now)
	u.seen = s

	for _, t := range s.Topics {
		if _, isTested := u.ofService[t.Name]; !isTested {
			u.ofService[t.Name] = operate.IsInfrastructure(s, t.Name)
		}
		if t.PerSecond > 0 && u.written != nil {
			u.written[t.Name] = now
		}
		if at, isKnown := u.written[t.Name]; isKnown && at.IsZero() && t.Totals().Records > max(u.offsets[t.Name], 0) {
			delete(u.written, t.Name) // it got its first records while another screen was shown
		}
	}
}

// of returns the usage of a topic, as coarse as its row shows it.
func (u *usage) of(t *admin.Topic, now time.Time) columns.Use {
	one := columns.Use{IsShown: true, IsWhole: u.whole, IsWritten: t.PerSecond > 0, TopicLag: u.readers[t.Name]}
	one.IsOfService = u.ofService[t.Name]
	if at, isKnown := u.written[t.Name]; one.IsWritten {
		one.NoteWrite(now, now)
	} else if isKnown {
		one.NoteWrite(u.growth.LastWrite(t.Name, at), now)
	}
	one.Idle = one.Idle.Truncate(one.IdleUnit())
	return one
}

func (s *Screen) unusedFirst() []ui.Request {
	if s.tree != nil {
		s.switchView()
	}
	s.usage.wanted = true
	readersColumn := slices.Index(fields, columns.ReadBy)
	s.table.Columns[slices.Index(fields, columns.LastWrite)].Priority, s.table.Columns[readersColumn].Priority = 1, 1
	s.fill()
	s.table.SortBy(readersColumn, false)
	s.table.Move(-len(s.rows))
	const note = "Topics without readers come first, the oldest write first. Consumers without a group are not visible."
	return append(s.askUsage(), ui.Toast{Text: note})
}

func (s *Screen) unusedKey() ui.Key {
	if s.shown().Order() != columns.ReadBy.Title || !s.showsUsage() {
		return ui.Key{Does: "list unused topics first", Act: s.unusedFirst}
	}
	return ui.Key{Does: "stop listing unused topics first", Act: func() []ui.Request {
		s.table.SortBy(-1, false)
		return nil
	}}
}
