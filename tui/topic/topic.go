// Package topic is the screen of one topic: its partitions, its configs, and the groups that read it.
//
// The configs are read when the user opens them, and again after each change. Fault keys act on the leader of the selected partition.
//
// Like all screens, it runs on the root model's goroutine.
package topic

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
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
	name       string
	data       parts.Data
	partitions ui.Table
	configs    ui.Table
	groups     ui.Table
	entries    []kclient.ConfigEntry
	tab        int
	asked      bool // the configs were requested
	loaded     bool
	err        error
	latest     latest
}

// New returns the screen of a topic.
func New(name string) *Screen {
	s := &Screen{name: name, partitions: ui.NewTable(
		ui.Column{Title: "#", Right: true, Min: 3},
		ui.Column{Title: "leader", Min: 20, Watch: true},
		ui.Column{Title: "epoch", Right: true, Priority: 5},
		ui.Column{Title: "replicas", Priority: 2},
		ui.Column{Title: "in sync", Min: 13, Watch: true},
		ui.Column{Title: "out", Min: 3},
		ui.Column{Title: "start", Right: true, Priority: 6},
		ui.Column{Title: "end", Right: true, Priority: 1},
		ui.Column{Title: "size", Right: true, Priority: 4, Min: 7},
		ui.Column{Title: "rate", Right: true, Priority: 7, Min: 6},
		ui.Column{Title: "lag", Right: true, Priority: 3, Min: 5},
	), configs: ui.NewTable(
		ui.Column{Title: "config", Min: 28},
		ui.Column{Title: "value", Min: 12, Fill: true},
		ui.Column{Title: "set by", Priority: 1, Min: 7},
	), groups: newGroups()}
	s.partitions.Marks = true
	s.configs.Empty = "Asking a broker for the configs."
	return s
}

// Interest implements parts.Interested. It needs the offsets and sizes of the topic, and the groups.
func (s *Screen) Interest() admin.Interest {
	return admin.Interest{Offsets: []string{s.name}, LogDirs: true, Groups: true}
}

func (s *Screen) table() *ui.Table {
	return [tabs]*ui.Table{&s.partitions, &s.configs, &s.groups}[s.tab]
}

// Tables implements parts.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.partitions, &s.configs, &s.groups} }

// Filter implements parts.Filterable.
func (s *Screen) Filter() string { return s.table().Filter() }

// SetFilter implements parts.Filterable.
func (s *Screen) SetFilter(text string) { s.table().SetFilter(text) }

// Unmark implements parts.Marker.
func (s *Screen) Unmark() bool { return s.table().Unmark() }

// Selection implements parts.Selector.
func (s *Screen) Selection() string {
	id := s.table().Selection()
	if s.tab != onPartitions || id == "" {
		return id
	}
	return s.name + "/" + id
}

// Raw implements parts.Rawer.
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

// Update implements parts.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case parts.Data:
		s.data = msg
		s.fill()
		return s.aside()
	case parts.Batch:
		if msg.Name == s.latestName() {
			s.latest.take(msg)
		}
	case parts.Configs:
		if msg.Topic == s.name {
			s.entries, s.err, s.loaded = msg.Entries, msg.Err, true
			s.fillConfigs()
		}
	case parts.Done:
		if s.loaded {
			return []ui.Request{parts.ReadConfigs{Topic: s.name}}
		}
	}
	return nil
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
	lags := s.lags()
	rows := make([]ui.Row, len(t.Partitions))
	for i := range t.Partitions {
		rows[i] = s.row(t, &t.Partitions[i], lags)
	}
	s.partitions.SetRows(rows, s.data.Now, s.data.Page)
	s.groups.Empty = parts.NoReaders(s.data.Snapshot)
	s.groups.SetRows(parts.Readers(s.data, s.name), s.data.Now, s.data.Page)
}

// lags returns the greatest lag of any group by partition.
func (s *Screen) lags() map[int32]int64 {
	lags := map[int32]int64{}
	for i := range s.data.Snapshot.Groups {
		for _, p := range s.data.Snapshot.Groups[i].Of(s.name) {
			if p.Lag >= 0 {
				if old, ok := lags[p.Partition]; !ok || p.Lag > old {
					lags[p.Partition] = p.Lag
				}
			}
		}
	}
	return lags
}

func (s *Screen) row(t *admin.Topic, p *admin.Partition, lags map[int32]int64) ui.Row {
	leader := ui.Cell{Text: admin.NodeName(p.Leader)}
	switch {
	case p.Offline():
		leader.Role = themes.Bad
		if first := s.data.Snapshot.Awaits(p); first >= 0 {
			leader.Text += ", " + admin.NodeName(first) + " first"
		}
	case len(p.Replicas) > 0 && p.Leader != p.Replicas[0]:
		leader.Role = themes.Dim // not the preferred leader
	}
	isr := ui.Cell{Text: admin.IDs(p.ISR)}
	switch {
	case t.ISRShortfall(p) != "":
		isr.Role = themes.Bad
	case p.UnderReplicated():
		isr.Role = themes.Warn
	}
	lag := ui.Cell{}
	if n, ok := lags[p.ID]; ok {
		lag = ui.Cell{Text: human.Count(n), Order: float64(n)}
		if n == 0 {
			lag.Role = themes.Dim
		}
	}
	number := func(n int64) ui.Cell { return ui.Cell{Text: human.Count(n), Order: float64(n)} }
	return ui.Row{ID: strconv.Itoa(int(p.ID)), Cells: []ui.Cell{
		number(int64(p.ID)),
		leader,
		number(int64(p.LeaderEpoch)),
		{Text: admin.IDs(p.Replicas), Role: themes.Dim},
		isr,
		{Text: admin.IDs(p.Out()), Role: themes.Warn},
		{Text: human.Count(p.Start), Role: themes.Dim, Order: float64(p.Start)},
		number(p.End),
		{Text: human.Bytes(p.Size), Role: themes.Dim, Order: float64(p.Size)},
		{Text: human.Rate(p.PerSecond), Role: themes.Dim, Order: p.PerSecond},
		lag,
	}, Old: s.data.Stale(s.data.Snapshot.TopicsAt) > 0}
}

func (s *Screen) fillConfigs() {
	slices.SortStableFunc(s.entries, func(a, b kclient.ConfigEntry) int { return order(a) - order(b) })
	rows := make([]ui.Row, len(s.entries))
	for i, e := range s.entries {
		name, value := themes.Text, themes.Strong
		if e.Default {
			name, value = themes.Dim, themes.Dim
		}
		rows[i] = ui.Row{ID: e.Name, Cells: []ui.Cell{{Text: e.Name, Role: name}, {Text: e.Words(), Role: value}, {Text: e.Source, Role: themes.Dim}}}
	}
	s.configs.SetRows(rows, s.data.Now, s.data.Page)
}

// order sorts the configs: those that the topic sets come first.
func order(e kclient.ConfigEntry) int {
	if e.Default {
		return 1
	}
	return 0
}

// meaning shows the whole value and the description of the selected config.
func (s *Screen) meaning(p *parts.Sheet) {
	e, _ := s.entry(s.configs.Selection())
	p.Note(themes.Text, e.Name)
	if len(p.Cut) > 0 || admin.ConfigWords(e.Name, e.Value) != e.Value {
		p.Fact("value", e.Value, themes.Text)
	}
	p.Note(themes.Dim, e.Doc)
}

// Keys implements parts.Screen. The keys act on the topic, and on the selected partition or config.
func (s *Screen) Keys() []ui.Key {
	keys := []ui.Key{
		{Keys: "right", Does: "show partitions, configs or groups", Hint: strings.ToLower(tabNames[(s.tab+1)%tabs]), Task: ui.Navigating, Act: func() []ui.Request { return s.turn(1) }},
		{Keys: "left", Does: "show groups, configs or partitions", Task: ui.Navigating, Act: func() []ui.Request { return s.turn(tabs - 1) }},
	}
	switch s.tab {
	case onPartitions:
		keys[0].Keys, keys[0].Does, keys[0].Task = "e right", "show and change its configs", ui.Changing
		keys = append(keys, s.partitionKeys()...)
	case onConfigs:
		keys = append(keys, s.configKeys()...)
	case onGroups:
		keys = append(keys, s.groupKeys()...)
	}
	writes := s.data.Access.NoWrites
	keys = append(keys,
		ui.Key{Keys: "t", Does: "tail its records", Hint: "tail", Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: "records", Arg: s.name}} }},
		parts.Scope{Topics: []string{s.name}}.CountKey(""),
		parts.MeasureKey(s.data, s.name, ""),
		ui.Key{Keys: "p", Does: "produce one record", Task: ui.Changing, Hint: "produce", Not: writes, Act: func() []ui.Request { return parts.AskProduce(s.data, s.name) }},
		ui.Key{Keys: "i", Does: "show who writes to it: producers and open transactions", Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: "producers", Arg: s.name}} }},
		ui.Key{Keys: "a", Does: "add partitions", Task: ui.Changing, Hint: "add partitions", Not: writes, Act: func() []ui.Request { return parts.AddPartitions(s.data, s.name) }},
		ui.Key{
			Keys: "D", Does: "delete the topic", Task: ui.Changing, Not: writes,
			Act: func() []ui.Request { return parts.DropTopics([]string{s.name}) },
		},
	)
	return s.table().With(append(keys, parts.TopicKeys(s.data, []string{s.name})...))
}

func (s *Screen) turn(by int) []ui.Request {
	s.tab = (s.tab + by) % tabs
	if s.tab == onConfigs && !s.loaded {
		return []ui.Request{parts.ReadConfigs{Topic: s.name}}
	}
	return s.aside()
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
	chosen, not := ui.Only(s.partitions.Chosen(), "partition")
	leader, role := s.leader(chosen)
	if not == "" && leader == "" {
		not = s.name + "/" + chosen + " has no leader"
	}
	keys := parts.FaultKeys(s.data, leader, role, not)
	for i := range keys {
		keys[i].Does = strings.Replace(keys[i].Does, "the node", "the partition's leader", 1)
		keys[i].Else = true
	}
	leader, _ = s.leader(s.partitions.Selection())
	return append(keys,
		ui.Key{Keys: "enter", Does: "tail the records of the partition", Not: none, Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: "records", Arg: s.Selection()}}
		}},
		ui.Key{Keys: "l", Does: "show the log of the leader", Hint: "leader's log", Else: true, Not: parts.NoNode(s.data, leader), Act: func() []ui.Request {
			return []ui.Request{ui.Open{Screen: "log", Arg: leader}}
		}},
		ui.Key{
			Keys: "E", Does: "elect the preferred leader of the partition, or of the marked ones", Task: ui.Rehearsing, Not: writes,
			Act: func() []ui.Request { return parts.AskElect(s.chosen()) },
		},
		ui.Key{
			Does: "elect a leader that is not in sync; this loses records", Task: ui.Rehearsing, Not: writes,
			Act: func() []ui.Request { return parts.AskElectUnclean(s.chosen()) },
		},
		ui.Key{Keys: "m", Does: "move replicas to other brokers, also for marked partitions", Task: ui.Rehearsing, Not: writes, Act: s.move},
	)
}

// leader returns the leader of a partition, and the role for a fault; empty if there is none.
func (s *Screen) leader(id string) (node, role string) {
	p := s.partition(id)
	if p == nil || p.Offline() {
		return "", ""
	}
	return admin.NodeName(p.Leader), "leader:" + s.name + "/" + id
}

// Chosen implements parts.Chooser.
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
		return parts.MovePartition(s.data, all[0])
	}
	ids := make([]int32, len(all))
	for i, at := range all {
		ids[i] = at.Partition
	}
	return parts.MoveTopics(s.data, []string{s.name}, ids)
}

func (s *Screen) selected() *admin.Partition { return s.partition(s.partitions.Selection()) }

func (s *Screen) partition(id string) *admin.Partition {
	t := s.topic()
	if t == nil {
		return nil
	}
	for i := range t.Partitions {
		if strconv.Itoa(int(t.Partitions[i].ID)) == id {
			return &t.Partitions[i]
		}
	}
	return nil
}

// Title implements parts.Screen.
func (s *Screen) Title(f parts.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Topics > ").Strong(ui.Cut(s.name, f.Width-40, true)).Gap(2) // leave room for the tabs
	for i, name := range tabNames {
		role := themes.Faint
		if i == s.tab {
			role = themes.Accent
		}
		left = left.Gap(1).Add(role, name)
	}
	if text := s.Filter(); text != "" {
		shown, all := s.table().Counts()
		left = left.Add(themes.Accent, "  (/"+text+")").Dim(fmt.Sprintf("[%d/%d]", shown, all))
	}
	if t := s.topic(); t != nil {
		right = s.sums(t, f)
	}
	return left, right
}

func (s *Screen) sums(t *admin.Topic, f parts.Frame) ui.Line {
	sum := t.Totals()
	line := ui.Line{}.Text(t.Holds())
	if !f.Narrow() {
		line = line.Text("  " + human.Bytes(sum.Size))
	}
	if f.Wide() {
		minimum := human.Unknown
		if t.MinISR > 0 {
			minimum = strconv.Itoa(t.MinISR)
		}
		head := ui.Line{}.Dim("RF ").Text(strconv.Itoa(sum.Replicas)).Dim("   min ISR ").Text(minimum).Gap(3)
		line = append(head, line...).Text("  " + human.Rate(t.PerSecond))
		line = line.Add(themes.Accent, " "+ui.Sparkline(f.History(t), 12))
	}
	return line
}

// View implements parts.Screen.
func (s *Screen) View(f parts.Frame) string {
	snap := f.Snapshot
	switch {
	case snap == nil:
		return ui.Note(f.Area(), themes.Dim, "Asking the brokers for the topic.")
	case s.topic() == nil:
		return ui.Note(f.Area(), themes.Warn, "There is no topic "+s.name+" in the cluster. Press esc to go back.")
	case s.tab == onConfigs && s.err != nil:
		return ui.Note(f.Area(), themes.Bad, human.Sentence("Could not read the configs: "+s.err.Error()))
	}
	if s.tab == onConfigs {
		return parts.About(f, &s.configs, s.meaning)
	}
	if s.tab == onPartitions {
		return parts.Beside(f, s.partitions.View, s.beside)
	}
	return s.table().View(f.Area())
}
