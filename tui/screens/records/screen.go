package records

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/interests"
	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/detail"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/lanes"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

// Screen reads one topic, or several. It passes messages and keys to its parts, and arranges their panes.
type Screen struct {
	data   contract.Data
	hidden bool // another screen is open
	focus  focus

	session *session.Session // a restart replaces it
	filter  filterBar
	list    list
	detail  detail.Detail

	lanes  lanes.Lanes
	strip  strip
	values distribution

	groups      groups
	deadLetters deadLetters
	target      target
	named       namedRecord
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
	source, start := parseName(name)
	s := &Screen{session: session.New(source, start), list: newList(), target: target{partition: noTarget}}
	if start.Kind == records.StartOffset {
		s.named = namedRecord{offset: &start.Offset, wanted: &start.Offset}
	}
	if contract.IsScope(name) {
		s.SetFilter(source.Scope.Filter)
	}
	return s
}

// parseName returns what the screen of a name reads first.
func parseName(name string) (session.Source, records.Start) {
	source, start := session.Source{Name: name}, session.LastOnes(100)
	if contract.IsScope(name) {
		source.Scope = contract.ParseScope(name)
		if len(source.Scope.Topics) == 1 {
			source.Topic, source.Partitions = cutPartition(source.Scope.Topics[0])
		}
		return source, start
	}

	place, position, _ := strings.Cut(name, "@")
	source.Topic, source.Partitions = cutPartition(place)
	_, source.Group = contract.CutGroup(name)
	if offset, err := strconv.ParseInt(position, 10, 64); err == nil && source.Partitions != nil {
		start = records.Start{Kind: records.StartOffset, Offset: offset}
	}
	return source, start
}

// cutPartition splits "topic/partition". It returns no partition for a topic alone.
func cutPartition(name string) (topic string, partitions []int32) {
	if i := strings.LastIndexByte(name, '/'); i >= 0 {
		if p, err := strconv.ParseInt(name[i+1:], 10, 32); err == nil {
			return name[:i], []int32{int32(p)}
		}
	}
	return name, nil
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.data, s.list.page, s.groups = msg, max(msg.Page, 1), groups{}
		s.list.events.take(s.session, &s.data)
		return slices.Concat(s.trackCommit(), s.readStripOnce(), s.settleTransactions())
	case contract.Selection:
		return s.takeSelection(msg)
	case contract.Reopened:
		return s.reopen()
	case contract.Done:
		if s.deadLetters.noteSent(msg, s.session.Topic, &s.data) {
			s.Unmark()
		}
		noteResent(s.session, msg)
		return s.updateLatest(msg)
	case contract.Batch:
		return s.takeBatch(msg)
	}
	return nil
}

// takeSelection takes the selection of the previous screen.
func (s *Screen) takeSelection(chosen contract.Selection) []ui.Request {
	s.target.take(chosen, s.session, &s.list, s.data.Snapshot)

	// The user has opened this tail from its group before, and may have searched or changed the partition since.
	// Opening it again asks for the commit again.
	if s.session.Group != "" && s.session.Window.To != nil {
		first, _ := parseName(s.session.Name)
		source := s.session.Source
		source.Partitions = first.Partitions
		s.SetFilter("")
		return s.startAtCommit(source)
	}
	s.named.isInList = chosen.IsInList
	return nil
}

// takeBatch passes a batch to the part whose tail has sent it.
func (s *Screen) takeBatch(b contract.Batch) []ui.Request {
	switch {
	case b.Name == stripName(s.session):
		s.strip.add(b, s.list.selected())
		return nil
	case b.Name != s.session.Name:
		s.session.Transactions.Take(b, s.data.Now)
		return s.settleTransactions()
	case s.session.Latest:
		s.addLatest(b)
		return nil
	case s.session.ReadsNewest():
		return append(s.addNewest(b), s.settleTransactions()...)
	case b.Epochs.IsOfOtherTopic(s.session.Epochs):
		return s.readNewTopic(b.Epochs)
	}
	return slices.Concat(s.addAndExamine(b), s.readStripOnce(), s.settleTransactions())
}

// Selection implements contract.Selector. It returns the value of the record.
func (s *Screen) Selection() string {
	if r := s.list.selected(); r != nil {
		return string(records.Head(r.ValueAs.Of(r.Value), entry.MaxShown))
	}
	return ""
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if r := s.list.selected(); r != nil {
		return r
	}
	return nil
}

// Interest implements contract.Interested. The title shows the topic's write rate. Only an open record asks for the groups.
func (s *Screen) Interest() interests.Interest {
	if s.session.Topic == "" {
		return interests.Interest{Groups: s.detail.IsOpen()}
	}
	return interests.Interest{Offsets: []string{s.session.Topic}, Groups: s.detail.IsOpen()}
}
