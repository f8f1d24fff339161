package reassign

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign/planner"
	"kdrill/internal/glob"
	"kdrill/internal/shell"
)

// place returns the moves of a request by topic and partition, and the plan that they come from.
func (o Request) place(s State) ([]Reassignment, planner.Plan, error) {
	request, err := o.plannerRequest(s)
	if err != nil {
		return nil, planner.Plan{}, err
	}
	plan, err := planner.New(s.Snapshot, request)
	if err != nil {
		return nil, plan, err
	}
	dirs := o.namedDirs()
	targets := map[admin.TopicPartition][]int32{}
	for at := range dirs {
		if p, exists := s.Partition(at); exists && !slices.Contains(o.Except, at) {
			targets[at] = p.Replicas
		}
	}
	for _, m := range plan.Moves {
		targets[m.TopicPartition] = m.To
	}
	var all []Reassignment
	for _, at := range sortedPartitions(targets) {
		t, _ := s.Topic(at.Topic)
		p, _ := s.Partition(at)
		r := Reassignment{TopicPartition: at, TopicID: t.ID, From: p.Replicas, To: targets[at], Dirs: dirs[at], Size: p.Size, Writes: -1}
		if rate, isKnown := o.writes[at]; isKnown {
			r.Writes = rate
		} else if rate, isKnown := o.recent[at]; isKnown {
			r.Writes = rate
		}
		if r.changesList() || len(s.locate(r)) > 0 {
			all = append(all, r)
		}
	}
	return all, plan, nil
}

// namedDirs returns the directories that a file or an earlier preview has named.
func (o Request) namedDirs() map[admin.TopicPartition][]DirMove {
	dirs := map[admin.TopicPartition][]DirMove{}
	for _, r := range o.fixed {
		if len(r.Dirs) > 0 {
			dirs[r.TopicPartition] = r.Dirs
		}
	}
	for _, a := range o.Assignments {
		if named := a.namedDirs(); o.fixed == nil && len(named) > 0 {
			dirs[a.TopicPartition] = named
		}
	}
	return dirs
}

// plannerRequest fixes the moves of an earlier preview. Otherwise growing partitions would give another plan after each question.
func (o Request) plannerRequest(s State) (r planner.Request, err error) {
	r = planner.Request{Brokers: o.Brokers, Off: o.Off, Factor: o.Factor, Balance: o.Balance, DiskLimit: o.DiskLimit, Writes: o.recent}
	r.Dirs = s.knownDirs()
	if r.Partitions, err = o.selection(s.Snapshot); err != nil {
		return r, err
	}
	if err := o.checkNames(s.Snapshot); err != nil {
		return r, err
	}
	r.Fixed = o.fixedReplicas(r.Partitions)
	isLeftOut := map[admin.TopicPartition]bool{}
	for _, at := range o.Except {
		isLeftOut[at] = true
		delete(r.Fixed, at)
	}
	r.Partitions = slices.DeleteFunc(r.Partitions, func(at admin.TopicPartition) bool { return isLeftOut[at] })
	return r, requireServing(s.Snapshot, r)
}

func (s State) knownDirs() map[int32][]planner.Dir {
	dirs := map[int32][]planner.Dir{}
	for id := range s.Dirs {
		dirs[id] = s.dirsOf(id)
	}
	return dirs
}

// fixedReplicas returns nil if the planner chooses the replicas.
func (o Request) fixedReplicas(selected []admin.TopicPartition) map[admin.TopicPartition][]int32 {
	fixed := map[admin.TopicPartition][]int32{}
	switch {
	case len(o.To) > 0:
		for _, at := range selected {
			fixed[at] = o.To
		}
	case o.fixed != nil:
		return targetsOf(o.fixed)
	case o.Assignments != nil:
		for _, a := range o.Assignments {
			fixed[a.TopicPartition] = a.Replicas
		}
	default:
		return nil
	}
	return fixed
}

// checkNames returns an error if the cluster lacks a broker or partition that the request names.
func (o Request) checkNames(s *admin.Snapshot) error {
	for _, id := range o.Brokers {
		if !s.Serves(id) && !slices.Contains(o.Off, id) {
			return notServing(s, id)
		}
	}
	for _, a := range o.Assignments {
		if err := a.checkIn(s); err != nil && !slices.Contains(o.Except, a.TopicPartition) {
			return err
		}
	}
	for _, at := range o.Except {
		if _, exists := s.Partition(at); !exists {
			return NoSuchPartition(at)
		}
	}
	return nil
}

// NoSuchPartition returns the error for a partition that a user has named.
func NoSuchPartition(at admin.TopicPartition) error {
	return fmt.Errorf("there is no partition %s: kdrill topics lists all topics with their partitions", at)
}

// requireServing refuses a fixed replica on a broker that cannot copy it.
func requireServing(s *admin.Snapshot, r planner.Request) error {
	for _, at := range r.Partitions {
		p, _ := s.Partition(at)
		for _, id := range r.Fixed[at] {
			if !s.Serves(id) && !slices.Contains(p.Replicas, id) {
				return notServing(s, id)
			}
		}
	}
	return nil
}

// selection returns the partitions that the request names.
func (o Request) selection(s *admin.Snapshot) (all []admin.TopicPartition, err error) {
	if err := o.Check(); err != nil || o.only != nil {
		return slices.Clone(o.only), err
	}
	topics, err := selectTopics(s, o.Topics)
	if err != nil {
		return nil, err
	}
	for _, t := range topics {
		for _, id := range o.Partitions {
			if at := (admin.TopicPartition{Topic: t.Name, Partition: id}); id < 0 || int(id) >= len(t.Partitions) {
				return nil, NoSuchPartition(at)
			}
		}
		for _, p := range t.Partitions {
			if len(o.Partitions) == 0 || slices.Contains(o.Partitions, p.ID) {
				all = append(all, admin.TopicPartition{Topic: t.Name, Partition: p.ID})
			}
		}
	}
	return all, nil
}

// selectTopics returns all topics if there is no pattern. A pattern has *, ? or [], which no name can contain.
func selectTopics(s *admin.Snapshot, patterns []string) ([]*admin.Topic, error) {
	for _, pattern := range patterns {
		if _, exists := s.Topic(pattern); exists {
			continue
		}
		if !glob.HasWildcard(pattern) {
			return nil, kclient.NoTopic(s, pattern)
		}
		one, err := glob.Compile(pattern)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return one.Match(t.Name) }) {
			return nil, shell.Suggest(fmt.Errorf("no topic matches %q", pattern), "list all topics with", shell.Command("kdrill topics"))
		}
	}
	includes := goal{Topics: patterns}.topicFilter()
	return slices.DeleteFunc(slices.Clone(s.Topics), func(t *admin.Topic) bool { return !includes(t.Name) }), nil
}
