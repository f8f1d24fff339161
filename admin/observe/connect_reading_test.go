package observe

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/connectors"
	"kdrill/admin/values/connectstate"
	"kdrill/admin/verdict"
)

// serveSink starts a worker with the sink s3 of the group billing. Its task is on the next of some workers in each list.
func serveSink(t *testing.T, workers ...string) (url string, lists *atomic.Int32) {
	t.Helper()
	lists = &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const format = `{"s3":{"info":{"type":"sink","config":{"consumer.override.group.id":"billing"}},
			"status":{"connector":{"state":"RUNNING"},"tasks":[{"state":"RUNNING","worker_id":%q}]}}}`
		body := `["s3"]`
		if r.URL.RawQuery != "" {
			n := int(lists.Add(1))
			if n > len(workers) {
				http.Error(w, "{}", http.StatusInternalServerError)
				return
			}
			body = fmt.Sprintf(format, workers[n-1])
		}
		_, _ = io.WriteString(w, body) // the client reports a lost response
	}))
	t.Cleanup(server.Close)
	return server.URL, lists
}

func TestAMissingTaskIsConfirmedByASecondReading(t *testing.T) {
	t.Parallel()
	absent := connectstate.Connect{Connectors: []connectstate.Connector{{
		Name:  "s3",
		Tasks: []connectstate.ConnectorTask{{IsAbsent: true}},
	}}}
	for name, c := range map[string]struct {
		workers []string
		before  connectstate.Connect
		want    verdict.ConnectorState
		lists   int32
	}{
		"it stays missing":         {[]string{"a", "a"}, connectstate.Connect{}, verdict.ConnectorNotReading, 2},
		"it has moved":             {[]string{"a", "b"}, connectstate.Connect{}, verdict.ConnectorUnconfirmed, 2},
		"the second reading fails": {[]string{"a"}, connectstate.Connect{}, verdict.ConnectorUnconfirmed, 2},
		"it was absent before":     {[]string{"a"}, absent, verdict.ConnectorNotReading, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			brokers, _ := newIdleGroup(t)
			url, lists := serveSink(t, c.workers...)
			client, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: brokers.addrs, Connect: url, Deadline: time.Minute})
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()

			r, err := connectors.ReadConnectors(t.Context(), client, Once, connectors.ConnectQuery{Before: c.before})
			if err != nil {
				t.Fatal(err)
			}
			if got := verdict.Of(r.Cluster, r.Find("s3")); got.State != c.want || got.Lag != 2 || lists.Load() != c.lists {
				t.Errorf("%s with a lag of %d after %d lists, want %s after %d", got, got.Lag, lists.Load(), c.want, c.lists)
			}
		})
	}
}

func TestConnectorsAreReadBetweenSurveysOnlyIfNeeded(t *testing.T) {
	client, err := kclient.Open(kclient.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for facts, want := range map[string]bool{
		"due": false, "due shown": true, "due failed": true, "shown failed": false, "demanded": true,
		"demanded unreachable": false, "demanded surveying": false, "demanded unset": false,
	} {
		is := func(fact string) bool { return strings.Contains(facts, fact) }
		now := time.Now()
		o := idleObservation(kclient.Config{})
		o.client, o.last, o.busy[askSurvey] = client, &admin.Snapshot{}, is("surveying")
		o.world.survey.Connect.At = now.Add(time.Millisecond - connectorsEvery)
		if is("due") {
			o.world.survey.Connect.At = now.Add(-connectorsEvery)
		}
		if is("unset") {
			o.world.survey.Connect.At = time.Time{}
		}
		if is("failed") {
			o.last.Survey.Connect.Connectors = []connectstate.Connector{{State: connectstate.ConnectFailed}}
		}
		if is("unreachable") {
			o.last.Problem = "no broker answers"
		}
		if is("demanded") {
			o.connectorsDemandedAt = now
		}

		o.askConnectors(t.Context(), interests.Interest{Connectors: is("shown")}, now)
		if got := o.busy[askConnectors]; got != want {
			t.Errorf("%s: they are read: %t, want %t", facts, got, want)
		}
	}
}
