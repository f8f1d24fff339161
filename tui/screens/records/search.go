package records

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// Search is the screen with the newest matching records of several topics, merged by time.
type Search struct {
	newest
	text         string // the typed filter; the scope has the one that was searched
	filterError  string
	since, until string // as typed; each search reads them again
	correction   string // the likely filter, after a search without a match
	table        ui.Table
	rows         map[string]*records.Record // by the ID of their row

	opened *records.Record // nil for the list
	scroll int
	raw    bool
	lines  []ui.Line // of the open record
	width  int       // of these lines
}

var _ interface {
	contract.Screen
	contract.Filterable
	contract.Searcher
	contract.Ranged
	contract.Refreshable
	contract.Selector
	contract.Rawer
	contract.Visited
} = (*Search)(nil)

// mostFound is the number of records that a search keeps.
const mostFound = 1000

// NewSearch returns the screen for the text of a [contract.Scope].
func NewSearch(scope string) *Search {
	s := &Search{newest: readNewest(contract.SearchScreen, scope), table: ui.NewTable(
		ui.Column{Title: "time", Min: 12, Priority: 2},
		ui.Column{Title: "after", Kind: tabular.Figure, Min: 8, Priority: 3},
		ui.Column{Title: "topic", Kind: tabular.Name},
		ui.Column{Title: "offset", Kind: tabular.Figure, Priority: 4},
		ui.Column{Title: "key", Kind: tabular.Name, Max: 24, Priority: 1},
		ui.Column{Title: "value", Min: 16, Fill: true},
	)}
	s.text, s.table.Stick = s.scope.Filter, true
	return s
}

// Enter implements contract.Visited. A search keeps its result, and a tail starts again. All topics are only read after the
// user has given a filter.
func (s *Search) Enter() []ui.Request {
	s.hidden = false
	if s.running || s.started && s.scope.Filter != "" || !s.started && s.scope.Filter == "" && len(s.scope.Topics) == 0 {
		return nil
	}
	return s.Refresh()
}

// Refresh implements contract.Refreshable.
func (s *Search) Refresh() []ui.Request {
	last := mostFound
	if s.scope.Filter == "" {
		last = mostFound / 5
	}
	s.opened = nil
	s.correction = ""
	defer s.fill()
	s.scope.Since, s.scope.Until, _ = human.ParseRange(s.since, s.until, s.data.Local(s.data.Now)) // SetRange has checked them
	// Waiting for new records in more partitions would load the brokers.
	mayFollow := s.partitions() <= admin.OffsetsAtOnce
	return s.start(last, 0, mayFollow && s.scope.Until.IsZero())
}

// partitions returns the number of partitions in the scope, as far as it is known.
func (s *Search) partitions() (n int) {
	switch snapshot := s.data.Snapshot; {
	case snapshot == nil:
	case len(s.scope.Topics) == 0:
		return snapshot.PartitionCount()
	default:
		for _, name := range s.scope.Topics {
			if t, ok := snapshot.Topic(name); ok {
				n += len(t.Partitions)
			}
		}
	}
	return n
}

// Filter implements contract.Filterable.
func (s *Search) Filter() string { return s.text }

// SetFilter implements contract.Filterable. The filter applies when the user starts the search.
func (s *Search) SetFilter(text string) {
	s.text, s.filterError = text, ""
	if _, err := filter.Parse(text); err != nil {
		s.filterError = err.Error()
	}
}

// Search implements contract.Searcher.
func (s *Search) Search() ([]ui.Request, bool) {
	if s.filterError != "" {
		return nil, false
	}
	s.scope.Filter = s.text
	return s.Refresh(), true
}

// Update implements contract.Screen.
func (s *Search) Update(msg any) []ui.Request {
	wasLive := s.progress.Live
	changed, requests := s.update(msg)
	if !wasLive && s.progress.Live && len(s.found) == 0 {
		s.correction = filter.Misses(s.progress.Skipped).Correct(s.scope.Filter)
	}
	if changed {
		s.fill()
	}
	return requests
}

// mostInCell limits the bytes of a value in a row.
const mostInCell = 300

func (s *Search) fill() {
	rows := make([]ui.Row, len(s.found))
	s.rows = make(map[string]*records.Record, len(rows))
	for i := range s.found {
		r := &s.found[i]
		place := admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}.String()
		value := ui.Cell{Text: ui.Clean(string(records.Head([]byte(head(r.ValueAs.WithoutSchema(r.Value).Shown(), r.Value)), mostInCell)))}
		if r.Value == nil {
			value = ui.Cell{Text: "tombstone", Role: themes.Faint}
		}
		if r.Transaction != "" {
			value = ui.Cell{Text: r.Transaction + "  " + value.Text, Role: themes.Warn}
		}
		after := ui.Cell{Role: themes.Dim}
		if i > 0 && r.Dated() && s.found[i-1].Dated() {
			waited := r.Time.Sub(s.found[i-1].Time)
			after.Text, after.Order = "+"+gap(waited), waited.Seconds()
		}
		rows[i] = ui.Row{ID: fmt.Sprint(place, identify(r)), Cells: []ui.Cell{
			{Text: s.data.Moment(r.At()), Role: themes.Dim, Order: float64(i)},
			after,
			{Text: place},
			{Text: fmt.Sprint(r.Offset), Role: themes.Dim, Order: float64(r.Offset)},
			{Text: key(r), Role: themes.Accent},
			value,
		}}
		s.rows[rows[i].ID] = r
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

// gap formats the time between two records.
func gap(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return human.Age(d)
}

func (s *Search) selected() *records.Record { return cmp.Or(s.opened, s.rows[s.table.Selection()]) }

// Selection implements contract.Selector. It returns the value of the record.
func (s *Search) Selection() string {
	if r := s.selected(); r != nil {
		return string(records.Head(r.ValueAs.Of(r.Value), mostShown))
	}
	return ""
}

// Raw implements contract.Rawer.
func (s *Search) Raw() any {
	if r := s.selected(); r != nil {
		return r
	}
	return nil
}

// followKey returns the key that searches all topics for the key of a record.
func followKey(r *records.Record) ui.Key {
	k := ui.Key{Keys: "*", Does: "search all topics for the record's key", Hint: "search key", Act: func() []ui.Request {
		return contract.Scope{Filter: filter.ForKey(r)}.Search()
	}}
	switch {
	case r == nil:
		k.Not = "no record is selected"
	case len(r.Key) == 0:
		k.Not = "the record has no key"
	case r.Cut.Key > 0 || len(r.KeyAs.Of(r.Key)) > mostInRow:
		k.Not = "its key is too large for a filter"
	}
	return k
}

// Keys implements contract.Screen.
func (s *Search) Keys() []ui.Key {
	r, none := s.selected(), ""
	if r == nil {
		none = "no record is selected"
	}
	show := func(r *records.Record) func() []ui.Request {
		return func() []ui.Request { s.opened, s.scroll, s.lines = r, 0, nil; return nil }
	}
	tail := func() []ui.Request {
		chosen := contract.Selection{Partition: admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}}
		return chosen.Open(contract.RecordsScreen, r.Topic)
	}
	keys := []ui.Key{followKey(r), {Keys: "t", Does: "tail the record's topic", Not: none, Act: tail}}
	if s.opened != nil {
		scroll := func(by int) func() []ui.Request {
			return func() []ui.Request { s.scroll = max(0, min(s.scroll+by, len(s.lines)-s.data.Page)); return nil }
		}
		return append(keys, traceKey(r),
			ui.Key{Keys: "esc q backspace", Does: "back to the list", Hint: "back", Act: show(nil)},
			ui.Key{Keys: "V", Does: "raw bytes or text", Hint: "bytes", Act: func() []ui.Request {
				s.raw, s.lines = !s.raw, nil
				return nil
			}},
			ui.Key{Keys: "w", Does: "save the value to a file, however large", Hint: "save", Act: func() []ui.Request {
				return []ui.Request{contract.SaveValue{Topic: r.Topic, Partition: r.Partition, Offset: r.Offset}}
			}},
			ui.Key{Keys: "down j", Does: "next line", Task: ui.Navigating, Act: scroll(1)},
			ui.Key{Keys: "up k", Does: "previous line", Task: ui.Navigating, Act: scroll(-1)},
			ui.Key{Keys: "home g", Does: "first line", Task: ui.Navigating, Act: scroll(-s.scroll)},
			ui.Key{Keys: "end G", Does: "last line", Task: ui.Navigating, Act: scroll(len(s.lines))},
			ui.Key{Keys: "pgdown ctrl+d", Does: "a page down", Task: ui.Navigating, Act: scroll(s.data.Page)},
			ui.Key{Keys: "pgup ctrl+u", Does: "a page up", Task: ui.Navigating, Act: scroll(-s.data.Page)},
		)
	}
	count := s.scope.CountKey("")
	count.Hint = "count by key"
	keys = append([]ui.Key{{Keys: "enter", Does: "open the record", Hint: "open", Not: none, Act: show(r)}}, keys...)
	if r == nil && s.correction != "" {
		keys[0] = ui.Key{Keys: "enter", Does: "search with the corrected filter", Hint: "correct", Act: s.correct}
	}
	keys = append(keys, count, ui.Key{Keys: "w", Does: "save these records as lines of JSON", Not: none, Act: s.save})
	switch {
	case s.searching():
		keys = append([]ui.Key{s.stopKey()}, keys...)
	case s.text != "":
		keys = append(keys, ui.Key{Keys: "esc", Does: "go back", Task: ui.Navigating, Act: func() []ui.Request { return []ui.Request{ui.Back{}} }})
	}
	return s.table.With(keys)
}

func (s *Search) correct() []ui.Request {
	s.text = s.correction
	s.scope.Filter = s.correction
	return s.Refresh()
}

func (s *Search) save() []ui.Request {
	if len(s.found) == 0 {
		return []ui.Request{ui.Toast{Text: "There are no records to save yet."}}
	}
	return []ui.Request{contract.SaveRecords{Name: "search.jsonl", Only: slices.Clone(s.found)}}
}

// Title implements contract.Screen.
func (s *Search) Title(f contract.Frame) (left, right ui.Line) {
	if r := s.opened; r != nil {
		return ui.Line{}.Dim("Records > ").Strong(r.Topic).Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset)), nil
	}
	right = s.state()
	switch {
	case !s.started:
	case s.scope.Filter == "":
		right = right.Gap(3).Text(human.Count(int64(len(s.found)))).Dim(" here")
	case s.progress.Begins || len(s.found) == 0:
		right = right.Gap(3).Text(human.Count(int64(len(s.found)))).Dim(" found")
	default:
		right = right.Gap(3).Dim("newest ").Text(human.Count(int64(len(s.found))))
	}
	return s.heading(f.Names, "Records > ", s.text, f.Width-right.Width()), right
}

// View implements contract.Screen.
func (s *Search) View(f contract.Frame) string {
	if s.opened != nil {
		if s.lines == nil || s.width != f.Width {
			filters, _ := filter.Parse(s.scope.Filter) // it was checked before the search
			s.lines = page{record: s.opened, raw: s.raw, width: f.Width, filters: filters}.whole(f.Data)
			s.width = f.Width
		}
		return ui.Lines(f.Theme, f.Width, f.Height, s.lines[min(s.scroll, max(len(s.lines)-f.Height, 0)):]...)
	}
	p := &panes.Sheet{Frame: f}
	p.Note(themes.Warn, cmp.Or(s.filterError, s.problem, s.progress.Problem))
	if limits := describeRange(f.Data, s.scope); limits != nil {
		p.Indented(limits)
	}
	switch f.Height = p.Left(); {
	case f.Height < 2:
	case len(s.found) == 0:
		p.Draw(ui.Note(f.Area(), themes.Dim, s.empty()))
	default:
		p.Draw(s.table.View(f.Area()))
	}
	return p.String()
}

func (s *Search) empty() string {
	switch {
	case !s.started:
		return ui.Keyed("Press {/} and type what you are looking for, such as the id of an order. Enter searches ") +
			s.scope.Title() + ", the newest records first."
	case s.problem != "":
		return ui.Keyed("The search has failed. Press {r} to try again.")
	case s.searching():
		return "No match yet. Press esc to stop the search."
	case !s.progress.Live:
		return ui.Keyed("No match before the search was stopped. Press {r} to start it again.")
	case s.running && s.correction == "":
		return describeMiss(s.progress.Skipped, "") + " New matches will appear here."
	}
	return describeMiss(s.progress.Skipped, s.correction)
}
