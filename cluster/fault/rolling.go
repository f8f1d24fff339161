package fault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/majority"
	"kdrill/internal/shell"
)

// rollEvery is the time between two checks during a rolling restart.
const rollEvery = 200 * time.Millisecond

// roll restarts several nodes one at a time. Each waits until the node before it has caught up and the cluster can do without it. After a
// failure, the error names the nodes that were not restarted.
func (a *attempt) roll(ctx context.Context, nodes []cluster.NodeStatus) error {
	status, err := a.supervisor.Status(ctx)
	if err != nil {
		return err
	}
	nodes = inRollOrder(nodes)
	topics := hasTopics(ctx, status)
	for i, n := range nodes {
		a.Turn = i + 1
		if err := a.restartInTurn(ctx, nodes[i:], topics); err != nil {
			return err
		}
		left := nodes[i+1:]
		isAwaited := len(left) > 0 && n.State.Runs() && left[0].State.Runs()
		provesChange := a.Changes() && (len(left) == 0 || left[0].State == cluster.Serving)
		if a.Changes() && staysBehind(status, n) {
			a.report(Step{Text: n.Name + " keeps replicas that are out of sync, as in the original"})
			continue
		}
		if isAwaited || provesChange {
			if err := a.awaitInSync(ctx, status, n, left, topics); err != nil {
				return err
			}
		}
	}
	return nil
}

// inRollOrder puts the nodes that do not serve first: clients do not miss them, and other nodes may wait for them.
func inRollOrder(nodes []cluster.NodeStatus) []cluster.NodeStatus {
	return slices.SortedStableFunc(slices.Values(nodes), func(a, b cluster.NodeStatus) int {
		return cmp.Or(serves(a)-serves(b), turnOf(a)-turnOf(b))
	})
}

// restartInTurn restarts the first of the nodes that are left.
func (a *attempt) restartInTurn(ctx context.Context, left []cluster.NodeStatus, hasTopics bool) error {
	n := left[0]
	if n.State == cluster.Serving && a.hasChange(n.Name) {
		a.report(Step{Text: n.Name + " has the change already", IsSkipped: true})
		return nil
	}
	if n.State == cluster.Serving && len(a.Nodes) > 1 {
		if err := a.awaitSpare(ctx, left, hasTopics); err != nil {
			return err
		}
	}
	a.restarted = append(a.restarted, n.Name)
	err := a.one(ctx, n)
	if err != nil && len(left) > 1 {
		return fmt.Errorf("%w; %s", err, notRestarted(left[1:]))
	}
	return err
}

func serves(n cluster.NodeStatus) int {
	if n.State == cluster.Serving {
		return 1
	}
	return 0
}

// awaitSpare waits until the cluster can do without the next node. Without it, all partitions must have a leader and min.insync.replicas, and the
// quorum its majority.
func (a *attempt) awaitSpare(ctx context.Context, left []cluster.NodeStatus, hasTopics bool) error {
	n := left[0]
	return a.await(ctx, left, condition{
		ask: func(ctx context.Context) ([]string, error) {
			status, err := a.supervisor.Status(ctx)
			if err != nil {
				return nil, err
			}
			return needed(ctx, status, n, hasTopics)
		},
		waiting: n.Name + " is needed, waiting to restart it: ",
		doubt:   "if the cluster can do without " + n.Name,
		still: func(needs string) string {
			const text = "%s is still needed after %s, for %s: see kdrill ps and kdrill topics, or restart it anyway with %s"
			alone := a.orderFor(n.Name).Change.AddTo(shell.Command("kdrill restart", n.Name))
			return fmt.Sprintf(text, n.Name, a.Timeout, needs, alone)
		},
	})
}

// needed returns what the cluster would lack without a node.
func needed(ctx context.Context, status cluster.Status, n cluster.NodeStatus, hasTopics bool) ([]string, error) {
	needs := quorumNeeds(status, n)
	if n.Role != cluster.Broker {
		return needs, nil
	}
	client, err := kclient.Dial(ctx, Observed(status))
	if err != nil {
		return needs, err
	}
	defer client.Close()
	var away []int32
	for _, other := range status.Nodes {
		if other.Role == cluster.Broker && other.State != cluster.Serving && other.Name != n.Name {
			away = append(away, int32(other.ID))
		}
	}
	partitions, err := observe.Needed(ctx, client, int32(n.ID), away, hasTopics)
	return append(needs, partitions...), err
}

// quorumNeeds returns the quorum if it needs the node for its majority, or if a broker could not register again.
func quorumNeeds(status cluster.Status, n cluster.NodeStatus) []string {
	serving, size := CountVoters(&status)
	cannotReturn := n.Role == cluster.Broker && !majority.Holds(serving, size)
	holdsMajority := Votes(n) && serving < size && !majority.Holds(serving-1, size)
	if !cannotReturn && !holdsMajority {
		return nil
	}
	return []string{fmt.Sprintf("the quorum, %d of %d serve", serving, size)}
}

// awaitInSync waits until a restarted node has caught up, so that the cluster can do without the next one.
func (a *attempt) awaitInSync(ctx context.Context, status cluster.Status, n cluster.NodeStatus, left []cluster.NodeStatus, hasTopics bool) error {
	if n.Role == cluster.Coordinator || !n.Role.Member() {
		return nil // a ZooKeeper node that serves has caught up
	}
	return a.await(ctx, left, condition{
		ask:          func(ctx context.Context) ([]string, error) { return behindOnce(ctx, status, n, hasTopics) },
		waiting:      "waiting for " + n.Name + " to catch up: ",
		doubt:        "if " + n.Name + " has caught up",
		blamesChange: true,
		still: func(behind string) string {
			if a.Changes() { // it serves, so no line of its log need be about this
				const where = "see its log and those of the leaders, which decide on the ISR, with kdrill logs"
				return fmt.Sprintf("%s is not in sync after %s, in %s: %s", n.Name, a.Timeout, behind, where)
			}
			return fmt.Sprintf("%s has not caught up after %s, it is not in sync in %s: see kdrill logs %s; continue when kdrill topics shows no under-replicated partitions", n.Name, a.Timeout, behind, n.Name)
		},
	})
}

// condition is something that a rolling restart waits for.
type condition struct {
	ask     func(context.Context) ([]string, error) // returns what is missing, nothing if the condition holds
	waiting string                                  // begins the line that reports what is missing
	doubt   string                                  // what is unknown while nothing answers
	still   func(found string) string               // returns the error after the timeout

	blamesChange bool // the timeout shows that a node does not work with the change
}

// await waits for a condition and reports what is missing. After the timeout, the error names the nodes that were not restarted.
func (a *attempt) await(ctx context.Context, left []cluster.NodeStatus, in condition) error {
	found, trouble := a.poll(ctx, in.ask, in.waiting)
	rest := notRestarted(left)
	var err error
	switch _, hasCrashed := errors.AsType[FailedChange](trouble); {
	case trouble == nil:
		return nil
	case ctx.Err() != nil:
		return errors.New("interrupted: " + rest)
	case hasCrashed:
		return fmt.Errorf("%w; %s", trouble, rest)
	case len(found) == 0:
		err = fmt.Errorf("%s: could not find out %s within %s: %w", rest, in.doubt, a.Timeout, trouble)
	default:
		err = fmt.Errorf("%s: %s", rest, in.still(summary(found)))
	}
	if in.blamesChange {
		return a.blameChange(err)
	}
	return err
}

// poll checks a condition until it holds, and reports each change of what is missing. After the timeout, it returns what was missing last and an
// error.
func (a *attempt) poll(ctx context.Context, ask func(context.Context) ([]string, error), waiting string) (last []string, err error) {
	limited, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	tick := time.NewTicker(rollEvery)
	defer tick.Stop()
	trouble := shell.Suggest(errors.New("no broker has answered"), "see", shell.Command("kdrill ps"))
	for reported := ""; ; {
		if err := a.findCrash(ctx); err != nil {
			return nil, err
		}
		found, err := ask(limited)
		switch {
		case err == nil && len(found) == 0:
			return nil, nil
		case err == nil:
			last = found
			if now := summary(found); now != reported {
				reported = now
				a.report(Step{Text: waiting + now, Waits: true})
			}
		case limited.Err() == nil:
			trouble = err
		}
		select {
		case <-tick.C:
		case <-limited.Done():
			return last, trouble
		}
	}
}

// hasTopics reports whether the cluster has topics. A broker that has just started may not know them yet.
func hasTopics(ctx context.Context, status cluster.Status) bool {
	client, err := kclient.Dial(ctx, Observed(status))
	if err != nil {
		return false
	}
	defer client.Close()
	has, _ := observe.HasTopics(ctx, client)
	return has
}

func behindOnce(ctx context.Context, status cluster.Status, n cluster.NodeStatus, hasTopics bool) ([]string, error) {
	client, err := kclient.Dial(ctx, Observed(status))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	return observe.Behind(ctx, client, int32(n.ID), hasTopics)
}

// notRestarted names the nodes that were not restarted when a rolling restart ended early.
func notRestarted(left []cluster.NodeStatus) string {
	if len(left) == 0 {
		return "no node is left to restart"
	}
	names := namesOf(left)
	were := "were"
	if len(names) == 1 {
		were = "was"
	}
	return fmt.Sprintf("%s %s not restarted", summary(names), were)
}

// summary returns the first few names.
func summary(names []string) string { return strings.Join(human.Shorten(names, 3), ", ") }
