package check

import (
	"maps"
	"slices"
	"time"
)

// drainDecision is what a session does next while it waits for the records of a phase. It is no verdict.
type drainDecision int

const (
	keepWaiting drainDecision = iota
	sendProbes
	allArrived
	moveOn // the program has continued without some records, which may still come late
	giveUp // it has stopped working, or its output cannot be read
)

// drain is the wait for the records of a phase. It sends probes: a last record for each lane, which shows whether the program has
// continued behind the missing ones. Its methods expect the mutex of the state to be held.
type drain struct {
	*state
	probes      []*SentRecord
	probedAt    time.Time
	probeRounds int
	probedLate  bool // a round was sent after half of the wait

	delivered     int
	quiet         quietTime // since the last delivery or start
	sinceDelivery quietTime
	completeSince time.Time
}

func newDrain(s *state, now time.Time) *drain {
	d := &drain{state: s}
	d.noteDelivery(now)
	return d
}

func (d *drain) noteDelivery(now time.Time) {
	d.exits = 0
	d.quiet.restart(now)
	d.sinceDelivery.restart(now)
}

func (d *drain) noteProbes(probes []*SentRecord, now time.Time) {
	d.probedLate = d.probedLate || d.probeRounds > 0 && d.isHalfway(now)
	d.probes = probes
	d.probedAt = now
	d.probeRounds++
}

func (d *drain) measure(now time.Time) {
	delivered := len(filter(d.phaseRecords(), func(r *SentRecord) bool { return r.isAccepted() && !d.isMissing(r) }))
	if delivered > d.delivered {
		d.delivered = delivered
		d.noteDelivery(now)
	}
	d.quiet.restart(d.mainProcess().started, d.mainProcess().readyAt)
	d.quiet.advance(d.reading.began)
	d.sinceDelivery.advance(d.reading.began)
}

func (d *drain) decide(now time.Time) drainDecision {
	d.measure(now)
	missing := filter(d.phaseRecords(), d.isMissing)
	rejected := slices.ContainsFunc(d.probes, func(r *SentRecord) bool { return r.State == excused })
	if d.isUnreadable(now) {
		return giveUp
	}
	if len(missing) == 0 && !rejected {
		return d.decideWhenComplete(now)
	}
	overtaken := !rejected && !slices.ContainsFunc(d.probes, d.isMissing)
	wait := d.describe(now)
	mayBeSkipped := len(missing) > 0 && len(wait.Backlogs) == 0
	skipped := mayBeSkipped && every(missing, func(r *SentRecord) bool { return d.isSkipped(r, overtaken) })
	switch {
	case d.phase.isCrashLoop(&wait):
		return giveUp
	case d.hasWaitedEnough(missing, overtaken, skipped):
		return moveOn
	case wait.timedOut() && (overtaken || skipped):
		return moveOn
	case wait.timedOut():
		return giveUp
	case rejected && d.canRepeatRejected(now), !overtaken && d.mayHaveLostProbes(now):
		return sendProbes
	}
	return keepWaiting
}

func (d *drain) isUnreadable(now time.Time) bool {
	lastSuccess := slices.MaxFunc([]time.Time{d.reading.began, d.sinceDelivery.since}, time.Time.Compare)
	return d.reading.problem != nil && now.Sub(lastSuccess) > d.pace.stallLimit()
}

// decideWhenComplete waits for duplicates: those of a retry, and those in partitions that were read earlier. A later case could
// otherwise kill the program before its retry.
func (d *drain) decideWhenComplete(now time.Time) drainDecision {
	if d.completeSince.IsZero() || d.traffic.unanswered.isYoungerThan(2*time.Second+d.pace.moment()) {
		d.completeSince = now
	}
	if d.reading.began.After(d.completeSince) {
		return allArrived
	}
	return keepWaiting
}

// isSkipped reports whether the program will not read a record again.
func (d *drain) isSkipped(r *SentRecord, overtaken bool) bool {
	if d.subject.Source() {
		return false
	}
	beganBehind := d.mainProcess().firstOffsets[d.input].covers(r)
	return d.traffic.committed.covers(r) || overtaken && (beganBehind || !d.history.Fetched.contains(r))
}

const mostProbeRounds = 3

// hasWaitedEnough reports whether the next case may begin. Its faults must not hit records that are still on their usual way.
func (d *drain) hasWaitedEnough(missing []*SentRecord, overtaken, skipped bool) bool {
	grace := 2*time.Second + 2*d.pace.latency + d.pace.moment()
	switch quiet := d.quiet.total; {
	case overtaken && skipped && !d.mayStillHold(missing):
		return quiet > d.pace.moment()
	case overtaken && skipped:
		return quiet > grace
	case overtaken: // it may repeat a write that has failed. One that commits offsets has until its commit
		return len(d.traffic.committed) == 0 && quiet > grace+5*time.Second
	default:
		return skipped && d.probeRounds >= mostProbeRounds && quiet > 2*grace
	}
}

// mayStillHold reports whether a running process may have one of the records: in its memory, or in a further topic that it reads.
func (d *drain) mayStillHold(missing []*SentRecord) bool {
	p := d.mainProcess()
	return len(p.firstOffsets) > 1 || d.secondProcess().runs() || slices.ContainsFunc(missing, p.fetched.contains)
}

func (d *drain) canRepeatRejected(now time.Time) bool {
	return now.Sub(d.probedAt) > 10*poll && every(d.probes, func(r *SentRecord) bool { return r.State != queued })
}

// mayHaveLostProbes reports whether further probes are needed to distinguish a loss of the last records from a stall.
func (d *drain) mayHaveLostProbes(now time.Time) bool {
	// The rounds are limited, because probes that arrive in other partitions count as progress.
	if d.probeRounds >= 2*mostProbeRounds || min(d.quiet.total, now.Sub(d.probedAt)) <= d.pace.moment()+2*d.pace.perRecord {
		return false
	}
	p := d.mainProcess()
	missing := filter(d.probes, d.isMissing)
	passedOver := func(r *SentRecord) bool {
		_, reads := p.firstOffsets[d.input][r.Partition]
		return d.traffic.committed.covers(r) || reads && !p.fetched.contains(r)
	}
	if p.readyAt.After(d.probedAt) && slices.ContainsFunc(missing, passedOver) { // a restarted process may have begun behind them
		return true
	}
	if d.probeRounds < mostProbeRounds && (d.subject.Source() || slices.ContainsFunc(missing, passedOver)) {
		return true
	}
	// A program that has dropped records for a while may work again.
	return !d.probedLate && d.isHalfway(now) && d.quiet.total < d.quietLimit()*3/4
}

func (d *drain) isHalfway(now time.Time) bool { return now.Sub(d.probedAt) > d.quietLimit()/2 }

// quietLimit returns how long a process may deliver nothing.
func (d *drain) quietLimit() time.Duration {
	const sessionTimeout = 45 * time.Second // after which a group gives up a member, by default
	switch p := d.mainProcess(); {
	case d.subject.Timeout > 0:
	case p.readyAt.IsZero() && d.subject.Append == "":
		return 3 * d.pace.startLimit() // it has started before, so the machine may be busy
	case d.phase.has(brokerFailed) || p.lastJoin.After(p.lastFetch):
		return d.pace.stallLimit() + sessionTimeout
	}
	return d.pace.stallLimit()
}

// describe returns the state of the wait for the history.
func (d *drain) describe(now time.Time) Wait {
	w := Wait{
		Ended: now, Quiet: d.quiet.total, Limit: d.quietLimit(), Exits: d.exits, ExitingFor: d.sinceDelivery.total,
		Committed: maps.Clone(d.traffic.committed), FirstProbe: d.probes[0].Serial,
		Backlogs: d.backlogsOf(filter(d.probes, d.isMissing), now),
	}
	if p := d.mainProcess(); !p.lastRequest.IsZero() {
		w.Silent = now.Sub(p.lastRequest)
	}
	if p := d.mainProcess(); p.runs() && d.subject.Append == "" {
		w.Starting = p.readyAt.IsZero() && p.lastJoin.IsZero()
	}
	if d.isUnreadable(now) {
		w.Unreadable = d.reading.problem.Error()
	}
	return w
}
