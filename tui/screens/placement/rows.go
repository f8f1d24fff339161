package placement

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/cluster/fault"
	"kdrill/internal/query"
	"kdrill/tui/widgets/ui"
)

// column is a broker on the map.
type column struct {
	id        int32
	rack      string
	preferred int // partitions that it should lead
}

// row is a partition or a whole topic, by its indices in the snapshot.
type row struct {
	topic     int32
	partition int32 // wholeTopic for all partitions
}

const wholeTopic = -1

func (s *Screen) topic(r row) *admin.Topic { return s.data.Snapshot.Topics[r.topic] }

// partitions returns the partitions of a row.
func (s *Screen) partitions(r row) []admin.Partition {
	all := s.topic(r).Partitions
	if r.partition == wholeTopic {
		return all
	}
	return all[r.partition : r.partition+1]
}

func (s *Screen) place(r row) admin.TopicPartition {
	return admin.TopicPartition{Topic: s.topic(r).Name, Partition: r.partition}
}

func (s *Screen) name(r row) string {
	if r.partition == wholeTopic {
		return s.topic(r).Name
	}
	return s.place(r).String()
}

// survey finds the columns, and the cost of losing each broker and rack. A broker that is only known from its replicas
// has a column, too.
func (s *Screen) survey() {
	snapshot := s.data.Snapshot
	preferred := map[int32]int{}
	s.astray = 0
	for _, t := range snapshot.Topics {
		for i := range t.Partitions {
			if p := &t.Partitions[i]; len(p.Replicas) > 0 {
				preferred[p.Replicas[0]]++
				if astray(p) {
					s.astray++
				}
			}
		}
	}
	s.brokers = s.brokers[:0]
	for i := range snapshot.Brokers {
		if b := &snapshot.Brokers[i]; !snapshot.Removed(b) {
			s.brokers = append(s.brokers, column{b.ID, b.Rack, preferred[b.ID]})
		}
	}
	for id, load := range snapshot.Loads() {
		if _, listed := snapshot.Broker(id); !listed && id >= 0 && load.Replicas > 0 {
			s.brokers = append(s.brokers, column{id: id, preferred: preferred[id]})
		}
	}
	slices.SortFunc(s.brokers, func(a, b column) int { return cmp.Or(strings.Compare(a.rack, b.rack), cmp.Compare(a.id, b.id)) })
	s.listRisks()
}

// listRisks lists the losses that the user can choose.
func (s *Screen) listRisks() {
	snapshot := s.data.Snapshot
	s.risks = predict.RisksWith(snapshot, slices.DeleteFunc(fault.Domains(s.data.Status, snapshot), addsNoChoice))
	for _, c := range s.brokers { // a broker that is down can be chosen, to restart it
		if s.down(c.id) {
			s.risks = append(s.risks, predict.Risk{Domain: predict.Domain{Brokers: []int32{c.id}}})
		}
	}
	order := func(r predict.Risk) int {
		if r.Rack != "" {
			return -1
		}
		if r.Host != "" {
			return len(s.brokers)
		}
		return s.columnOf(r.Brokers[0])
	}
	slices.SortStableFunc(s.risks, func(a, b predict.Risk) int { return order(a) - order(b) })
}

// addsNoChoice reports whether a domain has no column, or is a host with nothing but one broker.
func addsNoChoice(d predict.Domain) bool {
	return len(d.Brokers) == 0 || d.Host != "" && len(d.Names()) == 1
}

func (s *Screen) columnOf(broker int32) int {
	return slices.IndexFunc(s.brokers, func(c column) bool { return c.id == broker })
}

// astray reports whether the preferred leader of a partition is in sync, but another replica leads.
func astray(p *admin.Partition) bool {
	return !p.Offline() && len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0])
}

// concern orders the rows: the map lists lower values first.
type concern int

const (
	offline concern = iota
	noWrites
	unknown
	newLeader
	fewerReplicas
	notPreferred
	noConcern
	concerns
)

var concernOfFate = [...]concern{
	predict.Untouched: noConcern, predict.LosesFollower: fewerReplicas, predict.MovesLeader: newLeader, predict.FateUnknown: unknown,
	predict.StopsWrites: noWrites, predict.GoesOffline: offline,
}

// concernNow returns the most important fact about the present state of a partition.
func (s *Screen) concernNow(states admin.States, t *admin.Topic, p *admin.Partition) concern {
	switch state := states.Of(t, p); {
	case p.Offline():
		return offline
	case state.Condition.Fails():
		return noWrites
	}
	if len(s.moved) > 0 {
		if _, moved := s.moved[admin.TopicPartition{Topic: t.Name, Partition: p.ID}]; moved {
			return newLeader
		}
	}
	switch {
	case p.UnderReplicated():
		return fewerReplicas
	case astray(p):
		return notPreferred
	}
	return noConcern
}

// troubles counts the partitions that are not known to take writes now.
type troubles struct{ failing, failingInternal, unknown int }

func (n *troubles) add(t *admin.Topic, c admin.Condition) {
	switch {
	case c == admin.ConditionUnknown:
		n.unknown++
	case c.Fails() && t.Internal:
		n.failingInternal++
	case c.Fails():
		n.failing++
	}
}

// failsAlready reports whether a partition takes no writes, although a loss does not touch it.
func failsAlready(states admin.States, t *admin.Topic, p *admin.Partition, e predict.Effect) bool {
	return e.Fate == predict.Untouched && states.Of(t, p).Condition.Fails()
}

func (s *Screen) loss() predict.Loss { return predict.Lose(s.data.Snapshot, s.chosen.Nodes()...) }

// fill lists the rows, the worst first. Among equal ones, the user's topics come before Kafka's own.
func (s *Screen) fill() {
	if s.data.Snapshot == nil {
		return
	}
	loss := s.loss()
	states := s.data.Snapshot.States()
	s.cost, s.quorum = predict.Cost{}, loss.Quorum
	s.already = troubles{}
	var lists [concerns][2][]row
	for i, t := range s.data.Snapshot.Topics {
		shown, kind := s.query.Match([]ui.Cell{{Text: t.Name}}, nil) == query.True, 0
		if t.Internal {
			kind = 1
		}
		add := func(c concern, partition int) {
			if shown && (!t.Internal || s.internal || c <= unknown) {
				lists[c][kind] = append(lists[c][kind], row{int32(i), int32(partition)})
			}
		}
		worst := noConcern
		for j := range t.Partitions {
			p := &t.Partitions[j]
			var c concern
			if s.supposes() {
				e := loss.Effect(t, p)
				s.cost.Add(t, p, e)
				c = concernOfFate[e.Fate]
				if e.Fate == predict.Untouched {
					s.already.add(t, states.Of(t, p).Condition)
				}
				if failsAlready(states, t, p, e) {
					c = s.concernNow(states, t, p)
				}
			} else {
				c = s.concernNow(states, t, p)
			}
			if worst = min(worst, c); !s.byTopic {
				add(c, j)
			}
		}
		if s.byTopic {
			add(worst, wholeTopic)
		}
	}
	s.rows = s.rows[:0]
	for _, list := range lists {
		s.rows = append(append(s.rows, list[0]...), list[1]...)
	}
	s.at = 0
	if s.selected.Topic != "" {
		s.at = max(0, slices.IndexFunc(s.rows, func(r row) bool { return s.place(r) == s.selected }))
	}
}
