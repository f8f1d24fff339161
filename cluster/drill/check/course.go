package check

import (
	"fmt"
	"time"

	"kdrill/admin/waits"
	"kdrill/internal/human"
)

// course is the state of a case. The mutex of the session guards it.
type course struct {
	began  time.Time
	first  int // the serial number of its first record
	events []event
	extra  *Record // that was not made from the sample

	holdWrites, holdCommits chan struct{} // closed when the requests may pass; nil if none are held
	heldRecords             int64
	heldCommit              bool
	writes                  int
	overtakeUntil           time.Time
	overtaken               bool
	audit                   audit
	audited                 offsets
	auditedRequest          any
	printed                 []string // the end of the output before the program was stopped after the case
	refusal                 refusal
	faults                  map[int]string // the steps whose faults have hit no request yet, by their ids

	stopLoad func() error // nil without a load
	light    bool         // the case needs no backlog any more

	disturbed bool // it has had a fault, so its times are not the program's own
	crashed   bool
	exits     int    // of the program on its own, since its last progress
	rejection string // the last response of a source that was no success
	notTested string
	drained   bool // the program runs, and has handled all records
	broken    bool // it has stalled or crashed at records that it must skip before the next case
	signs
}

// signs are the facts of a case that suggest the cause of a finding.
type signs struct {
	early      bool // a commit covered a record that was not in the output
	stopped    bool // by SIGTERM
	killed     bool
	refused    bool // a write
	unanswered bool // a write
	fetchError bool
	rebalance  bool
	broker     bool // had a fault
	deleted    bool // records
}

func newCourse(first int) *course {
	return &course{began: time.Now(), first: first, faults: map[int]string{}}
}

// audit is the state of the examination of commits.
type audit int

const (
	unarmed   audit = iota
	armed           // the next commit freezes the program
	frozen          // the broker has not confirmed the commit yet
	confirmed       // the output can be compared with the commit
)

// event is something that happened in a case.
type event struct {
	time      time.Time
	text      string
	kind      eventKind
	at        waits.Partition
	from, end int64 // offsets
}

type eventKind int

const (
	notable eventKind = iota // for all records
	began
	fetched
	committed
)

// mostEvents limits the events of a case.
const mostEvents = 50_000

// note adds an event to the current case. The caller holds the mutex.
func (s *Session) note(e event) {
	if e.time = time.Now(); len(s.now.events) < mostEvents {
		s.now.events = append(s.now.events, e)
	}
	if e.kind == notable {
		s.Step(Event{e.time, e.text})
	}
}

// withheld returns a clause on the writes that are held, empty if there are none.
func (c *course) withheld() string {
	if c.holdWrites == nil || c.heldRecords == 0 {
		return ""
	}
	return fmt.Sprintf(", while its writes of at least %s had not reached the broker", human.Plural(int(c.heldRecords), "record"))
}

// release lets held requests pass, and a frozen program continue. The requests of a process that has ended are dropped.
func (s *Session) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.now
	for _, held := range []*chan struct{}{&c.holdWrites, &c.holdCommits} {
		if *held != nil {
			close(*held)
			*held = nil
		}
	}
	c.audit, c.auditedRequest, c.overtakeUntil = unarmed, nil, time.Time{}
	s.thaw()
}

// mostShown limits the events of a finding.
const mostShown = 8

// story returns the events that concern a record: the faults, its first fetch, the first commit past it, and where the program continued.
func (c *course) story(e *entry) (all []Event) {
	var read, passed bool
	for _, v := range c.events {
		switch {
		case v.kind == notable:
		case v.at != e.at:
			continue
		case v.kind == began:
		case v.kind == fetched && !read && v.from <= e.offset && e.offset < v.end:
			read = true
		case v.kind == committed && !passed && v.end > e.offset:
			passed = true
		default:
			continue
		}
		all = append(all, Event{v.time, v.text})
	}
	return all[:min(len(all), mostShown)]
}

// fetchedSince reports whether a broker has returned a record to the program since a time.
func (c *course) fetchedSince(since time.Time, e *entry) bool {
	for _, v := range c.events {
		if v.kind == fetched && v.at == e.at && v.from <= e.offset && e.offset < v.end && !v.time.Before(since) {
			return true
		}
	}
	return false
}

// mayHaveFetched is [course.fetchedSince], but also true if events are missing.
func (c *course) mayHaveFetched(since time.Time, e *entry) bool {
	return len(c.events) >= mostEvents || c.fetchedSince(since, e)
}
