package connect

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// A status has no time and no version, so RUNNING before a restart looks like RUNNING after it. A watch therefore believes the status of
// a task only after it has seen that change: a task that stops becomes UNASSIGNED or RESTARTING until its new instance has started.
//
// That moment can fall between two readings. After a new configuration, there is a second witness: a worker shows the new
// configurations of the tasks only after the rebalance, which the old tasks delay until they have stopped. If that took less than
// task.shutdown.graceful.timeout.ms, none was cancelled, so each has reported its end. A failed task reports no end.
const (
	// AwaitTimeout is how long [Client.Await] waits.
	AwaitTimeout = 15 * time.Second

	steadyFor       = 1500 * time.Millisecond // in which a task that has started may fail on its first records
	gracefulStop    = 4 * time.Second         // less than the default of 5 s
	statusLagsBy    = 3 * time.Second         // at most, behind the configurations of the tasks
	minStatusPause  = time.Millisecond        // a task that fails at once is RESTARTING for about 5 ms
	taskConfigPause = 200 * time.Millisecond
)

// Itself is the id of a connector among those of its tasks.
const Itself = -1

// Expectation describes the effect of a change.
type Expectation struct {
	State string // that the connector and its tasks get, unless they fail; empty for any lasting one
	// Restarts reports whether the change replaces the state of a task, or of the connector [Itself]. It may be nil.
	Restarts func(id int, state string) bool
	// Reconfigures reports that the connector gets a new configuration.
	Reconfigures bool
}

// StartsTasks reports whether the change may start tasks.
func (e Expectation) StartsTasks() bool { return e.Restarts != nil }

// Watch follows a connector through one change.
type Watch struct {
	name     string
	expected Expectation
	stale    map[int]status // the states from before the change that were not seen to end

	mu            sync.Mutex
	configsBefore []map[string]string
	taskCount     int       // in the new configurations
	stoppedAt     time.Time // when the old tasks were known to have stopped, or zero
}

// Result is a connector after a change.
type Result struct {
	Connector
	// Stale has the ids whose states may be those from before the change. A new configuration removes their stack traces.
	Stale []int
	// IsSettled is false if the connector was still changing.
	IsSettled bool
	// Answering has the workers of stale tasks that are known to be alive.
	Answering []string
}

// Watch reads a connector before a change. It need not exist.
func (c *Client) Watch(ctx context.Context, name string, expected Expectation) (*Watch, error) {
	before, err := c.states(ctx, name)
	if err != nil {
		return nil, err
	}
	w := &Watch{name: name, expected: expected, stale: before.byID()}
	maps.DeleteFunc(w.stale, func(id int, s status) bool { return expected.Restarts == nil || !expected.Restarts(id, s.State) })
	if expected.Reconfigures {
		w.configsBefore, _ = c.taskConfigs(ctx, name) // without them, only the status counts
	} else {
		w.configsBefore = c.configsOfFailedTasks(ctx, name, before)
	}
	return w, nil
}

func (s states) byID() map[int]status {
	all := map[int]status{Itself: s.Connector}
	for _, t := range s.Tasks {
		all[t.ID] = t
	}
	return all
}

// During follows one task while change sends its request. A standalone worker restarts the tasks before it answers, so their status
// afterwards looks like the one before. Meanwhile it holds requests for the connector's status, but not for a task's
// (StandaloneHerder.restartConnectorAndTasks). A new configuration has its second witness instead.
func (c *Client) During(ctx context.Context, w *Watch, change func() error) error {
	id := slices.Max(append(slices.Collect(maps.Keys(w.stale)), Itself))
	if w.expected.Reconfigures || id == Itself {
		return change()
	}
	ctx, cancel := context.WithCancel(ctx)
	var reading background.Group
	defer reading.Wait()
	defer cancel()
	reading.Go(func() { c.watchTask(ctx, w, w.stale[id]) })
	return change()
}

// watchTask waits until a task restarts. A worker restarts all of a connector's tasks together, so the others there count too.
func (c *Client) watchTask(ctx context.Context, w *Watch, before status) {
	path := fmt.Sprintf("%s/tasks/%d/status", at(w.name), before.ID)
	for began := time.Now(); sleep.For(ctx, max(minStatusPause, time.Since(began)/200)) == nil; {
		var now status
		if c.do(ctx, http.MethodGet, path, nil, &now) != nil {
			return
		}
		if now.State == Restarting || (now.State == Unassigned && before.State != Unassigned) {
			w.mu.Lock()
			defer w.mu.Unlock()
			maps.DeleteFunc(w.stale, func(_ int, s status) bool { return s.Worker == before.Worker })
			return
		}
	}
}

// Await returns a connector as soon as the change has taken effect, or else after [AwaitTimeout]. Call it right after the change.
func (c *Client) Await(ctx context.Context, w *Watch) (Result, error) {
	began := time.Now()
	if w.expected.Reconfigures {
		ctx, cancel := context.WithCancel(ctx)
		var reading background.Group
		reading.Go(func() { c.watchTaskConfigs(ctx, w, began) })
		defer reading.Wait()
		defer cancel()
	}

	var last states
	var isSettled bool
	for changedAt := began; ; {
		now, err := c.states(ctx, w.name)
		if err != nil {
			return Result{}, err
		}
		if !maps.Equal(now.byID(), last.byID()) {
			last, changedAt = now, time.Now()
		}

		isSettled = w.observe(now)
		isSteady := isAtRest(now.Connector.State) || time.Since(changedAt) >= steadyFor
		if (isSettled && isSteady) || time.Since(began) > AwaitTimeout {
			break
		}
		if err := sleep.For(ctx, max(minStatusPause, time.Since(began)/50)); err != nil {
			return Result{}, err
		}
	}
	return c.conclude(ctx, w, last, isSettled)
}

// conclude returns the result for the last status.
func (c *Client) conclude(ctx context.Context, w *Watch, last states, isSettled bool) (result Result, err error) {
	result = Result{Stale: slices.Sorted(maps.Keys(w.stale)), IsSettled: isSettled}
	isOfFormerConfig := func(id int) bool { return w.expected.Reconfigures && slices.Contains(result.Stale, id) }
	if isOfFormerConfig(Itself) {
		last.Connector.Trace = ""
	}
	for i := range last.Tasks {
		if isOfFormerConfig(last.Tasks[i].ID) {
			last.Tasks[i].Trace = ""
		}
		if t := last.Tasks[i]; !isSettled && slices.Contains(result.Stale, t.ID) && c.PresenceOf(ctx, t.Worker) == Answers {
			result.Answering = append(result.Answering, t.Worker)
		}
	}

	e := expanded{Status: last}
	if err := c.do(ctx, http.MethodGet, at(w.name), nil, &e.Info); err != nil {
		return Result{}, missing(w.name, err)
	}
	result.Connector, err = c.connector(ctx, w.name, e, w.configsBefore)
	return result, err
}

func (c *Client) watchTaskConfigs(ctx context.Context, w *Watch, began time.Time) {
	for sleep.For(ctx, taskConfigPause) == nil {
		configs, err := c.taskConfigs(ctx, w.name)
		if err != nil {
			return
		}
		if slices.EqualFunc(configs, w.configsBefore, maps.Equal) {
			continue
		}

		w.mu.Lock()
		w.taskCount = len(configs)
		if len(w.configsBefore) > 0 && time.Since(began) < gracefulStop {
			w.stoppedAt = time.Now()
		}
		w.mu.Unlock()
		return
	}
}

// observe takes a status, and reports whether it is the result of the change.
func (w *Watch) observe(now states) (isSettled bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	current := now.byID()
	haveStopped := !w.stoppedAt.IsZero() && time.Since(w.stoppedAt) >= statusLagsBy
	maps.DeleteFunc(w.stale, func(id int, before status) bool {
		return current[id] != before || (haveStopped && before.State == Running)
	})

	_, isConnectorStale := w.stale[Itself]
	state := now.Connector.State
	if w.expected.Reconfigures && !isConnectorStale && (state == Failed || isAtRest(state)) { // its tasks get no new configuration
		return true
	}

	for _, s := range current {
		if !w.isFinal(s.State) {
			return false
		}
	}
	needsTasks := state == Running && (w.expected.Reconfigures || w.expected.State == Running)
	lacksTasks := needsTasks && len(now.Tasks) < max(w.taskCount, 1)
	return len(w.stale) == 0 && !lacksTasks
}

func (w *Watch) isFinal(state string) bool {
	if w.expected.State != "" {
		return state == w.expected.State || state == Failed
	}
	return state != "" && state != Unassigned && state != Restarting
}

func isAtRest(state string) bool { return state == Paused || state == Stopped }
