package uitest

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/fault/source"
	"kdrill/tui/contract"
)

// Course is the fault of one node with the steps of its recovery. Each step has its time since the fault, and 0 means not yet.
type Course struct {
	failure.Target
	Gone     time.Duration // the cluster has given the node up
	Led      time.Duration // its partitions have new leaders
	Undone   time.Duration // the node was started, resumed or healed
	Returned time.Duration // the node is a member again
}

// CourseOf returns a fault that has no effect yet.
func CourseOf(e admin.Event) Course {
	e.Detail = e.Faulted()
	return Course{Target: recovery.FromEvents([]admin.Event{e})[0].Faults[0].Targets[0]}
}

// Killed is broker-2, which was killed five seconds ago. All of its partitions have a new leader.
func Killed() Course {
	c := CourseOf(Fault()[0])
	c.Session, c.Gone, c.Led = 2*time.Second, 2021*time.Millisecond, 2101*time.Millisecond
	return c
}

// Paused is broker-3, which was paused a second ago.
func Paused() Course {
	c := CourseOf(Second()[0])
	c.Session = 2 * time.Second
	return c
}

// after returns the time of a step.
func (c *Course) after(step time.Duration) failure.Time {
	if step == 0 {
		return failure.Time{}
	}
	return failure.At(c.Event.At.Add(step))
}

// spans returns the states of the node. The end of the fault ends them all.
func (c *Course) spans() (all failure.Spans) {
	node, end := failure.Subject{Name: c.Node(), Scope: c.Event.Scope}, failure.At(c.End.At)
	add := func(state failure.State, from, to failure.Time) {
		if !from.IsZero() {
			all = append(all, failure.Span{Subject: node, State: state, From: from, To: cmp.Or(to, end)})
		}
	}

	state := cmp.Or(source.ImpairmentOf(&c.Event), failure.Dead)
	if cluster.VerbOf(c.Event) == cluster.Pause {
		state = failure.Paused
	}
	add(state, failure.At(c.Event.At), c.after(c.Undone))
	add(failure.Unregistered, c.after(c.Gone), c.after(c.Returned))
	add(failure.CatchingUp, c.after(c.Undone), end)
	return all
}

// Failure returns the failure of some faults in a cluster, as it is [Now]. before is that cluster before the faults. Only the first
// command has a failover.
func Failure(before *admin.Snapshot, all ...Course) failure.Failure {
	f := failure.Failure{AsOf: Now}
	var missing []admin.Missing
	for i, c := range all {
		if i == 0 || c.Event.Faulted().AllNodes == "" || c.Event.Faulted().AllNodes != all[i-1].Event.Faulted().AllNodes {
			f.Faults = append(f.Faults, failure.Fault{Partitions: health.UserPartitions(before)})
		}
		c.IsUndone = c.IsUndone || c.Undone > 0 && cluster.VerbOf(c.Event) != cluster.Kill
		command := &f.Faults[len(f.Faults)-1]
		command.Targets, f.Spans = append(command.Targets, c.Target), append(f.Spans, c.spans()...)
		if len(f.Faults) == 1 && c.Led > 0 {
			missing = append(missing, admin.Missing{ID: c.Event.Broker(), Broker: true, Since: c.Event.At.UnixMilli()})
		}
	}

	if len(missing) > 0 {
		f.Spans = append(f.Spans, Troubles(before.Without(missing...), all[0].Event.At, all[0].after(all[0].Led).Moment())...)
	}
	return With(f)
}

// With adds spans to a failure, and gives them their causes.
func With(f failure.Failure, spans ...failure.Span) failure.Failure {
	f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), slices.Concat(f.Spans, spans), f.AsOf)
	return f
}

// Outage returns a span of some partitions. to is zero while it lasts.
func Outage(state failure.State, from, to time.Time, partitions ...admin.TopicPartition) failure.Span {
	return failure.Span{Subject: failure.Subject{Partitions: partitions}, State: state, From: failure.At(from), To: failure.At(to)}
}

// Troubles returns the spans of the partitions that a snapshot does not show as working. to is zero while they last.
func Troubles(s *admin.Snapshot, from, to time.Time) (all failure.Spans) {
	for _, t := range health.TroublesOf(health.Counted(s)) {
		span := Outage(failure.State(t.Condition), from, to, t.Partitions...)
		span.IsTransient = t.IsPassing
		all = append(all, span)
	}
	return all
}

// Hurt puts faults of the cluster of [Snapshot] into the status of the supervisor.
func Hurt(d *contract.Data, all ...Course) { Publish(d, Failure(Snapshot(), all...)) }

// Publish puts a failure into the status of the supervisor.
func Publish(d *contract.Data, f failure.Failure) {
	d.Status = new(*d.Status)
	must(recovery.Publish(f, d.Status))
}

// Supervise adds to the faults in the status what a supervisor learns from the other data: the setup, the waits in the events, and the
// troubles in the snapshot. Those troubles have begun with the latest fault, or at the end of its failover.
func Supervise(d *contract.Data) {
	f := recovery.Of(d.Status)
	if f.IsZero() {
		return
	}

	f.Faults = slices.Clone(f.Faults)
	for i := range f.Faults {
		f.Faults[i].Targets = slices.Clone(f.Faults[i].Targets)
	}
	var since time.Time
	for _, t := range failure.TargetsOf(f.Faults) {
		t.Event, since = t.Event.WithSetup(cmp.Or(t.Event.Faulted().Setup, d.Status.SetupOf(t.Node()))), t.Event.At
	}
	for _, s := range f.Spans.In(failure.Conditions...) {
		since = failure.Later(since, s.To.Moment())
	}

	var sources source.All
	for i := range d.Events {
		sources.AddEvent(&d.Events[i], d.Status)
	}
	spans := sources.OfOthers().In(failure.Waiting...)
	if d.Snapshot != nil && f.IsOpen() {
		spans = append(spans, Troubles(d.Snapshot.Without(fault.MissingIn(d.Snapshot, d.Status)...), since, time.Time{})...)
	}
	f.AsOf = d.Now
	Publish(d, With(f, spans...))
}

// Show makes a failure the one that the screens show, as the feed does.
func Show(d *contract.Data, f failure.Failure) {
	d.Failures, d.Story = []failure.Failure{f}, d.Story.Next(f, d.Events)
	d.Conclude()
}

var jsonTime = regexp.MustCompile(`"2\d{3}-\d\d-\d\dT[^"]+"`)

// Later returns a failure with all its times moved.
func Later(f failure.Failure, by time.Duration) (moved failure.Failure) {
	data, err := json.Marshal(f)
	must(err)
	data = jsonTime.ReplaceAllFunc(data, func(quoted []byte) []byte {
		var at time.Time
		must(at.UnmarshalJSON(quoted))
		return []byte(`"` + at.Add(by).Format(time.RFC3339Nano) + `"`)
	})
	must(json.Unmarshal(data, &moved))
	return With(moved) // the key of a fault without an id has its time
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
