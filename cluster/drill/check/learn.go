package check

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"kdrill/cluster/drill/script"
)

// calmRecords is the number of records of the run without a fault.
const calmRecords = 36

// Learn starts the program, and sends it records without a fault. Its error is an [Unclear] if they do not arrive.
func (s *Session) Learn(ctx context.Context) (Profile, error) {
	st := s.state
	if err := (firstStart{state: st, program: s.program, proxy: s.proxy}).run(ctx); err != nil {
		return Profile{}, err
	}
	if err := s.feeder.codec.register(ctx, st.input); err != nil {
		return Profile{}, err
	}
	if err := s.feeder.codec.keepUsablePlaces(ctx, s.feeder.sample); err != nil {
		return Profile{}, err
	}
	_ = s.output.read(ctx, st.currentPace().stallLimit()) // chooses unused marks; a command may fail until the first record is stored
	s.workers.Go(func() { s.output.keepReading(s.ctx) })
	if st.subject.Post != "" {
		for lane := range sourceLanes {
			s.workers.Go(func() { s.feeder.keepPosting(s.ctx, lane) })
		}
	}
	calm := calmRun{state: st, program: s.program, feeder: s.feeder}
	found, err := calm.run(ctx)
	if err != nil {
		return Profile{}, err
	}
	st.update(func() {
		st.adopt(found)
		st.beginPhase(0, "")
	})
	s.recognizeFramework()
	s.leftover.needsProbes = len(calm.attempts) > 1 // the program may still be busy with the others
	err = s.chooseGroup(ctx)
	return st.history.Profile, err
}

// recognizeFramework is also called after a failure, because some frameworks appear only in a stack trace.
func (s *Session) recognizeFramework() {
	st := s.state
	printed := s.program.log.tail(1 << 20)
	st.update(func() {
		p := &st.history.Profile
		p.Framework = cmp.Or(p.Framework, frameworkOf(st.traffic.software, st.subject.Run, printed))
	})
}

// attempt has the records with a mark in one place.
type attempt struct {
	place      place
	records    []*SentRecord
	sent       time.Time
	completeAt time.Time // zero until all have arrived
}

func (a *attempt) owed() []*SentRecord {
	return filter(a.records, func(r *SentRecord) bool { return r.State != excused })
}

func (a *attempt) arrived() int {
	return len(filter(a.records, func(r *SentRecord) bool { return len(r.Copies) > 0 }))
}

// calmRun finds a place whose marks all reach the output without a fault.
type calmRun struct {
	state      *state
	program    *program
	feeder     *feeder
	attempts   []*attempt
	longestGap time.Duration // before a delivery
}

// run tries the most promising place alone, because a mark in another field may make a record invalid.
func (c *calmRun) run(ctx context.Context) (*attempt, error) {
	s := c.state
	began := time.Now()
	places := c.feeder.sample.places
	found, err := c.try(ctx, places[:1], false)
	if found != nil || err != nil {
		return found, err
	}
	if s.subject.Append == "" { // a program may have opened its file at the end, after the first records
		places = places[1:]
	}
	if !s.holds(c.keepsExiting) {
		found, err = c.try(ctx, places, true)
	}
	switch {
	case err != nil:
		return nil, err
	case found == nil:
		return nil, c.program.unclear("%s", read(s, c.explainFailure))
	case len(c.attempts) > 1:
		return found, c.checkArrivalAlone(ctx, found.place, 2*time.Since(began))
	}
	return found, nil
}

func (c *calmRun) keepsExiting() bool { return c.state.exits >= crashLoopExits }

// try sends records for each place, and returns an attempt whose records have all arrived, nil if there is none.
func (c *calmRun) try(ctx context.Context, places []place, isLast bool) (*attempt, error) {
	s := c.state
	size := read(s, func() int64 { return s.reading.size })
	for _, at := range places {
		a := &attempt{place: at, sent: time.Now()}
		var err error
		if a.records, err = c.feeder.sendWithMarkIn(ctx, at, script.Action{Count: calmRecords}); err != nil {
			return nil, err
		}
		c.attempts = append(c.attempts, a)
	}
	limit := func() time.Duration { return c.quietLimit(isLast, s.reading.size > size) }
	found, err := c.awaitAttempt(ctx, limit)
	if found != nil || err != nil || !s.holds(c.onlyPrints) {
		return found, err
	}
	s.update(func() { s.history.Profile.Prints = true })
	// The records were printed long ago, so only new ones show the pace.
	return c.try(ctx, []place{read(s, c.printedPlace)}, true)
}

// awaitAttempt waits until an attempt is complete, or nothing has happened for a time.
func (c *calmRun) awaitAttempt(ctx context.Context, limit func() time.Duration) (found *attempt, err error) {
	s := c.state
	var quiet quietTime
	progress := -1
	end := time.Now().Add(10 * s.currentPace().stallLimit())
	err = c.program.await(ctx, noLimit, func() bool {
		if time.Since(end) > time.Duration(len(s.history.Records))*c.longestGap { // it keeps repeating records
			return true
		}
		if now := c.countProgress(); now > progress {
			progress = now
			c.longestGap = max(c.longestGap, quiet.total)
			quiet.restart(time.Now())
		}
		quiet.advance(s.reading.began)
		if found = c.completeAttempt(); found != nil {
			s.pace.latency = found.completeAt.Sub(found.sent)
			return quiet.total > c.timeForFurtherCopies(found)
		}
		isUnreadable := s.reading.problem != nil && time.Since(quiet.until) > limit()
		return c.keepsExiting() || quiet.total > max(limit(), c.timeForSlowWork()) || isUnreadable
	})
	return found, err
}

// timeForFurtherCopies returns how long to wait when all records have reached one output.
func (c *calmRun) timeForFurtherCopies(a *attempt) time.Duration {
	s := c.state
	hasAll := func(topic string) bool { return !slices.ContainsFunc(a.owed(), Output{Topics: []string{topic}}.lacks) }
	mayLeadToMore := func(topic string) bool { return s.history.reads(topic) || !hasAll(topic) }
	if len(s.history.Groups) > 1 || slices.ContainsFunc(topicsOf(a.records), mayLeadToMore) {
		return 2*s.pace.moment() + 2*c.longestGap
	}
	return 300*time.Millisecond + min(s.pace.latency/2, time.Second)
}

// timeForSlowWork returns how long a program may take for its next record. Records for other places would only lengthen its queue.
func (c *calmRun) timeForSlowWork() time.Duration {
	const longestFirstRecord = 20 * time.Second
	s := c.state
	first := c.attempts[0]
	hasUncommittedWork := s.group() != "" && !every(first.records, s.traffic.committed.covers)
	if len(c.attempts) == 1 && first.arrived() == 0 && hasUncommittedWork {
		return longestFirstRecord
	}
	return 3 * c.longestGap
}

// countProgress returns a number that grows when a record is accepted, rejected or delivered.
func (c *calmRun) countProgress() (n int) {
	for _, r := range c.state.history.Records {
		n += len(r.Copies)
		if r.State != queued {
			n++
		}
	}
	return n
}

func (c *calmRun) completeAttempt() *attempt {
	s := c.state
	candidates := c.attempts
	if s.history.Profile.Prints {
		candidates = candidates[len(candidates)-1:]
	}
	for _, a := range candidates {
		if len(a.owed()) >= calmRecords/2 && len(s.expectationOf(a).Outputs) > 0 {
			a.completeAt = cmp.Or(a.completeAt, time.Now())
			return a
		}
	}
	return nil
}

func (s *state) expectationOf(a *attempt) Expectation {
	return learnExpectation(a.owed(), s.subject.Sink() || s.history.Profile.Prints, s.subject.Outputs)
}

// quietLimit returns how long to wait for the next mark. A program that has delivered nothing at all may collect a batch.
func (c *calmRun) quietLimit(isLast, outputHasGrown bool) time.Duration {
	const longestBatch = 12 * time.Second
	p := c.state.pace
	switch {
	case len(c.attempts[len(c.attempts)-1].owed()) == 0:
		return 0
	case !isLast && outputHasGrown:
		return 2*time.Second + p.startup
	case !isLast:
		return 5*time.Second + 2*p.startup
	case outputHasGrown:
		return cmp.Or(p.timeout, 5*time.Second+2*p.startup)
	}
	return cmp.Or(p.timeout, longestBatch+2*p.startup)
}

// onlyPrints reports whether the program's own output should be followed from now on.
func (c *calmRun) onlyPrints() bool {
	s := c.state
	hasNamedOutput := s.subject.Sink() || s.subject.Source() || len(s.subject.Outputs) > 0
	if hasNamedOutput || s.history.Profile.Prints {
		return false
	}
	return len(s.writtenTopics()) == 0 && s.exits == 0 && c.printedPlace() != place{}
}

// printedPlace returns a place whose marks the program has all printed, the zero value if there is none.
func (c *calmRun) printedPlace() place {
	printed := map[int]bool{}
	for serial := range c.state.history.Marker.find(c.program.log.tail(mostResults)) {
		printed[serial] = true
	}
	for _, a := range c.attempts {
		if every(a.records, func(r *SentRecord) bool { return printed[r.Serial] }) {
			return a.place
		}
	}
	return place{}
}

// checkArrivalAlone returns an error unless records arrive when no others follow. Those of further attempts may have pushed the first
// ones through a buffer.
func (c *calmRun) checkArrivalAlone(ctx context.Context, at place, limit time.Duration) (err error) {
	last := &attempt{place: at}
	if last.records, err = c.feeder.sendWithMarkIn(ctx, at, script.Action{Count: calmRecords}); err != nil {
		return err
	}
	err = c.program.await(ctx, max(limit, c.state.subject.Timeout), func() bool { return last.arrived() >= len(last.owed()) })
	if errors.Is(err, errTimeIsOver) {
		return c.program.unclear("%s delivers records only when further ones follow, so a missing one may be lost or still in its buffer: "+
			"let it flush after a second, or after each record; if it only takes long, raise --timeout", c.state.subject.Name)
	}
	return err
}

// adopt sets what the records of the run without a fault have shown.
func (s *state) adopt(calm *attempt) {
	s.place = calm.place
	s.calmProcess = s.mainProcess()
	s.pace.learnTimePerRecord(calm.owed(), s.lanes())
	s.history.Expected = s.expectationOf(calm)
	p := Profile{
		Program: s.subject.Name, Software: s.traffic.software, Input: cmp.Or(s.input, sourceOf(s.subject)), Source: s.subject.Source(),
		Group: s.group(), Prints: s.history.Profile.Prints, Transactions: s.traffic.transactions, Followed: s.place.String(),
		PerRecord: s.pace.perRecord,
	}
	outputs := s.history.Expected.Outputs
	compared := 0
	for _, o := range outputs {
		_, n := o.checkOrder(calm.owed())
		compared += n
		p.Outputs = append(p.Outputs, o.Topics...)
	}
	p.Transactions = p.Transactions && !s.hasStageWithoutTransactions(p.Outputs)
	if !slices.ContainsFunc(outputs, func(o Output) bool { return o.Copies > 0 }) {
		p.NoDuplicates = "the number of copies varies without a fault"
	}
	switch {
	case s.subject.Sink():
		p.NoOrder = "a results command may print records in any order"
	case p.Prints:
		p.NoOrder = "printed lines have no key"
	case compared == 0:
		p.NoOrder = "no two records of the output have the same key"
	case !slices.ContainsFunc(outputs, func(o Output) bool { return o.Ordered }):
		p.NoOrder = "it is not kept without a fault"
	}
	s.history.Profile = p
}
