package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/statement"
	"kdrill/internal/human"
)

// RecordsOf returns the records of some absences, the oldest first. Brokers that left and returned together share one.
//
// An id has the second of the beginning and the broker, so it never names another failure later.
func RecordsOf(absences []admin.Absence, asOf time.Time) (all []Record) {
	byTime := func(a, b admin.Absence) int { return a.Began.At().Compare(b.Began.At()) }
	for _, a := range slices.SortedStableFunc(slices.Values(absences), byTime) {
		second := cmp.Or(a.Began.Earliest, a.Began.Latest.Truncate(time.Hour)).Unix() // a bound is the time of the look
		id := fmt.Sprintf("i%d%d", second, max(a.Broker, 0))
		c := Clock{Fault: admin.Event{At: a.Began.At(), Kind: admin.KindFault, Subject: phrases.Absent(&a), Fault: id}, Broker: a.Broker}
		if a.End != admin.StillDown {
			c.OverAt = cmp.Or(a.Ended.At(), asOf)
		}

		i := slices.IndexFunc(all, func(r Record) bool { return areTogether(r.Absence, &a) })
		if i < 0 {
			i, all = len(all), append(all, Record{Clock: c, Began: a.Began, AsOf: asOf, Absence: &a})
		} else {
			all[i].Absence = joinAbsences(*all[i].Absence, &a)
		}
		all[i].Nodes, all[i].Clocks = append(all[i].Nodes, c.Fault.Subject), append(all[i].Clocks, c)
	}
	return all
}

func areTogether(a, b *admin.Absence) bool {
	isAlike := func(a, b admin.Beginning) bool {
		return a.Kind == b.Kind && a.IsExact() == b.IsExact() && a.At().Sub(b.At()).Abs() < time.Second
	}
	return a.Broker >= 0 && b.Broker >= 0 && a.End == b.End && isAlike(a.Began, b.Began) && isAlike(a.Ended, b.Ended)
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

// Departures returns the statements about all brokers with replicas that are down, the oldest first. It needs Now, Snapshot and Troubles.
func (e *View) Departures() []Fault {
	return e.departuresOf(func(b *admin.Broker) bool { return e.Snapshot.Loads()[b.ID].Replicas > 0 })
}

func (e *View) departuresOf(isMeant func(*admin.Broker) bool) []Fault {
	s := e.Snapshot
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
	return e.Absent(RecordsOf(absences, e.Now))
}

// Absent returns the statements about the records of [RecordsOf]. No clock has measured them, so no outage has a duration.
func (e *View) Absent(records []Record) (all []Fault) {
	for i := range records {
		r := &records[i]
		f := Fault{ID: r.ID(), Absence: r.Absence, Began: r.Fault.At, Ended: r.OverAt, Broker: r.Broker, IsOfCluster: true}
		for n := range r.Clocks {
			f.Brokers = append(f.Brokers, r.Clocks[n].Broker)
		}

		verb, when := " down", " down "+phrases.Since(r.Began, e.Now)
		switch {
		case !r.Open():
			verb, when = " led nothing", " led nothing"
		case !r.Began.IsExact():
			when = " went down " + phrases.Began(r.Began, e.Now)
		}
		f.What = human.And(r.Nodes) + when
		f.Names = []string{f.What, human.Some(r.Nodes, 1) + when, human.Some(r.Nodes, 1) + verb}
		f.Answer = e.answerToAbsence(&f, records[i+1:])
		all = append(all, f)
	}
	return all
}

// answerToAbsence says what an absence means now, or must have meant.
func (e *View) answerToAbsence(f *Fault, later []Record) statement.Answer {
	const maxPauses = 3
	all := mustHaveFailed(f.Absence)
	if f.IsOpen() && e.Snapshot != nil {
		all = append(e.failingWith(f.Brokers, later), e.missingLoad(f.Brokers)...)
	}
	for i, p := range f.Absence.Pauses {
		if i == maxPauses {
			others := statement.Subject{Count: len(f.Absence.Pauses) - i}
			all = append(all, statement.Statement{Condition: statement.MorePaused, Subject: others})
			break
		}
		all = append(all, PauseOf(p))
	}

	switch {
	case len(all) > 0:
		return statement.Answer{Main: all[0], Notes: all[1:]}
	case f.IsOpen() || f.Broker < 0:
		return statement.Only(said(statement.Unobserved))
	}
	return statement.Only(said(statement.HadOtherReplicas))
}

// mustHaveFailed names the first partitions in each state, those of the user before internal ones.
func mustHaveFailed(a *admin.Absence) (all []statement.Statement) {
	for _, failed := range a.Failed {
		var own, internal []string
		for _, at := range failed.Partitions {
			if admin.IsInternalTopic(at.Topic) {
				internal = append(internal, at.String())
			} else {
				own = append(own, at.String())
			}
		}
		subject := statement.Subject{Name: human.Some(append(own, internal...), 2), Count: len(failed.Partitions)}
		cause := statement.Cause{State: failed.Condition}
		all = append(all, statement.Statement{Condition: statement.MustHaveFailed, Subject: subject, Cause: cause})
	}
	return all
}

func (e *View) missingLoad(brokers []int32) (all []statement.Statement) {
	var load admin.Load
	for _, id := range brokers {
		own := e.Snapshot.Loads()[id]
		load.Ceded += own.Ceded
		load.Behind += own.Behind
	}

	if load.Ceded > 0 {
		all = append(all, statement.Statement{Condition: statement.LedByOthers, Subject: statement.Partitions(load.Ceded)})
	}
	if load.Behind > 0 {
		all = append(all, statement.Statement{Condition: statement.ReplicasMissing, Subject: statement.Partitions(load.Behind)})
	}
	return all
}

// failingWith counts the partitions in each failing state that some brokers have stopped: they had the last replica that failed.
func (e *View) failingWith(brokers []int32, later []Record) (all []statement.Statement) {
	isDown := func(id int32) bool { return slices.Contains(brokers, id) }
	failedLater := func(id int32) bool {
		return slices.ContainsFunc(later, func(r Record) bool { return r.Open() && slices.Contains(r.Nodes, admin.NodeName(id)) })
	}
	for _, t := range e.Troubles {
		s := statement.Statement{Condition: statement.Failing, Cause: statement.Cause{State: t.Condition}}
		for _, at := range t.Partitions {
			p, exists := e.Snapshot.Partition(at)
			if exists && slices.ContainsFunc(p.Replicas, isDown) && !slices.ContainsFunc(p.Replicas, failedLater) {
				s.Subject.Count++
				s.Subject.Name = at.String()
			}
		}
		if s.Subject.Count > 1 {
			s.Subject.Name = ""
		}
		if s.Subject.Count > 0 && t.Condition.Fails() {
			all = append(all, s)
		}
	}
	return all
}

// PauseOf returns the statement about a group's pause.
func PauseOf(p admin.GroupPause) statement.Statement {
	return statement.Statement{
		Condition: statement.PausedCommits,
		Subject:   statement.Named(p.Group),
		Duration:  statement.Exactly(p.To.Sub(p.From)),
	}
}
