package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
)

// steps carries out the steps of a case, heals the cluster and waits until it is healthy and its clients can write.
func (p *Player) steps(ctx context.Context, steps []script.Step) error {
	p.meant = map[string][]string{}
	p.current(func(c *Case) { c.Began = time.Now() })
	for _, s := range steps {
		if err := p.do(ctx, s); err != nil {
			return fmt.Errorf("%s: %w (%s)", s.Text, err, p.Drill.Where(s.Line))
		}
	}
	last := len(steps) - 1
	return p.restore(ctx, last >= 0 && steps[last].Heal && len(steps[last].Nodes) == 0)
}

// restore ends a case. It heals before it waits for operations, because these may need a node that is down.
func (p *Player) restore(ctx context.Context, isHealed bool) error {
	if !isHealed {
		if err := p.heal(ctx); err != nil {
			return err
		}
	}
	if len(p.book.jobs) > 0 {
		if err := p.await(ctx, script.Step{Text: string(script.OperationsEnded), Until: script.OperationsEnded}); err != nil {
			return err
		}
		return p.restore(ctx, false)
	}
	if err := cmp.Or(p.book.watch.settle(ctx, p.course.Last, true), p.restoreWeaknesses(ctx)); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, fault.Patience(p.status))
	defer cancel()
	if err := p.awaitHealthy(limited); err != nil {
		return err
	}
	if p.copy != nil && !p.copy.weaknesses.IsEmpty() {
		p.step("the cluster is as healthy as the original")
	} else {
		p.step("the cluster is healthy")
	}
	return p.team().AwaitPrograms(ctx)
}

// interrupted is context.Canceled with a text for reports.
type interrupted struct{}

func (interrupted) Error() string        { return "interrupted" }
func (interrupted) Is(target error) bool { return target == context.Canceled }

func (p *Player) do(ctx context.Context, s script.Step) error {
	s, err := p.prepare(ctx, s)
	switch {
	case err != nil:
		return err
	case s.Operation != nil:
		return p.operate(ctx, s)
	case s.Until != "":
		return p.await(ctx, s)
	case s.Heal && len(s.Nodes) > 0:
		return p.healNamed(ctx, s)
	case s.Heal:
		return p.heal(ctx)
	case s.Fail != nil:
		return p.fail(ctx, s)
	case s.Fault == "":
		return p.wait(ctx, s)
	}
	return p.order(ctx, s)
}

// order causes a fault of nodes, or starts or resumes them.
func (p *Player) order(ctx context.Context, s script.Step) error {
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	targets, err := fault.Resolve(ctx, status, p.recall(s))
	if err != nil {
		return err
	}
	for _, word := range s.Nodes {
		var names []string
		for _, t := range targets {
			if t.Word == word {
				names = append(names, t.Name)
			}
		}
		if len(names) > 0 {
			p.meant[word] = names
		}
	}
	order := cluster.Order{Verb: s.Fault, Nodes: fault.Names(targets), Extent: s.Extent, EmptyDisk: s.EmptyDisk, By: p.by()}
	order.Change = s.Change
	paused := fault.Recall(cluster.Order{Verb: s.Fault, Words: s.Nodes, Extent: s.Extent}, &status)
	if slices.Equal(paused.Words, order.Nodes) {
		order.Extent = paused.Extent
	}
	if s.Fault == cluster.Resume {
		order.Words = paused.Words // for [fault.CheckRecalled]
		order.PausesByNode = paused.PausesByNode
	}
	report := func(done fault.Step) { p.step("%s: %s", s.Text, done.Text) }
	if order.Changes() { // its text is long
		p.step("%s", s.Text)
		report = func(done fault.Step) { p.step("  %s", done.Text) }
	}
	if err := p.checkReturn(ctx, status, order); err != nil {
		return err
	}
	if s.Fault == cluster.Start || s.Fault == cluster.Resume {
		return causeFault(ctx, p.Cluster, order, report)
	}
	if err := p.beforeFault(status, s, order); err != nil {
		return err
	}
	p.course.Last = time.Now()
	defer p.book.noteFault(s, order.Nodes)
	for _, topic := range s.Topics() {
		p.course.Topics[topic] = s.Text
	}
	err = causeFault(ctx, p.nodesFor(order), order, report)
	if failed, is := errors.AsType[fault.FailedChange](err); is {
		return operationFailure{fmt.Errorf("%s failed: %w", s.Text, failed)}
	}
	if err != nil {
		return err
	}
	return p.noteFaultOnCopy(ctx, s, order)
}

// recall returns the nodes for a step. To start or resume a role means the nodes that had it at the time of the fault: after
// kill leader:orders/0, another node leads.
func (p *Player) recall(s script.Step) (words []string) {
	for _, word := range s.Nodes {
		if before := p.meant[word]; before != nil && (s.Heal || s.Fault == cluster.Start || s.Fault == cluster.Resume) {
			words = append(words, before...)
			continue
		}
		words = append(words, word)
	}
	return words
}

func (p *Player) heal(ctx context.Context) error {
	if err := p.book.watch.settle(ctx, p.course.Last, false); err != nil {
		return err
	}
	p.step(HealStep)
	isOperating := p.book.isOperating()
	_, err := fault.HealApplications(ctx, p.Cluster)
	status, wrong := p.Cluster.Status(ctx)
	if err = errors.Join(err, wrong); err != nil {
		return err
	}
	weaknesses, err := weaknessesOf(p.Cluster, status)
	if err != nil {
		return err
	}
	var nodes []string
	for _, n := range status.Nodes {
		// A client without a fault is left out: if it exited just now, it would be started again.
		working := n.Role == cluster.Measuring && hasNoFault(n)
		if !working && !n.Finished() && !slices.Contains(weaknesses.Down, n.Name) {
			nodes = append(nodes, n.Name)
		}
	}
	if isOperating { // a broker that a retirement has stopped must stay down
		nodes = slices.DeleteFunc(nodes, func(name string) bool { return !slices.Contains(p.book.faulty, name) })
		if len(nodes) == 0 {
			return nil
		}
	}
	if err := p.checkLosses(ctx, status, nodes...); err != nil {
		return err
	}
	p.book.faulty = nil
	err = changeNodes(ctx, p.Cluster, fault.Healing{Nodes: nodes, KeepsWeaknesses: true, By: p.by()}, p.healed)
	if _, ended := errors.AsType[fault.ClientsEnded](err); ended {
		return nil // the verdict reports their exits
	}
	return err
}

// fail causes a fault for the clients that use the proxy.
func (p *Player) fail(ctx context.Context, s script.Step) error {
	n, err := p.Cluster.OpenProxy(ctx, p.by())
	if err != nil {
		return err
	}
	fault, err := apps.Proxy{Address: n.Address, Cluster: p.status.Name}.Fail(ctx, *s.Fail)
	if err == nil {
		p.course.Last, p.course.Faults[fault.ID] = time.Now(), s.Text
		p.step("%s: %s", s.Text, fault)
		p.book.noteFault(s, nil)
	}
	return err
}

func (p *Player) healed(s fault.Step) { p.step("%s", s.Text) }
