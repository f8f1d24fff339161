package health

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Trouble is a set of partitions with the same condition.
type Trouble struct {
	Condition  admin.Condition
	Partitions []admin.TopicPartition // by topic, internal topics last
	Why        string                 // a clause for each reason, the most frequent first
	Reasons    []string               // the same clauses, one by one
	Since      time.Time              // the earliest known beginning
	IsPassing  bool                   // for all partitions; see [admin.PartitionState]
}

// String returns "3 partitions refuse writes".
func (t Trouble) String() string { return t.Condition.Count(len(t.Partitions)) }

// Troubles are the partitions that are not known to work, the worst condition first.
type Troubles []Trouble

// Count returns the number of partitions in a condition.
func (all Troubles) Count(c admin.Condition) int {
	for _, t := range all {
		if t.Condition == c {
			return len(t.Partitions)
		}
	}
	return 0
}

// Lasting returns the worst failure that no ordinary failover ends, or nil.
func (all Troubles) Lasting() *Trouble {
	if i := slices.IndexFunc(all, func(t Trouble) bool { return t.Condition.Fails() && !t.IsPassing }); i >= 0 {
		return &all[i]
	}
	return nil
}

// TroublesOf sums up the states of all partitions.
func TroublesOf(s *admin.Snapshot) Troubles {
	return troublesAmong(s, topicsInDoubt(s), func(*admin.Partition) bool { return true })
}

// FailingPartition is a partition whose writes are known to fail or to wait.
type FailingPartition struct {
	*admin.Partition
	State admin.PartitionState
}

// Stopped returns the failing partitions by topic. Of the steps of an ordinary failover, it has only the lack of a leader,
// and the wait for a follower without which too few replicas are left.
func Stopped(s *admin.Snapshot) map[string][]FailingPartition {
	all := map[string][]FailingPartition{}
	states := s.States()
	for _, t := range topicsInDoubt(s) {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if state := states.AfterShrink(t, p); state.Condition.Fails() && (!state.IsPassing || p.Offline()) {
				all[t.Name] = append(all[t.Name], FailingPartition{p, states.Of(t, p)})
			}
		}
	}
	return all
}

func troublesAmong(s *admin.Snapshot, topics []*admin.Topic, matters func(*admin.Partition) bool) (all Troubles) {
	tallies := make([]tally, len(admin.Conditions))
	states := s.States()
	for _, t := range topics {
		for i := range t.Partitions {
			if !matters(&t.Partitions[i]) {
				continue
			}
			if state := states.Of(t, &t.Partitions[i]); state.Condition != admin.Works {
				tallies[state.Condition.Rank()].add(t, &t.Partitions[i], state)
			}
		}
	}
	for _, t := range tallies {
		if len(t.Partitions) > 0 {
			t.Reasons = describeReasons(s, t.reasons)
			t.Why = strings.Join(t.Reasons, "; ")
			all = append(all, t.Trouble)
		}
	}
	return all
}

// topicsInDoubt leaves out the topics whose partitions all work, as far as their totals show that. Internal topics come last.
func topicsInDoubt(s *admin.Snapshot) []*admin.Topic {
	isSick := func(b admin.Broker) bool { return !b.Serves() || b.IsFull() || b.IsApart() || b.HasPauses() }
	doubtsAll := s.Problem != "" || slices.ContainsFunc(s.Brokers, isSick)
	var own, internal []*admin.Topic
	for _, t := range s.Topics {
		switch {
		case !doubtsAll && looksWell(t):
		case t.Internal:
			internal = append(internal, t)
		default:
			own = append(own, t)
		}
	}
	return append(own, internal...)
}

func looksWell(t *admin.Topic) bool {
	sum := t.Totals()
	needsMinISR := t.MinISR == 0 && (sum.UnderReplicated > 0 || t.Strict)
	return !needsMinISR && sum.Offline+sum.BelowMinISR+sum.New+sum.Opaque+sum.Disowned+sum.Stalled == 0
}

// tally collects a trouble.
type tally struct {
	Trouble
	reasons []sharedReason
}

type sharedReason struct {
	text       string
	partitions int
	brokers    []int32 // sorted
}

func (t *tally) add(topic *admin.Topic, p *admin.Partition, state admin.PartitionState) {
	if len(t.Partitions) == 0 {
		t.Trouble = Trouble{Condition: state.Condition, IsPassing: true}
	}
	t.Partitions = append(t.Partitions, admin.TopicPartition{Topic: topic.Name, Partition: p.ID})
	t.IsPassing = t.IsPassing && state.IsPassing
	if t.Since.IsZero() || !state.Since.IsZero() && state.Since.Before(t.Since) {
		t.Since = state.Since
	}
	reason, broker := state.Reason()
	i := slices.IndexFunc(t.reasons, func(r sharedReason) bool { return r.text == reason })
	if i < 0 {
		i = len(t.reasons)
		t.reasons = append(t.reasons, sharedReason{text: reason})
	}
	r := &t.reasons[i]
	r.partitions++
	if at, isListed := slices.BinarySearch(r.brokers, broker); !isListed {
		r.brokers = slices.Insert(r.brokers, at, broker)
	}
}

func describeReasons(s *admin.Snapshot, all []sharedReason) []string {
	slices.SortStableFunc(all, func(a, b sharedReason) int { return cmp.Compare(b.partitions, a.partitions) })
	clauses := make([]string, len(all))
	for i, r := range all {
		clauses[i] = strings.Replace(r.text, admin.TheBroker, nameOneOf(s, r.brokers), 1)
		if len(all) > 1 {
			clauses[i] = "for " + human.Count(int64(r.partitions)) + " of them, " + clauses[i]
		}
	}
	return clauses
}

// NameBrokers returns "broker-1", "broker-1 and 2", "rack c" or "7 brokers" for sorted ids. The snapshot may be nil.
func NameBrokers(s *admin.Snapshot, ids []int32) string {
	switch len(ids) {
	case 0:
		return ""
	case 1:
		return admin.NodeName(ids[0])
	case 2:
		return admin.NodeName(ids[0]) + " and " + admin.IDs(ids[1:])
	}
	if rack := wholeRack(s, ids); rack != "" {
		return "rack " + rack
	}
	return human.Plural(len(ids), "broker")
}

// wholeRack returns the rack that has exactly these brokers, or "".
func wholeRack(s *admin.Snapshot, ids []int32) string {
	if s == nil {
		return ""
	}
	byRack := map[string][]int32{}
	for i := range s.Brokers {
		byRack[s.Brokers[i].Rack] = append(byRack[s.Brokers[i].Rack], s.Brokers[i].ID)
	}
	for rack, members := range byRack {
		if slices.Equal(members, ids) {
			return rack
		}
	}
	return ""
}

// brokersAre returns the subject and verb of a sentence about brokers that fits into a header: "broker-1 is ", "rack a is ".
func brokersAre(s *admin.Snapshot, ids []int32) string {
	const maxNames = 3
	switch {
	case len(ids) <= maxNames:
		return admin.NodeNames(ids) + admin.IsAre(ids)
	case wholeRack(s, ids) != "":
		return NameBrokers(s, ids) + " is "
	}
	return NameBrokers(s, ids) + " are "
}

// nameOneOf returns "broker-1", "broker-1 or 2", "a broker of rack c" or "one of 7 brokers".
func nameOneOf(s *admin.Snapshot, brokers []int32) string {
	rack := admin.MustBroker(s, brokers[0]).Rack
	isElsewhere := func(id int32) bool { return admin.MustBroker(s, id).Rack != rack }
	switch {
	case len(brokers) == 1:
		return admin.NodeName(brokers[0])
	case len(brokers) == 2:
		return admin.NodeName(brokers[0]) + " or " + strconv.Itoa(int(brokers[1]))
	case rack != "" && !slices.ContainsFunc(brokers, isElsewhere):
		return "a broker of rack " + rack
	}
	return "one of " + human.Plural(len(brokers), "broker")
}
