package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/statement"
	"kdrill/internal/human"
)

// Departure has the statements about brokers that are down, and left together. No clock has measured them, so its answer has no duration.
type Departure struct {
	Fault
	Brokers []int32
	Since   admin.Beginning
	Failure admin.Failure // of the first broker; zero if Kafka's logs were not read
}

// Departures returns those of all brokers with replicas that are down, the oldest first. It needs Now, Snapshot and Troubles.
func (e *View) Departures() []Departure {
	return e.departuresOf(func(b *admin.Broker) bool { return !b.Registered && e.Snapshot.Loads()[b.ID].Replicas > 0 })
}

func (e *View) departuresOf(isMeant func(*admin.Broker) bool) (all []Departure) {
	if e.Snapshot == nil || e.Snapshot.Problem != "" {
		return nil
	}

	for i := range e.Snapshot.Brokers {
		if b := &e.Snapshot.Brokers[i]; !b.Registered && isMeant(b) {
			all = e.withDeparture(all, b)
		}
	}
	slices.SortStableFunc(all, func(a, b Departure) int { return a.Since.At().Compare(b.Since.At()) })
	for i := range all {
		e.describe(&all[i], all[i+1:])
	}
	return all
}

// withDeparture adds a broker to those that left at the same time, or else as a new departure.
func (e *View) withDeparture(all []Departure, b *admin.Broker) []Departure {
	since := e.Snapshot.DepartureOf(b)
	if since.Latest.IsZero() {
		since.Latest = cmp.Or(e.Snapshot.Looks.Last(), e.Snapshot.At)
	}

	isTogether := func(d Departure) bool {
		return d.Since.Kind == since.Kind && d.Since.IsExact() == since.IsExact() && d.Since.At().Sub(since.At()).Abs() < time.Second
	}
	if i := slices.IndexFunc(all, isTogether); i >= 0 {
		all[i].Brokers = append(all[i].Brokers, b.ID)
		return all
	}
	d := Departure{Brokers: []int32{b.ID}, Since: since}
	if f := e.Snapshot.FailureOf(b.ID); f != nil {
		d.Failure = *f
	}
	return append(all, d)
}

func (e *View) describe(d *Departure, later []Departure) {
	names := make([]string, len(d.Brokers))
	for i, id := range d.Brokers {
		names[i] = admin.NodeName(id)
	}
	when := " down " + phrases.Since(d.Since, e.Now)
	if !d.Since.IsExact() {
		when = " went down " + phrases.Began(d.Since, e.Now)
	}

	d.What = human.And(names) + when
	d.Names = []string{d.What, human.Some(names, 1) + when, human.Some(names, 1) + " down"}
	d.Began, d.Broker, d.IsOfCluster = d.Since.At(), d.Brokers[0], true
	d.Answer = e.answerTo(d, later)
}

// answerTo says what the absence of some brokers means now. Kafka does not remember for how long their failover took.
func (e *View) answerTo(d *Departure, later []Departure) statement.Answer {
	var load admin.Load
	for _, id := range d.Brokers {
		own := e.Snapshot.Loads()[id]
		load.Ceded += own.Ceded
		load.Behind += own.Behind
	}

	all := e.failingWith(d.Brokers, later)
	if load.Ceded > 0 {
		all = append(all, statement.Statement{Condition: statement.LedByOthers, Subject: statement.Partitions(load.Ceded)})
	}
	if load.Behind > 0 {
		all = append(all, statement.Statement{Condition: statement.ReplicasMissing, Subject: statement.Partitions(load.Behind)})
	}
	if len(d.Failure.Pauses) > 0 {
		all = append(all, PauseOf(d.Failure.Pauses[0]))
	}
	if len(all) == 0 {
		return statement.Only(said(statement.Unobserved))
	}
	return statement.Answer{Main: all[0], Notes: all[1:]}
}

// failingWith counts the partitions in each failing state that some brokers have stopped: they had the last replica that failed.
func (e *View) failingWith(brokers []int32, later []Departure) (all []statement.Statement) {
	isDown := func(id int32) bool { return slices.Contains(brokers, id) }
	failedLater := func(id int32) bool {
		return slices.ContainsFunc(later, func(d Departure) bool { return slices.Contains(d.Brokers, id) })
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
