package partitions

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

const barWidth = 12

// OfBroker returns the page of a broker, such as broker-2. It lists its replicas, the busiest first.
func OfBroker(name string) *Screen {
	s := &Screen{broker: name, table: ui.NewTable(
		ui.Column{Title: "partition", Kind: tabular.Name, Min: 12, Fill: true},
		ui.Column{Title: "role", Kind: tabular.Verdict, Min: len("o in sync")},
		ui.Column{Title: "writes", Kind: tabular.Figure, Min: 7},
		ui.Column{Priority: 3},
		ui.Column{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes, Min: 6, Priority: 2},
		ui.Column{Title: "problem", Kind: tabular.Text, Max: 24, Priority: 1},
	)}
	s.table.Ranked = true
	s.table.Empty = "The partitions are not known yet."
	return s
}

// replica is a partition on the broker.
type replica struct {
	topic     *admin.Topic
	partition *admin.Partition
	state     contract.ReplicaState
}

// rank puts internal topics last: the broker's writes leave them out.
func (r replica) rank() float64 {
	if r.topic.Internal {
		return math.Inf(-1)
	}
	return r.partition.PerSecond
}

func (r replica) name() string {
	return admin.TopicPartition{Topic: r.topic.Name, Partition: r.partition.ID}.String()
}

func (s *Screen) fillBroker() {
	id := admin.ParseBroker(s.broker)
	var replicas []replica
	var busiest float64
	for _, t := range s.data.Snapshot.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if state := s.data.Replica(t, p, id); id >= 0 && state != contract.NoReplica {
				replicas = append(replicas, replica{t, p, state})
				busiest = max(busiest, p.PerSecond)
			}
		}
	}

	slices.SortStableFunc(replicas, func(a, b replica) int { return cmp.Compare(b.rank(), a.rank()) })
	const writesColumn = 2
	earlier := ui.PlacesOf(slices.Values(s.table.Rows()), writesColumn)
	ui.Steady(replicas, earlier, true, func(r replica) (string, float64) { return r.name(), r.rank() })
	states := s.data.Snapshot.States()
	hot := wording.FindHotSpots(&s.data)
	rows := make([]ui.Row, len(replicas))
	for i, r := range replicas {
		isHot := hot.Topics[r.topic.Name] && hot.Brokers[id] && r.partition.Leader == id && 2*r.partition.PerSecond > busiest
		rows[i] = r.row(states.Of(r.topic, r.partition), busiest, isHot)
		rows[i].Old = s.data.Stale(s.data.Snapshot.TopicsAt) > 0
	}

	s.table.Empty = cmp.Or(s.data.Snapshot.Problem, s.data.Snapshot.Unread[admin.UnreadTopics],
		s.broker+" has no "+wording.Visible(s.data.Snapshot, admin.HiddenTopics)+"replicas.")
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

func (r replica) row(state admin.PartitionState, busiest float64, isHot bool) ui.Row {
	p := r.partition
	name := ui.Cell{Text: r.name()}
	if r.topic.Internal {
		name.Role = themes.Dim
	}

	writes := wording.Rate(p.PerSecond, isHot)
	bar := ui.Cell{Role: cmp.Or(writes.Role, themes.Dim), Order: p.PerSecond}
	if p.PerSecond > 0 {
		bar.Text = ui.Fit(strings.Repeat(themes.Filled, max(int(math.Round(barWidth*p.PerSecond/busiest)), 1)), barWidth, false)
	}

	size := p.Size
	if !slices.Contains([]contract.ReplicaState{contract.Leads, contract.LeadsSinceFailover, contract.InSync}, r.state) {
		size = -1 // only the size of the leader's log is read
	}

	var problem ui.Cell
	if state.Condition != admin.Works {
		problem = ui.Cell{Text: state.Condition.Predicate(1), Role: failover.ConditionRole(state.Condition)}
	}

	glyph := r.state.Glyph()
	role := ui.Cell{Text: glyph.Text + " " + r.state.String(), Role: glyph.Role, Order: -float64(r.state)}
	return ui.Row{ID: name.Text, Cells: []ui.Cell{name, role, writes, bar, sizeCell(size), problem}}
}

func sizeCell(bytes int64) ui.Cell {
	return ui.Cell{Text: human.Bytes(bytes), Role: themes.Dim, Order: float64(bytes)}
}

// brokerKeys act on the broker. On a follower, the pause can be limited to that replica.
func (s *Screen) brokerKeys() []ui.Key {
	keys := verbs.FaultKeysFor(s.data, "the broker", s.broker, "", "")
	if t, p := s.selected(); p != nil {
		at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
		verbs.PauseReplica(s.data, keys, s.broker, at, s.broker != admin.NodeName(p.Leader))
	}

	open := func(screen ui.ScreenName) func() []ui.Request {
		return func() []ui.Request { return []ui.Request{ui.Open{Screen: screen, Arg: s.broker}} }
	}
	return append(append(keys, verbs.BrokerViewKeys(&s.data, s.broker, contract.ReplicasScreen)...),
		ui.Key{Keys: "l", Does: "show the log of the broker", Not: verbs.NoNode(s.data, s.broker), Act: open(contract.LogScreen)},
		ui.Key{Keys: "e", Does: "show and change its configs", Task: ui.Changing, Act: open(contract.BrokerScreen)},
	)
}

func (s *Screen) brokerTitle() (left, right ui.Line) {
	left = append(ui.Line{}.Dim("Nodes > "), s.table.Heading(s.broker)...)
	if s.data.Snapshot == nil {
		return left, nil
	}

	id := admin.ParseBroker(s.broker)
	if b, exists := s.data.Snapshot.Broker(id); exists && b.Rack != "" {
		right = right.Dim("rack " + ui.Clean(b.Rack) + "   ")
	}
	return left, right.Dim("leads " + human.Count(int64(s.data.Snapshot.Loads()[id].Leads)))
}
