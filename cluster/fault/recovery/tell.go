package recovery

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// Story returns the open faults with those that overlap, or else the latest ones. It is zero without any.
func (l *Ledger) Story() Story {
	if len(l.clocks) == 0 || l.isFinished {
		return l.told
	}

	l.told = l.tell(false)
	lasts := func(r Record) bool { return r.Open() || r.Answer.IsOpen() }
	l.isFinished = l.asOf.Sub(l.told.End()) > followedFor && !l.waits.isOpen() && !slices.ContainsFunc(l.told.Records, lasts)
	return l.told
}

// Tell returns the story of a ledger that has some clocks and outages. The events add what clients and groups did.
func Tell(clocks []Clock, outages outage.History, events []admin.Event, asOf time.Time) Story {
	l := Ledger{asOf: asOf, outages: fault.Outages{History: outages}}
	for _, c := range clocks {
		c.isFinal = outages.From.IsZero()
		l.clocks = append(l.clocks, &c)
	}
	for i := range events {
		l.waits.add(&events[i], true)
		if e := events[i]; e.Kind == admin.KindGroup || e.Kind == admin.KindCommit {
			l.groupEvents = append(l.groupEvents, e)
		}
	}
	return l.Story()
}

// tell gives each command its share of all that has happened. In the last version of a story, nothing stays open.
func (l *Ledger) tell(isLast bool) Story {
	s := Story{Records: l.records(), Outages: l.told.Outages}
	if !isLast && l.hasSameShares(s.Records) { // a dead rack has many partitions
		for i := range s.Records {
			r, before := &s.Records[i], &l.told.Records[i]
			r.Answer, r.Waits, r.Groups = before.Answer, before.Waits, before.Groups
		}
	} else {
		l.share(&s, isLast)
	}

	for i := range s.Records {
		r := &s.Records[i]
		r.NoQuorum = slices.DeleteFunc(slices.Clone(l.noQuorum), func(p Period) bool { return !p.overlaps(r.Fault.At, r.OverAt) })
		for n := range r.Clocks {
			r.Clocks[n].Answer = r.Answer
		}
	}
	s.giveStandstills(l.flows.standstills, isLast)
	return s.KnownUntil(l.asOf)
}

// hasSameShares reports whether the outages, waits and groups of the last story still hold for some records.
func (l *Ledger) hasSameShares(records []Record) bool {
	isSame := func(r, before Record) bool {
		isRevised := !before.Open() && before.AsOf.Sub(before.OverAt) < RevisedFor
		return !isRevised && r.Cause().Equal(before.Cause()) && r.Times == before.Times && r.Idleness == before.Idleness
	}
	return !l.hasNewEvents && l.outages.HasSameAnswers(l.shared) && slices.EqualFunc(records, l.told.Records, isSame)
}

// share divides the outages, the waits and the costs for groups among the records.
func (l *Ledger) share(s *Story, isLast bool) {
	l.shared, l.hasNewEvents = l.outages.History, false
	s.Outages = l.divide(s.Records)
	if isLast && !slices.ContainsFunc(s.Records, func(r Record) bool { return r.Abandoned != "" }) {
		s.Outages = s.Outages.AtRecovery()
	}
	cutShort := s.Outages.Where(func(span *outage.Span) bool { return isLast && span.IsOpen() })
	if isLast {
		s.Outages = s.Outages.EndedAt(l.asOf)
	}

	for i := range s.Records {
		r := &s.Records[i]
		r.Outages, r.Groups = r.shareOf(s.Outages), r.groupsIn(l.groupEvents)
		if !r.isFinal {
			r.Answer = s.answerTo(r)
			r.doubtEnd(cutShort.OfFault(r.Cause()), l.asOf)
		}
	}
	s.giveWaits(l.waits.explained(s.Outages, l.asOf, isLast))
}

// doubtEnd limits the answer of a fault whose readings have ended before its effects. cutShort has the states that lasted then.
func (r *Record) doubtEnd(cutShort outage.History, lastReading time.Time) {
	switch {
	case r.Answer.HasOutage():
		r.Answer.Worst.IsAtLeast = r.Answer.Worst.IsAtLeast || len(cutShort.Spans) > 0
	case r.Abandoned != "" && r.IsOfCluster():
		wasFailing := slices.ContainsFunc(cutShort.OfUsers().Spans, func(s outage.Span) bool { return s.Condition.Fails() })
		r.Answer.IsPartial = r.Answer.IsPartial || wasFailing || lastReading.Sub(r.Fault.At) < firstReadings
	}
}

// divide returns the outages since the first fault, each with its cause.
func (l *Ledger) divide(records []Record) outage.History {
	from := records[0].Fault.At.Add(-time.Second)
	if slices.ContainsFunc(records, func(r Record) bool { return r.Late }) {
		from = from.Add(-outage.BeforeLeaving)
	}

	h := l.outages.After(from)
	h.To = l.asOf
	for _, c := range l.clocks {
		h = h.WithGap(admin.Gap{From: c.GapUntil, To: c.GapUntil})
		if c.PausesFollower() && c.Resumed > 0 {
			h = h.WithWaitsEndedAt(c.Fault.Subject, c.Fault.At.Add(c.Resumed))
		}
	}

	causes := make([]outage.Cause, len(records))
	for i := range records {
		causes[i] = records[i].Cause()
	}
	h = h.Divided(causes)
	for i := range records {
		h = records[i].withElections(h)
	}
	return h
}

// withElections adds the times without a leader that only events have shown, because no reading fell into them.
func (r *Record) withElections(h outage.History) outage.History {
	const notable = 300 * time.Millisecond // a handover is quicker
	own := h.OfFault(r.Cause()).OfUsers()
	wasRead := own.Covers(r.Fault.At)
	isSeen := slices.ContainsFunc(own.Spans, func(s outage.Span) bool { return s.Condition.Fails() || s.Condition == admin.StaleLeader })
	if isSeen || r.Late || wasRead && r.course() != fault.Crash {
		return h
	}

	var missed []outage.Period
	for i := range r.Clocks {
		c := &r.Clocks[i]
		for at, gap := range c.gaps {
			staysOffline := gap.To.IsZero() && !wasRead && !c.deposed[at.String()].IsZero()
			if !at.IsInternal() && (staysOffline || !gap.From.IsZero() && gap.To.Sub(gap.From) >= notable) {
				missed = append(missed, gap)
			}
		}
	}
	return h.WithElections(r.Cause(), missed)
}

// answerTo sums up the outages of a record.
func (s Story) answerTo(r *Record) outage.Answer {
	end := s.End()
	if s.IsOpen() {
		end = time.Time{}
	}

	answer := r.Outages.Answer(r.Cause(), s.Begin(), end)
	if answer.Continued.Length > 0 { // the write that ends an idle pause is seen late
		answer.Continued.IsAtLeast = answer.Continued.IsAtLeast || slices.ContainsFunc(s.Records, func(r Record) bool { return r.WasIdle })
	}
	return answer
}

// IsOfCluster reports whether the fault may have hit a broker, a controller or a ZooKeeper node.
func (c *Clock) IsOfCluster() bool {
	role := c.Fault.Subject[:max(0, strings.LastIndexByte(c.Fault.Subject, '-'))]
	return c.Broker >= 0 || c.Fault.AllNodes != "" || cluster.Role(role).Member() || c.Marked()
}

// needsNoRecovery reports whether a fault is over when it is undone, because it only disturbs applications, a writer or the proxy.
func (c *Clock) needsNoRecovery() bool {
	return c.forApplications() || !c.IsOfCluster() && c.Group == "" && !cluster.Verb(c.Fault.New).Silences()
}

// Cause returns the fault as a possible cause of outages.
func (c *Clock) Cause() outage.Cause {
	extent := fault.ExtentOf(c.Fault)
	f := outage.Cause{Nodes: []string{c.Fault.Subject}, From: c.Fault.At, To: c.OverAt, IsLate: c.Late, IsReplaced: c.IsReplaced}
	f.IsOfFollower, f.Partitions = c.IsOfFollower(), extent.Partitions
	if c.IsReplaced {
		f.To = f.To.Add(-atOnce) // the beginning of the next fault
	}
	if c.fault().Verb == cluster.Cut {
		f.Peers = extent.Peers
	}
	return f
}
