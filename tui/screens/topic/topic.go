// Package topic is the screen of one topic: its partitions, its configs, and the groups that read it.
//
// The configs are read when the user opens them, and again after each change. Fault keys act on the broker of the selected replica.
//
// Like all screens, it runs on the root model's goroutine.
package topic

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/verdict"
	"kdrill/cluster/measure"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// The tabs.
const (
	onPartitions = iota
	onConfigs
	onGroups
	tabs
)

var tabNames = [tabs]string{"Partitions", "Configs", "Groups"}

// Screen is one topic.
type Screen struct {
	configsAt time.Time // of the last answer; zero while one is awaited

	name       string
	data       contract.Data
	partitions ui.Table
	configs    ui.Table
	groups     ui.Table
	entries    []kclient.ConfigEntry
	tab        int
	loaded     bool
	err        error

	grid     grid
	cursor   cursor
	isPlaced bool // the first selected partition is decided
	writes   writes
	leaders  map[int32]int32 // the last known one of each partition
	readers  []*admin.Group
	sick     map[int32]wording.SickReader
	events   []admin.Event
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Answering
	contract.Loader
	contract.Carrier
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Marker
	contract.Chooser
	contract.Copier
	contract.Rawer
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen of a topic.
func New(name string) *Screen {
	s := &Screen{name: name, cursor: cursor{partition: -1}, leaders: map[int32]int32{}, partitions: ui.NewTable(), configs: ui.NewTable(
		ui.Column{Title: "config", Kind: tabular.Name, Min: 28},
		ui.Column{Title: "value", Min: 12, Fill: true},
		ui.Column{Title: "set by", Priority: 1, Min: 7},
	), groups: newGroups()}
	s.partitions.Marks = true
	s.partitions.Cells = s
	s.configs.Empty = "Asking a broker for the configs."
	return s
}

// Interest implements contract.Interested. It needs the offsets and sizes of the topic, and the groups.
func (s *Screen) Interest() interests.Interest {
	return interests.Interest{Offsets: []string{s.name}, LogDirs: true, Groups: true, Replicas: s.inView(), Past: s.name}
}

// IsLoading implements contract.Loader. A new topic, and then its offsets, appear some moments after its screen.
func (s *Screen) IsLoading(key string) bool {
	switch {
	case key == "t" || key == "p" || key == "v":
		return false
	case key == "W":
		return verbs.MayBeEmpty(&s.data, s.name)
	case s.tab == onConfigs:
		return !s.loaded
	}
	return s.topic() == nil
}

// inView returns the partitions on the screen. Their order does not depend on the rows, because a new interest causes a refresh.
func (s *Screen) inView() (all []admin.TopicPartition) {
	if s.tab != onPartitions {
		return nil
	}
	for _, id := range slices.Sorted(slices.Values(s.partitions.InView())) {
		if p := s.partition(id); p != nil {
			all = append(all, s.at(p))
		}
	}
	return all
}

func (s *Screen) at(p *admin.Partition) admin.TopicPartition {
	return admin.TopicPartition{Topic: s.name, Partition: p.ID}
}

func (s *Screen) table() *ui.Table {
	return [tabs]*ui.Table{&s.partitions, &s.configs, &s.groups}[s.tab]
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.partitions, &s.configs, &s.groups} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table().Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table().SetFilter(text) }

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool { return s.table().Unmark() }

// Selection implements contract.Selector.
func (s *Screen) Selection() string {
	id := s.table().Selection()
	if s.tab != onPartitions || id == "" {
		return id
	}
	return s.name + "/" + id
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if e, ok := s.entry(s.configs.Selection()); s.tab == onConfigs && ok {
		return e
	}
	if p := s.selected(); p != nil && s.tab == onPartitions {
		return p
	}
	if s.tab == onGroups && s.data.Snapshot != nil {
		if g, ok := s.data.Snapshot.Group(s.groups.Selection()); ok {
			return g
		}
	}
	return nil
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		s.anchorCursor()
		s.data = msg
		s.fill()
		return s.refreshConfigs()
	case contract.Reopened:
		s.tab, s.isPlaced = onPartitions, false
	case contract.Selection:
		s.adopt(msg)
	case contract.Configs:
		if msg.Topic == s.name {
			s.entries, s.err, s.loaded = msg.Entries, msg.Err, true
			s.configsAt = s.data.Now
			s.fillConfigs()
		}
	case contract.Done:
		if s.loaded {
			return []ui.Request{contract.ReadConfigs{Topic: s.name}}
		}
	}
	return nil
}

// readAgain is the least time between two requests for the configs.
const readAgain = 5 * time.Second

// refreshConfigs reads the shown configs again, some seconds after the last answer.
func (s *Screen) refreshConfigs() []ui.Request {
	if s.tab != onConfigs || s.configsAt.IsZero() || s.data.Now.Sub(s.configsAt) < readAgain {
		return nil
	}
	s.configsAt = time.Time{}
	return []ui.Request{contract.ReadConfigs{Topic: s.name}}
}

// topic returns the latest state, nil if it is unknown.
func (s *Screen) topic() *admin.Topic {
	if s.data.Snapshot == nil {
		return nil
	}
	t, ok := s.data.Snapshot.Topic(s.name)
	if !ok {
		return nil
	}
	return t
}

func (s *Screen) fill() {
	t := s.topic()
	if t == nil {
		return
	}
	for i := range t.Partitions {
		if p := &t.Partitions[i]; !p.Offline() {
			s.leaders[p.ID] = p.Leader
		}
	}
	s.readers = s.findReaders()
	s.sick = wording.FindSickReaders(&s.data)[s.name]
	s.events = s.ownEvents()
	s.grid = gridOf(t)
	s.writes.sample(&s.data, s.inView())
	fields := s.fields(&s.data, t)
	s.partitions.ChangeColumns(fields.Columns())
	s.partitions.SetRows(s.rowsOf(fields, &s.data, t), s.data.Now, s.data.Page)
	s.placeCursor(t)
	s.groups.Empty = wording.NoReaders(s.data.Snapshot)
	s.groups.SetRows(wording.Readers(s.data, s.name), s.data.Now, s.data.Page)
}

func (s *Screen) fillConfigs() {
	slices.SortStableFunc(s.entries, func(a, b kclient.ConfigEntry) int { return s.order(a) - s.order(b) })
	rows := make([]ui.Row, len(s.entries))
	for i, e := range s.entries {
		name, value := themes.Text, themes.Strong
		if measure.IsMark(s.name, e.Name, e.Value) {
			e.Source = "test mark"
		}
		if s.order(e) > 0 {
			name, value = themes.Dim, themes.Dim
		}
		rows[i] = ui.Row{ID: e.Name, Cells: []ui.Cell{
			{Text: e.Name, Role: name},
			{Text: e.Words(), Role: value},
			{Text: e.Source, Role: themes.Dim},
		}}
	}
	s.configs.SetRows(rows, s.data.Now, s.data.Page)
}

// order sorts the configs: those that the topic sets come first.
func (s *Screen) order(e kclient.ConfigEntry) int {
	if e.Default || measure.IsMark(s.name, e.Name, e.Value) {
		return 1
	}
	return 0
}

func (s *Screen) meaning(d *panes.Detail) {
	e, _ := s.entry(s.configs.Selection())
	d.Text(ui.Titled(e.Name), panes.WidePane, func(p *panes.Sheet) {
		p.Fact("value", e.Value, themes.Text)
		p.Note(themes.Dim, e.Doc)
	})
}

// Keys implements contract.Screen. The keys act on the topic, and on the selected partition or config.
func (s *Screen) Keys() []ui.Key {
	next := func() []ui.Request { return s.turn(1) }
	keys := []ui.Key{
		{Keys: "v right", Does: "switch between partitions, configs and groups", Label: "partitions, configs or groups", Act: next},
		{
			Keys: "left", Does: "show groups, configs or partitions", Task: ui.Navigating,
			Act: func() []ui.Request { return s.turn(tabs - 1) },
		},
	}
	switch s.tab {
	case onPartitions:
		keys[0].Keys = "v"
		keys[1] = ui.Key{Keys: "e", Does: "show and change its configs", Task: ui.Changing, Act: next}
		keys = slices.Concat(s.replicaKeys(), s.clientKeys(), keys, s.partitionKeys())
	case onConfigs:
		keys = append(keys, s.configKeys()...)
	case onGroups:
		keys = append(keys, s.groupKeys()...)
	}
	writes := s.data.Access.NoWrites
	keys = append(keys,
		ui.Key{
			Keys: "t", Does: "tail its records", Label: "tail the topic", Hint: "tail",
			Act: func() []ui.Request { return s.Selected().Open(contract.RecordsScreen, s.name) },
		},
		contract.Scope{Topics: []string{s.name}}.CountKey(""),
		verbs.MeasureKey(s.data, s.name, ""),
		ui.Key{
			Keys: "p", Does: "produce one record", Task: ui.Changing, Hint: "produce",
			Not: writes, Act: s.produce,
		},
		ui.Key{Keys: "n", Does: "create a topic", Task: ui.Changing, Not: writes, Act: func() []ui.Request { return ask.NewTopic(s.data) }},
		ui.Key{
			Does: "show who writes to it: producers and open transactions", Label: "show its producers",
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.ProducersScreen, Arg: s.name}} },
		},
		ui.Key{
			Does: "show its access rules",
			Act:  func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.TopicACLsScreen, Arg: s.name}} },
		},
		ui.Key{Does: "add partitions", Task: ui.Changing, Not: writes, Act: func() []ui.Request {
			return ask.AddPartitions(s.data, s.name)
		}},
		ui.Key{
			Keys: "D", Does: "delete the topic", Task: ui.Changing, Not: writes,
			Act: func() []ui.Request { return verbs.DropTopics([]string{s.name}) },
		},
	)
	if s.data.Snapshot != nil {
		keys = append(keys, verbs.ConnectorKeys(s.data, verdict.ConnectorsOf(s.data.Snapshot, s.name)...)...)
	}
	keys = s.table().With(append(keys, ask.TopicKeys(s.data, []string{s.name})...))
	if s.topic() == nil {
		return ui.WithoutHints(keys) // they still work, because a new topic may be missing from the snapshot
	}
	return keys
}

// produce writes to a partition that the user has chosen, or that a fault has hit. Otherwise the key of the record chooses one.
func (s *Screen) produce() []ui.Request {
	at := s.Selected().Partition
	if at.Topic != "" && (s.partitions.WasMoved() || s.data.IsImpaired(at)) {
		return ask.NewRecordIn(s.data, at, false)
	}
	return ask.NewRecord(s.data, s.name)
}

func (s *Screen) turn(by int) []ui.Request {
	s.tab = (s.tab + by) % tabs
	if s.tab == onConfigs && !s.loaded {
		return []ui.Request{contract.ReadConfigs{Topic: s.name}}
	}
	return nil
}

func (s *Screen) partitionKeys() []ui.Key {
	none, writes := "", s.data.Access.NoWrites
	switch p := s.selected(); {
	case p == nil:
		none = "no partition is selected"
		writes = cmp.Or(writes, none)
	case p.Offline():
		none = s.Selection() + " has no leader"
	}
	return []ui.Key{
		{Keys: "enter", Does: "tail the records of the partition", Label: "tail the partition", Not: none, Act: func() []ui.Request {
			return s.Selected().Open(contract.RecordsScreen, s.Selection())
		}},
		{
			Keys: "E", Does: "elect the preferred leader of the partition, or of the marked ones", Task: ui.Rehearsing, Not: writes,
			Act: func() []ui.Request { return verbs.AskElect(s.chosen()) },
		},
		{
			Does: "elect a leader that is not in sync; this loses records", Label: "elect an unclean leader", Task: ui.Rehearsing,
			Not: writes,
			Act: func() []ui.Request { return verbs.AskElectUnclean(s.chosen()) },
		},
		{Keys: "m", Does: "move replicas to other brokers", Task: ui.Changing, Not: writes, Act: s.move},
	}
}

// Chosen implements contract.Chooser.
func (s *Screen) Chosen() []string {
	names := s.table().Chosen()
	for i := range names {
		if s.tab == onPartitions {
			names[i] = s.name + "/" + names[i]
		}
	}
	return names
}

// chosen returns the marked partitions, or the selected one.
func (s *Screen) chosen() (all []admin.TopicPartition) {
	for _, name := range s.Chosen() {
		if at, ok := admin.ParsePartition(name); ok {
			all = append(all, at)
		}
	}
	return all
}

func (s *Screen) move() []ui.Request {
	all := s.chosen()
	if len(all) == 1 {
		return ask.MovePartition(s.data, all[0])
	}
	ids := make([]int32, len(all))
	for i, at := range all {
		ids[i] = at.Partition
	}
	return ask.MoveTopics(s.data, []string{s.name}, ids)
}

func (s *Screen) selected() *admin.Partition { return s.partition(s.partitions.Selection()) }

func (s *Screen) partition(id string) *admin.Partition {
	n, err := strconv.ParseInt(id, 10, 32)
	if err != nil || s.data.Snapshot == nil {
		return nil
	}
	p, _ := s.data.Snapshot.Partition(admin.TopicPartition{Topic: s.name, Partition: int32(n)})
	return p
}
