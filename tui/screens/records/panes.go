package records

import (
	"slices"
	"time"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/lanes"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) laneSubject() lanes.Subject {
	subject := lanes.Subject{
		Data: &s.data, Name: s.session.Topic, Topic: s.session.Described(s.data.Snapshot),
		Partitions: s.session.ShownPartitions(s.data.Snapshot), Target: s.target.id(s.session, &s.list),
	}
	if s.session.Filter == "" {
		subject.Records = s.session.Window.Records
	}
	return subject
}

// ShowsAnswer implements contract.Answering.
func (s *Screen) ShowsAnswer() bool {
	return s.list.follow && s.focus == onList && !s.session.ReadsNewest() && s.lanes.HasFault(s.laneSubject())
}

func (s *Screen) readStripOnce() []ui.Request {
	if s.hidden {
		return nil
	}
	return s.strip.readOnce(s.session, &s.list, &s.data)
}

func (s *Screen) openStrip() []ui.Request {
	if s.strip.newest.IsZero() {
		return []ui.Request{ui.Toast{Text: "No record with a time is listed yet."}}
	}
	if risk := searchRisk(s.session.Described(s.data.Snapshot)); risk != "" && !s.strip.allowed {
		allow := func() []ui.Request {
			s.strip.allowed = true
			return s.openStrip()
		}
		return []ui.Request{ui.Ask{Overlay: ui.NewMenu(risk, []ui.Key{
			{Keys: "n", Does: "do not search it by time", Label: "do not search"},
			{Keys: "y", Does: "search up to " + human.Count(records.MostTimeSearches) + " times; it may be slow and billed", Act: allow},
		})}}
	}
	s.focus = onStrip
	s.strip.period = s.strip.periodOf(s.list.selected())
	if s.strip.activity == nil || s.strip.newest.Sub(s.strip.until) > s.strip.activity.Period {
		return s.strip.read(s.session, &s.list, s.data.Now)
	}
	return nil
}

func (s *Screen) jumpTo(at time.Time) []ui.Request {
	s.focus = onList
	return s.restart(records.Start{Kind: records.StartTime, Time: at})
}

func (s *Screen) stripKeys() []ui.Key {
	back := ui.Key{Keys: "esc q T", Does: "back from the time to the list", Hint: "back", Act: s.focusList}
	if s.strip.activity == nil {
		return []ui.Key{back}
	}
	jump := ui.Key{Keys: "enter", Does: "read from this time", Hint: "read from here"}
	jump.Act = func() []ui.Request { return s.jumpTo(s.strip.selectedTime()) }
	return slices.Concat([]ui.Key{jump}, s.strip.keys(), []ui.Key{back})
}

func (s *Screen) countValues(path string) {
	if problem := s.values.count(path, s.list.rows, &s.data, s.list.page); problem != "" {
		s.list.table.Problem = problem
	}
}

// recount updates the distribution. New records do not change a large one, because counting it would delay the keys.
func (s *Screen) recount(isNew bool) {
	const quickToCount = 300
	switch {
	case isNew && len(s.list.rows) > quickToCount:
	case s.focus == onValues:
		s.countValues(s.values.path)
	case s.list.table.HasDeadLetters:
		s.countValues(table.CausePath)
	default:
		s.values = distribution{}
	}
}

// openValues counts the selected field. For dead letters, it begins with their causes.
func (s *Screen) openValues() []ui.Request {
	s.focus = onValues
	if !s.list.table.HasDeadLetters || s.list.table.Field > 0 {
		s.countValues(s.list.table.SelectedPath())
		return s.loadSample()
	}
	s.list.table.SelectCause()
	s.countValues(table.CausePath)
	return s.loadSample()
}

// loadSample reads older records, because the first few say little about shares.
func (s *Screen) loadSample() []ui.Request {
	isSmall := !s.session.Window.Begins && len(s.list.rows) < session.Pageful
	if isSmall && s.session.Progress.Live && s.session.Filter == "" && !s.session.ReadsNewest() {
		return s.readOlder()
	}
	return nil
}

func (s *Screen) valueKeys() []ui.Key {
	filter := s.session.Narrowed(s.values.table.Selection())
	keys := []ui.Key{
		{Keys: "enter", Does: "show the records with this value", Hint: "filter", Act: func() []ui.Request { return s.searchFor(filter) }},
		{Keys: "esc q %", Does: "back from the counts to the list", Hint: "back", Act: s.focusList},
	}
	if s.list.table.HasDeadLetters && s.values.records > 0 {
		keys = append(keys, sendBackKey(&s.data, func() []ui.Request { return s.deadLetters.sendBack(filter, s.session) }))
	}
	return slices.Concat(keys, s.fieldKeys(), s.values.table.Keys())
}
