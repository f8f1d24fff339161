package operate

import (
	"context"
	"fmt"
	"slices"

	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// TurnConnectors resumes, pauses or stops connectors.
type TurnConnectors struct {
	onConnect
	Names []string
	To    string // connect.Running, connect.Paused or connect.Stopped
}

var turns = map[string]string{connect.Running: "resume", connect.Paused: "pause", connect.Stopped: "stop"}

// Line implements Operation.
func (o TurnConnectors) Line() shell.Line {
	return shell.Command("kdrill connector "+turns[o.To], o.Names...).Add("--yes")
}

// prepare implements Operation.
func (o TurnConnectors) prepare(ctx context.Context, env Env) (Plan, error) {
	all, silent, err := connectors(ctx, env.Client, o.Names)
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	plan.note(map[string]string{
		connect.Paused:  "Its tasks keep their place and their resources.",
		connect.Stopped: "Its tasks end. They continue from the same place when it is resumed.",
	}[o.To])
	for _, is := range all {
		if is.State != o.To {
			plan.Changes = append(plan.Changes, Change{What: is.Name, Before: is.State, After: o.To})
		}
		if is.State != o.To && slices.Contains(silent, is.Worker) {
			const text = "%s is on worker %s, which does not answer. It becomes %s only when Connect has moved it, " +
				"by default after five minutes."
			plan.alertOf(fmt.Sprintf(text, is.Name, is.Worker, o.To))
		}
	}
	return plan, nil
}

// connectors reads connectors by name. It also returns their workers that do not answer.
func connectors(ctx context.Context, c *kclient.Client, names []string) (all []connect.Connector, silent []string, err error) {
	workers, err := c.Connect()
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		is, err := workers.Connector(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, is)
		if workers.HasSilentWorker() && workers.PresenceOf(ctx, is.Worker) == connect.Silent {
			silent = append(silent, is.Worker)
		}
	}
	return all, silent, nil
}

// changeConnect returns the client if the user may change the cluster.
func changeConnect(ctx context.Context, c *kclient.Client) (*connect.Client, error) {
	if err := c.AllowedOutside(ctx); err != nil {
		return nil, err
	}
	workers, err := c.Connect()
	if err != nil {
		return nil, err
	}
	return workers, c.Config().Copy.CheckConnect(ctx, workers)
}

// apply implements Operation.
func (o TurnConnectors) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	expected := connect.Expectation{State: o.To}
	if o.To == connect.Running { // the tasks restart if the configuration has changed during the pause
		expected.Restarts = func(_ int, state string) bool { return state == connect.Failed }
	}
	turn := func(name string) error { return workers.Turn(ctx, name, o.To) }
	return resultOf(changeAndAwait(ctx, env.Client, workers, o.Names, expected, turn))
}

// RestartConnectors restarts connectors.
type RestartConnectors struct {
	onConnect
	Names      []string
	Tasks      bool // also their tasks
	OnlyFailed bool // only those that have failed
}

// Line implements Operation.
func (o RestartConnectors) Line() shell.Line {
	line := shell.Command("kdrill connector restart", o.Names...)
	if o.Tasks {
		line = line.Add("--tasks")
	}
	if o.OnlyFailed {
		line = line.Add("--only-failed")
	}
	return line.Add("--yes")
}

// prepare implements Operation.
func (o RestartConnectors) prepare(ctx context.Context, env Env) (Plan, error) {
	all, _, err := connectors(ctx, env.Client, o.Names)
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	add := func(what, state string) {
		if !o.OnlyFailed || state == connect.Failed {
			plan.Changes = append(plan.Changes, Change{What: what, Before: state, After: "restarted"})
		}
	}
	for _, is := range all {
		if is.State == connect.Stopped {
			return Plan{}, fmt.Errorf("connector %s is stopped: resume it instead", is.Name)
		}
		add(is.Name, is.State)
		for _, t := range is.Tasks {
			if o.Tasks {
				add(fmt.Sprintf("task %d of %s", t.ID, is.Name), t.State)
			}
		}
	}
	return plan, nil
}

// apply implements Operation.
func (o RestartConnectors) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	restarts := func(id int, state string) bool { // a worker restarts only the connector before it answers
		return o.Tasks && (state == connect.Failed || (id != connect.Itself && !o.OnlyFailed))
	}
	return resultOf(changeAndAwait(ctx, env.Client, workers, o.Names, connect.Expectation{Restarts: restarts}, func(name string) error {
		return workers.Restart(ctx, name, o.Tasks, o.OnlyFailed)
	}))
}

// DeleteConnectors deletes connectors.
type DeleteConnectors struct {
	onConnect
	Names []string
}

// Line implements Operation.
func (o DeleteConnectors) Line() shell.Line {
	return shell.Command("kdrill connector delete", o.Names...).Add("--yes")
}

// prepare implements Operation.
func (o DeleteConnectors) prepare(ctx context.Context, env Env) (Plan, error) {
	all, _, err := connectors(ctx, env.Client, o.Names)
	if err != nil {
		return Plan{}, err
	}
	var plan Plan
	plan.warnOf("The configuration is lost.")
	plan.note("The offsets stay: a new connector with the same name continues from there.")
	for _, is := range all {
		plan.Changes = append(plan.Changes, Change{What: is.Name, Before: fmt.Sprintf("%s, %s", is.State, human.Plural(len(is.Tasks), "task")), After: "gone"})
		plan.basis.ids = append(plan.basis.ids, fmt.Sprint(is.Config))
	}
	return plan, nil
}

// apply implements Operation.
func (o DeleteConnectors) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	if err := each(o.Names, func(name string) error { return workers.Delete(ctx, name) }); err != nil {
		return Result{}, err
	}
	return Result{Done: human.And(o.Names) + " deleted."}, nil
}
