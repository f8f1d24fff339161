package records

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/interests"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Screen reads one topic, or several.
type Screen struct {
	name       string // the subject: see [New]
	topic      string // empty for several
	several    several
	partitions []int32 // the partition, nil for all
	group      string  // from which the tail was opened
	data       contract.Data
	groups     map[string]topicGroups // cached for the data
	start      records.Start
	startNote  string // why reading started at another offset than requested
	detour     detour
	stream     stream
	continues  bool // the tail began at the end of the window
	readsNew   bool // the tail has read all existing records
	window     window
	lost       lost
	events     events
	arrivals   arrivals
	laneTime   time.Duration // the length of the lanes in the last frame

	epochs       records.Epochs // of the last batch, also after a restart
	transactions transactions

	target     int32  // the partition for faults while the list follows
	chosenNode string // on the previous screen

	text           string // the typed filter
	filter         filter.List
	filterError    string         // what is wrong with the filter
	restored       string         // the filter of the last time, empty after the user has changed it
	searchedFilter string         // the filter of the records in the window
	found          int64          // matching records
	counted        map[int32]span // offsets already included in found
	searchedBefore int64          // offsets that earlier tails have searched
	rows           []*records.Record
	hiddenProbes   int      // in the window
	follow         bool     // the latest record is selected, and new ones move the others up
	chosen         identity // the selected record while follow is off
	tracksCommit   bool     // the cursor moves with the commits of the group
	waiting        int      // new rows since follow was switched off

	topicWidth      int
	pendingWidth    int
	keyWidth        int // the widest key in cells
	numericKeyWidth int
	offsetWidth     int
	lineWidth       int // the longest of the first values, in bytes

	schema       records.Schema // the last choice of the user
	schemaChosen bool           // the next tail applies it

	marks          map[identity]bool
	marked         map[identity]records.Record // they may have left the window
	columns        []records.Expr
	cells          map[identity][]records.Column // cached columns
	excerpts       map[identity]ui.Line          // cached matches of the filter
	columnsProblem string                        // why some columns are empty

	shape      shape
	grid       grid // of the last frame
	field      int  // the selected column, 0 for the key
	rawRows    bool // the list shows values instead of fields
	showsSizes bool
	latest     bool   // the list has the latest value of each key
	chosenKey  []byte // is selected when the latest values have been read again
	focus      focus
	values     distribution
	strip      strip

	pausedAt   records.Place   // the end of the window when follow was switched off
	skipped    records.Skipped // by a search without a match
	correction string          // the likely filter, after a search without a match

	hasDeadLetters bool
	sampled        bool                // older ones were read to count their causes
	interrupted    operate.CopyRecords // continues sending them back
	sentNote       string
	sentAt         string // the time of the last run, empty before the first one
	wanted         *int64 // the offset to open as soon as it is read
	named          *int64 // the offset in the name
	isInList       bool   // that record is only selected

	open         bool // the selected record is open
	scroll       int  // its first line
	raw          bool
	unfolded     bool
	cachedLayout layout
	page         int
	hidden       bool // another screen is open

	progress records.Progress
	problem  string // why reading ended
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Answering
	contract.Carrier
	contract.Filterable
	contract.Searcher
	contract.Ranged
	contract.Refreshable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Rawer
	contract.Visited
	contract.Arranged
} = (*Screen)(nil)

// focus is the pane that gets the keys.
type focus int

const (
	onList focus = iota
	onValues
	onStrip
)

// New returns the screen of "topic" or "topic/partition", which starts with the latest records, of "topic/partition@offset", or of the text
// of a [contract.Scope] or of [contract.AsReadBy].
func New(name string) *Screen {
	if contract.IsScope(name) {
		return newForScope(name)
	}
	place, position, _ := strings.Cut(name, "@")
	s := newTail(place)
	s.name = name
	_, s.group = contract.CutGroup(name)
	if offset, err := strconv.ParseInt(position, 10, 64); err == nil && s.partitions != nil {
		s.start = records.Start{Kind: records.StartOffset, Offset: offset}
		s.wanted, s.named = &offset, &offset
	}
	return s
}

func newTail(name string) *Screen {
	topic, only := name, []int32(nil)
	if i := strings.LastIndexByte(name, '/'); i >= 0 {
		if p, err := strconv.ParseInt(name[i+1:], 10, 32); err == nil {
			topic, only = name[:i], []int32{int32(p)}
		}
	}
	return &Screen{topic: topic, partitions: only, start: lastOnes(100), follow: true, page: 20, target: noTarget}
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data, s.page, s.groups = msg, max(msg.Page, 1), nil
		s.events.opened = cmp.Or(s.events.opened, msg.Now)
		if len(msg.Events) != s.events.read {
			s.noteEvents()
		}
		return slices.Concat(s.trackCommit(), s.readStripOnce(), s.settleTransactions())
	case contract.Selection:
		s.takeSelection(msg)
		if s.group != "" && s.window.to != nil { // the user has opened it again
			s.SetFilter("")
			s.setPartitions(New(s.name).partitions)
			return s.startAtCommit()
		}
		return s.selectNamed(msg)
	case contract.Done:
		s.noteSent(msg)
		s.noteResent(msg)
		return s.updateLatest(msg)
	case contract.Batch:
		switch {
		case msg.Name == s.stripName():
			s.addStrip(msg)
		case msg.Name != s.name:
			s.transactions.take(msg, s.data.Now)
			return s.settleTransactions()
		case s.latest:
			s.addLatest(msg)
		case s.readsNewest():
			return append(s.addNewest(msg), s.settleTransactions()...)
		case msg.Epochs.IsOfOtherTopic(s.epochs):
			s.epochs = msg.Epochs
			return s.readNewTopic()
		default:
			return slices.Concat(s.addAndExamine(msg), s.readStripOnce(), s.settleTransactions())
		}
	}
	return nil
}

// addAndExamine adds a batch, and updates everything that is derived from the records.
func (s *Screen) addAndExamine(b contract.Batch) []ui.Request {
	wasLive := s.progress.Live
	requests := s.add(b)
	s.advanceStrip(&b, wasLive)
	if len(b.Older)+len(b.Records) > 0 {
		s.recount(wasLive && len(b.Older) == 0)
	}
	s.openWanted()
	if r := s.selected(); r != nil && s.target == noTarget {
		s.target = r.Partition
	}
	if wasLive || !s.progress.Live {
		return requests
	}
	s.explainMiss()
	if s.hasDeadLetters && !s.sampled && len(requests) == 0 {
		s.sampled = true
		return s.loadSample()
	}
	return requests
}

// show lists the loaded records that match the typed filter. jq expressions may be slow, so they apply only when the user starts a search.
func (s *Screen) show() {
	s.rows = s.rows[:0:0]
	s.hiddenProbes = 0
	for i := 0; i < len(s.window.records) && !s.lost.isOnly; i++ {
		r := &s.window.records[i]
		if s.hides(r) {
			s.hiddenProbes++
		} else if s.text == s.searchedFilter || s.matchesQuickly(r) {
			s.rows = append(s.rows, r)
		}
	}
	s.rows = s.withLost(s.rows)
}

func (s *Screen) matchesQuickly(r *records.Record) bool {
	return !slices.ContainsFunc(s.filter, func(f filter.Filter) bool { return f.Quick() && !f.Match(r) })
}

// cursor returns the index of the selected row, -1 if there are none.
func (s *Screen) cursor() int {
	if s.follow {
		return len(s.rows) - 1
	}
	i := slices.IndexFunc(s.rows, func(r *records.Record) bool { return r.Offset == s.chosen.offset && identify(r) == s.chosen })
	return max(i, min(0, len(s.rows)-1))
}

func (s *Screen) selected() *records.Record {
	if i := s.cursor(); i >= 0 {
		return s.rows[i]
	}
	return nil
}

// choose selects a row, and reads more records near the ends of the window.
func (s *Screen) choose(to int) []ui.Request {
	s.tracksCommit = false
	if len(s.rows) == 0 {
		switch {
		case s.stream != still || !s.unfinished():
			return nil
		case s.window.to == nil, s.readsNewest():
			return s.restart(s.start)
		}
		return s.readNewer() // the search was stopped before it found anything
	}
	past := to >= len(s.rows)
	if past && s.stream == newer && s.progress.Live && !s.lost.isOnly {
		s.follow, s.waiting = true, 0
		return nil
	}
	to = min(max(to, 0), len(s.rows)-1)
	if s.follow {
		s.pausedAt = maps.Clone(s.window.to)
	}
	s.follow, s.chosen, s.scroll = false, identify(s.rows[to]), 0
	s.target = s.chosen.partition
	return s.more()
}

// move moves the cursor by rows, or scrolls an open record by lines.
func (s *Screen) move(by int) []ui.Request {
	if s.open {
		if s.cachedLayout.of.open {
			s.scroll = min(s.scroll, s.cachedLayout.hidden)
		}
		s.scroll = max(s.scroll+by, 0)
		return nil
	}
	if s.follow && by >= 0 {
		return nil
	}
	return s.choose(s.cursor() + by)
}

func (s *Screen) toggleFollow() []ui.Request {
	if s.latest {
		return s.toggleLatest()
	}
	if !s.follow {
		return s.newest()
	}
	return s.choose(len(s.rows) - 1)
}

func (s *Screen) enter() []ui.Request {
	if s.selected() == nil && s.correction != "" {
		return s.searchFor(s.correction)
	}
	if s.selected() == nil {
		return nil
	}
	s.open = true
	return s.choose(s.cursor()) // it stays selected when others arrive
}

// Selection implements contract.Selector. It returns the value of the record.
func (s *Screen) Selection() string {
	if r := s.selected(); r != nil {
		return string(records.Head(r.ValueAs.Of(r.Value), mostShown))
	}
	return ""
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if r := s.selected(); r != nil {
		return r
	}
	return nil
}

// Interest implements contract.Interested. The title shows the topic's write rate. Only an open record asks for the groups.
func (s *Screen) Interest() interests.Interest {
	if s.topic == "" {
		return interests.Interest{Groups: s.open}
	}
	return interests.Interest{Offsets: []string{s.topic}, Groups: s.open}
}
