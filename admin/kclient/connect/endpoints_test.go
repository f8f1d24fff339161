package connect

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestAWorkerIsRecognisedInAnySpelling(t *testing.T) {
	c := network{"localhost:8083": member("k", "w")}.client(t, "localhost:8083", "localhost:8084")
	if _, err := c.KafkaClusterID(t.Context()); err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]Presence{
		"127.0.0.1:8083": Answers, "127.0.0.1:8084": Silent, "localhost:8084": Silent, "127.0.0.1:9": InDoubt, "192.0.2.1:8084": InDoubt,
	} {
		if got := c.PresenceOf(t.Context(), id); got != want {
			t.Errorf("%s: got %d, want %d", id, got, want)
		}
	}
}

func TestARestartBeforeTheResponseIsSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isRestarting atomic.Bool
		c := network{"a": func(_ context.Context, request string) (int, string) {
			switch {
			case strings.HasPrefix(request, "POST"):
				isRestarting.Store(true)
				time.Sleep(20 * time.Millisecond)
				isRestarting.Store(false)
			case strings.Contains(request, "/tasks/") && isRestarting.Load():
				return http.StatusOK, `{"state":"RESTARTING"}`
			}
			return http.StatusOK, `{"connector":{"state":"RUNNING"},"tasks":[{"state":"RUNNING"},{"id":1,"state":"RUNNING"}]}`
		}}.client(t, "a")

		w, err := c.Watch(t.Context(), "s3", Expectation{Restarts: func(id int, _ string) bool { return id != Itself }})
		if err == nil {
			err = c.During(t.Context(), w, func() error { return c.Restart(t.Context(), "s3", true, false) })
		}
		if err != nil {
			t.Fatal(err)
		}
		if now, err := c.Await(t.Context(), w); err != nil || !now.IsSettled {
			t.Errorf("got %+v and %v, want a settled result", now, err)
		}
	})
}
