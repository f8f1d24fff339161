package check

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
)

func (r *stepRunner) awaitWrite(ctx context.Context) error {
	s := r.state
	err := r.program.await(ctx, s.currentPace().stallLimit(), func() bool { return s.traps.sawWrite || s.traps.heldRecords > 0 })
	return orUntested(err, "%s wrote nothing", s.subject.Name)
}

// awaitFetch waits until a running process has got records in this phase.
func (r *stepRunner) awaitFetch(ctx context.Context) error {
	s := r.state
	hasFetched := func(in instance) bool { return in.process.runs() && in.process.gotRecordsAt.After(s.phase.Began) }
	err := r.program.await(ctx, s.currentPace().startLimit(), func() bool { return slices.ContainsFunc(s.instances[:], hasFetched) })
	return orUntested(err, "%s fetched nothing", s.subject.Name)
}

// overtakeWrite waits until the tap has refused a write while a later one passed.
func (r *stepRunner) overtakeWrite(ctx context.Context) error {
	const mostTries = 8
	if err := r.awaitWrite(ctx); err != nil {
		return err
	}
	s := r.state
	moment := s.currentPace().moment()
	s.update(func() {
		s.traps.overtakeUntil = time.Now().Add(moment)
		s.traps.disturbed = true
	})
	err := r.program.awaitAtMost(ctx, mostTries*moment, func() bool { return time.Since(s.traps.overtakeUntil) > 5*poll })
	if err == nil && !s.holds(func() bool { return s.phase.has(writeOvertaken) }) {
		return untested(s.subject.Name + " never had two writes of a key in flight")
	}
	return err
}

// longestCommitDelay is a little more than the longest usual time between commits, that of Kafka Connect.
const longestCommitDelay = 65 * time.Second

// awaitCommit waits for a commit of the case's records. Unless commits are held, it returns when the broker has confirmed one, and
// leaves the program frozen. It examines several commits, to find one that covers a record that is not in the output.
func (r *stepRunner) awaitCommit(ctx context.Context) error {
	s := r.state
	began := time.Now()
	s.update(func() { s.traps.audit = auditArmed }) // later only together with a thaw: the next commit may freeze the program at once
	for examined := 1; ; examined++ {
		err := r.program.await(ctx, max(longestCommitDelay+2*s.currentPace().latency, s.subject.Timeout), s.hasReachedCommit)
		if errors.Is(err, errTimeIsOver) {
			s.update(func() { s.traffic.neverCommits = len(s.traffic.committed) == 0 })
		}
		if err != nil || s.holds(func() bool { return s.traps.commitGate != nil }) {
			return orUntested(err, "%s committed no offset within %s", s.subject.Name, human.Age(time.Since(began)))
		}
		// A results command may fail because the frozen program holds a lock. It is then in the middle of its work, too.
		unreadable := r.output.read(ctx, 2*s.currentPace().moment()) != nil
		if s.holds(func() bool { return s.endAudit(unreadable, examined, time.Since(began)) }) {
			return ctx.Err()
		}
	}
}

func (s *state) hasReachedCommit() bool {
	t := s.traps
	if t.audit == auditFrozen && !s.mainProcess().runs() {
		t.audit = auditArmed
	}
	if t.commitGate != nil {
		return t.commitIsHeld || s.awaitsCommitTimer()
	}
	return t.audit == auditConfirmed
}

// awaitsCommitTimer reports whether the program has delivered all records of the case, and has only their commit left to do.
func (s *state) awaitsCommitTimer() bool {
	all := s.phaseRecords()
	return s.commitsByTimer() && len(all) > 0 && every(all, func(r *SentRecord) bool { return r.isAccepted() && !s.isMissing(r) })
}

// endAudit reports whether the search for an early commit ends. If not, the program continues until its next commit.
func (s *state) endAudit(unreadable bool, commits int, took time.Duration) bool {
	s.traps.audit = auditOff
	foundEarly := !unreadable && !s.traffic.transactions && s.noteEarlyCommit(s.traps.auditedOffsets)
	if unreadable || foundEarly || s.examinedEnough(commits, took) {
		return true
	}
	s.traps.audit = auditArmed
	s.thaw()
	return false
}

func (s *state) examinedEnough(commits int, took time.Duration) bool {
	switch {
	case s.traffic.commitsBack: // only some of these commits are early
		return commits >= 200 || took > 10*s.pace.moment()
	case s.commitsByTimer(), commits >= 25, took > 4*s.pace.moment():
		return true
	}
	return commits >= 10 && took > time.Second
}

// noteEarlyCommit reports whether offsets cover records that are not in the output, and records this.
func (s *state) noteEarlyCommit(commit offsets) bool {
	isUnfinished := func(r *SentRecord) bool { return s.isMissing(r) && s.history.lastStop(r) == "" }
	n := len(filter(filter(s.phaseRecords(), commit.covers), isUnfinished))
	if n > 0 {
		s.note(commitWasEarly, "the committed offsets covered "+human.Plural(n, "record")+" that had not reached the output")
	}
	return n > 0
}

// awaitEarlyCommit gives the program the time that it usually takes to commit. A correct one does not commit while its writes are held.
func (r *stepRunner) awaitEarlyCommit(ctx context.Context) error {
	s := r.state
	earlierFacts := read(s, func() int { return len(s.phase.Facts) })
	// A timer also commits the records of earlier cases, a partition at a time.
	isFinishedCommit := func(f Fact) bool { return f.Kind == offsetCommitted && time.Since(f.At) > 10*poll }
	return r.program.awaitAtMost(ctx, read(s, s.usualCommitDelay), func() bool {
		timerHasFired := s.commitsByTimer() && slices.ContainsFunc(s.phase.Facts[earlierFacts:], isFinishedCommit)
		return s.noteEarlyCommit(s.traffic.committed) || timerHasFired
	})
}

func (s *state) usualCommitDelay() time.Duration {
	const autoCommitInterval = 5 * time.Second
	switch delay := s.traffic.commitDelay; {
	case s.group() == "" || s.traffic.neverCommits:
		return s.pace.moment()
	case delay == 0 || s.commitsByTimer():
		return max(delay, autoCommitInterval) + s.pace.moment()/2
	default:
		return delay + s.pace.moment()
	}
}

// awaitRebalance waits until the second instance reads a partition of the input.
func (r *stepRunner) awaitRebalance(ctx context.Context) error {
	s := r.state
	err := r.program.await(ctx, s.currentPace().startLimit(), func() bool {
		p := s.secondProcess()
		return !p.runs() || !p.readyAt.IsZero()
	})
	s.update(func() { s.noteQuietly(Fact{Kind: groupRebalanced}) })
	if why := read(s, s.whyNoSecondInstance); why != "" {
		r.program.kill(ctx, r.program.second())
		return untested(why)
	}
	return orUntested(err, "the second instance got no partition")
}

func (s *state) whyNoSecondInstance() string {
	switch p := s.secondProcess(); {
	case p == nil || !p.runs() && p.started.Before(s.phase.Began):
		return "no second instance was started"
	case p.clashingID != "":
		return fmt.Sprintf("both instances have the transactional id %s: add %s to it", p.clashingID, instanceVariable)
	case p.readyAt.IsZero() && !p.runs():
		return fmt.Sprintf("the second instance exited with %s: it can choose its own ports and folders by %s", p.exit, instanceVariable)
	}
	return ""
}

// killsLeaderOfWeakWriter reports whether a step kills the leader of an output to which the program writes without acks=all.
func (s *state) killsLeaderOfWeakWriter(step script.Step) bool {
	writer, wrote := s.history.Writers[s.targetTopic()]
	return s.killsLeaderOfOutput(step) && wrote && writer.Acks != allAcks
}

// killLeaderBeforeReplication kills the leader of the next write when only it has stored that write. A kill at any other time would
// almost never find one, because followers take less than a millisecond.
func (r *stepRunner) killLeaderBeforeReplication(ctx context.Context) error {
	const (
		fetchWait = 550 * time.Millisecond // until the leader has answered the followers' last fetches: replica.fetch.wait.max.ms
		ackWait   = 300 * time.Millisecond // with acks=0, there is no response
	)
	s := r.state
	s.update(func() { s.traps.hold(&s.traps.writeGate) })
	if _, err := r.feeder.send(ctx, script.Action{Count: read(s, s.lanes)}); err != nil { // a case may have no load
		return err
	}
	if err := r.program.await(ctx, s.currentPace().stallLimit(), func() bool { return s.traps.heldRequest != nil }); err != nil {
		return orUntested(err, "%s wrote nothing", s.subject.Name)
	}
	partition := s.traps.heldWrite // it changes only after the release
	leader, followers, err := r.feeder.cluster.replicasOf(ctx, partition)
	if err != nil {
		return err
	}
	if leader == "" || len(followers) == 0 {
		return untested(fmt.Sprintf("%s has no leader with followers", partition))
	}
	order := func(verb cluster.Verb, nodes ...string) error {
		return r.disturbBrokers(ctx, script.Step{Text: string(verb) + " " + human.And(nodes), Fault: verb, Nodes: nodes})
	}
	if err := errors.Join(order(cluster.Pause, followers...), r.program.pause(ctx, fetchWait)); err != nil {
		return err
	}
	s.release()
	if err := r.program.awaitAtMost(ctx, ackWait, func() bool { return s.traps.heldRequest == nil }); err != nil {
		return err
	}
	s.update(func() {
		s.note(writeUnreplicated, fmt.Sprintf("a write to %s reached only its leader, %s", partition, leader))
	})
	return errors.Join(order(cluster.Kill, leader), order(cluster.Resume, followers...))
}
