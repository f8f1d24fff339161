// Package placement is the map of partitions by broker and rack. It also shows what the loss of a broker or a rack would
// do, without changing anything.
//
// The screen keeps a small value for each row, and draws only the visible ones. It reads all partitions again only if
// leaders, replicas or brokers have changed, or if the user chooses another loss.
//
// Like all screens, it runs on the root model's goroutine.
package placement

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/interests"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/query"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Screen is the map.
type Screen struct {
	data  contract.Data
	asked string // the loss that the screen opens with

	brokers []column
	risks   []predict.Risk // racks, then brokers in the order of their columns, then hosts
	chosen  predict.Domain // without brokers if the map shows the present
	problem string         // why the loss that the user named is not shown
	cost    predict.Cost   // of the chosen loss
	already troubles       // of the partitions that it does not touch
	quorum  *predict.Quorum

	moved    map[admin.TopicPartition]move
	astray   int // partitions that their preferred replica could lead, but does not
	rows     []row
	at       int
	selected admin.TopicPartition // the cursor follows it; it has no topic until the user moves the cursor
	filter   string
	query    query.Query
	byTopic  bool
	returns  bool // the user has opened a topic from here
	internal bool // also list internal partitions without a problem
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Visited
} = (*Screen)(nil)

// move is a recent change of a leader.
type move struct {
	from int32
	at   time.Time
}

// movesShown is how long a row shows that its leader has changed.
const movesShown = time.Minute

// New returns the map. loss is empty, or names a rack, a host or brokers: "rack:b", "broker-1 broker-2".
func New(loss string) *Screen { return &Screen{asked: loss, moved: map[admin.TopicPartition]move{}} }

// Interest implements contract.Interested. It needs the sizes on disk.
func (s *Screen) Interest() interests.Interest { return interests.Interest{LogDirs: true} }

// Enter implements contract.Visited. It chooses the loss that the user has named, or the present, unless the user returns
// from a topic.
func (s *Screen) Enter() []ui.Request {
	if s.data.Snapshot != nil && !s.returns {
		s.chooseNamed()
		s.fill()
	}
	s.returns = false
	return nil
}

// Leave implements contract.Visited.
func (s *Screen) Leave() []ui.Request { return nil }

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	if done, ok := msg.(contract.Done); ok && done.Err == nil && s.supposes() {
		if _, fault := done.Action.(cluster.Order); fault { // the user wants to see the leaders move
			s.chosen, s.selected = predict.Domain{}, admin.TopicPartition{}
			s.fill()
		}
	}
	d, ok := msg.(contract.Data)
	if !ok {
		return nil
	}
	before := s.data
	learnsHosts := before.Status == nil && d.Status != nil
	s.data = d
	if d.Snapshot == nil || d.Snapshot == before.Snapshot && !learnsHosts {
		return nil
	}
	changed := before.Snapshot == nil || s.compare(before.Snapshot, d.Now.Sub(before.Now).Abs() < movesShown/4) || learnsHosts
	for at, m := range s.moved {
		if d.Now.Sub(m.at).Abs() > movesShown {
			delete(s.moved, at)
			changed = true
		}
	}
	if changed {
		s.survey()
		if s.asked != "" && (before.Snapshot == nil || s.problem != "") {
			s.chooseNamed()
		}
		s.fill()
	}
	return nil
}

// compare reports whether the placement differs from an earlier one. If that is recent, it notes the leaders that moved.
func (s *Screen) compare(before *admin.Snapshot, recent bool) (changed bool) {
	now := s.data.Snapshot
	changed = len(before.Topics) != len(now.Topics) ||
		!slices.EqualFunc(before.Brokers, now.Brokers, func(a, b admin.Broker) bool {
			return a.ID == b.ID && a.Rack == b.Rack && a.Registered == b.Registered && before.Removed(&a) == now.Removed(&b)
		}) ||
		!slices.EqualFunc(before.Coordinators, now.Coordinators, func(a, b admin.Coordinator) bool { return a.Role == b.Role && a.Error == b.Error })
	for i, t := range now.Topics {
		if i < len(before.Topics) && before.Topics[i] == t {
			continue
		}
		old, existed := before.Topic(t.Name)
		if !existed || len(old.Partitions) != len(t.Partitions) {
			changed = true
			continue
		}
		changed = changed || old.MinISR != t.MinISR
		for j := range t.Partitions {
			was, is := &old.Partitions[j], &t.Partitions[j]
			if was.Leader == is.Leader && slices.Equal(was.ISR, is.ISR) && slices.Equal(was.Replicas, is.Replicas) && (was.Eligible == nil) == (is.Eligible == nil) {
				continue
			}
			changed = true
			if at := (admin.TopicPartition{Topic: t.Name, Partition: is.ID}); recent && was.Leader != is.Leader {
				from := was.Leader
				if earlier, ok := s.moved[at]; ok && from < 0 { // a failover passes through a state without a leader
					from = earlier.from
				}
				s.moved[at] = move{from, s.data.Now}
			}
		}
	}
	return changed
}

// chooseNamed chooses the rack, the host or the brokers that the screen was opened for.
func (s *Screen) chooseNamed() {
	s.chosen, s.problem = predict.Domain{}, ""
	for _, d := range fault.Domains(s.data.Status, s.data.Snapshot) {
		if !isNamed(d, s.asked) {
			continue
		}
		if len(d.Brokers) == 0 {
			s.problem = "There is no broker in " + d.String() + ": kdrill kill --dry-run shows the effect on the quorum."
			return
		}
		s.chosen = d
		return
	}
	for name := range strings.FieldsSeq(s.asked) {
		i := slices.IndexFunc(s.brokers, func(c column) bool { return admin.NodeName(c.id) == name })
		if i < 0 {
			s.chosen, s.problem = predict.Domain{}, "There is no broker, host or rack "+name+". Press right to choose one."
			return
		}
		s.chosen.Brokers = append(s.chosen.Brokers, s.brokers[i].id)
	}
}

func isNamed(d predict.Domain, name string) bool {
	return name != "" && slices.Contains([]string{d.Role(), d.String(), d.Rack}, name)
}

// supposes reports whether the map shows a loss instead of the present.
func (s *Screen) supposes() bool { return len(s.chosen.Brokers) > 0 }

// turn chooses the next or the previous loss. The present lies between the last one and the first one.
func (s *Screen) turn(by int) []ui.Request {
	at := slices.IndexFunc(s.risks, func(r predict.Risk) bool { return r.String() == s.chosen.String() })
	choices := len(s.risks) + 1
	at = (at+1+by+choices)%choices - 1
	s.chosen, s.problem, s.selected = predict.Domain{}, "", admin.TopicPartition{}
	if at >= 0 {
		s.chosen = s.risks[at].Domain
	}
	s.fill()
	return nil
}

func (s *Screen) move(by int) []ui.Request {
	if len(s.rows) > 0 {
		s.at = max(0, min(s.at+by, len(s.rows)-1))
		s.selected = s.place(s.rows[s.at])
	}
	return nil
}

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.filter }

// SetFilter implements contract.Filterable. It selects topics by name.
func (s *Screen) SetFilter(text string) {
	s.filter = text
	s.query, _ = query.Search(text, []ui.Column{columns.TopicName.Column}, 0) // a wrong filter is searched as text
	s.fill()
}

// Selection implements contract.Selector.
func (s *Screen) Selection() string {
	if len(s.rows) == 0 {
		return ""
	}
	return s.name(s.rows[s.at])
}
