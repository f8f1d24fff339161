package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/observe"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// onConnect is part of the operations on connectors.
type onConnect struct{ onServer }

// Timeout returns how long the operation may take: a validation for its plan, another one for the change, the change, and its result.
func (onConnect) Timeout() time.Duration { return 3*connect.ChangeTimeout + 3*connect.AwaitTimeout }

// ConnectorResultError accompanies the result of a change that the workers have accepted, if a connector has failed or its state is
// not confirmed.
type ConnectorResultError struct{ HasFailed bool }

// Error implements error.
func (e *ConnectorResultError) Error() string {
	if e.HasFailed {
		return "the change was accepted, but a connector or a task has failed"
	}
	return "the result of the change is not confirmed"
}

// connectorOutcome is a connector after a change.
type connectorOutcome struct {
	text                     string
	hasFailed, isUnconfirmed bool
}

func awaitOutcome(
	ctx context.Context, c *kclient.Client, workers *connect.Client, name string, watch *connect.Watch, expected connect.Expectation,
) connectorOutcome {
	again := func() (connect.Result, error) { return workers.Await(ctx, watch) }
	now, err := again()
	if err == nil && expected.StartsTasks() {
		now, err = awaitFirstRecords(now, again, func() (int, error) { return countReaders(ctx, c, now.SinkGroup()) })
	}

	return connectorOutcome{
		text:          describeResult(name, expected, now, err),
		hasFailed:     changeHasFailed(expected, now),
		isUnconfirmed: err != nil || !now.IsSettled,
	}
}

// changeHasFailed reports whether a connector or a task has failed. A task's failure with a former configuration is no result of the
// change, and neither is one in a connector at rest.
func changeHasFailed(expected connect.Expectation, now connect.Result) bool {
	return now.State == connect.Failed || slices.ContainsFunc(now.Tasks, func(t connect.Task) bool {
		isFormer := expected.Reconfigures && slices.Contains(now.Stale, t.ID)
		return t.State == connect.Failed && !isFormer && now.State == connect.Running
	})
}

// joinOutcomes returns the text for some outcomes, and a [ConnectorResultError] unless all are successes.
func joinOutcomes(all []connectorOutcome) (string, error) {
	var lines []string
	var hasFailed, isUnconfirmed bool
	for _, o := range all {
		lines = append(lines, o.text)
		hasFailed, isUnconfirmed = hasFailed || o.hasFailed, isUnconfirmed || o.isUnconfirmed
	}
	text := strings.Join(lines, "\n")
	if hasFailed || isUnconfirmed {
		return text, &ConnectorResultError{HasFailed: hasFailed}
	}
	return text, nil
}

// changeAndAwait changes one connector after the other, and describes their results. It waits for a few at the same time.
func changeAndAwait(
	ctx context.Context, c *kclient.Client, workers *connect.Client, names []string, expected connect.Expectation,
	change func(name string) error,
) (string, error) {
	const maxAwaited = 4
	slots := make(chan struct{}, maxAwaited)
	results := make([]connectorOutcome, len(names))
	var awaiting background.Group
	changed := 0
	err := each(names, func(name string) error {
		slots <- struct{}{}
		watch, err := workers.Watch(ctx, name, expected)
		if err == nil {
			err = workers.During(ctx, watch, func() error { return change(name) })
		}
		if err != nil {
			return err
		}

		result := &results[changed]
		changed++
		awaiting.Go(func() {
			defer func() { <-slots }()
			*result = awaitOutcome(ctx, c, workers, name, watch, expected)
		})
		return nil
	})
	awaiting.Wait()
	text, resultErr := joinOutcomes(results[:changed])
	return text, cmp.Or(errors.Join(err, ctx.Err()), resultErr)
}

// awaitFirstRecords follows a running sink until it has read for a moment. Its tasks report RUNNING before they join their group, which
// takes group.initial.rebalance.delay.ms, and a wrong converter only fails on the first record. again takes a second or two.
func awaitFirstRecords(
	now connect.Result, again func() (connect.Result, error), readers func() (int, error),
) (_ connect.Result, err error) {
	const blindRounds, maxRounds = 2, 8
	isRunning := func() bool {
		isOther := func(t connect.Task) bool { return t.State != connect.Running }
		return err == nil && now.IsSettled && now.Type == "sink" && len(now.Tasks) > 0 && !slices.ContainsFunc(now.Tasks, isOther)
	}
	for round := 1; isRunning(); round++ {
		if round > maxRounds {
			return now, errors.New("its tasks run, but have not joined group " + now.SinkGroup())
		}
		count, unread := readers()
		now, err = again()
		if count >= len(now.Tasks) {
			break
		}
		if unread != nil && round >= blindRounds && isRunning() {
			return now, fmt.Errorf("its tasks report RUNNING, but group %s could not be read: %w", now.SinkGroup(), unread)
		}
	}
	return now, err
}

// countReaders returns how many members of a group have finished their rebalance. A new group does not exist before its first member.
func countReaders(ctx context.Context, c *kclient.Client, group string) (int, error) {
	const timeout = 2 * time.Second
	if len(c.Config().Bootstrap) == 0 {
		return 0, errors.New("no broker is known: name one with --bootstrap-server")
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s, err := observe.Once(ctx, c, interests.Interest{Group: group})
	if err != nil {
		return 0, errors.New(kclient.Reason(err))
	}

	switch g, exists := s.Group(group); {
	case exists && g.Error != "":
		return 0, errors.New(g.Error)
	case !exists || g.Rebalancing():
		return 0, nil
	default:
		return len(g.Members), nil
	}
}

// describeResult describes a connector after a change. It repeats no state that may be from before.
func describeResult(name string, expected connect.Expectation, now connect.Result, err error) string {
	unknown := func(reason string) string {
		check := shell.Command("kdrill connector describe", name)
		const text = "The change of connector %s was accepted, but its result is not yet known: %s. Check it with %s"
		return fmt.Sprintf(text, name, reason, check)
	}
	switch waited := human.Age(connect.AwaitTimeout); {
	case err != nil:
		return unknown(err.Error())
	case !now.IsSettled && len(now.Stale) > 0:
		return unknown("no restart of " + nameParts(now.Stale) + " was seen within " + waited + explainStale(expected, now))
	case !now.IsSettled && now.State == "":
		return unknown("it has not started within " + waited)
	case !now.IsSettled && now.State == connect.Running && len(now.Tasks) == 0 && cmp.Or(expected.State, now.State) == now.State:
		return unknown("it has started no task within " + waited)
	case !now.IsSettled:
		return unknown("after " + waited + ", it is " + describeStates(now))
	}
	return "Connector " + name + " is " + describeStates(now) + "."
}

// explainStale returns a clause about a task that was not seen to restart, or "". A failed one may have failed again faster than its
// status was read. A running one may be on a dead worker, whose tasks wait for their reassignment.
func explainStale(expected connect.Expectation, now connect.Result) string {
	for _, t := range now.Tasks {
		switch {
		case !slices.Contains(now.Stale, t.ID):
		case t.Trace != "":
			return fmt.Sprintf(", and task %d is FAILED as before: %s", t.ID, connect.Reason(t.Trace))
		case t.State != connect.Running, expected.Reconfigures, slices.Contains(now.Answering, t.Worker):
		case t.Worker == now.Worker:
			return ". If worker " + t.Worker + " has died, Connect moves its tasks, by default after five minutes"
		default:
			return ". If worker " + t.Worker + " has died, stop and resume the connector to move its tasks"
		}
	}
	return ""
}

func nameParts(ids []int) string {
	var names []string
	for _, id := range ids {
		if id == connect.Itself {
			names = append(names, "the connector")
		} else {
			names = append(names, fmt.Sprint("task ", id))
		}
	}
	return human.Some(names, 3)
}

func describeStates(now connect.Result) string {
	withReason := func(state, trace string) string { return strings.TrimSuffix(state+": "+connect.Reason(trace), ": ") }
	text := withReason(now.State, now.Trace)
	if len(now.Stale) > 0 && now.State != connect.Failed {
		return text + ". Its tasks get the new configuration when it is resumed"
	}

	var others []string
	for _, t := range now.Tasks {
		if t.State != now.State && !slices.Contains(now.Stale, t.ID) {
			others = append(others, fmt.Sprintf("task %d is %s", t.ID, withReason(t.State, t.Trace)))
		}
	}
	switch {
	case len(others) > 0:
		return text + ", but " + strings.Join(others, "; ")
	case len(now.Tasks) > 0 && now.State != connect.Failed:
		return text + " with " + human.Plural(len(now.Tasks), "task")
	}
	return text
}
