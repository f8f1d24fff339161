package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

// A roll is a rolling restart with a change. The supervisor stores the way back of each node with its change, so any later command can
// continue the roll or undo it. A roll that finishes removes the ways back. One that stops at a failed node makes them due, until all its
// nodes work with the change after all.

// FailedChange is the error of a roll that has stopped, because a node does not work with the change.
type FailedChange struct{ error }

func (e FailedChange) Unwrap() error { return e.error }

// change carries out a roll. It skips the nodes that have the change already.
func (a *attempt) change(ctx context.Context, status cluster.Status) error {
	var err error
	if a.plan, err = PlanChange(ctx, status, a.Order); err != nil {
		return err
	}
	if !a.IsWarned {
		for _, text := range a.plan.warnings {
			a.report(Step{Text: "warning: " + text})
		}
	}
	if status, err = a.takeOverRoll(ctx, status); err != nil {
		return err
	}
	nodes, err := nodesOf(&status, a.Nodes)
	if err != nil {
		return err
	}
	err = a.roll(ctx, nodes)
	if _, hasFailed := errors.AsType[FailedChange](err); hasFailed {
		return a.stopRoll(ctx, err)
	}
	if err != nil {
		return fmt.Errorf("%w; repeat the command to continue", err)
	}
	for _, n := range nodes {
		if n.HasRollback || slices.Contains(a.restarted, n.Name) {
			err = errors.Join(err, a.supervisor.Do(ctx, n.Name, cluster.Order{Verb: cluster.KeepChange, By: a.By}))
		}
	}
	return errors.Join(err, forgetShared(status, a.Change.Unset), FinishRolls(ctx, a.supervisor, a.By))
}

// takeOverRoll waits for a restart that an interrupted command has begun. If that roll had another change, its nodes keep it: the way back
// of this roll ends at their present state.
func (a *attempt) takeOverRoll(ctx context.Context, status cluster.Status) (cluster.Status, error) {
	limited, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	for _, n := range status.Nodes {
		if !n.HasRollback || n.IsRollbackDue {
			continue
		}
		_, err := a.supervisor.Await(limited, n.Name, func(n cluster.NodeStatus) bool {
			return n.State != cluster.Stopping && n.State != cluster.Starting && n.State != cluster.Waiting
		})
		if err == nil && !a.hasChange(n.Name) {
			err = a.supervisor.Do(ctx, n.Name, cluster.Order{Verb: cluster.KeepChange, By: a.By})
		}
		if err != nil && limited.Err() == nil {
			return status, err
		}
	}
	return a.supervisor.Status(ctx)
}

// hasChange reports whether a node had the change of the order before it began.
func (a *attempt) hasChange(node string) bool {
	return slices.ContainsFunc(a.plan.nodes, func(n nodeChange) bool { return n.name == node && len(n.differences) == 0 })
}

// orderFor returns the order with the change for one node.
func (a *attempt) orderFor(node string) cluster.Order {
	o := a.Order
	for _, n := range a.plan.nodes {
		if n.name == node {
			o.Change, o.Roll = n.change, a.Nodes
		}
	}
	return o
}

// blameChange marks the error of a node as one that stops a roll.
func (a *attempt) blameChange(err error) error {
	if err == nil || a.Change.IsZero() {
		return err
	}
	return FailedChange{err}
}

// citeLog names the log of a node that runs but does not work. After a change, it adds the line that best explains why.
func (a *attempt) citeLog(n cluster.NodeStatus) string {
	if line := host.LastError(n.Log, a.oldLog); line != "" && a.Changes() {
		return fmt.Sprintf("its log %s has: %s", n.Log, line)
	}
	return "see its log " + n.Log
}

// findCrash returns an error if a node of the roll has exited on its own.
func (a *attempt) findCrash(ctx context.Context) error {
	if a.Change.IsZero() {
		return nil
	}
	status, _ := a.supervisor.Status(ctx) // the next check reports an error
	for _, n := range status.Nodes {
		hasExited := n.State == cluster.Exited || n.State == cluster.BackOff
		if n.HasRollback && hasExited && !n.IsStruck() && slices.Contains(a.restarted, n.Name) {
			return FailedChange{fmt.Errorf("%s has exited after the change: %s", n.Name, n.Failure())}
		}
	}
	return nil
}

// stopRoll makes the way back due, and adds its command to the error.
func (a *attempt) stopRoll(ctx context.Context, failure error) error {
	if err := a.supervisor.Do(ctx, a.Nodes[0], cluster.Order{Verb: cluster.StopRoll, By: a.By}); err != nil {
		return errors.Join(failure, err)
	}
	status, err := a.supervisor.Status(ctx)
	changed := StoppedRoll(&status)
	if err != nil || len(changed) == 0 {
		return errors.Join(failure, err)
	}
	if line, exists := commandBack(status.Directory, changed); exists {
		return fmt.Errorf("%w; go back with kdrill heal, or with %s", failure, line)
	}
	return fmt.Errorf("%w; go back with kdrill heal", failure)
}

// commandBack returns the restart that undoes the change of some nodes. There is none if they need different values, or a password.
func commandBack(dir string, nodes []string) (line string, exists bool) {
	spec, _ := cluster.ReadSpec(dir) // a damaged one has no nodes
	var lines []string
	for _, name := range nodes {
		n, _ := spec.Node(name)
		if n.Rollback == nil || n.Rollback.HasSecrets() {
			return "", false
		}
		lines = append(lines, cluster.Order{Verb: cluster.Restart, Nodes: nodes, Change: n.Rollback.Change}.Line().String())
	}
	return lines[0], len(slices.Compact(lines)) == 1
}

// StoppedRoll returns the nodes whose way back is due, in the order for it: the reverse of an upgrade, which ends with the last broker.
func StoppedRoll(status *cluster.Status) (names []string) {
	for _, n := range slices.Backward(status.Nodes) {
		if n.IsRollbackDue && n.Role == cluster.Broker {
			names = append(names, n.Name)
		}
	}
	for _, n := range slices.Backward(status.Nodes) {
		if n.IsRollbackDue && n.Role != cluster.Broker {
			names = append(names, n.Name)
		}
	}
	return names
}

// goBack undoes a stopped roll on the chosen nodes, or on all if none is chosen.
func goBack(ctx context.Context, supervisor Nodes, by string, report func(Step), chosen []string) error {
	status, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}
	names := dueAmong(&status, chosen)
	if len(names) == 0 {
		return nil
	}
	return cause(ctx, supervisor, cluster.Order{Verb: cluster.Restart, Nodes: names, By: by, GoesBack: true}, func(s Step) {
		if s.Done != nil {
			report(s)
		}
	})
}

// describeChange returns the words that follow "restarted".
func (a *attempt) describeChange() string {
	switch {
	case a.GoesBack:
		return " without the change"
	case !a.Change.IsZero():
		return " with the change"
	}
	return ""
}
