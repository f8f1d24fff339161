package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/human"
)

// remainsOfFaults ends the message of a panic.
const remainsOfFaults = "Faults may still be open: kdrill faults lists them, and kdrill heal ends them."

// Healer is the supervisor for a [Healing]: a [control.Client].
type Healer interface {
	Nodes
	Heal(context.Context, cluster.Request) error
}

// ClientsEnded is the error of a [Healing] if its only problem is that clients have exited after their restart.
type ClientsEnded struct{ error }

// healFaults undoes the faults of the named nodes, or all faults. It heals all nodes at once, because some need others to serve, except
// for brokers that must wait: see [Starts]. It returns when all of them serve. It reports each node that was not healthy. If the host of
// a node is unreachable, it heals the others and returns an error. It also undoes the change of a roll that has stopped. Only warnings and
// waits have no node.
func healFaults(ctx context.Context, supervisor Healer, by string, report func(Step), nodes ...string) error {
	defer background.Changing(remainsOfFaults)()
	if err := FinishRolls(ctx, supervisor, by); err != nil {
		return err
	}
	refusal, err := checkWayBack(ctx, supervisor, by, report, nodes)
	if err != nil {
		return err
	}

	err = restoreNodes(ctx, supervisor, by, report, nodes)
	if _, onlyClients := errors.AsType[ClientsEnded](err); err != nil && !onlyClients {
		return errors.Join(err, refusal)
	}
	return cmp.Or(refusal, goBack(ctx, supervisor, by, report, nodes), err)
}

func restoreNodes(ctx context.Context, supervisor Healer, by string, report func(Step), nodes []string) error {
	before, err := supervisor.Status(ctx)
	if err != nil {
		return err
	}
	if err := healInOrder(ctx, supervisor, before, by, report, nodes); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, Patience(before))
	defer cancel()
	var wrong []error
	ended := 0
	for _, n := range before.Nodes {
		if len(nodes) > 0 && !slices.Contains(nodes, n.Name) {
			continue
		}
		if err := whyUnreachable(n, before.Attached); err != nil {
			wrong = append(wrong, err)
			continue
		}
		now, err := supervisor.Await(limited, n.Name, func(now cluster.NodeStatus) bool { return isHealOver(n, now) })
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("interrupted: %s is still starting", n.Name)
		case err != nil && limited.Err() == nil:
			return sentence(append(wrong, err))
		case err != nil:
			wrong = append(wrong, fmt.Errorf("%s does not serve after %s: see its log %s", n.Name, Patience(before), n.Log))
		case isLeftAlone(n, now):
		case now.Finished() && n.State == cluster.Paused:
			report(Step{Text: fmt.Sprintf("%s resumed, and then ended with %s", now.Name, now.Exit), Done: &now})
		case now.Finished() && n.State.Runs(): // a program may end at any time
		case now.State != cluster.Serving:
			if now.Finished() {
				ended++
			}
			wrong = append(wrong, fmt.Errorf("%s: %s", now.Name, now.Failure()))
		case n.IsRollbackDue && !now.HasRollback:
			report(Step{Text: fmt.Sprintf("%s serves again, without the change (pid %d)", now.Name, now.PID), Done: &now})
		case n.State != cluster.Serving:
			report(Step{Text: fmt.Sprintf("%s serves again (pid %d)", now.Name, now.PID), Done: &now})
		case n.IsImpaired(), len(nodes) > 0 && hasLink(before.Links, n.Name):
			report(Step{Text: fmt.Sprintf("%s healed (pid %d)", now.Name, now.PID), Done: &now})
		}
	}
	if ended > 0 && ended == len(wrong) {
		return ClientsEnded{sentence(wrong)}
	}
	return sentence(wrong)
}

func healInOrder(ctx context.Context, supervisor Healer, status cluster.Status, by string, report func(Step), nodes []string) error {
	order := PlanStarts(ctx, status, nodes...)
	if _, isOrdered := order.Awaited(); !isOrdered {
		return supervisor.Heal(ctx, cluster.Request{By: by, Nodes: nodes})
	}

	if len(nodes) == 0 {
		nodes = namesOf(status.Nodes)
	}
	return order.Follow(ctx, supervisor, nodes, report, func(turn []string) error {
		later := slices.DeleteFunc(slices.Clone(nodes), func(name string) bool { return order.turnOf(name) <= order.turnOf(turn[0]) })
		return supervisor.Heal(ctx, cluster.Request{By: by, Nodes: turn, Later: later})
	})
}

func isHealOver(before, now cluster.NodeStatus) bool {
	return now.State == cluster.Serving || failed(before, now) || isLeftAlone(before, now)
}

// isLeftAlone reports whether healing has not started a test client, because that has reached its count or its time limit.
func isLeftAlone(before, now cluster.NodeStatus) bool {
	return now.Role == cluster.Measuring && IsDown(now.State) && now.Since.Equal(before.Since)
}

// whyUnreachable returns an error for a node on another host that cannot be healed.
func whyUnreachable(n cluster.NodeStatus, a *cluster.Attached) error {
	switch {
	case n.Removed:
		return fmt.Errorf("could not heal %s, because its container %s no longer exists: create it again", n.Name, n.Docker)
	case n.State == cluster.Unseen:
		return fmt.Errorf("could not heal %s, because its host is unreachable: %s%s", n.Name, n.Reason, selfHealing(a))
	}
	return nil
}

// HealApplications ends the faults of the proxy, if one runs, and returns their number.
func HealApplications(ctx context.Context, supervisor Nodes) (ended int, err error) {
	status, err := supervisor.Status(ctx)
	if err != nil {
		return 0, err
	}
	if n, found := status.Proxy(); found && n.State == cluster.Serving {
		return apps.Proxy{Address: n.Address}.Heal(ctx)
	}
	return 0, nil
}

// selfHealing describes how a fault ends on a host that is unreachable.
func selfHealing(a *cluster.Attached) string {
	if a == nil || a.ReviveAfter == 0 {
		return ""
	}
	return fmt.Sprintf(" (the host heals the fault %s after its start)", human.Age(a.ReviveAfter.Round(time.Second)))
}

// hasLink reports whether one of the links belongs to a node.
func hasLink(links []cluster.Link, node string) bool {
	return slices.ContainsFunc(links, func(l cluster.Link) bool { return l.From == node || l.To == node })
}
