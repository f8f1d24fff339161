package records

import (
	"fmt"
	"slices"
	"time"
)

// examine notes the time of a record, and holds or delivers a match.
func (s *search) examine(c *cursor, r *Record, isMatch bool) error {
	if r.Time.After(c.reached) {
		c.reached = r.Time
	}
	if c.oldest.IsZero() || r.Time.Before(c.oldest) {
		c.oldest = r.Time
	}
	switch {
	case !isMatch:
	case s.keep > 0 && len(s.held.list) >= s.keep && r.Time.Before(s.held.list[0].at):
		s.dropped = true
	case s.keep > 0:
		s.held.add(match{r.Time, *r})
		s.changed = true
		s.trim()
	case s.live:
		return s.pass(*r)
	default:
		s.held.add(match{c.reached, *r}) // this time never decreases, so a partition keeps its order
		for s.held.weight > mostHeld {
			s.warnOfOrder()
			if err := s.pass(s.held.takeOldest()); err != nil {
				return err
			}
		}
	}
	return nil
}

// trim drops the oldest matches if there are too many, or if they are too large.
func (s *search) trim() {
	for len(s.held.list) > s.keep || s.held.weight > mostHeld && len(s.held.list) > 1 {
		if len(s.held.list) <= s.keep {
			s.keep = len(s.held.list) - 1 // so that no older record fills the gap
			if !s.overweight {
				s.overweight = true
				s.lost("older records are left out, because the newer ones fill the limit of 64 MB")
			}
		}
		s.held.takeOldest()
		s.dropped = true
	}
}

// warnOfOrder reports once that a match is delivered before its turn.
func (s *search) warnOfOrder() {
	if !s.disordered && s.held.list[0].at.After(s.watermark()) {
		s.disordered = true
		s.lost("some records are not in order of time, because more than 64 MB of them waited for other partitions")
	}
}

// advance continues at an offset. At the end of a range, a backward search begins an earlier one if it may have newer
// matches than the oldest one that is held.
func (s *search) advance(c *cursor, next int64) {
	if s.live {
		c.next = next
		return
	}
	next = max(c.next, min(next, c.until))
	s.searched += next - c.next
	if c.next = next; next < c.until {
		return
	}
	full := len(s.held.list) >= s.keep
	switch {
	case s.keep == 0 || c.from <= c.start:
		c.done = true
	case full && !c.oldest.IsZero() && !c.oldest.After(s.held.list[0].at):
		s.searched += c.from - c.start
		c.done, s.dropped = true, true
	default:
		size := min(4*(c.until-c.from), mostAtOnce)
		c.from, c.until, c.oldest = max(c.start, c.from-size), c.from, time.Time{}
		c.next = c.from
	}
}

// watermark returns the time up to which all partitions are read. One without a leader holds the others back until it is
// abandoned.
func (s *search) watermark() time.Time {
	mark := time.Unix(1<<60, 0)
	for _, c := range s.open {
		if !c.done && c.reached.Before(mark) {
			mark = c.reached
		}
	}
	return mark
}

// release delivers the matches that are older than all records that may still arrive.
func (s *search) release() error {
	if s.keep > 0 {
		return nil
	}
	for mark := s.watermark(); len(s.held.list) > 0 && !s.held.list[0].at.After(mark); {
		if err := s.pass(s.held.takeOldest()); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) pass(r Record) error {
	if err := s.deliver(r); err != nil {
		return err
	}
	if s.passed++; s.spec.Max > 0 && s.passed >= s.spec.Max {
		return errEnough
	}
	return nil
}

func (s *search) progress() Progress {
	p := Progress{Searched: s.searched, Of: s.of, Live: s.live, Begins: !s.dropped, Problem: s.problem, Topics: len(s.topics)}
	p.Skipped = s.selector.skipped
	if p.TopicsRead = p.Topics; !s.live {
		p.TopicsRead -= len(s.unread)
	}
	if i := slices.IndexFunc(s.open, func(c *cursor) bool { return c.missing.why != "" }); i >= 0 {
		p.Problem = fmt.Sprintf("%s cannot be read: %s", s.open[i], s.open[i].missing.why)
	} else if len(s.left) > 0 && !s.spec.Follow {
		p.Problem = s.without()
	}
	return p
}
