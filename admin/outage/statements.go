package outage

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
)

// Statements returns what the answer states at a time. mayBeSlow is true for a fault that can delay writes while all states look well.
func (a Answer) Statements(now time.Time, mayBeSlow bool) statement.Answer {
	if a.IsOfElections {
		subject, took := statement.Partitions(a.Stopped()), statement.Exactly(a.Worst.Longest)
		return statement.Only(statement.Statement{Condition: statement.HadNoLeader, Subject: subject, Duration: took})
	}

	var all []statement.Statement
	add := func(condition statement.Condition, partitions int, took statement.Duration) {
		if partitions > 0 {
			all = append(all, statement.Statement{Condition: condition, Subject: statement.Partitions(partitions), Duration: took})
		}
	}
	var timeless statement.Duration
	add(statement.NoWrites, a.Worst.Partitions, a.worstDuration(now))
	add(statement.HadCutOffLeader, a.Stale, timeless)
	add(statement.OthersTookNoWrites, a.Others.Partitions, a.durationOf(a.Others))
	add(statement.Unjudged, a.Unknown, timeless)
	if len(all) == 0 {
		all = append(all, a.calm(mayBeSlow))
	}
	all[0].Subject.Total = a.Total

	add(statement.FailingAlready, a.Already, timeless)
	if !a.HasOutage() { // otherwise each later fault would change this answer
		add(statement.FailedOtherwise, a.ByOthers, timeless)
	}
	if a.Continued.Length > 0 {
		all = append(all, a.continued())
	}
	add(statement.InternalFailed, a.Internal, timeless)
	if a.HasGap || a.IsEndUnseen {
		all = append(all, statement.Statement{Condition: statement.RecordingHasGap})
	}
	return statement.Answer{Main: all[0], Reasons: a.reasons(), Notes: all[1:]}
}

// StatementsOf is [Answer.Statements] for the answer of [History.Of] a partition.
func (a Answer) StatementsOf(partition string, now time.Time) statement.Answer {
	a.Total, a.Partition = 1, ""
	all := a.Statements(now, false)
	all.Main.Subject = statement.Named(partition)
	return all
}

func (a Answer) continued() statement.Statement {
	c := a.Continued
	took := a.durationOf(Share{Shortest: c.Length, Longest: c.Length, IsAtLeast: c.IsAtLeast})
	took.Own = c.Own
	condition := statement.Continued
	if c.Own > 0 {
		condition = statement.ContinuedInParts
	}
	return statement.Statement{Condition: condition, Subject: statement.Named(c.Partition), Duration: took}
}

// reasons returns why the worst partitions took no writes, as far as that is known.
func (a Answer) reasons() (all []statement.Statement) {
	add := func(condition statement.Condition, partitions int) {
		if partitions > 0 {
			all = append(all, a.reason(condition, partitions))
		}
	}

	isOfAll := a.WithReason == 0
	partitions := a.WithReason
	if isOfAll {
		partitions = a.Worst.Partitions
	}
	switch {
	case a.Reason == "": // an ordinary failover
		add(statement.LostLeader, a.LostLeader)
		add(statement.AwaitedFollower, a.AwaitedFollower)
	case a.Reason == admin.AwaitsFollower:
		add(statement.AwaitedFollower, partitions)
	case a.Reason == admin.AwaitsElection:
		add(statement.AwaitedLeader, partitions)
	case a.Reason == admin.UnawareLeader:
		add(statement.HadUnawareLeader, partitions)
	case isOfAll:
		add(statement.InState, partitions)
	case a.Reason == admin.Leaderless: // the others may lack a leader, too, until their election
		add(statement.SomeOffline, partitions)
	default:
		add(statement.SomeInState, partitions)
	}
	return all
}

func (a Answer) reason(condition statement.Condition, partitions int) statement.Statement {
	subject := statement.Partitions(partitions)
	if a.Partition != "" {
		subject = statement.Named(a.Partition)
	}
	subject.IsRepeated = a.Partition == "" && partitions == a.Worst.Partitions
	return statement.Statement{
		Condition: condition, Subject: subject, Cause: statement.Cause{State: a.Reason}, Duration: statement.Duration{IsOpen: a.IsOpen()},
	}
}

func (a Answer) worstDuration(now time.Time) statement.Duration {
	if !a.IsOpen() {
		return a.durationOf(a.Worst)
	}

	took := statement.Duration{Length: max(now.Sub(a.Since), 0), IsOpen: true}
	switch {
	case a.IsPartial, a.Worst.IsAtLeast:
		took.Bound = statement.AtLeast
	case !a.Worst.IsUniform():
		took.Bound = statement.AtMost
	}
	return took
}

// durationOf returns the length of outages that have ended. A lower limit holds for all of their partitions.
func (a Answer) durationOf(s Share) statement.Duration {
	isAtLeast := s.IsAtLeast || a.IsPartial
	switch {
	case isAtLeast && a.IsEndUnseen:
		return statement.Duration{Bound: statement.Unknown}
	case isAtLeast:
		return statement.Duration{Length: s.Shortest, Bound: statement.AtLeast}
	case a.IsEndUnseen:
		return statement.Duration{Length: s.Longest, Bound: statement.AtMost}
	case !s.IsUniform():
		return statement.Duration{Length: s.Longest, Bound: statement.AtMost, Shortest: s.Shortest}
	}
	return statement.Exactly(s.Longest)
}

func (a Answer) calm(mayBeSlow bool) statement.Statement {
	worked, unobserved := a.Unaccounted()
	condition := statement.StayedWritable
	switch {
	case unobserved > 0, a.IsPartial:
		condition = statement.Unobserved
	case a.Total == 0:
		condition = statement.NoPartitions
	case mayBeSlow:
		condition = statement.NoOutageSeen
	case worked == 0, a.IsBesideOutage && worked == a.Total:
		condition = statement.NoOutage
	}
	return statement.Statement{Condition: condition, Subject: statement.Partitions(worked)}
}
