package operate

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/planner"
	"kdrill/internal/human"
)

// relocation is a partition that gets other replicas, or the same ones in another order.
type relocation struct {
	admin.TopicPartition
	topicID  string
	from, to []int32
	dirs     []DirMove
	size     int64   // of one replica, -1 unknown
	writes   float64 // bytes per second, -1 unknown
	leader   int32   // before the move
	mayStall bool    // the partition has no leader, or keeps a replica that is out of sync
}

// adding returns the brokers that get a copy.
func (r relocation) adding() []int32 {
	return withoutBrokers(r.to, r.from)
}

// relocations returns the moves by topic and partition, and the plan that they come from.
func (o MoveReplicas) relocations(s *admin.Snapshot) ([]relocation, planner.Plan, error) {
	request, err := o.request(s)
	if err != nil {
		return nil, planner.Plan{}, err
	}
	plan, err := planner.New(s, request)
	if err != nil {
		return nil, plan, err
	}
	var all []relocation
	for _, m := range o.withDirMoves(s, plan.Moves) {
		t, _ := s.Topic(m.Topic)
		p, _ := s.Partition(m.TopicPartition)
		r := relocation{TopicPartition: m.TopicPartition, from: m.From, to: m.To, size: m.Size, writes: -1, leader: p.Leader}
		r.topicID = t.ID
		r.dirs = o.dirs[r.TopicPartition]
		r.mayStall = p.Offline() || countLiveCopies(s, p, r.to) < len(r.to)
		if rate, known := o.writes[r.TopicPartition]; known {
			r.writes = rate
		}
		all = append(all, r)
	}
	return all, plan, requireSurvivors(s, all)
}

// request fixes the planned moves, if there are any. Otherwise growing partitions would give another plan after each question.
func (o MoveReplicas) request(s *admin.Snapshot) (r planner.Request, err error) {
	r = planner.Request{Brokers: o.Brokers, Off: o.Off, Factor: o.Factor, Balance: o.Balance, DiskLimit: o.DiskLimit, Writes: o.recent}
	if r.Partitions, err = o.selection(s); err != nil {
		return r, err
	}
	for _, id := range o.Brokers {
		if !s.Serves(id) && !slices.Contains(o.Off, id) {
			return r, notThere(s, id)
		}
	}
	switch {
	case len(o.To) > 0:
		r.Fixed = map[admin.TopicPartition][]int32{}
		for _, at := range r.Partitions {
			r.Fixed[at] = o.To
		}
	case o.planned != nil:
		r.Fixed = goalsOf(o.planned)
	case o.Assignments != nil:
		r.Fixed = map[admin.TopicPartition][]int32{}
		for _, a := range o.Assignments {
			r.Fixed[a.TopicPartition] = a.Replicas
		}
	}
	isLeftOut := map[admin.TopicPartition]bool{}
	for _, at := range o.Except {
		isLeftOut[at] = true
		delete(r.Fixed, at)
	}
	r.Partitions = slices.DeleteFunc(r.Partitions, func(at admin.TopicPartition) bool { return isLeftOut[at] })
	return r, cmp.Or(requirePartitions(s, o.Except), requireServing(s, r))
}

func goalsOf(all []relocation) map[admin.TopicPartition][]int32 {
	goals := map[admin.TopicPartition][]int32{}
	for _, r := range all {
		goals[r.TopicPartition] = r.to
	}
	return goals
}

// requireServing refuses a fixed replica on a broker that cannot copy it.
func requireServing(s *admin.Snapshot, r planner.Request) error {
	for _, at := range r.Partitions {
		p, _ := s.Partition(at)
		for _, id := range r.Fixed[at] {
			if !s.Serves(id) && !slices.Contains(p.Replicas, id) {
				return notThere(s, id)
			}
		}
	}
	return nil
}

// selection returns the partitions that the operation names.
func (o MoveReplicas) selection(s *admin.Snapshot) ([]admin.TopicPartition, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	var places []Place
	for _, pattern := range o.Topics {
		names, err := matchTopics(s, pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			places = append(places, Place{Topic: name, Partitions: o.Partitions})
		}
	}
	if len(o.Topics) == 0 {
		for _, t := range s.Topics {
			places = append(places, Place{Topic: t.Name})
		}
	}
	return placesIn(s, places)
}

// matchTopics returns the topics for a pattern with *, ? or [], which no name can contain. Any other text is a name.
func matchTopics(s *admin.Snapshot, pattern string) (names []string, err error) {
	if !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}, nil
	}
	if _, err := path.Match(pattern, ""); err != nil {
		return nil, fmt.Errorf("%q is neither a topic nor a pattern such as 'shop.*'", pattern)
	}
	for _, t := range s.Topics {
		if matches, _ := path.Match(pattern, t.Name); matches {
			names = append(names, t.Name)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("no topic matches %q: kdrill topics lists all topics", pattern)
	}
	return names, nil
}

func notThere(s *admin.Snapshot, broker int32) error {
	if b, _ := s.Broker(broker); s.IsSilent(broker) {
		return fmt.Errorf("%s %s: wait until it answers, or name another broker", admin.NodeName(broker), b.Error)
	}
	return fmt.Errorf("%s is currently not a member of the cluster: start it, or name another broker", admin.NodeName(broker))
}

func brokerNames(ids []int32) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = admin.NodeName(id)
	}
	return human.And(names)
}
