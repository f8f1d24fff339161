package outage

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Outage is a time in which at least one partition was in a condition. Each partition has its own beginning and end in it.
type Outage struct {
	Condition admin.Condition
	From, To  time.Time // To is zero while it lasts
	// IsNotable is false for the steps of an ordinary failover.
	IsNotable bool
	// Steps has the number of partitions over time, the oldest first.
	Steps []Step
	// Shares divides the partitions by the time that they were in the condition, the longest first. It is nil while the outage lasts.
	Shares []Share

	isPassing bool
	earliest  time.Time // the end of the previous outage, whose cause may be the same
	periods   map[admin.TopicPartition]period
	current   []admin.TopicPartition // those that are in the condition in seenIn
	seenIn    *admin.Snapshot
}

// Step is the number of partitions in a condition from a time until the next step.
type Step struct {
	At         time.Time
	Partitions int
}

// period has the times of one partition in an outage.
type period struct {
	changed time.Time     // when it last entered or left the condition
	total   time.Duration // of the times that have ended
	isOpen  bool
}

const (
	// passesWithin is longer than the usual sessions of brokers.
	passesWithin = 20 * time.Second
	keptSteps    = 256
	stepLength   = 100 * time.Millisecond
)

// IsOpen reports whether the outage lasts.
func (o *Outage) IsOpen() bool { return o.To.IsZero() }

func (o *Outage) follow(s *admin.Snapshot, t admin.Trouble, now time.Time) {
	if !slices.Equal(o.current, t.Partitions) {
		o.change(s, t.Partitions, now)
	}
	o.seenIn = s
	o.isPassing = o.isPassing && t.IsPassing
	o.judge(now)
}

func (o *Outage) judge(until time.Time) {
	o.IsNotable = o.Condition.Fails() && (!o.isPassing || until.Sub(o.From) > passesWithin)
}

func (o *Outage) end(s *admin.Snapshot, now time.Time) {
	o.change(s, nil, now)
	for _, p := range o.periods {
		if p.changed.After(o.To) {
			o.To = p.changed
		}
	}
	o.Shares = divide(o.periods)
	o.periods = nil
	o.seenIn = nil
	o.judge(o.To)
}

// change records the partitions that have entered or left the condition.
func (o *Outage) change(s *admin.Snapshot, current []admin.TopicPartition, now time.Time) {
	periods := make(map[admin.TopicPartition]period, max(len(o.periods), len(current)))
	changes := map[time.Time]int{}
	states := s.States()
	for _, at := range current {
		p := o.periods[at]
		if !p.isOpen {
			p.changed = o.beginningOf(sinceOf(s, states, at), p, now)
			p.isOpen = true
			changes[p.changed.Truncate(stepLength)]++
		}
		if o.From.IsZero() || p.changed.Before(o.From) {
			o.From = p.changed
		}
		periods[at] = p
	}
	for at, p := range o.periods {
		if _, isCurrent := periods[at]; isCurrent {
			continue
		}
		if p.isOpen {
			end := o.endOf(s, at, now)
			p = period{changed: end, total: p.total + end.Sub(p.changed)}
			changes[end.Truncate(stepLength)]--
		}
		periods[at] = p
	}
	o.periods = periods
	o.current = current
	o.addSteps(changes)
}

// sinceOf returns the time of the cause of a partition's state, or zero if it is unknown.
func sinceOf(s *admin.Snapshot, states admin.States, at admin.TopicPartition) time.Time {
	t, _ := s.Topic(at.Topic)
	if p, exists := s.Partition(at); exists {
		return states.Of(t, p).Since
	}
	return time.Time{}
}

// beginningOf returns when a partition entered the condition. That is the time of its cause, unless it is known to have worked since.
func (o *Outage) beginningOf(cause time.Time, earlier period, now time.Time) time.Time {
	if cause.IsZero() || cause.After(now) || cause.Before(o.earliest) || cause.Before(earlier.changed) {
		return now
	}
	return cause
}

// endOf takes the time of the election or of the new ISR if the cluster has recorded it, because a busy console learns of it later.
func (o *Outage) endOf(s *admin.Snapshot, at admin.TopicPartition, now time.Time) time.Time {
	last := o.periods[at].changed
	if p, exists := o.seenIn.Partition(at); exists && p.ChangedAt.After(last) {
		last = p.ChangedAt
	}
	if p, exists := s.Partition(at); exists && p.ChangedAt.After(last) && !p.ChangedAt.After(now) {
		return p.ChangedAt
	}
	return now
}

// addSteps adds changes of the number of partitions. They may be older than the last step.
func (o *Outage) addSteps(changes map[time.Time]int) {
	count := 0
	for _, step := range o.Steps {
		changes[step.At] += step.Partitions - count
		count = step.Partitions
	}
	o.Steps = nil
	count = 0
	for _, at := range slices.SortedFunc(maps.Keys(changes), time.Time.Compare) {
		count += changes[at]
		o.Steps = append(o.Steps, Step{at, count})
	}
	if excess := len(o.Steps) - keptSteps; excess > 0 { // the oldest steps become one, with their highest number
		highest := slices.MaxFunc(o.Steps[:excess+1], func(a, b Step) int { return a.Partitions - b.Partitions })
		o.Steps[excess] = Step{o.Steps[0].At, highest.Partitions}
		o.Steps = slices.Clone(o.Steps[excess:])
	}
}
