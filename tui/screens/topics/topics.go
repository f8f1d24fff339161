// Package topics is the list of all topics.
//
// There is one row for each topic: partitions, replication, problems, records, size and rate. The worst come first. A second view
// has the same topics as a tree of their names' parts. The list keeps the filter and the marks for both.
//
// Like all screens, it runs on the root model's goroutine.
package topics

import (
	"errors"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/operate"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen is the list of topics.
type Screen struct {
	data     contract.Data
	table    ui.Table
	tree     *tree // nil in the list
	rows     []made
	spare    spare
	usage    usage
	hot      map[string]bool
	cleanups cleanups
	hidden   int    // the number of internal topics that are not shown
	internal bool   // internal topics are shown
	rested   string // the selected topic at the last update, so that moving the cursor requests nothing
	pick     bool   // the user chooses a topic to read its records
	seeker   seeker
	stored   contract.Layout
	faults   bool // show only topics with problems

	sick         wording.SickReaders
	records      RecordsPane // may be nil
	showsRecords bool        // in the last frame

	isComparing bool // the configs for a comparison are requested
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Rawer
	contract.Tabular
	contract.Arranged
	contract.Visited
	contract.Refreshable
} = (*Screen)(nil)

// Pick returns the screen to choose a topic and read its records.
func Pick() *Screen {
	s := New()
	s.pick = true
	s.table.Empty = ui.Keyed("There are no topics with records to read yet. Press {n} to create the first one.")
	return s
}

// New returns the screen.
func New() *Screen {
	s := &Screen{table: ui.NewTable(fields.Columns()...)}
	s.table.Marks, s.table.Ranked = true, true
	s.table.OnSort = s.updateCleanup
	s.table.Empty = ui.Keyed("There are no topics yet. Press {n} to create the first one.")
	return s
}

// Interest implements contract.Interested. It needs the offsets and sizes of all topics.
// In a large cluster, it needs the visible topics first, and groups only after the user has asked for the unused topics.
func (s *Screen) Interest() interests.Interest {
	i := interests.Interest{AllOffsets: true, LogDirs: true}
	large := s.data.Snapshot != nil && s.data.Snapshot.Large()
	if large {
		i.Offsets = slices.DeleteFunc(s.shown().InView(), isBranch)
	}
	if seen := s.data.Snapshot; seen != nil && !s.showsRecords && seen.At.Sub(seen.Observed) < admin.PastWindow { // for the chart
		i.Past = s.rested
	}
	i.Groups = s.showsUsage()
	return i
}

// Enter implements contract.Visited.
func (s *Screen) Enter() []ui.Request {
	if !s.seeker.isEnabled {
		return nil
	}
	s.seeker = seeker{isEnabled: true, isActive: true}
	if s.usage.written != nil { // they may be a minute old
		s.usage = usage{}
	}
	return append(s.askUsage(), s.openLastWritten()...)
}

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request {
	s.table.Unpin()
	s.seeker.isActive = false
	s.isComparing = false
	return s.resetRecords()
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) {
	s.table.SetFilter(text)
	if s.tree != nil {
		clear(s.tree.foldedMatches)
		s.fillTree()
		s.reveal(s.table.Selection())
	}
}

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool {
	if s.tree != nil {
		s.tree.table.Unmark()
	}
	return s.table.Unmark()
}

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.shown().Selection() }

// shown returns the table of the current view.
func (s *Screen) shown() *ui.Table {
	if s.tree != nil {
		return &s.tree.table
	}
	return &s.table
}

// selectedTopic returns "" on a branch.
func (s *Screen) selectedTopic() string {
	if id := s.Selection(); !isBranch(id) {
		return id
	}
	return ""
}

// treeView is the name of the tree in a stored layout.
const treeView = "tree"

// Layout implements contract.Arranged. The choice of a topic to tail shares the layout, but not the filter.
func (s *Screen) Layout() contract.Layout {
	l := contract.Layout{Sort: []string{s.shown().Order()}, Filter: s.Filter()}
	if s.pick {
		l.Filter = s.stored.Filter
	}
	if s.tree != nil {
		l.View = treeView
	}
	return l
}

// Arrange implements contract.Arranged.
func (s *Screen) Arrange(l contract.Layout) {
	s.stored = l
	if !s.pick {
		s.SetFilter(l.Filter)
	}
	if l.View == treeView {
		s.tree = newTree()
	}
	if len(l.Sort) > 0 {
		s.shown().SortAs(l.Sort[0])
	}
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if s.data.Snapshot != nil {
		if t, ok := s.data.Snapshot.Topic(s.Selection()); ok {
			return t
		}
	}
	return nil
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request { return append(s.update(msg), s.openLastWritten()...) }

func (s *Screen) update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Selection:
		s.reveal(msg.Partition.Topic)
	case contract.Done:
		s.onDone(msg)
	case contract.Inspected:
		return s.onInspected(msg)
	case contract.Data:
		return slices.Concat(s.onData(msg), s.askCleanups(), s.sample())
	case contract.Batch:
		if s.records != nil {
			s.records.Take(msg)
		}
	}
	return nil
}

func (s *Screen) onDone(done contract.Done) {
	switch o := done.Action.(type) {
	case operate.CreateTopic:
		if done.Err == nil {
			s.reveal(o.Topic)
			s.shown().Expect(o.Topic)
		}
	case operate.AlterConfigs:
		s.cleanups.forget(operate.AlterTopics{Topics: []string{o.Topic}, Set: o.Set, Unset: o.Unset}, done.At.Add(done.Took))
		s.fill()
	case operate.AlterTopics:
		var changed []string
		if partial, isPartial := errors.AsType[*operate.TopicsError](done.Err); isPartial {
			changed = partial.Changed
		} else if done.Err == nil {
			changed = o.Topics
		}
		for _, name := range changed {
			s.table.SetMark(name, false)
		}
		s.cleanups.forget(o, done.At.Add(done.Took))
		s.fill()
	}
}

func (s *Screen) onInspected(answer contract.Inspected) []ui.Request {
	switch answer.Name {
	case lastWrites:
		s.usage.take(answer)
		s.fill()
	case cleanupRequest:
		return s.takeCleanups(answer)
	case compareRequest:
		return s.showComparison(answer)
	}
	return nil
}

func (s *Screen) onData(d contract.Data) []ui.Request {
	if d.Snapshot != nil && d.Snapshot.Bare {
		s.table.Empty = "No Kafka broker is registered in this ZooKeeper."
	}
	s.rested = s.selectedTopic()
	same := s.data.Snapshot != nil && d.Snapshot != nil && slices.Equal(s.data.Snapshot.Topics, d.Snapshot.Topics)
	same = same && s.data.Facts.AllWork() && d.Facts.AllWork() // a dead broker changes the state before the topic
	showed := s.showsUsage()
	s.data = d
	same = same && s.cleanups.isShown == s.showsCleanup()
	same = same && maps.Equal(s.hot, wording.FindHotSpots(&s.data).Topics)
	same = same && maps.EqualFunc(s.sick, wording.FindSickReaders(&s.data), maps.Equal)
	if same && len(s.rows) > 0 && !showed && !s.showsUsage() {
		s.shown().SetRows(s.shown().Rows(), d.Now, d.Page)
		return nil
	}
	s.fill()
	return s.askUsage()
}

// Chosen implements contract.Chooser.
// It returns the marked topics, or else those of the selected row.
func (s *Screen) Chosen() []string {
	if s.tree == nil || s.table.Marked() > 0 {
		return s.table.Chosen()
	}
	return s.tree.topicsOf(s.Selection())
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = s.table.Heading("Topics")
	if s.pick {
		left = s.table.Heading("Topics to tail")
	}
	if f.Snapshot == nil {
		return left, nil
	}
	if age := f.Stale(f.Snapshot.TopicsAt); age > 0 {
		right = ui.Styled(themes.Warn, human.Old(age))
	}
	switch {
	case s.faults:
		right = ui.Styled(themes.Accent, "problems only")
	case s.hidden > 0 && right == nil:
		right = ui.Styled(themes.Faint, human.Plural(s.hidden, "internal topic")+" hidden")
	}

	if s.pick { // v types a name there
		return left, right
	}
	views := panes.Views(0, "List", "Tree")
	if s.tree != nil {
		views = panes.Views(1, "List", "Tree")
	}
	return left, ui.FirstFitting(f.Width-left.Width()-2*ui.Margin, slices.Concat(right.Gap(3*min(len(right), 1)), views), right)
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	s.showsRecords = false
	switch snap := f.Snapshot; {
	case snap == nil:
		return panes.Notice(f, s, themes.Dim, "Asking the brokers for their topics.")
	case snap.Problem != "" && len(snap.Topics) == 0:
		return panes.Notice(f, s, themes.Bad, wording.Trouble(snap))
	}
	if why := f.Snapshot.Unread[admin.UnreadTopics]; why != "" && len(f.Snapshot.Topics) == 0 {
		return panes.Notice(f, s, themes.Warn, "No topics are shown: "+why+".")
	}
	_, all := s.table.Counts()
	if s.faults && all == 0 {
		visible := wording.Visible(f.Snapshot, admin.HiddenTopics)
		return panes.Notice(f, s, themes.Good, ui.Keyed("No "+visible+"topic has problems. Press {F} to see all."))
	}
	if why := wording.NoneVisible(f.Snapshot, admin.HiddenTopics); why != "" && all == 0 {
		return panes.Notice(f, s, themes.Warn, why)
	}
	if notice := s.seekerNotice(); notice != "" {
		return panes.Notice(f, s, themes.Dim, notice)
	}
	list := panes.List{Pane: panes.MainPane(f, s), Table: s.shown(), Detail: s.detail}
	if s.tree != nil {
		s.tree.noteSelection(f.Selected)
		if len(s.tree.topics) == 0 { // the list knows why
			list.Table = &s.table
		}
	}
	if s.pick {
		where := "all topics"
		if s.table.Marked() > 0 {
			where = "the marked topics"
		}
		find := ui.Hint("*", "finds a record in "+where)
		hints := slices.Concat(find.Gap(3), ui.Hint("space", "marks topics").Gap(3), ui.Hint("enter", "tails them"))
		list.Pane.Footer = ui.FirstFitting(f.Width-ui.Margin-1, hints, find)
	}
	if s.usage.wanted && f.Height > 12 {
		list.Above = []ui.Line{ui.Styled(themes.Warn, s.usage.note)}
	}
	list.Above = append(list.Above, wording.PartialList(f.Snapshot, admin.HiddenTopics)...)
	list.Below = s.costLines(f)
	return list.Draw(f)
}
