package recovery

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/source"
	"kdrill/internal/stored"
)

// Until format 11, a failure had no file: see rebuild.go. Format 12 stored a story, which had a record for each command with a clock for
// each node.

// storedFile is [fault.Stored] in any format.
type storedFile struct {
	fault.Stored
	Story json.RawMessage `json:"story"`
}

var fileMigrations = []stored.Migration[storedFile]{
	{To: 13, Apply: func(f *storedFile) { f.Failure = FromStory(f.Story) }},
}

type story struct {
	Records []struct {
		Clocks []clock
		Answer struct{ Total int }
		Waits  []waits.Wait
		// These have the times of spans.
		NoQuorum    []storedPeriod `json:"no_quorum"`
		Standstills []struct {
			storedPeriod
			Partition admin.TopicPartition
			Open      bool
		}
		Groups []struct {
			Name         string
			From         time.Time
			Watched      bool
			CommittedAt  time.Time `json:"committed_at"`
			WatchedUntil time.Time `json:"watched_until"`
		}
	}
	Outages struct {
		From   time.Time
		Gaps   []admin.Gap
		Topics []string
		Spans  []struct {
			storedPeriod
			State      failure.State
			Partitions [][2]int32
			Node       string
			Causes     []string
			Passing    bool
			OfCut      bool `json:"of_cut"`
			OfPause    bool `json:"of_pause"`
		}
	}
	AsOf time.Time `json:"as_of"`
}

type storedPeriod struct{ From, To time.Time }

func (p storedPeriod) span(state failure.State, subject failure.Subject) failure.Span {
	return failure.Span{Subject: subject, State: state, From: failure.At(p.From), To: failure.At(p.To)}
}

// clock has the steps of one node as times since its fault. 0 means "not yet".
type clock struct {
	Fault   admin.Event
	Session time.Duration
	Late    bool
	Earlier []string
	Losses  map[string]logs.LostRecords

	Exited, Started, Resumed, Detected, Gone, Quorum, Returned time.Duration

	Group      string
	Partitions int

	OverAt    time.Time `json:"over_at"`
	Then      string
	Replaced  bool
	EndedBy   string `json:"ended_by"`
	Abandoned string
	Hindrance string
}

// FromStory returns the failure in a story of format 12. It is zero if the story is damaged.
func FromStory(data json.RawMessage) (f failure.Failure) {
	var s story
	if json.Unmarshal(data, &s) != nil {
		return f
	}
	spans, err := s.spansOfPartitions()
	if err != nil {
		return f
	}

	for n, r := range s.Records {
		one := failure.Fault{Partitions: r.Answer.Total}
		for i := range r.Clocks {
			one.Targets, spans = append(one.Targets, r.Clocks[i].target()), append(spans, r.Clocks[i].spans()...)
		}
		if len(one.Targets) > 0 {
			f.Faults, spans = append(f.Faults, one), append(spans, s.spansOfRecord(n, one.Nodes())...)
		}
	}
	for _, p := range s.noQuorum() {
		spans = append(spans, p.span(failure.NoQuorum, failure.Subject{}))
	}
	f.Spans, f.AsOf = failure.Attribute(failure.TargetsOf(f.Faults), spans, s.AsOf), s.AsOf
	return f
}

func (s *story) spansOfPartitions() (all failure.Spans, err error) {
	all = failure.Spans{{State: failure.NotWatching, To: failure.At(s.Outages.From)}}
	for _, gap := range s.Outages.Gaps {
		all = append(all, storedPeriod{gap.From, gap.To}.span(failure.NotWatching, failure.Subject{}))
	}

	for _, old := range s.Outages.Spans {
		span := old.span(old.State, failure.Subject{})
		span.Nodes, span.IsTransient, span.IsSuspect = old.Causes, old.Passing, old.OfCut || old.OfPause
		if len(span.Nodes) == 0 && old.Node != "" {
			span.Nodes = []string{old.Node}
		}
		for _, gap := range s.Outages.Gaps { // a change right after a gap may have happened in it
			if !span.IsOpen() && old.To.Sub(gap.To).Abs() < admin.Polled {
				span.To = failure.Between(failure.Later(gap.From, old.From), old.To)
			}
		}
		if span.Partitions, err = failure.PartitionsOf(old.Partitions, s.Outages.Topics); err != nil {
			return nil, err
		}
		all = append(all, span)
	}
	return all, nil
}

// noQuorum returns each period once. All records that overlapped with one had a copy of it.
func (s *story) noQuorum() (all []storedPeriod) {
	for _, r := range s.Records {
		for _, p := range r.NoQuorum {
			if !slices.ContainsFunc(all, func(known storedPeriod) bool { return known.From.Equal(p.From) }) {
				all = append(all, p)
			}
		}
	}
	return all
}

func (s *story) spansOfRecord(n int, nodes []string) (all failure.Spans) {
	r := &s.Records[n]
	for _, w := range r.Waits {
		span := failure.OfWait(w)
		span.Nodes = []string{w.Client}
		all = append(all, span)
	}
	for _, still := range r.Standstills {
		at := still.Partition
		all = append(all, still.span(failure.NoRecords, failure.Subject{Name: at.String(), Partitions: []admin.TopicPartition{at}}))
	}
	for _, g := range r.Groups {
		span := storedPeriod{g.From, g.CommittedAt}.span(failure.NoCommit, failure.Subject{Name: g.Name})
		span.Nodes, span.To = nodes, cmp.Or(span.To, failure.After(g.WatchedUntil))
		if g.Watched {
			all = append(all, span)
		}
	}
	return all
}

func (c *clock) target() failure.Target {
	t := newTarget(&c.Fault, nil, unsupervised)
	t.Group, t.Session, t.IsLate, t.EarlierIDs, t.Hindrance = c.Group, c.Session, c.Late, c.Earlier, c.Hindrance
	t.IsUndone, t.End = c.Resumed > 0, failure.End{At: c.OverAt, Unmeasured: c.Abandoned}
	if c.Replaced {
		t.End.Next = &admin.Event{At: c.OverAt, Subject: c.Fault.Subject, Fault: c.EndedBy, Detail: admin.Faulted{Verb: c.Then}}
	}
	for partition, records := range c.Losses {
		t.Losses = append(t.Losses, failure.Loss{At: c.at(c.Detected), Partition: partition, Records: records, Leader: c.Fault.Subject})
	}
	slices.SortFunc(t.Losses, func(a, b failure.Loss) int { return cmp.Compare(a.Partition, b.Partition) })
	return t
}

// at returns the time of a step, or zero.
func (c *clock) at(since time.Duration) time.Time {
	if since == 0 {
		return time.Time{}
	}
	return c.Fault.At.Add(since)
}

// spans returns those of the node. Each ends with the fault at the latest.
func (c *clock) spans() (all failure.Spans) {
	node := c.Fault.Subject
	add := func(state failure.State, subject failure.Subject, from, to time.Time) {
		if !from.IsZero() {
			all = append(all, storedPeriod{from, cmp.Or(to, c.OverAt)}.span(state, subject))
		}
	}
	process, part := failure.Subject{Name: node}, failure.Subject{Name: node, Scope: c.Fault.Scope}

	if state := source.ImpairmentOf(&c.Fault); state != "" {
		add(state, part, c.Fault.At, cmp.Or(c.at(c.Resumed), c.at(c.Returned)))
	} else if cluster.VerbOf(c.Fault) == cluster.Pause || cluster.VerbOf(c.Fault) == cluster.Hang {
		add(failure.Paused, process, c.Fault.At, cmp.Or(c.at(c.Resumed), c.at(c.Exited)))
	}
	add(failure.Dead, process, c.at(c.Exited), c.at(c.Started))
	add(failure.CatchingUp, part, c.at(cmp.Or(max(c.Started, c.Resumed), c.Returned)), time.Time{})
	if c.Quorum > 0 {
		add(failure.Electing, failure.Subject{}, c.Fault.At, c.at(c.Quorum))
	}
	if c.Group == "" {
		add(failure.Unregistered, process, c.at(c.Gone), c.at(c.Returned))
		return all
	}

	add(failure.Unregistered, process, c.at(c.Detected), time.Time{})
	unknown := make([]admin.TopicPartition, min(max(c.Partitions, 0), 1<<20)) // the story has only their number
	unread := storedPeriod{c.Fault.At, c.OverAt}.span(failure.NoReader, failure.Subject{Name: c.Group, Scope: node, Partitions: unknown})
	unread.Nodes = []string{node}
	return append(all, unread)
}

// migrateEvents handles the faults without a scope under which a node kept running. The timeline took a reset for the same fault, and
// closed that under the id of the reset. After any other fault of the node, their end is unknown.
func migrateEvents(events []admin.Event) []admin.Event {
	open, renamed := map[string]admin.Event{}, map[string]string{}
	all := make([]admin.Event, 0, len(events))
	for _, e := range events {
		before, isOpen := open[e.Subject]
		switch isFault := e.Kind() == admin.KindFault && e.Scope == "" && e.Subject != admin.Applications; {
		case isFault && isOpen && cluster.VerbOf(e) == cluster.Reset:
			renamed[e.Fault] = before.Fault
			continue
		case isFault && isOpen && fault.Of(cluster.VerbOf(before)).KeepsRunning:
			why := e.Subject + " had another fault before"
			all = append(all, admin.Event{At: e.At, Subject: e.Subject, Fault: before.Fault, Detail: admin.Recovered{Text: why}})
			fallthrough
		case isFault:
			open[e.Subject] = e
		case e.Kind() == admin.KindRecovered:
			delete(open, e.Subject)
		case e.Kind() == admin.KindDown:
			clear(open)
		}
		e.Fault = cmp.Or(renamed[e.Fault], e.Fault)
		all = append(all, e)
	}
	return all
}
