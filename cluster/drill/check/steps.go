package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/host"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// Play carries out the steps of a case, and returns what happened to its records. nodes carries out the steps that concern the cluster, and heal
// undoes them. The findings have no case and no command yet.
func (s *Session) Play(ctx context.Context, c script.Case, nodes func(script.Step) error, heal func() error) (Result, error) {
	if err := s.prepare(ctx, c.Steps[0]); err != nil {
		return Result{}, err
	}
	s.update(func() { s.now = newCourse(len(s.entries)) })
	err := s.steps(ctx, c.Steps, nodes)
	s.release()
	s.proxy.Heal()
	if stop := s.now.stopLoad; s.now.signs.broker && err == nil {
		s.update(func() { s.now.light = true })
		err = errors.Join(heal(), call(stop))
	} else {
		err = errors.Join(err, call(stop))
	}
	if err != nil {
		return Result{}, err
	}
	end, err := s.drain(ctx)
	if err != nil {
		return Result{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.judge(c.Name, end), nil
}

func call(f func() error) error {
	if f == nil {
		return nil
	}
	return f()
}

// untested is the error of a step whose moment never came.
type untested string

func (e untested) Error() string { return string(e) }

// steps carries out steps until one of them finds that the case cannot be tested.
func (s *Session) steps(ctx context.Context, steps []script.Step, nodes func(script.Step) error) error {
	err := s.applies(steps)
	for _, step := range steps {
		if err != nil {
			break
		}
		s.Step(Event{time.Now(), step.Text})
		if err = s.do(ctx, s.resolve(step), nodes); err != nil && !errors.As(err, new(untested)) {
			return fmt.Errorf("%s: %w", step.Text, err)
		}
	}
	s.update(func() {
		if err != nil {
			s.now.notTested = err.Error()
		} else if len(s.now.faults) > 0 {
			s.now.notTested = slices.Sorted(maps.Values(s.now.faults))[0] + " hit no request"
		}
	})
	return nil
}

// applies returns an error if the run without a fault has shown that the moment of a step cannot come.
func (s *Session) applies(steps []script.Step) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, step := range steps {
		switch verb := step.Action.Verb; {
		case s.group() == "" && (verb == script.AwaitCommit || verb == script.AwaitRebalance || verb == script.AddPartition || strings.Contains(step.Text, "$group")):
			return untested(s.name + " is in no consumer group")
		case s.wire.neverCommits && verb == script.AwaitCommit:
			return untested(s.name + " commits no offsets")
		case s.wire.internal && verb == script.AddPartition:
			return untested(s.name + " has internal topics, which must have as many partitions as its input")
		case len(s.profile.Outputs) == 0 && (verb == script.AwaitWrite || verb == script.Overtake || strings.Contains(step.Text, "$output")):
			return untested(s.name + " writes no topic")
		case s.input == "" && (verb == script.AwaitFetch || strings.Contains(step.Text, "$input")):
			return untested(s.name + " reads no topic")
		}
	}
	return nil
}

// resolve replaces $input, $output and $group by what the program uses.
func (s *Session) resolve(step script.Step) script.Step {
	s.mu.Lock()
	defer s.mu.Unlock()
	names := strings.NewReplacer("$input", s.input, "$output", cmp.Or(s.profile.Outputs...), "$group", s.group())
	step.Nodes = slices.Clone(step.Nodes)
	for i, word := range step.Nodes {
		step.Nodes[i] = names.Replace(word)
	}
	if step.Fail != nil {
		f := *step.Fail
		f.Topic, f.Group, step.Fail = names.Replace(f.Topic), names.Replace(f.Group), &f
	}
	if step.Action.Verb == "" {
		step.Text = names.Replace(step.Text)
	}
	return step
}

func (s *Session) do(ctx context.Context, step script.Step, nodes func(script.Step) error) error {
	c, number := s.now, 0
	if len(step.Nodes) > 0 {
		number = s.Subject.Instance(step.Nodes[0])
	}
	if number == 0 || step.Fault != cluster.Kill {
		s.update(s.thaw)
	}
	switch {
	case step.Action.Verb != "":
		return s.act(ctx, step.Action)
	case step.Fail != nil:
		return s.fail(*step.Fail, step.Text)
	case step.Wait > 0:
		return ignoreNever(s.await(ctx, step.Wait, func() bool { return false }))
	case step.Heal:
		s.release()
		s.proxy.Heal()
		return nodes(step)
	case number == 0:
		s.update(func() {
			c.disturbed, c.crashed, c.broker = true, true, true
			c.events = append(c.events, event{time: time.Now(), text: step.Text})
		})
		return nodes(step)
	}
	in := &s.instances[number-1]
	switch step.Fault {
	case cluster.Kill:
		s.update(func() { c.killed = true })
		s.kill(ctx, in)
	case cluster.Stop:
		s.update(func() { c.stopped = true })
		s.terminate(ctx, in, host.ProgramGrace)
	default:
		return s.start(ctx, in)
	}
	return ctx.Err()
}

func ignoreNever(err error) error {
	if errors.Is(err, errNever) {
		return nil
	}
	return err
}

// orUntested replaces the error for a moment that never came.
func orUntested(err error, format string, args ...any) error {
	if errors.Is(err, errNever) {
		return untested(fmt.Sprintf(format, args...))
	}
	return err
}

func (s *Session) fail(f apps.Fault, text string) error {
	s.mu.Lock() // the fault may hit at once
	defer s.mu.Unlock()
	f, err := s.proxy.Fail(f)
	c := s.now
	c.faults[f.ID], c.disturbed = text, true
	c.fetchError = c.fetchError || f.Request == "fetch"
	c.refused = c.refused || f.Request == "produce" && !f.After
	c.unanswered = c.unanswered || f.Request == "produce" && f.After
	return err
}

func (s *Session) act(ctx context.Context, a script.Action) error {
	c := s.now
	switch a.Verb {
	case script.Send:
		_, err := s.send(ctx, s.place, a)
		return err
	case script.Load:
		if c.stopLoad == nil {
			done, ended := make(chan struct{}), make(chan error, 1)
			go func() { ended <- s.keepSending(ctx, done) }()
			c.stopLoad = func() error { close(done); return <-ended }
		}
	case script.HoldWrites:
		s.update(func() { c.holdWrites, c.disturbed = cmp.Or(c.holdWrites, make(chan struct{})), true })
	case script.HoldCommits:
		s.update(func() { c.holdCommits, c.disturbed = cmp.Or(c.holdCommits, make(chan struct{})), true })
	case script.Command:
		limited, cancel := context.WithTimeout(ctx, s.startLimit())
		defer cancel()
		_, err := s.run(limited, a.Text)
		return err
	case script.AddPartition:
		return s.addPartition(ctx)
	case script.DeleteRecords:
		return s.deleteRecords(ctx)
	case script.Overtake:
		return s.overtake(ctx)
	case script.AwaitCommit:
		return s.awaitCommit(ctx)
	case script.AwaitEarlyCommit:
		return s.awaitEarlyCommit(ctx)
	case script.AwaitRebalance:
		return s.awaitRebalance(ctx)
	case script.AwaitWrite:
		return orUntested(s.await(ctx, s.stallLimit(), func() bool { return c.writes > 0 || c.heldRecords > 0 }), "%s wrote nothing", s.name)
	case script.AwaitFetch:
		return orUntested(s.await(ctx, s.stallLimit(), func() bool {
			return slices.ContainsFunc(c.events, func(e event) bool { return e.kind == fetched })
		}), "%s fetched nothing", s.name)
	case script.AwaitFault:
		return ignoreNever(s.await(ctx, s.stallLimit(), func() bool { return len(c.faults) == 0 }))
	}
	return nil
}

// longestCommit is a little more than the longest usual time between commits, that of Kafka Connect.
const longestCommit = 65 * time.Second

// awaitCommit waits for a commit of the case's records. Unless commits are held, it returns when the broker has confirmed one, and leaves the program
// frozen. It examines several commits, to find one that covers a record that is not in the output.
func (s *Session) awaitCommit(ctx context.Context) error {
	c, began := s.now, time.Now()
	s.update(func() { c.audit = armed }) // later only together with a thaw: the next commit may freeze the program at once
	var idle bool
	for examined := 1; ; examined++ {
		err := s.await(ctx, max(longestCommit, s.Subject.Timeout), func() bool {
			if c.audit == frozen && !s.instances[0].process.runs() {
				c.audit = armed
			}
			idle = c.holdCommits != nil && s.awaitsTimer()
			return idle || c.heldCommit || c.audit == confirmed
		})
		if errors.Is(err, errNever) {
			s.update(func() { s.wire.neverCommits = len(s.wire.committed) == 0 })
		}
		if err != nil || idle || s.locked(func() bool { return c.heldCommit }) {
			return orUntested(err, "%s committed no offset within %s", s.name, human.Age(time.Since(began)))
		}
		// A results command may fail because the frozen program holds a lock. It is then in the middle of its work, too.
		err = s.readOutput(ctx, 2*s.moment())
		if s.locked(func() bool {
			c.audit = unarmed
			last := err != nil || !s.wire.transactions && s.noteEarly(c.audited) || s.examinedEnough(examined, time.Since(began))
			if !last {
				c.audit = armed
				s.thaw()
			}
			return last
		}) {
			return ctx.Err()
		}
	}
}

// awaitsTimer reports whether the program has delivered all records of the case, and has only their commit left to do. The caller holds the mutex.
func (s *Session) awaitsTimer() bool {
	all := s.entries[s.now.first:]
	return s.periodic() && len(all) > 0 && !slices.ContainsFunc(all, func(e *entry) bool { return e.state != accepted || s.missing(e) })
}

// examinedEnough reports whether the search for an early commit ends. The caller holds the mutex.
func (s *Session) examinedEnough(commits int, took time.Duration) bool {
	if s.wire.unordered { // only some of these commits are early
		return commits >= 200 || took > 10*s.moment()
	}
	return s.periodic() || commits >= 25 || commits >= 10 && took > time.Second || took > 4*s.moment()
}

// periodic reports whether the program commits by a timer. The caller holds the mutex.
func (s *Session) periodic() bool { return s.wire.commitDelay > 2*time.Second+s.latency }

// noteEarly reports whether offsets cover records that are not in the output, and notes this. The caller holds the mutex.
func (s *Session) noteEarly(commit offsets) bool {
	n := len(filter(s.entries[s.now.first:], func(e *entry) bool { return commit.covers(e) && s.missing(e) }))
	if n > 0 {
		s.now.early = true
		s.note(event{text: "the committed offsets covered " + human.Plural(n, "record") + " that had not reached the output"})
	}
	return n > 0
}

// awaitEarlyCommit gives the program the time that it usually takes to commit. A correct one does not commit while its writes are held.
func (s *Session) awaitEarlyCommit(ctx context.Context) error {
	const usual = 5 * time.Second // auto.commit.interval.ms
	limit, before := s.moment(), 0
	s.update(func() {
		before = len(s.now.events)
		switch {
		case s.group() == "" || s.wire.neverCommits:
		case s.wire.commitDelay == 0 || s.periodic():
			limit = max(s.wire.commitDelay, usual) + s.moment()/2
		default:
			limit += s.wire.commitDelay
		}
	})
	return ignoreNever(s.await(ctx, limit, func() bool {
		ticked := s.periodic() && slices.ContainsFunc(s.now.events[before:], func(e event) bool { // with the records of earlier cases, a partition at a time
			return e.kind == committed && time.Since(e.time) > 10*poll
		})
		return s.noteEarly(s.wire.committed) || ticked
	}))
}

// awaitRebalance waits until the second instance reads a partition of the input.
func (s *Session) awaitRebalance(ctx context.Context) error {
	second := &s.instances[1]
	var p *process
	err := s.await(ctx, s.startLimit(), func() bool {
		p = second.process
		return !p.runs() || p.clashes != "" || !p.ready.IsZero()
	})
	var why error
	s.update(func() {
		switch s.now.rebalance = true; {
		case p == nil || p.settled && p.started.Before(s.now.began):
			why = untested("no second instance was started")
		case p.clashes != "":
			why = untested(fmt.Sprintf("both instances have the transactional id %s: add %s to it", p.clashes, instanceVariable))
		case p.ready.IsZero() && !p.runs():
			why = untested(fmt.Sprintf("the second instance exited with %s: it can choose its own ports and folders by %s", p.exit, instanceVariable))
		}
	})
	if why != nil {
		s.kill(ctx, second)
		return why
	}
	return orUntested(err, "the second instance got no partition")
}

func (s *Session) addPartition(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	s.sending.Lock()
	defer s.sending.Unlock()
	number := slices.Max(s.partitions) + 1
	added, err := s.admin.UpdatePartitions(ctx, int(number)+1, s.input)
	if err = cmp.Or(err, added.Error()); err == nil {
		err = s.awaitPartitions(ctx, s.input, int(number)+1)
	}
	if err == nil {
		err = s.awaitProducer(ctx, number)
	}
	s.update(func() {
		s.partitions = append(s.partitions, number)
		s.note(event{text: fmt.Sprintf("kdrill added the partition %s/%d", s.input, number)})
	})
	return err
}

// awaitProducer waits until kdrill's own client knows a new partition. It would refuse a record for it.
func (s *Session) awaitProducer(ctx context.Context, number int32) error {
	for {
		s.client.ForceMetadataRefresh()
		if leader, _, err := s.client.PartitionLeader(s.input, number); leader >= 0 && err == nil {
			return nil
		}
		if err := sleep.For(ctx, poll); err != nil {
			return err
		}
	}
}

// deleteRecords deletes all records of the input, as retention does. The program cannot lose those that it has not read.
func (s *Session) deleteRecords(ctx context.Context) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	ends, err := s.admin.ListEndOffsets(ctx, s.input)
	if err = cmp.Or(err, ends.Error()); err != nil {
		return err
	}
	deleted, err := s.admin.DeleteRecords(ctx, ends.Offsets())
	s.update(func() {
		for _, e := range s.entries[s.now.first:] {
			if !s.now.fetchedSince(s.now.began, e) {
				e.state = excused
			}
		}
		s.now.deleted = true
		s.note(event{text: "kdrill deleted the oldest records of " + s.input + ", as retention does"})
	})
	return cmp.Or(err, deleted.Error())
}
