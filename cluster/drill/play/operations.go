package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/sleep"
)

// Operator runs the operations of a drill on its cluster.
type Operator interface {
	// Run carries out an operation without a question, and reports each line of its output.
	Run(ctx context.Context, o script.Operation, report func(line string)) error
	// Check returns the first mistake in the arguments of the drill's operations. It contacts no cluster.
	Check(script.Drill) error
	// AwaitMoves returns when a plan has begun to move replicas.
	AwaitMoves(context.Context) error
}

const defaultOperationTimeout = 10 * time.Minute

// operationFailure breaks its case. Other errors of steps leave it inconclusive.
type operationFailure struct{ error }

// job is an operation that has begun.
type job struct {
	step   script.Step
	cancel context.CancelFunc
	done   chan struct{}
	err    error // set before done is closed

	hasMetFault, hasMetNodeFault bool
}

func (j *job) isRunning() bool {
	select {
	case <-j.done:
		return false
	default:
		return true
	}
}

// permitOperations checks the operations before the first fault, and asks for them.
func (p *Player) permitOperations() error {
	lines := p.Drill.PermanentSteps()
	if len(lines) == 0 {
		return nil
	}
	if p.Operator == nil || p.AskPermanent == nil {
		return errors.New("the drill has operations: play it with kdrill drill run")
	}
	if err := p.Operator.Check(p.Drill); err != nil {
		return err
	}
	return p.AskPermanent(lines)
}

func (p *Player) operate(ctx context.Context, s script.Step) error {
	before, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	if s.Operation, err = resolveBrokers(ctx, before, s.Operation); err != nil {
		return err
	}
	if err := p.checkElection(ctx, before, s.Operation); err != nil {
		return err
	}
	p.step("%s", s.Text)
	j := p.startJob(ctx, s)
	if s.InBackground {
		p.book.jobs = append(p.book.jobs, j)
		return nil
	}
	<-j.done
	if j.err != nil {
		return j.err
	}
	// The next step may undo an outage of this one sooner than a reading shows it.
	if err := p.book.watch.settle(ctx, p.course.Last, true); err != nil || !s.Operation.AddsBroker() {
		return err
	}
	after, err := p.Cluster.Status(ctx)
	for _, n := range after.Nodes {
		if _, isOld := before.Node(n.Name); !isOld && n.Role == cluster.Broker {
			p.book.added = n.Name
		}
	}
	return err
}

// resolveBrokers replaces each role with the ids of its brokers.
func resolveBrokers(ctx context.Context, status cluster.Status, o script.Operation) (script.Operation, error) {
	o = slices.Clone(o)
	for i, word := range o {
		if !script.StandsForBrokers(word) {
			continue
		}
		targets, err := fault.Resolve(ctx, status, []string{word})
		if err != nil {
			return nil, err
		}
		var ids []int32
		for _, t := range targets {
			if t.Role == cluster.Broker {
				ids = append(ids, int32(t.ID))
			}
		}
		if len(ids) == 0 {
			return nil, fmt.Errorf("%s has no broker", word)
		}
		o[i] = admin.IDs(ids)
	}
	return o, nil
}

func (p *Player) startJob(ctx context.Context, s script.Step) *job {
	timeout := cmp.Or(p.book.planned.OperationTimeout, defaultOperationTimeout)
	hasCancel := slices.ContainsFunc(p.book.planned.Steps, func(s script.Step) bool { return slices.Contains(s.Operation, "--cancel") })
	ctx, cancel := context.WithCancel(ctx)
	j := &job{step: s, cancel: cancel, done: make(chan struct{})}
	prefix := "  "
	if s.InBackground {
		prefix = s.Command() + ": "
	}
	report := func(line string) { p.step("%s%s", prefix, s.Operation.HideSecrets(line)) }
	background.Go(func() {
		defer close(j.done)
		defer cancel()
		timer := time.AfterFunc(timeout, cancel) // commands explain an interruption better than a deadline
		err := p.Operator.Run(ctx, s.Operation, report)
		isLate := !timer.Stop()
		switch {
		case err == nil:
		case hasCancel && errors.Is(err, reassign.ErrPlanCancelled):
			report(err.Error())
		case isLate:
			report(err.Error())
			j.err = operationFailure{fmt.Errorf("%s has not ended after %s (operation timeout)", s.Command(), human.Age(timeout))}
		case ctx.Err() != nil:
			report(err.Error()) // it names the moves and throttles that remain
			j.err = interrupted{}
		default:
			j.err = operationFailure{fmt.Errorf("%s failed: %s", s.Command(), s.Operation.HideSecrets(err.Error()))}
		}
	})
	return j
}

func (b *runbook) isOperating() bool { return slices.ContainsFunc(b.jobs, (*job).isRunning) }

// jobError returns the first error of an operation in the background.
func (b *runbook) jobError() error {
	for _, j := range b.jobs {
		if !j.isRunning() && j.err != nil {
			return j.err
		}
	}
	return nil
}

// awaitJobs returns when all operations have ended, or one has failed.
func (b *runbook) awaitJobs(ctx context.Context) error {
	for b.isOperating() && b.jobError() == nil {
		if sleep.For(ctx, pollInterval) != nil {
			return interrupted{}
		}
	}
	return b.jobError()
}

// endJobs interrupts the operations that still run.
func (b *runbook) endJobs() {
	for _, j := range b.jobs {
		j.cancel()
		<-j.done
	}
	b.jobs = nil
}

// awaitMoves also returns when all operations have ended, because no move can begin after that.
func (p *Player) awaitMoves(ctx context.Context) error {
	if len(p.book.jobs) == 0 {
		return errors.New("no operation runs in the background: end an earlier step with &")
	}
	waiting, cancel := context.WithCancel(ctx)
	begun := make(chan error, 1)
	background.Go(func() {
		defer cancel()
		begun <- p.Operator.AwaitMoves(waiting)
	})
	_ = p.book.awaitJobs(waiting) // the next step reports a failure
	cancel()
	err := <-begun
	if ctx.Err() != nil {
		return interrupted{}
	}
	if !p.book.isOperating() || p.book.jobError() != nil {
		return p.book.jobError()
	}
	return err
}

// noteFault records the nodes of a fault, and whether it came in time for the operations in the background. An operation must
// last until the next fault, and until the next fault of a node, because a fault of clients does not reach it.
func (b *runbook) noteFault(s script.Step, nodes []string) {
	b.faulty = append(b.faulty, nodes...)
	isOfNode := s.Fail == nil
	for _, j := range b.jobs {
		isNext := !j.hasMetFault || isOfNode && !j.hasMetNodeFault
		if isNext && !j.isRunning() {
			b.doubts = append(b.doubts, fmt.Sprintf("%s had ended before %s: slow it down, or leave out &", j.step.Command(), s.Text))
		}
		j.hasMetFault, j.hasMetNodeFault = true, j.hasMetNodeFault || isOfNode
	}
}
