package failover

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/recovery"
)

var faultTime = time.Unix(1000, 0)

func atSecond(n int) time.Time { return faultTime.Add(time.Duration(n) * time.Second) }

func eventAt(second int, kind admin.Kind, node string) admin.Event {
	return admin.EventJSON{At: atSecond(second), Kind: kind, Subject: node}.Event()
}

func faultAt(second int, verb cluster.Verb, node string) admin.Event {
	return admin.Event{At: atSecond(second), Subject: node, Fault: fmt.Sprint("f", second+1), Detail: admin.Faulted{Verb: string(verb)}}
}

// storyOf returns the story of some events, which kdrill has watched for a minute.
func storyOf(events ...admin.Event) *Story {
	f := failure.Join(recovery.FromEvents(events), time.Time{}, time.Time{})
	f.AsOf, f.Spans = atSecond(60), f.Spans.Where(func(s *failure.Span) bool { return s.State != failure.NotWatching })
	for i := range f.Faults {
		f.Faults[i].Partitions = 3
	}
	return (*Story)(nil).Next(f, events)
}

// with returns the story with further spans.
func (s *Story) with(spans ...failure.Span) *Story {
	f := s.Failure
	f.Spans = failure.Attribute(failure.TargetsOf(f.Faults), slices.Concat(f.Spans, spans), f.AsOf)
	return (*Story)(nil).Next(f, s.events)
}

// killedUntil returns the story of a kill of broker-2, from which the cluster has recovered at a time, unless that is zero.
func killedUntil(end time.Time, losses ...failure.Loss) *Story {
	s := storyOf(faultAt(0, cluster.Kill, "broker-2"))
	s.Faults[0].Main().End.At, s.Faults[0].Main().Losses = end, losses
	return s.with()
}

func (s *Story) first() *impact.Impact { return &s.Impacts[0] }

// outageOf returns a span of some partitions of orders. to is zero while it lasts.
func outageOf(state failure.State, from, to time.Time, ids ...int32) failure.Span {
	s := failure.Span{State: state, From: failure.At(from), To: failure.At(to)}
	for _, id := range ids {
		s.Partitions = append(s.Partitions, admin.TopicPartition{Topic: "orders", Partition: id})
	}
	return s
}
