package fault

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// Nodes is the supervisor that carries out an order: a [control.Client].
type Nodes interface {
	Status(context.Context) (cluster.Status, error)
	Do(ctx context.Context, node string, o cluster.Order) error
	Await(ctx context.Context, node string, holds func(cluster.NodeStatus) bool) (cluster.NodeStatus, error)
}

// Patience is how long a node of a cluster may take for anything. A JVM on a busy machine needs more time than an embedded node. A
// broker that was killed may have to wait for the end of its session.
func Patience(status cluster.Status) time.Duration {
	patience := time.Minute
	if strings.Contains(status.Engine, "apache-") || status.Attached != nil {
		patience = 5 * time.Minute
	}
	return max(patience, 3*cluster.SessionOf(status.Nodes))
}

// Step is the progress of an order, in one line.
type Step struct {
	Text string // broker-1 restarted (pid 4711); waiting for broker-1 to catch up: orders/0
	// Done is the node that now shows the effect of the order, nil for any other progress.
	Done  *cluster.NodeStatus
	Waits bool // the order continues when what Text describes has ended
	// IsSkipped reports that a node of a roll needs no restart.
	IsSkipped bool
}

// attempt is an order that is being carried out.
type attempt struct {
	cluster.Order
	fault      Kind // the one of its verb
	supervisor Nodes
	report     func(Step)

	plan      ChangePlan
	restarted []string    // by a roll, so far
	oldLog    os.FileInfo // of the current node, before the order
}

// cause carries out an order on one node after the other, so that each finds the cluster as the one before left it. It returns when the
// last node shows the effect. Nodes that need no change are reported and left alone; it is an error only if that is true for all. After a
// failure it continues with the next node, except in a rolling restart. For kills, pauses and hangs, see [attempt.begin].
func cause(ctx context.Context, supervisor Nodes, o cluster.Order, report func(Step)) error {
	defer background.Changing(remainsOfFaults)()
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}
	nodes, err := nodesOf(&status, o.Nodes)
	if err != nil {
		return err
	}
	o.Timeout = cmp.Or(o.Timeout, Patience(status))
	a := attempt{Order: o, fault: Of(o.Verb), supervisor: supervisor, report: report}
	if len(nodes) > 1 {
		a.AllNodes = cmp.Or(strings.Join(o.Words, " "), strings.Join(o.Nodes, " "))
	} else if len(o.Words) == 1 && selector.IsRole(o.Words[0]) {
		a.Role = o.Words[0]
	}
	if !o.Change.IsZero() {
		return a.change(ctx, status)
	}
	if err := a.permitted(ctx, nodes); err != nil {
		return err
	}
	if err := a.checkReplication(ctx, &status, nodes); err != nil {
		return err
	}
	if !o.GoesBack { // after the fault, a finished roll would look like a failed one
		if err := finishRolls(ctx, supervisor, o.By, status); err != nil {
			return err
		}
	}
	if a.Extent.Peers, err = peers(ctx, status, o.Extent.Peers); err != nil {
		return err
	}
	var order Starts
	if Returns(o.Verb) && len(nodes) > 1 {
		order = PlanStarts(ctx, status, o.Nodes...)
	}
	slices.SortStableFunc(nodes, func(a, b cluster.NodeStatus) int {
		return cmp.Or(order.turnOf(a.Name)-order.turnOf(b.Name), turnOf(a)-turnOf(b))
	})
	if o.Rolling() {
		return a.roll(ctx, nodes)
	}
	if _, isOrdered := order.Awaited(); !isOrdered {
		return a.each(ctx, nodes)
	}
	return order.Follow(ctx, supervisor, namesOf(nodes), report, func(turn []string) error {
		isOfOtherTurn := func(n cluster.NodeStatus) bool { return !slices.Contains(turn, n.Name) }
		return a.each(ctx, slices.DeleteFunc(slices.Clone(nodes), isOfOtherTurn))
	})
}

// each carries out the order on some nodes.
func (a *attempt) each(ctx context.Context, nodes []cluster.NodeStatus) error {
	var failed, needless []error
	finish := a.begin(ctx, nodes)
	for _, n := range nodes {
		err := finish(ctx, n)
		switch {
		case ctx.Err() != nil:
			return err
		case err != nil && a.fault.needless(n.State):
			needless = append(needless, err)
		case err != nil:
			failed = append(failed, err)
		}
	}
	if len(needless) == len(a.Nodes) {
		return sentence(needless)
	}
	for _, err := range needless {
		a.report(Step{Text: err.Error()})
	}
	return sentence(failed)
}

// begin returns the function that completes the order on a node. A kill, a pause or a hang first reaches all nodes, as a power cut does.
// Otherwise the first brokers of a large rack would fail over before the last ones die.
func (a *attempt) begin(ctx context.Context, nodes []cluster.NodeStatus) func(context.Context, cluster.NodeStatus) error {
	if len(nodes) == 1 || !a.Verb.Silences() {
		return a.one
	}
	errs := make([]error, len(nodes))
	var hanging background.Group
	for i, n := range nodes {
		send := func() { errs[i] = a.supervisor.Do(ctx, n.Name, a.orderFor(n.Name)) }
		if a.Verb == cluster.Hang { // the supervisor freezes the node at once, but needs seconds to fill the queues of its ports
			hanging.Go(send)
		} else {
			send()
		}
	}
	hanging.Wait()
	return func(ctx context.Context, n cluster.NodeStatus) error {
		if err := errs[slices.Index(namesOf(nodes), n.Name)]; err != nil {
			return err
		}
		return a.awaitEffect(ctx, n)
	}
}

// turnOf puts the voters that are down before all other nodes, because a broker cannot start without a quorum.
func turnOf(n cluster.NodeStatus) int {
	if Votes(n) && IsDown(n.State) {
		return 0
	}
	return 1
}

// nodesOf returns the nodes with these names.
func nodesOf(status *cluster.Status, names []string) (nodes []cluster.NodeStatus, err error) {
	for _, name := range names {
		n, ok := status.Node(name)
		if !ok {
			return nil, fmt.Errorf("cluster %s has no node %q", status.Name, name)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// sentence joins errors into one line.
func sentence(errs []error) (err error) {
	for _, next := range errs {
		if err == nil {
			err = next
			continue
		}
		err = fmt.Errorf("%w; %w", err, next)
	}
	return err
}

// one carries out the order on one node and waits for the effect.
func (a *attempt) one(ctx context.Context, before cluster.NodeStatus) error {
	if starts := a.Verb == cluster.Start || a.Verb == cluster.Restart; starts && before.Full {
		heal := shell.Command("kdrill heal", before.Name)
		return fmt.Errorf("%s would exit again, because its disk is full: %s makes space and starts it", before.Name, heal)
	}

	a.oldLog, _ = os.Stat(before.Log) // without it, the whole log is new
	if err := a.supervisor.Do(ctx, before.Name, ownPauses(a.orderFor(before.Name), before)); err != nil {
		return err
	}
	return a.awaitEffect(ctx, before)
}

// awaitEffect waits for the effect of the order on one node.
func (a *attempt) awaitEffect(ctx context.Context, before cluster.NodeStatus) error {
	limited, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	why := ""
	now, err := a.supervisor.Await(limited, before.Name, func(n cluster.NodeStatus) bool {
		if a.fault.done(before, n) || a.Changes() && n.State == cluster.BackOff && n.Since.After(before.Since) {
			return true
		}
		if waits := n.State == cluster.Waiting || n.State == cluster.Starting; waits && n.Reason != why {
			if why = n.Reason; why != "" {
				a.report(Step{Text: n.Name + " is " + why, Waits: true})
			}
		}
		return false
	})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		problem := fmt.Errorf("interrupted before %s showed the effect of %s", before.Name, a.Verb)
		return shell.Suggest(problem, "see", shell.Command("kdrill ps"))
	case limited.Err() != nil:
		return a.blameChange(fmt.Errorf("%s %s: no effect after %s: %s", a.Verb, before.Name, a.Timeout, a.citeLog(before)))
	default:
		return err
	}
	if starts := a.Verb == cluster.Start || a.Verb == cluster.Restart; starts && now.State != cluster.Serving {
		return a.blameChange(fmt.Errorf("%s %s: %s", a.Verb, now.Name, now.Failure()))
	}
	text := now.Name + " " + a.fault.Became(Reach(now.Name, a.Extent)) + a.describeChange()
	if pid := cmp.Or(now.PID, before.PID); pid != 0 {
		text += fmt.Sprintf(" (pid %d)", pid)
	}
	a.report(Step{Text: text, Done: &now})
	return nil
}
