package impact

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// Present is what absences that still last are compared with.
type Present struct {
	Now      time.Time
	Snapshot *admin.Snapshot // may be nil
	Troubles health.Troubles
}

// Departures returns the impacts of some brokers that are down, the oldest first.
func Departures(p Present, isMeant func(*admin.Broker) bool) []Impact {
	s := p.Snapshot
	if s == nil || s.Problem != "" {
		return nil
	}

	var absences []admin.Absence
	for i := range s.Brokers {
		if b := &s.Brokers[i]; !b.Registered && isMeant(b) {
			a := *cmp.Or(s.FailureOf(b.ID), &admin.Absence{Broker: b.ID, Began: s.DepartureOf(b)})
			a.Began.Latest = cmp.Or(a.Began.Latest, s.Looks.Last(), s.At)
			absences = append(absences, a)
		}
	}
	return OfAbsences(absences, p.Now, p)
}

// OfAbsences returns the impacts of failures that only Kafka's logs show, the oldest first. Brokers that left and returned together share
// one. No reading has measured them, so no outage has a length.
func OfAbsences(absences []admin.Absence, asOf time.Time, p Present) (all []Impact) {
	byTime := func(a, b admin.Absence) int { return a.Began.At().Compare(b.Began.At()) }
	for _, a := range slices.SortedStableFunc(slices.Values(absences), byTime) {
		n := slices.IndexFunc(all, func(i Impact) bool { return areTogether(i.Absence, &a) })
		if n < 0 {
			n, all = len(all), append(all, Impact{Fault: &failure.Fault{}, AsOf: asOf, Absence: &a})
		} else {
			all[n].Absence = joinAbsences(*all[n].Absence, &a)
		}
		all[n].addAbsence(&a)
	}

	for n := range all {
		all[n].Names = namesOfAbsence(&all[n], p.Now)
		all[n].cost = costOfAbsence(&all[n], p, all[n+1:])
	}
	return all
}

// addAbsence adds a target with its spans. Its id has the second of the beginning and the broker, so it never names another failure later.
func (i *Impact) addAbsence(a *admin.Absence) {
	second := cmp.Or(a.Began.Earliest, a.Began.Latest.Truncate(time.Hour)).Unix() // a bound is the time of the look
	id := fmt.Sprintf("i%d%d", second, max(a.Broker, 0))
	t := failure.Target{Event: admin.Event{At: a.Began.At(), Subject: phrases.Absent(a), Fault: id, Detail: admin.Faulted{}}, IsLate: true}
	s := failure.Span{Subject: failure.Subject{Name: t.Node()}, State: failure.LeadsNothing, From: timeOf(a.Began), Cause: id}
	if a.End != admin.StillDown {
		t.End.At, s.To = cmp.Or(a.Ended.At(), i.AsOf), cmp.Or(timeOf(a.Ended), failure.Before(i.AsOf))
	}
	i.Fault.Targets, i.Spans = append(i.Fault.Targets, t), append(i.Spans, s)

	for _, p := range a.Pauses {
		group := failure.Subject{Name: p.Group}
		pause := failure.Span{Subject: group, State: failure.NoCommit, From: failure.At(p.From), To: failure.At(p.To)}
		i.Spans = append(i.Spans, pause)
	}
}

func timeOf(b admin.Beginning) failure.Time {
	return failure.Time{Earliest: b.Earliest, Latest: b.Latest}
}

// BrokersOf returns the brokers of a fault. A suspect, and any other node, is -1.
func BrokersOf(f *failure.Fault) (ids []int32) {
	for _, node := range f.Nodes() {
		ids = append(ids, admin.ParseBroker(node))
	}
	return ids
}

func namesOfAbsence(i *Impact, now time.Time) []string {
	nodes, began := i.Fault.Nodes(), i.Absence.Began
	verb, when := " down", " down "+phrases.Since(began, now)
	switch {
	case !i.Fault.IsOpen():
		verb, when = " led nothing", " led nothing"
	case !began.IsExact():
		when = " went down " + phrases.Began(began, now)
	}
	return []string{human.And(nodes) + when, human.Some(nodes, 1) + when, human.Some(nodes, 1) + verb}
}

// costOfAbsence says what an absence means now, or must have meant.
func costOfAbsence(i *Impact, p Present, later []Impact) string {
	isPresent := i.Fault.IsOpen() && p.Snapshot != nil
	if !isPresent && len(i.Absence.Failed) > 0 {
		return describeFailed(i.Absence.Failed[0])
	}
	if !isPresent && (i.Fault.IsOpen() || i.Absence.Broker < 0 || isBrief(i.Absence)) {
		return notObserved
	}
	if !isPresent {
		return hadOtherReplicas
	}

	brokers := BrokersOf(i.Fault)
	if text := failingWithout(brokers, p, later); text != "" {
		return text
	}
	var ceded, behind int
	for _, id := range brokers {
		ceded, behind = ceded+p.Snapshot.Loads()[id].Ceded, behind+p.Snapshot.Loads()[id].Behind
	}
	switch {
	case ceded > 0:
		return fmt.Sprintf(ledByOthers, human.Counted(ceded, "partition"))
	case behind > 0:
		return human.Counted(behind, "replica") + " " + human.Be(behind) + " out of sync"
	}
	return notObserved
}

// isBrief reports whether the ranges of an absence overlap, so that they prove no time without the broker.
func isBrief(a *admin.Absence) bool {
	return a.End == admin.LedAgain && !a.Ended.Earliest.After(a.Began.Latest)
}

// describeFailed names the first partitions, those of the user before internal ones.
func describeFailed(failed admin.FailedPartitions) string {
	var own, internal []string
	for _, at := range failed.Partitions {
		if at.IsInternal() {
			internal = append(internal, at.String())
		} else {
			own = append(own, at.String())
		}
	}
	return fmt.Sprintf(mustHaveBeen, human.Some(append(own, internal...), 2), failed.Condition.Label())
}

// failingWithout counts the partitions in each failing state that some brokers have stopped: they had the last replica that failed.
func failingWithout(brokers []int32, p Present, later []Impact) string {
	isDown := func(id int32) bool { return slices.Contains(brokers, id) }
	failedLater := func(id int32) bool {
		return slices.ContainsFunc(later, func(i Impact) bool { return i.Fault.IsOpen() && slices.Contains(BrokersOf(i.Fault), id) })
	}

	var clauses []string
	for _, t := range p.Troubles {
		own := slices.DeleteFunc(slices.Clone(t.Partitions), func(at admin.TopicPartition) bool {
			partition, exists := p.Snapshot.Partition(at)
			return !exists || !slices.ContainsFunc(partition.Replicas, isDown) || slices.ContainsFunc(partition.Replicas, failedLater)
		})
		switch {
		case len(own) == 0 || !t.Condition.Fails():
		case len(own) == 1:
			clauses = append(clauses, own[0].String()+" "+t.Condition.Predicate(1))
		default:
			clauses = append(clauses, human.Counted(len(own), "partition")+" "+t.Condition.Predicate(len(own)))
		}
	}
	if len(clauses) == 0 {
		return ""
	}
	return human.And(clauses)
}

func areTogether(a, b *admin.Absence) bool {
	isAlike := func(a, b admin.Beginning) bool {
		return a.Kind == b.Kind && a.IsExact() == b.IsExact() && a.At().Sub(b.At()).Abs() < time.Second
	}
	wereOutTogether := a.End == admin.StillDown || slices.Contains(a.AlsoOut, b.Broker) || slices.Contains(b.AlsoOut, a.Broker)
	return a.Broker >= 0 && b.Broker >= 0 && wereOutTogether && a.End == b.End && isAlike(a.Began, b.Began) && isAlike(a.Ended, b.Ended)
}

// joinAbsences adds the evidence and the partitions of a second broker.
func joinAbsences(a admin.Absence, other *admin.Absence) *admin.Absence {
	a.AlsoOut = admin.Without(a.AlsoOut, []int32{other.Broker})
	a.Ends = union(a.Ends, other.Ends, func(e admin.EpochEnd) admin.TopicPartition { return e.TopicPartition })
	a.Failed = slices.Clone(a.Failed)
	for _, failed := range other.Failed {
		i := slices.IndexFunc(a.Failed, func(own admin.FailedPartitions) bool { return own.Condition == failed.Condition })
		if i < 0 {
			i, a.Failed = len(a.Failed), append(a.Failed, admin.FailedPartitions{Condition: failed.Condition})
		}
		itself := func(at admin.TopicPartition) admin.TopicPartition { return at }
		a.Failed[i].Partitions = union(a.Failed[i].Partitions, failed.Partitions, itself)
	}
	slices.SortFunc(a.Failed, func(a, b admin.FailedPartitions) int { return a.Condition.Rank() - b.Condition.Rank() })
	return &a
}

func union[T any](a, b []T, partitionOf func(T) admin.TopicPartition) []T {
	isKnown := map[admin.TopicPartition]bool{}
	for _, one := range a {
		isKnown[partitionOf(one)] = true
	}
	return slices.Concat(a, slices.DeleteFunc(slices.Clone(b), func(one T) bool { return isKnown[partitionOf(one)] }))
}
