package operate

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
)

// oneWorker is a worker with the connector s3, which has one task. A change takes effect at once. The file "missing" fails it.
type oneWorker struct {
	mu          sync.Mutex
	kind, place string
	state, task string
	config      map[string]string
	changes     []string
}

func (w *oneWorker) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mu.Lock()
	defer w.mu.Unlock()
	path, isOfSink := strings.CutPrefix(r.URL.Path, "/connectors/s3")
	if isOfSink && r.Method != http.MethodGet {
		w.changes = append(w.changes, r.Method+" "+path)
	}

	body := "null"
	switch r.Method + " " + path {
	case "GET ":
		config, _ := json.Marshal(w.config) // texts have no errors
		body = fmt.Sprintf(`{"type":%q,"config":%s}`, w.kind, config)
	case "GET /status":
		const format = `{"connector":{"state":%q,"worker_id":%q},"tasks":[{"state":%q,"trace":%q}]}`
		body = fmt.Sprintf(format, w.state, w.place, w.task, map[string]string{connect.Failed: "a.Refused: old-secret"}[w.task])
	case "GET /offsets":
		body = `{"offsets":[{"partition":{"kafka_topic":"t","kafka_partition":0},"offset":{"kafka_offset":5}}]}`
	case "DELETE /offsets":
		body = fmt.Sprintf(`{"message":%q}`, w.config["reset"])
	case "PUT /config", "PATCH /config":
		if r.Method == http.MethodPut {
			w.config = nil
		}
		_ = json.NewDecoder(r.Body).Decode(&w.config) // the test compares the result
		w.task = map[bool]string{true: connect.Failed, false: connect.Running}[w.config["file"] == "missing"]
	case "PUT /pause":
		w.state, w.task = connect.Paused, connect.Paused
	case "PUT /resume", "POST /restart", "POST /tasks/0/restart":
		w.state, body = connect.Running, "{}"
		if w.config["reset"] != "keeps failing" {
			w.task = connect.Running
		}
	case "GET /connectors/es", "GET /connectors/es/config":
		out.WriteHeader(http.StatusNotFound)
		body = `{"message":"Connector es not found"}`
	}
	_, _ = io.WriteString(out, body) // the client reports a lost response
}

func TestOperationsOnAConnector(t *testing.T) {
	t.Parallel()
	s3 := []string{"s3"}
	alter := func(name, value string) AlterConnector {
		return AlterConnector{Name: "s3", Set: map[string]string{name: value}}
	}
	for name, c := range map[string]struct {
		states, reset       string // of the connector and its task; the worker's answer to a reset
		operation           Operation
		plan, done, changes string
	}{
		"a repair": {
			"RUNNING FAILED", "", alter("db.password", "new-secret"),
			"[{db.password (hidden) a new secret }] The connector restarts",
			"report RUNNING, but group connect-s3 could not be read", "[PATCH /config]",
		},
		"a change that breaks it": {
			"RUNNING RUNNING", "", alter("file", "missing"),
			"[{file out missing }]", "but task 0 is FAILED: Refused: (hidden).", "[PATCH /config]",
		},
		"a removal": {
			"PAUSED PAUSED", "",
			AlterConnector{Name: "s3", Unset: []string{"file"}},
			"[{file out removed }]", "Connector s3 is PAUSED", "[PATCH /config]",
		},
		"a file": {
			"RUNNING FAILED", "",
			ConfigureConnector{Name: "s3", Config: map[string]string{"connector.class": "S3"}, InitialState: "PAUSED"},
			"initial_state has no effect", "is RUNNING with 1 task. It exists already", "[PUT /config]",
		},
		"no difference": {"RUNNING RUNNING", "", alter("file", "out"), "[] <nil>", "is RUNNING with 1 task.", "[]"},
		"set and deleted": {
			"RUNNING RUNNING", "",
			AlterConnector{Name: "s3", Set: map[string]string{"file": "b"}, Unset: []string{"file"}},
			"file is both set and deleted", "file is both set and deleted", "[]",
		},
		"a pause": {
			"RUNNING RUNNING", "",
			TurnConnectors{Names: s3, To: connect.Paused},
			"[{s3 RUNNING PAUSED }]", "Connector s3 is PAUSED with 1 task.", "[PUT /pause]",
		},
		"a resumption after a failure": {
			"PAUSED FAILED", "",
			TurnConnectors{Names: s3, To: connect.Running},
			"[{s3 PAUSED RUNNING }]", "Connector s3 is RUNNING with 1 task.", "[PUT /resume]",
		},
		"a restart": {
			"RUNNING FAILED", "",
			RestartConnectors{Names: s3, Tasks: true},
			"[{s3 RUNNING restarted } {task 0 of s3 FAILED restarted }]", "is RUNNING with 1 task.", "[POST /restart]",
		},
		"a restart without tasks": {
			"RUNNING RUNNING", "", RestartConnectors{Names: s3}, "[{s3 RUNNING restarted }]", "is RUNNING with 1 task.", "[POST /restart]",
		},
		"a restart beside a failed task": {
			"RUNNING FAILED", "keeps failing",
			RestartConnectors{Names: s3},
			"[{s3 RUNNING restarted }]", "a task has failed", "[POST /restart]",
		},
		"a restart of what has failed": {
			"RUNNING FAILED", "",
			RestartConnectors{Names: s3, Tasks: true, OnlyFailed: true},
			"[{task 0 of s3 FAILED restarted }]", "is RUNNING with 1 task.", "[POST /tasks/0/restart]",
		},
		"a deletion": {"RUNNING RUNNING", "", DeleteConnectors{Names: s3}, "[{s3 RUNNING, 1 task gone }]", "s3 deleted.", "[DELETE ]"},
		"a reset":    {"STOPPED", "", ResetConnector{Name: "s3"}, "[{t/0 5 none }]", "s3 are reset. <nil>", "[DELETE /offsets]"},
		"a partial reset": {
			"STOPPED", "manages offsets externally",
			ResetConnector{Name: "s3"},
			"[{t/0 5 none }]", "outside Kafka remain.", "[DELETE /offsets]",
		},
		"a reset while it runs": {"RUNNING RUNNING", "", ResetConnector{Name: "s3"}, "only a stopped one", "only a stopped one", "[]"},
		"a missing connector":   {"", "", AlterConnector{Name: "es"}, "there is no connector es", "there is no connector es", "[]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := map[string]string{"connector.class": "S3", "db.password": "old-secret", "file": "out", "reset": c.reset}
			worker := &oneWorker{kind: "source", config: config} // a sink takes longer, until it has read
			if name == "a repair" || c.states == "STOPPED" {
				worker.kind = "sink"
			}
			worker.state, worker.task, _ = strings.Cut(c.states, " ")
			server := httptest.NewServer(worker)
			defer server.Close()
			client, err := kclient.Open(kclient.Config{Connect: server.URL})
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()

			plan, err := planNow(t.Context(), client, c.operation)
			if got := strings.ReplaceAll(fmt.Sprintln(plan.Changes, plan.Cost(), err), "  <", " <"); !strings.Contains(got, c.plan) {
				t.Errorf("the plan is %s, want %s", got, c.plan)
			}
			if got := fmt.Sprintln(carryOut(t.Context(), client, c.operation)); !strings.Contains(got, c.done) {
				t.Errorf("the result is %s, want %s", got, c.done)
			}
			server.Close()
			if got := fmt.Sprint(worker.changes); got != c.changes {
				t.Errorf("the worker got %s, want %s", got, c.changes)
			}
		})
	}
}

func TestAStopWarnsThatTheWorkerOfTheConnectorIsSilent(t *testing.T) {
	dead := httptest.NewServer(nil)
	dead.Close()
	for worker, wantsWarning := range map[string]bool{strings.TrimPrefix(dead.URL, "http://"): true, "other:8083": false} {
		live := httptest.NewServer(&oneWorker{kind: "sink", state: connect.Running, task: connect.Running, place: worker})
		defer live.Close()
		client, err := kclient.Open(kclient.Config{Connect: live.URL + "," + dead.URL})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()

		plan, err := planNow(t.Context(), client, TurnConnectors{Names: []string{"s3"}, To: connect.Stopped})
		if err != nil || strings.Contains(plan.Warning(), "becomes STOPPED only when Connect has moved it") != wantsWarning {
			t.Errorf("on %s: %q, %v", worker, plan.Warning(), err)
		}
	}
}

func TestThePlanOfANewConnectorHasItsInitialState(t *testing.T) {
	server := httptest.NewServer(&oneWorker{})
	defer server.Close()
	client, err := kclient.Open(kclient.Config{Connect: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	for _, state := range []string{"", connect.Paused} {
		o := ConfigureConnector{Name: "es", Config: map[string]string{"connector.class": "ES"}, InitialState: state}
		plan, err := planNow(t.Context(), client, o)
		if got := fmt.Sprint(plan.Changes); err != nil || strings.Contains(got, initialState) != (state != "") {
			t.Errorf("%q: %s, %v", state, got, err)
		}
	}
}

func TestAResumptionWaitsUntilAFailedTaskHasRestarted(t *testing.T) {
	t.Parallel()
	worker := &oneWorker{kind: "source", state: connect.Paused, task: connect.Failed}
	const restartTakes = 3 * time.Second // longer than a status needs to count as steady
	var resumedAt atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		switch path.Base(r.URL.Path) {
		case "resume":
			resumedAt.Store(time.Now().UnixMilli())
		case "status":
			if time.Since(time.UnixMilli(resumedAt.Load())) < restartTakes {
				(&oneWorker{state: connect.Running, task: connect.Failed}).ServeHTTP(out, r)
				return
			}
		}
		worker.ServeHTTP(out, r)
	}))
	defer server.Close()
	client, err := kclient.Open(kclient.Config{Connect: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	got, err := carryOut(t.Context(), client, TurnConnectors{Names: []string{"s3"}, To: connect.Running})
	if err != nil || !strings.Contains(got, "is RUNNING with 1 task.") {
		t.Error(got, err)
	}
}
