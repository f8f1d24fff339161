package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/security/identity"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/internal/secret"
	"kdrill/node/proxy"
)

// Config describes where a program is checked.
type Config struct {
	Subject   *script.Subject
	Stage     *Stage      // nil for the first one
	Run       RunInfo     // its Log is the file that keeps the end of the program's output, empty for none
	Secrets   *secret.Set // are hidden in the quoted output of the program and of other commands
	Bootstrap []string    // all brokers of a cluster that exists only for this check
	Identity  *identity.Pin
	Brokers   Brokers
	Folder    string // for temporary files; it is deleted with the cluster
	Registry  string // the URL of the cluster's schema registry, empty if it has none
	// Environment returns the variables of a program that connects to an address.
	Environment func(bootstrap string) []string
	// Guard is called for each process that the session starts, so that it can be ended if this process is killed.
	Guard func(host.Process)
	Step  func(Event) // reports a step of the current case
}

// Session runs a program, and records its history.
type Session struct {
	state   *state
	cluster *testCluster
	program *program
	feeder  *feeder
	output  *outputReader
	proxy   proxy.Embedded
	brokers Brokers

	ctx     context.Context
	cancel  context.CancelFunc
	workers background.Tasks

	leftover leftover
}

// leftover is what a phase has left to be repaired before the next one.
type leftover struct {
	needsProbes  bool // it is unknown whether the program handles records
	needsSkip    bool // the program has stopped at records
	leadersMoved bool
}

// Open prepares a session. [Session.Learn] starts the program.
func Open(ctx context.Context, c Config) (*Session, error) {
	sample, err := readSample(c.Subject)
	if err != nil {
		return nil, err
	}
	codec, err := newCodec(c.Subject, c.Registry)
	if err != nil {
		return nil, err
	}
	if c.Stage != nil {
		c.Subject = c.Stage.subjectOf(*c.Subject)
		sample = cmp.Or(c.Stage.sample, sample)
		codec.isEncoded = c.Stage.sample != nil
	}
	log, err := openProgramLog(c.Folder, c.Secrets)
	if err != nil {
		return nil, err
	}
	s := &Session{state: newState(c.Subject, c.Step), brokers: c.Brokers}
	s.state.history.Run = c.Run
	s.state.history.Stage = c.Stage
	if c.Stage != nil {
		s.state.history.Marker = c.Stage.marker
	}
	if s.cluster, err = dialCluster(c.Bootstrap, c.Identity); err != nil {
		return nil, errors.Join(err, log.keepAndClose(""))
	}
	s.program = &program{state: s.state, cluster: s.cluster, log: log, environment: c.Environment, guard: c.Guard}
	s.feeder = &feeder{state: s.state, cluster: s.cluster, sample: sample, codec: codec, secrets: c.Secrets}
	s.output = newOutputReader(s.program, codec)
	s.ctx, s.cancel = context.WithCancel(ctx)
	t := &tap{ctx: s.ctx, state: s.state, cluster: s.cluster, codec: codec}
	t.likelyTopics = topicsInSettings(c.Subject.Run, c.Environment(""))
	if s.proxy, err = proxy.Embed(s.ctx, c.Bootstrap, c.Folder, t); err != nil {
		s.cancel()
		s.cluster.client.Close()
		return nil, errors.Join(err, log.keepAndClose(""))
	}
	err = s.admitInstances()
	if err == nil && c.Stage != nil {
		err = errors.Join(s.cluster.restoreLeaders(ctx), s.output.skipEarlierStages(ctx))
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Session) admitInstances() (err error) {
	for i := range s.state.instances {
		in := &s.state.instances[i]
		in.number = i + 1
		in.name = fmt.Sprintf("%s-%d", s.state.subject.Name, in.number)
		if in.address, err = s.proxy.Admit(in.name); err != nil {
			return err
		}
	}
	if port := s.state.subject.Port; port != 0 {
		return s.proxy.OpenFixedPort(port, s.state.instanceOf)
	}
	return nil
}

// Close ends the program, and keeps the end of its output.
func (s *Session) Close() error {
	s.state.release()
	limit := shortGrace
	if s.ctx.Err() != nil { // the proxy has ended, so the program cannot finish its work
		limit = 0
	}
	s.state.update(func() { s.state.beginPhase(0, "") })
	s.program.terminateAll(s.ctx, limit)
	s.cancel()
	s.workers.Wait()
	s.cluster.client.Close()
	return errors.Join(s.proxy.Close(), s.program.log.keepAndClose(s.state.history.Run.Log))
}

// History returns the history of a closed session.
func (s *Session) History() *History { return &s.state.history }

// VerdictSoFar judges the history of an open session. Later cases may add duplicates, and missing records may still arrive.
// earlier is the history of the stages before this one, nil if there are none.
func (s *Session) VerdictSoFar(earlier *History) Verdict {
	return read(s.state, func() Verdict {
		if earlier == nil {
			return Judge(&s.state.history)
		}
		all := *earlier
		all.Stages = append(slices.Clip(all.Stages), &s.state.history)
		return Judge(&all)
	})
}

// Play runs a case, and waits until its records have arrived or the program has continued without them. again is the command that
// repeats the case.
func (s *Session) Play(ctx context.Context, c script.Case, round int, again string) error {
	st := s.state
	info := CaseInfo{Name: c.Name, Round: round, Again: again, Began: time.Now()}
	info.PlansKill = slices.ContainsFunc(c.Steps, func(step script.Step) bool { return killsProgram(st.subject, step) })
	for _, l := range c.LimitsWithLoss() {
		info.Limits = append(info.Limits, Limit{l.What, l.Most})
	}
	st.update(func() { st.history.Cases = append(st.history.Cases, info) })
	number := len(st.history.Cases)
	for _, output := range outputsToDisturb(c, st.history.Profile.Outputs) {
		beginsWithStop := c.Steps[0].Fault == cluster.Stop && instanceNumber(st.subject, c.Steps[0]) == 1
		if err := s.prepare(ctx, !beginsWithStop); err != nil {
			return err
		}
		st.update(func() { st.beginPhase(number, output) })
		runner := stepRunner{state: st, program: s.program, feeder: s.feeder, output: s.output, proxy: s.proxy, brokers: s.brokers}
		if err := runner.run(ctx, c.Steps); err != nil {
			return err
		}
		if err := s.endPhase(ctx); err != nil {
			return err
		}
		if s.leftover.needsSkip { // the case has failed, and each further pass would take as long
			break
		}
	}
	st.update(func() { st.history.Cases[number-1].Ended = time.Now() })
	return nil
}

// outputsToDisturb returns the topic for each pass through a case, empty for all topics. They get their faults one after the other,
// because the program may repair an ignored error of one topic by its reaction to the error of another.
func outputsToDisturb(c script.Case, outputs []string) []string {
	if len(outputs) > 1 && slices.ContainsFunc(c.Steps, needsOutput) {
		return outputs
	}
	return []string{""}
}

// endPhase restarts the program if necessary, waits for the records of the phase, and begins the time until the next one.
func (s *Session) endPhase(ctx context.Context) error {
	st := s.state
	if err := s.program.start(ctx, s.program.first()); err != nil {
		return err
	}
	d := read(st, func() *drain { return newDrain(st, time.Now()) })
	decision, err := s.awaitRecords(ctx, d)
	if err != nil {
		return err
	}
	if decision != allArrived {
		s.recognizeFramework()
	}
	phase := st.phase
	var mayBeBuffered bool
	st.update(func() {
		phase.Wait = d.describe(time.Now())
		if decision != allArrived {
			phase.Wait.Printed = s.program.log.lastLines()
		}
		isWorking := !phase.isCrashLoop(&phase.Wait) && phase.Wait.Unreadable == ""
		mayBeBuffered = isWorking && slices.ContainsFunc(d.probes, st.isMissing)
		s.leftover = leftover{needsProbes: mayBeBuffered, needsSkip: decision == giveUp, leadersMoved: phase.has(brokerFailed)}
		st.beginPhase(0, "")
	})
	if mayBeBuffered {
		s.stopAndRead(ctx)
		st.update(func() {
			phase.Wait.Ended = time.Now()
			s.leftover.needsSkip = s.leftover.needsSkip && slices.ContainsFunc(d.probes, st.isMissing)
		})
	}
	return ctx.Err()
}

func (s *Session) awaitRecords(ctx context.Context, d *drain) (decision drainDecision, err error) {
	for decision = sendProbes; decision == sendProbes && err == nil; {
		var probes []*SentRecord
		if probes, err = s.feeder.send(ctx, script.Action{Count: read(s.state, s.state.lanes)}); err != nil {
			break
		}
		s.state.update(func() { d.noteProbes(probes, time.Now()) })
		err = s.program.await(ctx, noLimit, func() bool {
			decision = d.decide(time.Now())
			return decision != keepWaiting
		})
	}
	return decision, err
}

// stopAndRead lets the program flush its buffers.
func (s *Session) stopAndRead(ctx context.Context) {
	p := s.state.currentPace()
	s.program.terminateAll(ctx, shortGrace+p.startup)
	_ = s.output.read(ctx, 5*time.Second+p.latency) // a results command may need the running program
}

// prepare makes sure that only the first instance runs and handles records, whatever the last phase has left.
func (s *Session) prepare(ctx context.Context, mustRun bool) error {
	const mostTries = 3
	st := s.state
	for tries := 0; ; tries++ {
		left := s.leftover
		var isRunning, hasSecond bool
		st.update(func() {
			isRunning = st.mainProcess().runs()
			hasSecond = st.secondProcess().runs()
		})
		switch {
		case left == leftover{} && isRunning && !hasSecond:
			return nil
		case tries == mostTries:
			return s.program.unclear("%s no longer delivers records, even after a restart without a fault", st.subject.Name)
		}
		if err := s.repair(ctx, left, hasSecond); err != nil {
			return err
		}
		if hasSecond && !mustRun {
			return nil
		}
		phase := st.phase
		if err := s.endPhase(ctx); err != nil {
			return err
		}
		if phase.Wait.Unreadable != "" {
			return s.program.unclear("%s", phase.Wait.Unreadable)
		}
	}
}

func (s *Session) repair(ctx context.Context, left leftover, hasSecond bool) error {
	st := s.state
	// Only now, because a client that has not yet noticed the first move of its coordinator may hang after the second.
	if left.leadersMoved {
		st.update(func() { st.noteQuietly(Fact{Kind: leadersRestored}) })
		if err := s.cluster.restoreLeaders(ctx); err != nil {
			return err
		}
	}
	if left.needsSkip {
		s.program.terminateAll(ctx, 0)
		return s.skipSentRecords(ctx)
	}
	if hasSecond { // the first one would notice only with its next heartbeat that it is alone
		s.program.terminateAll(ctx, st.currentPace().moment())
	}
	return nil
}

// skipSentRecords lets the program continue behind all records that were sent.
func (s *Session) skipSentRecords(ctx context.Context) error {
	st := s.state
	st.update(func() {
		for _, r := range st.history.Records {
			if r.State == queued {
				r.State = excused
			}
		}
	})
	if st.input == "" {
		return nil
	}
	for _, group := range read(st, func() []string { return with(st.traffic.parallelGroups[st.input], st.group()) }) {
		if err := s.cluster.skipRecords(ctx, st.input, group); err != nil {
			return fmt.Errorf("kdrill could not skip the records of the last case: %w", err)
		}
	}
	return nil
}

// Finish waits for the late records of all cases, if there are any, and reads the output for the last time. It calls announce before
// a wait.
func (s *Session) Finish(ctx context.Context, announce func(records int, limit time.Duration)) error {
	const longestRetryDelay = 15 * time.Second
	st := s.state
	late := read(st, func() *lateWait { return newLateWait(st) })
	if len(late.missing) > 0 {
		announce(len(late.missing), st.currentPace().lateLimit())
		s.leftover.leadersMoved = false // no case follows
		if err := s.prepare(ctx, true); err != nil {
			return err
		}
		late.quiet.restart(time.Now())
		if err := s.program.await(ctx, noLimit, func() bool { return late.isOver(time.Now()) }); err != nil {
			return err
		}
	}
	if err := s.program.await(ctx, noLimit, func() bool { return !st.traffic.unanswered.isYoungerThan(longestRetryDelay) }); err != nil {
		return err
	}
	s.stopAndRead(ctx)
	if s.leftover.needsSkip {
		_ = s.skipSentRecords(ctx) // otherwise, a further stage is reported as not checked
	}
	return ctx.Err()
}
