package play

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/shell"
)

// runbook is the state of the operations and partitions of the running case.
type runbook struct {
	planned script.Case
	watch   *partitionWatch // nil if the case needs none
	jobs    []*job          // in the background
	added   string          // the last new broker
	faulty  []string        // the nodes that steps have harmed
	failure string          // of an operation
	doubts  []string

	// The remaining fields are for a copy.
	facts      fidelity.Case
	lost       map[string][]string     // the nodes of the words whose fault lasts
	held       map[int32]time.Duration // the brokers that may join no ISR, with the pauses since their return
	hasGuessed bool                    // a broker was released without a check of the ISR
	hurried    string                  // describes the first fault that came before a broker had caught up

	before        *admin.Snapshot // the state before the first step
	killed        []string        // by the first steps, whose effect can be predicted
	faulted       []string        // the nodes of all faults
	isOnlyKilling bool            // each step so far was a kill
	isOnlyLoss    bool            // no other step can have caused an outage
}

// checkOrigin keeps a drill that is meant for a copy away from all other clusters, above all from the original.
func (p *Player) checkOrigin() error {
	like := p.Drill.Like
	if origin := p.status.CopyOf; like == "" || origin != nil && (origin.Name == like || origin.Name == filepath.Base(like)) {
		return nil
	}
	const text = "the drill is for a copy of %s, and cluster %s is none: without a cluster in its flags, %s starts one"
	return fmt.Errorf(text, like, p.status.Name, shell.Command("kdrill drill run", p.Drill.File))
}

// expandCases replaces the cases for each broker, host or rack.
func (p *Player) expandCases(ctx context.Context, repeat int) error {
	if !slices.ContainsFunc(p.Drill.Cases, func(c script.Case) bool { return c.Each != "" }) {
		return nil
	}
	s, err := readPartitions(ctx, p.status)
	if err != nil {
		return err
	}
	brokers, err := fault.ResolveSeen(p.status, s, []string{cluster.AllBrokers})
	if err != nil {
		return fmt.Errorf("%w, or play the drill on a copy with --like", err)
	}
	if len(brokers) < s.Members() {
		return fmt.Errorf("the drill needs all brokers, but kdrill controls %d of %d: complete the targets file",
			len(brokers), s.Members())
	}
	parts := p.partsOf(s, fault.Names(brokers))
	playable := p.Drill
	if p.copy != nil && len(parts[script.Rack]) == 0 {
		playable.Cases = slices.DeleteFunc(slices.Clone(playable.Cases), p.lacksRacks)
	}
	if p.Drill, p.run.Skipped, err = playable.Expand(parts); err != nil {
		return err
	}
	p.run.Planned = len(p.Drill.Cases)*repeat + len(p.unplayed)
	return nil
}

func (p *Player) partsOf(s *admin.Snapshot, brokers []string) map[script.Unit][]string {
	parts := map[script.Unit][]string{script.Broker: slices.DeleteFunc(brokers, p.copy.isDown)}
	for _, d := range fault.Domains(&p.status, s) {
		unit := script.Host
		if d.Rack != "" {
			unit = script.Rack
		}
		if p.copy.canFail(d) {
			parts[unit] = append(parts[unit], d.Role())
		}
	}
	return parts
}

// withRunbook observes the partitions while the steps run. No operation outlives it.
func (p *Player) withRunbook(ctx context.Context, c script.Case, steps func() error) (err error) {
	if c.WatchesPartitions() {
		if p.book.watch, err = watchPartitions(ctx, p.Cluster, c, p.copy); err != nil {
			return err
		}
		p.book.before = p.book.watch.first
	} else if p.copy != nil {
		p.book.before, _ = readPartitions(ctx, p.status) // without it, an unclean election counts as possible
	}
	err = steps()
	p.book.endJobs()
	if failure, is := errors.AsType[operationFailure](err); is {
		p.book.failure = failure.Error()
		p.step("%s", p.book.failure)
		err = p.restore(ctx, false)
	}
	if err == nil {
		err = p.book.watch.settle(ctx, p.course.Last, false)
	}
	if observed := p.book.watch.stop(); observed != nil {
		if err != nil {
			observed.Unseen = "the case ended early"
		}
		p.current(func(now *Case) { now.Partitions = observed })
	}
	return err
}

// prepare returns the step with its variables replaced. Before a node returns, it waits until the effect of its absence is known.
func (p *Player) prepare(ctx context.Context, s script.Step) (script.Step, error) {
	if p.book.added != "" {
		s = s.With(script.Added, p.book.added)
	}
	if err := p.book.jobError(); err != nil {
		return s, err
	}
	p.book.noteStep(s)
	switch {
	case s.Fault == cluster.Start, s.Fault == cluster.Restart:
		return s, p.book.watch.settle(ctx, p.course.Last, p.status.Attached != nil)
	case s.Fault == cluster.Resume: // a short pause is a fault of its own
		return s, p.book.watch.settle(ctx, p.course.Last, true)
	case s.Operation.MovesReplicas():
		return s, p.giveTime(ctx, catchUpPause)
	}
	return s, nil
}

// noteStep ends the part of a case that the prediction is about.
func (b *runbook) noteStep(s script.Step) {
	b.isOnlyKilling = b.isOnlyKilling && s.Fault == cluster.Kill
	isHarmless := s.Fault == "" && s.Operation == nil && s.Fail == nil
	b.isOnlyLoss = b.isOnlyLoss && (b.isOnlyKilling || isHarmless)
}

func (p *Player) await(ctx context.Context, s script.Step) error {
	p.step("%s", s.Text)
	switch s.Until {
	case script.FailoverEnded:
		return p.book.watch.settle(ctx, p.course.Last, false)
	case script.InSync:
		return p.awaitISR(ctx)
	}
	if err := p.giveTime(ctx, catchUpPause); err != nil { // a move may need these brokers
		return err
	}
	if s.Until == script.MovesBegun {
		return p.awaitMoves(ctx)
	}
	defer p.book.endJobs()
	return p.book.awaitJobs(ctx)
}

// healNamed carries out a step such as heal broker-2.
func (p *Player) healNamed(ctx context.Context, s script.Step) error {
	if err := p.book.watch.settle(ctx, p.course.Last, false); err != nil {
		return err
	}
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	targets, err := fault.Resolve(ctx, status, p.recall(s))
	if err != nil {
		return err
	}
	if err := p.checkLosses(ctx, status, fault.Names(targets)...); err != nil {
		return err
	}
	p.step("%s", s.Text)
	return changeNodes(ctx, p.Cluster, fault.Healing{Nodes: fault.Names(targets), By: p.by()}, p.healed)
}

// judgeAll adds the partitions and the operations to the verdict on the clients. A runbook needs no clients.
func (c *Case) judgeAll(planned script.Case, book *runbook, session time.Duration) {
	var ofClients, ofPartitions []script.Limit
	for _, l := range c.limitsOf(planned) {
		if l.What.OfPartitions() {
			ofPartitions = append(ofPartitions, l)
		} else {
			ofClients = append(ofClients, l)
		}
	}
	c.Outcome = measure.Held
	if len(planned.Clients)+len(ofClients) > 0 || len(ofPartitions) == 0 && !planned.HasPermanentSteps() {
		c.judge(ofClients, session)
		c.judgeGuarantees(planned)
	}
	for _, l := range ofPartitions {
		c.Promised = append(c.Promised, Promise{l.What, l.Most})
	}
	violations := c.Partitions.violations(ofPartitions)
	if book.failure != "" {
		violations = slices.Insert(violations, 0, book.failure)
	}
	doubts := book.doubts
	if len(ofPartitions) > 0 {
		doubts = slices.Concat(doubts, c.Partitions.doubts())
	}
	c.Why = slices.Concat(violations, c.Why, doubts)
	switch {
	case len(violations) > 0:
		c.Outcome = measure.Broken
	case len(doubts) > 0 && c.Outcome == measure.Held:
		c.Outcome = measure.Inconclusive
	}
}

// limitsOf returns the limits that apply to a case. If no client could count lost records, it notes that.
func (c *Case) limitsOf(planned script.Case) []script.Limit {
	if _, isCounted := c.Cost(script.Lost); isCounted {
		return planned.LimitsWithLoss()
	}
	hasLimit := slices.ContainsFunc(planned.Expect, func(l script.Limit) bool { return l.What == script.Lost })
	if !hasLimit && !slices.Contains(c.Unexamined, script.Lost) {
		c.Unexamined = append(slices.Clip(c.Unexamined), script.Lost)
	}
	return planned.Expect
}
