package connect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kdrill/admin/security"
	"kdrill/internal/testkit/need"
)

// worker answers with the texts of a real worker, after a number of answers during a rebalance.
func worker(t *testing.T, rebalancing int) string {
	t.Helper()
	pages := http.NewServeMux()
	page := func(pattern string, status int, body string) {
		pages.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if name, password, _ := r.BasicAuth(); name != "ann" || password != "secret" {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			if rebalancing > 0 {
				rebalancing--
				w.WriteHeader(http.StatusConflict)
				fmt.Fprint(w, `{"error_code":409,"message":"Cannot complete request momentarily due to stale configuration (typically caused by a concurrent config change)"}`)
				return
			}
			w.WriteHeader(status)
			fmt.Fprint(w, body)
		})
	}
	page("GET /connectors", 200, `["new","files"]`)
	page("GET /connectors/files", 200, `{"name":"files","config":{"connector.class":"acme.Files","db.password":"p"},"type":"sink"}`)
	page("GET /connectors/files/status", 200, `{"connector":{"state":"RUNNING","worker_id":"a:1"},"tasks":[{"id":1,"state":"FAILED","worker_id":"a:1","trace":"java.io.IOException: full\n\tat x"},{"id":0,"state":"RUNNING","worker_id":"a:1"}]}`)
	page("GET /connectors/fresh", 200, `{"name":"fresh","config":{"connector.class":"acme.Files"},"type":"sink"}`)
	page("GET /connectors/", 404, `{"error_code":404,"message":"Connector x not found"}`)
	page("PUT /connectors/files/pause", 202, "")
	page("POST /connectors/files/restart", 500, `{"error_code":500,"message":"No driver for jdbc:x://db?password=p"}`)
	page("PUT /connectors/files/stop", 404, `{"error_code":404,"message":"HTTP 404 Not Found"}`)
	server := httptest.NewServer(pages)
	t.Cleanup(server.Close)
	return strings.Replace(server.URL, "://", "://ann:secret@", 1)
}

func client(t *testing.T, url string) *Client {
	t.Helper()
	c, err := New(security.Server{URL: url}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestANewConnectorHasNoStatusYet(t *testing.T) {
	got, err := client(t, worker(t, 0)).Connector(t.Context(), "fresh")
	if err != nil || got.Name != "fresh" || got.State == Running || len(got.Tasks) > 0 {
		t.Errorf("%+v %v", got, err)
	}
}

func TestOneConnector(t *testing.T) {
	c := client(t, "http://127.0.0.1:1,"+worker(t, 1))
	got, err := c.Connector(t.Context(), "files")
	if err != nil || got.State != Running || len(got.Tasks) != 2 || got.Tasks[1].State != Failed || Reason(got.Tasks[1].Trace) != "IOException: full" || got.Config["db.password"] != Hidden {
		t.Errorf("%+v %v", got, err)
	}
	if _, err := c.Connector(t.Context(), "x"); !IsMissing(err) || !strings.HasPrefix(err.Error(), "there is no connector x") {
		t.Error(err)
	}
	if err := c.Turn(t.Context(), "files", Paused); err != nil {
		t.Error(err)
	}
	if err := c.Restart(t.Context(), "files", false, false); err == nil || !strings.HasSuffix(err.Error(), "password="+Hidden) {
		t.Error(err)
	}
	if err := c.Turn(t.Context(), "files", Stopped); err == nil || !strings.Contains(err.Error(), "needs Kafka 3.5 or later") {
		t.Error(err)
	}
}

func TestErrorsSayWhichURLAndWhatToDo(t *testing.T) {
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>") }))
	defer page.Close()
	for url, want := range map[string]string{
		"http://ann:secret@127.0.0.1:1": "the Connect worker http://127.0.0.1:1 does not answer: connection refused; start a worker, or set another URL with --connect",
		page.URL:                        page.URL + " is not the URL of a Kafka Connect worker, whose port usually is 8083",
		strings.Replace(worker(t, 0), "ann:secret", "ann:wrong", 1): "refuses this user: the login is connect.basic.auth.user.info",
	} {
		if _, err := client(t, url).Connectors(t.Context()); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%v, want %s", err, want)
		}
	}
	if _, err := New(security.Server{URL: "localhost:8083"}, nil); err == nil || err.Error() != "the address of the Kafka Connect worker is not a URL: write http://host:8083" {
		t.Error(err)
	}
}

func TestReasonBeginsWithTheCause(t *testing.T) {
	const wrapped = "a.ConnectException: Tolerance exceeded in error handler\n\tat a.B.c(B.java:1)\nCaused by: "
	for trace, want := range map[string]string{
		"":                                 "",
		"no class here. Sorry: full":       "no class here. Sorry: full",
		"java.lang.NullPointerException\n": "NullPointerException",
		wrapped + "b.Parse: bad byte\r\n\tSuppressed: c.Other: x\n\tCaused by: c.Inner: y":                           "Parse: bad byte",
		wrapped + "b.Data: Converting failed: \nCaused by: b.Outer: c.Parse: bad byte\nCaused by: c.Parse: bad byte": "Parse: bad byte (Converting failed)",
		"a.Outer: cannot open out.txt\nCaused by: java.io.EOFException":                                              "EOFException (cannot open out.txt)",
		"a.Outer: refused\nCaused by: b.Inner: refused by db":                                                        "Inner: refused by db",
	} {
		if got := Reason(trace); got != want {
			t.Errorf("%q: %q, want %q", trace, got, want)
		}
	}
}

func TestANameThatTheWebServerRefuses(t *testing.T) {
	jetty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "<h1>Bad Message</h1>", http.StatusBadRequest)
	}))
	defer jetty.Close()
	for name, want := range map[string]string{"eu/orders": "refuses names with /", "100%": "refuses names with /", "two words": "is not the URL of"} {
		if err := client(t, jetty.URL).Delete(t.Context(), name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
}

func TestAnEndlessAnswerIsRefused(t *testing.T) {
	need.Long(t, "reading 128 MB")
	endless := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		spaces := []byte(strings.Repeat(" ", 1<<20))
		for err := error(nil); err == nil; {
			_, err = w.Write(spaces)
		}
	}))
	defer endless.Close()
	_, err := client(t, endless.URL).Connector(t.Context(), "files")
	if err == nil || !strings.Contains(err.Error(), "larger than 128 MB") {
		t.Error(err)
	}
}
