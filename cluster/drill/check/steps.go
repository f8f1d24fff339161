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
	"kdrill/internal/background"
	"kdrill/node/proxy"
)

// Brokers causes faults on the nodes of the cluster.
type Brokers interface {
	Do(context.Context, script.Step) error
	// Heal undoes all faults, and returns when the cluster is healthy.
	Heal(context.Context) error
}

// stepRunner carries out the steps of a case, once.
type stepRunner struct {
	state   *state
	program *program
	feeder  *feeder
	output  *outputReader
	proxy   proxy.Embedded
	brokers Brokers
	load    *load // nil before the step "keep sending"
}

// untested is the error of a step whose moment never came.
type untested string

func (e untested) Error() string { return string(e) }

// orUntested replaces the error for a moment that never came.
func orUntested(err error, format string, args ...any) error {
	if errors.Is(err, errTimeIsOver) {
		return untested(fmt.Sprintf(format, args...))
	}
	return err
}

// run carries out steps until one of them finds that the case cannot be tested. Then it undoes all faults.
func (r *stepRunner) run(ctx context.Context, steps []script.Step) error {
	s := r.state
	err := r.runAll(ctx, steps)
	if why, ok := errors.AsType[untested](err); ok {
		s.update(func() { s.phase.NotTested = string(why) })
		err = nil
	}
	s.release()
	r.proxy.Heal()
	if err == nil && s.holds(func() bool { return s.phase.has(brokerFailed) }) {
		if r.load != nil {
			r.load.backlogNeeded.Store(false)
		}
		err = r.brokers.Heal(ctx)
	}
	return errors.Join(err, r.load.stop())
}

func (r *stepRunner) runAll(ctx context.Context, steps []script.Step) error {
	s := r.state
	for _, step := range steps {
		if why := read(s, func() string { return s.whyImpossible(step) }); why != "" {
			return untested(s.subject.Name + " " + why)
		}
	}
	for _, step := range steps {
		s.report(Event{time.Now(), step.Text})
		if err := r.runStep(ctx, read(s, func() script.Step { return s.resolve(step) })); err != nil {
			return fmt.Errorf("%s: %w", step.Text, err)
		}
	}
	if unhit := read(s, func() []string { return slices.Sorted(maps.Values(s.traps.unhitFaults)) }); len(unhit) > 0 {
		return untested(unhit[0] + " hit no request")
	}
	if s.holds(func() bool { return s.traps.retries != nil && s.traps.retries.writer == nil }) {
		return untested("refuse write hit no request")
	}
	return nil
}

// stepUses reports whether a step has one of the verbs, or a variable such as $output.
func stepUses(step script.Step, variable string, verbs ...script.Verb) bool {
	if step.Action.Verb == "" {
		return strings.Contains(step.Text, variable)
	}
	return slices.Contains(verbs, step.Action.Verb)
}

func needsOutput(step script.Step) bool {
	return stepUses(step, "$output", script.AwaitWrite, script.Overtake, script.RefuseWrite)
}

// whyImpossible returns what keeps the moment of a step from coming, as far as the program's traffic has shown.
func (s *state) whyImpossible(step script.Step) string {
	switch verb := step.Action.Verb; {
	case s.group() == "" && stepUses(step, "$group", script.AwaitCommit, script.AwaitRebalance, script.AddPartition):
		return "is in no consumer group"
	case s.traffic.neverCommits && verb == script.AwaitCommit:
		return "commits no offsets"
	case s.traffic.hasInternalTopics && verb == script.AddPartition:
		return "has internal topics, which must have as many partitions as its input"
	case len(s.history.Profile.Outputs) == 0 && needsOutput(step):
		return "writes no topic"
	case s.input == "" && stepUses(step, "$input", script.AwaitFetch):
		return "reads no topic"
	}
	return ""
}

// targetTopic returns the topic that $output stands for.
func (s *state) targetTopic() string {
	return cmp.Or(s.phase.Output, cmp.Or(s.history.Profile.Outputs...))
}

// resolve replaces $input, $output and $group by what the program uses.
func (s *state) resolve(step script.Step) script.Step {
	names := strings.NewReplacer("$input", s.input, "$output", s.targetTopic(), "$group", s.group())
	step.Nodes = slices.Clone(step.Nodes)
	for i, word := range step.Nodes {
		step.Nodes[i] = names.Replace(word)
	}
	if step.Fail != nil {
		step.Fail = new(*step.Fail)
		step.Fail.Topic = names.Replace(step.Fail.Topic)
		step.Fail.Group = names.Replace(step.Fail.Group)
	}
	if step.Action.Verb == "" {
		step.Text = names.Replace(step.Text)
	}
	return step
}

// instanceNumber returns the number of the process that a step names, 0 if it names none.
func instanceNumber(subject *script.Subject, step script.Step) int {
	return subject.Instance(cmp.Or(step.Nodes...))
}

func killsProgram(subject *script.Subject, step script.Step) bool {
	return step.Fault == cluster.Kill && instanceNumber(subject, step) > 0
}

func (r *stepRunner) runStep(ctx context.Context, step script.Step) error {
	s := r.state
	if !killsProgram(s.subject, step) {
		s.update(s.thaw)
	}
	switch number := instanceNumber(s.subject, step); {
	case step.Action.Verb != "":
		return r.runAction(ctx, step)
	case step.Fail != nil:
		return r.armFault(*step.Fail, step.Text)
	case step.Wait > 0:
		return r.program.pause(ctx, step.Wait)
	case step.Heal:
		s.release()
		r.proxy.Heal()
		return r.brokers.Do(ctx, step)
	case number > 0:
		return r.controlInstance(ctx, &s.instances[number-1], step.Fault)
	case s.holds(func() bool { return s.killsLeaderOfWeakWriter(step) }):
		return r.killLeaderBeforeReplication(ctx)
	case s.holds(func() bool { return s.killsLeaderOfOutput(step) }):
		step = r.sparingCoordinator(ctx, step)
	}
	return r.disturbBrokers(ctx, step)
}

func (r *stepRunner) disturbBrokers(ctx context.Context, step script.Step) error {
	s := r.state
	s.update(func() {
		s.traps.disturbed = true
		s.noteQuietly(Fact{Kind: brokerFailed, Text: step.Text}) // the brokers report the step
	})
	return r.brokers.Do(ctx, step)
}

func (r *stepRunner) controlInstance(ctx context.Context, in *instance, verb cluster.Verb) error {
	switch verb {
	case cluster.Kill:
		r.program.kill(ctx, in)
	case cluster.Stop:
		r.program.terminate(ctx, in, host.ProgramGrace)
	default:
		return r.program.start(ctx, in)
	}
	return ctx.Err()
}

func (r *stepRunner) armFault(f apps.Injection, text string) error {
	s := r.state
	s.Lock() // the fault may hit at once
	defer s.Unlock()
	isForInput := f.Request == "fetch" && f.Topic == s.input
	if isForInput && f.Group+f.Client == "" {
		f.Group = s.aimAtGroup()
	}
	f, err := r.proxy.Fail(f)
	s.traps.unhitFaults[f.ID] = text
	s.traps.disturbed = true
	return err
}

func (r *stepRunner) runAction(ctx context.Context, step script.Step) (err error) {
	s := r.state
	switch step.Action.Verb {
	case script.Send:
		step.Action.Count = read(s, func() int { return s.pace.sized(step.Action.Count, s.lanes()) })
		_, err = r.feeder.send(ctx, step.Action)
	case script.RefuseWrite:
		s.update(func() {
			s.traps.retries = &retryTrap{topic: s.targetTopic(), tries: map[int]int{}}
			s.traps.disturbed = true
		})
	case script.AwaitRetries:
		return r.awaitRetries(ctx)
	case script.Load:
		if r.load == nil {
			r.load = r.feeder.startLoad(ctx)
		}
	case script.HoldWrites:
		s.update(func() { s.traps.hold(&s.traps.writeGate) })
	case script.HoldCommits:
		s.update(func() { s.traps.hold(&s.traps.commitGate) })
	case script.Command:
		return r.runCommand(ctx, step)
	case script.AddPartition:
		return r.feeder.addPartition(ctx)
	case script.DeleteRecords:
		return r.feeder.deleteRecords(ctx)
	case script.Overtake:
		return r.overtakeWrite(ctx)
	case script.AwaitCommit:
		return r.awaitCommit(ctx)
	case script.AwaitEarlyCommit:
		return r.awaitEarlyCommit(ctx)
	case script.AwaitRebalance:
		return r.awaitRebalance(ctx)
	case script.AwaitWrite:
		return r.awaitWrite(ctx)
	case script.AwaitFetch:
		return r.awaitFetch(ctx)
	case script.AwaitFault:
		return r.program.awaitAtMost(ctx, s.currentPace().stallLimit(), func() bool { return len(s.traps.unhitFaults) == 0 })
	}
	return err
}

// runCommand runs the command of a step. Meanwhile, the program is restarted if it exits.
func (r *stepRunner) runCommand(ctx context.Context, step script.Step) error {
	s := r.state
	s.update(func() {
		s.traps.disturbed = true
		s.noteQuietly(Fact{Kind: commandStarted, Text: step.Text})
	})
	limited, cancel := context.WithTimeout(ctx, s.currentPace().startLimit())
	defer cancel()
	result := make(chan error, 1)
	background.Go(func() {
		_, err := r.program.runCommand(limited, step.Action.Text)
		result <- err
	})
	if err := r.program.await(ctx, noLimit, func() bool { return len(result) > 0 }); err != nil {
		cancel()
		return errors.Join(err, <-result)
	}
	return <-result
}
