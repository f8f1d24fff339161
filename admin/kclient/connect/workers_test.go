package connect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"syscall"
	"testing"
	"time"

	"kdrill/internal/sleep"
	"kdrill/internal/testkit/synctest"
)

// network serves workers in memory, by their hosts. A host without a worker refuses connections.
type network map[string]fakeWorker

// fakeWorker returns the status and the body for a request such as "GET /connectors". The status 0 stands for no answer.
type fakeWorker func(ctx context.Context, request string) (status int, body string)

func (n network) RoundTrip(r *http.Request) (*http.Response, error) {
	worker := n[r.URL.Host]
	if worker == nil {
		return nil, syscall.ECONNREFUSED
	}
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil {
		trace.WroteHeaders()
	}
	status, body := worker(r.Context(), r.Method+" "+r.URL.RequestURI())
	if status == 0 {
		<-r.Context().Done()
	}
	if err := context.Cause(r.Context()); err != nil {
		return nil, err
	}
	answer := httptest.NewRecorder()
	answer.WriteHeader(status)
	_, err := io.WriteString(answer, body)
	return answer.Result(), err
}

func (n network) client(t *testing.T, hosts ...string) *Client {
	t.Helper()
	c := client(t, "http://"+strings.Join(hosts, ",http://"))
	c.http.Transport = n
	return c
}

func hangs(context.Context, string) (int, string) { return 0, "" }

func answers(status int, body string) fakeWorker {
	return func(context.Context, string) (int, string) { return status, body }
}

// pages answers other requests as a worker does that is too old for them.
func pages(bodies map[string]string) fakeWorker {
	return func(_ context.Context, request string) (int, string) {
		if body, exists := bodies[request]; exists {
			return http.StatusOK, body
		}
		return http.StatusNotFound, `{"message":"HTTP 404 Not Found"}`
	}
}

// member is a worker whose connectors all run on one worker.
func member(kafka, runsOn string, names ...string) fakeWorker {
	var quoted, entries []string
	for _, name := range names {
		quoted = append(quoted, `"`+name+`"`)
		entries = append(entries, fmt.Sprintf(`%q:{"status":{"connector":{"state":"RUNNING","worker_id":%q}}}`, name, runsOn))
	}
	expanded := "{" + strings.Join(entries, ",") + "}"
	return pages(map[string]string{
		"GET /": `{"kafka_cluster_id":"` + kafka + `"}`, "GET /connectors": "[" + strings.Join(quoted, ",") + "]",
		"GET /connectors?expand=status": expanded, "GET /connectors?expand=status&expand=info": expanded,
	})
}

func TestSeveralWorkers(t *testing.T) {
	good := member("k", "w", "s3", "db")
	for name, c := range map[string]struct {
		a, b fakeWorker
		want string // the connectors and the silent workers, or a part of the error
	}{
		"the first one hangs":       {hangs, good, "db s3 silent:a"},
		"the second one hangs":      {good, hangs, "db s3 silent:b"},
		"the first one is down":     {nil, good, "db s3 silent:a"},
		"the first one is starting": {member("k", "w", "s3"), good, "db s3"},
		"the first one has none":    {member("", ""), good, "db s3"},
		"the second one has none":   {good, member("", ""), "db s3"},
		"one Kafka is unknown":      {member("", "w", "s3", "db"), good, "db s3"},
		"a proxy refuses":           {answers(http.StatusBadGateway, ""), good, "db s3 silent:a"},
		"both are down":             {nil, nil, "error: the Connect worker http://a,http://b does not answer"},
		"the login is wrong":        {answers(http.StatusUnauthorized, ""), nil, "error: Kafka Connect http://a refuses this user"},
		"other connectors": {
			good, member("k", "w", "es"), "error: http://a and http://b belong to different Connect clusters (only the second one has es)",
		},
		"other workers": {
			good, member("k", "x", "s3"), "error: http://a and http://b belong to different Connect clusters (their connectors run on",
		},
		"another Kafka cluster": {
			good, member("l", ""), "error: http://a and http://b belong to different Connect clusters (they use different Kafka",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			workers, began := network{"a": c.a, "b": c.b}.client(t, "a", "b"), time.Now()
			all, err := workers.Connectors(t.Context())
			var got []string
			for _, one := range all {
				got = append(got, one.Name)
			}
			for _, w := range workers.Workers() {
				if w.Error != "" {
					got = append(got, "silent:"+w.Address)
				}
			}
			isRight := strings.Join(got, " ") == c.want || err != nil && strings.HasPrefix("error: "+err.Error(), c.want)
			if !isRight || time.Since(began) > stragglerTimeout {
				t.Errorf("%s: %q, %v after %s", name, got, err, time.Since(began))
			}
			time.Sleep(stragglerTimeout) // its timer belongs to the bubble
		})
	}
}

func TestSlowAndRefusedRequests(t *testing.T) {
	// until refuses requests for some time.
	until := func(d time.Duration, status int, message string) fakeWorker {
		var first time.Time
		return func(context.Context, string) (int, string) {
			if first.IsZero() {
				first = time.Now()
			}
			if time.Since(first) < d {
				return status, fmt.Sprintf(`{"message":%q}`, message)
			}
			return http.StatusOK, ""
		}
	}
	slow := func(ctx context.Context, _ string) (int, string) {
		_ = sleep.For(ctx, 85*time.Second) // the network reports the end of the context
		return http.StatusOK, "{}"
	}
	validate := func(c *Client) error {
		return c.validate(context.Background(), map[string]string{classSetting: "Files"})
	}
	remove := func(c *Client) error { return c.Delete(context.Background(), "s3") }
	list := func(c *Client) error { _, err := c.Connectors(context.Background()); return err }
	const deadLeader = "IO Error trying to forward REST request: java.net.ConnectException: Connection refused"

	for name, c := range map[string]struct {
		worker  fakeWorker
		request func(*Client) error
		want    string
	}{
		"a slow validation":    {slow, validate, "<nil>"},
		"a hanging validation": {hangs, validate, "has not finished the validation"},
		"a hanging change":     {hangs, remove, "the change may still take effect"},
		"a hanging list":       {hangs, list, "accepts connections, but does not answer"},
		"a short rebalance":    {until(3*time.Second, 409, "stale configuration"), remove, "<nil>"},
		"a coming rebalance":   {until(3*time.Second, 500, "Request cannot be completed because a rebalance is expected"), remove, "<nil>"},
		"a long rebalance":     {until(time.Hour, 409, "stale configuration"), remove, "the Connect workers are rebalancing"},
		"a dead leader":        {until(11*time.Second, 500, deadLeader), remove, "<nil>"},
		"a name that is taken": {until(time.Second, 409, "Connector s3 already exists"), remove, "already exists"},
		"a wrong address":      {until(time.Hour, 500, deadLeader), remove, "check their rest.advertised.host.name"},
		"a queued change":      {until(time.Second, 500, "Request timed out"), remove, "timed out; the change may still take effect"},
		"a proxy gives up":     {answers(504, ""), remove, "a proxy before it, answers 504 Gateway Timeout; the change may still"},
		"a starting worker":    {answers(404, "<html>"), list, "or the worker is still starting"},
		"an answer of 17 MB": {
			answers(200, "[]"+strings.Repeat(" ", 17<<20)),
			func(c *Client) error { return c.do(context.Background(), http.MethodGet, "/", nil, new([]string)) }, "<nil>",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := c.request(network{"a": c.worker}.client(t, "a")); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%s: %v, want %s", name, err, c.want)
			}
		})
	}
}

func TestOnlyAChangeMayTakeEffectLater(t *testing.T) {
	c := network{"a": answers(http.StatusInternalServerError, `{"message":"Request timed out"}`)}.client(t, "a")
	_, listErr := c.Connectors(t.Context())
	for _, err := range []error{listErr, c.validate(t.Context(), map[string]string{classSetting: "Files"})} {
		if fmt.Sprint(err) != "Request timed out" {
			t.Errorf("%v, want only the worker's message", err)
		}
	}
}

func TestNoConfigurationIsShownWhileItsPasswordsAreUnknown(t *testing.T) {
	for status, isShown := range map[int]bool{404: true, 500: true, 502: false, 503: false} {
		worker := func(_ context.Context, request string) (int, string) {
			if strings.Contains(request, "/connector-plugins/") {
				return status, "{}"
			}
			return http.StatusOK, `{"config":{"connector.class":"Files"}}`
		}
		if _, err := (network{"a": worker}).client(t, "a").Connector(t.Context(), "s3"); (err == nil) != isShown {
			t.Errorf("status %d: %v, want it shown: %t", status, err, isShown)
		}
	}
}

func TestACancelledRequestBlamesNoWorker(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := (network{"a": hangs}).client(
		t,
		"a",
	).Delete(
		ctx,
		"s3",
	); !errors.Is(err, context.Canceled) ||
		strings.Contains(err.Error(), "worker") {
		t.Error(err)
	}
}

func TestAWorkerBeforeKafka23ListsOnlyNames(t *testing.T) {
	old := pages(map[string]string{
		"GET /connectors": `["s3"]`, "GET /connectors?expand=status&expand=info": `["s3"]`,
		"GET /connectors/s3": `{"type":"sink"}`, "GET /connectors/s3/status": `{"connector":{"state":"PAUSED"}}`,
	})
	if all, err := (network{"a": old}).client(t, "a").Connectors(t.Context()); err != nil || len(all) != 1 || all[0].State != Paused {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestAConnectorThatIsDeletedMeanwhileIsLeftOut(t *testing.T) {
	old := func(ctx context.Context, request string) (int, string) {
		if request == "GET /connectors/db" {
			return http.StatusNotFound, `{"message":"Connector db not found"}`
		}
		return pages(map[string]string{
			"GET /connectors": `["db","s3"]`, "GET /connectors?expand=status&expand=info": `["db","s3"]`,
			"GET /connectors/s3": "{}", "GET /connectors/s3/status": "{}",
		})(ctx, request)
	}
	if all, err := (network{"a": old}).client(t, "a").Connectors(t.Context()); err != nil || len(all) != 1 || all[0].Name != "s3" {
		t.Errorf("%+v, %v, want only s3", all, err)
	}
}
