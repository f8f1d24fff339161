// Package overview is the first screen of the console: the brokers, a time axis, leaders and ISRs, the lag, and what needs attention.
//
// One list has the focus: findings, nodes, states of partitions, groups or topics. The nodes of a small cluster are drawn as cards. Update
// fills the lists from the console's data, and View draws them in places that no fault moves.
//
// Like all screens, it runs on the root model's goroutine.
package overview

import (
	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/interests"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// pane names a list that can have the focus.
type pane int

const (
	findingsPane pane = iota
	nodesPane
	partitionsPane
	groupsPane
	topicsPane
	absencesPane
	paneCount
)

// Screen is the overview.
type Screen struct {
	data         contract.Data
	chosen       pane // see [Screen.focus]
	hasChosen    bool
	choice       int // the answer under the cursor, while a drill asks
	attention    attention
	nodes        list
	partitions   list   // a row for each answer, and for each state that partitions are in
	groups       list   // the worst
	topics       list   // the busiest
	absences     list   // one row, if brokers led nothing before the console opened
	defaultTopic string // for the keys that write; empty if the user has no topic

	brokers, voters, clients []contract.Node // the rows of nodes

	ownTopics     int // that are not internal
	traffic       topicCounts
	readers       groupCounts
	hasLongTopics bool
	longestGroup  int
	groupRanks    wording.SteadyRanks
	cardTopics    []*admin.Topic
	writeRate     float64 // the sum of the topics' rates, which stand below it
	readRate      string  // it lasts as long as snapshots share their groups
	canElect      bool    // an election would undo the moves of leaders in the story
	states        failover.States
	leaders       leadersByBroker
	hot           wording.HotSpots
	changes       []diff.Change
	waves         []diff.Wave // the same changes, folded
	folding       diff.Waves
	earlier       []string // a line for each absence before the console
	hasLookedBack bool
	usage         ui.Line // the disk and the memory that all nodes use
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Rawer
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	partitions := list{table: ui.NewTable(ui.Column{})}
	absences := list{table: ui.NewTable(ui.Column{})}
	return &Screen{
		attention: newAttention(), nodes: newNodes(), partitions: partitions, groups: newGroups(), topics: newTopics(), absences: absences,
	}
}

// Interest implements contract.Interested. It needs the lag of all groups, the rates of all topics, and the sizes. The findings read
// the last two every few seconds. That is enough without cards, unless the cluster is so large that they need many turns.
func (s *Screen) Interest() interests.Interest {
	isCovered := s.ownTopics > mostCardTopics && s.data.Snapshot.PartitionCount() <= admin.EndsInFewTurns
	return interests.Interest{AllOffsets: !isCovered, Groups: true, LogDirs: !isCovered}
}

func (s *Screen) list(p pane) *list {
	return [paneCount]*list{&s.attention.list, &s.nodes, &s.partitions, &s.groups, &s.topics, &s.absences}[p]
}

// focus returns the pane with the cursor. Until the user chooses another one, it is on the findings if one is urgent, and
// there is no fault.
func (s *Screen) focus() pane {
	switch {
	case s.data.ShownDrill() != nil:
		return nodesPane
	case s.attention.fillsScreen():
		return findingsPane
	case !s.canFocus(s.chosen), !s.hasChosen && (s.data.Facts.HasFaults() || len(s.attention.trouble) == 0):
		return nodesPane
	}
	return s.chosen
}

// canFocus reports whether a list is on the screen, and has rows.
func (s *Screen) canFocus(p pane) bool {
	return s.list(p).length() > 0 && (p != topicsPane || !s.hasFailover()) && (p != absencesPane || len(s.changes) == 0)
}

// finding returns the worst finding in the row with the cursor, or nil.
func (s *Screen) finding() *admin.Finding {
	if all := s.attention.selected(); len(all) > 0 && s.focus() == findingsPane {
		return all[0]
	}
	return nil
}

// Selection implements contract.Selector.
func (s *Screen) Selection() string {
	if f := s.finding(); f != nil {
		return f.Subject
	}
	return s.list(s.focus()).table.Selection()
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	name := s.Selection()
	switch focus := s.focus(); {
	case name == "", focus == partitionsPane, focus == absencesPane:
		return nil
	case focus == findingsPane:
		return s.finding()
	case focus == groupsPane:
		g, _ := s.data.Snapshot.Group(name)
		return g
	case focus == topicsPane:
		t, _ := s.data.Snapshot.Topic(name)
		return t
	}
	return contract.RawNode(s.data, name)
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.attention.table.Filter() }

// SetFilter implements contract.Filterable. A filter opens the full list of findings.
func (s *Screen) SetFilter(text string) {
	s.attention.table.SetFilter(text)
	s.attention.fill(s.data)
}

// Unmark implements contract.Marker, so that esc closes the full list after its filter.
func (s *Screen) Unmark() bool {
	if !s.attention.full || s.Filter() != "" {
		return false
	}
	s.toggleFullList()
	return true
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	if faults, ok := msg.(contract.Faults); ok && faults.Searched != nil {
		s.fillAbsences(faults)
	}
	d, ok := msg.(contract.Data)
	if !ok {
		s.attention.record.update(msg)
		return nil
	}
	if s.data.Snapshot == nil {
		s.nodes.table.Renew() // the first snapshot is no change
	}
	if d.Drill != s.data.Drill {
		s.choice = 0
	}
	s.hot = wording.FindHotSpots(&d)
	s.attention.fill(d)
	s.fillGroups(d)
	s.fillTopics(d)
	if d.Snapshot != s.data.Snapshot || !panes.SameEvents(s.data.Events, d.Events) || !showSameMoment(&d, &s.data) {
		s.leaders = countLeaders(&d)
	}
	s.fillNodes(d)
	if !panes.SameEvents(s.data.Events, d.Events) {
		s.changes = diff.Changes(d.Events, mostChanges)
		s.waves = s.folding.Of(d.Events, d.Snapshot)
	}
	s.data = d
	s.fillStates()
	s.canElect = s.electsFormerLeader(&d)
	return append(s.readRecord(), s.lookBack()...)
}

func showSameMoment(a, b *contract.Data) bool {
	return a.Facts.Begin().Equal(b.Facts.Begin()) && a.Facts.IsOfStep() == b.Facts.IsOfStep()
}
