package connect

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

// moment is the status of the sink s3 from some time after a change: the state of the connector, and then those of its tasks.
type moment struct {
	from   time.Duration
	states string
}

// story is a worker whose connector changes its password from old-secret to new-secret. Each stack trace quotes both.
type story struct {
	changedAt  time.Time
	before     string
	moments    []moment
	newConfigs time.Duration // when the tasks get the new password; 0 for never
}

func (s *story) serve(_ context.Context, request string) (int, string) {
	now, password := s.before, "old-secret"
	for _, m := range s.moments {
		if !s.changedAt.IsZero() && time.Since(s.changedAt) >= m.from {
			now = m.states
		}
	}
	if !s.changedAt.IsZero() && s.newConfigs > 0 && time.Since(s.changedAt) >= s.newConfigs {
		password = "new-secret"
	}

	var answer states
	for i, state := range strings.Fields(now) {
		one := status{ID: i - 1, State: state, Worker: "w"}
		if state == Failed {
			one.Trace = "refused old-secret new-secret"
		}
		if i == 0 {
			answer.Connector = one
		} else {
			answer.Tasks = append(answer.Tasks, one)
		}
	}
	body, err := json.Marshal(answer)
	if err != nil {
		return http.StatusInternalServerError, err.Error()
	}
	return pages(map[string]string{
		"GET /connectors/s3": `{"config":{"db.password":"new-secret"}}`, "GET /connectors/s3/status": string(body),
		"GET /connectors/s3/tasks": `[{"config":{"db.password":"` + password + `"}}]`,
	})(context.Background(), request)
}

func TestAwaitReportsNoStateFromBeforeTheChange(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	tasks := func(id int, _ string) bool { return id != Itself }
	apply, restart := Expectation{Reconfigures: true, Restarts: tasks}, Expectation{Restarts: tasks}
	const runs, failed, between = "RUNNING RUNNING", "RUNNING FAILED", "RUNNING UNASSIGNED"
	const trace = "refused (hidden) (hidden)"

	for name, c := range map[string]struct {
		expected Expectation
		story    story
		want     string
		within   time.Duration
	}{
		"a change breaks it": {
			apply, story{before: runs, moments: []moment{{2 * s, between}, {3 * s, failed}}}, "RUNNING FAILED " + trace, 5 * s,
		},
		"a change repairs it": {apply, story{before: failed, moments: []moment{{4 * s, runs}}}, runs, 6 * s},
		"its first record fails": {
			apply, story{before: failed, moments: []moment{{s, runs}, {2 * s, failed}}}, "RUNNING FAILED " + trace, 4 * s,
		},
		"the old failure stays":   {apply, story{before: failed, newConfigs: s}, failed + " stale [0] unsettled", 0},
		"it restarts unseen":      {apply, story{before: runs, newConfigs: s}, runs, 5 * s},
		"its old task hangs":      {apply, story{before: runs, newConfigs: 6 * s}, runs + " stale [0] unsettled", 0},
		"no task gets the change": {apply, story{before: runs}, runs + " stale [0] unsettled", 0},
		"it is paused":            {apply, story{before: "PAUSED PAUSED"}, "PAUSED PAUSED stale [0]", 0*s + ms},
		"the connector fails": {
			apply, story{before: runs, moments: []moment{{s, "FAILED RUNNING"}}}, "FAILED RUNNING " + trace + " stale [0]", 3 * s,
		},
		"it is new":         {apply, story{moments: []moment{{s, "RUNNING"}, {4 * s, runs}}}, runs, 6 * s},
		"it starts no task": {apply, story{moments: []moment{{s, "RUNNING"}}}, "RUNNING unsettled", 0},
		"it fails again at once": {
			restart,
			story{before: failed, moments: []moment{{20 * ms, "RUNNING RESTARTING"}, {24 * ms, failed}}},
			"RUNNING FAILED " + trace, 2 * s,
		},
		"its restart is unseen": {restart, story{before: failed, newConfigs: s}, "RUNNING FAILED " + trace + " stale [0] unsettled", 0},
		"it starts slowly": {
			restart, story{before: failed, moments: []moment{{0, "RUNNING RESTARTING"}}}, "RUNNING RESTARTING unsettled", 0,
		},
		"it waits for a worker": {restart, story{before: runs, moments: []moment{{0, between}}}, between + " unsettled", 0},
		"its worker is dead":    {restart, story{before: runs}, runs + " stale [0] unsettled", 0},
		"a pause": {
			Expectation{State: Paused},
			story{before: runs, moments: []moment{{s, "PAUSED RUNNING"}, {3 * s, "PAUSED PAUSED"}}},
			"PAUSED PAUSED", 4 * s,
		},
		"a stopped one is changed": {apply, story{before: "STOPPED"}, "STOPPED", time.Second},
		"a resumption": {
			Expectation{State: Running}, story{before: "STOPPED", moments: []moment{{0, "RUNNING"}, {3 * s, runs}}}, runs, 5 * s,
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			workers := network{"a": c.story.serve}.client(t, "a")
			watch, err := workers.Watch(t.Context(), "s3", c.expected)
			if err != nil {
				t.Fatal(err)
			}
			c.story.changedAt = time.Now()
			result, err := workers.Await(t.Context(), watch)
			took := time.Since(c.story.changedAt)
			isTimely := took <= c.within || c.within == 0 && took >= AwaitTimeout
			if got := describe(result); err != nil || got != c.want || !isTimely {
				t.Errorf("%s: %q, %v after %s, want %q", name, got, err, took, c.want)
			}
		})
	}
}

func describe(r Result) string {
	words, traces := []string{r.State}, []string{r.Trace}
	for _, task := range r.Tasks {
		words, traces = append(words, task.State), append(traces, task.Trace)
	}
	words = append(words, traces...)
	if len(r.Stale) > 0 {
		words = append(words, fmt.Sprint("stale ", r.Stale))
	}
	if !r.IsSettled {
		words = append(words, "unsettled")
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}
