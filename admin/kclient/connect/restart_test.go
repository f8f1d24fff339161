package connect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestRestartsReachTheTasksOfOldWorkers(t *testing.T) {
	const status = `{"connector":{"state":"RUNNING"},"tasks":[{"id":0,"state":"RUNNING"},{"id":1,"state":"FAILED"}]}`
	for _, c := range []struct {
		version                string
		hasOptions, onlyFailed bool
		want                   string
	}{
		{"2.8.2", false, false, "/restart /tasks/0/restart /tasks/1/restart"},
		{"2.8.2", false, true, "/tasks/1/restart"},
		{"6.2.1-ccs", false, true, "/tasks/1/restart"},
		{"", false, true, "/tasks/1/restart"},
		{"3.0.0", true, false, "/restart"},
		{"7.0.1-ce", true, true, "/restart"},
	} {
		posts := make(chan string, 10)
		pages := map[string]string{"/": `{"version":"` + c.version + `"}`, "/status": status}
		if c.hasOptions {
			pages["/restart"] = status
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			path := strings.TrimPrefix(r.URL.Path, "/connectors/files")
			if r.Method == http.MethodPost {
				posts <- path
			}
			fmt.Fprint(w, pages[path])
		}))
		err := client(t, server.URL).Restart(t.Context(), "files", true, c.onlyFailed)
		server.Close()
		var got []string
		for len(posts) > 0 {
			got = append(got, <-posts)
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}
