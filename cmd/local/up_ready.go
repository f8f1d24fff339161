package local

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/host"
	"kdrill/cmd/cli"
	"kdrill/internal/shell"
)

// ready shows the progress of a start and waits until every node serves. If a node of a new start fails, it stops the other nodes.
func ready(ctx context.Context, a *cli.App, client *control.Client, before cluster.Status, timeout time.Duration) error {
	err := awaitServing(ctx, a, client, timeout)
	if failed, ok := errors.AsType[unfit](err); ok && len(before.Nodes) == 0 && !a.Temporary {
		return lower(ctx, client, failed)
	}
	return err
}

func awaitServing(ctx context.Context, a *cli.App, client *control.Client, timeout time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	show := newProgress(a.Err)
	var last cluster.Status
	for last = range client.Watch(limited) {
		show.draw(last)
		if done, err := settled(last); done {
			return err
		}
		if last.Problem != "" {
			_, err := client.Status(limited) // restarts a dead supervisor
			if errors.Is(err, cluster.ErrDown) {
				return fmt.Errorf("cluster %s was stopped in the meantime by another command", client.Name())
			}
			if err != nil && limited.Err() == nil {
				return err
			}
		}
	}
	if ctx.Err() != nil {
		const text = "interrupted: cluster %s is still starting; kdrill ps shows its state, kdrill down stops it"
		return cli.Interrupted(fmt.Sprintf(text, client.Name()))
	}
	// On a busy machine, the time can be over before the first status arrives.
	late, stop := context.WithTimeout(ctx, 5*time.Second)
	defer stop()
	if now, err := client.Passive().Status(late); err == nil {
		last = now
	}
	if done, err := settled(last); done && len(last.Nodes) > 0 {
		return err
	}
	return unready(&a.Connection, last, timeout)
}

// settled reports whether every node serves, or returns an error for a node that will not.
func settled(s cluster.Status) (done bool, err error) {
	done = s.Problem == ""
	var refusal error
	for _, n := range s.Nodes {
		switch n.State {
		case cluster.Serving:
		case cluster.Exited:
			// A client may have reached its limit, or the topic may refuse its sample. Only a running cluster can remove it.
			mayEnd := n.Exit == "status 0" || n.Traffic.Count > 0 || n.Traffic.Sample != ""
			if !n.Finished() || !mayEnd {
				return true, unfit{n}
			}
		case cluster.Stopped:
			if n.Reason != "" { // it would lose records. The other nodes keep running, because the way on needs them
				refusal = fmt.Errorf("%s was not started: %s", n.Name, n.Reason)
				continue
			}
			done = false
		case cluster.Paused:
			return true, fmt.Errorf("%s is paused: resume it with kdrill resume %s", n.Name, n.Name)
		default:
			done = false
		}
	}
	return done || refusal != nil, refusal
}

// unfit is the error for a node that exited during its start.
type unfit struct{ cluster.NodeStatus }

func (n unfit) Error() string {
	return fmt.Sprintf("%s did not start: %s", n.Name, n.Failure())
}

// lower stops the other nodes after a failed start. The logs stay. After a failed roll the nodes keep running, because the way back needs
// their supervisor.
func lower(ctx context.Context, client *control.Client, failed unfit) error {
	if failed.HasRollback {
		err := fmt.Errorf("%w; it still has the change of an unfinished restart", failed)
		return shell.Suggest(err, "go back with", shell.Command("kdrill heal"))
	}
	if _, err := client.Down(ctx, false); err != nil {
		return errors.Join(failed, err)
	}
	return fmt.Errorf("%w; the other nodes were stopped, too: kdrill up tries again, kdrill down --purge deletes the cluster", failed)
}

func unready(conn *cli.Connection, s cluster.Status, timeout time.Duration) error {
	if s.Problem != "" {
		return errors.New(s.Problem)
	}
	for _, n := range s.Nodes {
		if n.State == cluster.BackOff {
			return unfit{n}
		}
		if n.State == cluster.Starting {
			err := fmt.Errorf("%s does not serve after %s", n.Name, timeout)
			if line := host.LastError(n.Log, nil); line != "" {
				err = fmt.Errorf("%w (in its log: %s)", err, line)
			}
			if conn.Temporary { // the log is deleted with it
				return err
			}
			return fmt.Errorf("%w: see its log %s", err, n.Log)
		}
	}
	if i := slices.IndexFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.State != cluster.Serving }); i >= 0 && conn.Temporary {
		return fmt.Errorf("%s does not serve after %s: it is %s", s.Nodes[i].Name, timeout, s.Nodes[i].State)
	}
	return fmt.Errorf("the cluster is not ready after %s: kdrill ps shows the state of each node", timeout)
}
