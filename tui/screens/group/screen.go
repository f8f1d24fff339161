package group

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/takeover"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// The tabs.
const (
	lagTab = iota
	membersTab
	tabs
)

// Screen shows one group.
type Screen struct {
	id     string
	data   contract.Data
	tab    int
	tables [tabs]ui.Table
	group  *admin.Group // nil if it was not found
	listed *admin.Group // the same with all rows of the lag tab
	read   bool         // the groups have been read at least once

	findings []*admin.Finding // of this group
	chart    chart
	next     next

	history    takeover.History
	departures []takeover.Departure
	names      map[string]string // of the members, by id

	hasInstances bool // a member has been static; the column stays while it restarts
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Loader
	contract.Answering
	contract.Carrier
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Rawer
	contract.Visited
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen of a group.
func New(id string) *Screen {
	s := &Screen{id: id}
	s.tables[lagTab] = ui.NewTable(s.lagFields(&admin.Group{}).Columns()...)
	s.tables[membersTab] = ui.NewTable(s.memberFields(nil).Columns()...)
	return s
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	switch msg := msg.(type) {
	case contract.Data:
		if s.data = msg; msg.Snapshot != nil {
			return s.onData(msg)
		}
	case contract.Selection:
		if msg.Partition.Topic != "" { // the group may not be read yet
			s.tables[lagTab].Expect(msg.Partition.String())
		}
	case contract.Lags:
		if msg.Group == s.id {
			s.chart.recorded, s.chart.until = msg.Points, time.Time{}
			if n := len(msg.Points); n > 0 {
				s.chart.until = msg.Points[n-1].At
			}
		}
	case contract.Batch:
		if msg.Name == s.tailName() {
			return s.onBatch(msg)
		}
	}
	return nil
}

// Enter implements contract.Visited. A group whose worst finding is about its members opens with them.
func (s *Screen) Enter() []ui.Request {
	if len(s.findings) > 0 {
		if s.tab = lagTab; s.findings[0].Kind == admin.Restless {
			s.tab = membersTab
		}
	}
	if s.chart.asked && !s.data.IsPast {
		return nil
	}
	return []ui.Request{s.readLags()}
}

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(string) bool { return !s.read }

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request {
	s.next, s.chart.asked = next{}, false
	return []ui.Request{contract.Untail{Name: s.tailName()}}
}

func (s *Screen) onData(d contract.Data) []ui.Request {
	s.findings = d.FindingsOfGroup(s.id)
	s.read = s.read || !d.Snapshot.GroupsAt.IsZero()
	g, ok := d.Snapshot.Group(s.id)
	if !ok {
		s.group = nil
		return nil
	}
	if s.group == nil && len(s.findings) > 0 && s.findings[0].Record != nil { // a new console cannot rank the partitions yet
		s.tables[lagTab].Expect(s.findings[0].Record.String())
	}
	s.group = g
	s.followMembers()
	s.tables[lagTab].Empty, s.tables[membersTab].Empty = "This group has committed no offsets.", "This group has no members now."
	if g.Error != "" {
		s.tables[lagTab].Empty, s.tables[membersTab].Empty = "Unknown: "+g.Error, "Unknown: "+g.Error
	}
	s.hasInstances = s.hasInstances || slices.ContainsFunc(g.Members, func(m admin.Member) bool { return m.InstanceID != "" })
	s.listed = d.Snapshot.WithAllPartitions(g)
	s.fillLag(s.listed)
	s.fillMembers()
	requests := s.readNext(false)
	if !s.chart.asked {
		requests = append(requests, s.readLags())
	}
	return requests
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	switch {
	case s.group != nil:
		return s.draw(f)
	case !s.read:
		return panes.Notice(f, s, themes.Dim, "Reading the group.")
	}
	absent := "There is no group " + s.id + " now: it was deleted, or its last offsets expired."
	return panes.Notice(f, s, themes.Dim, cmp.Or(wording.MayBeHidden(f.Snapshot, admin.HiddenGroups, s.id), absent))
}

// draw shows the findings and the table, with the details around them.
func (s *Screen) draw(f contract.Frame) string {
	list := panes.List{Pane: panes.MainPane(f, s), Table: &s.tables[s.tab], Detail: s.detail, Reserved: f.Height * 2 / 5}
	for _, found := range s.findings[:min(len(s.findings), max(1, f.Height/8))] {
		kind := wording.FindingKind(found)
		line := ui.Styled(kind.Role, ui.Fit(kind.Text, 10, false))
		if !found.Kind.OfGroup() {
			line = line.Text(found.Subject + ": ")
		}
		line = line.Text(found.Summary)
		line = line.Dim(", since " + f.Local(found.Since).Format("15:04:05"))
		list.Above = append(list.Above, f.Names.Shorten(line, f.Width-ui.Border-ui.Indent))
	}
	if d := s.latestDeparture(); d != nil && s.tab == lagTab {
		list.Above = append(list.Above, answerLine(d, f.Now).Wrap(f.Width-ui.Border-ui.Indent)...)
	}
	for _, note := range append(s.sinkNotes(), s.notes(f)...) {
		list.Above = append(list.Above, ui.Line{}.Dim(note.Label+": ").Text(note.Text).Wrap(f.Width-ui.Border-ui.Indent)...)
	}
	return list.Draw(f)
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Groups > ")
	if s.Filter() == "" { // the rows include members that have left
		left = left.Strong(wording.GroupName(s.id))
	} else {
		left = append(left, s.tables[s.tab].Heading(wording.GroupName(s.id))...)
	}
	g := s.group
	if g == nil {
		return left, nil
	}
	left = append(left.Gap(2), panes.Views(s.tab, "Lag", "Members")...)
	role := themes.Text
	if g.Rebalancing() || (len(g.Members) == 0 && g.Activity() == admin.GroupInTrouble) {
		role = themes.Warn
	}
	// The facts are in the order of their importance. Each has its place, and those without room are left out.
	type fact struct {
		place int
		ui.Line
	}
	var facts []fact
	if age := f.StaleGroup(g); age > 0 {
		facts = append(facts, fact{0, ui.Styled(themes.Warn, human.Old(age))})
	}
	facts = append(facts, fact{5, ui.Line{}.Dim("lag ").Text(phrases.Behind(g))}, fact{2, ui.Styled(role, wording.State(g))})
	if d := g.Delay(); d >= time.Second {
		facts = append(facts, fact{6, ui.Plain(human.Age(d)).Dim(" behind")})
	}
	facts = append(facts, fact{4, ui.Plain(phrases.DescribeMembers(g))})
	if g.PerSecond > 0 || g.PerSecond == 0 && g.HasReaders() {
		facts = append(facts, fact{7, ui.Plain(human.Rate(g.PerSecond))})
	}
	if g.Type != admin.Classic {
		facts = append(facts, fact{1, ui.Line{}.Dim(g.Type + " group")})
	}
	if epochs := phrases.Epochs(g); epochs != "" {
		facts = append(facts, fact{3, ui.Line{}.Dim(epochs)})
	}
	facts = append(facts, fact{8, ui.Line{}.Dim("group coordinator ").Text(admin.NodeName(g.Coordinator))})
	const gap = 3
	room := f.Width - left.Width() - gap
	facts = slices.DeleteFunc(facts, func(one fact) bool {
		room -= one.Width() + gap
		return room < 0
	})
	slices.SortFunc(facts, func(a, b fact) int { return a.place - b.place })
	for i, one := range facts {
		right = append(right.Gap(min(i, 1)*gap), one.Line...)
	}
	return left, right
}

// Keys implements contract.Screen.
func (s *Screen) Keys() []ui.Key {
	topic, _, _ := strings.Cut(s.tables[lagTab].Selection(), "/")
	none := ""
	if s.tab != lagTab || topic == "" {
		none = "first select a partition on the lag tab"
	}
	hint := map[int]string{lagTab: "show members", membersTab: "show lag"}[s.tab]
	keys := s.tables[s.tab].Keys()
	for i, k := range keys { // the record follows the cursor
		keys[i].Act = func() []ui.Request { return append(k.Act(), s.readNext(false)...) }
	}
	keys = append(keys, s.tables[s.tab].SaveKey())
	keys = append(keys, s.recordKeys()...)
	keys = append(keys,
		ui.Key{
			Keys: "T", Does: "choose the time in the chart: half an hour, or three hours",
			Label: "change the chart's time", Act: func() []ui.Request {
				s.chart.period = (s.chart.period + 1) % len(periods)
				return []ui.Request{s.readLags(), ui.Toast{Text: "The chart shows up to " + human.Age(periods[s.chart.period]) + "."}}
			},
		},
		ui.Key{Keys: "v right left", Does: "switch between lag and members", Hint: hint, Task: ui.Navigating, Act: func() []ui.Request {
			s.tab = (s.tab + 1) % tabs
			return nil
		}},
		ui.Key{Keys: "enter", Does: "open the topic of the partition", Hint: "open topic", Not: none, Act: func() []ui.Request {
			return s.Selected().Open(contract.TopicScreen, topic)
		}},
		ui.Key{Keys: "t", Does: "tail the partition, from the group's commit", Hint: "tail", Not: none, Act: func() []ui.Request {
			return s.Selected().Open(contract.RecordsScreen, contract.AsReadBy(s.tables[lagTab].Selection(), s.id))
		}},
	)
	keys = append(keys, s.changeKeys(topic, none)...)
	keys = append(append(keys, s.faultKeys()...), s.addKey(), ask.MeasureKey(s.data, ask.ClientFor{Group: s.id}))
	if s.group == nil {
		return ui.WithoutHints(keys)
	}
	if sink := s.data.Snapshot.Survey.Connect.SinkOf(s.id); sink != nil {
		keys = append(keys, verbs.ConnectorKeys(s.data, sink.Name)...)
	}
	return keys
}

// isStuckHere reports whether the group is stuck on a record of the selected partition.
func (s *Screen) isStuckHere() bool {
	at, _ := s.position()
	return slices.ContainsFunc(s.findings, func(f *admin.Finding) bool {
		return f.Kind == admin.Stuck && f.Record != nil && f.Record.TopicPartition == at.TopicPartition
	})
}

// recordKeys returns the keys for the next record of the selected partition.
func (s *Screen) recordKeys() []ui.Key {
	at, noRecord := s.position()
	skip := ""
	if s.isStuckHere() {
		skip = "skip the record"
	}
	return []ui.Key{
		{
			Keys: "d", Does: "show the next record of the partition, which the group may be stuck on", Hint: "first unread record",
			Not: noRecord, Act: func() []ui.Request { return s.readNext(true) },
		},
		{
			Keys: "N", Does: "skip the next record of the partition", Task: ui.Changing, Hint: skip,
			Not: cmp.Or(s.data.Access.NoWrites, noRecord),
			Act: func() []ui.Request {
				if s.next.at == at && s.next.record != nil { // compaction may have removed the first offsets
					at.Offset = s.next.record.Offset
				}
				return verbs.AskSkip(s.id, at)
			},
		},
	}
}

// changeKeys returns the keys that change the group. noTopic is the reason if no topic is selected.
func (s *Screen) changeKeys(topic, noTopic string) []ui.Key {
	writes, reset := s.data.Access.NoWrites, "reset offsets"
	if s.isStuckHere() {
		reset = ""
	}
	return []ui.Key{
		{
			Keys: "e", Does: "change the committed offsets of the group", Task: ui.Changing, Hint: reset,
			Not: writes, Act: func() []ui.Request { return ask.ResetGroups(s.data, []string{s.id}) },
		},
		ask.CopyOffsetsKey(s.data, s.id, ""),
		{
			Does: "delete the committed offsets for the topic", Destroys: true, Task: ui.Changing, Not: cmp.Or(writes, noTopic),
			Act: func() []ui.Request {
				o := operate.DeleteOffsets{Group: s.id, Of: []operate.Place{{Topic: topic}}}
				return []ui.Request{contract.Preview{Title: "Delete the offsets of " + s.id, Verb: "Delete", Of: o}}
			},
		},
		{
			Does: "remove the member from the group", Destroys: true, Task: ui.Changing,
			Not: cmp.Or(writes, s.notMember()),
			Act: func() []ui.Request {
				remove := operate.RemoveMembers{Group: s.id, Members: []string{s.tables[membersTab].Selection()}}
				return []ui.Request{contract.Preview{Title: "Remove a member of " + s.id, Verb: "Remove", Of: remove}}
			},
		},
		{
			Keys: "D", Does: "delete the group", Task: ui.Changing, Hint: "delete", Not: writes,
			Act: func() []ui.Request { return verbs.DropGroups([]string{s.id}) },
		},
	}
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.tables[lagTab], &s.tables[membersTab]} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.tables[s.tab].Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.tables[s.tab].SetFilter(text) }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.tables[s.tab].Selection() }

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection {
	return contract.SelectPartition(s.tables[lagTab].Selection())
}

// Interest implements contract.Interested.
func (s *Screen) Interest() interests.Interest {
	isOfSink := s.group != nil && s.data.Snapshot.Survey.Connect.SinkOf(s.id) != nil
	return interests.Interest{Group: s.id, Groups: s.id == "", Connectors: isOfSink} // an empty Group selects none
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any {
	if s.group == nil {
		return nil
	}
	return s.group
}
