package failover

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
)

// View is what a console knows at one moment.
type View struct {
	Now      time.Time
	Story    *Story          // may be nil
	Status   *cluster.Status // may be nil
	Snapshot *admin.Snapshot // may be nil
	Counted  *admin.Snapshot // see [health.Counted]
	Health   health.Health   // of Counted
	Troubles health.Troubles // of Counted
}

// Facts has the conclusions about one moment, which all screens share. At a step of a story, the impacts stay final.
type Facts struct {
	Faults []impact.Impact // the oldest first
	// Unseen has the brokers that left before anything observed the cluster. It is empty beside Faults.
	Unseen []impact.Impact
	// Loss has the acknowledged records that the faults have lost in topics that still exist.
	Loss impact.Loss
	// Failing counts the user's partitions in each state, the most first, if they decide the health of the cluster. FailingTopic is set if
	// one topic has them all.
	Failing      []health.Count
	FailingTopic string
	Waiting      []Waiting
	// Meaning is what the state of the cluster means for its clients, and Danger whether acknowledged records can be lost.
	Meaning, Danger Meaning

	view  View
	spans failure.Spans // of the story at the moment
}

// Waiting is a client that cannot write, or cannot read.
type Waiting struct {
	Client, Does string
	Took         time.Duration
	// Unread counts the partitions of a failed consumer, if only those wait.
	Unread int
	Text   string // "billing cannot read"
}

// Conclude returns the facts of a view.
func Conclude(v View) Facts {
	f := Facts{view: v}
	if v.Story == nil {
		f.Unseen = impact.Departures(impact.Present{Now: v.Now, Snapshot: v.Snapshot, Troubles: v.Troubles}, v.Snapshot.LeftUnseen)
	} else {
		at := v.Story.AsOf
		f.Faults, f.spans = v.Story.Impacts, v.Story.Spans
		if step := v.Story.Cursor; step != nil {
			at, f.spans = step.At, f.spans.Rewind(step.Settled)
		}
		f.Loss, f.Waiting = lossOf(v), waitingIn(f.spans.Open(), at)
	}

	f.countFailing()
	f.Meaning, f.Danger = meaningOf(&f), dangerOf(v)
	return f
}

// lossOf leaves out the topics that are known to be deleted.
func lossOf(v View) impact.Loss {
	var all []failure.Loss
	for i := range v.Story.Faults {
		all = append(all, v.Story.Faults[i].Losses()...)
	}
	if s := v.Snapshot; s != nil && s.Problem == "" {
		all = slices.DeleteFunc(all, func(l failure.Loss) bool {
			at, _ := admin.ParsePartition(l.Partition)
			_, exists := s.Topic(at.Topic)
			return !exists
		})
	}
	if loss := impact.SumLosses(all); loss.IsHarmful {
		return loss
	}
	return impact.Loss{}
}

// LossLabel returns a few words on [Facts.Loss], or "".
func (f *Facts) LossLabel() string {
	switch {
	case f.Loss.IsZero():
		return ""
	case !f.Loss.IsCommitted:
		return "possible loss with acks=1"
	}
	return cmp.Or(f.Loss.Partition, human.Counted(f.Loss.Partitions, "partition")) + " lost records"
}

func waitingIn(open failure.Spans, at time.Time) (all []Waiting) {
	for _, w := range impact.Worst(waitsIn(open, at)) {
		one := Waiting{Client: w.Client, Does: w.Does, Took: w.Took(), Text: w.Client + " cannot " + w.Does}
		unread := open.In(failure.NoReader).Of(w.Client).Last()
		switch steps := open.In(failure.CannotWrite).Of(w.Client).Steps(); {
		case w.Does == waits.Read && unread != nil && len(unread.Partitions) > 0:
			one.Unread = len(unread.Partitions)
			one.Text += " " + human.Counted(one.Unread, "partition")
		case w.Does == waits.Read || w.Topic == "":
		case steps[len(steps)-1].Partitions > 1:
			one.Text += " to " + human.Counted(steps[len(steps)-1].Partitions, "partition")
		default:
			one.Text += " to " + w.Partition.String()
		}
		all = append(all, one)
	}
	return all
}

// waitsIn returns the waits of clients. The partitions of a failed consumer wait, too, although it cannot report that.
func waitsIn(spans failure.Spans, asOf time.Time) []waits.Wait {
	all := spans.Waits(asOf)
	for _, s := range spans.In(failure.NoReader).Open() {
		if len(s.Partitions) > 0 {
			took := s.Length(asOf).Likely
			all = append(all, waits.Wait{Client: s.Name, Does: waits.Read, From: s.Begin(), Seconds: took.Seconds(), Open: true})
		}
	}
	return all
}

// countFailing counts the partitions that fail now, unless an ordinary failover explains them all.
func (f *Facts) countFailing() {
	v := &f.view
	if v.Health.Level != health.Broken && v.Troubles.Lasting() == nil {
		return
	}

	counts, topics := map[admin.Condition]int{}, map[string]bool{}
	add := func(state admin.Condition, partitions []admin.TopicPartition) {
		for _, at := range partitions {
			if state.Fails() && !at.IsInternal() {
				counts[state]++
				topics[at.Topic], f.FailingTopic = true, at.Topic
			}
		}
	}
	if f.IsOfStep() { // a rewound snapshot has only leaders and ISRs
		for _, s := range f.spans.In(failure.Failing...).Open() {
			add(admin.Condition(s.State), s.Partitions)
		}
	}
	for i := 0; !f.IsOfStep() && i < len(v.Troubles); i++ {
		add(v.Troubles[i].Condition, v.Troubles[i].Partitions)
	}

	if len(topics) > 1 {
		f.FailingTopic = ""
	}
	for _, state := range admin.Conditions {
		if counts[state] > 0 {
			f.Failing = append(f.Failing, health.Count{State: state, Partitions: counts[state]})
		}
	}
	slices.SortStableFunc(f.Failing, func(a, b health.Count) int { return b.Partitions - a.Partitions })
}

// HasFaults reports whether any fault is shown, open or not.
func (f *Facts) HasFaults() bool { return len(f.Faults) > 0 }

// Shown returns the newest open fault, or else the newest one. It returns nil without faults.
func (f *Facts) Shown() *impact.Impact {
	if !f.HasFaults() {
		return nil
	}
	return &f.Faults[f.view.Story.Shown()]
}

// IsOfStep reports whether the facts are about an earlier step of the faults.
func (f *Facts) IsOfStep() bool { return f.view.Story != nil && f.view.Story.Cursor != nil }

// Begin returns when the first fault began, or zero.
func (f *Facts) Begin() time.Time {
	if !f.HasFaults() {
		return time.Time{}
	}
	return f.Faults[0].Fault.Begin()
}

// Timeout returns that of the shown fault, or else that of the latest fault with one.
func (f *Facts) Timeout() (timeout impact.Timeout) {
	if f.HasFaults() {
		timeout = f.Shown().Timeout()
	}
	for i := range slices.Backward(f.Faults) {
		timeout = cmp.Or(timeout, f.Faults[i].Timeout())
	}
	return timeout
}

// Hitting returns the latest fault that has hit a replica of some partitions of a topic, or nil. A harmless one hides no open one that has
// stopped them. A topic that is younger than the fault has none.
func (f *Facts) Hitting(topic string, partitions ...admin.Partition) (latest *impact.Impact) {
	isShown := Includes(topic, partitions...)
	harms := func(i *impact.Impact) bool { // an earlier topic of the same name does not count
		return len(i.Spans.In(failure.Failing...).During(f.view.Story.newTopics[topic], time.Time{}).Notable().OfPartitions(isShown)) > 0
	}
	for n := range f.Faults {
		i := &f.Faults[n]
		isHit := slices.ContainsFunc(partitions, func(p admin.Partition) bool { return hits(i.Fault, topic, &p) })
		if hidesCost := latest != nil && latest.Fault.IsOpen() && harms(latest) && !harms(i); isHit && !hidesCost {
			latest = i
		}
	}
	if latest != nil && f.view.Story.newTopics[topic].After(latest.Fault.Begin()) && !harms(latest) {
		return nil
	}
	return latest
}

// Includes returns whether a partition is among some of a topic.
func Includes(topic string, partitions ...admin.Partition) func(admin.TopicPartition) bool {
	ids := make(map[int32]bool, len(partitions))
	for i := range partitions {
		ids[partitions[i].ID] = true
	}
	return func(at admin.TopicPartition) bool { return at.Topic == topic && ids[at.Partition] }
}

func hits(f *failure.Fault, topic string, p *admin.Partition) bool {
	return slices.ContainsFunc(f.Targets, func(t failure.Target) bool {
		isNamed := len(t.Followed) == 0 || slices.Contains(t.Followed, admin.TopicPartition{Topic: topic, Partition: p.ID}.String())
		return isNamed && slices.Contains(p.Replicas, t.Event.Broker())
	})
}

// FailingTopics returns the worst state of each topic with partitions that fail now, also in an ordinary failover.
func (f *Facts) FailingTopics() map[string]health.Count {
	all := map[string]health.Count{}
	for _, t := range f.view.Troubles {
		for i := 0; t.Condition.Fails() && i < len(t.Partitions); i++ {
			topic := t.Partitions[i].Topic
			if known := all[topic]; known.Partitions == 0 || known.State == t.Condition {
				all[topic] = health.Count{State: t.Condition, Partitions: known.Partitions + 1}
			}
		}
	}
	return all
}

// AllWork reports whether every partition is known to take writes.
func (f *Facts) AllWork() bool { return len(f.view.Troubles) == 0 }

// IsFailingOver reports whether some partitions are in a step of an ordinary failover, before their ISRs have shrunk.
func (f *Facts) IsFailingOver() bool {
	return slices.ContainsFunc(f.view.Troubles, func(t health.Trouble) bool { return t.IsPassing })
}
