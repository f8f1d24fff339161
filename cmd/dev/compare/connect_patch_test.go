package compare

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	"kdrill/cluster/testkit/stage"
)

func TestAlterKeepsAPasswordThatAnotherClientChanges(t *testing.T) {
	t.Parallel()
	c := &local{stage.New(t)}
	c.Run("up", "--brokers", "1", "--coordinators", "1")
	worker, _ := c.startWorker(t.TempDir())
	config := worker + "/connectors/reader/config"
	storePassword := func(password string) {
		body := fmt.Sprintf(`{"connector.class":"FileStreamSource","topic":"lines","file":"/dev/null","db.password":%q}`, password)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, config, strings.NewReader(body))
		if err != nil {
			t.Error(err)
			return
		}
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.Body.Close() != nil || response.StatusCode >= http.StatusMultipleChoices {
			t.Errorf("store the password: %v, %v", response, err)
		}
	}
	storePassword("first")
	eventually(t, "the task runs", func() bool {
		return strings.Count(getText(t, worker+"/connectors/reader/status"), `"RUNNING"`) == 2
	})

	// The other client writes at the last moment: after all of kdrill's reads, and before its change.
	target, err := url.Parse(worker)
	if err != nil {
		t.Fatal(err)
	}
	var rotation sync.Once
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.URL.Path == "/connectors/reader/config" {
			rotation.Do(func() { storePassword("second") })
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	defer front.Close()

	c.Run("connector", "alter", "reader", "--config", "batch.size = 5", "--connect", front.URL, "--yes")
	if stored := getText(t, config); !strings.Contains(stored, `"db.password":"second"`) || !strings.Contains(stored, `"batch.size":"5"`) {
		t.Errorf("the worker has %s, want both changes", stored)
	}
}
