package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
)

// ending is how the wait for the records of a case has ended.
type ending int

const (
	waiting  ending = iota
	complete        // all have arrived
	passed          // the program has continued without some
	stalled
	crashing
	unread // the output could not be read
)

// crashLoop is the number of exits without progress that make a crash loop.
const crashLoop = 3

// drain restarts the program if necessary, sends a last record for each key, and waits until it is clear what has become of all records.
func (s *Session) drain(ctx context.Context) (ending, error) {
	if err := s.start(ctx, &s.instances[0]); err != nil {
		return waiting, err
	}
	d := drainage{Session: s, course: s.now}
	s.update(func() { d.exits = 0 })
	for {
		count := 0
		s.update(func() { count, d.sentTo = s.lanes(), s.instances[0].process })
		last, err := s.send(ctx, s.place, script.Action{Count: count})
		if err != nil {
			return waiting, err
		}
		d.last, d.sent, d.rounds = last, time.Now(), d.rounds+1
		end, again := waiting, false
		if err := s.await(ctx, 24*time.Hour, func() bool { // each case has a limited number of records, and progress has a limited pause
			end, again = d.look(time.Now())
			return end != waiting || again
		}); err != nil {
			return waiting, err
		}
		if end == passed || end == stalled {
			end = d.flush(ctx, end)
		}
		if end != waiting {
			s.update(func() {
				d.drained = end <= passed && d.sentTo.runs() && !s.instances[1].process.runs()
				d.broken = end > passed
			})
			return end, nil
		}
	}
}

// drainage is the wait for the records of a case.
type drainage struct {
	*Session
	*course
	last    []*entry // one for each lane
	sent    time.Time
	sentTo  *process
	rounds  int // of last records
	arrived progress
	whole   time.Time // since when nothing is missing
}

// look decides whether the wait is over, or needs further last records. The caller holds the mutex.
func (d *drainage) look(now time.Time) (end ending, again bool) {
	const mostRounds = 3
	all, p := d.entries[d.first:], d.instances[0].process
	missing := filter(all, d.missing)
	if d.arrived.note(int64(len(filter(all, func(e *entry) bool { return e.state == accepted && !d.missing(e) }))), now) {
		d.exits = 0
	}
	// Only a reading that began after a pause shows that nothing has arrived in it.
	idle := d.read.began.Sub(latest(d.arrived.since, p.started, p.ready))
	rejected := slices.ContainsFunc(d.last, func(e *entry) bool { return e.state == excused })
	overtook := !rejected && !slices.ContainsFunc(d.last, d.missing)
	skipped := len(missing) > 0 && !d.Subject.Source() && !slices.ContainsFunc(missing, func(e *entry) bool {
		return !d.wire.committed.covers(e) && (!overtook || d.mayHaveFetched(d.began, e)) // it has not jumped over the record, and may read it again
	})
	grace := 2*time.Second + 2*d.latency + d.moment()
	switch {
	case !skipped: // it may still repeat a write that has failed
		grace += 5 * time.Second
	case overtook && !d.mayHold(p, missing):
		grace = d.moment()
	}
	switch {
	case len(missing) == 0 && !rejected:
		if d.whole.IsZero() {
			d.whole = now
		}
		if d.read.began.After(d.whole) { // for the duplicates in other partitions
			return complete, false
		}
	case d.exits >= crashLoop:
		return crashing, false
	case overtook && idle > grace && (skipped || !d.awaitsCommit(idle)), skipped && d.rounds >= mostRounds && idle > 2*grace:
		return passed, false
	case idle > d.idleLimit(p, now):
		if overtook || skipped {
			return passed, false
		}
		return stalled, false
	case rejected && !slices.ContainsFunc(d.last, func(e *entry) bool { return e.state == queued }) && now.Sub(d.sent) > 10*poll:
		return waiting, true
	case !overtook && d.rounds < mostRounds && (skipped || d.Subject.Source() || d.unfetched(p)) && min(idle, now.Sub(d.sent)) > d.moment(): // last records can be lost, too
		return waiting, true
	}
	if now.Sub(latest(d.read.began, d.arrived.since)) > d.stallLimit() && d.read.problem != nil {
		return unread, false
	}
	return waiting, false
}

// flush stops the program if its last records are missing, because it may keep them in a buffer. It returns how the wait has ended then.
func (d *drainage) flush(ctx context.Context, end ending) ending {
	var crashed bool
	var events int
	if d.locked(func() bool {
		crashed, events, d.printed = d.crashed, len(d.events), d.lastOutput()
		return !slices.ContainsFunc(d.last, d.missing)
	}) {
		return end
	}
	d.endAll(lastStop + d.startup)
	err := d.readOutput(ctx, d.stallLimit())
	d.update(func() {
		d.crashed, d.events = crashed, d.events[:events] // the stop is no part of the case
		if err == nil && !slices.ContainsFunc(d.entries[d.first:], d.missing) && !slices.ContainsFunc(d.last, func(e *entry) bool { return e.state != accepted }) {
			end = complete
		}
	})
	return end
}

// unfetched reports whether a process that reads has not got one of the last records. It may have begun behind it.
func (d *drainage) unfetched(p *process) bool {
	return !p.ready.IsZero() && slices.ContainsFunc(d.last, func(e *entry) bool { return d.missing(e) && p.reads[e.at] && !d.fetchedSince(d.began, e) })
}

// mayHold reports whether a running process may still have one of the records: in its memory, or in a further topic that it reads.
func (d *drainage) mayHold(p *process, some []*entry) bool {
	for at := range p.reads {
		if at.Topic != d.input {
			return true
		}
	}
	return d.instances[1].process.runs() || slices.ContainsFunc(some, func(e *entry) bool { return d.mayHaveFetched(p.started, e) })
}

// awaitsCommit reports whether a program that commits offsets may still deliver the records that it has not committed.
func (d *drainage) awaitsCommit(idle time.Duration) bool {
	return len(d.wire.committed) > 0 && idle < d.stallLimit()
}

// idleLimit returns how long a process may deliver nothing.
func (d *drainage) idleLimit(p *process, now time.Time) time.Duration {
	const session = 45 * time.Second // after which a group gives up a member, by default
	silence := 10*time.Second + 2*d.startup + 2*d.latency
	switch {
	case d.Subject.Timeout > 0:
	case p.ready.IsZero() && d.Subject.Append == "":
		return d.startLimit()
	case d.broker || p.joined.After(p.fetched):
		return d.stallLimit() + session
	case !d.Subject.Source() && now.Sub(p.asked) > silence: // a consumer sends heartbeats
		return silence
	}
	return d.stallLimit()
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// prepare makes sure that one instance runs and handles records, whatever the last case has left. first is the next step.
func (s *Session) prepare(ctx context.Context, first script.Step) error {
	for tries := 0; ; tries++ {
		var drained, broken, second, moved bool
		var moment time.Duration
		s.update(func() {
			moment, moved = s.moment(), s.now.broker
			drained, broken, second = s.now.drained && s.instances[0].process.runs(), s.now.broken, s.instances[1].process.runs()
		})
		if moved { // only now, because a client that has not yet noticed the first move of its coordinator may hang after the second
			if err := s.restoreLeaders(ctx); err != nil {
				return err
			}
		}
		switch {
		case drained && !moved:
			return nil
		case tries > 2:
			return s.unclear("%s no longer delivers records, even after a restart without a fault", s.name)
		case broken:
			s.endAll(0)
			if err := s.skipAll(ctx); err != nil {
				return err
			}
		case second: // the first one would notice only with its next heartbeat that it is alone
			if s.endAll(moment); first.Fault == cluster.Stop && s.Subject.Instance(first.Nodes[0]) == 1 {
				return nil
			}
		}
		s.update(func() { s.now = newCourse(len(s.entries)) })
		if end, err := s.drain(ctx); err != nil {
			return err
		} else if end == unread {
			return s.unclear("%v", s.problem())
		}
	}
}

func (s *Session) problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.read.problem
}

// skipAll lets the program continue behind all records that were sent.
func (s *Session) skipAll(ctx context.Context) error {
	group := ""
	s.update(func() {
		group = s.group()
		for _, e := range s.entries {
			if e.state == queued {
				e.state = excused
			}
		}
	})
	if s.input == "" {
		return nil
	}
	ends, err := s.admin.ListEndOffsets(ctx, s.input)
	switch err = cmp.Or(err, ends.Error()); {
	case err != nil:
	case group == "":
		_, err = s.admin.DeleteRecords(ctx, ends.Offsets())
	default:
		err = s.admin.CommitAllOffsets(ctx, group, ends.Offsets())
	}
	if err != nil {
		return fmt.Errorf("kdrill could not skip the records of the last case: %w", err)
	}
	return nil
}

// judge counts the records of the case. The caller holds the mutex.
func (s *Session) judge(name string, end ending) Result {
	c := s.now
	all := filter(s.entries[c.first:], func(e *entry) bool { return e.state == accepted })
	r := Result{Sent: int64(len(all)), Diverted: int64(len(filter(all, s.diverted))), Crashed: c.crashed, NotTested: c.notTested}
	when := situation(name, s.name)
	if c.notTested != "" {
		when = "although the fault of this case never came"
	}
	find := func(kind Kind, some []*entry, format string, args ...any) {
		if len(some) == 0 {
			return
		}
		f := Finding{
			Kind: kind, Records: int64(len(some)), Of: r.Sent, Summary: fmt.Sprintf(format, args...) + ", " + when,
			First: s.describeRecord(some[0]), Events: c.story(some[0]), Cause: s.cause(kind, some[0]), Log: s.Log,
		}
		if kind == Stalled || kind == CrashLoop {
			if f.First, f.Output = cmp.Or(c.extra, f.First), c.printed; kind == CrashLoop {
				f.Output = s.lastOutput()
			}
		}
		r.Findings = append(r.Findings, f)
	}
	share := func(some []*entry) string {
		return fmt.Sprintf("%d of %s", len(some), human.Plural(len(all), "record"))
	}
	missing := filter(s.entries[c.first:], s.missing)
	if len(missing) == 0 && end > passed { // a source has rejected them
		missing = filter(s.entries[c.first:], func(e *entry) bool { return e.state == excused })
	}
	switch end {
	case unread:
		r.Doubt = s.read.problem.Error()
		return r
	case stalled:
		find(Stalled, missing, "%s keeps running, but %s did not arrive", s.name, human.Plural(len(missing), "record"))
	case crashing:
		find(CrashLoop, missing, "%s exited %d times without progress", s.name, c.exits)
	default:
		r.Lost = new(int64(len(missing)))
		find(Lost, missing, "%s", share(missing))
	}
	if twice := filter(all, s.duplicated); s.profile.NoDuplicates == "" {
		r.Duplicated = new(int64(len(twice)))
		find(Duplicated, twice, "%s", share(twice))
	}
	if early := s.reordered(all); s.profile.NoOrder == "" && end <= passed { // a repetition may still restore the order
		r.Reordered = new(int64(len(early)))
		find(Reordered, early, "%s arrived before an earlier one with the same key", share(early))
	}
	return r
}

func (s *Session) describeRecord(e *entry) *Record {
	r := s.record(e)
	if s.Subject.Source() {
		return &Record{Value: printable(r.Value)}
	}
	return &Record{Topic: e.at.Topic, Partition: new(e.at.Number), Offset: new(e.offset), Key: string(r.Key), Value: printable(r.Value)}
}
